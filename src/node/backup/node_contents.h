// What a node gives to a backup beside its partitions: its files and its history.
// docs/design/backup.md, "A node's files and history"
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "backup/saved_node.h"
#include "base/fields.h"
#include "node/config/config.h"
#include "node/node.h"

namespace node {

struct BackedUpDataFile {
  std::string_view name;
  // A node that starts without its data makes its own, so a restore must replace the one that it finds.
  bool replaces_existing = false;
  // A running node keeps rewriting it, so one that differs from the backup's is no reason for a warning.
  bool is_rewritten = false;
};

// The rest of the data folder is made again from the volume, or describes one machine or one membership in a cluster.
inline constexpr std::array<BackedUpDataFile, 10> kBackedUpDataFiles{
    {{"scram.secret", true},
     {"tls-cert.pem", true},
     {"tls-key.pem", true},
     {"acme-cert.pem"},
     {"acme-key.pem"},
     {.name = "known-clients", .is_rewritten = true},
     {.name = "clock-history", .is_rewritten = true},
     {.name = "mta-sts-policies", .is_rewritten = true},
     {.name = "tls-reports", .is_rewritten = true},
     {"environment.toml"}}};

// As the configuration names it, made absolute.
std::string AbsolutePath(const std::string& path);
// With absolute paths, and without modes and blobs. Blocks.
std::vector<backup::SavedFile> ListNodeFiles(const std::string& config_path, const NodeConfig& config);

// In the answer of op::BackupHistoryRecords.
struct HistoryRecord {
  std::uint64_t position = 0;
  std::uint64_t fingerprint = 0;
  std::uint32_t bytes = 0;

  friend auto Fields(base::Of<HistoryRecord> auto& v) { return std::tie(v.position, v.fingerprint, v.bytes); }
};
// Its pages have so many, but for the last.
inline constexpr std::size_t kHistoryRecordsAtOnce = 40'000;
// Of the records that op::BackupHistoryEvents reads at once.
inline constexpr std::uint32_t kHistoryEventsBytesMax = 1u << 20;

// To those of the control socket, which are made by now. `parts` outlives them.
void AddNodeContentsCommands(Node::Parts* parts);

}  // namespace node
