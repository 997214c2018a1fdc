// SignatureText: writes a signature's field, folded so that no line is longer than need be (RFC 5322 §2.1.1).
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace filter::sender {

class SignatureText {
 public:
  // "DKIM-Signature", without the colon.
  explicit SignatureText(std::string_view name);

  void Add(std::string_view tag, std::string_view value);
  // "a:b:c", which may be folded between the names.
  void AddNames(std::string_view tag, std::span<const std::string_view> names);
  void AddBase64(std::string_view tag, std::string_view bytes);
  // To the last tag.
  void AppendBase64(std::string_view bytes);

  // Without a line end.
  const std::string& text() const { return text_; }

 private:
  void Begin(std::string_view tag, std::size_t value_bytes);
  void Fold();

  std::string text_;
  std::size_t column_ = 0;
};

}  // namespace filter::sender
