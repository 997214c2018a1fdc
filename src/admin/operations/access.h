// The operations on sessions, app passwords, second factors, roles, tokens and the audit log.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kSession{"Session", {{kText, {"protocol"}, "imap, jmap, dav, pop3, managesieve, submission or smtp"},
    {kText, {"client", "since"}}, {kBool, {"tls"}}, {kText, {"node"}, "Its host name"},
    {Optional(kText), {"administrator"}, "Who has logged in as this user"}}, &kAddress};
inline constexpr Shape kSessions{"Sessions", {{List(kSession), {"sessions"}}, {kInteger, {"silent_nodes"}}, kNext}};
inline constexpr Shape kRecentLogin{"RecentLogin", {{kText, {"time", "protocol", "client"}}}};
inline constexpr Shape kLogins{"Logins", {{List(kRecentLogin), {"logins", "failed_logins"}},
    {Optional(kText), {"last_login"}, "It may be older than `logins`. Absent if none is recorded"}}};

struct UserSessions : Request {
  static constexpr Declaration kDeclaration{"user.sessions", kReads, "List the logged-in sessions on all nodes",
      &kSessions, {{"GET", "/accounts/{address}/sessions", kHelpDesk, kOrOwn}}};
  ScopedAddress address = OptionalAddress({"address", "Only the sessions of this account", "[ADDRESS]"}, kAccount);
  std::string after = OptionalText(kAfter, 2 * kArgumentBytesMax);
  std::uint32_t limit = Count("limit", 100, 1000);
};

struct UserKick : OfAccount {
  static constexpr Declaration kDeclaration{"user.kick", kChanges,
      "End an account's sessions; its password stays valid", &kEnded,
      {{"DELETE", "/accounts/{address}/sessions", kHelpDesk, kOrOwn}}};
};

struct UserLogins : OfAccount {
  static constexpr Declaration kDeclaration{"user.logins", kReads, "List an account's recent and failed logins",
      &kLogins, {{"GET", "/accounts/{address}/logins", kHelpDesk, kOrOwn}}};
};

// ---- App passwords ----

inline constexpr Type kService = OneOf("imap|pop3|smtp|sieve|jmap|dav");
inline constexpr Shape kAppPassword{"AppPassword", {{List(kService), {"scope"}}, {kText, {"created"}},
    {kBool, {"other_accounts"}}, {Optional(kText), {"last_used", "last_client", "password"}}}, &kName};
inline constexpr Shape kNewAppPassword{"NewAppPassword", {{kText, {"password"}}}, &kAppPassword};
inline constexpr Shape kAppPasswords{"AppPasswords", {{List(kAppPassword), {"app_passwords"}}}};
inline constexpr Shape kRevokedAppPassword{"RevokedAppPassword", {{kInteger, {"silent_nodes"}}}, &kName};

struct OfAppPassword : OfAccount {
  std::string name = Text({"name", "The device or program that has it", "NAME"}, kSecretNameBytesMax);
};

struct AppPasswordList : OfAccount {
  static constexpr Declaration kDeclaration{"app_password.list", kReads,
      "List an account's app passwords with their last use", &kAppPasswords,
      {{"GET", "/accounts/{address}/app-passwords", kHelpDesk, kOrOwn}}};
};

struct AppPasswordAdd : OfAppPassword {
  static constexpr Declaration kDeclaration{"app_password.add", kChanges, "Create an app password, and show it once",
      &kNewAppPassword, {{"POST", "/accounts/{address}/app-passwords", kDomainAdmin, kOrOwn | kNeedsPasswordInConsole}}};
  static constexpr Notice kNotice{"The app password \"{name}\" was created", kAboutLogins};
  std::vector<std::string> scope = Texts({"scope", "Some of imap, pop3, smtp, sieve, jmap and dav; by default all",
      "--scope PROTOCOL"}, 8, kService);
  bool other_accounts = Flag({"other_accounts", "An administrator can also log in as other users with it",
      "--other-accounts"});
};

struct AppPasswordRevoke : OfAppPassword {
  static constexpr Declaration kDeclaration{"app_password.revoke", kChanges,
      "Revoke one app password, and end its sessions", &kRevokedAppPassword,
      {{"DELETE", "/accounts/{address}/app-passwords/{name}", kHelpDesk, kOrOwn}}};
  static constexpr Notice kNotice{"The app password \"{name}\" was revoked"};
};

// ---- Second factors ----

inline constexpr unsigned kChangesOwnFactor = kOrOwn | kNeedsPassword | kEndsOtherLogins;
inline constexpr Shape kPasskey{"Passkey", {{kText, {"name", "id", "host", "created"}},
    {Optional(kText), {"last_used"}}}};
