#include "admin/accounts/parts.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/printable.h"
#include "gateway/sharing.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace admin {

async::Task<base::Result<store::Account>> FindPerson(const AccountParts* parts, op::ScopedAddress address) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await parts->users->FindNamedAccount(std::move(address)));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail(), account.id));
  if (list.is_team)
    co_return base::Error(base::Errc::kInvalid, account.address + " is a team; its members log in as themselves");
  co_return account;
}

base::Result<> CheckDomainsOfRole(const AccountParts* parts, const accounts::Role& role) {
  for (const std::string& domain : role.domains) {
    if (!parts->site->addresses()->IsOwnDomain(domain))
      return base::Error(base::Errc::kNotFound, fmt::format("there is no domain {}", domain));
  }
  return {};
}

base::Result<std::string> CanonicalAddress(const std::string& typed) {
  const auto address = mail::Address::Parse(mail::TypedAddress(typed), {.utf8 = true});
  if (address && !address->domain.empty()) return address->CanonicalKey();
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not an address; write it as name@domain", typed));
}

base::Result<std::string> CanonicalDomainName(const std::string& typed) {
  std::string text = mail::TypedAddress(typed);
  if (text.starts_with('@')) text.erase(0, 1);
  if (text.ends_with('.')) text.pop_back();
  base::Result<std::string> domain = mail::CanonicalDomain(text, {.utf8 = true});
  if (domain && !domain->starts_with('[')) return domain;
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not a domain; write it as example.org", typed));
}

base::Result<std::string> NewDomainName(const std::string& typed) {
  ASSIGN_OR_RETURN(std::string name, CanonicalDomainName(typed));
  if (name.contains('.')) return name;
  return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" is not a full domain name, such as example.org", name));
}

base::Result<std::string> CanonicalAddressOrDomain(const std::string& typed) {
  std::string text = mail::TypedAddress(typed);
  if (text.starts_with("*@")) text.erase(0, 1);
  if (!text.starts_with('@')) return CanonicalAddress(typed);
  ASSIGN_OR_RETURN(const std::string domain, CanonicalDomainName(text));
  return "@" + domain;
}

// A token of the account acts as "token NAME of ADDRESS".
bool IsUserOf(const Caller& caller, const std::string& address) {
  return caller.actor == address || (caller.is_token() && caller.actor.ends_with(" of " + address));
}

base::Result<std::string> SecretName(const std::string& text) {
  const std::string_view name = mail::Trim(text);
  if (name.empty() || base::ReplaceUnprintable(name, "") != name)
    return base::Error(base::Errc::kInvalid, "the name must be printable text");
  // Browsers remove such a segment from a URL.
  if (name == "." || name == "..") return base::Error(base::Errc::kInvalid, "the name must be more than dots");
  return std::string(name);
}

std::string SearchText(const std::string& typed) {
  return mail::LowerAscii(mail::Trim(typed));
}

}  // namespace admin
