#include "directory/settings.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "directory/placeholders.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace directory {
namespace {

using base::Result;

constexpr std::array kTextKeys{
    TextKey{"url", &Settings::url},
    TextKey{"socket", &Settings::socket},
    TextKey{"tls", &Settings::tls},
    TextKey{"ca_file", &Settings::ca_file},
    TextKey{"username", &Settings::username},
    TextKey{"password", &Settings::password},
    TextKey{"password_file", &Settings::password_file},
    TextKey{"schema", &Settings::schema},
    TextKey{"base", &Settings::base},
    TextKey{"user_filter", &Settings::user_filter},
    TextKey{"group_filter", &Settings::group_filter},
    TextKey{"disabled_filter", &Settings::disabled_filter},
    TextKey{"address_attribute", &Settings::address_attribute},
    TextKey{"id_attribute", &Settings::id_attribute},
    TextKey{"quota_attribute", &Settings::quota_attribute},
    TextKey{"member_attribute", &Settings::member_attribute},
    TextKey{"group_senders", &Settings::group_senders},
    TextKey{"user_query", &Settings::user_query},
    TextKey{"alias_query", &Settings::alias_query},
    TextKey{"password_scheme", &Settings::password_scheme},
};
constexpr std::array kNumberKeys{NumberKey{"timeout", &Settings::timeout_seconds},
                                 NumberKey{"cache_ttl", &Settings::cache_seconds}};

base::Error Invalid(std::string text) {
  return {base::Errc::kInvalid, std::move(text)};
}

Result<Settings> DefaultsOf(const Settings& settings) {
  const std::string& schema = settings.schema;
  if (settings.IsLdap() && (schema.empty() || schema == "openldap")) {
    return Settings{
        .user_filter = "(&(objectClass=inetOrgPerson)(|(mail=%s)(mailAlternateAddress=%s)(mailLocalAddress=%s)))",
        .group_filter = "(&(objectClass=groupOfNames)(mail=%s))",
        .disabled_filter = "(|(pwdAccountLockedTime=000001010000Z)(nsAccountLock=TRUE))",
        .address_attribute = "mail",
        .id_attribute = "entryUUID",
        .quota_attribute = "mailQuota",
        .member_attribute = "member",
        .group_senders = "anyone"};
  }
  if (settings.IsLdap() && settings.IsActiveDirectory()) {
    return Settings{.user_filter = "(&(objectCategory=person)(objectClass=user)(|(mail=%s)(proxyAddresses=smtp:%s)))",
                    .group_filter = "(&(objectClass=group)(|(mail=%s)(proxyAddresses=smtp:%s)))",
                    .disabled_filter = "(userAccountControl:1.2.840.113556.1.4.803:=2)",
                    .address_attribute = "mail",
                    .id_attribute = "objectGUID",
                    .member_attribute = "member",
                    .group_senders = "anyone"};
  }
  if (!settings.IsLdap() && schema == "postfixadmin") {
    return Settings{.user_query =
                        "SELECT username AS address, password, quota, NOT active AS suspended FROM mailbox "
                        "WHERE username = :address",
                    .alias_query = "SELECT goto FROM alias WHERE address = :address AND active"};
  }
  if (schema.empty()) return Settings();
  return Invalid("schema must be \"openldap\" or \"active_directory\" for LDAP, and \"postfixadmin\" for SQL");
}

// "ldap" for all of its schemes.
std::string_view ProtocolOf(std::string_view url) {
  return url.starts_with("ldap") ? "ldap" : url.substr(0, url.find(':'));
}

Result<> CheckUrl(const Settings& settings, const std::string& text) {
  constexpr std::array<std::string_view, 5> kSchemes{"ldap", "ldaps", "ldapi", "postgresql", "mariadb"};
  const Result<net::Url> url = net::ParseUrl(text);
  if (!url) return base::Error(url.error()).In("url");
  if (!text.starts_with(url->scheme) || std::ranges::count(kSchemes, url->scheme) == 0) {
    return Invalid("url must begin with ldaps://, ldap://, ldapi://, postgresql:// or mariadb:// (also for MySQL)");
  }
  if (ProtocolOf(text) != ProtocolOf(settings.url)) return Invalid("url must name servers of one kind");
  if (url->host.empty() && settings.socket.empty() && url->scheme != "ldapi") return Invalid("url has no host");
  if (!settings.IsLdap() && url->path.size() < 2) return Invalid("url must end with the database, as in .../postfix");
  if (settings.IsLdap() && url->path.size() > 1) return Invalid("url must name only the server; the DN goes into base");
  if (settings.tls == "off" && !url->IsLoopback()) {
    return Invalid("tls = \"off\" is only for a server on localhost: passwords would cross the network in the clear");
  }
  return {};
}

Result<> CheckServers(const Settings& settings) {
  const std::vector<std::string> urls = settings.Urls();
  if (urls.empty()) return Invalid("needs url, such as \"ldaps://ldap.example.org\"");
  for (const std::string& url : urls) RETURN_IF_ERROR(CheckUrl(settings, url));
  if (urls.size() > 1 && !settings.socket.empty()) return Invalid("has socket or several URLs, not both");
  if (!settings.tls.empty() && settings.tls != "verify" && settings.tls != "off") {
    return Invalid("tls must be \"verify\" or \"off\"");
  }
  if (!settings.password.empty() && !settings.password_file.empty())
    return Invalid("has password or password_file, not both");
  if (settings.timeout_seconds == 0 || settings.timeout_seconds > 60) return Invalid("timeout must be 1 to 60");
  if (settings.cache_seconds == 0 || settings.cache_seconds > 86'400) return Invalid("cache_ttl must be 1 to 86400");
  return {};
}

Result<> CheckLdap(const Settings& settings) {
  if (settings.base.empty()) return Invalid("needs base, such as \"dc=example,dc=org\"");
  if (!settings.username.empty() && settings.password.empty() && settings.password_file.empty()) {
    return Invalid("username needs a password: without one the bind would be anonymous");
  }
  for (const std::string* const filter : {&settings.user_filter, &settings.group_filter}) {
    if (FillFilter(*filter, "a@b") == FillFilter(*filter, "c@b")) {
      return Invalid("user_filter and group_filter must have %s (the address) or %u (its local part)");
    }
  }
  if (!std::ranges::all_of(settings.id_attribute, [](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '.'; }))
    return Invalid("id_attribute must be the name of an attribute, or \"none\"");
  if (settings.group_senders == "members" || settings.group_senders == "anyone") return {};
  return Invalid("group_senders must be \"members\" or \"anyone\"");
}

Result<> CheckSql(const Settings& settings) {
  if (settings.user_query.empty()) return Invalid("needs user_query, or schema = \"postfixadmin\"");
  for (const std::string* const query : {&settings.user_query, &settings.alias_query}) {
    if (!query->empty() && BindQuery(*query, "a@b", Markers::kQuestionMarks).values.empty()) {
      return Invalid("user_query and alias_query must have :address, or :user and :domain, without quotes");
    }
  }
  return {};
}

}  // namespace

std::vector<std::string> Settings::Urls() const {
  std::vector<std::string> urls;
  for (const auto piece : std::views::split(url, ' ')) {
    if (!piece.empty()) urls.emplace_back(piece.begin(), piece.end());
  }
  return urls;
}

std::span<const TextKey> TextKeys() {
  return kTextKeys;
}

std::span<const NumberKey> NumberKeys() {
  return kNumberKeys;
}

Result<> Complete(Settings* settings) {
  if (settings->domains.empty()) return Invalid("needs domains, such as [\"example.org\"]");
  for (std::string& domain : settings->domains) {
    ASSIGN_OR_RETURN(domain, mail::CanonicalDomain(mail::TypedAddress(domain), {.utf8 = true}));
  }
  RETURN_IF_ERROR(CheckServers(*settings));
  ASSIGN_OR_RETURN(const Settings defaults, DefaultsOf(*settings));
  for (const auto& [name, member] : kTextKeys) {
    if ((settings->*member).empty()) settings->*member = defaults.*member;
  }
  return settings->IsLdap() ? CheckLdap(*settings) : CheckSql(*settings);
}

std::string CaFileOf(const Settings& settings) {
  return settings.ca_file.empty() ? "/etc/ssl/certs/ca-certificates.crt" : settings.ca_file;
}

}  // namespace directory
