// The operations on a node, its volume and its cluster.
#pragma once

#include <climits>

#include "admin/operations/common.h"
#include "admin/operations/space.h"
#include "cluster/map/user_map.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kSummary{"Summary", {{kHealth, {"health"}}, {kText, {"summary"}, "One sentence"}}};
inline constexpr Shape kBackupTimes{"BackupTimes", {
    {Optional(kText), {"last_backup", "last_drill"}, "When the last success ended"}}};
inline constexpr Shape kFindingDetail{"FindingDetail", {{kText, {"text"}},
    {List(kInteger), {"nodes"}, "Those that report it; empty if it is about the whole site or cluster"}}};
inline constexpr Shape kSiteFinding{"SiteFinding", {{kText, {"code", "subject", "since", "meaning", "remedy"}},
    {OneOf("critical|warning|note"), {"severity"}}, {List(kFindingDetail), {"details"}}}};
inline constexpr Shape kNodeLoad{"NodeLoad", {
    {kInteger, {"busy_percent", "changes_per_second", "connections", "volume_used_bytes", "volume_bytes"}}}};
inline constexpr Shape kMapNode{"MapNode", {{kInteger, {"node", "weight"}}, {kTexts, {"addresses"}}, {kText, {"zone"}},
    {OneOf("active|draining|removed"), {"state"}}}};
inline constexpr Shape kClusterNode{"ClusterNode", {{kText, {"hostname"}},
    {kBool, {"is_this_node", "is_linked", "leads_map"}}, {OneOf("votes|follows|"), {"map"}},
    {Optional(kInteger), {"copies"}, "Its replicas that are in sync"},
    {Optional(kInteger), {"should_have", "votes", "leads", "silent_seconds", "clock_behind_milliseconds"}},
    {Optional(kInteger), {"replaced_by"}, "Of an unreachable node that can be removed"},
    {Optional(kText), {"version", "trouble", "maintenance_until"}}, {Optional(kNodeLoad), {"load"}}, {Optional(kSpace), {"space"}},
    {kTexts, {"config_differs"}, "Keys"}}, &kMapNode};
inline constexpr Shape kPartitionCounts{"PartitionCounts", {{kInteger, {"all", "led_here", "led", "leaderless"}},
    {kInteger, {"here"}, "Replicas on this node"}, {kInteger, {"safe"}, "Three voters are in sync, or four of five"},
    {kInteger, {"settled"}, "No move is pending"},
    {kInteger, {"replicas_min"}, "The fewest replicas in sync that a partition has"}}};
inline constexpr Shape kCluster{"Cluster", {{kText, {"cluster"}}, {kInteger, {"node"}, "This one"},
    {kInteger, {"map_leader"}, "0: none"}, {kInteger, {"map_index"}},
    {kBool, {"map_changes_members"}, "A membership change is in progress, so the previous voters are needed too"},
    {kInteger, {"serves_clients"}, "The coordinator; 0: none"},
    {kBool, {"is_spread"}, "Each node has only part of the mail"},
    {kBool, {"has_one_copy"}, "Only the coordinator has all mail"},
    {kBool, {"needs_restart"}, "It does not replicate until then"},
    {kBool, {"needs_force"}, "All nodes are connected but have no quorum"}, {List(List(kInteger)), {"broken_links"}},
    {List(kClusterNode), {"nodes"}}, {Optional(kPartitionCounts), {"partitions"}}, {Optional(kText), {"failure"}},
    {Optional(kBackupTimes), {"backups"}}, {Optional(kText), {"preferred_zone"}},
    {Optional(kTexts), {"blocked"}, "Those of the warnings that are about blocked moves"},
    {Optional(kText), {"excluded"}, "Why the other nodes refuse this one"},
    {List(kSiteFinding), {"findings"}},
    {kTexts, {"warnings", "critical"}}, {kTexts, {"notes"}, "They do not affect `health`"}}, &kSummary};
inline constexpr Shape kPartitionRange{"PartitionRange", {{OneOf("mailboxes|queue"), {"kind"}},
    {kInteger, {"first", "last", "home"}}, {List(kInteger), {"copies"}}, {kBool, {"is_closing"}},
    {Optional(kBool), {"is_unused"}, "Of a node's queue that has never had mail"}}};
