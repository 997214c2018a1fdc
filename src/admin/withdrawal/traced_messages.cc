#include "admin/withdrawal/traced_messages.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "accounts/archive/domain_archives.h"
#include "accounts/domains.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/rights/handover.h"
#include "accounts/tenure.h"
#include "admin/compliance/deleted_reader.h"
#include "admin/control/json_values.h"
#include "admin/trace/trace_json.h"
#include "async/turn.h"
#include "deliver/local/archive_copies.h"
#include "gateway/sharing.h"
#include "mail/address/address_domain.h"
#include "mail/address/spam_trap.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr int kTracedEntriesMax = 1000;  // Of trace.find.

std::vector<std::uint32_t> ArchiveCopiesOfEntry(const routing::AddressBook& book, const json::object& entry) {
  mail::Envelope envelope{.sender = StringIn(entry, "sender"), .auth_account = StringIn(entry, "account")};
  for (const json::value& row : ListIn(entry, "recipients"))
    envelope.recipients.push_back({.address = StringIn(row.as_object(), "address")});
  for (const json::value& alias : ListIn(entry, "aliases")) envelope.aliases.emplace_back(alias.as_string());
  return deliver::ArchivesAmong(book, envelope);
}

base::WallTime EarliestTimeIn(const json::object& entry) {
  base::WallTime earliest = TracedTime(entry);
  for (const json::value& event : ListIn(entry, "events")) earliest = std::min(earliest, TracedTime(event.as_object()));
  return earliest;
}

// A redirect names the recipient whose script has made it. The other entries of a message are parts of a large list.
bool IsRedirect(const json::object& entry, const std::set<std::string>& earlier_recipients) {
  return std::ranges::any_of(ListIn(entry, "aliases"), [&](const json::value& alias) {
    return earlier_recipients.contains(std::string(alias.as_string()));
  });
}

Task<Result<std::string>> ReadStartOfDeleted(DeletedReader reader, store::AccountId account, std::uint32_t number) {
  co_return co_await reader.Read(account, number, 0);
}

}  // namespace

campaign::ReadDeleted WithdrawalParts::DeletedSource() const {
  return std::bind_front(ReadStartOfDeleted, DeletedReader{mail(), deleted, account_parts->every_node});
}

campaign::SoughtMails SoughtMailsOf(const std::vector<TracedMessage>& messages) {
  campaign::SoughtMails sought;
  for (const TracedMessage& message : messages) sought.Add(message.mail_id, message.earliest, message.size_bytes);
  return sought;
}

TracedMessages::TracedMessages(const WithdrawalParts* parts, accounts::Role role)
    : parts_(parts), level_(role.level), viewer_(parts->site, {}, std::move(role)) {}

Task<Result<std::optional<TracedMessage>>> TracedMessages::Find(std::string id) {
  // A queue id gives only one of the entries that a message has after a redirect.
  for (const bool may_be_queue_id : {true, false}) {
    const json::object question{{"id", JsonText(id)}, {"limit", kTracedEntriesMax}};
    ASSIGN_OR_CO_RETURN(const json::object traced, co_await parts_->table->Run("trace.find", question, {}));
    Entries entries;
    for (const json::value& row : std::views::reverse(ListIn(traced, "mails"))) {
      if (row.as_object().contains("time") && row.at("path") != "retention") entries.push_back(row.as_object());
    }
    if (entries.empty()) break;
    std::string mail_id = StringIn(entries.front(), "mail_id");
    if (mail_id == id || !may_be_queue_id) co_return co_await Describe(std::move(entries));
    id = std::move(mail_id);
  }
  co_return std::nullopt;
}

