// Copies of all mail for an archive (Postfix: always_bcc, sender_bcc_maps, recipient_bcc_maps).
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "smtp/server/session.h"

namespace smtp {

// Those of the transaction so far, and those that this RCPT adds.
std::set<std::string> Session::ArchivesWith(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  std::set<std::string> archives = transaction_->archives();
  const auto add = [&](std::string_view domain) {
    for (std::string& archive : services_->addresses->ArchivesOf(domain)) archives.insert(std::move(archive));
  };
  add(rcpt.recipient.domain);
  for (const routing::Destination& destination : expansion.destinations) {
    if (destination.address.domain != rcpt.recipient.domain) add(destination.address.domain);
  }
  if (!account_.empty()) add(std::string_view(account_).substr(account_.rfind('@') + 1));
  if (!transaction_->from().null_path && is_trusted()) add(transaction_->from().sender.domain);
  return archives;
}

// A copy is a recipient of the same mail, so it is as durable as the mail. It is added after the body has begun, so
// that neither the filter nor the Received field knows of it.
void Session::AddArchiveCopies() {
  for (const std::string& archive : transaction_->archives()) {
    const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
    if (!address || transaction_->HasRecipient(archive)) continue;
    // With the alias and the owner of the others, the mail keeps the return path that it has without an archive.
    const Accepted& first = transaction_->recipients().front();
    Accepted copy{.recipient = {.address = archive, .notify = mail::kNotifyNever},
                  .account = services_->addresses->AccountOf(*address),
                  .partition = std::nullopt,
                  .alias = first.alias,
                  .owner = first.owner,
                  .is_archive = true};
    if (!copy.account.empty()) copy.partition = services_->mail->PartitionOf(copy.account);
    transaction_->Add(std::move(copy));
  }
}

}  // namespace smtp
