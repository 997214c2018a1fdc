// MailStore::Engine: the mailboxes that are in memory, and how they come there.
#include <utility>

#include "store/engine/engine.h"

namespace store {

async::WorkerPool* MailStore::Engine::ReaderOf(const Mailbox& mailbox) {
  return mailbox.messages > kReadQuickly ? &scanner_ : &readers_;
}

void MailStore::Engine::VisibleMailboxes(MailboxNews news, const std::vector<Effects::MailboxName>& deleted) {
  for (const AccountId account : news.names) names_.Changed(account);
  memory_.Visible(std::move(news));
  for (const Effects::MailboxName& mailbox : deleted) {
    memory_.Forget(MakeId<MailboxId>(mailbox.partition, mailbox.mailbox));
  }
}

async::Task<LiveMailbox*> MailStore::Engine::FindLive(MailboxId mailbox) {
  // Mostly there is nothing to wait for.
  if (LiveMailbox* const live = LiveAtHand(mailbox); live != nullptr || !memory_.Contains(mailbox)) co_return live;
  const auto applied = co_await queue_.Applied(store::PartitionOf(mailbox));
  // What is wrong with the index, the caller learns when he asks it.
  co_return applied.has_value() ? memory_.Find(mailbox) : nullptr;
}

LiveMailbox* MailStore::Engine::LiveAtHand(MailboxId mailbox) {
  const bool is_current = queue_.IsApplied(store::PartitionOf(mailbox)) && !queue_.failure().has_value();
  return is_current ? memory_.Find(mailbox) : nullptr;
}

async::Task<base::Result<Mailbox>> MailStore::Engine::FindMailbox(AccountId account, std::string name) {
  CO_RETURN_IF_ERROR(co_await queue_.Applied(store::PartitionOf(account)));
  if (const auto named = names_.Find(account, name); named.has_value()) {
    if (const LiveMailbox* const live = memory_.Find(named->id); live != nullptr) co_return live->Describe(*named);
  }
  const std::uint64_t changes = names_.changes();
  ASSIGN_OR_CO_RETURN(Mailbox mailbox,
                      co_await Read(store::PartitionOf(account), [account, name](const ReadView& view) {
                        return QueryMailboxByName(view, account, name);
                      }));
  names_.Keep(account, name, {.id = mailbox.id, .subscribed = mailbox.subscribed, .use = mailbox.use}, changes);
  co_return mailbox;
}

async::Task<base::Result<MailboxListing>> MailStore::Engine::Open(AccountId account, std::string name) {
  ASSIGN_OR_CO_RETURN(const Mailbox mailbox, co_await FindMailbox(account, name));
  if (!memory_.Contains(mailbox.id)) co_await BringIn(&mailbox);
  if (LiveMailbox* const live = memory_.Find(mailbox.id); live != nullptr) {
    const NamedMailbox named{.id = mailbox.id, .subscribed = mailbox.subscribed, .use = mailbox.use};
    co_return MailboxListing{
        .mailbox = live->Describe(named), .uids = live->ShareUids(), .first_unseen = live->first_unseen()};
  }
  // Somebody else brings it in just now, or it does not fit.
  co_return co_await ReadOn(ReaderOf(mailbox), store::PartitionOf(account), [account, name](const ReadView& view) {
    return QueryMailboxWithUids(view, account, name);
  });
}

async::Task<base::Result<std::vector<std::uint32_t>>> MailStore::Engine::FindDeleted(MailboxId mailbox,
                                                                                     std::vector<std::uint32_t> among) {
  if (const LiveMailbox* const live = co_await FindLive(mailbox); live != nullptr) {
    if (among.empty()) co_return live->deleted().All();
    std::erase_if(among, [live](std::uint32_t uid) { return live->deleted().Find(uid) == nullptr; });
    co_return among;
  }
  co_return co_await Scan(store::PartitionOf(mailbox), [mailbox, among = std::move(among)](const ReadView& view) {
    return QueryDeletedUids(view, mailbox, among);
  });
}

// What goes wrong is told by the index when it is asked next. `mailbox` outlives the task.
async::Task<void> MailStore::Engine::BringIn(const Mailbox* mailbox) {
  if (!memory_.HasRoomFor(mailbox->messages)) co_return;
  MailboxMemory::Reading reading(&memory_, mailbox->id);
  if (!reading.is_needed()) co_return;
  auto read = co_await ReadOn(ReaderOf(*mailbox), store::PartitionOf(mailbox->id),
                              [id = mailbox->id](const ReadView& view) { return QueryLiveMailbox(view, id); });
  if (read.has_value()) reading.Finish(*std::move(read));
}

}  // namespace store
