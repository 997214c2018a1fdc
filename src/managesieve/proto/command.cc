#include "managesieve/proto/command.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace managesieve {
namespace {

constexpr std::size_t kQuotedBytesMax = 1024;  // RFC 5804 §4.

struct Syntax {
  std::string_view name;
  Verb verb;
  std::string_view arguments{};  // 's' a string, 'n' a number, 'o' a string that may be left out.
  std::string_view usage = "no arguments";
};

constexpr Syntax kSyntaxes[] = {
    {"CAPABILITY", Verb::kCapability},
    {"NOOP", Verb::kNoop, "o", "at most one string"},
    {"LOGOUT", Verb::kLogout},
    {"STARTTLS", Verb::kStartTls},
    {"AUTHENTICATE", Verb::kAuthenticate, "so", "a mechanism and an optional initial response, both as strings"},
    {"HAVESPACE", Verb::kHaveSpace, "sn", "a name in quotes and a size"},
    {"PUTSCRIPT", Verb::kPutScript, "ss", "a name in quotes and a script"},
    {"CHECKSCRIPT", Verb::kCheckScript, "s", "a script"},
    {"LISTSCRIPTS", Verb::kListScripts},
    {"GETSCRIPT", Verb::kGetScript, "s", "a name in quotes"},
    {"SETACTIVE", Verb::kSetActive, "s", "a name in quotes"},
    {"RENAMESCRIPT", Verb::kRenameScript, "ss", "two names in quotes"},
    {"DELETESCRIPT", Verb::kDeleteScript, "s", "a name in quotes"},
};

bool TakeArgument(char type, Word word, Command* command) {
  if (word.is_string != (type != 'n')) return false;
  if (word.is_string) {
    command->strings.push_back(std::move(word.text));
    return true;
  }
  const char* const end = word.text.data() + word.text.size();
  const auto parsed = std::from_chars(word.text.data(), end, command->number);
  return parsed.ec == std::errc() && parsed.ptr == end;
}

}  // namespace

Command ParseCommand(std::vector<Word> words) {
  const auto* const syntax = std::ranges::find_if(kSyntaxes, [&words](const Syntax& known) {
    return !words.empty() && !words.front().is_string && mail::EqualsIgnoreCase(known.name, words.front().text);
  });
  if (syntax == std::end(kSyntaxes)) return {.strings = {"unknown command"}};
  const std::string_view types = syntax->arguments;
  const std::size_t count = words.size() - 1;
  bool is_valid = count == types.size() || (types.ends_with('o') && count + 1 == types.size());
  Command command{.verb = syntax->verb};
  for (std::size_t i = 0; is_valid && i < count; ++i)
    is_valid = TakeArgument(types[i], std::move(words[i + 1]), &command);
  if (is_valid) return command;
  return {.strings = {fmt::format("{} takes {}", syntax->name, syntax->usage)}};
}

std::string FormatString(std::string_view text) {
  std::string escaped;
  for (const char c : text) {
    if (c == '\0' || c == '\r' || c == '\n') return FormatLiteral(text);
    if (c == '"' || c == '\\') escaped += '\\';
    escaped += c;
  }
  return escaped.size() <= kQuotedBytesMax && mail::IsValidUtf8(text) ? '"' + escaped + '"' : FormatLiteral(text);
}

std::string FormatLiteral(std::string_view text) {
  return fmt::format("{{{}}}\r\n{}", text.size(), text);
}

std::string FormatResponse(std::string_view status, std::string_view code, std::string_view text) {
  return fmt::format("{} {}{}\r\n", status, code.empty() ? "" : fmt::format("({}) ", code), FormatString(text));
}

}  // namespace managesieve
