#include "mail/unwrapped_mail.h"

#include <algorithm>
#include <utility>

namespace mail {
namespace {

using namespace std::string_view_literals;

// Letters that tell: fewer may be anything.
constexpr std::size_t kLettersSeen = 4;

// What mails and tables begin with.
bool IsPlain(char c) {
  return (c >= ' ' && c < 0x7f) || c == '\t' || c == '\r' || c == '\n';
}

// Whether the text begins with plain letters that stand at `place` in `width` bytes each, and NULs around them.
bool HasLettersOf(std::string_view text, std::size_t width, std::size_t place) {
  if (text.size() < kLettersSeen * width) return false;
  for (std::size_t i = 0; i < kLettersSeen * width; ++i) {
    const bool fits = i % width == place ? IsPlain(text[i]) : text[i] == '\0';
    if (!fits) return false;
  }
  return true;
}

bool HasDoubledEnds(std::string_view text) {
  const std::size_t end = text.find('\n');
  return end != std::string_view::npos && text.substr(0, end).ends_with("\r\r"sv);
}

// Returns the charset of a mail in two or four bytes a character, or nothing for other mails. Without a byte order mark
// the NULs beside the first letters tell it: read as bytes, such a mail would be stored without a header.
std::string_view WideCharsetOf(std::string_view text) {
  if (const std::string_view marked = ByteOrderMarkOf(text).charset; !marked.empty())
    return marked == "UTF-8" ? std::string_view() : marked;
  if (HasLettersOf(text, 4, 0)) return "utf-32le";
  if (HasLettersOf(text, 4, 3)) return "utf-32be";
  if (HasLettersOf(text, 2, 0)) return "utf-16le";
  if (HasLettersOf(text, 2, 1)) return "utf-16be";
  return {};
}

}  // namespace

std::unique_ptr<MailUnwrapper> MailUnwrapper::For(std::string_view beginning) {
  const std::string_view charset = WideCharsetOf(beginning);
  if (charset.empty() && !beginning.starts_with(kByteOrderMark) && !HasDoubledEnds(beginning)) return nullptr;
  std::unique_ptr<MailUnwrapper> unwrapper(new MailUnwrapper());
  if (!charset.empty()) unwrapper->to_utf8_.emplace(charset);
  return unwrapper;
}

std::string MailUnwrapper::Add(std::string_view bytes) {
  return to_utf8_ ? Plain(to_utf8_->Add(bytes)) : Plain(bytes);
}

std::string MailUnwrapper::Finish() {
  std::string rest = to_utf8_ ? Plain(to_utf8_->Finish()) : std::string();
  if (!is_behind_mark_) rest += std::exchange(mark_, {});
  rest.append(std::exchange(returns_, 0), '\r');
  return rest;
}

std::string MailUnwrapper::Plain(std::string_view text) {
  std::string begun;
  if (!is_behind_mark_) {
    begun = std::exchange(mark_, {}).append(text);
    if (begun.size() < kByteOrderMark.size() && kByteOrderMark.starts_with(begun)) {
      mark_ = std::move(begun);
      return {};
    }
    is_behind_mark_ = true;
    text = begun;
    if (text.starts_with(kByteOrderMark)) text.remove_prefix(kByteOrderMark.size());
  }
  std::string plain;
  plain.reserve(text.size() + returns_);
  for (const char c : text) {
    if (c == '\r') {
      returns_ += 1;
      continue;
    }
    if (c == '\n') returns_ = std::min<std::size_t>(returns_, 1);
    plain.append(std::exchange(returns_, 0), '\r').push_back(c);
  }
  return plain;
}

std::string UnwrappedMail(std::string bytes) {
  const auto unwrapper = MailUnwrapper::For(std::string_view(bytes).substr(0, MailUnwrapper::kBeginningBytes));
  if (unwrapper == nullptr) return bytes;
  std::string mail = unwrapper->Add(bytes);
  mail += unwrapper->Finish();
  return mail;
}

}  // namespace mail
