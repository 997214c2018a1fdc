#include "node/accounts/account_keys.h"

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "async/run_to_end.h"
#include "async/shard.h"
#include "auth/foreign_hash.h"
#include "directory/client.h"
#include "mail/address/address.h"
#include "migration/old_dav_server.h"
#include "net/url.h"
#include "node/config/password_file.h"
#include "node/public/public_site.h"
#include "oauth/token_client.h"
#include "transfer/imap_folders.h"

namespace node {
namespace {

base::Result<> TryDirectory(const directory::Settings& settings, const std::string& url) {
  const base::SystemClock clock;
  async::Shard shard("directory");
  directory::Client client(settings, &clock);
  return async::RunToEnd(&shard, client.Try(url));
}

base::Result<std::string> ReadClientSecret(const std::string& key, const std::string& file) {
  base::Result<std::string> secret = file.empty() ? std::string() : ReadPasswordFile(file);
  return secret ? secret : std::move(secret).error().In(key);
}

oauth::Settings MigrationOAuthOf(const NodeConfig& config) {
  return {.tenant = config.migration_oauth_tenant,
          .client_id = config.migration_oauth_client_id,
          .client_secret_file = config.migration_oauth_client_secret_file,
          .service_account_file = config.migration_oauth_service_account_file,
          .token_url = config.migration_oauth_token_url,
          .scope = config.migration_oauth_scope,
          .ca_file = config.migration_oauth_ca_file};
}

void CheckMigrationKeys(const NodeConfig& config, std::vector<routing::Problem>* problems) {
  const auto must = [problems](bool holds, const char* key, const std::string& what) {
    if (!holds) problems->push_back({key, 0, what});
  };
  const auto server = migration::ParseServer(config.migration_server);
  if (!config.migration_server.empty() && !server) must(false, "migration.server", server.error().message());
  must(config.migration_follow_days <= 365, "migration.follow_days", "must be at most 365");
  const bool has_master = !config.migration_master_user.empty();
  must(has_master != config.migration_master_password_file.empty(), "migration.master_user",
       "is given together with migration.master_password_file or not at all");
  must(has_master || config.migration_master_separator.empty(), "migration.master_separator",
       "needs migration.master_user");
  const oauth::Settings oauth = MigrationOAuthOf(config);
  must(!has_master || !oauth.IsSet(), "migration.master_user",
       "cannot be used together with the keys migration.oauth_*");
  if (const base::Result<> checked = oauth::Check(oauth); !checked) must(false, "migration", checked.error().message());
  for (const auto& [key, url] : {std::pair("migration.caldav_url", config.migration_caldav_url),
                                 std::pair("migration.carddav_url", config.migration_carddav_url)}) {
    if (url.empty()) continue;
    must(migration::ParseDavUrl(url, "user").has_value(), key, "must be an https URL, with %u only in its path");
    must(!config.migration_server.empty(), key, "needs migration.server");
    must(oauth.tenant.empty(), key, "cannot be used with Microsoft 365; see `posthorn calendar import-site`");
    // The server would otherwise name the master user's own collections for every account.
    must(!has_master || !config.migration_master_separator.empty() || url.contains("%u"), key,
         "needs %u for the user, because the master user logs in as itself");
  }
  for (const std::string& pattern : config.migration_exclude) {
    const base::Result<> checked = transfer::CheckExclusion(pattern);
    if (!checked) must(false, "migration.exclude", checked.error().message());
  }
}

}  // namespace

std::vector<routing::Problem> CheckAccountKeys(const NodeConfig& config) {
  std::vector<routing::Problem> problems;
  const auto must = [&problems](bool holds, const char* key, const std::string& what) {
    if (!holds) problems.push_back({key, 0, what});
  };
  std::set<std::string> domains;
  for (const directory::Settings& settings : config.directories) {
    must(settings.password_scheme.empty() || auth::IsKnownScheme(settings.password_scheme), "directory",
         "password_scheme must be one of Dovecot's names, such as \"SHA512-CRYPT\" or \"SSHA256\"");
    for (const std::string& domain : settings.domains)
      must(domains.insert(domain).second, "directory", domain + " is named twice");
  }
  if (!config.oidc_issuer.empty()) {
    const base::Result<net::Url> url = net::ParseUrl(config.oidc_issuer);
    must(url && url->scheme == "https" && !url->host.empty(), "oidc.issuer", "must be a URL that begins with https://");
    must(!config.oidc_audiences.empty() || !config.console_oidc_client_id.empty(), "oidc.issuer",
         "needs oidc.audiences, or a token for any other application would let its user in");
    must(!config.oidc_user_claim.empty(), "oidc.user_claim", "must name a claim, such as \"email\"");
  }
  if (!config.oidc_tokeninfo_url.empty()) {
    must(config.oidc_tokeninfo_url.starts_with("https://"), "oidc.tokeninfo_url", "must begin with https://");
    must(config.oidc_client_id.empty(), "oidc.tokeninfo_url", "cannot be used together with oidc.client_id");
    must(!config.oidc_hosted_domains.empty(), "oidc.tokeninfo_url",
         "needs oidc.hosted_domains, or a private Google account with one of your addresses would log in");
  }
  must(config.oidc_client_id.empty() == config.oidc_client_secret_file.empty(),
       config.oidc_client_id.empty() ? "oidc.client_secret_file" : "oidc.client_id",
       "oidc.client_id and oidc.client_secret_file are given together or not at all");
  CheckMigrationKeys(config, &problems);
  must(config.api_requests_per_second > 0 && config.api_requests_per_second <= 100'000, "api.requests_per_second",
       "must be 1 to 100000");
  must(config.console_oidc_client_id.empty() || !config.oidc_issuer.empty(), "console.oidc_client_id",
       "needs oidc.issuer");
  must(config.console_oidc_client_secret_file.empty() || !config.console_oidc_client_id.empty(),
       "console.oidc_client_secret_file", "needs console.oidc_client_id");
  for (const std::string& address : config.console_report_addresses)
    must(mail::Address::Parse(address, mail::kStoredAddress).has_value(), "console.report_addresses",
         address + " is not an address");
  must(config.audit_keep_days > 0 && config.audit_keep_days <= 36'500, "audit.keep_days", "must be 1 to 36500");
  return problems;
}

base::Result<migration::Settings> ReadMigrationSettings(const NodeConfig& config) {
  static const base::SystemClock kClock;
  migration::Settings settings{.server = config.migration_server,
                               .caldav_url = config.migration_caldav_url,
                               .carddav_url = config.migration_carddav_url,
                               .ca_file = config.migration_ca_file,
                               .logs_in_with_local_part = config.migration_login == "local_part",
                               .follow = std::chrono::days(config.migration_follow_days),
                               .uidl_format = config.pop3_uidl_format,
                               .site_login = {.master_user = config.migration_master_user,
                                              .master_separator = config.migration_master_separator},
                               .excluded = config.migration_exclude,
                               .download_bytes_per_day = config.migration_download_per_day};
  ASSIGN_OR_RETURN(settings.site_login.password,
                   ReadClientSecret("migration.master_password_file", config.migration_master_password_file));
  oauth::Settings oauth = MigrationOAuthOf(config);
  if (!oauth.IsSet()) return settings;
  auto tokens = oauth::TokenClient::Make(oauth, &kClock);
  if (!tokens) return std::move(tokens).error().In("migration");
  settings.site_login.tokens = *std::move(tokens);
  if (!settings.has_dav_server()) return settings;
  if (oauth.scope.empty() && !oauth.service_account_file.empty()) oauth.scope = migration::GoogleDavScope(settings);
  ASSIGN_OR_RETURN(settings.dav_tokens, oauth::TokenClient::Make(oauth, &kClock));
  return settings;
}

base::Result<AccountServers> ReadAccountServers(const NodeConfig& config) {
  AccountServers servers{.directories = config.directories};
  ASSIGN_OR_RETURN(servers.migration, ReadMigrationSettings(config));
  for (directory::Settings& settings : servers.directories) {
    if (settings.password_file.empty()) continue;
    base::Result<std::string> password = ReadPasswordFile(settings.password_file);
    if (!password) return std::move(password).error().In("directory " + settings.url);
    settings.password = *std::move(password);
  }
  if (config.oidc_issuer.empty()) return servers;
  oidc::Settings provider{.rules = {.issuer = config.oidc_issuer,
                                    .audiences = config.oidc_audiences,
                                    .user_claim = config.oidc_user_claim,
                                    .scope = config.oidc_scope,
                                    .clients = config.oidc_allowed_clients,
                                    .hosted_domains = config.oidc_hosted_domains,
                                    .trusts_unverified_email = config.oidc_trust_unverified_email},
                          .ca_file = config.oidc_ca_file,
                          .client_id = config.oidc_client_id,
                          .tokeninfo_url = config.oidc_tokeninfo_url,
                          .login_client_id = config.console_oidc_client_id,
                          .login_user_claim = config.console_oidc_user_claim.empty() ? config.oidc_user_claim
                                                                                     : config.console_oidc_user_claim};
  ASSIGN_OR_RETURN(provider.client_secret, ReadClientSecret("oidc.client_secret_file", config.oidc_client_secret_file));
  ASSIGN_OR_RETURN(provider.login_client_secret,
                   ReadClientSecret("console.oidc_client_secret_file", config.console_oidc_client_secret_file));
  servers.provider = std::move(provider);
  return servers;
}

std::vector<routing::Problem> TryDirectories(const NodeConfig& config) {
  std::vector<routing::Problem> problems;
  for (const directory::Settings& settings : ReadAccountServers(config).value_or(AccountServers()).directories) {
    for (const std::string& url : settings.Urls()) {
      const base::Result<> tried = TryDirectory(settings, url);
      if (!tried) problems.push_back({"directory", 0, url + ": " + tried.error().message()});
    }
  }
  return problems;
}

std::vector<routing::Problem> TryProvider(const NodeConfig& config) {
  const std::optional<oidc::Settings> settings = ReadAccountServers(config).value_or(AccountServers()).provider;
  if (!settings) return {};
  async::Shard shard("check");
  const base::SystemClock clock;
  oidc::Provider provider(shard.executor(), *settings, &clock);
  const base::Result<> tried = async::RunToEnd(&shard, provider.Try());
  if (tried) return {};
  return {{"oidc.issuer", 0, tried.error().message()}};
}

std::vector<routing::Problem> ProviderWarnings(const NodeConfig& config) {
  std::vector<routing::Problem> warnings;
  const bool is_narrowed = !config.oidc_allowed_clients.empty() || !config.oidc_scope.empty();
  for (const std::string& audience : config.oidc_audiences) {
    // The defaults of Keycloak and of Okta's two kinds of authorization servers.
    if (is_narrowed || (audience != "account" && audience != "api://default" && audience != config.oidc_issuer))
      continue;
    warnings.push_back({"oidc.audiences", 0,
                        "the tokens of all applications at the provider have the audience " + audience +
                            ", so each of them can open its users' mail; set oidc.allowed_clients"});
  }
  if (config.oidc_issuer == "https://accounts.google.com" && config.oidc_hosted_domains.empty()) {
    warnings.push_back({"oidc.hosted_domains", 0,
                        "is empty, so a private Google account that once had one of your addresses can log in"});
  }
  return warnings;
}

// Only warnings, because mail is served without the old server.
std::vector<routing::Problem> MigrationWarnings(const NodeConfig& config) {
  const base::Result<migration::Settings> settings = ReadMigrationSettings(config);
  if (!settings) return {};
  // Google issues a token only for a user who exists there.
  const std::string domain = config.domains.empty() ? config.hostname : config.domains.front();
  const std::string login = config.postmaster.empty() ? "postmaster@" + domain : config.postmaster;
  std::vector<routing::Problem> warnings;
  for (std::string& text : migration::TryOldServer(*settings, login))
    warnings.push_back({"migration.server", 0, std::move(text)});
  return warnings;
}

admin::api::ApiSettings ApiSettingsOf(const NodeConfig& config) {
  return {.is_on = config.api_enabled,
          .requests_per_second = static_cast<std::uint32_t>(config.api_requests_per_second),
          .has_console = ServesConsole(config),
          .has_webmail = ServesWebmail(config),
          .has_dav = ServesDav(config),
          .console_idle_timeout = config.console_idle_timeout,
          .keeps_okta_passwords = config.api_okta_password_sync};
}

}  // namespace node
