// MailboxMemory: the mailboxes that the node has in memory. docs/design/storage.md, "Mailbox cache"
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <unordered_map>

#include "base/guarded.h"
#include "store/cache/live_mailbox.h"
#include "store/cache/mailbox_news.h"

namespace store {

// One budget for all of them: those that were used last stay. A mailbox that is not here, or does not fit, is read from
// the index.
//
// Thread: the shard, but for FindState() and FindShared(). Kept up by applies as they become visible, so what it says
// is never older than what anybody was told.
class MailboxMemory {
 public:
  explicit MailboxMemory(std::uint64_t bytes_max) : bytes_max_(bytes_max) {}
  MailboxMemory(const MailboxMemory&) = delete;
  MailboxMemory& operator=(const MailboxMemory&) = delete;

  // Null: it is not here. Valid until the shard does anything else.
  LiveMailbox* Find(MailboxId mailbox);
  bool Contains(MailboxId mailbox) const;
  // As LiveMailbox::ChangesSince. Nothing also when it is not here.
  std::optional<Changes> ChangesSince(MailboxId mailbox, std::uint64_t modseq) const;
  // Whether a mailbox of so many messages may come. One takes half of the memory at most.
  bool HasRoomFor(std::uint64_t messages) const;

  // While a mailbox is read, what becomes visible meanwhile is kept for it. Given up when this ends without Finish().
  class Reading {
   public:
    Reading(MailboxMemory* memory, MailboxId mailbox);
    ~Reading();
    Reading(const Reading&) = delete;
    Reading& operator=(const Reading&) = delete;

    // False: it is here already, or somebody else reads it.
    bool is_needed() const { return is_needed_; }
    // `read` was read after the construction.
    void Finish(std::unique_ptr<LiveMailbox> read);

   private:
    MailboxMemory* memory_;
    MailboxId mailbox_;
    bool is_needed_;
  };

  // For LiveMailbox::KeepListFields. Nothing happens when it is too much: one mailbox takes half of the memory at most.
  void KeepListFields(MailboxId mailbox, std::uint32_t uid, const std::string& fields);
  // Likewise for LiveMailbox::KeepPlace, by UID.
  void KeepPlaces(MailboxId mailbox, const std::vector<std::pair<std::uint32_t, std::string>>& places);

  void Visible(MailboxNews news);
  void Forget(MailboxId mailbox);
  void Clear();

  // From any thread: how far a mailbox that is here has come, as of what has become visible.
  struct State {
    std::uint64_t highest_modseq = 0;
    std::uint32_t uid_next = 0;
  };
  std::optional<State> FindState(MailboxId mailbox) const;
  // Likewise: the mailbox as it is, for reading (LiveMailbox::Share). Null: it is not here, or nobody has asked since
  // it changed. Then the shard shares it when it looks for it next, which is for the same asker: what nobody reads from
  // other threads costs nothing.
  std::shared_ptr<const LiveMailbox> FindShared(MailboxId mailbox) const;

  std::uint64_t bytes() const { return bytes_; }

 private:
  struct Place {
    std::unique_ptr<LiveMailbox> mailbox;  // Null while it is read.
    MailboxNews missed;                    // What came meanwhile.
    bool is_given_up = false;              // It was deleted meanwhile, or too much came.
    std::uint64_t bytes = 0;
    std::list<MailboxId>::iterator age;
  };
  using Places = std::unordered_map<MailboxId, Place>;

  template <class Change>
  void Tell(Change& change);
  void Count(Place& place);
  // Others know it as it is now, and get it anew.
  void NoteState(MailboxId mailbox, const LiveMailbox& live);
  void ShareIfWanted(MailboxId mailbox, LiveMailbox& live);
  // Whether others have asked for it since the last call.
  bool TakeUse(MailboxId mailbox);
  void Drop(Places::iterator place);
  void MakeRoom();

  std::uint64_t bytes_max_;
  std::uint64_t bytes_ = 0;
  Places places_;
  std::list<MailboxId> ages_;  // Of those that have been read; the one that was not used for longest first.

  // What other threads know of the same.
  struct Known {
    State state;
    std::shared_ptr<const LiveMailbox> shared;  // Null: it has changed since.
    bool is_wanted = false;
    bool is_used = false;
  };
  mutable base::Guarded<std::unordered_map<MailboxId, Known>> known_;
  mutable std::atomic<std::uint32_t> wanted_{0};  // How many of known_ are; changed under its lock.
};

}  // namespace store
