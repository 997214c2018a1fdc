// The operations on who has an address: users of a directory whose identity is in doubt, and the rename of a domain.
#pragma once

#include "admin/operations/addresses.h"
#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kWaitingAccount{"WaitingAccount", {
    {OneOf("reappeared|id_missing|two_accounts|blocked"), {"reason"}}, {kText, {"since"}},
    {kText, {"detail"}, "The user's other account, or what is in the way"}}, &kAddress};
inline constexpr Shape kWaitingAccounts{"WaitingAccounts", {{List(kWaitingAccount), {"accounts"}}, kNext}};
inline constexpr Shape kPersonDecided{"PersonDecided", {{kTexts, {"warnings"}}}, &kAddress};
inline constexpr Shape kForgottenIds{"ForgottenIds", {{kInteger, {"accounts"}}}, &kDomainName};
inline constexpr Shape kDomainRename{"DomainRename", {{kText, {"to"}}, {OneOf("planned|running|done"), {"state"}},
    {kInteger, {"accounts", "accounts_left"}},
    {Optional(kInteger), {"aliases", "lists", "roles", "tokens"}, "Of a preview"},
    {kTexts, {"obstacles"}, "What has to be changed before it can begin or go on"},
    {kBool, {"has_key"}, "The new name has a DKIM key"},
    {kTexts, {"configuration_keys"}, "Those that name the old domain"}}, &kDomainName};

struct UserWaiting : Page {
  static constexpr Declaration kDeclaration{"user.waiting", kReads,
      "List the addresses whose mail and logins wait until you say whose they are", &kWaitingAccounts,
      {{"GET", "/waiting-accounts", kHelpDesk}}};
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct UserSamePerson : OfAccount {
  static constexpr Declaration kDeclaration{"user.same_person", kChanges,
      "Say that the user at an address is the one who had it before, and so keeps the account", &kPersonDecided,
      {{"POST", "/accounts/{address}/same-person", kAdmin}}};
};

struct UserNewPerson : OfAccount {
  static constexpr Declaration kDeclaration{"user.new_person", kChanges,
      "Say that the user at an address is a newcomer; the old account is set aside with its mail", &kPersonDecided,
      {{"POST", "/accounts/{address}/new-person", kDomainAdmin}}};
};

struct DirectorySettle : OfAccount {
  static constexpr Declaration kDeclaration{"directory.settle", kChanges,
      "Make the accounts follow the user that a directory has at an address", nullptr};
};

struct DomainForgetIds : OfDomain {
  static constexpr Declaration kDeclaration{"domain.forget_ids", kChanges,
      "Forget the directory ids of a domain's accounts, before its directory is rebuilt", &kForgottenIds,
      {{"DELETE", "/domains/{domain}/directory-ids", kAdmin}}, {"{domain}"}};
};

struct DomainRename : OfDomain {
  static constexpr Declaration kDeclaration{"domain.rename", kChanges,
      "Give a domain another name; the old one keeps working for mail and logins", &kDomainRename,
      {{"POST", "/domains/{domain}/rename", kAdmin}}, {"{domain} {to}"}};
  std::string to = Text({"to", "Its new name", "NEW_DOMAIN"});
  bool dry_run = DryRun({"dry_run", "Only show what would change", "--dry-run"});
};

struct DomainRenameShow : OfDomain {
  static constexpr Declaration kDeclaration{"domain.show_rename", kReads,
      "Show how far the rename of a domain has come, by its old name", &kDomainRename,
      {{"GET", "/domains/{domain}/rename", kAdmin}}};
};

}  // namespace admin::op
