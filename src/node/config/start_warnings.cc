#include "node/config/start_warnings.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/log.h"
#include "node/accounts/account_service.h"
#include "node/addresses/address_sources.h"
#include "node/config/certificate_warnings.h"
#include "node/config/config_warnings.h"
#include "node/dns/dns_records.h"
#include "node/node_parts.h"
#include "node/storage/volume_space_risk.h"
#include "record_migrations/address_uses.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace node {
namespace {

using Accounts = std::set<std::string>;

// Those of them that do not exist.
async::Task<Accounts> MissingOf(Node::Parts* parts, Accounts accounts) {
  Accounts missing;
  for (const std::string& account : accounts) {
    const auto found = co_await parts->mail->FindAccount(account);
    if (!found && found.error().code() == base::Errc::kNotFound) missing.insert(account);
  }
  co_return missing;
}

async::Task<base::Result<bool>> IsAccount(Node::Parts* parts, std::string address) {
  const Accounts missing = co_await MissingOf(parts, {address});
  co_return !missing.contains(address);
}

// The postmasters whose mail a directory has a say in, and which then arrives nowhere.
async::Task<Accounts> FindPostmastersLostInDirectories(Node::Parts* parts) {
  Accounts lost;
  const auto book = parts->smtp_services.addresses;
  for (const std::string& domain : std::vector(parts->config.domains)) {
    const mail::Address postmaster{.local = "postmaster", .domain = domain};
    // A directory that fails has a warning of its own, and `status` must not wait for it.
    if (!parts->accounts->directories()->Failures().empty()) break;
    if (book->Resolve(postmaster).outcome != routing::Outcome::kPending) continue;
    base::Result<routing::Expansion> found = co_await routing::LookUp(book, postmaster);
    if (found)
      found = co_await routing::ReplaceMissingAccounts(book, *std::move(found), std::bind_front(IsAccount, parts));
    if (found && found->destinations.empty()) lost.insert(postmaster.ToString());
  }
  co_return lost;
}

async::Task<std::vector<routing::Problem>> FindPostmasterWarnings(Node::Parts* parts, Accounts lost_in_directories) {
  if (!parts->config.auto_create_accounts.empty()) co_return std::vector<routing::Problem>();
  const auto book = parts->smtp_services.addresses;
  Accounts asked_for{parts->config.postmaster};
  asked_for.erase("");
  (void)PostmasterWarnings(parts->config, *book, [&asked_for](const std::string& account) {
    asked_for.insert(account);
    return false;
  });
  const Accounts missing = co_await MissingOf(parts, std::move(asked_for));
  const auto exists = [&missing](const std::string& account) { return !missing.contains(account); };
  co_return PostmasterWarnings(parts->config, *book, exists, lost_in_directories);
}

// Reading large tables would hold up a start, and whoever asks for the status each minute.
bool AreSmall(const routing::Sources& sources) {
  constexpr std::uint64_t kBytesMax = 1u << 20;
  std::uint64_t bytes = 0;
  for (const auto* files : {&sources.alias_files, &sources.virtual_files}) {
    for (const std::string& file : *files) {
      std::error_code error;
      const std::uint64_t size = std::filesystem::file_size(file, error);
      if (!error) bytes += size;
    }
  }
  return bytes <= kBytesMax;
}

// Aliases that lead to accounts that do not exist. Of large tables `posthorn config check` tells.
async::Task<std::vector<routing::Problem>> FindAliasWarnings(Node::Parts* parts) {
  std::vector<routing::Problem> none;
  if (!parts->config.auto_create_accounts.empty()) co_return none;
  routing::Sources sources = AddressSources(parts->config);
  sources.is_start = true;
  auto asked_for = co_await parts->file_worker.Run([sources] {
    Accounts accounts;
    if (!AreSmall(sources)) return accounts;
    (void)routing::AddressBook::CheckAccounts(sources, [&accounts](const std::string& account) {
      accounts.insert(account);
      return false;
    });
    return accounts;
  });
  if (!asked_for) co_return none;
  Accounts missing = co_await MissingOf(parts, *std::move(asked_for));
  missing.erase(parts->config.postmaster);  // FindPostmasterWarnings() tells of that.
  // A directory's users have no account before their first mail.
  std::erase_if(missing, [parts](const std::string& account) {
    return parts->accounts->directories()->Has(mail::DomainOf(account));
  });
  if (missing.empty()) co_return none;
  auto found = co_await parts->file_worker.Run([sources, missing = std::move(missing)] {
    return routing::AddressBook::CheckAccounts(
        sources, [&missing](const std::string& account) { return !missing.contains(account); });
  });
  if (!found) co_return none;
  for (routing::Problem& problem : *found) {
    problem.where += ':' + std::to_string(std::exchange(problem.line, 0));
  }
  co_return *std::move(found);
}

async::Task<std::vector<routing::Problem>> FindReachWarnings(Node::Parts* parts) {
  auto found = co_await parts->file_worker.Run([config = parts->config] { return ReachWarnings(config); });
  co_return found ? *std::move(found) : std::vector<routing::Problem>();
}

// Once for all domains: who signs nothing may mean to.
void AddSigningFindings(const Node::Parts& parts, service::Findings* findings) {
  std::vector<std::string> unsigned_domains;
  for (const std::string& domain : parts.accounts->domains().served()) {
    if (parts.signing_keys->SignersOf(domain).empty()) unsigned_domains.push_back(domain);
  }
  // A smarthost may sign.
  if (!unsigned_domains.empty() && !parts.config.dev && SmarthostOf(parts.config).empty()) {
    findings->push_back(
        {.code = service::FindingCode::kDkimKeyMissing,
         .detail = fmt::format("mail of {} leaves without a DKIM signature, and large providers refuse or "
                               "hide it: `posthorn dkim {} {}`",
                               fmt::join(unsigned_domains, ", "),
                               parts.signing_keys->List(unsigned_domains.front()).empty() ? "add" : "check",
                               unsigned_domains.front())});
  }
  for (const deliver::KeyReport& report : parts.signing_keys->List("")) {
    const bool is_gone = report.look.state == deliver::RecordLook::State::kMissing ||
                         report.look.state == deliver::RecordLook::State::kOther;
    if (!is_gone || report.state != deliver::KeyState::kSigning) continue;
    findings->push_back({.code = service::FindingCode::kDkimRecordMissing,
                         .subject = report.key.domain,
                         .detail = fmt::format("the DNS lacks {}, which receivers need to verify the signatures of {}: "
                                               "`posthorn dkim check {}` shows the record",
                                               report.key.RecordName(), report.key.domain, report.key.domain)});
  }
}

async::Task<std::optional<VolumeSpaceRisk>> FindSpaceRisk(Node::Parts* parts) {
  auto found =
      co_await parts->file_worker.Run([path = parts->config.VolumePath()] { return FindVolumeSpaceRisk(path); });
  co_return found ? *std::move(found) : std::nullopt;
}

void AddProblemsAs(service::FindingCode code, std::vector<routing::Problem> problems, service::Findings* findings) {
  for (routing::Problem& problem : problems)
    findings->push_back({.code = code, .subject = std::move(problem.where), .detail = std::move(problem.text)});
}

}  // namespace