inline constexpr Shape kPartitionLoad{"PartitionLoad", {{kInteger, {"partition", "bytes", "bytes_per_second"}}}};
inline constexpr Shape kClusterMap{"ClusterMap", {{kText, {"cluster"}}, {kInteger, {"index"}},
    {kText, {"digest"}, "Equal on nodes whose maps are equal"}, {List(kMapNode), {"nodes"}},
    {List(kPartitionRange), {"partitions"}}, {List(kPartitionLoad), {"loads"}}}};
inline constexpr Shape kReplicaMove{"ReplicaMove", {{kText, {"move", "why"}}, {kInteger, {"partition"}},
    {List(kInteger), {"from", "to"}}}};
inline constexpr Shape kBlockedMove{"BlockedMove", {{kInteger, {"partition"}}, {kText, {"why", "obstacle"}}}};
inline constexpr Shape kClusterPlan{"ClusterPlan", {{List(kReplicaMove), {"moves"}},
    {List(kBlockedMove), {"blocked"}}}};
inline constexpr Shape kSharedKey{"SharedKey", {{kText, {"key"}}, {kText, {"text"}, "TOML"},
    {kTexts, {"files"}, "Their contents"}, {kBool, {"differs"}, "From this node's files"}}};
inline constexpr Shape kSharedKeys{"SharedKeys", {{List(kSharedKey), {"keys"}}}};
inline constexpr Shape kChangedKeys{"ChangedKeys", {{kTexts, {"changed"}}}};
inline constexpr Shape kJoinToken{"JoinToken", {{kText, {"token"}}, {kTexts, {"addresses"}, "Of this node"}}};
inline constexpr Shape kDestination{"Destination", {{Optional(kText), {"account"}},
    {Optional(kBool), {"is_discard", "is_spam_trap"}}}, &kAddress};
inline constexpr Shape kResolution{"Resolution", {
    {OneOf("resolved|unknown|not_ours|loop|table_error|pending"), {"outcome"}}, {List(kDestination), {"destinations"}},
    {Optional(List(kDestination)), {"catch_all"}}, {kTexts, {"missing", "config_differs"}},
    {Optional(kTexts), {"patterns"}, "The aliases by pattern that match, the strongest first"},
    {Optional(kText), {"patterns_skipped"}, "Why none of them applies"},
    {Optional(kText), {"owner", "reason"}}, {Optional(kBool), {"live"}}}};

struct OfNode : Request {
  std::uint32_t node = Count(Required({"node", "The node's number in `posthorn cluster status`", "NODE"}), 0,
      INT32_MAX);
};

inline constexpr Label kSkipChecks{"force", "Go ahead even if a node would fill up or a quorum is at risk", "--force"};

struct CheckedChange : OfNode {
  bool force = Flag(kSkipChecks);
};

struct ClusterInit : Request {
  static constexpr Declaration kDeclaration{"cluster.init", kChanges,
      "Create a cluster with this running node as its first member", &kCluster};
  std::optional<std::uint32_t> partitions = IfGiven(Count("partitions", 0,
      cluster::map::Limits::kMailboxPartitionsMax));
};

struct ClusterJoin : Request {
  static constexpr Declaration kDeclaration{"cluster.join", kChanges, "Join this empty node to a cluster", &kCluster};
  std::string address = Text({"address", "The `cluster.listen` address of any node in the cluster", "ADDRESS"}, 255);
  std::string token = Text(Secret({"token", "The token that `posthorn cluster token` printed on that node",
      "--token TOKEN"}), 200);
  bool force = Flag(kSkipChecks);
};

struct ClusterStatus : Request {
  static constexpr Declaration kDeclaration{"cluster.status", kReads,
      "Show whether mail is safe, and the state of each node", &kCluster, {{"GET", "/cluster", kAdmin}}};
};

struct ClusterMap : Request {
  static constexpr Declaration kDeclaration{"cluster.map", kReads,
      "Show which nodes should hold the replicas of each partition", &kClusterMap, {{"GET", "/cluster/map", kAdmin}}};
};

struct ClusterPlan : Request {
  static constexpr Declaration kDeclaration{"cluster.plan", kReads, "Show the next rebalancing moves and their reasons",
      &kClusterPlan, {{"GET", "/cluster/plan", kAdmin}}};
};

struct ClusterConfig : Request {
  static constexpr Declaration kDeclaration{"cluster.config", kReads,
      "Show the shared configuration and its files, without secrets", &kSharedKeys,
      {{"GET", "/cluster/config", kAdmin}}};
  std::string key = OptionalText({"key",
      "Show only this key; into a pipe or file, print the file that it names unchanged", "[KEY]"}, 4096);
};

