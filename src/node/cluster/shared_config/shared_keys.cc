#include "node/cluster/shared_config/shared_keys.h"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/bytes.h"
#include "base/format.h"
#include "base/replace_file.h"
#include "cluster/member/large_setting.h"
#include "mail/digest.h"
#include "node/addresses/routes.h"
#include "node/config/config_files.h"
#include "node/config/config_text.h"
#include "node/config/next_hop_keys.h"
#include "routing/included_files.h"

namespace node {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint8_t kSharedKeysVersion = 1;
constexpr std::string_view kNextHops = "next_hop";
constexpr std::string_view kDirectories = "directory";
constexpr const char* kAliases = "mail.alias_files";

std::string ItemOf(std::string_view key) {
  return std::string(key == "tls.key" ? "tls.certificate" : key);
}

bool IsShared(const ConfigKey& key) {
  return key.takes_effect == ConfigKey::TakesEffect::kReload && key.sharing != ConfigKey::Sharing::kPerNode;
}

bool IsKeptOwn(const NodeConfig& config, const std::string& item) {
  return std::ranges::count(config.cluster_own_keys, item) > 0;
}

// Release b5f4e977 writes its default `tls = "opportunistic"` into every hop. The same value in single quotes is the
// operator's choice. docs/format/cluster-config.md
constexpr std::string_view kChosenOpportunistic = "tls = 'opportunistic'";

// Returns the hops that were read from the shared `item`, with today's default for an older release's.
std::vector<NextHopConfig> WithSafeDefaults(std::vector<NextHopConfig> hops, std::string_view item,
                                            const NodeConfig& own) {
  // One writer has written all hops, so one such mark shows that it was no older release.
  if (item.contains(kChosenOpportunistic)) return hops;
  for (NextHopConfig& hop : hops) {
    const auto is_own_choice = [&hop](const NextHopConfig& mine) {
      return mine.hop == hop.hop && HasWeakenedTls(mine);
    };
    if (HasWeakenedTls(hop) && std::ranges::none_of(own.next_hops, is_own_choice)) hop.tls = DefaultTlsOf(hop);
  }
  return hops;
}

// A value as TOML has it.
struct AsToml {
  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(std::uint64_t value) const { return std::to_string(value); }
  std::string operator()(std::chrono::seconds value) const { return std::to_string(value.count()); }
  std::string operator()(const std::string& value) const { return TomlString(value); }
  // Newer keys appear only if they are set, so that older nodes can read the rest, and have the same text for it.
  std::string operator()(const NextHopConfig& hop) const {
    std::vector<std::string> keys;
    for (const auto& [name, member] : kNextHopTextKeys) {
      const bool is_chosen = member == &NextHopConfig::tls && HasWeakenedTls(hop);
      keys.push_back(is_chosen ? std::string(kChosenOpportunistic)
                               : fmt::format("{} = {}", name, TomlString(hop.*member)));
    }
    for (const auto& [name, member, kind] : oauth::kKeys) {
      if (!(hop.oauth.*member).empty()) keys.push_back(fmt::format("{} = {}", name, TomlString(hop.oauth.*member)));
    }
    for (const auto& [name, member] : kNextHopNumberKeys) {
      if (hop.*member != 0) keys.push_back(fmt::format("{} = {}", name, hop.*member));
    }
    return fmt::format("{{{}}}", fmt::join(keys, ", "));
  }
  std::string operator()(const directory::Settings& settings) const {
    std::string text = "{domains = " + (*this)(settings.domains);
    for (const auto& [name, member] : directory::NumberKeys())
      base::AppendFormat(&text, ", {} = {}", name, settings.*member);
    for (const auto& [name, member] : directory::TextKeys()) {
      if (!(settings.*member).empty()) base::AppendFormat(&text, ", {} = {}", name, TomlString(settings.*member));
    }
    return text + "}";
  }
  template <class Value>
  std::string operator()(const std::vector<Value>& values) const {
    std::vector<std::string> texts;
    for (const Value& value : values) texts.push_back((*this)(value));
    return fmt::format("[{}]", fmt::join(texts, ", "));
  }
};

// All, with their paths as they are.
std::map<std::string, std::string> ItemsOf(const NodeConfig& config) {
  std::map<std::string, std::string> items;
  for (const ConfigKey& key : ConfigKeys()) {
    if (!IsShared(key)) continue;
    const std::string value = std::visit([&config](auto member) { return AsToml()(config.*member); }, key.member);
    base::AppendFormat(&items[ItemOf(key.name)], "{} = {}\n", key.name, value);
  }
  // Nodes compare items as text, and this is the text that released versions have for the default.
  if (config.filter_after_commit == "never" && !config.spells_out_never)
    items["filter.after_commit"] = "filter.after_commit = \"under_load\"\n";
  items[std::string(kNextHops)] = fmt::format("{} = {}\n", kNextHops, AsToml()(config.next_hops));
  items[std::string(kDirectories)] = fmt::format("{} = {}\n", kDirectories, AsToml()(config.directories));
  return items;
}

Result<std::string> ReadSharedFile(const std::string& key, const std::string& path) {
  std::error_code unknown;
  const std::uintmax_t bytes = std::filesystem::file_size(path, unknown);
  if (unknown) return base::ErrnoError(fmt::format("{}: read {}", key, path), unknown.value());
  if (bytes <= cluster::member::kLargeSettingBytesMax) return ReadConfigText(path);
  return Error(Errc::kLimit, fmt::format("{} is too large to be shared; name {} in cluster.own_keys, and give each "
                                         "node the file",
                                         path, ItemOf(key)));
}

Result<> AddIncluded(const std::string& alias_file, SharedKeys* shared) {
  for (const std::string& path : routing::FilesIncludedBy(alias_file)) {
    std::string name = std::string(kIncludedItem) + path;
    std::ranges::replace_if(name, [](unsigned char c) { return c <= ' '; }, '?');
    std::string& item = shared->items[name];
    Result<std::string> bytes = ReadSharedFile(kAliases, path);
    if (!bytes && bytes.error().code() == Errc::kLimit) return std::move(bytes).error();
    if (!bytes) continue;
    const std::string digest = mail::HexDigestOf(*bytes);
    shared->files[digest] = *std::move(bytes);
    item = fmt::format("{} {}", digest, path);
  }
  return {};
}

Result<std::map<std::string, std::string>> IncludedCopies(const SharedKeys& shared, const std::string& folder) {
  std::map<std::string, std::string> copies;
  for (const auto& [name, item] : shared.items) {
    if (!name.starts_with(kIncludedItem) || item.empty()) continue;
    const std::size_t space = item.find(' ');
    const std::string digest = item.substr(0, space);
    if (space == std::string::npos || !shared.files.contains(digest)) {
      return Error(Errc::kInvalid, "the cluster's configuration lacks the file of " + name);
    }
    copies[item.substr(space + 1)] = fmt::format("{}/{}", folder, digest);
  }
  return copies;
}

}  // namespace

