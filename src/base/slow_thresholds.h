// The thresholds by which a disk, a node or a partition counts as slow, grouped by the class that applies them.
//
// The local disk is measured in one place, mffs::DiskLoad. Three classes also watch a delay that no local disk shows,
// because it includes the network and other nodes: smtp::Admission, gateway::HoldUps and
// cluster::replica::Backpressure.
#pragma once

#include <chrono>
#include <cstdint>

namespace base::slow {

// ---- mffs::DiskLoad: the local disk ----

// The load is judged over windows of at least this length, so that a single slow write decides nothing.
inline constexpr std::chrono::milliseconds kWindow{500};
// A disk is saturated only if it writes for this share of a window: then almost every new write has to queue.
inline constexpr double kBusyShare = 0.8;
// Its commits must also take this long on average. Group commit keeps a fast disk busy too, but no client notices.
inline constexpr std::chrono::milliseconds kCommit{20};
// The disk counts as behind for this long after it was saturated, because a step of cleaning outlasts a load's pauses.
inline constexpr std::chrono::seconds kBehindFor{10};
// Moving averages cover about this many samples: enough to smooth out noise, few enough to follow a change quickly.
inline constexpr int kSamples = 16;
// A backlog that takes no longer than this, or than one flush, leaves the disk spare time: it hardly delays a write.
inline constexpr std::chrono::milliseconds kUnnoticedDelay{1};

// ---- mffs::ReadGate: reads while the disk is behind ----

// No read starts while this much is being read. It is one full block of writes, so reads keep a third of the disk.
inline constexpr std::uint64_t kReadBytesMax = 1u << 20;

// ---- smtp::Admission: the time it takes to store a mail ----

// Storing is slow above kCommit, but only at this multiple of the time that a mail takes with nothing else in its way.
// So a disk with a slow flush does not count as overloaded.
inline constexpr std::uint64_t kStoreSlowerBy = 3;
// Clients are deferred only from this multiple of "slow" on. Below it, delaying bulk and suspect mail is enough.
inline constexpr double kStoreOverloadedBy = 10;
// A mail that takes longer than this, and than twice the usual time, met a stall and must not become the new baseline.
inline constexpr std::chrono::milliseconds kStoreStall{100};
// A disk that completes no mail for this long is hung rather than busy, and deferring clients would not help it.
inline constexpr std::chrono::seconds kStoreSilence{1};
// This much bulk and suspect mail may join any write, because it hardly makes the write longer. deliver::LocalCourier
// applies the same limit to queued mail.
inline constexpr std::uint64_t kBytesInAnyWrite = 48u << 10;

// ---- cluster::member::DiskJudge: this node's disk compared with those of its peers ----

// A disk or a partition is slow only if its peers are this many times faster. In a flood all are slow alike, and moving
// work between them would gain nothing.
inline constexpr int kSlowerThanPeersBy = 4;
// The disk must lag for this long without a break, so that a short burst costs no node its leadership.
inline constexpr std::chrono::seconds kNodeSlowAfter{5};
// The node counts as slow for this long afterwards, because a disk looks healthy as soon as its load is taken away.
inline constexpr std::chrono::seconds kNodeSlowFor{60};
// A node whose replicas were moved away gets none back for this long, because moving them is expensive.
inline constexpr std::chrono::hours kNodeTooSlowFor{1};

// ---- gateway::HoldUps: the time that mail from this node waits at a partition ----

// Mail goes through the queue once it waits this long, and kSlowerThanPeersBy times as long as at the queue. Queueing
// writes a mail twice, which does not pay for shorter waits.
inline constexpr std::chrono::seconds kPartitionWait{1};
// A large mail may take this much longer for each of its parts, so that its size does not count against the partition.
inline constexpr std::chrono::milliseconds kWaitPerPart{250};
// A long wait or a refusal is forgotten after this time, so that a partition that has recovered gets mail again.
inline constexpr std::chrono::seconds kPartitionSlowFor{10};
// After a mail has waited this long, RCPT answers from the account cache, which saves a slow round trip to the leader.
inline constexpr std::chrono::milliseconds kMailLate{200};
// It does so for this long, which bridges the time until the next mail completes.
inline constexpr std::chrono::seconds kMailLateFor{1};

// ---- cluster::replica::Backpressure: how far the replicas' indexes lag behind their logs ----

// A replica is late if an entry has waited this long to be applied. After a failover, clients would wait for that too.
inline constexpr std::chrono::seconds kApplyLag{1};
// While no quorum keeps up, mail waits this long before it is deferred, so that a short stall defers nothing.
inline constexpr std::chrono::seconds kApplyWaitMax{10};

}  // namespace base::slow
