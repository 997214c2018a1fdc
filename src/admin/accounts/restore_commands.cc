#include "admin/accounts/restore_commands.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/identity/user_name.h"
#include "accounts/lifecycle/removal.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/rights/group_rights.h"
#include "admin/accounts/access_digests.h"
#include "admin/commands/mailbox_json.h"
#include "admin/control/json_values.h"
#include "admin/operations/restores.h"
#include "base/base64.h"
#include "base/log.h"
#include "base/text.h"
#include "gateway/mail_access.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"
#include "record_migrations/migrations.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

accounts::SavedIdentity SavedIdentityOf(const op::OfSavedAccount& request) {
  return {.id = accounts::AccountOfKey(request.saved_id),
          .inbox_uid_validity = static_cast<std::uint32_t>(request.inbox_uid_validity),
          .address = request.address.text()};
}

// A purge must work on a full volume.
Task<Result<>> LeaveTombstone(const accounts::Site* site, const accounts::AccountChange* change) {
  const Result<store::Account> account = co_await site->mail->FindAccount(change->account.id);
  if (accounts::IsNotFound(account)) co_return Result<>();
  CO_RETURN_IF_ERROR(account);
  AccountAccess access;
  ASSIGN_OR_CO_RETURN(access.credentials, co_await site->mail->FindCredentials(account->address));
  ASSIGN_OR_CO_RETURN(store::ValueListing listing, co_await site->mail->ListValues(account->id, {}));
  access.values = std::move(listing.values);
  ASSIGN_OR_CO_RETURN(std::string digests, co_await site->worker->Run([&access] { return DigestAccess(access); }));
  Result<> written = co_await accounts::WriteTombstone(site, change, std::move(digests));
  if (written || written.error().code() != Errc::kNoSpace) co_return written;
  base::LogWarning("tombstone_not_written",
                   {{"id", accounts::KeyOf(account->id)},
                    {"do", "if you restore this account, check its password and its forwarding"}});
  co_return Result<>();
}

Answer TellFate(const AccountParts* parts, op::UserFate request) {
  ASSIGN_OR_CO_RETURN(const accounts::Fate fate, co_await accounts::FindFate(parts->site, SavedIdentityOf(request)));
  json::object answer{{"state", "unknown"}, {"id", accounts::KeyOf(fate.id)}};
  if (fate.account) {
    answer["state"] = mail::IsRemovedAddress(fate.account->address) ? "removed" : "present";
    answer["address"] = JsonText(accounts::OwnAddressOf(parts->mail()->site_table(), *fate.account));
  } else if (fate.tombstone) {
    answer["state"] = fate.tombstone->is_erased ? "erased" : "purged";
    // The lost rights may have hidden a folder that a group of the directory opens.
    answer["locked"] = fate.tombstone->was_locked || fate.tombstone->has_lost_rights;
    answer["access_digests"] = base::EncodeBase64(fate.tombstone->access_digests);
  }
  co_return answer;
}

Result<accounts::FolderMapping> ParseFolderMapping(const std::vector<std::string>& texts) {
  accounts::FolderMapping folders;
  for (const std::string_view text : texts) {
    const std::size_t space = text.find(' ');
    const auto saved = base::ParseNumber<std::uint32_t>(text.substr(0, space));
    const auto now = base::ParseNumber<std::uint32_t>(text.substr(space + 1));
    if (!saved || !now || *now == store::kAllMailboxes || space == std::string_view::npos)
      return Error(Errc::kInvalid, "each of \"folders\" must be two UIDVALIDITY values and a space between them");
    folders.emplace(*saved, *now);
  }
  return folders;
}

// With their former ones, under which a backup may know them.
Task<Result<json::array>> ListAllAddresses(const accounts::Site* site, std::set<std::string> users) {
  std::vector<std::string> all;
  for (const std::string& user : users) {
    const Result<store::Account> account = co_await site->mail->FindAccount(user);
    if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
    Result<std::vector<std::string>> addresses = std::vector{user};
    if (account) addresses = co_await accounts::FindAddressesOf(site, *account);
    CO_RETURN_IF_ERROR(addresses);
    std::ranges::move(*addresses, std::back_inserter(all));
  }
  co_return JsonTexts(all);
}

