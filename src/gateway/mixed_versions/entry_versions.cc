#include "gateway/mixed_versions/entry_versions.h"

#include <array>

#include <fmt/format.h>

#include "cluster/map/user_map.h"
#include "store/log/entries.h"

namespace gateway {
namespace {

// The meta of each entry begins with its own version.
struct KnownEntries {
  std::uint8_t store_type_max;
  std::uint8_t store_version_max;
  std::array<std::uint8_t, 16> queue_versions_max;  // By queue::EntryType, from 1 on. 0: no such type.
};

// A row for each version of a cluster, from 1 on. A row that was released stays as it is.
constexpr std::array kKnownEntries{
    KnownEntries{.store_type_max = 25, .store_version_max = 8, .queue_versions_max = {2, 3, 3, 1, 1, 1}},
    KnownEntries{.store_type_max = 25, .store_version_max = 8, .queue_versions_max = {2, 3, 3, 1, 1, 1}},
    KnownEntries{.store_type_max = 25, .store_version_max = 8, .queue_versions_max = {2, 3, 3, 1, 1, 1}},
    KnownEntries{.store_type_max = 34, .store_version_max = 9, .queue_versions_max = {2, 3, 3, 1, 1, 1, 1}},
    KnownEntries{.store_type_max = 41, .store_version_max = 9, .queue_versions_max = {3, 3, 3, 1, 1, 1, 1}},
    KnownEntries{.store_type_max = 42, .store_version_max = 9, .queue_versions_max = {3, 3, 3, 1, 1, 1, 1}},
    KnownEntries{.store_type_max = 42, .store_version_max = 10, .queue_versions_max = {4, 4, 4, 2, 1, 1, 1}},
};
static_assert(kKnownEntries.size() == cluster::map::kNewestVersion, "each version of a cluster needs a row");
static_assert(kKnownEntries.back().store_type_max == static_cast<std::uint8_t>(store::kNewestEntryType) &&
                  kKnownEntries.back().store_version_max == store::kEntryVersion,
              "a new entry needs a new row, and cluster::map::kNewestVersion raised");

bool Knows(const KnownEntries& known, bool is_queue, std::uint8_t type, std::uint8_t version) {
  if (!is_queue) return type <= known.store_type_max && version <= known.store_version_max;
  return type >= 1 && type <= known.queue_versions_max.size() && version <= known.queue_versions_max[type - 1u];
}

}  // namespace

std::uint32_t VersionOfEntry(replog::PartitionId partition, std::uint8_t type, std::string_view meta) {
  const bool is_queue = partition >= replog::kFirstQueuePartition;
  const std::uint8_t own_version = meta.empty() ? 1 : static_cast<std::uint8_t>(meta.front());
  std::uint32_t version = 1;
  for (const KnownEntries& known : kKnownEntries) {
    if (Knows(known, is_queue, type, own_version)) break;
    version += 1;
  }
  return version;
}

base::Error LeaderIsTooOld(std::uint32_t version_needed) {
  return {base::Errc::kUnsupported,
          fmt::format("the node that leads this partition runs an older Posthorn, and this needs cluster version {}; "
                      "upgrade all nodes (`posthorn cluster status --json` lists their versions)",
                      version_needed)};
}

}  // namespace gateway
