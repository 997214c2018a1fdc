#include "node/config/config_hint.h"

#include <algorithm>
#include <iterator>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "mail/ascii.h"
#include "node/config/config.h"

namespace node {
namespace {

constexpr std::size_t kNamedMax = 3;

// As it is the same for people: "Mail.Domain" and "mail.domains".
std::string Plain(std::string_view name) {
  std::string plain = mail::LowerAscii(name);
  std::ranges::replace(plain, '-', '_');
  if (plain.ends_with('s')) plain.pop_back();
  return plain;
}

std::string_view LastPart(std::string_view name) {
  return name.substr(name.rfind('.') + 1);  // Without a dot all of it.
}

std::string_view LineAt(std::string_view text, std::size_t line) {
  for (; line > 1 && !text.empty(); --line) text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  return mail::Trim(text.substr(0, text.find('\n')));
}

bool IsNumber(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return mail::IsAsciiDigit(c) || c == '.' || c == ',' || c == '_'; });
}

std::string HintAtValue(std::string_view key, std::string_view value) {
  constexpr std::string_view kAnswers[] = {"true", "false", "yes", "no", "on", "off"};
  const bool is_key =
      std::ranges::all_of(key, [](char c) { return mail::IsAsciiAlnum(c) || c == '.' || c == '_' || c == '-'; });
  const bool is_right = value == "true" || value == "false" || std::ranges::all_of(value, mail::IsAsciiDigit);
  if (!is_key || (is_right && !value.empty())) return {};  // Something else is wrong with the line.
  if (value.ends_with(';')) return "take the semicolon out";
  if (value.empty()) return fmt::format("write a value: {} = \"text\"", key);
  if (std::ranges::find(kAnswers, mail::LowerAscii(value)) != std::end(kAnswers)) return "write true or false";
  if (IsNumber(value)) return "write a whole number of digits alone";
  const bool is_bare = mail::IsAsciiAlnum(value.front()) || value.front() == '/' || value.front() == '.';
  // Not the value itself: it may be a password, and this goes into the log.
  if (is_bare && !value.contains('"')) return fmt::format("write strings in quotes: {} = \"text\"", key);
  if (value.front() == '(' || value.front() == '[') return "write lists as [\"a\", \"b\"]";
  return {};
}

}  // namespace

std::string HintAtKey(std::string_view typed) {
  if (std::ranges::count(kRemovedKeys, typed) > 0) return "its feature is gone, so remove this line";
  std::vector<std::string_view> same;
  std::vector<std::string_view> elsewhere;
  for (const ConfigKey& key : ConfigKeys()) {
    const std::string_view name = key.name;
    if (name.starts_with(std::string(typed) + ".")) return fmt::format("write [{}] above its keys", typed);
    if (Plain(name) == Plain(typed)) same.push_back(name);
    if (Plain(LastPart(name)) == Plain(LastPart(typed))) elsewhere.push_back(name);
  }
  const std::vector<std::string_view>& meant = same.empty() ? elsewhere : same;
  if (meant.empty() || meant.size() > kNamedMax) return "docs/reference/configuration.md lists all";
  return fmt::format("it is {}", fmt::join(meant, " or "));
}

std::string HintAtLine(std::string_view toml, std::size_t line) {
  const std::string_view text = LineAt(toml, line);
  const std::size_t equals = text.find('=');
  if (text.starts_with("```")) return "take this line out";
  if (text.starts_with(';') || text.starts_with("//")) return "comments begin with #";
  if (text.starts_with('[') && text.ends_with(']')) return "write each table once, with all its keys below it";
  if (equals != std::string_view::npos) {
    return HintAtValue(mail::Trim(text.substr(0, equals)), mail::Trim(text.substr(equals + 1)));
  }
  return text.contains(':') ? "write key = value" : "";
}

}  // namespace node
