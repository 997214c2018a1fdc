#include "accounts/final_recipients.h"

#include <functional>
#include <string>
#include <utility>

#include "gateway/mixed_versions/entry_versions.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace accounts {
namespace {

async::Task<base::Result<bool>> HasRecipientAt(gateway::Client* mail, std::string address) {
  const base::Result<store::Recipient> account = co_await mail->FindRecipient(std::move(address));
  if (!IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  co_return account.has_value();
}

}  // namespace

async::Task<base::Result<routing::Expansion>> FindFinalRecipients(std::shared_ptr<const routing::AddressBook> book,
                                                                  gateway::Client* mail, mail::Address address) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(book, std::move(address)));
  co_return co_await routing::ReplaceMissingAccounts(book, std::move(expansion), std::bind_front(HasRecipientAt, mail));
}

async::Task<base::Result<>> CheckAllNodesJudge(std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail,
                                               const routing::Expansion* expansion) {
  if (!expansion->has_list || mail->AllNodesHaveVersion(gateway::kVersionOfTypedQueue)) co_return base::Result<>();
  // A member without an account may lead to such a list through a pattern or a catch-all.
  routing::Expansion members{.destinations = expansion->subscribers, .is_alias = true};
  ASSIGN_OR_CO_RETURN(members, co_await routing::ReplaceMissingAccounts(book, std::move(members),
                                                                        std::bind_front(HasRecipientAt, mail)));
  if (!expansion->has_deferred_restriction && !members.has_deferred_restriction) co_return base::Result<>();
  co_return base::Error(base::Errc::kBusy,
                        "this address leads to a members-only list, whose mail waits until all nodes are upgraded");
}

}  // namespace accounts