struct ClusterToken : Request {
  static constexpr Declaration kDeclaration{"cluster.token", kChanges,
      "Create a token that lets one new node join within a day", &kJoinToken, {{"POST", "/cluster/token", kAdmin}}};
};

struct ClusterShare : Request {
  static constexpr Declaration kDeclaration{"cluster.share", kChanges,
      "Replace the cluster's shared configuration with this node's", &kChangedKeys,
      {{"POST", "/cluster/share", kAdmin}}};
};

struct ClusterForce : Request {
  static constexpr Declaration kDeclaration{"cluster.force", kChanges,
      "Force a new quorum from the surviving nodes after too many were lost", &kCluster,
      {{"POST", "/cluster/force", kAdmin}}};
  bool begin_empty = Flag({"begin_empty", "Give up the accounts and mail that have no surviving replica",
      "--begin-empty"});
};

struct ClusterDrain : CheckedChange {
  static constexpr Declaration kDeclaration{"cluster.drain", kChanges,
      "Move a node's replicas and leader roles to other nodes", &kCluster,
      {{"POST", "/cluster/nodes/{node}/drain", kAdmin}}, {"{node}"}};
};

struct ClusterUndrain : OfNode {
  static constexpr Declaration kDeclaration{"cluster.undrain", kChanges, "Return a drained node to service", &kCluster,
      {{"POST", "/cluster/nodes/{node}/undrain", kAdmin}}, {"{node}"}};
};

struct ClusterWeight : CheckedChange {
  static constexpr Declaration kDeclaration{"cluster.weight", kChanges,
      "Set a node's weight, which scales its share of the mail", &kCluster,
      {{"PUT", "/cluster/nodes/{node}/weight", kAdmin, 0, &kClusterNode}}, {"{node}"}};
  std::uint32_t weight = Count(Required("weight"), 0, cluster::map::Limits::kWeightMax);
};

struct ClusterRemove : CheckedChange {
  static constexpr Declaration kDeclaration{"cluster.remove", kChanges, "Remove a node from the cluster permanently",
      &kCluster, {{"DELETE", "/cluster/nodes/{node}", kAdmin}}, {"{node}"}};
};

struct OfAddress : Request {
  ScopedAddress address = OptionalAddress(Required("address"), kCompared, 4096);
};

struct ClusterResolve : OfAddress {
  static constexpr Declaration kDeclaration{"cluster.resolve", kReads,
      "Show where an address is routed, by the tables in force", &kResolution};
};

// ---- One node ----

inline constexpr Shape kWarning{"Warning", {{kText, {"key", "warning"}}, {Optional(kBool), {"critical"}},
    {Optional(kBool), {"elsewhere"}, "Only other nodes report it"}}};
inline constexpr Shape kNote{"Note", {{kText, {"key", "note"}}, {Optional(kBool), {"critical"}},
    {Optional(kBool), {"elsewhere"}, "Only other nodes report it"}}};
inline constexpr Shape kServedCertificate{"ServedCertificate", {{kTexts, {"names"}}, {kText, {"until"}}}};
inline constexpr Shape kServing{"Serving", {{kTexts, {"domains", "relay_domains"}},
    {Optional(kInteger), {"accounts"}, "Counted up to 1,000"}, {kBool, {"has_more_accounts", "awaits_join"}},
    {kText, {"certificate"}, "Its file; empty: self-signed"},
    {Optional(kText), {"certificate_until"}, "The earliest expiry"}, {List(kServedCertificate), {"certificates"}}}};
inline constexpr Shape kVolumeStatus{"VolumeStatus", {
    {kInteger, {"capacity_bytes", "live_bytes", "segments", "free_segments", "durable_lsn", "commits", "records",
     "bytes_written", "segments_cleaned", "corrupt_blocks"}},
    {kCounts, {"live_bytes_by_stream"}}, {kText, {"space_level"}}, {kBool, {"read_only"}},
    {Optional(kText), {"read_only_reason"}}}};
inline constexpr Shape kRecovery{"Recovery", {
    {kInteger, {"took_milliseconds", "blocks_scanned", "records_found", "corruption_count"}},
    {kBool, {"torn_tail", "ambiguous_tail"}}, {kTexts, {"corruptions"}}}};
inline constexpr Shape kLogStatus{"LogStatus", {
    {kInteger, {"entries_committed", "proposals_pending", "snapshots_written", "snapshot_bytes_written",
     "replayed_entries", "damaged_entries", "tail_entries", "body_cache_bytes", "bodies_from_memory",
     "bodies_from_disk"}}}};