Task<Result<std::optional<TracedMessage>>> TracedMessages::Describe(Entries entries) {
  const json::object& first = entries.front();
  TracedMessage message{.mail_id = StringIn(first, "mail_id"),
                        .time = TracedTime(first),
                        .size_bytes = CountIn(first, "bytes"),
                        .sender = StringIn(first, "sender"),
                        .from = StringIn(first, "header_from"),
                        .account = StringIn(first, "account"),
                        .subject = StringIn(first, "subject")};
  Result<bool> sees_sender = sees_all();
  if (!sees_all()) sees_sender = co_await viewer_.SeesAddress(message.account, message.time);
  CO_RETURN_IF_ERROR(sees_sender);
  std::set<std::string> earlier;
  for (const json::object& entry : entries) {
    message.earliest = std::min(message.earliest, EarliestTimeIn(entry));
    const bool is_original = !IsRedirect(entry, earlier);
    // Where others redirect their mail is not the business of the sender's administrator.
    const bool takes_remote = sees_all() || (*sees_sender && is_original);
    CO_RETURN_IF_ERROR(co_await AddRecipients(&entry, is_original, takes_remote, &message));
    for (const json::value& row : ListIn(entry, "recipients")) earlier.insert(StringIn(row.as_object(), "address"));
  }
  if (!*sees_sender && message.recipients.empty()) co_return std::nullopt;
  co_return message;
}

Task<Result<>> TracedMessages::AddRecipients(const json::object* entry, bool is_original, bool takes_remote,
                                             TracedMessage* message) {
  const base::WallTime time = TracedTime(*entry);
  const std::vector<std::uint32_t> archives = ArchiveCopiesOfEntry(*parts_->site->addresses(), *entry);
  const json::array& rows = ListIn(*entry, "recipients");
  async::Turn turn;
  for (std::uint32_t i = 0; i < rows.size(); ++i) {
    if (turn.IsOver()) co_await turn.Pass();
    const std::string address = StringIn(rows[i].as_object(), "address");
    const std::string original = StringIn(rows[i].as_object(), "original");
    const std::optional<mail::Role> role = TracedRole(rows[i].as_object());
    const bool stays = role ? !mail::RulesOf(*role).is_withdrawable : std::ranges::binary_search(archives, i);
    if (stays || address == routing::kDiscardAddress) continue;
    if (viewer_.AccountAddressOf(address, time).empty()) {
      // A domain's administrator does not see the members of the lists that a user has written to.
      if (!takes_remote || (!sees_all() && !original.empty() && !original.ends_with(';' + address))) continue;
      if (!domain_archives_) domain_archives_ = accounts::ArchivesOfAllDomains(*parts_->site);
      if (!role && domain_archives_->contains(address)) continue;
      message->relayed += StringIn(rows[i].as_object(), "now") == "delivered" ? 1 : 0;
    } else {
      ASSIGN_OR_CO_RETURN(const auto owner, co_await FindOwner(address, time));
      Result<bool> is_taken = true;
      if (owner) is_taken = co_await IsUsersAccount(*owner);
      if (is_taken.value_or(false) && !sees_all()) is_taken = co_await viewer_.SeesAddress(address, time);
      CO_RETURN_IF_ERROR(is_taken);
      if (!*is_taken) continue;
      if (owner) message->accounts.insert(owner->id);
      if (owner && is_original) message->addressed.insert(owner->id);
      if (sees_all()) CO_RETURN_IF_ERROR(co_await AddPossibleOwners(address, time, message));
    }
    message->recipients.insert(address);
    if (const auto id = queue::QueueId::Parse(StringIn(*entry, "queue_id"))) message->queue_ids.insert(*id);
  }
  co_return Result<>();
}

