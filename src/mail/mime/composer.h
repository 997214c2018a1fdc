// The MIME composer: writes every message that this system originates (docs/decisions/0132-mime-composer.md).
//
// Pure functions: equal arguments give equal bytes, boundaries included. No value can add a header field or a part.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"

namespace mail {

struct NamedAddress {
  std::string name{};  // The display name; may be empty.
  std::string address{};
};

struct MessageHeader {
  NamedAddress from{};
  std::vector<NamedAddress> to{};
  std::vector<NamedAddress> cc{};
  std::vector<NamedAddress> reply_to{};
  std::string subject{};  // UTF-8.
  base::WallTime date{};
  std::chrono::minutes zone{0};
  std::string message_id{};               // Without angle brackets.
  std::vector<std::string> references{};  // With angle brackets. The last one is the message that this one replies to.
  std::vector<std::pair<std::string_view, std::string>> other_fields{};  // Their names are constants.
};

// kNone is labelled 8bit if it is not ASCII, and its lines must fit SMTP already. Only kBase64 keeps all bytes: the
// others take text, and apply WithCrlf to it.
enum class PartEncoding : std::uint8_t { kNone, kQuotedPrintable, kBase64 };

struct BodyPart {
  std::string type = "text/plain; charset=utf-8";
  std::string content{};
  PartEncoding encoding = PartEncoding::kNone;
  std::string file_name{};        // UTF-8. It makes the part an attachment.
  std::vector<BodyPart> parts{};  // Of a multipart type, which uses none of the three members above.
};

std::string ComposeMessage(const MessageHeader& header, const BodyPart& body);
// The fields alone, for a caller that has a finished MIME entity to append.
std::string ComposeHeader(const MessageHeader& header);

// The header of a notice to a user, from the postmaster of the user's domain. Auto-responders ignore it (RFC 3834 §5).
MessageHeader NoticeHeader(const std::string& account, std::string subject, std::string_view id, base::WallTime now);

// "Name: value" and CRLF, folded before spaces. Control characters become spaces.
std::string FormatField(std::string_view name, std::string_view value);
// The same for any text in UTF-8, which is encoded (RFC 2047) only if it cannot be written as it is.
std::string FormatTextField(std::string_view name, std::string_view text);
// Valid UTF-8 as encoded words (RFC 2047), folded between them.
std::string EncodedWords(std::string_view text);
// A display name in valid UTF-8, quoted or encoded as it needs.
std::string FormatPhrase(std::string_view name);
// "Name <address>", with the name quoted or encoded as it needs. A name that is too long is left out.
std::string FormatAddress(const NamedAddress& mailbox);
// The well-formed message ids in the body of a field, with their angle brackets.
std::vector<std::string> MessageIdsIn(std::string_view body);
// Words wrapped at 76 characters. The first line begins with `prefix`, the others with as many spaces.
std::string Paragraph(std::string_view prefix, std::string_view words);
// `text` without NUL bytes, and with CRLF at the end of every line.
std::string WithCrlf(std::string_view text);

}  // namespace mail