inline constexpr Shape kSecondFactor{"SecondFactor", {{kBool, {"totp"}}, {List(kPasskey), {"passkeys"}},
    {kInteger, {"recovery_codes_left"}}, {kBool, {"app_passwords_only"}, "The user's own choice"},
    {kBool, {"required"}, "The policy requires a second factor"},
    {Optional(kText), {"enrol_by"}, "The end of the period for adding it, while that runs"},
    {kBool, {"app_passwords_by_policy"}, "The policy keeps the password out of mail clients once there is one"},
    {kBool, {"protects_mail"}, "The password alone opens no mail client now"}}};
inline constexpr Shape kNewFactor{"NewFactor", {{Optional(kText), {"secret"}},
    {Optional(kTexts), {"recovery_codes"}}}, &kAddress};
inline constexpr Shape kTotpSecret{"TotpSecret", {{kText, {"secret"}}}, &kNewFactor};

struct SecondFactorShow : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.show", kReads, "Show the second factors", &kSecondFactor,
      {{"GET", "/accounts/{address}/second-factor", kHelpDesk, kOrOwn | kEnrols}}};
};

struct SecondFactorSet : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.set", kChanges,
      "Let mail clients log in with app passwords only, or not", &kAddress,
      {{"PATCH", "/accounts/{address}/second-factor", kAdmin, kChangesOwnFactor, &kSecondFactor}}};
  static constexpr Notice kNotice{"The rule on app passwords for mail clients was changed", kAboutLogins};
  bool app_passwords_only = Flag("app_passwords_only");
};

struct SecondFactorBeginTotp : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.begin_totp", kChanges,
      "Create a secret for an authenticator app", &kTotpSecret,
      {{"POST", "/accounts/{address}/second-factor/totp", kAdmin, kChangesOwnFactor | kEnrols}}};
};

struct SecondFactorConfirmTotp : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.confirm_totp", kChanges, "Confirm that secret with a code",
      &kNewFactor, {{"PUT", "/accounts/{address}/second-factor/totp", kAdmin, kOrOwn | kEndsOtherLogins | kEnrols}}};
  static constexpr Notice kNotice{"An authenticator app was added", kAboutLogins};
  std::string code = Text(Secret("code"));
};

struct SecondFactorAddPasskey : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.add_passkey", kChanges, "Add a passkey", &kNewFactor,
      {{"POST", "/accounts/{address}/second-factor/passkeys", kAdmin, kChangesOwnFactor | kEnrols}}};
  static constexpr Notice kNotice{"The passkey \"{name}\" was added", kAboutLogins};
  std::string name = Text("name", kSecretNameBytesMax);
  std::string host = Text("host", 255);
  std::string id = Text({"id", "In base64url"}, 2048);
  std::string public_key = Text(Secret({"public_key", "In base64url"}), 2048);
};

struct SecondFactorRenewCodes : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.renew_codes", kChanges, "Replace the recovery codes",
      &kNewFactor, {{"POST", "/accounts/{address}/second-factor/recovery-codes", kAdmin, kChangesOwnFactor}}};
  static constexpr Notice kNotice{"New recovery codes were created", kAboutLogins};
};

inline constexpr Shape kRemovedFactor{"RemovedFactor", {{Optional(kTexts), {"warnings"}}}, &kAddress};

struct SecondFactorRemove : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.remove", kChanges,
      "Remove a passkey by its name, or else the authenticator app", &kRemovedFactor,
      {{"POST", "/accounts/{address}/second-factor/remove", kAdmin, kChangesOwnFactor}}};
  static constexpr Notice kNotice{"A second factor was removed", kAboutLogins};
  std::string name = OptionalText("name");
};

struct SecondFactorReset : OfAccount {
  static constexpr Declaration kDeclaration{"second_factor.reset", kChanges,
      "Remove an account's authenticator app, passkeys and recovery codes, for a user who has lost them",
      &kRemovedFactor, {{"POST", "/accounts/{address}/second-factor/reset", kHelpDesk, kChangesOwnFactor}}};
  static constexpr Notice kNotice{"All second factors were removed", kAboutLogins};
};

// ---- Roles, tokens and the audit log ----

inline constexpr Label kRoleDomains{"domains", "A domain of a domain-admin or helpdesk", "--domain DOMAIN"};
inline constexpr Shape kRole{"Role", {{kRoleName, {"role"}}, {kTexts, {"domains"}}, {Optional(kTexts), {"warnings"}},
    {Optional(kInteger), {"sessions_ended", "silent_nodes"}, "After a demotion"}}, &kAddress};