bool IsSharedItem(std::string_view name) {
  const auto is_it = [name](const ConfigKey& key) { return IsShared(key) && ItemOf(key.name) == name; };
  return name == kNextHops || name == kDirectories || std::ranges::any_of(ConfigKeys(), is_it);
}

void SharedKeys::Take(const SharedKeys& other, const std::string& name) {
  items[name] = other.items.at(name);
  if (name == kAliases) {
    std::erase_if(items, [&other](const auto& item) {
      return item.first.starts_with(kIncludedItem) && !other.items.contains(item.first);
    });
  }
  files.insert(other.files.begin(), other.files.end());
  std::erase_if(files, [this](const auto& file) {
    return std::ranges::none_of(items, [&file](const auto& item) { return item.second.contains(file.first); });
  });
}

std::string TomlOfSharedKeys(const NodeConfig& config, std::string_view prefix) {
  std::string text;
  for (const auto& [name, lines] : ItemsOf(config)) {
    if (name.starts_with(prefix)) text += lines;
  }
  return text;
}

Result<SharedKeys> ReadSharedKeys(const NodeConfig& config) {
  SharedKeys shared;
  NodeConfig named = config;
  for (const auto& [key, path] : PathsOf(&named)) {
    if (IsKeptOwn(config, ItemOf(key))) continue;
    ASSIGN_OR_RETURN(std::string bytes, ReadSharedFile(key, *path));
    *path = mail::HexDigestOf(bytes);
    shared.files[*path] = std::move(bytes);
  }
  shared.items = ItemsOf(named);
  if (!IsKeptOwn(config, kAliases)) {
    for (const std::string& alias_file : config.alias_files) RETURN_IF_ERROR(AddIncluded(alias_file, &shared));
  }
  std::erase_if(shared.items, [&config](const auto& item) { return IsKeptOwn(config, item.first); });
  return shared;
}

