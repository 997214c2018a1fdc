#include "admin/commands/mail_holders.h"

#include <algorithm>

namespace admin {
namespace {

constexpr std::uint32_t kPerPage = 1'000;

// One search; in the frame of FindHolders.
struct Search {
  store::MailStore* store;
  std::vector<HarmedRecord>* records;
};

// What was removed since it was listed holds nothing any more.
base::Result<> UnlessGone(const base::Error& error) {
  if (error.code() == base::Errc::kNotFound) return {};
  return base::Error(error);
}

bool IsNamedBy(const HarmedRecord& record, replog::PartitionId partition, replog::BodyId body) {
  return record.index == body.value() && (record.IsPart() || record.partition == partition);
}

async::Task<base::Result<>> LookAt(Search search, const store::Account* account, const store::Mailbox* mailbox,
                                   std::uint32_t uid) {
  const auto message = co_await search.store->FindMessage(mailbox->id, uid);
  if (!message.has_value()) co_return UnlessGone(message.error());
  const replog::BodyRef& body = message->body;
  for (HarmedRecord& record : *search.records) {
    const bool lies_there = std::ranges::any_of(
        body.extents, [&record](const mffs::Location& extent) { return extent.segment == record.segment; });
    if (!lies_there || !IsNamedBy(record, PartitionOf(mailbox->id), body.id)) continue;
    if (record.holders.size() < HarmedRecord::kHoldersMax) {
      record.holders.push_back({.address = account->address, .mailbox = mailbox->name, .uid = uid});
    } else {
      ++record.more_holders;
    }
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> SearchMailbox(Search search, const store::Account* account, const store::Mailbox* mailbox) {
  std::uint32_t first = 1;
  for (;;) {
    const auto messages = co_await search.store->ListMessages(mailbox->id, first, UINT32_MAX, kPerPage);
    if (!messages.has_value()) co_return UnlessGone(messages.error());
    for (const store::Message& message : *messages) {
      const bool is_harmed = std::ranges::any_of(*search.records, [&](const HarmedRecord& record) {
        return IsNamedBy(record, PartitionOf(mailbox->id), message.body.id);
      });
      if (is_harmed) CO_RETURN_IF_ERROR(co_await LookAt(search, account, mailbox, message.uid));
    }
    if (messages->size() < kPerPage) co_return base::Result<>();
    first = messages->back().uid + 1;
  }
}

async::Task<base::Result<>> SearchAccount(Search search, const store::Account* account) {
  const auto mailboxes = co_await search.store->ListMailboxes(account->id);
  if (!mailboxes.has_value()) co_return UnlessGone(mailboxes.error());
  for (const store::Mailbox& mailbox : *mailboxes) {
    if (mailbox.messages > 0) CO_RETURN_IF_ERROR(co_await SearchMailbox(search, account, &mailbox));
  }
  co_return base::Result<>();
}

}  // namespace

async::Task<base::Result<>> FindHolders(store::MailStore* store, std::vector<HarmedRecord>* records) {
  std::string after;
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::Account> accounts, co_await store->ListAccounts(after, kPerPage));
    for (const store::Account& account : accounts) {
      CO_RETURN_IF_ERROR(co_await SearchAccount({store, records}, &account));
    }
    if (accounts.size() < kPerPage) co_return base::Result<>();
    after = accounts.back().address;
  }
}

}  // namespace admin
