#include "cluster/member/large_setting.h"

#include <charconv>
#include <cstdint>

#include <fmt/format.h>

namespace cluster::member {

using base::Errc;
using base::Error;

namespace {

// The beginning of the names of its pieces.
std::string PiecesOf(const std::string& name, const std::string& version) {
  return fmt::format("{}/{}/", name, version);
}

// Nobody else can still be at work with it.
bool IsLeftOver(const map::UserMap& map, std::string_view version, map::NodeId writer) {
  std::uint32_t number = 0;
  std::from_chars(version.data(), version.data() + version.size(), number);
  return map::NodeId(number) == writer || !map.nodes.contains(map::NodeId(number));
}

}  // namespace

std::string VersionOfLargeSetting(const map::UserMap& map, const std::string& name) {
  const auto found = map.settings.find(name);
  return found == map.settings.end() ? std::string() : found->second;
}

base::Result<std::string> ReadLargeSetting(const map::UserMap& map, const std::string& name) {
  const std::string version = VersionOfLargeSetting(map, name);
  if (version.empty()) return Error(Errc::kNotFound, "the cluster map has no such value");
  const std::string pieces = PiecesOf(name, version);
  std::string value;
  for (auto piece = map.settings.lower_bound(pieces); piece != map.settings.end() && piece->first.starts_with(pieces);
       ++piece) {
    value += piece->second;
  }
  if (version.ends_with(fmt::format("-{}", value.size()))) return value;
  return Error(Errc::kCorrupt, "the cluster map lacks pieces of it");
}

std::vector<map::Set> WriteLargeSetting(const map::UserMap& map, const std::string& name, std::string_view value,
                                        map::NodeId writer, const std::string& mark) {
  constexpr std::size_t kPieceBytes = map::Limits::kSettingBytesMax;
  const std::string all = name + "/";
  const std::string in_force = PiecesOf(name, VersionOfLargeSetting(map, name));
  std::vector<map::Set> entries;
  std::vector<map::Set> afterwards;
  for (auto piece = map.settings.lower_bound(all); piece != map.settings.end() && piece->first.starts_with(all);
       ++piece) {
    if (piece->first.starts_with(in_force)) {
      afterwards.push_back({.name = piece->first, .value = {}});
    } else if (IsLeftOver(map, std::string_view(piece->first).substr(all.size()), writer)) {
      entries.push_back({.name = piece->first, .value = {}});
    }
  }
  const std::string version = fmt::format("{}-{}-{}", writer.value(), mark, value.size());
  for (std::size_t at = 0; at < value.size(); at += kPieceBytes) {
    entries.push_back({.name = fmt::format("{}{:04}", PiecesOf(name, version), at / kPieceBytes),
                       .value = std::string(value.substr(at, kPieceBytes))});
  }
  entries.push_back({.name = name, .value = version});
  entries.insert(entries.end(), afterwards.begin(), afterwards.end());
  return entries;
}

}  // namespace cluster::member
