// The operations on forwarding, out-of-office replies, and the right to send as somebody else.
#pragma once

#include "admin/operations/mail.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kAccountForwarding{"AccountForwarding", {{List(kForwardTarget), {"forwarding"}}}, &kAddress};
inline constexpr Shape kStoppedForwarding{"StoppedForwarding", {{List(kForwardTarget), {"stopped"}},
    {kTexts, {"warnings"}}}, &kAccountForwarding};
inline constexpr Shape kListedForward{"ListedForward", {{kText, {"address"}}}, &kForwardTarget};
inline constexpr Shape kListedForwards{"ListedForwards", {
    {ForManagers(List(kListedForward), "address"), {"forwarding"}}, kNext}};

struct ForwardingList : Request {
  static constexpr Declaration kDeclaration{"forwarding.list", kReads, "List who forwards mail, and where to",
      &kListedForwards, {{"GET", "/forwarding", kHelpDesk}}};
  bool outside = Flag({"outside", "Only forwarding that leaves the site", "--outside"});
  std::vector<std::string> domains = Domains(kDomainsOption);
  std::string after = OptionalText(kAfter);
  std::uint32_t limit = Count({"limit", "It counts all accounts"}, 1000, 1000);
};

struct ForwardingShow : OfAccount {
  static constexpr Declaration kDeclaration{"forwarding.show", kReads,
      "Show all forwarding of an account, wherever it is set", &kAccountForwarding,
      {{"GET", "/accounts/{address}/forwarding", kHelpDesk, kOrOwn}}};
};

struct ForwardingSet : OfAccount {
  static constexpr Declaration kDeclaration{"forwarding.set", kChanges,
      "Forward all mail of an account, also while it is locked", &kAccountForwarding,
      {{"POST", "/accounts/{address}/forwarding", kDomainAdmin}}};
  std::vector<ScopedAddress> to = Addresses(Required({"to", "Up to four addresses, here or elsewhere", "TARGET"}),
      kReceivesMail, 4);
  bool no_copy = Flag({"no_copy", "Keep no copy in the account", "--no-copy"});
};

struct ForwardingStop : OfAccount {
  static constexpr Declaration kDeclaration{"forwarding.stop", kChanges,
      "Stop the forwarding of an account's rules, script, identities and alias", &kStoppedForwarding,
      {{"DELETE", "/accounts/{address}/forwarding", kDomainAdmin}}};
};

struct ForwardingStopRules : OfAccount {
  static constexpr Declaration kDeclaration{"forwarding.stop_rules", kChanges,
      "Stop the forwarding of an account's rules, script and identities", &kStoppedForwarding,
      {{"DELETE", "/accounts/{address}/forwarding/rules", kHelpDesk, kOrOwn}}};
};

// ---- Out of office ----

struct VacationShow : OfAccount {
  static constexpr Declaration kDeclaration{"vacation.show", kReads, "Show the out-of-office reply", &kVacation,
      {{"GET", "/accounts/{address}/vacation", kHelpDesk, kOrOwn | kOrTeamSender}}};
};

struct VacationSet : OfAccount {
  static constexpr Declaration kDeclaration{"vacation.set", kChanges, "Set the out-of-office reply", &kVacation,
      {{"PUT", "/accounts/{address}/vacation", kHelpDesk, kOrOwn | kOrTeamSender, &kVacation}}};
  std::optional<bool> enabled = IfGiven(Flag({"enabled", "True by default"}));
  std::optional<std::string> text = IfGiven(OptionalText(Secret({"text",
      "The reply. With it, a subject and days that are not given are cleared", "[TEXT]"}), 8000));
  std::string subject = OptionalText(Secret({"subject", "Its subject (default: that of the mail)", "--subject TEXT"}));
  std::string first_day = OptionalText({"first_day", "The first day of the absence: 2027-01-31", "--first-day DATE"});
  std::string last_day = OptionalText({"last_day", "Its last day", "--last-day DATE"});
  std::string zone = OptionalText({"zone", "The time zone of these days: +0100 (default: the site's)", "--zone ZONE"});
  std::string html = OptionalText(Secret({"html", "The reply as HTML, which is sent beside the text"}), 16'000);
  std::string starts = OptionalText({"starts", "In place of the first day: 2027-01-31T12:00:00Z"});
  std::string ends = OptionalText({"ends", "In place of the last day"});
};

// ---- Send-as ----

inline constexpr Shape kSendAs{"SendAs", {{kText, {"address"}, "The account whose address may be used"},
    {kText, {"user"}, "Who may use it"}}};
inline constexpr Shape kSendAsRights{"SendAsRights", {{ForManagersAndUser(List(kSendAs), "address"), {"rights"}}}};

struct OfSendAs : Request {
  ScopedAddress address = Address({"address", "The account whose address may be used", "ADDRESS"}, kAccount);
  ScopedAddress user = Address({"user", "Who may use it", "USER"}, kGetsRights);
};

struct SendAsList : Request {
  static constexpr Declaration kDeclaration{"send_as.list", kReads, "List who may send as whom", &kSendAsRights,
      {{"GET", "/send-as", kHelpDesk, kOrOwn}}};
  ScopedAddress address = OptionalAddress({"address", "Only what this account has granted or been granted",
      "[ADDRESS]"}, kAccount);
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct SendAsGrant : OfSendAs {
  static constexpr Declaration kDeclaration{"send_as.grant", kChanges, "Let a user send mail as another account",
      &kSendAs, {{"PUT", "/accounts/{address}/send-as/{user}", kDomainAdmin, 0, &kSendAs}}, {"{address} {user}"}};
};

struct SendAsRevoke : OfSendAs {
  static constexpr Declaration kDeclaration{"send_as.revoke", kChanges, "Take that right away at once", &kSendAs,
      {{"DELETE", "/accounts/{address}/send-as/{user}", kDomainAdmin, kOrOwn}}, {"{address} {user}"}};
  static constexpr std::string_view kShownBy = "send_as.list";
};

}  // namespace admin::op
