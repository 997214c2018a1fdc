// The operations on removed accounts, and the table of account state.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kRemovedAccount{"RemovedAccount", {{kText, {"id", "name", "removed"}},
    {Optional(kText), {"expires"}, "When it is purged; absent if it is kept until somebody purges it"},
    {kBool, {"replaced"}, "Its address has passed to another person"},
    {kBool, {"address_taken"}, "Another account has its address now"}, {kInteger, {"mails", "bytes"}}}, &kAddress};
inline constexpr Shape kRemovedAccounts{"RemovedAccounts", {{List(kRemovedAccount), {"accounts"}},
    {kInteger, {"keep_days"}}, kNext}};
inline constexpr Shape kPurged{"Purged", {{kText, {"id"}}, {Optional(kTexts), {"warnings"}}}, &kAddress};
inline constexpr Shape kReturnedAccount{"ReturnedAccount", {{kText, {"id"}}, {kBool, {"locked"}},
    {kInteger, {"mails"}}, {Optional(kTexts), {"warnings"}}}, &kAddress};
inline constexpr Shape kPurgedEarly{"PurgedEarly", {{kInteger, {"accounts", "mails"}},
    {kBool, {"more"}, "Repeat the call until it is false"}}};
inline constexpr Shape kStateRow{"StateRow", {{kText, {"name", "note"}}, {kTexts, {"records"}},
    {kTexts, {"outcomes"}, "One for each event"}}};
inline constexpr Shape kStateTable{"StateTable", {{kTexts, {"events"}}, {List(kStateRow), {"rows"}}}};

// No account has the address any more, so the handlers check the caller's role themselves, by `domains`.
struct OfRemovedAccount : Request {
  std::string account = Text({"account", "The address that it had, or its id", "ADDRESS"});
  std::vector<std::string> domains = Domains({"domains", "Act only as an administrator of these domains"});
};

struct UserRemoved : Page {
  static constexpr Declaration kDeclaration{"user.removed", kReads, "List the removed accounts that can be undeleted",
      &kRemovedAccounts, {{"GET", "/removed-accounts", kDomainAdmin}}};
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct UserUndelete : OfRemovedAccount {
  static constexpr Declaration kDeclaration{"user.undelete", kChanges,
      "Bring a removed account back, with its mail, role, rights and memberships", &kReturnedAccount,
      {{"POST", "/removed-accounts/{account}/undelete", kDomainAdmin}}, {"{account}"}};
  std::optional<ScopedAddress> to = IfGiven(OptionalAddress({"to", "Give it another address", "--to ADDRESS"}, kPeer));
  bool replace = Flag({"replace", "Remove the account that has the address now; that one can be undeleted in turn",
      "--replace"});
};

struct UserPurge : OfRemovedAccount {
  static constexpr Declaration kDeclaration{"user.purge", kChanges,
      "Delete a removed account and all its mail now, for good", &kPurged,
      {{"DELETE", "/removed-accounts/{account}", kDomainAdmin}}, {"{account}"}};
};

struct UndeletePurge : Request {
  static constexpr Declaration kDeclaration{"undelete.purge", kChanges,
      "Purge deleted mail and removed accounts before their time, except what is held", &kPurgedEarly, {},
      {.text = "{older_than_days}"}};
  std::uint64_t older_than_days = Number(Required({"older_than_days", "Only what was deleted so long ago; 0: all",
      "--older-than DAYS"}), 36'500);
};

struct NodeAccountState : Request {
  static constexpr Declaration kDeclaration{"node.account_state", kReads,
      "Show what each event does to each kind of an account's state", &kStateTable};
};

}  // namespace admin::op
