#include "store/cache/live_mailbox.h"

#include <algorithm>
#include <utility>

#include "store/engine/fresh_ids.h"
#include "store/flags.h"
#include "store/index/query_rows.h"

namespace store {

LiveMailbox::LiveMailbox(MailboxId id, MailboxRow row, std::uint64_t index, std::vector<std::string> keywords)
    : id_(id),
      row_(std::move(row)),
      read_index_(index),
      read_modseq_(row_.highest_modseq),
      keywords_(std::move(keywords)),
      changes_from_(row_.highest_modseq) {}

bool LiveMailbox::Add(std::uint32_t uid, const MessageRow& row) {
  const auto keywords = SetOf(row.keywords);
  if (!keywords.has_value()) return false;
  Put({.uid = uid,
       .system = row.system,
       .keywords = *keywords,
       .modseq = row.modseq,
       .date_us = row.date_us,
       .size_bytes = row.size_bytes});
  return true;
}

// ---- Changes ----

void LiveMailbox::Take(const MailboxNews::Keywords& news) {
  if (news.keywords.size() > keywords_.size()) keywords_ = news.keywords;
}

void LiveMailbox::Take(const MailboxNews::Row& news) {
  const bool was_read = news.index <= read_index_ && news.row.highest_modseq <= row_.highest_modseq;
  if (!was_read) row_ = news.row;
}

bool LiveMailbox::Take(const MailboxNews::Message& news) {
  if (news.modseq <= read_modseq_) return true;
  changes_.push_back({.modseq = news.modseq, .uid = news.uid, .is_gone = news.is_gone});
  if (changes_.size() > kChangesMax) {
    changes_from_ = changes_.front().modseq;
    changes_.pop_front();
  }
  if (news.is_gone) {
    Remove(news.uid);
    return true;
  }
  const auto keywords = SetOf(news.keywords);
  if (!keywords.has_value()) return false;
  Put({.uid = news.uid,
       .system = news.system,
       .keywords = *keywords,
       .modseq = news.modseq,
       .date_us = news.date_us,
       .size_bytes = news.size_bytes});
  return true;
}

std::optional<std::uint16_t> LiveMailbox::SetOf(const std::vector<std::uint16_t>& keywords) {
  if (keywords.empty()) return 0;
  if (const auto known = set_numbers_.find(keywords); known != set_numbers_.end()) return known->second;
  if (sets_.size() > UINT16_MAX) return std::nullopt;
  const auto number = static_cast<std::uint16_t>(sets_.size());
  sets_.push_back(keywords);
  set_numbers_.emplace(keywords, number);
  return number;
}

void LiveMailbox::Put(const LiveMessage& message) {
  const LiveMessage* const before = messages_.Find(message.uid);
  const bool was_seen = before == nullptr || (before->system & Flags::kSeen) != 0;
  const bool was_deleted = before != nullptr && (before->system & Flags::kDeleted) != 0;
  const bool is_seen = (message.system & Flags::kSeen) != 0;
  const bool is_deleted = (message.system & Flags::kDeleted) != 0;
  if (before == nullptr) uids_.Put(message.uid);
  messages_.Put(message);
  if (was_seen && !is_seen) unseen_.Put(message.uid);
  if (!was_seen && is_seen) unseen_.Erase(message.uid);
  if (!was_deleted && is_deleted) {
    deleted_.Put(message.uid);
    deleted_bytes_ += message.size_bytes;
  }
  if (was_deleted && !is_deleted) {
    deleted_.Erase(message.uid);
    deleted_bytes_ -= message.size_bytes;
  }
}

void LiveMailbox::Remove(std::uint32_t uid) {
  const LiveMessage* const message = messages_.Find(uid);
  if (message == nullptr) return;
  if (deleted_.Erase(uid)) deleted_bytes_ -= message->size_bytes;
  unseen_.Erase(uid);
  uids_.Erase(uid);
  messages_.Erase(uid);
  list_fields_.Forget(uid);
  places_.Forget(uid);
}

// ---- Questions ----

Mailbox LiveMailbox::Describe(const NamedMailbox& named) const {
  Mailbox mailbox;
  mailbox.id = id_;
  mailbox.name = row_.name;
  mailbox.subscribed = named.subscribed;
  mailbox.use = named.use;
  mailbox.uid_validity = row_.uid_validity;
  mailbox.uid_next = row_.uid_next;
  mailbox.highest_modseq = row_.highest_modseq;
  mailbox.messages = row_.messages;
  mailbox.unseen = row_.unseen;
  mailbox.bytes = row_.bytes;
  mailbox.keywords = keywords_;
  return mailbox;
}

std::vector<MessageState> LiveMailbox::List(std::uint32_t first, std::uint32_t last, std::uint32_t limit) const {
  std::vector<MessageState> messages;
  const std::size_t begin = messages_.CountBefore(first);
  const std::size_t end = std::max(begin, messages_.CountUpTo(last));
  const std::size_t count = std::min<std::size_t>(end - begin, limit);
  if (count == 0) return messages;
  messages.reserve(count);
  messages_.VisitFrom(begin, [&](const LiveMessage& message) {
    messages.push_back(StateOf(message));
    return messages.size() < count;
  });
  return messages;
}

std::optional<Changes> LiveMailbox::ChangesSince(std::uint64_t modseq) const {
  Changes changes{.highest_modseq = row_.highest_modseq, .uid_next = row_.uid_next};
  if (modseq >= row_.highest_modseq) return changes;
  // In an earlier era nobody knows what the asker has seen (fresh_ids.h).
  if (modseq < std::max(changes_from_, EraOf(row_.highest_modseq))) return std::nullopt;
  std::vector<std::uint32_t> uids;
  for (auto change = std::ranges::upper_bound(changes_, modseq, {}, &Change::modseq); change != changes_.end();
       ++change) {
    (change->is_gone ? changes.expunged : uids).push_back(change->uid);
  }
  std::ranges::sort(changes.expunged);
  std::ranges::sort(uids);
  const auto repeated = std::ranges::unique(uids);
  uids.erase(repeated.begin(), repeated.end());
  for (const std::uint32_t uid : uids) {
    const LiveMessage* const message = messages_.Find(uid);
    if (message == nullptr) continue;  // Gone since.
    Message& changed = changes.changed.emplace_back();
    changed.uid = uid;
    changed.modseq = ToldModseq(message->modseq, row_.highest_modseq);
    changed.flags = FlagsOf(*message);
  }
  return changes;
}

MessageState LiveMailbox::StateOf(const LiveMessage& message) const {
  return {.uid = message.uid,
          .modseq = ToldModseq(message.modseq, row_.highest_modseq),
          .flags = FlagsOf(message),
          .internal_date = base::WallTime(std::chrono::microseconds(message.date_us)),
          .size_bytes = message.size_bytes};
}

Flags LiveMailbox::FlagsOf(const LiveMessage& message) const {
  if (message.keywords == 0) return {.system = message.system, .keywords = {}};
  return NamedFlags(message.system, sets_[message.keywords], keywords_);
}

std::shared_ptr<const LiveMailbox> LiveMailbox::Share() {
  if (sets_.size() > kSharedSetsMax) return nullptr;
  auto shared = std::make_shared<LiveMailbox>(id_, row_, read_index_, keywords_);
  shared->sets_ = sets_;
  shared->messages_ = messages_.Share();
  shared->uids_ = uids_.Share();
  shared->unseen_ = unseen_.Share();
  shared->deleted_ = deleted_.Share();
  shared->deleted_bytes_ = deleted_bytes_;
  shared->list_fields_ = list_fields_.Share();
  return shared;
}

void LiveMailbox::KeepListFields(std::uint32_t uid, std::string_view fields) {
  if (messages_.Find(uid) != nullptr) list_fields_.Keep(uid, fields);
}

void LiveMailbox::KeepPlace(std::uint32_t uid, std::string_view place) {
  if (messages_.Find(uid) == nullptr || places_.Find(uid) == place) return;
  places_.Forget(uid);
  places_.Keep(uid, place);
}

bool LiveMailbox::ForgetTexts() {
  const bool had_some = !list_fields_.empty() || !places_.empty();
  list_fields_ = KeptTexts();
  places_ = KeptTexts();
  return had_some;
}

std::uint64_t LiveMailbox::size_bytes() const {
  constexpr std::uint64_t kFixed = 2048;  // Itself, the beginnings of its lists, and its place in MailboxMemory.
  constexpr std::uint64_t kSet = 128;
  return kFixed + sets_.size() * kSet + messages_.size() * (sizeof(LiveMessage) + sizeof(std::uint32_t)) +
         (unseen_.size() + deleted_.size()) * sizeof(std::uint32_t) + changes_.size() * sizeof(Change) +
         list_fields_.size_bytes() + places_.size_bytes();
}

base::Result<std::unique_ptr<LiveMailbox>> QueryLiveMailbox(const ReadView& view, MailboxId mailbox) {
  ASSIGN_OR_RETURN(MailboxRow row, ExistingMailbox(view, mailbox));
  ASSIGN_OR_RETURN(std::vector<std::string> keywords, QueryKeywords(view, mailbox));
  ASSIGN_OR_RETURN(const PartitionRow state,
                   view.GetRow<PartitionRow>(RowKey(PartitionOf(mailbox), RowKind::kPartition)));
  auto live = std::make_unique<LiveMailbox>(mailbox, std::move(row), state.index, std::move(keywords));
  bool fits = true;
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, 0, [&](std::uint32_t uid, const MessageRow& message) {
    fits = live->Add(uid, message);
    return fits;
  }));
  if (!fits) return base::Error(base::Errc::kLimit, "the mailbox has too many sets of keywords for the memory");
  return live;
}

}  // namespace store
