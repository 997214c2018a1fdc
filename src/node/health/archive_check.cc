#include "node/health/archive_check.h"

#include <optional>
#include <set>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/archive/shards.h"
#include "accounts/domains.h"
#include "deliver/local/rerouter.h"

namespace node {
namespace {

// Returns an empty string if the archive is usable.
async::Task<std::string> WhyArchiveIsUnusable(const accounts::Site* site, std::string archive) {
  const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
  const std::string account = address ? site->addresses()->AccountOf(*address) : std::string();
  if (account.empty()) co_return "";
  const base::Result<store::Recipient> found = co_await site->mail->FindRecipient(account);
  const bool is_spread = !accounts::ChooseShard(site->mail->site_table(), account, std::nullopt, {}).empty();
  if (found && !is_spread && !site->mail->HasRoom(account, 1))
    co_return "it is over its quota; raise that with `posthorn user quota`";
  if (!accounts::IsNotFound(found)) co_return "";
  // Delivery does the same, so a renamed archive still gets its copies.
  const auto others = co_await deliver::LookUpArchive(site->addresses(), site->mail, archive);
  co_return others && others->empty() ? "there is no such account; create it, or set another archive" : "";
}

}  // namespace

async::Task<service::Findings> FindUnusableArchives(const accounts::Site* site) {
  std::set<std::string> archives;
  for (std::string& archive : site->addresses()->ArchivesOf({})) archives.insert(std::move(archive));
  if (const auto domains = co_await accounts::ListAllRows<accounts::Domain>(site->mail)) {
    for (const auto& [name, domain] : *domains) {
      if (!domain.archive.empty()) archives.insert(domain.archive);
    }
  }
  service::Findings findings;
  for (const std::string& archive : archives) {
    const std::string why = co_await WhyArchiveIsUnusable(site, archive);
    if (why.empty()) continue;
    findings.push_back({.code = service::FindingCode::kArchiveUnusable,
                        .subject = archive,
                        .detail = fmt::format("the archive {} gets no copies, because {}", archive, why)});
  }
  co_return findings;
}

}  // namespace node