Result<NodeConfig> WithSharedKeys(NodeConfig own, const SharedKeys& shared, const std::string& folder) {
  const auto is_taken = [&](const std::string& item) { return shared.items.contains(item) && !IsKeptOwn(own, item); };
  // By the way of a file, and all together: so all is checked, also what no single key shows.
  std::string text = "dev = true\n";
  for (const auto& [name, lines] : ItemsOf(own)) text += is_taken(name) ? shared.items.at(name) : lines;
  ASSIGN_OR_RETURN(NodeConfig read, ParseConfig(text, "the cluster's configuration"));
  for (const auto& [key, path] : PathsOf(&read)) {
    if (!is_taken(ItemOf(key))) continue;
    if (!shared.files.contains(*path))
      return Error(Errc::kInvalid, "the cluster's configuration lacks a file of " + key);
    *path = folder + "/" + *path;
  }
  for (const ConfigKey& key : ConfigKeys()) {
    if (!IsShared(key) || !is_taken(ItemOf(key.name))) continue;
    std::visit([&](auto member) { own.*member = std::move(read.*member); }, key.member);
  }
  if (const std::string item(kNextHops); is_taken(item))
    own.next_hops = WithSafeDefaults(std::move(read.next_hops), shared.items.at(item), own);
  if (is_taken(std::string(kDirectories))) own.directories = std::move(read.directories);
  if (!IsKeptOwn(own, kAliases)) {
    ASSIGN_OR_RETURN(own.included_copies, IncludedCopies(shared, folder));
  }
  return own;
}

Result<> WriteSharedFiles(const SharedKeys& shared, const std::string& folder) {
  if (shared.files.empty()) return {};
  std::error_code error;
  std::filesystem::create_directory(folder, error);
  if (error) return base::ErrnoError("make the folder " + folder, error.value());
  for (const auto& [digest, bytes] : shared.files) {
    // Each start writes them anew.
    RETURN_IF_ERROR(base::ReplaceFile(folder + "/" + digest, bytes, {.is_durable = false}));
  }
  return {};
}

void RemoveOtherFiles(const SharedKeys& shared, const std::string& folder) {
  std::error_code ignored;  // The next change tries again.
  for (const auto& file : std::filesystem::directory_iterator(folder, ignored)) {
    if (!shared.files.contains(file.path().filename().string())) std::filesystem::remove(file.path(), ignored);
  }
}

std::string ConfigAsToml(const NodeConfig& config) {
  const NodeConfig defaults;
  std::string text;
  for (const ConfigKey& key : ConfigKeys()) {
    const auto append_if_set = [&](auto member) {
      if (config.*member != defaults.*member)
        base::AppendFormat(&text, "{} = {}\n", key.name, AsToml()(config.*member));
    };
    if (!IsShared(key)) std::visit(append_if_set, key.member);
  }
  const std::map<std::string, std::string> default_items = ItemsOf(defaults);
  for (const auto& [name, lines] : ItemsOf(config)) {
    if (lines != default_items.at(name)) text += lines;
  }
  return text;
}

std::string Encode(const SharedKeys& shared) {
  std::string bytes;
  base::Encoder out(bytes);
  out.U8(kSharedKeysVersion);
  out.Varint(shared.items.size());
  for (const auto& [name, lines] : shared.items) {
    out.Text(name);
    out.Text(lines);
  }
  out.Varint(shared.files.size());
  for (const auto& [digest, file] : shared.files) out.Text(file);
  return bytes;
}

Result<SharedKeys> DecodeSharedKeys(std::string_view bytes) {
  base::Decoder in(bytes);
  if (in.U8() > kSharedKeysVersion) {
    return Error(Errc::kUnsupported, "a newer version of Posthorn has shared the configuration; upgrade this node");
  }
  SharedKeys shared;
  for (std::uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    const std::string name(in.Text());
    shared.items[name] = in.Text();
  }
  for (std::uint64_t left = in.Varint(); left > 0 && in.ok(); --left) {
    const std::string_view file = in.Text();
    shared.files[mail::HexDigestOf(file)] = file;
  }
  if (!in.AtEnd()) return Error(Errc::kCorrupt, "the cluster's configuration cannot be read");
  return shared;
}

}  // namespace node
