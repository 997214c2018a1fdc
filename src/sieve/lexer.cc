#include "sieve/lexer.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace sieve {
namespace {

constexpr std::size_t kQuotedBytesMax = 80;

bool IsWordByte(char c) {
  return mail::IsAsciiAlnum(c) || c == '_';
}

// Takes a line from `text`, and returns it without its end.
std::string_view TakeLine(std::string_view* text) {
  std::string_view line = base::TakeUntil(text, '\n');
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

base::Result<> CheckEncoding(std::string_view script) {
  for (std::uint32_t number = 1; !script.empty(); ++number) {
    const std::string_view line = TakeLine(&script);
    if (line.contains('\0')) return ErrorAt(number, "the script has a NUL byte; save it as UTF-8");
    if (line.contains('\r')) return ErrorAt(number, "a line ends with CR alone; use LF or CRLF");
    if (!mail::IsValidUtf8(line)) return ErrorAt(number, "the text is not UTF-8; save the script as UTF-8");
  }
  return {};
}

class Lexer {
 public:
  explicit Lexer(std::string_view script) : rest_(script) {}

  base::Result<Token> Next() {
    Token token;
    RETURN_IF_ERROR(SkipSpace(&token.rule));
    token.line = line_;
    if (!rest_.empty()) RETURN_IF_ERROR(Read(&token));
    return token;
  }

 private:
  base::Result<> SkipSpace(std::string* rule) {
    constexpr std::string_view kRule = "rule:[";
    for (;;) {
      while (!rest_.empty() && mail::IsSpace(rest_.front())) Skip(1);
      if (rest_.starts_with('#')) {
        const std::string_view comment = mail::Trim(NextLine().substr(1));
        if (comment.starts_with(kRule) && comment.ends_with(']')) {
          *rule = base::CutText(comment.substr(kRule.size(), comment.size() - kRule.size() - 1), kQuotedBytesMax);
        }
      } else if (rest_.starts_with("/*")) {
        const std::size_t end = rest_.find("*/", 2);
        if (end == std::string_view::npos) return ErrorAt(line_, "the comment has no closing */");
        Skip(end + 2);
      } else {
        return {};
      }
    }
  }

  base::Result<> Read(Token* token) {
    const char first = rest_.front();
    if (first == '"') return ReadQuoted(token);
    if (mail::IsAsciiDigit(first)) return ReadNumber(token);
    if (mail::StartsWithIgnoreCase(rest_, "text:")) return ReadMultiLine(token);
    if (std::string_view("[](){},;").contains(first)) {
      token->kind = Token::Kind::kPunctuation;
      token->text = first;
      Skip(1);
      return {};
    }
    token->kind = first == ':' ? Token::Kind::kTag : Token::Kind::kIdentifier;
    const std::string_view name = rest_.substr(first == ':' ? 1 : 0);
    token->text = mail::LowerAscii(name.substr(0, std::ranges::find_if_not(name, IsWordByte) - name.begin()));
    if (!IsIdentifier(token->text)) {
      const std::size_t size = std::max<std::size_t>(base::PrintableBytes(rest_), 1);
      return ErrorAt(line_, "unexpected character " + Quoted(rest_.substr(0, size)));
    }
    rest_ = name.substr(token->text.size());
    return {};
  }

  base::Result<> ReadNumber(Token* token) {
    token->kind = Token::Kind::kNumber;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), token->number);
    Skip(end - rest_.data());
    const std::size_t unit = std::string_view("kmg").find(rest_.empty() ? ' ' : mail::LowerAscii(rest_.front()));
    const std::size_t shift = unit == std::string_view::npos ? 0 : 10 * (unit + 1);
    if (shift > 0) Skip(1);
    if (error != std::errc() || token->number > UINT64_MAX >> shift) return ErrorAt(line_, "the number is too large");
    token->number <<= shift;
    return {};
  }

  base::Result<> ReadQuoted(Token* token) {
    token->kind = Token::Kind::kString;
    for (std::size_t i = 1; i < rest_.size(); ++i) {
      if (rest_[i] == '"') {
        Skip(i + 1);
        return {};
      }
      if (rest_[i] == '\\' && i + 1 < rest_.size()) ++i;
      if (rest_[i] == '\n' && rest_[i - 1] != '\r') token->text += '\r';
      token->text += rest_[i];
    }
    return ErrorAt(token->line, "the string has no closing quote");
  }

