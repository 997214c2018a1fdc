#include "admin/compliance/sent_copy_setting.h"

#include <chrono>
#include <utility>

#include "accounts/archive/sent_copies.h"
#include "accounts/audit_log.h"
#include "accounts/notices.h"
#include "admin/control/json_values.h"
#include "mail/address/archive_shard.h"
#include "mail/address/removed_address.h"

namespace admin {
namespace {

using accounts::PolicyEntry;
using accounts::PolicyRow;
using accounts::Setting;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// Empty: nobody gets copies.
std::string SentCopyAddressIn(const PolicyRow& row) {
  const PolicyEntry* const entry = row.Find(Setting::kSentCopy);
  return entry == nullptr ? std::string() : entry->text;
}

}  // namespace

Task<Result<>> LoadSentCopyAddress(gateway::Client* mail, PolicyRow* row) {
  PolicyEntry* const entry = row->Find(Setting::kSentCopy);
  if (entry == nullptr || entry->value == 0) co_return Result<>();
  ASSIGN_OR_CO_RETURN(entry->text, co_await accounts::FindReceiverOfSentCopies(mail, store::AccountId(entry->value)));
  if (entry->text.empty()) entry->text = "a removed account";
  co_return Result<>();
}

Task<Result<>> ResolveSentCopy(const AccountParts* parts, std::optional<store::Account> sender, const Caller* caller,
                               const PolicyRow* before, PolicyRow* after) {
  PolicyEntry* const entry = after->Find(Setting::kSentCopy);
  if (SentCopyAddressIn(*after) == SentCopyAddressIn(*before)) {
    if (const PolicyEntry* const old = before->Find(Setting::kSentCopy); old != nullptr && entry != nullptr)
      entry->value = old->value;
    co_return Result<>();
  }
  if (!sender)
    co_return Error(Errc::kInvalid, "sent_copy is for one account; a domain or the site can have an archive");
  if (IsUserOf(*caller, sender->address))
    co_return Error(Errc::kDenied, "only another administrator can change who gets copies of your sent mail");
  if (entry == nullptr || entry->text.empty()) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(entry->text));
  const Result<store::Account> receiver = co_await parts->mail()->FindAccount(address);
  if (accounts::IsNotFound(receiver) || mail::IsRemovedAddress(address) || mail::IsShardAddress(address))
    co_return Error(Errc::kNotFound,
                    "sent_copy must be an account or a team of this site, which " + address + " is not");
  CO_RETURN_IF_ERROR(receiver);
  if (receiver->id == sender->id) co_return Error(Errc::kInvalid, "sent_copy must be another account");
  entry->value = receiver->id.value();
  entry->text = receiver->address;
  co_return Result<>();
}

// The command's own audit entry is not enough, because a long footer in the same request could cut this off there.
Task<void> ReportSentCopy(const AccountParts* parts, std::string sender, const Caller* caller, const PolicyRow* before,
                          const PolicyRow* after) {
  const std::string receiver = SentCopyAddressIn(*after);
  if (receiver == SentCopyAddressIn(*before)) co_return;
  accounts::AuditEntry entry = AuditEntryOf(*caller);
  entry.action = "policy.sent_copy";
  entry.target = sender;
  entry.details = boost::json::serialize(boost::json::object{{"to", JsonText(receiver.empty() ? "none" : receiver)}});
  co_await parts->audit->Add(std::move(entry), std::chrono::seconds(1));
  std::string what = receiver.empty() ? "The mail that you send is no longer copied to another account"
                                      : "Copies of the mail that you send now go to " + receiver;
  co_await parts->site->notices->Report(std::move(sender), {std::move(what), NameOf(*caller), caller->client_ip});
}

}  // namespace admin
