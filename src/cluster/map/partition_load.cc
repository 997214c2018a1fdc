#include "cluster/map/partition_load.h"

#include <string>

#include "base/bytes.h"

namespace cluster::map {
namespace {

std::string SettingOfLoad(PartitionId partition) {
  return "load." + std::to_string(partition.value());
}

}  // namespace

PartitionLoad LoadOf(const UserMap& map, PartitionId partition) {
  const auto note = map.settings.find(SettingOfLoad(partition));
  if (note == map.settings.end()) return {};
  base::Decoder in(note->second);
  const PartitionLoad load{.bytes = in.Varint(), .bytes_per_second = in.Varint()};
  return in.ok() ? load : PartitionLoad();
}

Set NoteOf(PartitionId partition, const PartitionLoad& load) {
  Set note{.name = SettingOfLoad(partition), .value = {}};
  base::Encoder out(note.value);
  out.Varint(load.bytes);
  out.Varint(load.bytes_per_second);
  return note;
}

}  // namespace cluster::map
