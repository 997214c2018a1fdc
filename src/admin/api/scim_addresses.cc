#include "admin/api/scim_addresses.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/profile.h"
#include "accounts/role_addresses.h"
#include "admin/accounts/parts.h"
#include "admin/api/scim_syntax.h"
#include "mail/address/address.h"
#include "mail/address/name_key.h"
#include "mail/ascii.h"
#include "routing/lookup.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

// The primary one, else that for work, else the only one.
std::string PrimaryEmailOf(const json::object& user) {
  const json::value* const emails = FindAttribute(user, "emails");
  if (emails == nullptr || !emails->is_array()) return {};
  std::string found;
  for (const json::value& value : emails->get_array()) {
    const json::object email = value.is_object() ? value.get_object() : json::object();
    if (FlagAttribute(email, "primary", false).value_or(false)) return TextAttribute(email, "value");
    const bool is_next_best =
        mail::EqualsIgnoreCase(TextAttribute(email, "type"), "work") || emails->get_array().size() == 1;
    if (is_next_best && found.empty()) found = TextAttribute(email, "value");
  }
  return found;
}

// "Sales & Marketing" gives "sales-marketing". It leaves room for a suffix within the 64 bytes of a local part.
std::string LocalPartOfName(std::string_view name) {
  constexpr std::size_t kBytesMax = 54;
  std::string local;
  for (const char c : mail::AsciiSpelling(name)) {
    if (mail::IsAsciiAlnum(c)) {
      local += mail::LowerAscii(c);
    } else if (c != '\'' && !local.empty() && !local.ends_with('-')) {
      local += '-';
    }
  }
  local.resize(std::min(local.size(), kBytesMax));
  if (local.ends_with('-')) local.pop_back();
  return local;
}

// Whether a list there would take mail that goes to somebody now. A catch-all does not count.
Task<Result<bool>> IsAddressTaken(const accounts::Site* site, std::string address) {
  const std::shared_ptr<const routing::AddressBook> book = site->addresses();
  ASSIGN_OR_CO_RETURN(const mail::Address parsed, mail::Address::Parse(address, mail::kStoredAddress));
  const std::string account = book->AccountOf(parsed);
  if (account.empty()) co_return Error(Errc::kInvalid, fmt::format("{} is no domain of this site", parsed.domain));
  // Mail for root without an account goes to the postmaster too.
  if (parsed.IsPostmaster() || account.starts_with("postmaster@") || account.starts_with("root@")) co_return true;
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(book, parsed));
  const auto is_elsewhere = [&account](const routing::Destination& one) { return one.account != account; };
  if (expansion.is_alias || expansion.has_list || expansion.is_misconfigured() || book->IsInFiles(address) ||
      book->live()->FindManaged(address) != nullptr || book->live()->FindPattern(account) != nullptr ||
      std::ranges::any_of(expansion.destinations, is_elsewhere))
    co_return true;
  const Result<store::Account> holder = co_await site->mail->FindAccount(account);
  if (!accounts::IsNotFound(holder)) CO_RETURN_IF_ERROR(holder);
  co_return holder.has_value();
}

}  // namespace

Result<OfferedAddresses> OfferedAddresses::Of(const json::object& user, const routing::AddressBook& book,
                                              const Actor& actor) {
  const std::string name = TextAttribute(user, "userName");
  if (name.empty() || name.size() > accounts::Profile::kTextBytesMax)
    return Error(Errc::kInvalid, fmt::format("\"userName\" must have 1 to {} bytes", accounts::Profile::kTextBytesMax));
  const auto local_address = [&book](const std::string& text) {
    const std::string address = CanonicalAddress(text).value_or("");
    return !address.empty() && book.IsLocalDomain(accounts::DomainOf(address)) ? address : std::string();
  };
  OfferedAddresses offered{.of_user_name = local_address(name), .of_email = local_address(PrimaryEmailOf(user))};
  if (!offered.of_user_name.empty() && !actor.role.HasDomain(accounts::DomainOf(offered.of_user_name)))
    return Error(Errc::kDenied, "this token does not have the domain of " + offered.of_user_name);
  if (!actor.role.HasDomain(accounts::DomainOf(offered.of_email))) offered.of_email.clear();
  return offered;
}

Task<Result<std::string>> ChooseGroupAddress(const accounts::Site* site, const Actor* actor, std::string name) {
  constexpr int kCandidatesMax = 100;
  if (name.empty() || name.size() > accounts::Profile::kTextBytesMax) {
    co_return Error(Errc::kInvalid,
                    fmt::format("\"displayName\" must have 1 to {} bytes", accounts::Profile::kTextBytesMax));
  }
  if (const Result<std::string> address = CanonicalAddress(name); address && !name.contains(' ')) {
    if (!actor->role.HasDomain(accounts::DomainOf(*address)))
      co_return Error(Errc::kDenied, "this token does not have the domain of " + *address);
    ASSIGN_OR_CO_RETURN(const bool is_taken, co_await IsAddressTaken(site, *address));
    co_return is_taken ? Error(Errc::kExists, *address + " is in use") : address;
  }
  const std::string domain =
      actor->role.domains.empty() ? site->addresses()->default_domain() : actor->role.domains.front();
  ASSIGN_OR_CO_RETURN(const std::string local, co_await site->worker->Run([&name] { return LocalPartOfName(name); }));
  std::string other = local.empty() ? "group" : local + "-group";
  // A pattern such as "shop-*" takes the name with every suffix.
  if (!local.empty() && site->addresses()->live()->FindPattern(fmt::format("{}-2@{}", other, domain)) != nullptr)
    other = "group-" + local;
  for (int number = local.empty() ? 1 : 0; number < kCandidatesMax; ++number) {
    const std::string suffix = number > 1 ? fmt::format("-{}", number) : "";
    const std::string address = fmt::format("{}{}@{}", number == 0 ? local : other, suffix, domain);
    if (accounts::IsRoleAddress(address)) continue;
    ASSIGN_OR_CO_RETURN(const bool is_taken, co_await IsAddressTaken(site, address));
    if (!is_taken) co_return address;
  }
  co_return Error(Errc::kExists, "all addresses that this name gives are in use; name the group by its address");
}

}  // namespace admin::api
