// MailStore's calls about messages and changes.
#include <algorithm>
#include <functional>
#include <utility>

#include "store/engine/engine.h"
#include "store/flags.h"
#include "store/log/results.h"
#include "store/mail_store.h"

namespace store {

namespace {

constexpr std::uint64_t kReadBytesMax = 1u << 20;

}  // namespace

std::vector<std::uint32_t> SortedOnce(std::vector<std::uint32_t> uids) {
  if (std::ranges::adjacent_find(uids, std::greater_equal<>()) == uids.end()) return uids;
  std::ranges::sort(uids);
  const auto repeated = std::ranges::unique(uids);
  uids.erase(repeated.begin(), repeated.end());
  return uids;
}

std::vector<std::uint32_t> OneEntry(const std::vector<std::uint32_t>& uids, std::size_t at) {
  const auto begin = uids.begin() + static_cast<std::ptrdiff_t>(at);
  const auto end = uids.begin() + static_cast<std::ptrdiff_t>(std::min<std::size_t>(uids.size(), at + kChangedAtOnce));
  return {begin, end};
}

async::Task<base::Result<std::vector<Message>>> MailStore::ListMessages(MailboxId mailbox, std::uint32_t first,
                                                                        std::uint32_t last, std::uint32_t limit) {
  return engine_->Read(store::PartitionOf(mailbox), [mailbox, first, last, limit](const ReadView& view) {
    return QueryMessages(view, mailbox, first, last, limit);
  });
}

async::Task<base::Result<std::vector<MessageState>>> MailStore::ListStates(MailboxId mailbox, std::uint32_t first,
                                                                           std::uint32_t last, std::uint32_t limit) {
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    co_return live->List(first, last, limit);
  }
  ASSIGN_OR_CO_RETURN(std::vector<Message> messages, co_await ListMessages(mailbox, first, last, limit));
  std::vector<MessageState> states;
  states.reserve(messages.size());
  for (Message& message : messages) states.push_back(std::move(static_cast<MessageState&>(message)));
  co_return states;
}

async::Task<base::Result<std::vector<std::uint32_t>>> MailStore::ListUids(MailboxId mailbox) {
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    co_return live->uids().All();
  }
  co_return co_await engine_->Scan(store::PartitionOf(mailbox),
                                   [mailbox](const ReadView& view) { return QueryUids(view, mailbox); });
}

async::Task<base::Result<std::uint32_t>> MailStore::CountFrom(MailboxId mailbox, std::uint32_t first) {
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    co_return live->CountFrom(first);
  }
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> uids, co_await ListUids(mailbox));
  co_return static_cast<std::uint32_t>(uids.end() - std::ranges::lower_bound(uids, first));
}

async::Task<base::Result<Message>> MailStore::FindMessage(MailboxId mailbox, std::uint32_t uid) {
  return engine_->Read(store::PartitionOf(mailbox),
                       [mailbox, uid](const ReadView& view) { return QueryMessage(view, mailbox, uid); });
}

async::Task<base::Result<std::string>> MailStore::ReadMessage(MailboxId mailbox, std::uint32_t uid,
                                                              std::uint64_t offset, std::uint64_t size) {
  size = std::min(size, kReadBytesMax);
  const LiveMailbox* const live = co_await engine_->FindLive(mailbox);
  const bool is_open = live != nullptr && live->uids().Find(uid) != nullptr;
  if (const auto mail = is_open ? engine_->recent_mails().Find(mailbox, uid) : nullptr; mail != nullptr) {
    co_return offset < mail->size() ? mail->substr(offset, size) : std::string();
  }
  mffs::Location tried;
  for (;;) {
    ASSIGN_OR_CO_RETURN(const Message message, co_await FindMessage(mailbox, uid));
    std::string text;
    if (offset < message.prefix.size()) text = message.prefix.substr(offset, size);
    const std::uint64_t body_offset = std::max<std::uint64_t>(offset, message.prefix.size()) - message.prefix.size();
    if (text.size() == size || message.body.empty() || body_offset >= message.body.size_bytes) co_return text;
    auto body = co_await engine_->log().ReadOrMendBody(store::PartitionOf(mailbox), message.body, body_offset,
                                                       size - text.size());
    if (body.has_value()) {
      text += *body;
      if (is_open && text.size() == message.size_bytes) engine_->recent_mails().Keep(mailbox, uid, text);
      co_return text;
    }
    // Cleaning may have moved the mail between the two reads: look again, unless it lies where it lay.
    if (body.error().code() != base::Errc::kNotFound || message.body.extents.front() == tried)
      co_return std::move(body).error();
    tried = message.body.extents.front();
  }
}

