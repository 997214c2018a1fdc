// The operation that shows all that belongs to a person, and all that the person can reach.
#pragma once

#include "admin/operations/access.h"
#include "admin/operations/calendars/collections.h"
#include "admin/operations/mail.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kReachedFolder{"ReachedFolder", {{kText, {"owner", "rights"}}, {kBool, {"team"}},
    {Optional(kText), {"folder"}, "Absent: all"}, {Optional(kTexts), {"groups"}, "These rights come from them"}}};
inline constexpr Shape kOverview{"Overview", {{kRoleName, {"role"}}, {kTexts, {"domains"}},
    {kBool, {"locked", "second_factor"}}, {ForManagers(kTexts), {"aliases"}, "They lead only to this account"},
    {ForManagers(kTexts), {"shared_aliases"}, "They lead to others too"},
    {ForManagers(kTexts), {"configured_aliases"}, "They are in files"}, {ForManagers(kTexts), {"lists"}},
    {ForManagersAndUser(List(kReachedFolder), "owner"), {"reaches"}, "Its rights on teams and on the folders of others"},
    {List(kGrant), {"grants"}, "The rights of others on its folders"}, {List(kGroupGrant), {"groups"}},
    {ForManagersAndUser(kTexts), {"send_as"}, "The accounts that it may send as; for a team that is the right p"},
    {kTexts, {"sent_as_by"}, "The accounts that may send as it"}, {List(kForwardTarget), {"forwarding"}},
    {Optional(kBool), {"search_right"}, "It may search across mailboxes"},
    kIsOffboarded, {ForManagersAndUser(Optional(kTexts)), {"owned_lists"}, "It runs them"},
    {List(kAppPassword), {"app_passwords"}}, {List(kFeed), {"feeds"}},
    {List(kSession), {"sessions"}, "The first 1000"},
    {kInteger, {"console_logins"}, "Also those to the HTTP API"}, {List(kToken), {"tokens"}, "They act as this account"},
    {List(kToken), {"created_tokens"}}, {kInteger, {"silent_nodes"}, "Their sessions are missing"}}, &kAddress};

struct UserOverview : OfAccount {
  static constexpr Declaration kDeclaration{"user.overview", kReads,
      "Show all that belongs to an account, and all that it can reach", &kOverview,
      {{"GET", "/accounts/{address}/overview", kHelpDesk, kOrOwn}}};
};

}  // namespace admin::op
