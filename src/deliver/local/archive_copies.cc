#include "deliver/local/archive_copies.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "mail/address/address_domain.h"
#include "mail/header/verdict_fields.h"

namespace deliver {

std::vector<std::uint32_t> ArchiveCopiesIn(const routing::AddressBook& book, const mail::Envelope& envelope) {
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
    if (is_for_archive || envelope.recipients[i].role == mail::Role::kPolicyCopy) copies.push_back(i);
  }
  return copies;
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
  constexpr std::string_view kBlockedReason = "bad_sender";  // As in docs/reference/filter.md.
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(envelope.fields));
  return verdict && std::ranges::count(verdict->reasons, kBlockedReason, &mail::Reason::name) > 0;
}

}  // namespace deliver
