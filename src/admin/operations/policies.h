// The operations on policies, recovery addresses and invitations.
#pragma once

#include <array>

#include "accounts/policy.h"
#include "admin/operations/common.h"
#include "admin/operations/people.h"

// clang-format off
namespace admin::op {

inline constexpr Type kNumberOrWord{Type::Kind::kLimit};
inline constexpr Shape kPolicyValues{"PolicyValues", {
    {OneOf("nobody|enrolled|administrators|everybody"), {"second_factor"}},
    {OneOf("allowed|reported|forbidden"), {"forwarding"}},
    {OneOf("allowed|forbidden"), {"guessable_passwords", "password_reset", "imap", "pop3", "smtp", "sieve", "jmap",
                                  "dav", "feeds", "receiving"}},
    {OneOf("off|on"), {"temporary_passwords", "notices", "from_check", "hide_client_ip"}},
    {OneOf("anybody|colleagues"), {"recipients"}}, {OneOf("off|webmail|subject"), {"outside_mark"}},
    {kText, {"sent_copy", "login_networks", "footer_text", "footer_html", "signature_text", "signature_html"},
        "Or `none`"},
    {kInteger, {"enrolment_days"}},
    {kInteger, {"password_length", "mails_per_hour", "recipients_per_hour"}, "0: no limit"}}};
inline constexpr Shape kPolicySetting{"PolicySetting", {{kText, {"name"}},
    {OneOf("configuration|site|domain|account"), {"source"}, "Where its effective value comes from"},
    {kNumberOrWord, {"inherited"}, "What `inherit` gives"},
    {kNumberOrWord, {"loosest"}, "A looser value needs an exception"}, {kBool, {"exception"}}}};
inline constexpr Shape kPolicy{"Policy", {
    {kText, {"second_factor", "guessable_passwords", "temporary_passwords", "password_reset", "notices", "forwarding",
             "from_check", "imap", "pop3", "smtp", "sieve", "jmap", "dav", "feeds", "receiving", "recipients",
             "sent_copy", "login_networks", "footer_text", "footer_html", "signature_text", "signature_html",
             "outside_mark", "hide_client_ip"}, "What is set here, or `inherit`"},
    {kNumberOrWord, {"password_length", "mails_per_hour", "recipients_per_hour", "enrolment_days"},
        "What is set here, or `inherit`"},
    {kPolicyValues, {"effective"}}, {List(kPolicySetting), {"settings"}}}};
inline constexpr Shape kAffected{"Affected", {
    {List(OneOf("must_enrol|needs_app_password|loses_protocol|loses_network")), {"effects"}},
    {Optional(kText), {"enrol_by"}, "With `must_enrol`: the end of the period for that"}}, &kAddress};
inline constexpr Shape kChangedPolicy{"ChangedPolicy", {
    {ForManagers(List(kAffected), "address"), {"affected"},
        "Of a dry run: the accounts whose logins would change"}, kNext,
    {kTexts, {"warnings"}}, {kInteger, {"silent_nodes"}}}, &kPolicy};

inline constexpr std::size_t kPolicyTextBytesMax = 16u << 10;

struct PolicyChange : Request {
  // In the order of accounts::Setting. The words after `inherit` stand for the values from 0 on.
  std::array<std::string, accounts::kSettingCount> values{
      Word({"second_factor", "Who must have a second factor and use app passwords: nobody, administrators or "
          "everybody. With enrolled, those who have one must use app passwords", "--second-factor WHO"},
          "inherit|nobody|enrolled|administrators|everybody"),
      Limit({"password_length", "The least number of characters of a new password", "--password-length NUMBER"}),
      Word({"guessable_passwords", "New passwords that are mostly a name or a common password: allowed or forbidden",
          "--guessable-passwords WORD"}, "inherit|allowed|forbidden"),
      Word({"temporary_passwords", "A password that somebody else has set must be changed at the first login: off or "
          "on", "--temporary-passwords WORD"}, "inherit|off|on"),
      Word({"password_reset", "\"Forgot password\" by the recovery address: allowed or forbidden",
          "--password-reset WORD"}, "inherit|allowed|forbidden"),
      Word({"notices", "Tell users when their credentials, forwarding or sharing change: off or on", "--notices WORD"},
          "inherit|off|on"),
      Word({"forwarding", "Forwarding to the outside: allowed, reported or forbidden", "--forwarding WORD"},
          "inherit|allowed|reported|forbidden"),
      Word({"from_check", "The From field must have one of the sender's addresses: off or on", "--from-check WORD"},
          "inherit|off|on"),
      Word({"imap", "Logins by IMAP: allowed or forbidden", "--imap WORD"}, "inherit|allowed|forbidden"),
      Word({"pop3", "Logins by POP3: allowed or forbidden", "--pop3 WORD"}, "inherit|allowed|forbidden"),
      Word({"smtp", "Logins for sending mail: allowed or forbidden", "--smtp WORD"}, "inherit|allowed|forbidden"),
      Word({"sieve", "Logins by ManageSieve: allowed or forbidden", "--sieve WORD"}, "inherit|allowed|forbidden"),
      Limit({"mails_per_hour", "The mails that an account may send in an hour, or `none`", "--mails-per-hour NUMBER"}),
      Limit({"recipients_per_hour", "The recipients in an hour, or `none`", "--recipients-per-hour NUMBER"}),
      Word({"jmap", "Logins by JMAP: allowed or forbidden. With inherit, forbidding IMAP or sending here forbids it too",
          "--jmap WORD"}, "inherit|allowed|forbidden"),
      Word({"dav", "Calendars and contacts: allowed or forbidden. With inherit, forbidding IMAP or sending here forbids "
          "them too", "--dav WORD"}, "inherit|allowed|forbidden"),
      Word({"feeds", "Secret links that show a calendar without a login: allowed or forbidden", "--feeds WORD"},
          "inherit|allowed|forbidden"),
      Word({"receiving", "Mail to the account: allowed, or forbidden and refused", "--receiving WORD"},
          "inherit|allowed|forbidden"),
      Word({"recipients", "To whom the account may send: anybody, or only colleagues, who are the site's addresses",
          "--recipients WHO"}, "inherit|anybody|colleagues"),
      OptionalAddress({"sent_copy",
          "The account that gets a copy of all that one account sends, or `none`", "--sent-copy ADDRESS"},
          kGetsCopies).text(),
      OptionalText({"login_networks", "Logins only from these networks, such as 192.0.2.0/24,2001:db8::/32, or `none` "
          "for no restriction", "--login-networks LIST"}, kPolicyTextBytesMax),
      Limit({"enrolment_days", "The days that a user has to add a required second factor", "--enrolment-days NUMBER"}),
      OptionalText({"footer_text", "The footer of sent mail, or `none`", "--footer-text TEXT"}, kPolicyTextBytesMax),
      OptionalText({"footer_html", "The footer in HTML, or `none`", "--footer-html HTML"}, kPolicyTextBytesMax),
      OptionalText({"signature_text", "The managed signature, or `none`", "--signature-text TEXT"},
          kPolicyTextBytesMax),
      OptionalText({"signature_html", "The managed signature in HTML, or `none`", "--signature-html HTML"},
          kPolicyTextBytesMax),
      Word({"outside_mark", "Mark mail from outside: off, in the webmail, or also in the subject",
          "--outside-mark WORD"}, "inherit|off|webmail|subject"),
      Word({"hide_client_ip", "Keep the sender's IP address out of sent mail: off or on", "--hide-client-ip WORD"},
          "inherit|off|on")};
  bool exception = Flag(Needs(kAdmin, {"exception",
      "Allow values that are looser than the site's or the configuration's; only for the role admin", "--exception"}));
  bool dry_run = DryRun({"dry_run", "Change nothing, and list the accounts whose logins would change", "--dry-run"});
  std::string after = OptionalText({"after", "The `next` of the previous dry run"});
};

struct PolicyShow : Request {
  static constexpr Declaration kDeclaration{"policy.show", kReads, "Show the site's policy", &kPolicy,
      {{"GET", "/policy", kAdmin}}};
};

struct PolicySet : PolicyChange {
  static constexpr Declaration kDeclaration{"policy.set", kChanges, "Change the site's policy", &kChangedPolicy,
      {{"PATCH", "/policy", kAdmin, 0, &kPolicy}}, {"site"}};
};

struct PolicyShowDomain : Request {
  static constexpr Declaration kDeclaration{"policy.show_domain", kReads, "Show a domain's policy", &kPolicy,
      {{"GET", "/domains/{domain}/policy", kHelpDesk}}};
  std::string domain = Domain(Required("domain"));
};

struct PolicySetDomain : PolicyChange {
  static constexpr Declaration kDeclaration{"policy.set_domain", kChanges, "Change a domain's policy", &kChangedPolicy,
      {{"PATCH", "/domains/{domain}/policy", kDomainAdmin, 0, &kPolicy}}, {"{domain}"}};
  std::string domain = Domain(Required("domain"));
};

struct PolicyShowAccount : OfAccount {
  static constexpr Declaration kDeclaration{"policy.show_account", kReads, "Show an account's policy", &kPolicy,
      {{"GET", "/accounts/{address}/policy", kHelpDesk, kOrOwn | kChangesPassword}}};
};

struct PolicySetAccount : PolicyChange {
  static constexpr Declaration kDeclaration{"policy.set_account", kChanges, "Change an account's policy",
      &kChangedPolicy, {{"PATCH", "/accounts/{address}/policy", kDomainAdmin, 0, &kPolicy}}};
  static constexpr std::string_view kShownBy = "policy.show_account";
  ScopedAddress address = Address(kAccountLabel, kAccount);
};

inline constexpr Shape kFilledFooter{"FilledFooter", {{kText, {"text", "html"}, "Both are empty if there is none"}}};

struct PolicyPreview : OfAccount {
  static constexpr Declaration kDeclaration{"policy.preview", kReads, "Show a footer as an account's mail gets it",
      &kFilledFooter, {{"POST", "/accounts/{address}/footer-preview", kHelpDesk}}};
  bool signature = Flag({"signature", "Show the managed signature instead", "--signature"});
  std::string text = OptionalText({"text", "A draft, in place of what is in force", "--text TEXT"}, kPolicyTextBytesMax);
  std::string html = OptionalText({"html", "A draft in HTML", "--html HTML"}, kPolicyTextBytesMax);
};

// ---- Recovery addresses and invitations ----

inline constexpr Shape kRecoveryAddress{"RecoveryAddress", {{kText, {"recovery_address"}, "Empty: it has none"},
    {kBool, {"confirmed"}, "Only then does it get a link for a forgotten password"},
    {Optional(kText), {"invitation_expires"}, "Of an invitation that has not been used"}}, &kAddress};
inline constexpr Shape kInvitation{"Invitation", {{kText, {"link", "expires"}},
    {Optional(kText), {"sent_to"}, "Absent: the account has no recovery address, so hand the link over yourself"}},
    &kAddress};

struct UserRecovery : OfAccount {
  static constexpr Declaration kDeclaration{"user.recovery", kReads, "Show an account's recovery address", &kRecoveryAddress,
      {{"GET", "/accounts/{address}/recovery", kHelpDesk, kOrOwn}}};
};

struct UserSetRecovery : OfAccount {
  static constexpr Declaration kDeclaration{"user.set_recovery", kChanges,
      "Set the address outside the site that gets an account's password links, and end the links that it has",
      &kRecoveryAddress, {{"PUT", "/accounts/{address}/recovery", kHelpDesk, kOrOwn | kNeedsPassword, &kRecoveryAddress}}};
  ScopedAddress recovery_address = OptionalAddress(Required({"recovery_address",
      "An address at another provider; empty removes it", "RECOVERY_ADDRESS"}), kReceivesMail, 254);
};

struct Invitee : OfAccount {
  ScopedAddress to = OptionalAddress({"to", "Make this the recovery address first", "--to ADDRESS"}, kReceivesMail, 254);
};

inline constexpr Label kInvitationDays{"days", "The link expires after so many days; by default 7", "--days NUMBER"};

struct UserInvite : Invitee {
  static constexpr Declaration kDeclaration{"user.invite", kChanges,
      "Create a link with which an account's user chooses the password, and mail it to the recovery address",
      &kInvitation, {{"POST", "/accounts/{address}/invitation", kHelpDesk, kNeedsPassword}}};
  static constexpr Notice kNotice{"A link to set the password was created"};
  std::uint32_t days = Count(kInvitationDays, 7, 30);
};

inline constexpr Shape kBulkInvitation{"BulkInvitation", {{List(kInvitation), {"invitations"}}}, &kBulkChange};

struct UserInviteMany : Request {
  static constexpr Declaration kDeclaration{"user.invite_many", kChanges, "Invite the users of up to 100 accounts",
      &kBulkInvitation, {{"POST", "/account-invitations", kHelpDesk}}, {"{accounts}"}};
  std::vector<Arguments> accounts = Entries("accounts", kBulkAccountsMax, kInvitee, ArgumentsOf<Invitee>);
  std::uint32_t days = Count(kInvitationDays, 7, 30);
  bool only_new = Flag({"only_new", "Skip accounts that have a password or an open invitation"});
};

}  // namespace admin::op
