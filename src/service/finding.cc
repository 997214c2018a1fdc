#include "service/finding.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

namespace service {
namespace finding_table {

using enum FindingCode;
using enum FindingMail;
using enum FindingScope;
using enum FindingSeverity;

// clang-format off
constexpr std::array kFindingKinds = std::to_array<FindingKind>({
    {kNodeExcluded, "node_excluded", kCritical, kCluster, kNever, "cluster",
     "The other nodes refuse this one.", "Do what the text says, or let an empty node join in its place."},
    {kNodeFailed, "node_failed", kCritical, kCluster, kNever, "cluster",
     "This node has stopped taking part in the cluster.", "Correct the cause, and restart the node."},
    {kSingleReplica, "single_replica", kCritical, kCluster, kBeginAndEnd, "cluster",
     "Only the coordinator has all mail.", "Bring the other node back."},
    {kPartitionsLeaderless, "partitions_leaderless", kCritical, kCluster, kBeginAndEnd, "cluster",
     "The mail of some partitions is unavailable.",
     "Start the nodes that are down, repair the links, or make room on full volumes."},
    {kQuorumLost, "quorum_lost", kCritical, kCluster, kNever, "cluster",
     "Too many nodes were restored or rolled back to form a quorum.", "Run `posthorn cluster force` on one of them."},
    {kLinkBroken, "link_broken", kWarning, kCluster, kBeginAndEnd, "cluster",
     "Two running nodes cannot reach each other.", "Check the firewalls and routes between them."},
    {kNodeTooOld, "node_too_old", kWarning, kCluster, kBeginAndEnd, "cluster",
     "A node runs a release that is too old for this one.", "Stop all nodes, and start each with the new release."},
    {kNodeInMaintenance, "node_in_maintenance", kWarning, kCluster, kNever, "cluster",
     "A node is in maintenance.", "Run `posthorn cluster resume` when it is back."},
    {kNodeUnreachable, "node_unreachable", kWarning, kCluster, kBeginAndEnd, "cluster",
     "A node cannot be reached.", "Check its process and the network, or replace it."},
    {kNodeNeedsRestart, "node_needs_restart", kWarning, kCluster, kNever, "cluster",
     "This node does not replicate mail.", "Restart it."},
    {kNodeNotReached, "node_not_reached", kWarning, kCluster, kNever, "cluster",
     "No other node has reached this one since it joined.", "Check `cluster.addresses` and the firewall."},
    {kMapLeaderless, "map_leaderless", kWarning, kCluster, kNever, "cluster",
     "The cluster map cannot change.", "Start the voting nodes, and check their links."},
    {kClocksDiffer, "clocks_differ", kWarning, kCluster, kNever, "cluster",
     "The clock of another node differs from this node's.", "Run an NTP client on each node."},
    {kDiskSlow, "disk_slow", kWarning, kCluster, kBeginAndEnd, "cluster",
     "The disk of a node is much slower than the others.", "See that node's log, and check its disk."},
    {kConfigDiffers, "config_differs", kWarning, kCluster, kNever, "cluster",
     "The files of a node differ from the cluster's configuration.",
     "Copy the values of `posthorn cluster config` into them, and reload."},
    {kNodeLossFatal, "node_loss_fatal", kWarning, kCluster, kNever, "cluster",
     "The cluster would not survive the loss of some node.", "Stop no node, and run `posthorn cluster check`."},
    {kZoneLossFatal, "zone_loss_fatal", kWarning, kCluster, kNever, "cluster",
     "The cluster would not survive the loss of some zone.",
     "Run `posthorn cluster check`. Only three zones survive the loss of any."},
    {kNoRoomToRebuild, "no_room_to_rebuild", kWarning, kCluster, kNever, "cluster",
     "The replicas of a lost node would not fit on the others.", "Grow the volumes, or add a node."},
    {kMovesBlocked, "moves_blocked", kWarning, kCluster, kNever, "cluster",
     "Replicas should move to other nodes and cannot.", "Run `posthorn cluster plan`, and remove the obstacle."},
    {kNodeRole, "node_role", kNote, kCluster, kNever, "cluster",
     "Another node is the coordinator.", "Nothing needs to be done."},
    {kArchiveUnusable, "archive_unusable", kCritical, kSite, kBeginAndEnd, "archive",
     "The account of an archive is missing or over its quota.",
     "Create it or raise its quota, or set another archive."},
    {kMigrationStuck, "migration_stuck", kCritical, kSite, kBeginAndEnd, "migration",
     "The mail of some accounts does not arrive from the old server.",
     "Keep the old server running, and see `posthorn migrate status`."},
    {kForwardingStranded, "forwarding_stranded", kWarning, kSite, kNever, "forwarding",
     "Nobody reads the forwarded mail of a locked account.", "Forward it to another address."},
    {kTokenExpires, "token_expires", kWarning, kSite, kBeginAndEnd, "token",
     "An API token expires soon, or has expired.",
     "Give its program a new one from `posthorn token add`, and revoke the old one."},
    {kBackupPaused, "backup_paused", kWarning, kSite, kNever, "backup",
     "Scheduled backups wait, because the site was restored or may lack its data.",
     "See `posthorn backup status`. After a restore, run `posthorn backup start --resume`."},
    {kBackupFailed, "backup_failed", kWarning, kSite, kBeginAndEnd, "backup",
     "The last backup failed or is incomplete.", "Correct the cause, and run `posthorn backup start`."},
    {kBackupMissing, "backup_missing", kWarning, kSite, kNever, "backup",
     "No backup of the site is known to be safe.", "Set `backup.target` and `backup.schedule`."},
    {kBackupOverdue, "backup_overdue", kWarning, kSite, kBeginAndEnd, "backup",
     "The last complete backup is too old.", "See `posthorn backup status`."},
    {kBackupDamaged, "backup_damaged", kWarning, kSite, kBeginAndEnd, "backup",
     "A kept backup has lost data.", "Run `posthorn backup verify`, which names the mail."},
    {kDrillFailed, "drill_failed", kWarning, kSite, kBeginAndEnd, "backup",
     "The last drill failed, so the backup may not restore.", "Run `posthorn backup drill`, which names what differs."},
    {kDrillOverdue, "drill_overdue", kWarning, kSite, kBeginAndEnd, "backup",
     "No recent drill has passed.", "Run `posthorn backup drill`."},
    {kBackupVerifyFailed, "backup_verify_failed", kWarning, kSite, kBeginAndEnd, "backup",
     "The last verification of the backups failed.", "Run `posthorn backup verify`."},
    {kBackupWrongNode, "backup_wrong_node", kWarning, kSite, kBeginAndEnd, "backup",
     "The backups are not on the node or server that should have them.",
     "See `posthorn backup status`, and check `backup.node`."},
    {kScheduledMailHeld, "scheduled_mail_held", kWarning, kSite, kNever, "jmap",
     "The scheduled mail of some accounts is held.", "See `posthorn scheduled list`."},
    {kDirectoryDomainUnserved, "directory_domain_unserved", kWarning, kSite, kNever, "directory",
     "A directory has users of a domain that gets no mail here.", "Run `posthorn domain add`."},
    {kPostmasterMissing, "postmaster_missing", kWarning, kSite, kNever, "",
     "Nobody gets the mail for a postmaster.", "Create the account, or set `mail.postmaster`."},
    {kAliasTargetMissing, "alias_target_missing", kWarning, kSite, kNever, "",
     "An alias file names an account that does not exist.", "Create the account, or correct the line and reload."},
    {kSettingEnded, "setting_ended", kWarning, kSite, kNever, "upgrade",
     "An upgrade has removed an address from a setting.", "If it was meant, run the command in the text."},
    {kDkimKeyMissing, "dkim_key_missing", kWarning, kSite, kNever, "mail.domains",
     "Mail of some domains leaves without a DKIM signature.", "Run `posthorn dkim add`, and publish the record."},
    {kDkimRecordMissing, "dkim_record_missing", kWarning, kSite, kBeginAndEnd, "mail.domains",
     "The DNS lacks the record of a DKIM key that signs mail.", "Publish the record that `posthorn dkim check` shows."},
    {kBackupPending, "backup_pending", kNote, kSite, kNever, "backup",
     "The first scheduled backup is not complete yet.", "Wait, or run `posthorn backup start`."},
    {kBackupFilesDamaged, "backup_files_damaged", kNote, kSite, kNever, "backup",
     "Files of the backups were damaged, but no mail is lost.",
     "Check the target's disk, and run `posthorn backup verify`."},
    {kDnsListsMissing, "dns_lists_missing", kNote, kSite, kNever, "filter.dns_lists",
     "The spam filter uses no DNSBL.", "Choose some from `posthorn filter dnsbl list`."},
    {kListsNested, "lists_nested", kNote, kSite, kNever, "lists",
     "A list contains another domain's list, and the members of one may not post to the other.",
     "If they should, run the command in the text."},
    {kVolumeFull, "volume_full", kCritical, kNode, kBeginAndEnd, "volume.size",
     "Mail is deferred for space, even if only bulk mail and suspected spam.",
     "Add disk space, or run `posthorn undelete purge --older-than DAYS`."},
    {kVolumeReadOnly, "volume_read_only", kCritical, kNode, kBeginAndEnd, "volume",
     "The volume stores no new mail, because a write has failed.", "Check the disk, and restart the node."},
    {kVolumeDamaged, "volume_damaged", kCritical, kNode, kBeginAndEnd, "volume",
     "The start of the node has found damaged mail on the volume.", "Stop the node, and run `posthorn mffs check`."},
    {kIndexFailed, "index_failed", kCritical, kNode, kBeginAndEnd, "index",
     "Mailboxes are unavailable, because their index cannot be written.",
     "Make room in `data_folder`. Restart the node if that does not help."},
    {kArchiveCopiesHeld, "archive_copies_held", kCritical, kNode, kBeginAndEnd, "archive",
     "Copies for an archive could not be delivered, and are held.",
     "Use `posthorn queue release` or `posthorn queue replace-archive`."},
    {kMailDamaged, "mail_damaged", kCritical, kNode, kBeginAndEnd, "scrub",
     "The scrub has found damaged mail.", "Run `posthorn backup repair`, or delete and purge that mail."},
    {kDataMissing, "data_missing", kCritical, kNode, kNever, "data_folder",
     "The node has started with a new volume, and defers mail and logins.",
     "Mount its disk or restore a backup. On a new site, create an account."},
    {kVolumeSpaceLow, "volume_space_low", kWarning, kNode, kAtOnce, "volume.size",
     "The volume is nearly full and cannot grow by itself, so mail will be deferred.",
     "Add disk space, or run `posthorn undelete purge --older-than DAYS`."},
    {kVolumeCannotGrow, "volume_cannot_grow", kWarning, kNode, kBeginAndEnd, "volume.size_max",
     "The volume should grow by itself and cannot.", "Make room on its file system, or raise `volume.size_max`."},
    {kVolumeFillsUp, "volume_fills_up", kWarning, kNode, kBeginAndEnd, "volume.size",
     "At its present growth the volume is full within 14 days.", "Add disk space."},
    {kHoldsTakeSpace, "holds_take_space", kWarning, kNode, kNever, "hold",
     "The volume is short of space, and legal holds keep deleted mail.", "Add disk space."},
    {kDeletedMailExcessive, "deleted_mail_excessive", kWarning, kNode, kBeginAndEnd, "undelete",
     "An account gets no mail, because its deleted mail takes too much of the volume.",
     "Run `posthorn undelete purge --older-than DAYS`, or add disk space."},
    {kChunkIndexFailed, "chunk_index_failed", kWarning, kNode, kBeginAndEnd, "chunks",
     "New mail is stored unpacked, and removed attachments keep their space.",
     "Make room in `data_folder`, or restart the node."},
    {kChunksNotFreed, "chunks_not_freed", kWarning, kNode, kBeginAndEnd, "chunks",
     "Corrupt records keep shared attachments from being freed.", "Stop the node, and run `posthorn mffs repair`."},
    {kSentCopiesHeld, "sent_copies_held", kWarning, kNode, kBeginAndEnd, "sent_copy",
     "Copies of sent mail could not be delivered, and are held.",
     "Correct the cause, and run `posthorn queue release --hold failed_copy`."},
    {kDiscardedMailHeld, "discarded_mail_held", kWarning, kNode, kNever, "sieve",
     "Mail that a site script discards is held, and does not expire.", "Release or remove it with `posthorn queue`."},
    {kMailHeld, "mail_held", kWarning, kNode, kBeginAndEnd, "queue",
     "Held mail waits for an administrator.", "Review it with `posthorn queue list --hold`."},
    {kAccountAtLimit, "account_at_limit", kWarning, kNode, kNever, "account",
     "Mail for an account is deferred, because the account is at a limit.",
     "Correct the cause, and run `posthorn queue flush`."},
    {kNextHopFailing, "next_hop_failing", kWarning, kNode, kBeginAndEnd, "next_hop",
     "Mail waits for a configured next hop.",
     "Correct the cause or raise its rate limit, and run `posthorn queue flush`."},
    {kNodeCloned, "node_cloned", kWarning, kNode, kBeginAndEnd, "cluster",
     "A clone of a node connects, and is refused.", "Stop the clone."},
    {kClockJumped, "clock_jumped", kWarning, kNode, kNever, "clock",
     "The clock has jumped within the last day, or the node was stopped for long.", "Check the system time."},
    {kQuarantineGrowing, "quarantine_growing", kWarning, kNode, kNever, "filter.held_days",
     "The quarantine is large, and its mail does not expire.", "Set `filter.held_days`, and review what remains."},
    {kPostsWaiting, "posts_waiting", kWarning, kNode, kNever, "list",
     "Posts to lists have waited long for a moderator.", "See `posthorn list posts`."},
    {kDecoderFailing, "decoder_failing", kWarning, kNode, kNever, "filter",
     "The filter cannot read some kinds of attachments.", "Install or repair what the text names."},
    {kAwaitsJoin, "awaits_join", kWarning, kNode, kNever, "cluster.listen",
     "The node is empty, and defers all mail until it is in a cluster.", "Run `posthorn cluster join`."},
    {kDataUnconfirmed, "data_unconfirmed", kWarning, kNode, kNever, "data_folder",
     "The node has started with a new volume, and defers mail for unknown recipients.",
     "Mount its disk or restore a backup, or confirm a new site as the text says."},
    {kAccountsMissing, "accounts_missing", kWarning, kNode, kNever, "cluster",
     "A restore has left accounts missing, so mail for unknown recipients is deferred.",
     "Restore them with `posthorn restore --account`."},
    {kOverload, "overload", kWarning, kNode, kNever, "load",
     "The node defers or delays mail, because a resource is short.",
     "Add that resource or more nodes if this happens regularly."},
    {kUidlFormatDiffers, "uidl_format_differs", kWarning, kNode, kNever, "cluster",
     "`pop3.uidl_format` differs from the coordinator's.", "Make it the same on all nodes, and restart."},
    {kClusterStateDiffers, "cluster_state_differs", kWarning, kNode, kNever, "cluster",
     "The node's restored data or its configuration does not fit the cluster's.", "Do what the text says."},
    {kCertificateRenewalFailing, "certificate_renewal_failing", kWarning, kNode, kBeginAndEnd, "acme",
     "A certificate cannot be obtained, renewed or installed.",
     "See `posthorn acme status`, correct the cause, and run `posthorn acme renew`."},
    {kCertificateRejected, "certificate_rejected", kWarning, kNode, kBeginAndEnd, "",
     "Clients or senders reject the certificate for its name or its TLSA records.",
     "Install the right certificate and reload, or publish the right record."},
    {kSearchIndexFailing, "search_index_failing", kWarning, kNode, kBeginAndEnd, "search.index",
     "Mail is not being indexed, so searches get slower.",
     "See `posthorn search status`, and make room in `data_folder`."},
    {kAttachmentSearchFailing, "attachment_search_failing", kWarning, kNode, kNever, "search.attachments",
     "Searches miss attachments that are not being read.", "See `posthorn search status`."},
    {kRestoreLeftCopy, "restore_left_copy", kWarning, kNode, kNever, "restore",
     "A restore has left a copy of the mail, which keeps erasures from ending.",
     "Save what you need from it, and delete it."},
    {kDirectoryFailing, "directory_failing", kWarning, kNode, kBeginAndEnd, "directory",
     "Mail and logins are deferred, because a directory fails.",
     "Check the directory's server, and the node's login there."},
    {kIdentitiesWaiting, "identities_waiting", kWarning, kNode, kNever, "directory",
     "Changes in a directory wait for an administrator's decision.", "Do what the text says."},
    {kDomainRenameStalled, "domain_rename_stalled", kWarning, kNode, kNever, "domain rename",
     "The renaming of a domain does not go on.", "Correct the cause that the text names."},
    {kGroupRightsOverfull, "group_rights_overfull", kWarning, kNode, kNever, "group rights",
     "The members of groups have no rights on an account's folders.", "Share its folders with fewer people."},
    {kErasureStalled, "erasure_stalled", kWarning, kNode, kNever, "user erase",
     "The erasure of an account does not end.", "Correct the cause that the text names."},
    {kConfigIneffective, "config_ineffective", kWarning, kNode, kNever, "",
     "Something is configured that cannot work, or that does harm.",
     "Correct that key or file. `posthorn config check` tests the change."},
    {kDomainUnserved, "domain_unserved", kWarning, kNode, kNever, "",
     "Accounts belong to a domain that gets no mail here.", "Add the domain, or remove its accounts."},
    {kVolumeSpaceAtRisk, "volume_space_at_risk", kWarning, kNode, kNever, "volume.path",
     "The volume's file system may run out of space under it.", "Do what the text says."},
    {kDnsListFailing, "dns_list_failing", kWarning, kNode, kNever, "",
     "A DNSBL fails its health check, and is ignored.",
     "Use your own resolver if the list refuses queries, or remove the list."},
    {kExternalFilterSilent, "external_filter_silent", kWarning, kNode, kBeginAndEnd, "",
     "Mail from outside is deferred, because ClamAV, Rspamd or a milter does not answer.",
     "Start that filter, and check its address."},
    {kBackupTargetLost, "backup_target_lost", kWarning, kNode, kBeginAndEnd, "backup.target",
     "The backup target cannot be read, or its backups are gone.",
     "Mount its disk or check its credentials, and test it with `posthorn restore --list`."},
    {kJobFailing, "job_failing", kWarning, kNode, kBeginAndEnd, "jobs",
     "A background job has failed for over a minute.", "Correct the cause that the text names. The job is retried."},
    {kChecksLate, "checks_late", kWarning, kNode, kNever, "status",
     "Some checks took too long, so their findings may be missing or old.", "Look for a slow disk, directory or node."},
    {kVolumeCopyOnWrite, "volume_copy_on_write", kNote, kNode, kNever, "volume.path",
     "The volume's file system does not overwrite in place.", "Keep enough of that file system free."},
    {kClientsMasked, "clients_masked", kNote, kNode, kNever, "smtp.listen",
     "SMTP clients arrive from the default gateway.", "Forward the port so that their addresses are kept."},
    {kDaneIneffective, "dane_ineffective", kNote, kNode, kNever, "deliver.dane",
     "DANE has no effect without DNSSEC validation.", "Use a validating resolver."},
    {kOtherCritical, "other_critical", kCritical, kNode, kNever, "cluster",
     "A node of another release reports a critical state that has no code here.", "Run `posthorn status` there."},
    {kOtherWarning, "other_warning", kWarning, kNode, kNever, "cluster",
     "A node of another release reports a warning that has no code here.", "Run `posthorn status` there."},
});
// clang-format on

constexpr bool HasEachCodeInOrder() {
  for (std::size_t i = 0; i < kFindingKinds.size(); ++i) {
    if (kFindingKinds.at(i).code != static_cast<FindingCode>(i)) return false;
  }
  return kFindingKinds.back().code == kOtherWarning;
}
static_assert(HasEachCodeInOrder());

}  // namespace finding_table

std::string_view ToString(FindingSeverity severity) {
  constexpr std::array<std::string_view, 3> kNames{"critical", "warning", "note"};
  return kNames.at(static_cast<std::size_t>(severity));
}

std::span<const FindingKind> FindingKinds() {
  return finding_table::kFindingKinds;
}

const FindingKind& KindOf(FindingCode code) {
  return finding_table::kFindingKinds.at(static_cast<std::size_t>(code));
}

std::optional<FindingCode> FindingCodeNamed(std::string_view name) {
  const std::span<const FindingKind> kinds = FindingKinds();
  const auto found = std::ranges::find(kinds, name, &FindingKind::name);
  return found == kinds.end() ? std::nullopt : std::optional(found->code);
}

void AddFinding(FindingCode code, std::optional<std::string> detail, Findings* findings) {
  if (detail) findings->push_back({.code = code, .detail = *std::move(detail)});
}

void AddFindings(FindingCode code, std::vector<std::string> details, Findings* findings) {
  for (std::string& detail : details) findings->push_back({.code = code, .detail = std::move(detail)});
}

}  // namespace service
