#include "deliver/local/archive_copies.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/archive/domain_archives.h"
#include "filter/reputation/sender_facts.h"
#include "mail/address/address_domain.h"
#include "mail/header/verdict_fields.h"

namespace deliver {
namespace {

bool MayBeAddedCopy(const mail::Recipient& recipient) {
  return recipient.role == mail::Role::kAddressee && recipient.notify == mail::kNotifyNever;
}

}  // namespace

std::vector<std::uint32_t> ArchivesAmong(const routing::AddressBook& book, const mail::Envelope& envelope) {
  std::set<std::string_view> domains{mail::DomainOf(envelope.sender), mail::DomainOf(envelope.auth_account)};
  for (const mail::Recipient& recipient : envelope.recipients) domains.insert(mail::DomainOf(recipient.address));
  for (const std::string& alias : envelope.aliases) domains.insert(mail::DomainOf(alias));
  std::set<std::string> archives;
  for (const std::string_view domain : domains) {
    for (std::string& archive : book.ArchivesOf(domain)) archives.insert(std::move(archive));
  }
  std::vector<std::uint32_t> copies;
  for (std::uint32_t i = 0; i < envelope.recipients.size(); ++i) {
    const std::string& address = envelope.recipients[i].address;
    const bool is_for_archive = !archives.empty() && (archives.contains(address) ||
                                                      archives.contains(book.OtherAddressOf(address).value_or("")));
    if (is_for_archive || mail::IsArchive(envelope.recipients[i].role)) copies.push_back(i);
  }
  return copies;
}

void FindArchivesOfOldMail(const accounts::Site* site, mail::Envelope* envelope) {
  std::vector<mail::Recipient>& recipients = envelope->recipients;
  // Only what a client or a calendar has sent gets copies. Redirects and lists pass on what has had them.
  if (envelope->origin > mail::Origin::kCalendar || !envelope->redirectors.empty()) return;
  for (const std::uint32_t i : ArchivesAmong(*site->addresses(), *envelope)) {
    if (recipients[i].role != mail::Role::kAddressee) continue;
    recipients[i].role = MayBeAddedCopy(recipients[i]) ? mail::Role::kArchive : mail::Role::kAddressedArchive;
  }
  // A post has copies for the archives of its subscribers' domains, which the envelope does not name.
  if (std::ranges::count(recipients, mail::Role::kListPost, &mail::Recipient::role) == 0 ||
      std::ranges::none_of(recipients, MayBeAddedCopy))
    return;
  const std::set<std::string> archives = accounts::ArchivesOfAllDomains(*site);
  for (mail::Recipient& recipient : recipients) {
    if (MayBeAddedCopy(recipient) &&
        archives.contains(accounts::CurrentAddress(site->mail->site_table(), recipient.address)))
      recipient.role = mail::Role::kArchive;
  }
}

smtp::RecordedEnvelope EnvelopeToRecord(const mail::Envelope& envelope, std::vector<std::uint32_t> archives,
                                        bool is_ours) {
  // A redirect keeps the envelope of its cause, but the rule's owner has chosen its recipients.
  return {.sender = envelope.sender,
          .account = envelope.owner.address,
          .is_sender_ours = is_ours && !mail::IsSentByRule(envelope) && envelope.origin != mail::Origin::kLmtp,
          .recipients = envelope.recipients,
          .archives = std::move(archives)};
}

bool IsFromBlockedSender(const mail::Envelope& envelope) {
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(envelope.fields));
  return verdict && std::ranges::count(verdict->reasons, filter::kBadSenderReason, &mail::Reason::name) > 0;
}

}  // namespace deliver
