#include "node/config/config_text.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/format.h"
#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace node {
namespace {

// Takes TOML apart as far as its texts and remarks need it.
class Plainer {
 public:
  Plainer(std::string_view text, TomlComments comments) : rest_(text), comments_(comments) {}

  std::string Run() {
    out_.reserve(rest_.size());
    while (!rest_.empty()) {
      if (rest_.front() == '#') {
        TakeComment();
      } else if (rest_.front() == '"' || rest_.front() == '\'') {
        CopyText();
      } else {
        TakeCharacter();
      }
    }
    return std::move(out_);
  }

 private:
  // A character that is no ASCII has two to four bytes.
  static std::size_t SizeOf(std::string_view text) {
    std::size_t size = 1;
    while (size < text.size() && size < 4 && mail::IsHighByte(text.front()) &&
           (static_cast<unsigned char>(text[size]) & 0xc0) == 0x80) {
      ++size;
    }
    return size;
  }

  void Copy(std::size_t bytes) {
    out_ += rest_.substr(0, bytes);
    rest_.remove_prefix(std::min(bytes, rest_.size()));
  }

  // TOML allows neither control characters nor other encodings than UTF-8 in a comment.
  void TakeComment() {
    const std::string_view comment = rest_.substr(0, rest_.find('\n'));
    if (comments_ == TomlComments::kKeep)
      out_ += base::ReplaceUnprintable(mail::TextOfFile(std::string(comment)), " ", "\t");
    rest_.remove_prefix(comment.size());
  }

  void TakeCharacter() {
    const std::size_t size = SizeOf(rest_);
    const std::string plain = size == 1 ? std::string() : mail::AsSeen(std::string(rest_.substr(0, size)));
    if (size == 1) return Copy(1);
    if (plain == "\"" || plain == "'") return TakeCurlyText(size, plain.front());
    out_ += plain;
    rest_.remove_prefix(size);
  }

  // A text in curly quotes, which end in the line in which they begin.
  void TakeCurlyText(std::size_t quote_bytes, char quote) {
    std::size_t end = quote_bytes;
    while (end < rest_.size() && rest_[end] != '\n') {
      const std::string_view character = rest_.substr(end, SizeOf(rest_.substr(end)));
      if (mail::AsSeen(std::string(character)) == std::string_view(&quote, 1)) {
        out_.append(1, quote).append(rest_.substr(quote_bytes, end - quote_bytes)).append(1, quote);
        rest_.remove_prefix(end + character.size());
        return;
      }
      end += character.size();
    }
    Copy(quote_bytes);
  }

  // A text in plain quotes, as it is.
  void CopyText() {
    const char quote = rest_.front();
    const std::string several(3, quote);
    const bool is_long = rest_.starts_with(several);
    const std::string_view closing = is_long ? std::string_view(several) : std::string_view(several).substr(0, 1);
    std::size_t end = closing.size();
    while (end < rest_.size() && !rest_.substr(end).starts_with(closing) && (is_long || rest_[end] != '\n')) {
      end += rest_[end] == '\\' && quote == '"' ? 2 : 1;
    }
    Copy(end + closing.size());
  }

  std::string_view rest_;
  TomlComments comments_;
  std::string out_;
};

}  // namespace

std::string PlainToml(std::string_view bytes, TomlComments comments) {
  return Plainer(mail::LabelledTextOfFile(std::string(bytes)), comments).Run();
}

std::string TomlString(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\' || c == 0x7f || static_cast<unsigned char>(c) < 0x20) {
      base::AppendFormat(&quoted, "\\u{:04x}", static_cast<int>(c));
    } else {
      quoted.push_back(c);
    }
  }
  return quoted + '"';
}

std::string TomlList(std::vector<std::string> texts) {
  for (std::string& text : texts) text = TomlString(text);
  return fmt::format("[{}]", fmt::join(texts, ", "));
}

}  // namespace node
