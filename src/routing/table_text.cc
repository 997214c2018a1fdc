#include "routing/table_text.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace routing {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kShownBytesMax = 60;
constexpr std::string_view kInclude = ":include:";

bool IsControl(char c) {
  return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
}

// Between the columns of tables of other programs.
bool IsSeparator(char c) {
  return c == ':' || c == ',' || c == ';' || c == '=';
}

Error InvalidText(std::string sentence) {
  return Error(Errc::kInvalid, std::move(sentence));
}

// What other mail servers do.
Error Unsupported(std::string sentence) {
  return Error(Errc::kUnsupported, std::move(sentence));
}

// Where the next `wanted` byte stands outside of quotes; npos: nowhere.
std::size_t FindUnquoted(std::string_view text, auto wanted) {
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      quoted = !quoted;
    } else if (!quoted && wanted(text[i])) {
      return i;
    }
  }
  return std::string_view::npos;
}

// "text" in quotes as a whole, without them; nothing when it is not.
std::string Unquote(std::string_view text) {
  if (text.size() < 2 || text.front() != '"') return {};
  std::string inner;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == '"') return i + 1 == text.size() ? inner : std::string();
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    inner.push_back(text[i]);
  }
  return {};
}

// Spreadsheets put all fields in quotes: "a@x.test","b, c". How long the first one is with its quotes; 0: it is none.
std::size_t SavedFieldBytes(std::string_view text) {
  const std::size_t close = text.starts_with('"') ? text.find('"', 1) : std::string_view::npos;
  if (close == std::string_view::npos || text.substr(0, close).contains('\\')) return 0;
  const std::string_view rest = text.substr(close + 1);
  return rest.empty() || mail::IsBlank(rest.front()) || IsSeparator(rest.front()) ? close + 1 : 0;
}

// Whether an alias throws its mail away by this target: the file /dev/null, Exim's order, and commands that read the
// mail and do nothing.
bool Discards(std::string_view target) {
  if (mail::StartsWithIgnoreCase(target, ":blackhole:")) return true;
  std::string plain(target);
  std::erase_if(plain, mail::IsBlank);
  constexpr std::string_view kCommands[] = {
      "cat>/dev/null", "/bin/cat>/dev/null", "/usr/bin/cat>/dev/null", "true", "/bin/true", "/usr/bin/true", ":",
      "exit0"};
  if (plain.starts_with('|'))
    return std::ranges::find(kCommands, std::string_view(plain).substr(1)) != std::end(kCommands);
  return plain == "/dev/null" || plain == ">/dev/null" || plain == ">>/dev/null";
}

Result<std::string> CanonicalTarget(std::string_view text, std::string_view default_domain) {
  // RFC 5321 allows an empty local part in quotes; in a table it is a slip.
  if (text.starts_with("\"\"")) return InvalidText(fmt::format("{} has no name", Quoted(text)));
  const mail::AddressSyntax syntax{.utf8 = true};
  auto address = mail::Address::Parse(text, syntax);
  if (address) return address->ToString();
  // "Ann <ann@example.org>", and a whole address in quotes, as spreadsheets save it.
  const std::string inner = text.ends_with('>') ? mail::TypedAddress(std::string(text)) : Unquote(text);
  if (inner.size() < text.size() && inner.contains('@')) return CanonicalTarget(inner, default_domain);
  const bool is_bare = FindUnquoted(text, [](char c) { return c == '@'; }) == std::string_view::npos;
  if (!is_bare) return InvalidText(fmt::format("{}: {}", Quoted(text), address.error().message()));
  if (default_domain.empty()) return InvalidText(fmt::format("{} has no domain; write name@domain", Quoted(text)));
  address = mail::Address::Parse(fmt::format("{}@{}", text, default_domain), syntax);
  if (!address) {
    return InvalidText(fmt::format("{}: {}; targets are separated by commas, and a comment needs a line of its own",
                                   Quoted(text), address.error().message()));
  }
  return address->ToString();
}

Result<Target> ParseInclude(std::string_view path, const TargetRules& rules) {
  if (!rules.includes)
    return InvalidText("an :include: may stand in an alias only, not in an included or another file");
  std::string unquoted = Unquote(path);
  if (unquoted.empty()) unquoted = path;
  if (!unquoted.starts_with('/')) return InvalidText("an :include: needs a path that begins with /");
  return Target{TargetKind::kInclude, std::move(unquoted)};
}