inline constexpr Shape kRoles{"Roles", {{List(kRole), {"roles"}}, kNext}};
inline constexpr Shape kToken{"Token", {{kRoleName, {"role"}}, {kTexts, {"domains"}}, {kText, {"created"}},
    {OneOf("account|command|login|unknown"), {"origin"}, "Only one from an account ends with its creator's access"},
    {Optional(kText), {"creator"}, "That account"}, {Optional(kText), {"parent"}, "The token that has created it"},
    {Optional(kText), {"account"}, "That of a token with the role user"},
    {Optional(kText), {"expires", "last_used", "last_client", "token"}}}, &kName};
inline constexpr Shape kRevokedToken{"RevokedToken", {{Optional(kTexts), {"warnings"}}}, &kName};
inline constexpr Shape kNewToken{"NewToken", {{kText, {"token"}}}, &kToken};
inline constexpr Shape kTokens{"Tokens", {{List(kToken), {"tokens"}}}};
inline constexpr Shape kAuditEntry{"AuditEntry", {{kText, {"time", "actor", "source", "action", "target", "details"}},
    {Optional(kText), {"summary"}, "The action in words"}, {Optional(kInteger), {"time_us"}},
    {Optional(kText), {"change"}, "Of a list or an alias: the members that were added or removed, in words"},
    {Optional(kText), {"error"}}}};
inline constexpr Shape kAudit{"Audit", {{List(kAuditEntry), {"entries"}}, kNext}};

struct RoleSet : OfAccount {
  static constexpr Declaration kDeclaration{"role.set", kChanges,
      "Set an account's role, for the HTTP API and for logins as other users", &kRole,
      {{"PUT", "/accounts/{address}/role", kAdmin, 0, &kRole}}};
  std::string role = Word(Required({"role", "admin, domain-admin, helpdesk, or user for none of these", "ROLE"}),
      kRoleName.choices);
  std::vector<std::string> domains = Texts(kRoleDomains, accounts::Role::kDomainsMax);
};

struct RoleList : Page {
  static constexpr Declaration kDeclaration{"role.list", kReads, "List the accounts that have a role", &kRoles,
      {{"GET", "/roles", kAdmin}}};
};

struct OfTokens : Request {
  std::optional<ScopedAddress> address = IfGiven(OptionalAddress({"address",
      "The account of a token with the role user", "--account ADDRESS"}, kAccount));
};

struct OfToken : OfTokens {
  std::string name = Text({"name", "The program that has it", "NAME"}, kSecretNameBytesMax);
};

struct TokenList : OfTokens {
  static constexpr Declaration kDeclaration{"token.list", kReads, "List the tokens", &kTokens,
      {{"GET", "/tokens", kAdmin}, {"GET", "/accounts/{address}/tokens", kHelpDesk, kOrOwn}}};
  std::optional<ScopedAddress> creator = IfGiven(OptionalAddress({"creator",
      "List those that this administrator has created, for the site and for other accounts", "--creator ADDRESS"},
      kPeer));
};

struct TokenAdd : OfToken {
  static constexpr Declaration kDeclaration{"token.add", kChanges, "Create a token, and show it once", &kNewToken,
      {{"POST", "/tokens", kAdmin}}, {"{name}"}};
  static constexpr Notice kNotice{"The API token \"{name}\" was created", kAboutLogins};
  std::string role = Word(Required({"role", "admin, domain-admin, helpdesk or user", "ROLE"}), kRoleName.choices);
  std::vector<std::string> domains = Texts(kRoleDomains, accounts::Role::kDomainsMax);
  std::uint32_t days = Count({"days", "It expires after so many days; by default 365", "--days NUMBER"}, 0, 36'500);
  bool never_expires = Flag({"never_expires", "It works until it is revoked", "--never-expires"});
};

struct TokenRevoke : OfToken {
  static constexpr Declaration kDeclaration{"token.revoke", kChanges, "Revoke a token", &kRevokedToken,
      {{"DELETE", "/tokens/{name}", kAdmin}, {"DELETE", "/accounts/{address}/tokens/{name}", kHelpDesk, kOrOwn}},
      {"{name}"}};
  static constexpr Notice kNotice{"The API token \"{name}\" was revoked"};
};

struct AuditList : Page {
  static constexpr Declaration kDeclaration{"audit.list", kReads,
      "Show who has changed what, when and from where, the newest first", &kAudit,
      {{"GET", "/audit", kDomainAdmin}}};
  static constexpr View kView = View::kAuditLog;
  std::string text = OptionalText({"text", "Only the entries that contain this", "[TEXT]"});
  std::uint64_t since = Number({"since", "Unix time"}, kUnixSecondsMax);
  std::optional<std::uint64_t> until = IfGiven(Number({"until", "Unix time"}, kUnixSecondsMax));
  std::vector<std::string> domains = Domains();
};

}  // namespace admin::op
