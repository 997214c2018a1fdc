// Finding: one thing that needs an administrator's attention, and the table that says what each code means.
// docs/reference/findings.md
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"

namespace service {

// Findings of one severity are shown in this order. Only the names in the table are sent and stored, so the numbers
// may change.
enum class FindingCode : std::uint8_t {
  kNodeExcluded,
  kNodeFailed,
  kSingleReplica,
  kPartitionsLeaderless,
  kQuorumLost,
  kLinkBroken,
  kNodeTooOld,
  kNodeInMaintenance,
  kNodeUnreachable,
  kNodeNeedsRestart,
  kNodeNotReached,
  kMapLeaderless,
  kClocksDiffer,
  kDiskSlow,
  kConfigDiffers,
  kNodeLossFatal,
  kZoneLossFatal,
  kNoRoomToRebuild,
  kMovesBlocked,
  kNodeRole,
  kArchiveUnusable,
  kMigrationStuck,
  kForwardingStranded,
  kTokenExpires,
  kBackupPaused,
  kBackupFailed,
  kBackupMissing,
  kBackupOverdue,
  kBackupDamaged,
  kDrillFailed,
  kDrillOverdue,
  kBackupVerifyFailed,
  kBackupWrongNode,
  kScheduledMailHeld,
  kDirectoryDomainUnserved,
  kPostmasterMissing,
  kAliasTargetMissing,
  kSettingEnded,
  kDkimKeyMissing,
  kDkimRecordMissing,
  kBackupPending,
  kBackupFilesDamaged,
  kDnsListsMissing,
  kListsNested,
  kVolumeFull,
  kVolumeReadOnly,
  kVolumeDamaged,
  kIndexFailed,
  kArchiveCopiesHeld,
  kMailDamaged,
  kDataMissing,
  kVolumeSpaceLow,
  kVolumeCannotGrow,
  kVolumeFillsUp,
  kHoldsTakeSpace,
  kDeletedMailExcessive,
  kChunkIndexFailed,
  kChunksNotFreed,
  kSentCopiesHeld,
  kDiscardedMailHeld,
  kMailHeld,
  kAccountAtLimit,
  kNextHopFailing,
  kNodeCloned,
  kClockJumped,
  kQuarantineGrowing,
  kPostsWaiting,
  kDecoderFailing,
  kAwaitsJoin,
  kDataUnconfirmed,
  kAccountsMissing,
  kOverload,
  kUidlFormatDiffers,
  kClusterStateDiffers,
  kCertificateRenewalFailing,
  kCertificateRejected,
  kSearchIndexFailing,
  kAttachmentSearchFailing,
  kRestoreLeftCopy,
  kDirectoryFailing,
  kIdentitiesWaiting,
  kDomainRenameStalled,
  kGroupRightsOverfull,
  kErasureStalled,
  kConfigIneffective,
  kDomainUnserved,
  kVolumeSpaceAtRisk,
  kDnsListFailing,
  kExternalFilterSilent,
  kBackupTargetLost,
  kJobFailing,
  kChecksLate,
  kVolumeCopyOnWrite,
  kClientsMasked,
  kDaneIneffective,
  kOtherCritical,
  kOtherWarning,
};

enum class FindingSeverity : std::uint8_t {
  kCritical,  // Mail is being lost, deferred or left behind.
  kWarning,
  kNote,  // It does not affect the site's health.
};
std::string_view ToString(FindingSeverity severity);

enum class FindingScope : std::uint8_t {
  kNode,     // One node knows it, and tells the others.
  kSite,     // Each node finds it in the data that all share.
  kCluster,  // Each node finds it in its own view of the cluster.
};

// Whether the administrators get a mail about the finding.
enum class FindingMail : std::uint8_t {
  kNever,
  kBeginAndEnd,
  kAtOnce,  // The first mail does not wait to see whether the finding lasts, because later it may find no room.
};

// A row of the table.
struct FindingKind {
  FindingCode code;
  std::string_view name;  // A released name never changes.
  FindingSeverity severity;
  FindingScope scope;
  FindingMail mail;
  std::string_view key;  // `status` prints it before the text. If it is empty, the subject takes its place.
  std::string_view meaning;
  std::string_view remedy;
};

// Returns the whole table, in the order of the codes.
std::span<const FindingKind> FindingKinds();
const FindingKind& KindOf(FindingCode code);
std::optional<FindingCode> FindingCodeNamed(std::string_view name);

struct Finding {
  FindingCode code;
  std::string subject;     // What it is about, such as a domain or a key. It is empty if the code says that.
  std::string detail;      // A sentence without its full stop. It may change while the finding lasts.
  base::WallTime since{};  // FindingDates sets it.
  std::uint32_t node = 0;  // The node that has found it, or 0 without a cluster.
};
using Findings = std::vector<Finding>;

// Both functions append findings without a subject, one for each sentence that they are given.
void AddFinding(FindingCode code, std::optional<std::string> detail, Findings* findings);
void AddFindings(FindingCode code, std::vector<std::string> details, Findings* findings);

}  // namespace service