  base::Result<> ReadMultiLine(Token* token) {
    token->kind = Token::Kind::kString;
    const std::string_view after = mail::Trim(NextLine().substr(std::string_view("text:").size()));
    if (!after.empty() && !after.starts_with('#')) return ErrorAt(token->line, "text: must end its line");
    while (!rest_.empty()) {
      const std::string_view line = NextLine();
      if (line == ".") return {};
      token->text.append(line.substr(line.starts_with("..") ? 1 : 0)).append("\r\n");
    }
    return ErrorAt(token->line, "the text has no closing line with a single dot");
  }

  std::string_view NextLine() {
    if (rest_.contains('\n')) line_ += 1;
    return TakeLine(&rest_);
  }

  void Skip(std::size_t bytes) {
    line_ += std::ranges::count(rest_.substr(0, bytes), '\n');
    rest_.remove_prefix(bytes);
  }

  std::string_view rest_;
  std::uint32_t line_ = 1;
};

// Reads hexadecimal numbers up to and with a '}'. Nothing: the text is something else, and stands for itself.
std::optional<std::vector<std::uint32_t>> TakeCodes(std::string_view* text, std::size_t digits_max) {
  std::vector<std::uint32_t> codes;
  for (;;) {
    while (!text->empty() && mail::IsSpace(text->front())) text->remove_prefix(1);
    if (text->starts_with('}') && !codes.empty()) break;
    std::uint32_t code = UINT32_MAX;  // An overflow leaves it so.
    const std::size_t digits = std::from_chars(text->data(), text->data() + text->size(), code, 16).ptr - text->data();
    if (digits == 0 || digits > digits_max) return std::nullopt;
    codes.push_back(code);
    text->remove_prefix(digits);
  }
  text->remove_prefix(1);
  return codes;
}

}  // namespace

base::Result<std::vector<Token>> Tokenize(std::string_view script) {
  if (script.starts_with(mail::kByteOrderMark)) script.remove_prefix(mail::kByteOrderMark.size());
  RETURN_IF_ERROR(CheckEncoding(script));
  Lexer lexer(script);
  std::vector<Token> tokens;
  while (tokens.empty() || tokens.back().kind != Token::Kind::kEnd) {
    ASSIGN_OR_RETURN(Token token, lexer.Next());
    tokens.push_back(std::move(token));
  }
  return tokens;
}

base::Error ErrorAt(std::uint32_t line, std::string_view message) {
  return {base::Errc::kInvalid, fmt::format("line {}: {}", line, message)};
}

std::string Quoted(std::string_view text) {
  const std::string_view shown = base::CutText(text, kQuotedBytesMax);
  return fmt::format("\"{}{}\"", base::ReplaceUnprintable(shown, "?"), shown.size() < text.size() ? "..." : "");
}

std::string StringLiteral(std::string_view text) {
  std::string quoted = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') quoted += '\\';
    if (c == '\n') quoted += '\r';
    quoted += c;
  }
  return quoted + '"';
}

bool IsIdentifier(std::string_view text) {
  return !text.empty() && !mail::IsAsciiDigit(text.front()) && std::ranges::all_of(text, IsWordByte);
}

base::Result<std::string> DecodeCharacters(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const bool is_hex = mail::StartsWithIgnoreCase(text, "${hex:");
    const bool is_unicode = mail::StartsWithIgnoreCase(text, "${unicode:");
    std::string_view rest = is_hex || is_unicode ? text.substr(text.find(':') + 1) : "";
    const auto codes = TakeCodes(&rest, is_hex ? 2 : SIZE_MAX);
    if (!codes) {
      decoded += text.front();
      text.remove_prefix(1);
      continue;
    }
    for (const std::uint32_t code : *codes) {
      if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) {
        return base::Error(base::Errc::kInvalid, "${unicode:...} has a number that is no Unicode character");
      }
      if (is_hex) decoded += static_cast<char>(code);
      if (is_unicode) base::AppendUtf8(code, &decoded);
    }
    text = rest;
  }
  return decoded;
}

}  // namespace sieve
