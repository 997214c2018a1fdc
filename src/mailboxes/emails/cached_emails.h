// CachedEmails: the Emails of one account in memory, in the orders in which they are asked for.
// docs/design/jmap.md, "The view of an account"
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "mailboxes/emails/persistent_set.h"
#include "store/emails/email_types.h"

namespace mailboxes {

// A store::Email without its \Deleted copies. It never changes.
struct CachedEmail {
  struct Copy {
    store::MailboxId mailbox;
    std::uint32_t uid = 0;
    std::uint8_t system_flags = 0;
    // Into CachedEmails, which holds each keyword once: every reader of a team's mail adds a seen mark to each copy.
    std::vector<const std::string*> keywords{};
  };

  store::EmailId id;
  store::ThreadId thread;
  std::uint64_t size_bytes = 0;
  std::uint64_t buried = 0;    // The number at which it lost its last copy, with or without \Deleted; 0: it has one.
  std::vector<Copy> copies{};  // By mailbox and UID.
  std::vector<store::Stay> stays{};
};

struct PlacedEmail {
  store::MailboxId mailbox;
  const CachedEmail* email = nullptr;

  struct Key {
    auto operator()(const PlacedEmail& placed) const { return std::tuple(placed.mailbox, placed.email->id); }
  };
  friend bool operator==(const PlacedEmail&, const PlacedEmail&) = default;
};

// By mailbox, and then by date.
class EmailOrder : public PersistentSet<PlacedEmail, PlacedEmail::Key> {};

inline constexpr store::EmailId kBeforeAllEmails{.received = base::WallTime::min()};

// A number at which an Email entered or left a mailbox, or last changed there. No two Emails have the same number.
struct EmailEvent {
  std::uint64_t number = 0;
  const CachedEmail* email = nullptr;

  struct Key {
    std::uint64_t operator()(const EmailEvent& event) const { return event.number; }
  };
};

// It knows nothing of users and rights. A copy takes constant time, and shares all that is not changed later.
//
// Thread: as PersistentSet.
class CachedEmails {
 public:
  struct IdKey {
    store::EmailId operator()(const std::shared_ptr<const CachedEmail>& email) const { return email->id; }
  };
  struct ThreadKey {
    std::tuple<store::ThreadId, store::EmailId> operator()(const CachedEmail* email) const {
      return {email->thread, email->id};
    }
  };
  struct Row {
    store::MailboxId mailbox;
    std::uint32_t uid = 0;
    const CachedEmail* email = nullptr;
  };
  struct RowKey {
    std::tuple<store::MailboxId, std::uint32_t> operator()(const Row& row) const { return {row.mailbox, row.uid}; }
  };
  // Each Email is shared by the copies of this object.
  using ById = PersistentSet<std::shared_ptr<const CachedEmail>, IdKey>;
  using ByThread = PersistentSet<const CachedEmail*, ThreadKey>;
  using ByUid = PersistentSet<Row, RowKey>;
  using Events = PersistentSet<EmailEvent, EmailEvent::Key>;

  // It takes the place of the Email with that id.
  void Put(const store::Email& email);
  // Drops the Emails that were buried after the first number and up to the second.
  void DropTombstones(std::uint64_t after, std::uint64_t up_to);

  // These five include tombstones.
  const CachedEmail* Find(const store::EmailId& id) const;
  std::vector<const CachedEmail*> EmailsOf(store::ThreadId thread) const;  // Oldest first.
  const ById& by_id() const { return by_id_; }
  const ByThread& by_thread() const { return by_thread_; }
  const Events& events() const { return events_; }

  const CachedEmail* Find(store::MailboxId mailbox, std::uint32_t uid) const;
  const ByUid& by_uid() const { return by_uid_; }
  const EmailOrder& by_mailbox() const { return by_mailbox_; }
  // Of each thread, the newest Email in each mailbox.
  const EmailOrder& thread_heads() const { return thread_heads_; }
  bool HasEmailsIn(store::MailboxId mailbox) const;

  // An estimate of its memory.
  std::uint64_t size_bytes() const { return size_bytes_; }

 private:
  struct KeywordKey {
    std::string_view operator()(const std::shared_ptr<const std::string>& keyword) const { return *keyword; }
  };

  const std::string* Intern(const std::string& keyword);
  std::vector<PlacedEmail> HeadsOf(store::ThreadId thread) const;
  void Add(const std::shared_ptr<const CachedEmail>& email);
  void Remove(const CachedEmail& email);
  void ReplaceHeads(store::ThreadId thread, const std::vector<PlacedEmail>& before);

  ById by_id_;
  ByThread by_thread_;
  EmailOrder by_mailbox_;
  EmailOrder thread_heads_;
  ByUid by_uid_;
  Events events_;
  PersistentSet<std::shared_ptr<const std::string>, KeywordKey> keywords_;
  std::uint64_t size_bytes_ = 0;
};

}  // namespace mailboxes