async::Task<base::Result<Appended>> MailStore::Append(MailboxId mailbox, Flags flags, base::WallTime internal_date,
                                                      replog::Body body) {
  ASSIGN_OR_CO_RETURN(const Flags normal, NormalizeFlags(std::move(flags)));
  CO_RETURN_IF_ERROR(co_await engine_->CheckTakesUploads(mailbox));
  const AppendEntry entry{.mailbox = NumberOf(mailbox),
                          .flags = FlagsOfEntry(normal),
                          .date_us = internal_date.time_since_epoch().count(),
                          .quota = engine_->QuotaOfEntry(true)};
  const QuotaLedger::Passage passage(&engine_->ledger(), store::PartitionOf(mailbox),
                                     Usage{.bytes = body.size_bytes(), .mails = 1});
  // Whoever appends a mail, or another program of the same user, asks for it soon.
  std::string mail;
  if (body.size_bytes() <= RecentMails::kMailBytesMax) mail = body.CopyHead();
  const bool is_whole = !mail.empty() && mail.size() == body.size_bytes();
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kAppend);
  draft.stream = engine_->StreamOf(mailbox);
  draft.meta = EncodeEntry(entry);
  draft.body = std::move(body);
  ASSIGN_OR_CO_RETURN(const std::string applied,
                      co_await engine_->ProposeDraft(store::PartitionOf(mailbox), std::move(draft)));
  ASSIGN_OR_CO_RETURN(const Appended appended, DecodeAppended(applied));
  if (is_whole) engine_->recent_mails().Keep(mailbox, appended.uid, std::move(mail));
  co_return appended;
}

async::Task<base::Result<std::vector<Message>>> MailStore::StoreFlags(MailboxId mailbox,
                                                                      std::vector<std::uint32_t> uids,
                                                                      FlagsChange change, Flags flags) {
  ASSIGN_OR_CO_RETURN(const Flags normal, NormalizeFlags(std::move(flags)));
  uids = SortedOnce(std::move(uids));
  std::vector<Message> messages;
  messages.reserve(uids.size());
  for (std::size_t at = 0; at < uids.size(); at += kChangedAtOnce) {
    StoreFlagsEntry entry{.mailbox = NumberOf(mailbox),
                          .change = static_cast<std::uint8_t>(change),
                          .flags = FlagsOfEntry(normal),
                          .uids = OneEntry(uids, at)};
    ASSIGN_OR_CO_RETURN(const std::string applied,
                        co_await engine_->Propose(store::PartitionOf(mailbox), EntryType::kStoreFlags, entry));
    ASSIGN_OR_CO_RETURN(std::vector<Message> part, DecodeFlagsResult(applied));
    std::ranges::move(part, std::back_inserter(messages));
  }
  co_return messages;
}

async::Task<base::Result<FlagsStored>> MailStore::StoreFlagsIf(MailboxId mailbox, std::vector<std::uint32_t> uids,
                                                               FlagsChange change, Flags flags,
                                                               std::uint64_t unchanged_since) {
  ASSIGN_OR_CO_RETURN(const Flags normal, NormalizeFlags(std::move(flags)));
  uids = SortedOnce(std::move(uids));
  FlagsStored stored;
  for (std::size_t at = 0; at < uids.size(); at += kChangedAtOnce) {
    StoreFlagsIfEntry entry{.change = {.mailbox = NumberOf(mailbox),
                                       .change = static_cast<std::uint8_t>(change),
                                       .flags = FlagsOfEntry(normal),
                                       .uids = OneEntry(uids, at)},
                            .unchanged_since = unchanged_since};
    ASSIGN_OR_CO_RETURN(const std::string applied,
                        co_await engine_->Propose(store::PartitionOf(mailbox), EntryType::kStoreFlagsIf, entry));
    ASSIGN_OR_CO_RETURN(FlagsStored part, DecodeFlagsStored(applied));
    std::ranges::move(part.changed, std::back_inserter(stored.changed));
    std::ranges::move(part.modified, std::back_inserter(stored.modified));
  }
  co_return stored;
}

