#include "admin/api/routes.h"

#include <algorithm>
#include <span>
#include <string_view>

namespace admin::api {
namespace {

constexpr accounts::Level kHelpDesk = accounts::Level::kHelpDesk;
constexpr accounts::Level kDomainAdmin = accounts::Level::kDomainAdministrator;
constexpr accounts::Level kAdmin = accounts::Level::kAdministrator;
constexpr bool kOrOwn = true;
using enum Scope;

// clang-format off
constexpr Route kRoutes[] = {
    {"GET", "/accounts", "user.list", kHelpDesk, kListing, "List accounts", "Accounts"},
    {"POST", "/accounts", "user.add", kDomainAdmin, kAddress, "Create an account", "Usage"},
    {"POST", "/account-imports", "user.import", kDomainAdmin, kBatch, "Create up to 1000 accounts", "Imported"},
    {"POST", "/account-files", "user.read_file", kDomainAdmin, kDomain,
     "Read a CSV file or a passwd-file, for an import", "AccountFile"},
    {"GET", "/accounts/{address}", "user.show", kHelpDesk, kAddress, "Show an account", "Person", kOrOwn},
    {"PATCH", "/accounts/{address}", "user.set", kDomainAdmin, kAddress, "Change a person's name", "Person"},
    {"DELETE", "/accounts/{address}", "user.remove", kDomainAdmin, kAddress, "Remove an account", "Ended"},
    {"PUT", "/accounts/{address}/password", "user.passwd", kHelpDesk, kAddress, "Set the password", "Address", kOrOwn},
    {"PUT", "/accounts/{address}/quota", "user.quota", kDomainAdmin, kAddress, "Set the quota", "Usage"},
    {"POST", "/accounts/{address}/lock", "user.lock", kHelpDesk, kAddress, "Lock an account", "Ended"},
    {"POST", "/accounts/{address}/unlock", "user.unlock", kHelpDesk, kAddress, "Unlock an account", "Address"},
    {"POST", "/accounts/{address}/rename", "user.rename", kDomainAdmin, kAddress, "Rename an account", "Ended"},
    {"POST", "/accounts/{address}/handover", "user.handover", kDomainAdmin, kAddress,
     "Copy some of its mail to a colleague; repeat it with \"after\" while there is a \"next\"", "Handover"},
    {"POST", "/accounts/{address}/erase", "user.erase", kDomainAdmin, kAddress, "Begin to erase an account", "Erasure"},
    {"GET", "/erasures", "user.erasures", kDomainAdmin, kListing, "List the erasures that are not done", "Erasures"},
    {"GET", "/accounts/{address}/sessions", "user.sessions", kHelpDesk, kAddress, "List sessions", "Sessions", kOrOwn},
    {"DELETE", "/accounts/{address}/sessions", "user.kick", kHelpDesk, kAddress, "End sessions", "Ended", kOrOwn},
    {"GET", "/accounts/{address}/app-passwords", "app_password.list", kHelpDesk, kAddress,
     "List app passwords", "AppPasswords", kOrOwn},
    {"POST", "/accounts/{address}/app-passwords", "app_password.add", kDomainAdmin, kAddress,
     "Create an app password", "AppPassword", kOrOwn},
    {"DELETE", "/accounts/{address}/app-passwords/{name}", "app_password.revoke", kHelpDesk, kAddress,
     "Revoke an app password", "Name", kOrOwn},
    {"GET", "/accounts/{address}/logins", "user.logins", kHelpDesk, kAddress, "List recent logins", "Logins", kOrOwn},
    {"PUT", "/accounts/{address}/role", "role.set", kAdmin, kSite, "Set an account's role", "Role"},
    {"GET", "/roles", "role.list", kAdmin, kSite, "List the accounts that have a role", "Roles"},

    {"GET", "/accounts/{address}/second-factor", "second_factor.show", kHelpDesk, kAddress,
     "Show the second factors", "SecondFactor", kOrOwn},
    {"PATCH", "/accounts/{address}/second-factor", "second_factor.set", kAdmin, kAddress,
     "Let mail clients log in with app passwords only, or not", "Address", kOrOwn},
    {"POST", "/accounts/{address}/second-factor/totp", "second_factor.begin_totp", kAdmin, kAddress,
     "Create a secret for an authenticator app", "NewFactor", kOrOwn},
    {"PUT", "/accounts/{address}/second-factor/totp", "second_factor.confirm_totp", kAdmin, kAddress,
     "Confirm that secret with a code", "NewFactor", kOrOwn},
    {"POST", "/accounts/{address}/second-factor/passkeys", "second_factor.add_passkey", kAdmin, kAddress,
     "Add a passkey", "NewFactor", kOrOwn},
    {"POST", "/accounts/{address}/second-factor/recovery-codes", "second_factor.renew_codes", kAdmin, kAddress,
     "Replace the recovery codes", "NewFactor", kOrOwn},
    {"POST", "/accounts/{address}/second-factor/remove", "second_factor.remove", kAdmin, kAddress,
     "Remove a passkey by its name, or else the authenticator app", "Address", kOrOwn},
    {"POST", "/accounts/{address}/second-factor/reset", "second_factor.reset", kHelpDesk, kAddress,
     "Remove all second factors", "Address", kOrOwn},

    {"GET", "/accounts/{address}/mail", "mail.find", kHelpDesk, kAddress,
     "Find mail by sender or subject, wherever it is", "FoundMails", kOrOwn},
    {"POST", "/accounts/{address}/mail/move-to-inbox", "mail.move_to_inbox", kHelpDesk, kAddress,
     "Move a mail to the INBOX", "Address", kOrOwn},
    {"GET", "/accounts/{address}/folders", "mailbox.list", kHelpDesk, kAddress, "List folders", "Folders", kOrOwn},
    {"GET", "/accounts/{address}/deleted", "undelete.list", kHelpDesk, kAddress,
     "List deleted mail and folders", "Deleted", kOrOwn},
    {"POST", "/accounts/{address}/undelete", "undelete.mail", kHelpDesk, kAddress,
     "Undelete mail", "Undeleted", kOrOwn},
    {"POST", "/accounts/{address}/undelete-folder", "undelete.folder", kHelpDesk, kAddress,
     "Undelete a folder", "Undeleted", kOrOwn},
    {"GET", "/accounts/{address}/rules", "rules.show", kHelpDesk, kAddress,
     "Show out-of-office reply, forwarding and filing rules", "Rules", kOrOwn},
    {"PATCH", "/accounts/{address}/rules", "rules.set", kDomainAdmin, kAddress, "Change them", "Rules", kOrOwn},
    {"GET", "/accounts/{address}/senders", "senders.list", kHelpDesk, kAddress,
     "List allowed and blocked senders", "Senders", kOrOwn},
    {"PUT", "/accounts/{address}/senders", "senders.put", kHelpDesk, kAddress,
     "Allow or block a sender", "Sender", kOrOwn},
    {"DELETE", "/accounts/{address}/senders", "senders.remove", kHelpDesk, kAddress,
     "Take a sender off that list", "Sender", kOrOwn},
    {"GET", "/accounts/{address}/client-settings", "client_settings.show", kHelpDesk, kAddress,
     "Show the settings for mail clients", "ClientSettings", kOrOwn},

    {"GET", "/teams", "team.list", kHelpDesk, kListing, "List team mailboxes", "Teams"},
    {"POST", "/teams", "team.add", kDomainAdmin, kAddress, "Create a team mailbox", "Address"},
    {"GET", "/accounts/{address}/acl", "acl.list", kHelpDesk, kAddress, "List the rights on folders", "Acl", kOrOwn},
    {"PUT", "/accounts/{address}/acl/{user}", "acl.grant", kDomainAdmin, kAddress,
     "Give a user rights", "Grant", kOrOwn},
    {"DELETE", "/accounts/{address}/acl/{user}", "acl.revoke", kDomainAdmin, kAddress,
     "Take them away", "Grant", kOrOwn},
    {"PUT", "/accounts/{address}/group-acl/{group}", "acl.grant_group", kDomainAdmin, kAddress,
     "Give a group rights", "GroupGrant"},
    {"DELETE", "/accounts/{address}/group-acl/{group}", "acl.revoke_group", kDomainAdmin, kAddress,
     "Take a group's rights away", "GroupGrant"},

    {"GET", "/migrations", "migrate.status", kHelpDesk, kListing, "List the accounts that move in", "Migrations"},
    {"POST", "/migrations", "migrate.add", kDomainAdmin, kAddress, "Let an account move in", "Migration"},
    {"POST", "/migrations/{address}/finish", "migrate.finish", kDomainAdmin, kAddress, "End a move", "Migration"},

    {"GET", "/domains", "domain.list", kHelpDesk, kListing, "List domains", "Domains"},
    {"POST", "/domains", "domain.add", kAdmin, kSite, "Add a domain", "Domain"},
    {"GET", "/domains/{domain}", "domain.show", kHelpDesk, kDomain, "Show a domain", "Domain"},
    {"PATCH", "/domains/{domain}", "domain.set", kAdmin, kSite, "Set its defaults, limits and archive", "Domain"},
    {"DELETE", "/domains/{domain}", "domain.remove", kAdmin, kSite, "Remove a domain", "DomainName"},
    {"GET", "/domains/{domain}/dns", "domain.check", kHelpDesk, kDomain, "Check a domain's DNS records", "DnsCheck"},
    {"GET", "/domains/{domain}/reports", "reports.show", kHelpDesk, kDomain,
     "Sum up the DMARC and TLS reports about a domain", "Reports"},
    {"GET", "/keys", "dkim.list", kAdmin, kSite, "List all DKIM keys", "Keys"},
    {"GET", "/domains/{domain}/keys", "dkim.list", kDomainAdmin, kDomain, "List a domain's DKIM keys", "Keys"},
    {"POST", "/domains/{domain}/keys", "dkim.add", kDomainAdmin, kDomain, "Create or import a DKIM key", "Keys"},
    {"POST", "/domains/{domain}/keys/roll", "dkim.roll", kDomainAdmin, kDomain, "Rotate the DKIM keys", "Keys"},
    {"POST", "/domains/{domain}/keys/check", "dkim.check", kDomainAdmin, kDomain, "Check their DNS records", "Keys"},
    {"DELETE", "/domains/{domain}/keys/{selector}", "dkim.remove", kDomainAdmin, kDomain,
     "Remove a DKIM key", "DomainName"},

    {"GET", "/aliases", "alias.list", kHelpDesk, kListing, "List aliases", "Aliases"},
    {"POST", "/aliases", "alias.add", kDomainAdmin, kAddress, "Create an alias, or add targets", "Alias"},
    {"POST", "/alias-imports", "alias.import", kDomainAdmin, kBatch, "Set up to 1000 aliases", "Imported"},
    {"GET", "/aliases/{address}", "alias.show", kHelpDesk, kAddress, "Show an alias", "Alias"},
    {"DELETE", "/aliases/{address}", "alias.remove", kDomainAdmin, kAddress, "Remove an alias, or targets", "Alias"},
    {"GET", "/lists", "list.list", kHelpDesk, kListing, "List mailing lists", "Lists"},
    {"POST", "/lists", "list.add", kDomainAdmin, kAddress, "Create or change a list, or add members", "List"},
    {"GET", "/lists/{address}", "list.show", kHelpDesk, kAddress, "Show a list", "List"},
    {"DELETE", "/lists/{address}", "list.remove", kDomainAdmin, kAddress, "Remove a list, or members", "List"},

    {"GET", "/quarantine", "quarantine.list", kHelpDesk, kListing, "List quarantined mail", "Quarantine", kOrOwn},
    {"GET", "/quarantine/{id}", "quarantine.show", kAdmin, kAddress,
     "Show a quarantined mail as text", "Preview", kOrOwn},
    {"POST", "/quarantine/{id}/release", "quarantine.release", kHelpDesk, kAddress,
     "Release a mail to one account", "Id", kOrOwn},
    {"GET", "/trace", "trace.find", kHelpDesk, kTrace, "Find out what has become of mail", "Trace", kOrOwn},
    {"GET", "/trace/queued", "trace.queued", kHelpDesk, kTrace,
     "Trace the queued mail of an address or a domain", "Trace", kOrOwn},
    {"GET", "/statistics/day", "statistics.day", kHelpDesk, kListing, "Count the mail of the last 24 hours", "Day"},
    {"GET", "/statistics/reasons", "statistics.reasons", kHelpDesk, kListing,
     "Count the filter's reasons, and the users' corrections", "Reasons"},
    {"GET", "/senders", "senders.list", kAdmin, kSite, "List allowed and blocked senders", "Senders"},
    {"PUT", "/senders", "senders.put", kAdmin, kSite, "Allow or block a sender for all", "Sender"},
    {"DELETE", "/senders", "senders.remove", kAdmin, kSite, "Take a sender off that list", "Sender"},

    {"GET", "/queue", "queue.list", kAdmin, kSite, "List queued mail", "Queue"},
    {"GET", "/queue-summary", "queue.tally", kAdmin, kSite, "Count queued mail", "QueueSummary"},
    {"GET", "/queue/{id}", "queue.show", kAdmin, kSite, "Show a queued mail", "QueuedMail"},
    {"GET", "/queue/{id}/content", "queue.cat", kAdmin, kSite, "Read 256 KiB of a queued mail", "Content"},
    {"POST", "/queue/hold", "queue.hold", kAdmin, kSite, "Hold mail, by its id or by criteria", "QueueChange"},
    {"POST", "/queue/release", "queue.release", kAdmin, kSite, "Release held mail", "QueueChange"},
    {"POST", "/queue/requeue", "queue.requeue", kAdmin, kSite, "Try waiting mail now", "QueueChange"},
    {"POST", "/queue/remove", "queue.remove", kAdmin, kSite, "Remove mail from the queue", "QueueChange"},

    {"GET", "/status", "status", kAdmin, kSite, "Show this node's status", "Object"},
    {"POST", "/reload", "reload", kAdmin, kSite, "Reload this node's configuration", "Reloaded"},
    {"GET", "/cluster", "cluster.status", kAdmin, kSite, "Show the cluster's nodes", "Object"},
    {"GET", "/cluster/map", "cluster.map", kAdmin, kSite, "Show where the partitions are", "Object"},
    {"GET", "/cluster/plan", "cluster.plan", kAdmin, kSite, "Show which replicas will move", "Object"},
    {"GET", "/cluster/config", "cluster.config", kAdmin, kSite, "Show the shared configuration", "Object"},
    {"POST", "/cluster/token", "cluster.token", kAdmin, kSite, "Create a token with which a node joins", "Object"},
    {"POST", "/cluster/share", "cluster.share", kAdmin, kSite, "Share this node's configuration", "Object"},
    {"POST", "/cluster/force", "cluster.force", kAdmin, kSite, "Go on without nodes that are lost", "Object"},
    {"POST", "/cluster/nodes/{node}/drain", "cluster.drain", kAdmin, kSite, "Drain a node", "Object"},
    {"POST", "/cluster/nodes/{node}/undrain", "cluster.undrain", kAdmin, kSite, "Stop draining a node", "Object"},
    {"PUT", "/cluster/nodes/{node}/weight", "cluster.weight", kAdmin, kSite, "Set a node's weight", "Object"},
    {"DELETE", "/cluster/nodes/{node}", "cluster.remove", kAdmin, kSite, "Remove a node", "Object"},

    {"GET", "/tokens", "token.list", kAdmin, kSite, "List API tokens", "Tokens"},
    {"POST", "/tokens", "token.add", kAdmin, kSite, "Create an API token", "Token"},
    {"DELETE", "/tokens/{name}", "token.revoke", kAdmin, kSite, "Revoke an API token", "Name"},
    {"GET", "/audit", "audit.list", kDomainAdmin, kListing, "Read the audit log, the newest first", "Audit"},
};
// clang-format on

}  // namespace

std::span<const Route> Routes() {
  return kRoutes;
}

ArgumentType TypeOfArgument(std::string_view name) {
  const auto is_among = [name](std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, name) > 0;
  };
  if (is_among({"limit", "offset", "since", "until", "older_than_seconds", "newer_than_seconds", "node", "weight",
                "days", "quota_bytes", "quota_mails", "quota_bytes_max", "accounts_max", "aliases_max", "uid"})) {
    return ArgumentType::kInteger;
  }
  if (is_among({"no_password",
                "keep_sessions",
                "keep_app_passwords",
                "dry_run",
                "deprovisioned",
                "convert",
                "ed25519",
                "now",
                "replace",
                "members_only",
                "all",
                "whole_mail",
                "begin_empty",
                "removed",
                "expunged",
                "only_folders",
                "site_only",
                "subjects",
                "app_passwords_only",
                "include_own_script"})) {
    return ArgumentType::kBoolean;
  }
  if (is_among({"domains", "targets", "members", "senders", "scope"})) return ArgumentType::kStrings;
  if (name == "ids") return ArgumentType::kIntegers;
  if (is_among({"vacation", "forward"})) return ArgumentType::kObject;
  return is_among({"accounts", "aliases", "rules"}) ? ArgumentType::kObjects : ArgumentType::kString;
}

}  // namespace admin::api
