// Copy: what a node knows of its copy of one partition, beside what the log and the engine know.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <boost/container/flat_map.hpp>
#include <boost/container/small_vector.hpp>

#include "async/one_shot.h"
#include "base/result.h"
#include "cluster/replica/backlog_pace.h"
#include "cluster/replica/notes.h"
#include "cluster/replica/replicas.h"
#include "cluster/replica/state_cursor.h"
#include "replog/replica_log.h"

namespace cluster::replica {

// Who waits for a change of members, or for a read that is confirmed.
using Waiter = std::shared_ptr<async::OneShot<base::Result<>>>;

// Given to the driver, which has not said yet what comes of it.
struct Asked {
  std::vector<replog::ReplicaEntryPtr> entries;
  Waiter change;
};

// Until the state here has come to `index`.
struct Awaited {
  raft::Index index;
  raft::Term term;  // Of the entry there that is waited for; 0: any.
  Waiter waiter;
};

// Until a member beside the only voter has the entry at `index`.
struct Unshared {
  raft::Index index;
  std::uint32_t since_tick = 0;
  Waiter waiter;
};

// A packet of committed entries that this member had asked for.
struct Fetched {
  raft::Packet packet;
  std::vector<replog::ReplicaEntryPtr> entries;
};

// What a copy knows of another member of its group.
struct OtherMember {
  raft::Index has;                  // As it told this one.
  raft::Index told_commit;          // By the last packet of entries that was meant for it.
  raft::Index witnessed;            // It has acknowledged the log up to here in this term, without storing it.
  bool is_heard = false;            // Since the link to its node was opened.
  std::uint32_t unheard_ticks = 0;  // For so long it has been behind, and has neither spoken nor fetched.
  bool refuses = false;             // The last entries that it was sent did not fit to its log.
  BacklogPace backlog_pace;
  // Of the last entries that it was sent while its volume was full.
  std::optional<raft::Index> offered_after;
  std::uint32_t offered_tick = 0;

  bool IsWitness() const { return witnessed > has; }
};

// An entry of the group's own as the log has it.
replog::ReplicaEntryPtr OwnEntryOf(const raft::Entry& entry);

// Thread: the log's shard. A value of one copy, which its Engine works on.
struct Copy {
  replog::PartitionId partition;
  Note note;  // As it is durable, or will be with what is being written.
  Lead lead;
  raft::Members members;
  std::uint64_t life = 0;    // Another one after each Open: what was begun before it counts no longer.
  std::uint32_t writes = 0;  // Under way.
  bool is_renamed = false;   // It is closed, and will be opened as another member.

  // Of all entries in the log, oldest first.
  std::vector<raft::TermRun> terms;
  boost::container::flat_map<raft::Index, raft::Entry> special;

  std::vector<replog::ReplicaEntryPtr> queued;  // Proposed since the last turn.
  std::uint64_t proposed_bytes = 0;             // Of mail, since Replicas::TakeProposedBytes().
  std::deque<Asked> asked;
  // Not written yet: what this node proposes, and what came.
  std::map<std::pair<raft::Index, raft::Term>, replog::ReplicaEntryPtr> came;
  std::vector<replog::ReplicaEntryPtr> waiting;  // Proposed here, and not answered.
  std::vector<Awaited> changes;
  std::vector<Awaited> reads;
  std::uint32_t ticks_without_lead = 0;
  std::uint32_t stand_in_ticks = 0;           // It stands after so many ticks, unless it has a leader by then.
  std::uint32_t ticks_without_room = 0;       // In which proposals have waited for full voters, and none was committed.
  std::uint32_t ticks_with_stuck_member = 0;  // For so long a full member has lacked an entry that is in this log.
  std::uint32_t ticks_needing_witness = 0;    // For so long this leader has had no quorum that can store its entries.
  bool saves_witness_note = false;

  // Inside the copy, since each mail needs them: so a reference to one ends when another is added.
  boost::container::small_flat_map<raft::MemberId, OtherMember, 2> others;
  raft::Index all_have;  // As their leader told.
  // How far this copy had come at the last look, and at the one before it. Who has less than that is behind.
  raft::Index applied_lately;
  raft::Index applied_before;

  // While this member may have the only copy.
  bool has_passed_over = false;  // The indexes that the start has left in doubt.
  std::vector<Unshared> unshared;
  raft::Index overdue;         // The others have not taken it in time.
  raft::Index answered_alone;  // The last one that was answered without them.

  // Nodes whose members catch up from this one, and the tick of the last sign of that.
  std::map<raft::NodeId, std::uint32_t> fetching;

  std::optional<raft::FetchSnapshot> fetch;  // Entries are being brought here that the leader's engine has given up.
  std::deque<Fetched> fetched;
  bool is_its_turn = false;              // To fetch.
  std::uint32_t leaving_until_tick = 0;  // No fetch begins before then, so that Leave() can be repeated.
  bool is_catching_up = false;
  bool writes_fetched = false;
  std::uint32_t fetch_ticks = 0;              // Since anything came that was fetched from that node.
  bool fetch_ends = false;                    // What has arrived is still written, but nothing more is requested.
  std::uint64_t fetch_entries = 0;            // The next request is for so many entries.
  std::optional<std::uint32_t> no_room_tick;  // The last fetch ended then, because the volume was full.
  bool is_taking_point = false;
  std::unique_ptr<replog::StateInstall> install;  // The state before those entries, as far as it has come.
  StateCursor cursor;                             // The part of that state to request next.
  std::uint32_t install_idle_ticks = 0;  // The install has been without a fetch for so long since it last grew.

  // An install outlasts an interrupted fetch, but must go before the log changes.
  void DropInstall() {
    install.reset();
    cursor = {};
  }

  raft::Term TermAt(raft::Index index) const;
  // Entries from `first` on are replaced by these.
  void Replace(raft::Index first, const std::vector<raft::Entry>& entries);
  // The log begins behind `upto` now.
  void Forget(raft::Index upto);
  // Whether that entry is in the log, and of that term.
  bool Has(const replog::Partition& log, raft::Index index, raft::Term term) const;
  // From which the engine can go on with this log. Null: the copy is new, or has a state from another node and not yet
  // the entries behind it.
  const raft::Snapshot* PointIn(const replog::Partition& log) const;
  // Nothing: PointIn() is null.
  std::optional<CopyEnd> EndIn(const replog::Partition& log) const;
  // Whether its log lacks entries that it has acknowledged as a witness.
  bool IsWitness(const replog::Partition& log) const;
  // It leads, and needs nobody else for a majority.
  bool VotesAlone() const { return lead.is_ours && members.voters.size() == 1 && members.outgoing.size() <= 1; }
  // What it has committed may lie on no other node: it votes alone, or did so before the change of members that is
  // under way. Nobody else gets the lead without all of that.
  bool MayHaveOnlyCopy() const;
  // Whether that member need not be told now that the entries up to `commit` are committed. The next entries or the
  // next heartbeat say it too, and a packet of its own would double the packets of each mail.
  bool MayHearLater(const OtherMember& member, raft::Index commit) const;
  // The most that another member has.
  raft::Index OthersHave() const;
  // As the engine opens it. Errors: kCorrupt (its log and the note do not fit).
  base::Result<raft::OpenGroup> AsRead(const replog::Partition& log) const;
};

}  // namespace cluster::replica
