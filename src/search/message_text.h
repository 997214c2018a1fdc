// The texts of a message that IMAP's SEARCH looks into. They must be the same here as in imap::MessageSearch.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace search {

// The structure of a larger message comes from mail::StructureScanner.
inline constexpr std::size_t kWholeMessageBytesMax = 256u << 10;
// A text part is decoded in pieces of this size.
inline constexpr std::size_t kTextPieceBytes = 64u << 10;

inline constexpr std::size_t kMessageTextBytesMax = 8u << 20;

// All header fields and text parts, decoded, folded, and joined by line breaks. Nothing if the message has more text
// than kMessageTextBytesMax. Pure.
std::optional<std::string> FoldedTextOf(std::string_view message);

// From, To, Cc, Bcc and Subject, in any case.
bool IsShownField(std::string_view name);

struct ShownText {
  std::string text;       // What a TEXT key with imap::SearchKey::of_shown_fields looks into.
  std::string addresses;  // What FROM, TO, CC and BCC look into, the Message-ID, and the name of a mail that is a file.
};
// Whether a ShownText has all that a header key finds in this field.
bool IsInShownText(std::string_view name);
// As FoldedTextOf(), but without the other fields of the message's own header.
std::optional<ShownText> ShownTextOf(std::string_view message);

struct AttachedDocument {
  std::string digest;
  std::string bytes;
  std::string name{};  // As its sender gave it. May be empty.
};
inline constexpr std::size_t kMessageDocumentsMax = 100;
// The parts that may be PDF or office files, also in wrappers and enclosed messages. One empty document stands for
// those beyond the limit, and for those of a message that could not be read. Pure.
std::vector<AttachedDocument> DocumentsOf(std::optional<std::string_view> message);
// Returns the names of the parts that are neither text nor documents, such as images and ZIP files, and the media type
// of each that has no name. Detached signatures and the status parts of reports are left out. Pure.
std::vector<std::string> OpaqueFilesOf(std::string_view message);

// What FROM, TO, CC and BCC look into: "Ann <ann@x.test>, team: <bob@x.test>, ;". That is the field as the ENVELOPE
// shows it (RFC 3501 §6.4.4), so that neither a comment nor a space within an address hides the address.
std::string DecodeAddressText(std::string_view field_body);

}  // namespace search