inline constexpr Shape kQueueStatus{"QueueStatus", {
    {kInteger, {"mails", "bytes", "recipients_waiting", "recipients_claimed", "recipients_held", "destinations",
     "destinations_paused"}},
    kMissing}};
inline constexpr Shape kAttachmentSearch{"AttachmentSearch", {{OneOf("current|reading|failing"), {"state"}},
    {Optional(kText), {"error"}},
    {kInteger, {"documents", "waiting_documents", "incomplete_documents", "waiting_mailboxes", "size_bytes"}}}};
inline constexpr Shape kStatus{"Status", {{kText, {"version", "hostname"}}, {kInteger, {"uptime_seconds"}},
    {kCounts, {"sessions"}}, {kVolumeStatus, {"volume"}}, {kRecovery, {"recovery"}}, {kLogStatus, {"log"}},
    {kQueueStatus, {"queue"}}, {Optional(kServing), {"serving"}}, {Optional(kCluster), {"cluster"}},
    {Optional(kSpace), {"space"}}, {Optional(kBackupTimes), {"backups"}},
    {Optional(kAttachmentSearch), {"attachment_search"}},
    {List(kSiteFinding), {"findings"}}, {List(kWarning), {"warnings"}}, {List(kNote), {"notes"}}}, &kSummary};
inline constexpr Shape kReloaded{"Reloaded", {{kTexts, {"need_restart"}}, {Optional(kTexts), {"config_differs"}},
    {Optional(List(kWarning)), {"warnings"}}}, &kChangedKeys};
inline constexpr Shape kSearchIndex{"SearchIndex", {{OneOf("current|checking|indexing|paused|off|failing"), {"state"}},
    {Optional(kText), {"error"}}, {kText, {"folder"}}, {Optional(kAttachmentSearch), {"attachment_search"}},
    {kInteger, {"mailboxes", "messages", "waiting_messages", "size_bytes", "mailbox_size_min"}}}};
inline constexpr Shape kCertificate{"Certificate", {{kTexts, {"names"}}, {kBool, {"is_optional"}},
    {OneOf("valid|pending|not_in_dns|failing"), {"state"}}, {Optional(kTexts), {"issued_names"}},
    {Optional(kText), {"expires", "tlsa", "next_order", "error"}}, {Optional(kInteger), {"attempts"}}}};
inline constexpr Shape kAcme{"Acme", {{kText, {"directory", "challenge", "advice"}},
    {kText, {"overridden_by"}, "tls.certificate"}, {kBool, {"is_in_charge", "is_renewing"}},
    {kTexts, {"renewed"}, "The first names of those obtained since they were last forced"},
    {List(kCertificate), {"certificates"}}}};
inline constexpr Shape kRenewing{"Renewing", {
    {kTexts, {"renewing"}, "The first name of each certificate that will be ordered"}}};
inline constexpr Shape kMailHolder{"MailHolder", {{kText, {"mailbox"}}, {kInteger, {"uid"}}}, &kAddress};
inline constexpr Shape kFinding{"Finding", {{kText, {"severity", "kind", "sentence"}},
    {Optional(kInteger), {"segment", "offset", "partition", "index", "more_holders", "more_elsewhere"}},
    {Optional(List(kMailHolder)), {"holders"}},
    {Optional(kTexts), {"elsewhere"}, "Of a shared chunk: the ids of queued or deleted mail that has it"}}};
inline constexpr Shape kMailHolders{"MailHolders", {{List(kMailHolder), {"holders"}},
    {Optional(kText), {"after"}, "If there are more: for the next call"}, {Optional(kInteger), {"skip"}, "The same, unless an account ends with this page"}}};
inline constexpr Shape kScrub{"Scrub", {{kBool, {"on", "requested"}},
    {kInteger, {"bytes_per_second", "pass_bytes_done", "pass_bytes_total", "bytes_read", "passes_ended",
     "bad_sectors", "lost_records"}},
    {Optional(kText), {"pass_began", "last_pass_ended"}}, {List(kFinding), {"findings"}}}};
inline constexpr Shape kGrown{"Grown", {{kInteger, {"bytes_before", "bytes"}, "The capacity"}}};

struct Status : Request {
  static constexpr Declaration kDeclaration{"status", kReads, "Show this node's status", &kStatus,
      {{"GET", "/status", kAdmin}}};
};

struct Reload : Request {
  static constexpr Declaration kDeclaration{"reload", kChanges,
      "Reload the configuration, tables and certificate of the running node", &kReloaded,
      {{"POST", "/reload", kAdmin}}};
};

