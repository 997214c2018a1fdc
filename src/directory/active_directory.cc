#include "directory/active_directory.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <ratio>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "directory/placeholders.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace directory {
namespace {

using base::Result;

constexpr std::size_t kLoginNameBytesMax = 1024;
constexpr std::string_view kProxyAddresses = "proxyaddresses";

// Windows counts steps of 100 ns since 1601.
std::int64_t FileTimeOf(base::WallTime time) {
  using Steps = std::chrono::duration<std::int64_t, std::ratio<1, 10'000'000>>;
  constexpr std::chrono::seconds kUnixEpoch{11'644'473'600};
  return (std::chrono::floor<Steps>(time.time_since_epoch()) + kUnixEpoch).count();
}

struct LockoutPolicy {
  std::int64_t threshold = 0;  // 0: nobody is locked out.
  std::int64_t window = 0;     // A negative number of steps. The count starts again so long after the last failure.
};

// By default only administrators may read a fine-grained policy. Then that of the domain has to stand in for it.
Result<LockoutPolicy> ReadLockoutPolicy(LdapSession* session, const LdapEntry& user) {
  if (const std::string dn(user.FirstOf("msDS-ResultantPSO")); !dn.empty()) {
    ASSIGN_OR_RETURN(const LdapEntry own,
                     session->ReadOne(dn, {"msDS-LockoutThreshold", "msDS-LockoutObservationWindow"}));
    if (!own.attributes.empty())
      return LockoutPolicy{own.NumberOf("msDS-LockoutThreshold"), own.NumberOf("msDS-LockoutObservationWindow")};
  }
  ASSIGN_OR_RETURN(const LdapEntry root, session->ReadOne("", {"defaultNamingContext"}));
  ASSIGN_OR_RETURN(const LdapEntry domain, session->ReadOne(std::string(root.FirstOf("defaultNamingContext")),
                                                            {"lockoutThreshold", "lockOutObservationWindow"}));
  return LockoutPolicy{domain.NumberOf("lockoutThreshold"), domain.NumberOf("lockOutObservationWindow")};
}

Result<std::optional<LdapEntry>> FindOnlyUser(LdapSession* session, const Settings& settings,
                                              std::string_view attribute, std::string_view value) {
  if (value.empty()) return std::nullopt;
  const std::string filter = fmt::format("(&(objectCategory=person)(objectClass=user)({}=%s))", attribute);
  ASSIGN_OR_RETURN(LdapEntries users,
                   session->SearchBelow(settings.base, FillFilter(filter, value), AddressAttributes(settings)));
  return users.size() == 1 ? std::optional(std::move(users.front())) : std::nullopt;
}

// `domain` is a NetBIOS name or a DNS name. The forest lists both with the DN of each domain.
Result<bool> IsInWindowsDomain(LdapSession* session, const std::string& dn, std::string_view domain) {
  ASSIGN_OR_RETURN(const LdapEntry root, session->ReadOne("", {"configurationNamingContext"}));
  if (domain.empty() || root.attributes.empty()) return false;
  ASSIGN_OR_RETURN(const LdapEntries domains,
                   session->SearchBelow(fmt::format("CN=Partitions,{}", root.FirstOf("configurationNamingContext")),
                                        FillFilter("(|(nETBIOSName=%s)(dnsRoot=%s))", domain), {"nCName"}));
  return std::ranges::any_of(domains, [lower = mail::LowerAscii(dn)](const LdapEntry& one) {
    return lower.ends_with("," + mail::LowerAscii(one.FirstOf("nCName")));
  });
}

}  // namespace

// Both 0 and 2^63 - 1 mean "never".
bool HasExpired(const LdapEntry& user, base::WallTime now) {
  const std::int64_t expires = user.NumberOf("accountExpires");
  return expires > 0 && expires <= FileTimeOf(now);
}

// The number after "data" is a Windows error code. Those other than 775 are given only for the right password.
BindResult ReasonOfRefusedBind(std::string_view diagnostic) {
  constexpr std::array<std::pair<std::string_view, BindResult>, 5> kReasons{{
      {" data 530,", BindResult::kRestricted},  // ERROR_INVALID_LOGON_HOURS
      {" data 531,", BindResult::kRestricted},  // ERROR_INVALID_WORKSTATION
      {" data 532,", BindResult::kMustChange},  // ERROR_PASSWORD_EXPIRED
      {" data 773,", BindResult::kMustChange},  // ERROR_PASSWORD_MUST_CHANGE
      {" data 775,", BindResult::kLockedOut},   // ERROR_ACCOUNT_LOCKED_OUT
  }};
  for (const auto& [code, reason] : kReasons) {
    if (diagnostic.contains(code)) return reason;
  }
  return BindResult::kWrong;
}

std::optional<std::string> TargetAddressOf(const LdapEntry& contact) {
  constexpr std::string_view kType = "smtp:";
  const std::string_view target = contact.FirstOf("targetAddress");
  return CanonicalAddress(mail::StartsWithIgnoreCase(target, kType) ? target.substr(kType.size()) : target);
}

std::optional<std::string> AddressOfPerson(const LdapEntry& person, const Settings& settings) {
  if (auto own = CanonicalAddress(person.FirstOf(settings.address_attribute))) return own;
  constexpr std::string_view kPrimary = "SMTP:";
  std::optional<std::string> lowest;
  for (const std::string& attribute : AddressAttributes(settings)) {
    for (const std::string_view value : person.ValuesOf(attribute)) {
      const bool has_type = attribute == kProxyAddresses;
      if (has_type && !mail::StartsWithIgnoreCase(value, kPrimary)) continue;
      std::optional<std::string> address = CanonicalAddress(value.substr(has_type ? kPrimary.size() : 0));
      if (address && value.starts_with(kPrimary)) return address;
      if (address && (!lowest || address < lowest)) lowest = std::move(address);
    }
  }
  return lowest;
}

// An attribute that the filter ignores may hold a private address elsewhere.
std::vector<std::string> AddressAttributes(const Settings& settings) {
  constexpr std::array<std::string_view, 3> kOthers{kProxyAddresses, "maillocaladdress", "mailalternateaddress"};
  std::vector<std::string> names{settings.address_attribute};
  const std::string filter = mail::LowerAscii(settings.user_filter);
  for (const std::string_view name : kOthers) {
    if (filter.contains(fmt::format("({}=", name)) && !mail::EqualsIgnoreCase(name, settings.address_attribute))
      names.emplace_back(name);
  }
  return names;
}

Result<bool> IsCloseToLockout(LdapSession* session, const std::string& dn, base::WallTime now) {
  ASSIGN_OR_RETURN(const LdapEntry user, session->ReadOne(dn, {"badPwdCount", "badPasswordTime", "msDS-ResultantPSO"}));
  const std::int64_t failures = user.NumberOf("badPwdCount");
  if (failures <= 0) return false;
  ASSIGN_OR_RETURN(const LockoutPolicy policy, ReadLockoutPolicy(session, user));
  const bool still_counts =
      std::max<std::int64_t>(user.NumberOf("badPasswordTime"), 0) - FileTimeOf(now) > policy.window;
  return policy.threshold > 0 && still_counts && failures >= policy.threshold - policy.threshold / 2;
}

Result<std::optional<LdapEntry>> FindByLoginName(LdapSession* session, const Settings& settings,
                                                 const std::string& name) {
  if (name.size() > kLoginNameBytesMax || name.contains('\0') || !mail::IsValidUtf8(name)) return std::nullopt;
  const std::size_t backslash = name.find('\\');
  const std::size_t at = name.rfind('@');
  const bool has_prefix = backslash != std::string::npos;
  if (!has_prefix && at == std::string::npos) return FindOnlyUser(session, settings, "sAMAccountName", name);
  if (!has_prefix) {
    ASSIGN_OR_RETURN(std::optional<LdapEntry> principal, FindOnlyUser(session, settings, "userPrincipalName", name));
    if (principal) return principal;
  }
  ASSIGN_OR_RETURN(
      std::optional<LdapEntry> user,
      FindOnlyUser(session, settings, "sAMAccountName", has_prefix ? name.substr(backslash + 1) : name.substr(0, at)));
  if (!user) return user;
  ASSIGN_OR_RETURN(const bool is_in_domain,
                   IsInWindowsDomain(session, user->dn, has_prefix ? name.substr(0, backslash) : name.substr(at + 1)));
  return is_in_domain ? user : std::nullopt;
}

Result<std::vector<std::string>> FindContactTargets(LdapSession* session, const Settings& settings,
                                                    const std::string& address) {
  const std::string filter = FillFilter("(&(objectClass=contact)(|(mail=%s)(proxyAddresses=smtp:%s)))", address);
  ASSIGN_OR_RETURN(const LdapEntries contacts, session->SearchBelow(settings.base, filter, {"mail", "targetAddress"}));
  std::vector<std::string> targets;
  for (const LdapEntry& contact : contacts) {
    std::optional<std::string> target = TargetAddressOf(contact);
    if (!target) target = CanonicalAddress(contact.FirstOf("mail"));
    if (target && target != address) targets.push_back(*std::move(target));
  }
  return targets;
}

}  // namespace directory
