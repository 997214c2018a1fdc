#include "node/config/config_editor.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>
#include <toml++/toml.h>

#include "node/config/config_hint.h"
#include "node/config/config_text.h"

namespace node {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kTomlBlanks = " \t\r";
constexpr std::size_t kOneLineListBytesMax = 80;

std::optional<toml::table> TryParseToml(std::string_view text) {
  try {
    return toml::parse(text);
  } catch (const toml::parse_error&) {
    return std::nullopt;
  }
}

// The parser counts lines and characters from 1.
std::size_t OffsetOfPosition(std::string_view text, toml::source_position position) {
  std::size_t offset = 0;
  for (std::size_t line = 1; line < position.line && offset < text.size(); ++line) {
    offset = std::min(text.find('\n', offset), text.size() - 1) + 1;
  }
  const auto continues = [text](std::size_t at) { return (static_cast<unsigned char>(text[at]) & 0xc0) == 0x80; };
  for (std::size_t column = 1; column < position.column && offset < text.size(); ++column) {
    ++offset;
    while (offset < text.size() && continues(offset)) ++offset;
  }
  return offset;
}

// A parsed text, which makes edited copies of itself. It borrows the text. What is inserted has LF as its line end, and
// gets that of the text.
class TomlSource {
 public:
  explicit TomlSource(std::string_view text) : text_(text), root_(TryParseToml(text).value_or(toml::table())) {}

  const toml::node* Find(std::string_view key) const { return root_.at_path(key).node(); }

  // Returns candidates, because a key of a table without a header needs that table's name before it.
  std::vector<std::string> WithValue(std::string_view key, std::string_view value, std::string_view comment) const {
    if (const toml::node* const node = Find(key)) return {Spliced(BeginOf(*node), EndOf(*node), value)};
    const std::string above = comment.empty() ? "" : fmt::format("# {}\n", comment);
    const std::string dotted = fmt::format("{}{} = {}\n", above, key, value);
    const std::size_t dot = key.rfind('.');
    if (dot == std::string_view::npos) return {WithLinesBelow(LastLineOf(root_), dotted)};
    const std::string pair = fmt::format("{} = {}", key.substr(dot + 1), value);
    const toml::table* const table = root_.at_path(key.substr(0, dot)).as_table();
    if (table == nullptr && HasDottedKeys()) return {WithLinesBelow(LastLineOf(root_), dotted)};
    if (table == nullptr) return {WithSection(fmt::format("[{}]\n{}{}\n", key.substr(0, dot), above, pair))};
    if (table->is_inline()) {
      const std::size_t at = text_.find_last_not_of(kTomlBlanks, EndOf(*table) - 2) + 1;
      return {Spliced(at, at, table->empty() ? pair : ", " + pair)};
    }
    const toml::source_index line = std::max(LastLineOf(*table), table->source().begin.line);
    return {WithLinesBelow(line, above + pair + '\n'), WithLinesBelow(line, dotted)};
  }

  std::string WithSection(std::string_view lines) const {
    const char* const gap = text_.empty() ? "" : text_.ends_with('\n') ? "\n" : "\n\n";
    return Spliced(text_.size(), text_.size(), gap + std::string(lines));
  }

  // `list` has several lines. A comment in the item's line stays.
  std::string WithoutItem(const toml::array& list, std::size_t index) const {
    std::string text(text_);
    const std::size_t begin = BeginOf(list[index]);
    const std::size_t end = EndOf(list[index]);
    if (const std::size_t next = NextToken(end); text_[next] == ',') text.erase(next, 1);
    text.erase(begin, std::min(text.find_first_not_of(" \t", end), text.size()) - begin);
    const std::size_t line = BeginOfLine(begin);
    const std::size_t rest = text.find_first_not_of(kTomlBlanks, line);
    if (text[rest] == '\n') text.erase(line, rest + 1 - line);
    return text;
  }

  // `list` has several lines.
  std::string WithItem(const toml::array& list, std::string_view item) const {
    const std::size_t bracket = EndOf(list) - 1;
    const std::size_t line = BeginOfLine(bracket);
    std::string text = text_.find_first_not_of(kTomlBlanks, line) == bracket
                           ? Spliced(line, line, fmt::format("  {},\n", item))
                           : Spliced(bracket, bracket, fmt::format("\n  {},\n", item));
    if (!list.empty() && text_[NextToken(EndOf(list.back()))] != ',') text.insert(EndOf(list.back()), ",");
    return text;
  }

 private:
  std::size_t BeginOf(const toml::node& node) const { return OffsetOfPosition(text_, node.source().begin); }
  std::size_t EndOf(const toml::node& node) const { return OffsetOfPosition(text_, node.source().end); }
  std::size_t BeginOfLine(std::size_t offset) const { return text_.substr(0, offset).rfind('\n') + 1; }

  // Skips white space and comments inside a list, so there is at least its closing bracket.
  std::size_t NextToken(std::size_t offset) const {
    for (;; offset = text_.find('\n', offset)) {
      offset = text_.find_first_not_of(" \t\r\n", offset);
      if (text_[offset] != '#') return offset;
    }
  }

  bool HasHeader(const toml::node& node) const {
    return text_[text_.find_first_not_of(kTomlBlanks, BeginOfLine(BeginOf(node)))] == '[';
  }

  bool IsDotted(const toml::node& node) const {
    return node.is_table() && !node.as_table()->is_inline() && !HasHeader(node);
  }

