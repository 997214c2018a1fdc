// What a full restore learns from the volume that it is about to replace. docs/design/backup.md, "The replaced volume"
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "app/backup/restore_options.h"
#include "app/cli/invocation.h"
#include "backup/run.h"
#include "base/result.h"
#include "mffs/format/format.h"
#include "node/backup/carried_state.h"
#include "node/config/config.h"
#include "store/types.h"

namespace app {

// The UIDNEXT of each mailbox, by its id and its UIDVALIDITY. The id alone may be given again after a restore.
using UidNexts = std::map<std::pair<store::MailboxId, std::uint32_t>, std::uint32_t>;

// How far a backup reaches.
struct BackupReach {
  base::WallTime time;
  // One of these two recognises a volume of the backup's site.
  std::string site{};
  std::optional<mffs::Uuid> volume{};
  std::vector<std::string> volumes{};  // The ids of those that a backup with a `site` was taken of.
  // Null: the format does not tell, and a message's date decides whether the backup has it.
  std::function<base::Result<UidNexts>()> read_uid_nexts{};
};

base::Result<UidNexts> ReadUidNexts(backup::Repository* repository, const backup::Manifest* manifest);

// Reads the whole volume, and notes its highest MODSEQ for the node. Returns what the node must carry over from it, or
// nothing if there is no readable volume of this site. Blocks.
// Errors: kBusy (a node has it open), kNoSpace (for a temporary index). Unless the options allow newer mail: kExists
// (it has some), and those that keep it or the backup from being read.
base::Result<std::optional<node::CarriedState>> ReviewReplacedVolume(const Invocation& invocation,
                                                                     const RestoreOptions& options,
                                                                     const node::NodeConfig& config,
                                                                     const BackupReach& reach);

// Returns the sentence that tells the operator which access the restored site has.
std::string DescribeRestoredAccess(const std::optional<node::CarriedState>& carried);

}  // namespace app