struct SearchStatus : Request {
  static constexpr Declaration kDeclaration{"search.status", kReads, "Show the progress and the size of the index",
      &kSearchIndex};
};

struct SearchRebuild : Request {
  static constexpr Declaration kDeclaration{"search.rebuild", kChanges,
      "Discard the index, and build it again in the background", &kEmpty};
};

struct AcmeStatus : Request {
  static constexpr Declaration kDeclaration{"acme.status", kReads,
      "Show each certificate, its expiry and its last error", &kAcme};
};

struct AcmeRenew : Request {
  static constexpr Declaration kDeclaration{"acme.renew", kChanges, "Order a certificate now, without waiting for it",
      &kRenewing};
  std::string name = OptionalText({"name", "A name of the certificate (default: the main certificate)", "[NAME]"}, 255);
  bool new_key = Flag({"new_key", "Replace the private key of all certificates; TLSA records must follow",
      "--new-key"});
};

struct ScrubStart : Request {
  static constexpr Declaration kDeclaration{"scrub.start", kChanges, "Start verifying the volume", &kScrub};
  std::uint32_t rate = Count({"rate", "Bytes per second"}, 32u << 20, UINT32_MAX);
};

struct ScrubStop : Request {
  static constexpr Declaration kDeclaration{"scrub.stop", kChanges, "Stop verifying the volume", &kScrub};
};

struct ScrubStatus : Request {
  static constexpr Declaration kDeclaration{"scrub.status", kReads, "Show the progress and the findings of the scrub",
      &kScrub};
  bool holders = Flag({"holders", "Look up the owners of damaged mail"});
};

struct ScrubHolders : Request {
  static constexpr Declaration kDeclaration{"scrub.holders", kReads,
      "List the messages that the findings of the scrub affect", &kMailHolders};
  std::string after = OptionalText({"after", "From the previous page"});
  std::optional<std::uint32_t> skip = IfGiven(Count({"skip", "From the previous page"}, 0, UINT32_MAX));
  std::uint32_t limit = Count("limit", 1000, 1000);
};

struct VolumeGrow : Request {
  static constexpr Declaration kDeclaration{"volume.grow", kChanges, "Enlarge the volume", &kGrown};
  std::string size = OptionalText({"size", "Of the volume's file, such as 200GiB"}, 32);
};

struct VolumeCheckpoint : Request {
  static constexpr Declaration kDeclaration{"volume.checkpoint", kChanges,
      "Write a checkpoint", &kEmpty};
};

// ---- Internal calls: docs/format/cluster-words.md ----

struct BackupStep : Request {
  std::optional<std::uint32_t> node = IfGiven(Count("node", 0, INT32_MAX));
};

struct BackupFile : BackupStep {
  static constexpr Declaration kDeclaration{"volume.backup_file", kReads, "Read a file of the node", nullptr};
  std::string path = Text("path", PATH_MAX);
  std::uint64_t offset = Number("offset");
};

struct NodeAwaitTable : Request {
  static constexpr Declaration kDeclaration{"node.await_table", kReads, "Wait for a revision of the site table",
      nullptr};
  std::uint64_t revision = Number("revision");
};

struct NodeRecheckSessions : OfAccount {
  static constexpr Declaration kDeclaration{"node.recheck_sessions", kReads,
      "End sessions whose credentials are gone; with an empty address those of all accounts", nullptr};
};

struct NodeFlushStatistics : Request {
  static constexpr Declaration kDeclaration{"node.flush_statistics", kReads, "Store this node's statistics", nullptr};
  std::vector<std::string> domains = Texts("domains", SIZE_MAX);
};

struct NodeResolve : OfAddress {
  static constexpr Declaration kDeclaration{"node.resolve", kReads, "Show where this node routes an address", nullptr};
};

struct NodeCarryOver : Request {
  static constexpr Declaration kDeclaration{"node.carry_over", kReads,
      "Report whether the locks from before a restore are in force", nullptr};
};

struct NodeErasure : Request {
  static constexpr Declaration kDeclaration{"node.erasure", kReads, "Report the progress of an erasure", nullptr};
};

struct NodeHealth : Request {
  static constexpr Declaration kDeclaration{"node.health", kReads, "List this node's findings and its space", nullptr};
  bool without_space = Flag("without_space");
};

struct NodeOperations : Request {
  static constexpr Declaration kDeclaration{"node.operations", kReads, "Describe all operations, for the reference",
      nullptr};
};

}  // namespace admin::op