Task<Result<>> DescribeRightsInForce(const accounts::Site* site, store::Account account, json::object* answer) {
  ASSIGN_OR_CO_RETURN(const accounts::Role role, co_await accounts::ReadRole(site->mail, account.id));
  (*answer)["role"] = role.name();
  ASSIGN_OR_CO_RETURN(const auto aliases, co_await accounts::FindAliasesOf(site, account.address));
  (*answer)["aliases"] = JsonTexts(aliases);
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(site->mail, account.id));
  std::set<std::string> users;
  for (const store::Grant& grant : list.grants) {
    if (grant.rights != 0) users.insert(grant.user);
  }
  ASSIGN_OR_CO_RETURN(json::array given, co_await ListAllAddresses(site, std::exchange(users, {})));
  (*answer)["given"] = std::move(given);
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(site->mail, account.id));
  for (const store::Account& owner : owners) users.insert(owner.address);
  ASSIGN_OR_CO_RETURN(json::array held, co_await ListAllAddresses(site, std::move(users)));
  (*answer)["held"] = std::move(held);
  co_return Result<>();
}

Answer FinishRestore(const AccountParts* parts, op::UserFinishRestore request) {
  const accounts::Site* const site = parts->site;
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(accounts::FolderMapping folders, ParseFolderMapping(request.folders));
  async::TaskLock::Held held = co_await site->changes->Take();
  accounts::AccountChange change;
  ASSIGN_OR_CO_RETURN(change.account, co_await parts->users->FindNamedAccount(request.address));
  CO_RETURN_IF_ERROR(
      co_await accounts::ReturnRightsOfTombstone(site, SavedIdentityOf(request), std::move(folders), &change));
  CO_RETURN_IF_ERROR(co_await accounts::IndexUserName(site, change.account.id));
  held.reset();
  if (const Result<> migrated = co_await record_migrations::MigrateAccount(site, change.account.id); !migrated)
    change.Warn("records of an older release could not be converted, so repeat the restore: " +
                migrated.error().message());
  if (change.purged && !co_await accounts::SyncGroupRights(site))
    change.Warn("rights that come from groups are not back yet; they follow within a minute");
  json::object answer = ResultOf(change);
  CO_RETURN_IF_ERROR(co_await DescribeRightsInForce(site, change.account, &answer));
  co_return answer;
}

Task<Result<bool>> IsUnreadable(gateway::Client* mail, store::MailboxId mailbox, std::uint32_t uid) {
  constexpr std::uint64_t kPieceBytes = 1u << 20;
  for (std::uint64_t offset = 0;; offset += kPieceBytes) {
    const Result<std::string> piece = co_await mail->ReadMessage(mailbox, uid, offset, kPieceBytes);
    if (piece && piece->size() == kPieceBytes) continue;
    if (piece || accounts::IsNotFound(piece)) co_return false;
    if (piece.error().code() == Errc::kCorrupt || piece.error().code() == Errc::kIo) co_return true;
    co_return Error(piece.error());
  }
}

Answer VerifyMails(const AccountParts* parts, op::MailboxVerify request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> uids, ParseUids(request.uids, op::kVerifiedMailsMax));
  ASSIGN_OR_CO_RETURN(const auto texts, co_await parts->mail()->ReadMany(mailbox, uids, store::MailPart::kWhole));
  json::array damaged;
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (texts[i]) continue;
    ASSIGN_OR_CO_RETURN(const bool is_unreadable, co_await IsUnreadable(parts->mail(), mailbox, uids[i]));
    if (is_unreadable) damaged.push_back(uids[i]);
  }
  co_return json::object{{"damaged", std::move(damaged)}};
}

// Like any expunged message, it is kept for undelete and under a legal hold.
Answer ExpungeReplaced(const AccountParts* parts, op::MailboxExpunge request) {
  ASSIGN_OR_CO_RETURN(const store::MailboxId mailbox, MailboxIdOf(request.id));
  CO_RETURN_IF_ERROR(co_await parts->mail()->Expunge(mailbox, {request.uid}, /*only_deleted=*/false));
  co_return json::object();
}

Answer RestoreMailboxProperties(const AccountParts* parts, op::MailboxRestoreProperties request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::Mailbox mailbox, co_await parts->mail()->FindMailbox(account.id, request.mailbox));
  store::MailboxChange change{.name = mailbox.name, .mailbox = mailbox.id};
  change.sort_order = static_cast<std::uint32_t>(request.sort_order);
  if (request.for_snoozed) change.use = store::SpecialUse::kSnoozed;
  const gateway::AccountAccess owner(parts->mail(), account.id);
  CO_RETURN_IF_ERROR(co_await owner.Change(std::move(change)));
  co_return json::object();
}

}  // namespace

void AddRestoreCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserFate>(TellFate, parts);
  table->Add<op::UserFinishRestore>(FinishRestore, parts);
  table->Add<op::MailboxVerify>(VerifyMails, parts);
  table->Add<op::MailboxExpunge>(ExpungeReplaced, parts);
  table->Add<op::MailboxRestoreProperties>(RestoreMailboxProperties, parts);
  parts->site->events->On("tombstone", accounts::Event::kPurge, std::bind_front(LeaveTombstone, parts->site));
}

}  // namespace admin
