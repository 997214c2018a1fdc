// TextPart: a text part of a message, into which text is inserted with as few other changes as its encodings allow.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/mime/mime.h"

namespace mail {

// A part as it stands in its message, with CRLF line ends.
struct RawPart {
  std::uint64_t offset = 0;
  std::string header{};  // With its empty line.
  std::string body{};    // With the line end that belongs to the next delimiter.
  MimePart fields{};
  std::vector<std::string> boundaries{};  // Of the multiparts around it. Empty: it is the whole message.
  bool is_delimited = false;              // A delimiter follows, and not the end of the message.
};

// A pure function of hostile bytes. It borrows the raw part.
class TextPart {
 public:
  explicit TextPart(const RawPart* raw);

  // In UTF-8, unless the part's charset is unknown or untrue.
  const std::string& text() const { return text_; }

  // Returns the part's header and body with `addition`, which is UTF-8 and begins and ends lines, at this offset of
  // text(). The part becomes UTF-8 or quoted-printable only if it could not hold the addition otherwise.
  // Nothing: the part is malformed in a way that would damage its text or the addition.
  std::optional<std::string> WithInsertion(std::size_t offset, std::string_view addition) const;

 private:
  // Bytes in the part's charset, and where they go among `bytes_`.
  struct Insertion {
    std::size_t offset = 0;
    std::string bytes;
  };

  std::optional<Insertion> InOwnCharset(std::size_t offset, std::string_view addition) const;
  std::string Assemble(std::string_view bytes, const std::optional<Insertion>& insertion, bool becomes_utf8) const;
  std::string HeaderWith(std::string_view encoding, bool becomes_utf8) const;

  const RawPart* raw_;
  std::string_view encoded_;
  std::string_view label_;
  std::string_view charset_;  // From which `bytes_` were converted. Empty: they were not.
  std::string bytes_;
  std::string text_;
};

}  // namespace mail
