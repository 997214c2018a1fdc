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
    {"PUT", "/accounts/{address}/role", "role.set", kAdmin, kSite, "Set an account's role", "Role"},
    {"GET", "/roles", "role.list", kAdmin, kSite, "List the accounts that have a role", "Roles"},

    {"GET", "/teams", "team.list", kHelpDesk, kListing, "List team mailboxes", "Teams"},
    {"POST", "/teams", "team.add", kDomainAdmin, kAddress, "Create a team mailbox", "Address"},
    {"GET", "/accounts/{address}/acl", "acl.list", kHelpDesk, kAddress, "List the rights on folders", "Acl", kOrOwn},
    {"PUT", "/accounts/{address}/acl/{user}", "acl.grant", kDomainAdmin, kAddress, "Give a user rights", "Grant"},
    {"DELETE", "/accounts/{address}/acl/{user}", "acl.revoke", kDomainAdmin, kAddress, "Take them away", "Grant"},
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
    {"POST", "/quarantine/{id}/release", "quarantine.release", kHelpDesk, kAddress,
     "Release a mail to one account", "Id", kOrOwn},
    {"GET", "/trace", "trace.find", kHelpDesk, kTrace, "Find out what has become of mail", "Trace", kOrOwn},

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
    {"GET", "/audit", "audit.list", kAdmin, kSite, "Read the audit log, the newest first", "Audit"},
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
                "days", "quota_bytes", "quota_mails", "quota_bytes_max", "accounts_max", "aliases_max"})) {
    return ArgumentType::kInteger;
  }
  if (is_among({"no_password", "keep_sessions", "keep_app_passwords", "dry_run", "deprovisioned", "convert", "ed25519",
                "now", "replace", "members_only", "all", "whole_mail", "begin_empty", "removed"})) {
    return ArgumentType::kBoolean;
  }
  if (is_among({"domains", "targets", "members", "senders", "scope"})) return ArgumentType::kStrings;
  return is_among({"accounts", "aliases"}) ? ArgumentType::kObjects : ArgumentType::kString;
}

}  // namespace admin::api
