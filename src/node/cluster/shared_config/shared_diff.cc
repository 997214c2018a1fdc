#include "node/cluster/shared_config/shared_diff.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <ranges>
#include <set>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "mail/ascii.h"

namespace node {
namespace {

using ItemEntries = std::multiset<std::string>;

constexpr std::size_t kDiffEntriesMax = 5;
constexpr std::size_t kDiffEntryBytesMax = 100;

// The tables have passwords, and no row among the keys.
bool HasSecrets(std::string_view item) {
  const auto key = std::ranges::find(ConfigKeys(), item, &ConfigKey::name);
  if (key == ConfigKeys().end()) return item == "next_hop" || item == "directory";
  return key->sharing == ConfigKey::Sharing::kSecretFile;
}

// Outside and inside of quotes in turns. The text of an item has its inner quotes escaped as \u0022.
std::vector<std::string> SplitAtQuotes(std::string_view text) {
  std::vector<std::string> pieces;
  for (const auto piece : std::views::split(text, '"')) pieces.emplace_back(piece.begin(), piece.end());
  return pieces;
}

// That of an included file is no TOML: docs/format/cluster-config.md.
std::string TomlOf(const SharedKeys& keys, const std::string& item) {
  const auto found = keys.items.find(item);
  if (found == keys.items.end() || found->second.empty()) return {};
  if (!item.starts_with(kIncludedItem)) return found->second;
  return fmt::format("{} = \"{}\"\n", item, found->second.substr(0, found->second.find(' ')));
}

void AddLinesOfFile(std::string_view file, ItemEntries* entries) {
  for (const auto piece : std::views::split(file, '\n')) {
    std::string_view line(piece.begin(), piece.end());
    if (line.ends_with('\r')) line.remove_suffix(1);
    line = mail::Trim(line);
    if (!line.empty() && !line.starts_with('#')) entries->emplace(line);
  }
}

ItemEntries EntriesOfItem(const SharedKeys& keys, const std::string& item) {
  const std::string text = TomlOf(keys, item);
  const std::size_t equals = text.find(" = ");
  if (equals == std::string::npos) return {};
  const std::string value = text.substr(equals + 3, text.rfind('\n') - equals - 3);
  if (value == "[]") return {};
  // Numbers, flags and tables count as a whole.
  if (!value.starts_with('"') && !value.starts_with("[\"")) return {value};
  ItemEntries entries;
  const std::vector<std::string> pieces = SplitAtQuotes(value);
  for (std::size_t i = 1; i < pieces.size(); i += 2) {
    if (const auto file = keys.files.find(pieces[i]); file != keys.files.end()) {
      AddLinesOfFile(file->second, &entries);
    } else {
      entries.insert(pieces[i]);
    }
  }
  return entries;
}

std::vector<std::string> OnlyIn(const ItemEntries& these, const ItemEntries& others) {
  std::vector<std::string> only;
  std::ranges::set_difference(these, others, std::back_inserter(only));
  return only;
}

std::string QuoteEntries(const std::vector<std::string>& entries) {
  std::vector<std::string> quoted;
  for (const std::string& entry : entries | std::views::take(kDiffEntriesMax)) {
    const bool is_cut = entry.size() > kDiffEntryBytesMax;
    quoted.push_back(fmt::format("{:?}{}", entry.substr(0, kDiffEntryBytesMax), is_cut ? "..." : ""));
  }
  if (entries.size() > quoted.size()) quoted.push_back(fmt::format("{} more", entries.size() - quoted.size()));
  return fmt::format("{}", fmt::join(quoted, ", "));
}

}  // namespace

bool KeepsChanges(const SharedKeys& base, const SharedKeys& shared, const SharedKeys& edited, const std::string& item) {
  const ItemEntries before = EntriesOfItem(base, item);
  const ItemEntries theirs = EntriesOfItem(shared, item);
  const ItemEntries ours = EntriesOfItem(edited, item);
  const auto was_added = [&](const std::string& entry) { return theirs.count(entry) > before.count(entry); };
  const auto was_removed = [&](const std::string& entry) { return theirs.count(entry) < before.count(entry); };
  return std::ranges::none_of(OnlyIn(theirs, ours), was_added) &&
         std::ranges::none_of(OnlyIn(ours, theirs), was_removed);
}

std::string DescribeChange(const SharedKeys& from, const SharedKeys& to, const std::string& item) {
  if (HasSecrets(item)) return item + " would change (its values are secret)";
  const ItemEntries before = EntriesOfItem(from, item);
  const ItemEntries after = EntriesOfItem(to, item);
  std::vector<std::string> changes;
  if (const auto lost = OnlyIn(before, after); !lost.empty()) changes.push_back("lose " + QuoteEntries(lost));
  if (const auto gained = OnlyIn(after, before); !gained.empty()) changes.push_back("gain " + QuoteEntries(gained));
  if (changes.empty()) return item + " would change only in order, spacing or comments";
  return fmt::format("{} would {}", item, fmt::join(changes, " and "));
}

ShownItem ShowItem(const SharedKeys& keys, const std::string& item) {
  ShownItem shown;
  std::vector<std::string> pieces = SplitAtQuotes(TomlOf(keys, item));
  for (std::size_t i = 1; i < pieces.size(); i += 2) {
    const auto file = keys.files.find(pieces[i]);
    const bool is_file = file != keys.files.end();
    if (HasSecrets(item) && (is_file || (pieces[i - 1].ends_with("password = ") && !pieces[i].empty()))) {
      pieces[i] = "<secret>";
    } else if (is_file) {
      shown.files.push_back(file->second);
      pieces[i] = fmt::format("<file {}>", shown.files.size());
    }
  }
  shown.text = fmt::format("{}", fmt::join(pieces, "\""));
  return shown;
}

}  // namespace node