Task<Result<std::optional<store::Account>>> TracedMessages::FindOwner(std::string address, base::WallTime time) {
  gateway::Client* const mail = parts_->mail();
  address = viewer_.AccountAddressOf(address, time);
  if (address.empty()) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(accounts::Owner owner, co_await accounts::FindOwner(mail, parts_->site->clock, address, time));
  // A removed account can be undeleted, and a purged one restored. Neither must bring the message back.
  const auto ended = accounts::FindEndedTenure(mail->site_table(), *parts_->site->clock, address, time);
  const bool is_removed = owner.address.empty();
  if (is_removed && (!ended || ended->account == store::AccountId())) co_return std::nullopt;
  Result<store::Account> account =
      co_await (is_removed ? mail->FindAccount(accounts::LatestIdOf(mail->site_table(), ended->account))
                           : mail->FindAccount(std::move(owner.address)));
  if (accounts::IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  co_return *std::move(account);
}

// A copy is found by its mail id, so searching an account that has none does no harm.
Task<Result<>> TracedMessages::AddPossibleOwners(std::string address, base::WallTime time, TracedMessage* message) {
  address = viewer_.AccountAddressOf(address, time);
  if (!parts_->mail()->site_table().Find(accounts::Tenures::kName, address)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(
      const std::vector<store::Account> owners,
      co_await accounts::ListPossibleOwners(parts_->mail(), parts_->site->clock, std::move(address), time));
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(const bool is_users, co_await IsUsersAccount(owner));
    if (is_users) message->accounts.insert(owner.id);
  }
  co_return Result<>();
}

Task<Result<>> TracedMessages::AddSuccessors(base::WallTime since, std::set<store::AccountId>* holders) {
  ASSIGN_OR_CO_RETURN(const auto successors, co_await accounts::ListSuccessorsSince(parts_->mail(), since));
  for (const store::AccountId id : successors) {
    const Result<store::Account> successor = co_await parts_->mail()->FindAccount(id);
    if (accounts::IsNotFound(successor)) continue;
    CO_RETURN_IF_ERROR(successor);
    ASSIGN_OR_CO_RETURN(const bool is_users, co_await IsUsersAccount(*successor));
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer_.SeesAccount(successor->address));
    if (is_users && is_seen) holders->insert(id);
  }
  co_return Result<>();
}

// Archives and the spam traps keep what they get.
Task<Result<bool>> TracedMessages::IsUsersAccount(store::Account account) {
  if (const auto known = is_users_.find(account.id); known != is_users_.end()) co_return known->second;
  ASSIGN_OR_CO_RETURN(const bool is_archive, co_await accounts::IsOrWasArchive(parts_->site, account));
  co_return is_users_[account.id] = !is_archive && account.address != mail::kSpamTrapAccount;
}

Task<Result<std::vector<store::AccountId>>> TracedMessages::AccountsToSearch(
    const std::vector<TracedMessage>* messages) {
  std::set<store::AccountId> recipients;
  for (const TracedMessage& message : *messages) recipients.insert(message.accounts.begin(), message.accounts.end());
  if (!messages->empty()) {
    const base::WallTime since = std::ranges::min_element(*messages, {}, &TracedMessage::earliest)->earliest;
    CO_RETURN_IF_ERROR(co_await AddSuccessors(since, &recipients));
  }
  std::set<store::AccountId> all = recipients;
  std::set<std::string> listed_domains;
  for (const store::AccountId recipient : recipients) {
    const Result<std::vector<store::Account>> neighbours = co_await ListNeighbours(recipient, &listed_domains);
    if (accounts::IsNotFound(neighbours)) continue;
    CO_RETURN_IF_ERROR(neighbours);
    for (const store::Account& neighbour : *neighbours) {
      if (all.contains(neighbour.id)) continue;
      ASSIGN_OR_CO_RETURN(const bool is_users, co_await IsUsersAccount(neighbour));
      ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer_.SeesAccount(neighbour.address));
      if (is_users && is_seen) all.insert(neighbour.id);
    }
  }
  co_return std::vector(all.begin(), all.end());
}

Task<Result<std::vector<store::Account>>> TracedMessages::ListNeighbours(store::AccountId account,
                                                                         std::set<std::string>* listed_domains) {
  ASSIGN_OR_CO_RETURN(auto neighbours, co_await gateway::ListSharingAccounts(parts_->mail(), account));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts_->mail(), account));
  std::set<std::string> users;
  for (const store::Grant& grant : list.grants) users.insert(grant.user);
  users.erase(std::string(store::kAnyone));
  for (const std::string& user : users) {
    Result<store::Account> found = co_await parts_->mail()->FindAccount(user);
    if (!accounts::IsNotFound(found)) CO_RETURN_IF_ERROR(found);
    if (found) neighbours.push_back(*std::move(found));
  }
  if (!list.HasGrantToAnyone()) co_return neighbours;
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await parts_->mail()->FindAccount(account));
  const std::string domain(mail::DomainOf(owner.address));
  if (!listed_domains->insert(domain).second) co_return neighbours;
  ASSIGN_OR_CO_RETURN(const auto colleagues, co_await accounts::ListAccountsOfDomain(parts_->mail(), domain));
  neighbours.insert(neighbours.end(), colleagues.begin(), colleagues.end());
  co_return neighbours;
}

}  // namespace admin
