#include "cluster/map/entries.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "cluster/map/fields.h"

namespace cluster::map {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::uint8_t kEntryVersion = 2;
constexpr std::uint8_t kMapVersion = 2;
// Of any list that no limit of the map holds for: what a message may have.
constexpr std::size_t kPartitionsMax = 1u << 20;

// --- Fields, in the order of docs/format/cluster-map.md ---

void AddressFields(auto& coder, auto& addresses) {
  coder.List(addresses, Limits::kAddressesMax, [](auto& inner, auto& address) { inner.Text(address); });
}

void CopyFields(auto& coder, auto& copies) {
  coder.List(copies, Limits::kSiteVotersMax, [](auto& inner, auto& node) { inner.Id(node); });
}

void Fields(auto& coder, Is<Node> auto& node) {
  AddressFields(coder, node.addresses);
  coder.Text(node.zone);
  coder.Number(node.weight);
  coder.Number(node.version);
  coder.Choice(node.state, Node::State::kRemoved);
}

void Fields(auto& coder, Is<Partition> auto& partition) {
  CopyFields(coder, partition.copies);
  coder.Id(partition.home);
  coder.Flag(partition.is_closing);
}

void Fields(auto& coder, Is<Found> auto& entry) {
  coder.Number(entry.cluster);
  coder.Number(entry.mailbox_partitions);
  coder.Number(entry.queue_partitions);
  Fields(coder, entry.node);
}

void Fields(auto& coder, Is<AddToken> auto& entry) {
  coder.Text(entry.token);
  coder.Number(entry.now);
  coder.Number(entry.until);
}

void Fields(auto& coder, Is<Join> auto& entry) {
  coder.Text(entry.token);
  coder.Number(entry.now);
  Fields(coder, entry.node);
}

void Fields(auto& coder, Is<Describe> auto& entry) {
  coder.Id(entry.node);
  AddressFields(coder, entry.addresses);
  coder.Text(entry.zone);
  coder.Number(entry.version);
}

void Fields(auto& coder, Is<SetWeight> auto& entry) {
  coder.Id(entry.node);
  coder.Number(entry.weight);
}

void Fields(auto& coder, Is<SetState> auto& entry) {
  coder.Id(entry.node);
  coder.Choice(entry.state, Node::State::kRemoved);
}

void Fields(auto& coder, Is<Forget> auto& entry) {
  coder.Id(entry.node);
}

void Fields(auto& coder, Is<Place> auto& entry) {
  coder.Id(entry.partition);
  CopyFields(coder, entry.before);
  CopyFields(coder, entry.copies);
}

void Fields(auto& coder, Is<End> auto& entry) {
  coder.Id(entry.partition);
}

void Fields(auto& coder, Is<Set> auto& entry) {
  coder.Text(entry.name);
  coder.Text(entry.value);
}

void Fields(auto& coder, Is<Force> auto& entry) {
  coder.Id(entry.by);
  coder.List(entry.lost, Limits::kNodesMax, [](auto& inner, auto& node) { inner.Id(node); });
}

void Fields(auto& coder, Is<GiveQueue> auto& entry) {
  coder.Id(entry.node);
}

void Fields(auto& coder, Is<UserMap> auto& map) {
  coder.Number(map.cluster);
  coder.Id(map.last_node);
  coder.Number(map.queue_partitions);
  coder.Table(map.nodes, Limits::kNodesMax, [](auto& inner, auto& id, auto& node) {
    inner.Id(id);
    Fields(inner, node);
  });
  coder.Table(map.partitions, kPartitionsMax, [](auto& inner, auto& id, auto& partition) {
    inner.Id(id);
    Fields(inner, partition);
  });
  coder.Table(map.tokens, Limits::kTokensMax, [](auto& inner, auto& token, auto& until) {
    inner.Text(token);
    inner.Number(until);
  });
  coder.Table(map.settings, kPartitionsMax, [](auto& inner, auto& name, auto& value) {
    inner.Text(name);
    inner.Text(value);
  });
}

// --- Entries ---

Error NewerProgram() {
  return {Errc::kUnsupported, "the cluster map was written by a newer version of Posthorn; upgrade this node"};
}

template <class One>
Entry ReadOne(Reader& reader) {
  One entry;
  Fields(reader, entry);
  return entry;
}

using ReadAny = Entry (*)(Reader&);

template <std::size_t... kPlaces>
constexpr std::array<ReadAny, sizeof...(kPlaces)> ReadersOf(std::index_sequence<kPlaces...>) {
  return {&ReadOne<std::variant_alternative_t<kPlaces, Entry>>...};
}

constexpr auto kReaders = ReadersOf(std::make_index_sequence<std::variant_size_v<Entry>>());

}  // namespace

std::string Encode(const Entry& entry) {
  std::string bytes{static_cast<char>(entry.index() + 1), static_cast<char>(kEntryVersion)};
  Writer writer(bytes);
  std::visit([&](const auto& one) { Fields(writer, one); }, entry);
  return bytes;
}

Result<Entry> DecodeEntry(std::string_view in) {
  if (in.size() < 2 || in[0] == 0 || in[1] == 0) return Error(Errc::kCorrupt, "this is not an entry of a cluster map");
  const auto type = static_cast<std::uint8_t>(in[0]);
  if (type > kReaders.size() || static_cast<std::uint8_t>(in[1]) > kEntryVersion) return NewerProgram();
  Reader reader(in.substr(2));
  Entry entry = kReaders[type - 1u](reader);
  if (!reader.AtEnd()) return Error(Errc::kCorrupt, "an entry of the cluster map cannot be read");
  return entry;
}

// --- The map ---

std::string Encode(const UserMap& map) {
  std::string bytes(1, static_cast<char>(kMapVersion));
  Writer writer(bytes);
  Fields(writer, map);
  return bytes;
}

Result<UserMap> DecodeMap(std::string_view in) {
  if (in.empty() || in[0] == 0) return Error(Errc::kCorrupt, "this is not a cluster map");
  if (static_cast<std::uint8_t>(in[0]) > kMapVersion) return NewerProgram();
  Reader reader(in.substr(1));
  UserMap map;
  Fields(reader, map);
  if (!reader.AtEnd()) return Error(Errc::kCorrupt, "the cluster map cannot be read");
  RETURN_IF_ERROR(map.Check());
  return map;
}

}  // namespace cluster::map
