#include "gateway/client.h"

#include "async/deadline.h"
#include "replog/body_places.h"
#include "store/known_mailboxes.h"

namespace gateway {

using async::Task;
using base::Result;
using store::AccountId;
using store::KnownMailboxes;
using store::MailboxId;
using store::MailStore;
using Uids = std::vector<std::uint32_t>;

namespace {

template <class T>
Task<Result<T>> Given(T known) {
  co_return std::move(known);
}

}  // namespace

template <class T, class... Params, class... Args>
Task<Result<T>> Client::LookOrAsk(std::optional<T> (KnownMailboxes::*look)(Params...) const,
                                  Task<Result<T>> (MailStore::*ask)(Params...), Args... args) {
  if (async::IsElsewhere(engine_.executor)) {
    auto known = (engine_.store->known_mailboxes().*look)(args...);
    if (known.has_value()) return Given(*std::move(known));
  }
  return Ask(engine_.store, ask, std::move(args)...);
}

Client::Client(const Engine& engine) : engine_(engine), telling_(engine.executor, "admission") {}

// ---- Whether mail can be taken ----

void Client::Start() {
  Tell();
  telling_.Spawn(KeepTelling());
}

Result<> Client::Admit(mffs::Stream stream, std::uint64_t bytes) const {
  if (!async::IsElsewhere(engine_.executor)) return engine_.log->Admit(stream, bytes);
  return refusals_.With([stream](const Refusals& refusals) -> Result<> {
    const std::optional<base::Error>& refusal = refusals[static_cast<std::size_t>(stream)];
    if (refusal.has_value()) return base::Error(*refusal);
    return {};
  });
}

void Client::Tell() {
  Refusals now;
  for (const mffs::Stream stream : {mffs::Stream::kTransit, mffs::Stream::kParked, mffs::Stream::kMailbox}) {
    Result<> admitted = engine_.log->Admit(stream, 0);
    if (!admitted) now[static_cast<std::size_t>(stream)] = std::move(admitted).error();
  }
  refusals_.With([&now](Refusals& refusals) { refusals.swap(now); });
}

Task<void> Client::KeepTelling() {
  for (;;) {
    co_await async::Sleep(kToldEvery);
    Tell();
  }
}

// ---- Bodies ----

Task<Result<std::string>> Client::ReadParts(const replog::Body* body, std::uint64_t offset, std::uint64_t size) {
  return async::RunOn(engine_.executor, [this, body, offset, size] { return ReadPartsHere(body, offset, size); });
}

Task<Result<std::string>> Client::ReadPartsHere(const replog::Body* body, std::uint64_t offset, std::uint64_t size) {
  replog::BodyRef places = replog::PlacesOf(*body);
  for (;;) {
    auto bytes = co_await engine_.log->ReadBody(places, offset, size);
    replog::BodyRef now = replog::PlacesOf(*body);
    // Cleaning may have moved it while the read was on its way.
    if (bytes || now.extents == places.extents) co_return bytes;
    places = std::move(now);
  }
}

// ---- Mail comes in ----

Task<Result<store::Delivered>> Client::DeliverDirectly(store::Delivery delivery, store::DeliveryOrigin origin) {
  return Ask(engine_.store, &MailStore::DeliverDirectly, std::move(delivery), std::move(origin));
}

Task<Result<queue::QueueId>> Client::Enqueue(mail::Envelope envelope, replog::Body body, std::string mark) {
  return Ask(engine_.queue, &queue::MailQueue::Enqueue, std::move(envelope), std::move(body), std::move(mark));
}

// ---- Accounts ----

Task<Result<store::Account>> Client::FindAccount(std::string address) {
  return Ask<MailStore, Result<store::Account>, std::string>(engine_.store, &MailStore::FindAccount,
                                                             std::move(address));
}

Task<Result<store::Account>> Client::FindAccount(AccountId account) {
  return Ask<MailStore, Result<store::Account>, AccountId>(engine_.store, &MailStore::FindAccount, account);
}

Task<Result<store::Account>> Client::CreateAccount(std::string address, store::Credentials credentials) {
  return Ask(engine_.store, &MailStore::CreateAccount, std::move(address), std::move(credentials));
}

// ---- Mailboxes ----

Task<Result<std::vector<store::Mailbox>>> Client::ListMailboxes(AccountId account) {
  return Ask(engine_.store, &MailStore::ListMailboxes, account);
}

Task<Result<store::Mailbox>> Client::FindMailbox(AccountId account, std::string name) {
  return LookOrAsk(&KnownMailboxes::FindMailbox, &MailStore::FindMailbox, account, std::move(name));
}

Task<Result<store::MailboxListing>> Client::FindMailboxWithUids(AccountId account, std::string name) {
  return LookOrAsk(&KnownMailboxes::FindMailboxWithUids, &MailStore::FindMailboxWithUids, account, std::move(name));
}

Task<Result<store::Usage>> Client::DeletedUsage(MailboxId mailbox) {
  return LookOrAsk(&KnownMailboxes::DeletedUsage, &MailStore::DeletedUsage, mailbox);
}

Task<Result<>> Client::CreateMailbox(AccountId account, std::string name) {
  return Ask(engine_.store, &MailStore::CreateMailbox, account, std::move(name));
}

Task<Result<>> Client::DeleteMailbox(AccountId account, std::string name) {
  return Ask(engine_.store, &MailStore::DeleteMailbox, account, std::move(name));
}

Task<Result<>> Client::RenameMailbox(AccountId account, std::string from, std::string to) {
  return Ask(engine_.store, &MailStore::RenameMailbox, account, std::move(from), std::move(to));
}

Task<Result<>> Client::MakeSpecialMailboxes(AccountId account) {
  return Ask(engine_.store, &MailStore::MakeSpecialMailboxes, account);
}

Task<Result<>> Client::Subscribe(AccountId account, std::string name, bool subscribed) {
  return Ask(engine_.store, &MailStore::Subscribe, account, std::move(name), subscribed);
}

// ---- Messages ----

Task<Result<std::vector<store::Message>>> Client::ListMessages(MailboxId mailbox, std::uint32_t first,
                                                               std::uint32_t last, std::uint32_t limit) {
  return Ask(engine_.store, &MailStore::ListMessages, mailbox, first, last, limit);
}

Task<Result<Uids>> Client::ListUids(MailboxId mailbox) {
  return LookOrAsk(&KnownMailboxes::ListUids, &MailStore::ListUids, mailbox);
}

Task<Result<std::vector<store::MessageState>>> Client::ListStates(MailboxId mailbox, std::uint32_t first,
                                                                  std::uint32_t last, std::uint32_t limit) {
  return LookOrAsk(&KnownMailboxes::ListStates, &MailStore::ListStates, mailbox, first, last, limit);
}

Task<Result<std::uint32_t>> Client::CountFrom(MailboxId mailbox, std::uint32_t first) {
  return LookOrAsk(&KnownMailboxes::CountFrom, &MailStore::CountFrom, mailbox, first);
}

Task<Result<std::vector<std::optional<std::string>>>> Client::ReadMany(MailboxId mailbox, Uids uids,
                                                                       store::MailPart part) {
  return LookOrAsk(&KnownMailboxes::ReadMany, &MailStore::ReadMany, mailbox, std::move(uids), part);
}

Task<Result<std::string>> Client::ReadMessage(MailboxId mailbox, std::uint32_t uid, std::uint64_t offset,
                                              std::uint64_t size) {
  return LookOrAsk(&KnownMailboxes::ReadMessage, &MailStore::ReadMessage, mailbox, uid, offset, size);
}

Task<Result<store::Appended>> Client::Append(MailboxId mailbox, store::Flags flags, base::WallTime internal_date,
                                             replog::Body body) {
  return Ask(engine_.store, &MailStore::Append, mailbox, std::move(flags), internal_date, std::move(body));
}

Task<Result<std::vector<store::Message>>> Client::StoreFlags(MailboxId mailbox, Uids uids, store::FlagsChange change,
                                                             store::Flags flags) {
  return Ask(engine_.store, &MailStore::StoreFlags, mailbox, std::move(uids), change, std::move(flags));
}

Task<Result<store::FlagsStored>> Client::StoreFlagsIf(MailboxId mailbox, Uids uids, store::FlagsChange change,
                                                      store::Flags flags, std::uint64_t unchanged_since) {
  return Ask(engine_.store, &MailStore::StoreFlagsIf, mailbox, std::move(uids), change, std::move(flags),
             unchanged_since);
}

Task<Result<store::Copied>> Client::Copy(MailboxId from, Uids uids, MailboxId to) {
  return Ask(engine_.store, &MailStore::Copy, from, std::move(uids), to);
}

Task<Result<store::Copied>> Client::Move(MailboxId from, Uids uids, MailboxId to) {
  return Ask(engine_.store, &MailStore::Move, from, std::move(uids), to);
}

Task<Result<Uids>> Client::Expunge(MailboxId mailbox, Uids uids, bool only_deleted) {
  return Ask(engine_.store, &MailStore::Expunge, mailbox, std::move(uids), only_deleted);
}

// ---- Changes ----

Task<Result<store::Changes>> Client::ChangesSince(MailboxId mailbox, std::uint64_t modseq) {
  return LookOrAsk(&KnownMailboxes::ChangesSince, &MailStore::ChangesSince, mailbox, modseq);
}

Task<std::optional<store::Changes>> Client::ChangesAtHand(MailboxId mailbox, std::uint64_t modseq) {
  if (async::IsElsewhere(engine_.executor)) co_return engine_.store->known_mailboxes().ChangesSince(mailbox, modseq);
  co_return co_await engine_.store->ChangesAtHand(mailbox, modseq);
}

Task<Result<Uids>> Client::ChangedUids(MailboxId mailbox, std::uint64_t modseq) {
  return Ask(engine_.store, &MailStore::ChangedUids, mailbox, modseq);
}

Task<void> Client::WaitForChange(MailboxId mailbox, std::uint64_t modseq, std::chrono::milliseconds timeout) {
  return async::WaitOn(engine_.executor, [this, mailbox, modseq, timeout] {
    return engine_.store->WaitForChange(mailbox, modseq, timeout);
  });
}

}  // namespace gateway
