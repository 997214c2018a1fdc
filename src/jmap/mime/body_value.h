// BodyValue: the text of a part as an EmailBodyValue (RFC 8621 §4.1.4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "jmap/proto/failure.h"
#include "mail/mime/mime.h"
#include "mail/text/part_charset.h"

namespace jmap {

// Pure, and linear for any bytes.
class BodyValue {
 public:
  // `bytes_max`: 0 for no limit.
  BodyValue(const mail::MimePart& part, std::uint64_t bytes_max);

  // The next bytes of the part without its transfer encoding, however they are cut.
  void Add(std::string_view bytes);
  // The value will be truncated, so further bytes are not needed.
  bool is_full() const { return bytes_max_ != 0 && text_.size() > bytes_max_ + 1; }
  std::size_t size_bytes() const { return text_.size(); }
  // Once.
  json::object Finish();

 private:
  void Append(std::string_view text);

  const std::uint64_t bytes_max_;
  const bool is_html_;
  const bool has_unknown_encoding_;
  mail::PartConverter converter_;
  std::string text_;
};

}  // namespace jmap
