#include "node/addresses/lost_domains.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "accounts/domains.h"
#include "base/log.h"
#include "mail/address/address_domain.h"
#include "mail/address/spam_trap.h"

namespace node {

void LostAccounts::Add(const std::string& account) {
  const std::string_view domain = mail::DomainOf(account);
  if (domain == mail::kSpamTrapDomain || std::ranges::find(served_, domain) != served_.end()) return;
  Some& some = domains_[std::string(domain)];
  if (some.count == 0) some.example = account;
  some.count += 1;
}

routing::Problem WarningOf(const std::string& domain, const LostAccounts::Some& accounts) {
  return {
      "mail.domains", 0,
      fmt::format("{} is not served, and {} of it: {}. Other servers' mail for it is deferred: add the domain here, or "
                  "remove what is no longer wanted",
                  domain,
                  accounts.count == 1 ? "there is an account" : fmt::format("there are {} accounts", accounts.count),
                  accounts.example)};
}

void LostDomains::Search(std::vector<std::string> served) {
  search_.Spawn(LookThroughAccounts(std::move(served), ++searches_));
}

void LostDomains::SearchCluster(std::vector<std::string> served) {
  if (!std::exchange(has_searched_cluster_, true)) Search(std::move(served));
}

async::Task<void> LostDomains::LookThroughAccounts(std::vector<std::string> served, std::uint64_t number) {
  constexpr std::uint32_t kPage = 1'000;
  LostAccounts lost(std::move(served));
  std::string after;
  for (std::size_t rows = kPage; rows == kPage;) {
    const auto accounts = co_await mail_->ListAccounts(after, kPage);
    if (number != searches_) co_return;
    if (!accounts) {
      has_searched_cluster_ = false;
      co_return;
    }
    rows = accounts->size();
    for (const store::Account& account : *accounts) {
      if (!accounts::IsManagedDomain(mail_->site_table(), accounts::DomainOf(account.address)))
        lost.Add(account.address);
    }
    if (rows > 0) after = accounts->back().address;
  }
  for (const auto& [domain, accounts] : lost.domains()) {
    base::LogWarning("domain_not_served", {{"key", "mail.domains"}, {"why", WarningOf(domain, accounts).text}});
  }
  lost_.With([&lost](LostAccounts& known) { known = std::move(lost); });
}

async::Task<std::vector<routing::Problem>> LostDomains::Warnings() {
  std::vector<routing::Problem> warnings;
  // It may change while the store is asked.
  const LostAccounts lost = lost_.With([](const LostAccounts& known) { return known; });
  for (const auto& [domain, accounts] : lost.domains()) {
    const auto example = co_await mail_->FindAccount(accounts.example);
    const bool is_gone = !example && example.error().code() == base::Errc::kNotFound;
    if (!is_gone) warnings.push_back(WarningOf(domain, accounts));
  }
  co_return warnings;
}

}  // namespace node