Result<Target> ParseTarget(std::string_view text, const TargetRules& rules) {
  const std::string unquoted = Unquote(text);
  const std::string_view inner = unquoted.empty() ? text : unquoted;
  if (Discards(inner)) return Target{TargetKind::kDiscard, {}};
  if (inner.starts_with('|')) {
    return Unsupported(fmt::format("{} is a command, and Posthorn runs none; name an address", Quoted(text)));
  }
  if (inner.starts_with('/')) {
    return Unsupported(fmt::format("{} is a file, and mail goes to mailboxes only; name an address", Quoted(text)));
  }
  if (mail::StartsWithIgnoreCase(inner, kInclude))
    return ParseInclude(mail::Trim(inner.substr(kInclude.size())), rules);
  if (inner.starts_with(':')) {  // ":fail: text", ":defer: text".
    return Unsupported(fmt::format("{} is an Exim directive; name an address", Quoted(text)));
  }
  if (text.starts_with('\\')) {
    ASSIGN_OR_RETURN(std::string address, CanonicalTarget(text.substr(1), rules.default_domain));
    return Target{TargetKind::kFinal, std::move(address)};
  }
  if (const std::optional<std::string_view> all_of = DomainOfAll(text)) {
    if (!rules.domains) return InvalidText(fmt::format("{} is a domain; name an address", Quoted(text)));
    auto domain = mail::CanonicalDomain(*all_of, {.utf8 = true});
    if (!domain) return InvalidText(fmt::format("{}: {}", Quoted(text), domain.error().message()));
    return Target{TargetKind::kDomain, *std::move(domain)};
  }
  // A quoted name of aliases(5) is a local part in SMTP's notation too.
  ASSIGN_OR_RETURN(std::string address, CanonicalTarget(text, rules.default_domain));
  return Target{TargetKind::kAddress, std::move(address)};
}

// Where the first target ends; npos: with the text. Semicolons separate addresses as commas do, since spreadsheets and
// mail programs write them so; a command has some of its own.
std::size_t EndOfTarget(std::string_view text) {
  const std::string_view target = mail::Trim(text);
  const bool is_command = target.starts_with('|') || target.starts_with(':');
  return FindUnquoted(text, [is_command](char c) { return c == ',' || (c == ';' && !is_command); });
}

// A row of a spreadsheet in which nothing stands: ",,", or ";;".
bool IsEmptyRow(std::string_view line) {
  return std::ranges::all_of(line, [](char c) { return c == ',' || c == ';' || mail::IsBlank(c); });
}

// The targets of a text without commas: one. But where the comma is forgotten between whole addresses nothing else can
// be meant; between words that are none, the second one may be a remark.
std::vector<std::string_view> SplitAtBlanks(std::string_view text) {
  std::vector<std::string_view> words;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = std::min(FindUnquoted(rest, mail::IsBlank), rest.size());
    words.push_back(rest.substr(0, end));
    rest = mail::Trim(rest.substr(end));
  }
  const auto is_whole = [](std::string_view word) {
    return word.front() != '<' && FindUnquoted(word, [](char c) { return c == '@'; }) != std::string_view::npos;
  };
  if (words.size() > 1 && !std::ranges::all_of(words, is_whole)) return {text};
  return words;
}

}  // namespace

bool LogicalLines::NextPhysical() {
  while (position_ < text_.size()) {
    const std::size_t newline = text_.find('\n', position_);
    const std::size_t end = newline == std::string_view::npos ? text_.size() : newline;
    pending_ = text_.substr(position_, end - position_);
    position_ = std::min(text_.size(), end + 1);
    number_ += 1;
    if (pending_.ends_with('\r')) pending_.remove_suffix(1);
    const std::string_view trimmed = mail::Trim(pending_);
    if (trimmed.empty() || trimmed.starts_with('#')) continue;
    if (mail::IsBlank(pending_.front()) || !IsEmptyRow(trimmed)) return true;
  }
  return false;
}

bool LogicalLines::Next(Line* line) {
  if (!has_pending_ && !NextPhysical()) return false;
  has_pending_ = false;
  line->number = number_;
  line->text.clear();
  line->problem.clear();
  line->indented = 0;
  if (mail::IsBlank(pending_.front()))
    line->problem = "the line begins with white space, but there is none to continue";
  Append(line);
  while (NextPhysical()) {
    if (!mail::IsBlank(pending_.front())) {
      has_pending_ = true;
      break;
    }
    Append(line);
  }
  if (!line->problem.empty()) line->text.clear();
  return true;
}

void LogicalLines::Append(Line* line) const {
  if (!line->problem.empty()) return;
  const std::string_view piece = mail::Trim(pending_);
  const std::size_t remark = FindUnquoted(
      piece, [piece](const char& c) { return c == '#' && &c != piece.data() && mail::IsBlank(*(&c - 1)); });
  Join(mail::Trim(piece.substr(0, remark)), line);
}