  bool HasDottedKeys() const {
    bool found = false;
    for (const auto& [name, node] : root_) found |= IsDotted(node);
    return found;
  }

  // Returns the line in which the table's last value ends, or 0. Tables with headers of their own do not count.
  toml::source_index LastLineOf(const toml::table& table) const {
    toml::source_index last = 0;
    for (const auto& [name, node] : table) {
      if (!HasHeader(node))
        last = std::max(last, IsDotted(node) ? LastLineOf(*node.as_table()) : node.source().end.line);
    }
    return last;
  }

  std::string WithLinesBelow(toml::source_index line, const std::string& lines) const {
    const std::size_t at = OffsetOfPosition(text_, {line + 1, 1});
    return Spliced(at, at, at == 0 || text_[at - 1] == '\n' ? lines : '\n' + lines);
  }

  std::string Spliced(std::size_t begin, std::size_t end, std::string_view inserted) const {
    const bool has_crlf = text_.contains("\r\n");
    std::string text(text_.substr(0, begin));
    for (const char c : inserted) {
      if (c == '\n' && has_crlf) text += '\r';
      text += c;
    }
    return text.append(text_.substr(end));
  }

  std::string_view text_;
  toml::table root_;
};

// Makes one change that brings the list of several lines at `key` closer to `items`. Returns nothing when none is left.
std::optional<std::string> WithNextItemChanged(std::string_view text, std::string_view key,
                                               const std::vector<std::string>& items) {
  const TomlSource source(text);
  const toml::node* const node = source.Find(key);
  if (node == nullptr || !node->is_array()) return std::nullopt;
  const toml::array& list = *node->as_array();
  // The order matters, as the first domain is the default one. An item that is out of place is added again at the end.
  for (std::size_t i = 0; i < list.size(); ++i) {
    if (i >= items.size() || list[i].value_or(std::string()) != items[i]) return source.WithoutItem(list, i);
  }
  if (list.size() == items.size()) return std::nullopt;
  return source.WithItem(list, TomlString(items[list.size()]));
}

Error NotEditable(std::string_view line) {
  return {Errc::kInvalid, fmt::format("write {} into it yourself", line)};
}

}  // namespace

Result<ConfigEditor> ConfigEditor::Open(std::string_view bytes) {
  constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";
  const std::size_t begin = bytes.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0;
  if (TryParseToml(bytes)) return ConfigEditor(std::string(bytes.substr(0, begin)), std::string(bytes.substr(begin)));
  std::string plain = PlainToml(bytes, TomlComments::kKeep);
  if (!TryParseToml(plain)) return Error(Errc::kInvalid, "it is not valid TOML");
  return ConfigEditor({}, std::move(plain));
}

bool ConfigEditor::Has(std::string_view key) const {
  return TomlSource(text_).Find(key) != nullptr;
}

std::vector<std::string> ConfigEditor::StringsOf(std::string_view key) const {
  const TomlSource source(text_);
  const toml::node* const node = source.Find(key);
  std::vector<std::string> texts;
  if (node != nullptr && node->is_string()) texts.push_back(node->value_or(std::string()));
  if (node != nullptr && node->is_array()) {
    for (const toml::node& item : *node->as_array()) texts.push_back(item.value_or(std::string()));
  }
  return texts;
}

Result<> ConfigEditor::Set(std::string_view key, std::string_view value, std::string_view comment) {
  return Adopt(TomlSource(text_).WithValue(key, value, comment), key, value);
}

Result<> ConfigEditor::SetList(std::string_view key, const std::vector<std::string>& items, std::string_view comment) {
  const TomlSource source(text_);
  const toml::node* const node = source.Find(key);
  const std::string one_line = TomlList(items);
  if (node != nullptr && node->is_array() && node->source().begin.line != node->source().end.line) {
    std::string text = text_;
    while (std::optional<std::string> next = WithNextItemChanged(text, key, items)) text = *std::move(next);
    return Adopt({std::move(text)}, key, one_line);
  }
  std::string lines = "[\n";
  for (const std::string& item : items) lines += fmt::format("  {},\n", TomlString(item));
  return Adopt(source.WithValue(key, one_line.size() <= kOneLineListBytesMax ? one_line : lines + ']', comment), key,
               one_line);
}

Result<> ConfigEditor::AppendTable(std::string_view name) {
  std::string text = TomlSource(text_).WithSection(fmt::format("[[{}]]\n", name));
  if (!TryParseToml(text)) return NotEditable(fmt::format("another table of {}", name));
  text_ = std::move(text);
  return {};
}

Result<> ConfigEditor::Adopt(std::vector<std::string> candidates, std::string_view key, std::string_view value) {
  std::string change = fmt::format("{} = {}", key, value);
  for (std::string& text : candidates) {
    if (TomlSource(text).Find(key) == nullptr) continue;
    text_ = std::move(text);
    changes_.push_back(std::move(change));
    return {};
  }
  return NotEditable(change);
}

std::string WithoutRemovedKeys(std::string text) {
  for (const std::string_view key : kRemovedKeys) {
    const std::optional<toml::table> table = TryParseToml(text);
    if (!table || !table->at_path(key)) continue;
    if (table->at_path(key.substr(0, key.rfind('.'))).as_table()->is_inline()) continue;
    const toml::source_region place = table->at_path(key).node()->source();
    if (place.begin.line == place.end.line) text.insert(OffsetOfPosition(text, {place.begin.line, 1}), "# ");
  }
  return text;
}

}  // namespace node
