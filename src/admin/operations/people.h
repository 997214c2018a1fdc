// The operations of the list of people: searching it, and changing many accounts at once.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kSearchBytesMax = 300;
inline constexpr std::size_t kBulkAccountsMax = 100;
inline constexpr std::string_view kPeopleOrders = "name|address|match|last-login|size|quota-use";

inline constexpr Shape kColleague{"Colleague", {{kText, {"name"}}}, &kAddress};
inline constexpr Shape kColleagues{"Colleagues", {{List(kColleague), {"colleagues"}}}};
inline constexpr Shape kListedPerson{"ListedPerson", {{kBool, {"locked", "team"}}, kIsOffboarded,
    {kInteger, {"mails", "bytes", "percent"}}, {kInteger, {"mails_max", "bytes_max"}, "0: no limit"},
    {Optional(kRoleName), {"role"}, "This and what follows only if the caller may manage the account"},
    {Optional(kBool), {"second_factor"}},
    {Optional(kBool), {"protects_mail"}, "The password alone opens no mail client"},
    {Optional(kText), {"enrol_by"}, "It lacks a required second factor, and its period for that ends or has ended then"},
    {Optional(kText), {"last_login"}, "Absent if none is recorded"}}, &kColleague};
inline constexpr Shape kPeople{"People", {{List(kListedPerson), {"accounts"}}, {kInteger, {"total"}, "Of all pages"},
    {Optional(kText), {"csv"}, "In place of `accounts`, which is empty then. The first page has the titles"}, kNext}};
inline constexpr Shape kInvitee{"Invitee", {{Optional(kText), {"to"}, "A recovery address"}}, &kAddress};
inline constexpr Shape kBulkError{"BulkError", {{kText, {"error"}}}, &kAddress};
inline constexpr Shape kBulkChange{"BulkChange", {{kInteger, {"changed"}},
    {kInteger, {"skipped"}, "Leavers, and accounts that `only_raise` or `only_new` has left as they are"},
    kSkippedLeavers, {List(kBulkError), {"errors"}}, {kTexts, {"warnings"}}}};

struct UserSearch : Page {
  static constexpr Declaration kDeclaration{"user.search", kReads,
      "Search accounts by name, role, second factor and last login", &kPeople, {{"GET", "/people", kHelpDesk}}};
  std::string text = OptionalText({"text", "Only those whose address contains this", "[TEXT]"});
  std::vector<std::string> domains = Domains(kDomainsOption);
  std::string search = OptionalText({"search", "Only those whose name or address has these words, whatever the accents",
      "--search WORDS"}, kSearchBytesMax);
  std::string role = Word({"role", "Only those with this role", "--role ROLE"}, kRoleName.choices);
  bool locked = Flag({"locked", "Only locked ones", "--locked"});
  bool offboarded = Flag({"offboarded", "Only leavers", "--offboarded"});
  bool no_second_factor = Flag({"no_second_factor", "Only those without a second factor", "--no-second-factor"});
  bool never_logged_in = Flag({"never_logged_in", "Only those of which no login is recorded", "--never-logged-in"});
  std::uint64_t inactive_days = Number({"inactive_days", "Only those without a login for so many days",
      "--inactive-days DAYS"}, 3650);
  std::string sort = Word({"sort", "By name (the default), address, match, last-login, size or quota-use",
      "--sort ORDER"}, kPeopleOrders);
  bool descending = Flag({"descending", "In the reverse order", "--descending"});
  bool csv = Flag({"csv", "As CSV, for a spreadsheet", "--csv"});
  accounts::Role viewer = CallerRole();
};

struct UserColleagues : OfAccount {
  static constexpr Declaration kDeclaration{"user.colleagues", kReads,
      "Suggest up to ten accounts of the same domain, by name or address", &kColleagues,
      {{"GET", "/accounts/{address}/colleagues", kHelpDesk, kOrOwn}}};
  std::string search = Text({"search", "Words of the name or the address"}, kSearchBytesMax);
};

struct OfAccounts : Request {
  std::vector<Arguments> accounts = Entries("accounts", kBulkAccountsMax, kAddress, ArgumentsOf<OfAccount>);
};

struct UserQuotaMany : OfAccounts {
  static constexpr Declaration kDeclaration{"user.quota_many", kChanges,
      "Change the storage limit of up to 100 accounts", &kBulkChange, {{"POST", "/account-quotas", kDomainAdmin}},
      {"{accounts}"}};
  std::string bytes_max = Limit(Required({"bytes_max", "Bytes, `none`, or `default` for quota.bytes"}));
  bool only_raise = Flag({"only_raise", "Leave accounts whose limit is as high already"});
};

struct UserLockMany : OfAccounts {
  static constexpr Declaration kDeclaration{"user.lock_many", kChanges, "Lock or unlock up to 100 accounts",
      &kBulkChange, {{"POST", "/account-locks", kHelpDesk}}, {"{accounts}"}};
  bool unlock = Flag({"unlock", "Unlock them instead"});
};

}  // namespace admin::op