void LogicalLines::Join(std::string_view piece, Line* line) const {
  if (std::ranges::any_of(piece, IsControl)) {
    line->problem = "the line has a control character; the file must be text in UTF-8";
  } else if (line->text.size() + piece.size() + 1 > line_bytes_max_) {
    line->problem = fmt::format("the line is longer than {} bytes, with the lines that continue it", line_bytes_max_);
  } else {
    const bool is_entry = !line->text.ends_with(',') && !piece.starts_with(',') &&
                          !SplitColumns(line->text).value.empty() && !SplitColumns(piece).value.empty();
    if (is_entry && line->indented == 0) line->indented = number_;
    if (!line->text.empty()) line->text.push_back(' ');
    line->text.append(piece);
  }
}

Result<std::vector<Target>> ParseTargets(std::string_view text, const TargetRules& rules) {
  std::vector<Target> targets;
  std::size_t left_out = 0;
  for (;;) {
    const std::size_t end = EndOfTarget(text);
    // aliases(5) allows a comma at the end, where another line was to follow.
    for (const std::string_view word : SplitAtBlanks(mail::Trim(text.substr(0, end)))) {
      if (targets.size() + left_out >= rules.targets_max) {
        return InvalidText(fmt::format("there are more than {} targets", rules.targets_max));
      }
      Result<Target> target = ParseTarget(word, rules);
      if (target) {
        targets.push_back(*std::move(target));
      } else if (rules.left_out != nullptr && target.error().code() == Errc::kUnsupported) {
        rules.left_out->push_back(target.error().message());
        left_out += 1;
      } else {
        return std::move(target).error();
      }
    }
    if (end == std::string_view::npos) break;
    text.remove_prefix(end + 1);
  }
  if (targets.empty() && left_out == 0) return InvalidText("there is no target; name at least one address");
  return targets;
}

std::optional<std::string_view> DomainOfAll(std::string_view text) {
  if (text.starts_with('@')) return text.substr(1);
  if (text.starts_with("*@")) return text.substr(2);
  return std::nullopt;
}

std::string PackTargets(const std::vector<Target>& targets) {
  std::string packed;
  for (const Target& target : targets) {
    packed.push_back(static_cast<char>(target.kind));
    packed.append(target.text).push_back('\n');
  }
  return packed;
}

Result<AliasLine> SplitAlias(std::string_view line) {
  const std::size_t colon = FindUnquoted(line, [](char c) { return c == ':'; });
  if (colon == std::string_view::npos) return InvalidText("there is no colon; write name: target, target");
  const std::string_view name = mail::Trim(line.substr(0, colon));
  AliasLine alias{.name = Unquote(name), .targets = mail::Trim(line.substr(colon + 1))};
  if (alias.name.empty() && std::ranges::any_of(name, mail::IsBlank)) {
    return InvalidText(fmt::format("{} has white space, which needs quotes; write name: target, target", Quoted(name)));
  }
  if (alias.name.empty()) alias.name = name;
  if (alias.name.empty() || alias.name == "\"\"") return InvalidText("there is no name before the colon");
  return alias;
}

base::Result<std::vector<Target>> ParseAliasTargets(const AliasLine& alias, std::string_view default_domain,
                                                    std::size_t targets_max, std::vector<std::string>* left_out) {
  return ParseTargets(
      alias.targets,
      {.default_domain = default_domain, .includes = true, .targets_max = targets_max, .left_out = left_out});
}

TwoColumns SplitColumns(std::string_view line) {
  const std::size_t field = SavedFieldBytes(line);
  if (line.substr(0, field).contains('@')) {
    std::string_view value = mail::Trim(line.substr(field));
    if (!value.empty() && IsSeparator(value.front())) value = mail::Trim(value.substr(1));
    if (!value.empty() && SavedFieldBytes(value) == value.size()) value = value.substr(1, value.size() - 2);
    return {.key = line.substr(1, field - 2), .value = value};
  }
  bool is_domain = false;  // Behind the '@': names may have an equals sign, and so may what stands in brackets.
  const std::size_t end = FindUnquoted(line, [&is_domain](char c) {
    is_domain = (is_domain || c == '@') && c != '[';
    return mail::IsBlank(c) || (is_domain && IsSeparator(c));
  });
  if (end == std::string_view::npos) return {.key = line, .value = {}};
  std::string_view value = mail::Trim(line.substr(end + 1));
  // "a@x.test : b", but not "a@x.test :include:/list".
  const bool is_apart = value.size() > 1 && IsSeparator(value[0]) && mail::IsBlank(value[1]);
  if (is_apart && !IsSeparator(line[end])) value = mail::Trim(value.substr(1));
  return {.key = line.substr(0, end), .value = value};
}

std::string Quoted(std::string_view text) {
  std::string shown = "\"";
  for (const char c : text.substr(0, kShownBytesMax)) shown.push_back(IsControl(c) || c == '\t' ? '?' : c);
  shown += text.size() > kShownBytesMax ? "...\"" : "\"";
  return shown;
}

}  // namespace routing
