#include "accounts/account_state.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <span>
#include <string_view>

namespace accounts {
namespace {

using enum Outcome;

constexpr Cell kEnds = Handled(kEnded);
constexpr Cell kSuspends = Handled(kSuspended);
constexpr Cell kNames = Handled(kNamed);
// For state that no user can change, or that does nothing by itself.
constexpr TakeoverCells kUntouched{kKept, kKept, kKept, kKept};

// clang-format off
constexpr StateRow kStateRows[] = {
    // ---- What can refuse an event ----
    {.name = "last administrator", .lock = kRefuses, .demotion = kRefuses, .removal = kRefuses, .erasure = kRefuses,
     .restore = kLost, .takeover = {kKept, kRefused, kRefused, kKept},
     .note = "Only the API and the console refuse. A command warns."},
    {.name = "directory user", .removal = kRefuses, .erasure = kRefuses, .restore = kKept, .takeover = kUntouched,
     .note = "Refused while the directory has the user, because it would create the account again."},
    {.name = "legal hold", .records = {"hold/", "hold-origins/"}, .undelete = Handled(kKept), .purge = kRefuses,
     .erasure = kRefuses, .restore = kLost, .takeover = kUntouched,
     .note = "A hold on the account or on its domain, which also covers it in another domain."},

    // ---- The tombstone. It comes before all that a purge removes. ----
    {.name = "tombstone", .records = {"tombstone/"}, .purge = Handled(kKept), .erasure = kRemoved, .restore = kKept,
     .takeover = kUntouched,
     .note = "A purge records what is still in force, for a restore. An erasure leaves only that the id was erased."},

    // ---- Access. It comes first, so that it ends even if a later handler takes long. ----
    {.name = "sessions", .lock = Handled(kEnded), .new_password = Handled(kEnded), .demotion = Handled(kEnded),
     .rename = Handled(kEnded), .removal = Handled(kEnded), .restore = kLost, .takeover = {kEnds, kEnds, kEnds, kEnds},
     .note = "IMAP, JMAP, DAV, POP3, SMTP and ManageSieve, including those that it has open as another user."},
    {.name = "console logins", .lock = Handled(kEnded), .new_password = kEnded, .removal = Handled(kEnded),
     .undelete = Handled(kEnded), .restore = kLost, .takeover = {kEnds, kEnds, kEnds, kEnds},
     .note = "Also those to the API. They have its current role."},
    {.name = "tokens created", .records = {"token-owners/"}, .lock = Handled(kEnded), .demotion = Handled(kEnded),
     .removal = Handled(kEnded), .restore = kLost, .takeover = {kEnds, kEnds, kEnds, kKept},
     .note = "For the site or for other accounts, and those that these tokens have created."},
    {.name = "password", .lock = kSuspended, .new_password = kEnded, .removal = kSuspended, .undelete = kRestored,
     .restore = kUnlessRevoked, .takeover = {kEnded, kSuspended, kEnded, kKept}, .note = "With the lock."},
    {.name = "app passwords", .records = {"secret/app-passwords"}, .lock = kSuspended, .new_password = Handled(kEnded),
     .removal = kSuspended, .undelete = kRestored, .restore = kLost, .takeover = {kEnds, kEnds, kEnds, kNames},
     .note = "After a restore, mail clients need new ones."},
    {.name = "tokens", .records = {"secret/api-tokens/"}, .lock = kSuspended,
     .new_password = Handled(kEnded), .removal = kSuspended, .undelete = kRestored, .restore = kLost,
     .takeover = {kEnds, kEnds, kEnds, kNames}, .note = "Tokens that act as the account."},
    {.name = "calendar feeds", .records = {"secret/calendar-feeds/"}, .lock = kSuspended, .new_password = Handled(kEnded),
     .removal = kSuspended, .undelete = kRestored, .restore = kLost, .takeover = {kEnds, kEnds, kEnds, kKept},
     .note = "Each works only while the account may read the calendar."},
    {.name = "push subscriptions", .records = {"secret/push-subscriptions"}, .lock = Handled(kEnded),
     .new_password = kEnded, .removal = Handled(kEnded), .restore = kLost, .takeover = {kEnded, kEnded, kEnded, kEnded},
     .note = "Those of JMAP clients. Each ends with the password, token or console login that created it."},
    {.name = "second factor", .records = {"secret/second-factor"}, .restore = kUnlessRevoked,
     .takeover = {kEnds, kKept, kKept, kEnded}},
    {.name = "enrolment period", .records = {"enrolment/"}, .purge = Handled(kRemoved), .takeover = kUntouched,
     .note = "When its time for adding a required second factor began."},
    {.name = "password links", .records = {"secret/password-links/"}, .lock = Handled(kEnded),
     .new_password = Handled(kEnded), .removal = Handled(kEnded), .restore = kLost,
     .takeover = {kEnded, kEnded, kEnded, kKept}, .note = "Its invitation and its reset link."},
    {.name = "invitations made", .records = {"grant-generation"}, .lock = kSuspended, .demotion = kSuspended,
     .removal = kSuspended, .undelete = kRestored, .purge = kEnded, .erasure = kEnded, .restore = kLost,
     .takeover = {kEnds, kEnds, kEnds, kKept}, .note = "Also recovery addresses set for others."},
    {.name = "recovery address", .records = {"recovery-address"}, .restore = kLost,
     .takeover = {kEnds, kEnds, kEnds, kKept}, .note = "A backup cannot know whether it was removed later."},
    {.name = "app password rule", .records = {"app-passwords-only/"}, .purge = Handled(kRemoved),
     .takeover = {kNames, kKept, kKept, kEnded},
     .note = "Mail clients need an app password. It ends with the last second factor."},
    {.name = "own policy", .records = {"account-policy/", "policy-texts/"}, .purge = Handled(kRemoved),
     .takeover = kUntouched, .note = "Its protocols, sending limit and other exceptions from the domain's policy."},
    {.name = "role", .records = {"role/"}, .lock = kSuspended, .demotion = kEnded, .removal = Handled(kDetached),
     .undelete = Handled(kRestored), .restore = Handled(kUnlessRevoked), .takeover = {kNames, kEnds, kEnds, kKept}},
    {.name = "search right", .records = {"search-right/"}, .lock = Handled(kEnded), .demotion = Handled(kEnded),
     .removal = Handled(kEnded), .restore = kLost, .takeover = {kKept, kEnded, kSuspended, kKept},
     .note = "The right to search across mailboxes."},

    // ---- Addresses and rights ----
    {.name = "address", .records = {"placement/", "move/", "removed/", "uid-validities/", "erasure/"},
     .rename = kFollows, .removal = kDetached, .undelete = kRestored, .takeover = kUntouched,
     .note = "A removal frees it at once."},
    {.name = "directory id", .records = {"directory-id", "bound/", "doubt/"}, .rename = Handled(kKept),
     .removal = Handled(kKept), .undelete = Handled(kFollows), .purge = Handled(kRemoved), .takeover = kUntouched,
     .note = "An undelete binds it to the user that the directory has at its address."},
    {.name = "id suffix", .records = {"id-suffix"}, .restore = kLost, .takeover = kUntouched,
     .note = "A part of the SCIM id of an account that was created after a full restore."},
    {.name = "aliases and lists", .records = {"alias/", "list/"}, .rename = Handled(kFollows),
     .removal = Handled(kDetached), .undelete = Handled(kRestored), .erasure = Handled(kRemoved),
     .restore = Handled(kUnlessRevoked), .takeover = {kKept, kEnds, kKept, kKept},
     .note = "As a target, member, owner or sender, and its former addresses. Alias files are never changed."},
    {.name = "calendar rights held", .records = {"collection-settings/"}, .lock = kSuspended, .rename = kFollows,
     .removal = kDetached, .undelete = kRestored, .restore = kUnlessRevoked, .takeover = {kKept, kEnds, kKept, kKept},
     .note = "On the calendars and address books of others, with its own names and colours for them."},
    {.name = "calendar rights given", .rename = kFollows, .removal = kDetached, .undelete = kRestored,
     .restore = kUnlessRevoked, .takeover = {kEnds, kNames, kNames, kKept}},
    {.name = "calendar privacy", .records = {"collections-were-personal"}, .takeover = {kKept, kKept, Handled(kKept), kKept},
     .note = "If a person with calendars becomes a team, its members get none without a grant."},
    {.name = "rights held", .records = {"shared/"}, .lock = kSuspended, .rename = Handled(kFollows),
     .removal = Handled(kDetached), .undelete = Handled(kRestored), .purge = Handled(kRemoved), .restore = Handled(kUnlessRevoked),
     .takeover = {kNames, kEnds, kKept, kKept}, .note = "Its teams, and the folders of others."},
    {.name = "rights given", .records = {"acl", "open-accounts/"}, .rename = Handled(kFollows), .removal = Handled(kDetached),
     .undelete = Handled(kRestored), .restore = Handled(kUnlessRevoked), .takeover = {kEnds, kNames, kNames, kKept},
     .note = "Those of others on its folders, and a team's members. Those of `anyone` end when it leaves its domain."},
    {.name = "group rights", .records = {"group-rights/"}, .rename = Handled(kFollows), .removal = Handled(kDetached),
     .undelete = Handled(kRestored), .restore = Handled(kUnlessRevoked), .takeover = kUntouched,
     .note = "Those of groups on it, and its own through a group."},
    {.name = "send-as rights", .records = {"send-as/"}, .removal = kSuspended, .undelete = kRestored,
     .purge = Handled(kRemoved), .restore = Handled(kUnlessRevoked), .takeover = {kKept, kEnded, kKept, kKept},
     .note = "Held and given."},
    {.name = "shared changes", .purge = kKept, .erasure = kKept, .restore = kKept,
     .takeover = {kNames, kKept, kKept, kKept},
     .note = "In lists, teams and other accounts. Securing removes the outside members that it has added to lists."},
    {.name = "use as an archive", .removal = kRefuses, .erasure = kRefuses, .restore = kKept, .takeover = kUntouched,
     .note = "Only the API and the console refuse. A command warns, and `status` becomes critical."},
    {.name = "sent copies received", .rename = kFollows, .removal = Handled(kSuspended), .undelete = kRestored,
     .takeover = kUntouched, .note = "Those of accounts whose policy names it as `sent-copy`. A removal warns."},
    {.name = "archive setting", .records = {"archive"}, .rename = Handled(kFollows), .takeover = kUntouched,
     .note = "A domain's `--archive`, and the mark that leaves the account to the role `admin`."},
    {.name = "archive shards", .records = {"archive-shards/"}, .rename = Handled(kFollows),
     .removal = Handled(kSuspended), .undelete = Handled(kRestored), .purge = Handled(kRemoved), .restore = kFollows,
     .takeover = kUntouched, .note = "Those of a spread archive, with their mail."},

    // ---- Mail and settings ----
    {.name = "mail", .records = {"retention/", "imap/metadata/"}, .removal = kSuspended, .undelete = kRestored,
     .takeover = kUntouched,
     .note = "With folders, flags and quota. A locked account still gets mail, and a removed one does not."},
    {.name = "calendars and contacts", .records = {"collections/"}, .removal = kSuspended, .undelete = kRestored,
     .takeover = kUntouched, .note = "They count for the quota. A restore adds what is missing, and invites nobody."},
    {.name = "invitations seen", .records = {"calendar/invitations/"}, .takeover = kUntouched,
     .note = "Digests of deleted meetings, and of the outside organizers whose invitations it has taken."},
    {.name = "meetings", .rename = kFollows, .removal = Handled(kKept), .purge = kKept, .erasure = kKept, .restore = kKept,
     .takeover = {kKept, kNamed, kKept, kKept},
     .note = "The attendees' copies of those that it organizes. Offboarding can hand them over or cancel them."},
    {.name = "scheduled mail", .records = {"jmap/submissions/"}, .lock = Handled(kSuspended),
     .removal = Handled(kSuspended), .undelete = kSuspended, .purge = Handled(kRemoved),
     .takeover = {kSuspends, kSuspends, kSuspends, kKept},
     .note = "JMAP mail and invitations, not yet queued. A lock, a removal and a restore hold it until it is released."},
    {.name = "list of held mail", .records = {"held-mail/"}, .purge = Handled(kRemoved), .restore = kFollows,
     .takeover = kUntouched, .note = "The entry by which `posthorn scheduled list` finds it."},
    {.name = "due work", .records = {"due/"}, .takeover = kUntouched,
     .note = "The times of its scheduled and snoozed mail."},
    {.name = "JMAP states", .records = {"jmap/states/"}, .restore = kFollows, .takeover = kUntouched,
     .note = "A cache. Without it, JMAP clients read their identities, submissions and quotas again."},
    {.name = "identities", .records = {"jmap/identities/", "jmap/writes/"}, .restore = kUnlessRevoked,
     .takeover = {kEnds, kSuspended, kSuspended, kKept},
     .note = "Its names, signatures, Reply-To and Bcc in JMAP clients."},
    {.name = "webmail choices", .records = {"webmail/choices"}, .restore = kUnlessRevoked,
     .takeover = {kEnded, kEnded, kEnded, kKept},
     .note = "Only consent to remote images ends."},
    {.name = "snoozes", .records = {"snooze/"}, .takeover = kUntouched,
     .note = "A snoozed Email also returns while the account is locked."},
    {.name = "uploads", .restore = kLost, .takeover = kUntouched,
     .note = "Those of JMAP clients, which expire after a day."},
    {.name = "queued mail", .purge = kKept, .erasure = kKept, .restore = kKept,
     .takeover = {kSuspends, kKept, kKept, kKept},
     .note = "What it has sent is still delivered. Mail for a removed account bounces."},
    {.name = "quarantine", .rename = kFollows, .removal = kSuspended, .undelete = kRestored, .purge = kKept,
     .erasure = Handled(kRemoved), .restore = kLost, .takeover = kUntouched,
     .note = "What a purge leaves is only in `posthorn queue list`."},
    {.name = "withdrawn mail", .records = {"withdrawn-copies/", "withdrawal/", "withdrawn/", "withdrawal-past/"},
     .removal = kSuspended, .undelete = kRestored, .erasure = Handled(kRemoved), .restore = kLost,
     .takeover = kUntouched,
     .note = "An undo finds the account under any address, and never the next owner of an address."},
    {.name = "last handover", .records = {"handover/"}, .purge = kKept, .erasure = kKept, .restore = kFollows,
     .takeover = kUntouched, .note = "When it last got the mail of another account, for withdrawals."},
    {.name = "spam reports", .records = {"spam-reports"}, .restore = kLost, .takeover = kUntouched,
     .note = "Those of its colleagues about its mail of the last three days."},
    {.name = "Sieve scripts", .records = {"sieve/scripts/", "sieve/active", "sieve-seen/"}, .removal = kSuspended,
     .undelete = kRestored, .restore = kUnlessRevoked, .takeover = {kSuspended, kSuspended, kSuspended, kKept},
     .note = "Those of mail clients."},
    {.name = "rules", .records = {"sieve/scripts//console"}, .removal = kSuspended, .undelete = kRestored,
     .restore = kUnlessRevoked, .takeover = {kSuspends, kSuspends, kSuspends, kKept},
     .note = "The console's filing rules, forwarding and out-of-office reply."},
    {.name = "forwarding to the outside", .lock = kSuspended, .removal = kSuspended, .undelete = kRestored,
     .restore = kUnlessRevoked, .takeover = {kEnds, kEnds, kEnds, kKept},
     .note = "By rules, scripts or identities. A lock spares what an administrator has set. A new password warns about it."},
    {.name = "sender lists", .records = {"sender/"}, .rename = Handled(kFollows), .removal = Handled(kDetached),
     .undelete = Handled(kRestored), .purge = Handled(kRemoved), .erasure = Handled(kRemoved),
     .restore = kUnlessRevoked, .takeover = {kEnds, kEnds, kEnds, kKept},
     .note = "Its allowlist and blocklist. Securing only names the latter."},
    {.name = "migration", .records = {"migration/", "migration-collections/", "secret/migration"},
     .new_password = Handled(kEnded),
     .rename = Handled(kFollows), .removal = Handled(kDetached), .undelete = Handled(kRestored), .restore = kLost,
     .takeover = {kEnded, kKept, kEnded, kKept},
     .note = "A new password ends only one that waits for the first login, with a warning."},
    {.name = "profile", .records = {"profile"}, .rename = Handled(kFollows), .undelete = Handled(kFollows),
     .takeover = kUntouched, .note = "Its names, and the record of its former addresses."},
    {.name = "user name", .records = {"user-name/"}, .removal = kSuspended, .undelete = kRestored,
     .purge = Handled(kRemoved), .restore = kFollows, .takeover = kUntouched,
     .note = "Its name at the identity provider."},
    {.name = "colleague name", .records = {"account-name/", "name-count/"}, .rename = Handled(kFollows),
     .removal = Handled(kRemoved), .undelete = Handled(kFollows), .purge = Handled(kRemoved), .restore = kFollows,
     .takeover = kUntouched, .note = "The hash by which the filter knows its name on outside addresses."},
    {.name = "filter data", .records = {"correspondents", "habits", "filter/contacts", "filter/flood",
                                        "filter/saved-addresses", "filter-name/"},
     .rename = Handled(kFollows), .removal = Handled(kDetached), .undelete = Handled(kRestored),
     .purge = Handled(kRemoved), .takeover = kUntouched,
     .note = "Its correspondents, sending habits, own training and subscription floods."},
    {.name = "site values", .records = {"site/"}, .takeover = kUntouched,
     .note = "What `posthorn user values` has stored."},

    // ---- Records of the past ----
    {.name = "activity", .records = {"activity"}, .takeover = kUntouched, .note = "Recent logins and refused mail."},
    {.name = "known clients", .purge = kKept, .restore = kKept, .takeover = kUntouched,
     .note = "Networks that the brute-force throttle trusts. They grant no access."},
    {.name = "history", .records = {"tenure/", "used-address/"}, .rename = kFollows, .purge = kKept, .restore = kLost,
     .takeover = kUntouched, .note = "What `posthorn trace` shows. The next owner of its address sees none of it."},
    {.name = "audit entries", .records = {"audit/"}, .purge = kKept, .erasure = Handled(kRemoved), .restore = kKept,
     .takeover = kUntouched,
     .note = "An erasure removes names, rules and senders from them. Time, actor, action and address stay."},
};
// clang-format on

}  // namespace

Cell StateRow::CellOf(Event event) const {
  const auto& [securing, offboarding, conversion, factor_reset] = takeover;
  const std::array cells{lock,    new_password, demotion, rename,      removal,    undelete,    purge,
                         erasure, restore,      securing, offboarding, conversion, factor_reset};
  return cells.at(static_cast<std::size_t>(event));
}

std::span<const StateRow> AccountStateTable() {
  return kStateRows;
}

const StateRow* FindStateOfRecord(std::string_view name) {
  const auto is_its_kind = [name](std::string_view kind) {
    return kind.ends_with('/') ? name.starts_with(kind) : name == kind;
  };
  const auto* const found = std::ranges::find_if(
      kStateRows, [&is_its_kind](const StateRow& row) { return std::ranges::any_of(row.records, is_its_kind); });
  return found == std::end(kStateRows) ? nullptr : found;
}

}  // namespace accounts