void AddFilterWarnings(const Node::Parts& parts, std::vector<routing::Problem>* warnings) {
  std::ranges::copy(parts.filter_rule_warnings, std::back_inserter(*warnings));
  std::ranges::copy(parts.sender_file_warnings, std::back_inserter(*warnings));
}

async::Task<std::vector<routing::Problem>> VolumeLimitWarnings(Node::Parts* parts) {
  std::vector<routing::Problem> warnings = co_await FindReachWarnings(parts);
  std::erase_if(warnings, [](const routing::Problem& warning) { return warning.where != "volume.size_max"; });
  co_return warnings;
}

async::Task<void> LogStartWarnings(Node::Parts* parts) {
  if (const auto risk = co_await FindSpaceRisk(parts)) {
    base::LogWarning("volume_copy_on_write", {{"path", parts->config.VolumePath()}, {"why", risk->text}});
  }
  std::vector<routing::Problem> others = co_await FindReachWarnings(parts);
  AddFilterWarnings(*parts, &others);
  // A node's first account is made after its first start.
  const auto accounts = co_await parts->mail->ListAccounts("", 1);
  if (!accounts || !accounts->empty()) {
    for (const routing::Problem& warning : co_await FindPostmasterWarnings(parts, {})) {
      base::LogWarning("postmaster_missing", {{"key", warning.where}, {"why", warning.text}});
    }
    std::ranges::move(co_await FindAliasWarnings(parts), std::back_inserter(others));
  }
  for (const routing::Problem& warning : others) {
    base::LogWarning("configured_in_vain", {{"key", warning.where}, {"why", warning.text}});
  }
}

async::Task<service::Findings> CheckConfiguration(Node::Parts* parts) {
  using enum service::FindingCode;
  service::Findings findings;
  std::vector<routing::Problem> ineffective = AddressWarnings(parts->config);
  AddFilterWarnings(*parts, &ineffective);
  AddProblemsAs(kConfigIneffective, std::move(ineffective), &findings);
  AddProblemsAs(kConfigIneffective, co_await FindReachWarnings(parts), &findings);
  AddProblemsAs(kCertificateRejected, co_await CertificateWarnings(parts), &findings);
  AddProblemsAs(kDomainUnserved, co_await parts->lost_domains->Warnings(), &findings);
  Accounts lost_postmasters = co_await FindPostmastersLostInDirectories(parts);
  AddProblemsAs(kPostmasterMissing, co_await FindPostmasterWarnings(parts, std::move(lost_postmasters)), &findings);
  AddProblemsAs(kAliasTargetMissing, co_await FindAliasWarnings(parts), &findings);
  if (auto ended = co_await record_migrations::WarningsOfEndedSettings(parts->accounts->site()))
    service::AddFindings(kSettingEnded, *std::move(ended), &findings);
  if (auto risk = co_await FindSpaceRisk(parts))
    service::AddFinding(risk->needs_action ? kVolumeSpaceAtRisk : kVolumeCopyOnWrite, std::move(risk->text), &findings);
  AddSigningFindings(*parts, &findings);
  co_return findings;
}

}  // namespace node