async::Task<base::Result<Copied>> MailStore::Copy(MailboxId from, std::vector<std::uint32_t> uids, MailboxId to) {
  return engine_->Copy({.from = NumberOf(from), .to = NumberOf(to), .move = false, .uids = SortedOnce(std::move(uids))},
                       store::PartitionOf(from), store::PartitionOf(to));
}

async::Task<base::Result<Copied>> MailStore::Move(MailboxId from, std::vector<std::uint32_t> uids, MailboxId to) {
  return engine_->Copy({.from = NumberOf(from), .to = NumberOf(to), .move = true, .uids = SortedOnce(std::move(uids))},
                       store::PartitionOf(from), store::PartitionOf(to));
}

async::Task<base::Result<std::vector<std::uint32_t>>> MailStore::Expunge(MailboxId mailbox,
                                                                         std::vector<std::uint32_t> uids,
                                                                         bool only_deleted) {
  uids = SortedOnce(std::move(uids));
  if (only_deleted) {
    // Found before, so that the apply reads only what goes; it looks at the flags once more.
    ASSIGN_OR_CO_RETURN(uids, co_await engine_->FindDeleted(mailbox, std::move(uids)));
  }
  if (uids.empty()) co_return uids;
  const replog::PartitionId partition = store::PartitionOf(mailbox);
  std::optional<EntryKeep> keep = engine_->KeepOfNow(partition);
  if (!keep.has_value()) keep = co_await engine_->KeepIfHeld(mailbox);
  co_return co_await engine_->Expunge(
      partition, {.mailbox = NumberOf(mailbox), .only_deleted = only_deleted, .uids = std::move(uids), .keep = keep});
}

// ---- Changes ----

async::Task<base::Result<Changes>> MailStore::ChangesSince(MailboxId mailbox, std::uint64_t modseq) {
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    if (auto changes = live->ChangesSince(modseq); changes.has_value()) co_return *std::move(changes);
  }
  co_return co_await engine_->ReadOrScan(
      store::PartitionOf(mailbox),
      [mailbox, modseq](const ReadView& view, std::size_t most) { return QueryChanges(view, mailbox, modseq, most); });
}

async::Task<std::optional<Changes>> MailStore::ChangesAtHand(MailboxId mailbox, std::uint64_t modseq) {
  const LiveMailbox* const live = engine_->LiveAtHand(mailbox);
  co_return live == nullptr ? std::nullopt : live->ChangesSince(modseq);
}

async::Task<base::Result<std::vector<std::uint32_t>>> MailStore::ChangedUids(MailboxId mailbox, std::uint64_t modseq) {
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    if (const auto changes = live->ChangesSince(modseq); changes.has_value()) {
      std::vector<std::uint32_t> uids;
      for (const Message& message : changes->changed) uids.push_back(message.uid);
      co_return uids;
    }
  }
  co_return co_await engine_->ReadOrScan(store::PartitionOf(mailbox),
                                         [mailbox, modseq](const ReadView& view, std::size_t most) {
                                           return QueryChangedUids(view, mailbox, modseq, most);
                                         });
}

async::Task<void> MailStore::WaitForChange(MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout) {
  ChangeWaiters::Watch watch(&engine_->waiters(), mailbox);
  if (const LiveMailbox* const live = co_await engine_->FindLive(mailbox); live != nullptr) {
    if (live->row().highest_modseq > modseq) co_return;
  } else {
    const auto state = co_await MailboxState(mailbox);
    // Gone is a change too; what went wrong the caller learns from its next call.
    if (!state.has_value() || state->highest_modseq > modseq) co_return;
  }
  co_await watch.Wait(timeout);
}

void MailStore::EndWaits(replog::PartitionId partition) {
  engine_->waiters().AllChanged(partition);
  engine_->account_waiters().AllChanged(partition);
}

}  // namespace store
