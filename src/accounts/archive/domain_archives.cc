#include "accounts/archive/domain_archives.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/domains.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"

namespace accounts {
namespace {

bool LeadToOneArchive(const Site& site, const std::string& a, const std::string& b) {
  const store::SiteTable& table = site.mail->site_table();
  return mail::LowerAscii(CurrentAddress(table, a)) == mail::LowerAscii(CurrentAddress(table, b));
}

}  // namespace

std::set<std::string> ArchivesOfAllDomains(const Site& site) {
  std::set<std::string> archives;
  const store::SiteTable& table = site.mail->site_table();
  if (!table.MayHave(Domain::kName)) return archives;
  table.ForEach(Domain::kName, [&archives](std::string_view /*domain*/, std::string_view bytes) {
    auto row = base::DecodeRecord<Domain>(bytes);
    if (row && !row->record.archive.empty()) archives.insert(std::move(row->record.archive));
  });
  return archives;
}

std::string FindArchive(const Site& site, const std::string& address) {
  std::set<std::string> archives = ArchivesOfAllDomains(site);
  for (std::string& archive : site.addresses()->ArchivesOf({})) archives.insert(std::move(archive));
  const auto found = std::ranges::find_if(
      archives, [&](const std::string& archive) { return LeadToOneArchive(site, archive, address); });
  return found == archives.end() ? std::string() : *found;
}

bool IsArchiveOf(const Site& site, const mail::Envelope& envelope, const std::string& address) {
  std::set<std::string_view> domains{mail::DomainOf(envelope.sender), mail::DomainOf(envelope.auth_account),
                                     mail::DomainOf(envelope.owner.address)};
  for (const std::string& alias : envelope.aliases) domains.insert(mail::DomainOf(alias));
  for (const mail::Recipient& recipient : envelope.recipients) {
    if (recipient.role == mail::Role::kListPost) return !FindArchive(site, address).empty();
    if (recipient.role != mail::Role::kArchive) domains.insert(mail::DomainOf(recipient.address));
  }
  const auto is_it = [&](const std::string& archive) { return LeadToOneArchive(site, archive, address); };
  return std::ranges::any_of(domains, [&](std::string_view domain) {
    return std::ranges::any_of(site.addresses()->ArchivesOf(domain), is_it);
  });
}

}  // namespace accounts
