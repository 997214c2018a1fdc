#include "accounts/alias_patterns.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/domain/domain_identity.h"
#include "accounts/role_addresses.h"
#include "accounts/tenure.h"
#include "accounts/used_address.h"
#include "routing/lookup.h"

namespace accounts {
namespace {

std::string_view LocalPartOf(std::string_view address) {
  return address.substr(0, address.rfind('@'));
}

// Taken as text, the wildcards of SQL and of shells, and regular expressions such as "shop-.*", would silently match
// nothing. "ann.*" may be meant as it is.
bool HasForeignWildcard(std::string_view local) {
  return local.find_first_of("%?^$|{") != std::string_view::npos || local.starts_with('/') || local.ends_with("-.*") ||
         local.ends_with("_.*");
}

}  // namespace

bool HasPatternForm(std::string_view address) {
  const std::string_view local = LocalPartOf(address);
  return local.size() > 1 && local.size() <= kPatternTextBytesMax + 1 && std::ranges::count(local, '*') == 1 &&
         (local.starts_with('*') || local.ends_with('*')) && !HasForeignWildcard(local);
}

bool IsPattern(const store::SiteTable& table, std::string_view address) {
  return FindRow<Alias>(table, AliasKey(address)).value_or(Alias()).is_pattern;
}

async::Task<base::Result<>> CheckNewPattern(const Site* site, std::string address) {
  const auto refusal = [&address](std::string_view why) {
    return base::Error(base::Errc::kInvalid, fmt::format("{} cannot be a pattern: {}", address, why));
  };
  if (address.starts_with('@')) co_return refusal("it is the catch-all; add it as an ordinary alias");
  if (!HasPatternForm(address)) {
    co_return refusal(
        fmt::format("a pattern has one *, at the start or the end of the name, as in shop-*@{0} or "
                    "*-sales@{0}; the rest is 1 to {1} bytes of plain text, not a regular expression",
                    DomainOf(address), kPatternTextBytesMax));
  }
  const auto book = site->addresses();
  if (const std::string domain = book->TargetOf(DomainOf(address)); domain != DomainOf(address))
    co_return refusal(fmt::format("its domain is an alias of {}, whose patterns apply to it too", domain));
  ASSIGN_OR_CO_RETURN(const mail::Address parsed, mail::Address::Parse(address, mail::kStoredAddress));
  if (book->AccountOf(parsed) != address)
    co_return refusal("patterns are matched without the detail of a sub-address, which goes where its address goes");
  const base::Result<store::Account> account = co_await site->mail->FindAccount(address);
  if (account) co_return refusal("an account has this address");
  if (!IsNotFound(account)) co_return base::Error(account.error());
  co_return base::Result<>();
}

std::vector<std::string> FindMatchingPatterns(const store::SiteTable& table, std::string_view address) {
  std::vector<std::string> patterns;
  if (!table.MayHave(Alias::kName)) return patterns;
  std::string_view local = LocalPartOf(address);
  if (local.starts_with('"')) local = local.substr(1, local.size() - 2);
  const std::string_view domain = DomainOf(address);
  const auto consider = [&](std::string candidate) {
    if (IsPattern(table, candidate)) patterns.push_back(std::move(candidate));
  };
  const std::size_t longest = std::min(local.size(), kPatternTextBytesMax);
  for (std::size_t size = longest; size > 0; --size) consider(fmt::format("{}*@{}", local.substr(0, size), domain));
  for (std::size_t size = longest; size > 0; --size)
    consider(fmt::format("*{}@{}", local.substr(local.size() - size), domain));
  return patterns;
}

// Whoever writes "a*" or "j*" does not think of admin's mail, nor of the password resets of a Jane who has left.
std::string_view WhyExemptFromPatterns(const store::SiteTable& table, std::string_view address) {
  if (IsRoleAddress(address)) return "the address speaks for the whole domain";
  for (const std::string& domain : EarlierAndPresentNames(table, DomainOf(address))) {
    const std::string earlier = fmt::format("{}@{}", LocalPartOf(address), domain);
    if (table.Find(Tenures::kName, earlier) || WasUsedByAccount(table, earlier))
      return "an account has had this address";
  }
  return {};
}

async::Task<base::Result<std::optional<mail::Address>>> FindPatternInForce(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail, mail::Address address) {
  const std::string account = book->AccountOf(address);
  const routing::SharedEntry pattern =
      account.empty() || book->live() == nullptr ? nullptr : book->live()->FindPattern(account);
  // Callers ask again about the pattern's own address, and must come to an end there.
  if (pattern == nullptr || pattern->key == account) co_return std::nullopt;
  // A file's entry at the pattern's own address has other targets than the pattern.
  if (book->IsInFiles(pattern->key) || book->OtherAddressOf(account)) co_return std::nullopt;
  // This comes before the account is looked for, since a directory's answer may create that.
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(book, std::move(address)));
  if (expansion.is_alias || expansion.destinations.empty()) co_return std::nullopt;
  const base::Result<store::Recipient> owner = co_await mail->FindRecipient(account);
  if (owner) co_return std::nullopt;
  if (!IsNotFound(owner)) co_return base::Error(owner.error());
  ASSIGN_OR_CO_RETURN(mail::Address own, mail::Address::Parse(pattern->key, mail::kStoredAddress));
  co_return own;
}

async::Task<base::Result<std::vector<std::string>>> FindOutrankedPatterns(gateway::Client* mail, std::string address) {
  if (!HasPatternForm(address) || IsPattern(mail->site_table(), address)) co_return std::vector<std::string>();
  // The shorter patterns of its own kind match its address, and the first of them has the mail now.
  std::vector<std::string> outranked = FindMatchingPatterns(mail->site_table(), address);
  outranked.resize(std::min<std::size_t>(outranked.size(), 1));
  if (address.starts_with('*')) co_return outranked;
  // Any beginning goes with any ending.
  const store::ValueQuery endings{.prefix = fmt::format("{}/*", DomainOf(address)), .limit = store::kSiteRowsMax};
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRows<Alias>(mail, endings));
  for (const auto& [key, alias] : rows) {
    if (alias.is_pattern) outranked.push_back(AddressOfAliasKey(key));
  }
  co_return outranked;
}

}  // namespace accounts
