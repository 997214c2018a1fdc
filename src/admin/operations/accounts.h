// The operations on accounts.
#pragma once

#include "accounts/profile.h"
#include "admin/operations/common.h"
#include "admin/operations/people.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kPasswordBytesMax = 4096;
inline constexpr std::size_t kProfileBytesMax = accounts::Profile::kTextBytesMax;
// An archive's size would tell of the mail of other domains.
inline constexpr Type kUsed = ForManagers(kInteger, "address");
inline constexpr Shape kUsage{"Usage", {{kUsed, {"mails", "bytes"}},
    {kInteger, {"mails_max", "bytes_max"}, "0: no limit"}, {kUsed, {"percent"}},
    {kBool, {"own_mails_max", "own_bytes_max"}, "It is not the configured limit"},
    {kBool, {"scram"}, "It has keys for SCRAM"}}, &kAddress};
inline constexpr Shape kCreatedAccount{"CreatedAccount", {
    {Optional(kBool), {"bypassed"}, "An alias diverts all its mail"}, {Optional(kTexts), {"warnings"}}}, &kUsage};
inline constexpr Shape kListedAccount{"Account", {{kBool, {"locked"}}, kIsOffboarded,
    {OneOf("own|directory|none"), {"password"}}}, &kUsage};
inline constexpr Shape kAccounts{"Accounts", {{List(kListedAccount), {"accounts"}}, kNext}};
inline constexpr Shape kAdministratorLogin{"AdministratorLogin", {
    {kText, {"time", "administrator", "protocol", "client"}}}};
inline constexpr Shape kPerson{"Person", {{Optional(kText), {"id"}, "It never changes, and no other account gets it"},
    {kText, {"name", "given_name", "family_name", "external_id"}},
    {Optional(kText), {"title", "department", "company", "phone", "mobile"}},
    {Optional(kText), {"user_name"}, "At the identity provider; empty: the address"},
    {kBool, {"deprovisioned"}}, {kRoleName, {"role"}}, {kTexts, {"domains", "former_addresses"}},
    {List(kAdministratorLogin), {"administrator_logins"}}, kForwardingIfKnown}, &kListedAccount, &kListedAccount};
inline constexpr Shape kLocked{"Locked", {{kBool, {"locked"}}, kForwardingIfKnown,
    {Optional(kTexts), {"warnings"}}}, &kEnded};
inline constexpr Shape kUnlocked{"Unlocked", {{kBool, {"locked"}}}, &kAddress};
inline constexpr Shape kRemoved{"Removed", {{Optional(kTexts), {"aliases"}, "The first 20 that lead to it"},
    {Optional(kInteger), {"alias_count"}}, {kText, {"id"}},
    {kInteger, {"kept_days"}, "For how long it can be undeleted"}, {Optional(kTexts), {"warnings"}}}, &kEnded};
inline constexpr Shape kRenamed{"Renamed", {{kText, {"former_address"}}, {Optional(kTexts), {"warnings"}},
    {Optional(kInteger), {"sessions_ended", "silent_nodes"}}}, &kAddress};
inline constexpr Shape kPasswordSet{"PasswordSet", {kForwardingIfKnown, {Optional(kTexts), {"warnings"}},
    {Optional(kInteger), {"sessions_ended", "silent_nodes", "app_passwords_revoked"}}}, &kAddress};
inline constexpr Shape kRestored{"Restored", {{kBool, {"made"}},
    {Optional(kBool), {"other_password", "bypassed"}}}, &kAddress};
inline constexpr Shape kAddressOfId{"AddressOfId", {
    {Optional(kText), {"removed_as"}, "It is removed, and had this address"}}, &kAddress};
inline constexpr Shape kPasswordMatch{"PasswordMatch", {{kBool, {"matches"}}}};

inline constexpr Label kTemporary{"temporary", "The user must change it at the first login, whatever the policy",
    "--temporary"};

struct UserList : Page {
  static constexpr Declaration kDeclaration{"user.list", kReads, "List all accounts by address", &kAccounts,
      {{"GET", "/accounts", kHelpDesk}}};
  std::string text = OptionalText({"text", "Only those whose address contains this", "[TEXT]"});
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct UserAdd : OfAccount {
  static constexpr Declaration kDeclaration{"user.add", kChanges, "Create an account", &kCreatedAccount,
      {{"POST", "/accounts", kDomainAdmin}}};
  std::optional<std::string> password = IfGiven(OptionalText(Password({"password", "Required without `no_password`"}),
      kPasswordBytesMax));
  bool no_password = Flag({"no_password", "It has none, and logs in by OAuth 2.0 or an app password", "--no-password"});
  bool temporary = Flag(kTemporary);
  std::string name = OptionalText({"name", "The person's name", "--name NAME"}, kProfileBytesMax);
};

inline constexpr std::size_t kRestoredRowBytesMax = 60u << 10;

struct UserRestore : OfAccount {
  static constexpr Declaration kDeclaration{"user.restore", kChanges,
      "Create an account with the credentials of a backup, unless it exists", &kRestored};
  std::string password_hash = Text(Password("password_hash"), kPasswordBytesMax);
  std::string scram_keys = OptionalText(Secret("scram_keys"), store::kScramKeysBytesMax);
  std::vector<std::string> rows = Texts(Secret({"rows", "Its rows of the site table: kind, space, base64"}), 100,
      kText, kRestoredRowBytesMax);
  std::string saved_id = OptionalText({"saved_id", "Its id in the backup, if `user.fate` says that it was purged"}, 16);
  std::uint64_t inbox_uid_validity = Number({"inbox_uid_validity", "In the backup"}, UINT32_MAX);
  bool confirm_erased = Flag({"confirm_erased", "It may have been erased"});
};

struct UserAddress : Request {
  static constexpr Declaration kDeclaration{"user.address", kReads, "Find the current address of an account",
      &kAddressOfId};
  std::string id = Text({"id", "The account's id, in digits"}, 20);
};

struct UserShow : OfAccount {
  static constexpr Declaration kDeclaration{"user.show", kReads, "Show an account", &kPerson,
      {{"GET", "/accounts/{address}", kHelpDesk, kOrOwn}}};
};

struct UserSet : OfAccount {
  static constexpr Declaration kDeclaration{"user.set", kChanges, "Change what is known of an account's owner", &kPerson,
      {{"PATCH", "/accounts/{address}", kDomainAdmin, 0, &kPerson}}};
  std::optional<std::string> name = IfGiven(OptionalText({"name", "The person's name", "--name NAME"},
      kProfileBytesMax));
  std::optional<std::string> given_name = IfGiven(OptionalText({"given_name", "The given name", "--given-name NAME"},
      kProfileBytesMax));
  std::optional<std::string> family_name = IfGiven(OptionalText({"family_name", "The family name", "--family-name NAME"},
      kProfileBytesMax));
  std::optional<std::string> title = IfGiven(OptionalText({"title", "The job title", "--title TEXT"},
      kProfileBytesMax));
  std::optional<std::string> department = IfGiven(OptionalText({"department", "The department", "--department TEXT"},
      kProfileBytesMax));
  std::optional<std::string> company = IfGiven(OptionalText({"company", "The company", "--company TEXT"},
      kProfileBytesMax));
  std::optional<std::string> phone = IfGiven(OptionalText({"phone", "The phone number", "--phone NUMBER"},
      kProfileBytesMax));
  std::optional<std::string> mobile = IfGiven(OptionalText({"mobile", "The mobile number", "--mobile NUMBER"},
      kProfileBytesMax));
  std::optional<std::string> external_id = IfGiven(OptionalText("external_id", kProfileBytesMax));
  std::optional<std::string> user_name = IfGiven(OptionalText(UserName({"user_name",
      "The user's name at the identity provider; empty: the address", "--user-name NAME"}), kProfileBytesMax));
  std::optional<bool> deprovisioned = IfGiven(Flag("deprovisioned"));
};

struct UserRemove : OfAccount {
  static constexpr Declaration kDeclaration{"user.remove", kChanges,
      "Remove an account and free its address; it can be undeleted for undelete.keep_days", &kRemoved,
      {{"DELETE", "/accounts/{address}", kDomainAdmin}}};
  bool purge = Flag({"purge", "Delete it and all its mail now, for good", "--purge"});
};

struct UserPasswd : OfAccount {
  static constexpr Declaration kDeclaration{"user.passwd", kChanges,
      "Change an account's password and end its sessions", &kPasswordSet,
      {{"PUT", "/accounts/{address}/password", kHelpDesk, kOrOwn | kNeedsPassword | kChangesPassword}}};
  static constexpr Notice kNotice{"The password was changed", kAboutLogins};
  std::string password = Text(Password("password"), kPasswordBytesMax);
  bool keep_sessions = Flag({"keep_sessions", "Do not end the sessions that are logged in, nor app passwords",
      "--keep-sessions"});
  bool keep_app_passwords = Flag({"keep_app_passwords", "Do not revoke its app passwords", "--keep-app-passwords"});
  bool temporary = Flag(kTemporary);
  bool chosen_by_user = Flag(Needs(kDomainAdmin, {"chosen_by_user",
      "It comes from the user, as through an identity provider, so the policy does not make it temporary"}));
};

// Unlike a login it is not throttled and sees through a lock, so it must not get a route.
struct UserHasPassword : OfAccount {
  static constexpr Declaration kDeclaration{"user.has_password", kReads, "Test an account's password", &kPasswordMatch};
  std::string password = Text(Password("password"));
};

struct UserQuota : OfAccount {
  static constexpr Declaration kDeclaration{"user.quota", kChanges, "Show or change an account's quota", &kUsage,
      {{"PUT", "/accounts/{address}/quota", kDomainAdmin, 0, &kPerson}}};
  std::string bytes_max = Limit({"bytes_max", "Storage limit: a size, `none`, or `default` for quota.bytes",
      "--bytes SIZE"});
  std::string mails_max = Limit({"mails_max", "Message limit: a number, `none`, or `default` for quota.mails",
      "--mails NUMBER"});
  std::optional<bool> own_bytes_max = IfGiven(Flag({"own_bytes_max",
      "If false, a limit that equals the configured one means `default`"}));
  std::optional<bool> own_mails_max = IfGiven(Flag({"own_mails_max", "As `own_bytes_max`"}));
};

inline constexpr Label kByProvider{"by_provider", "For an identity provider, which can undo only its own lock"};

struct UserLock : OfAccount {
  static constexpr Declaration kDeclaration{"user.lock", kChanges,
      "Refuse all logins of an account and end its sessions; it still gets mail", &kLocked,
      {{"POST", "/accounts/{address}/lock", kHelpDesk}}};
  bool by_provider = Flag(kByProvider);
};

struct UserUnlock : OfAccount {
  static constexpr Declaration kDeclaration{"user.unlock", kChanges,
      "Let a locked account log in again, or bring a leaver back", &kUnlocked,
      {{"POST", "/accounts/{address}/unlock", kHelpDesk}}};
  static constexpr accounts::Level kLevelForLeavers = kDomainAdmin;
  bool by_provider = Flag(kByProvider);
};

struct UserRename : OfAccount {
  static constexpr Declaration kDeclaration{"user.rename", kChanges,
      "Give an account another address; the old one becomes an alias", &kRenamed,
      {{"POST", "/accounts/{address}/rename", kDomainAdmin}}, {"{address} {to}"}};
  ScopedAddress to = Address({"to", "Its new address", "NEW_ADDRESS"}, kPeer);
};

// ---- Imports ----

inline constexpr Shape kNewAccount{"NewAccount", {{Optional(kText), {"password", "password_hash", "name"}},
    {Optional(kText), {"given_name", "family_name", "title", "department", "company", "phone", "mobile"}},
    {Optional(kInteger), {"quota_bytes"}}, {Optional(kBool), {"locked"}}}, &kAddress};
inline constexpr Shape kLineError{"LineError", {{kInteger, {"line"}}, {kText, {"error"}}}};
inline constexpr Shape kImportedAccounts{"ImportedAccounts", {kSkippedLeavers, {Optional(kTexts), {"warnings"}}},
    &kImported};
inline constexpr Shape kAliasOfFile{"AliasOfFile", {{kTexts, {"targets"}}, {kInteger, {"line"}}}, &kAddress};
inline constexpr Shape kAccountFile{"AccountFile", {{List(kNewAccount), {"accounts"}}, {List(kInteger), {"lines"}},
    {List(kLineError), {"errors"}}, {kTexts, {"ignored_columns"}}, {Optional(List(kAliasOfFile)), {"aliases"}},
    {Optional(kTexts), {"notes"}, "What else is left out"},
    {Optional(List(kInvitee)), {"invitees"}, "The accounts that are not locked and have no password"}}};

struct AccountEntry : OfAccount {
  std::string password = OptionalText(Password("password"));
  std::string password_hash = OptionalText(Password("password_hash"));
  std::string name = OptionalText("name", kProfileBytesMax);
  std::optional<std::uint64_t> quota_bytes = IfGiven(Number("quota_bytes"));
  bool locked = Flag("locked");
  std::string given_name = OptionalText("given_name", kProfileBytesMax);
  std::string family_name = OptionalText("family_name", kProfileBytesMax);
  std::string title = OptionalText("title", kProfileBytesMax);
  std::string department = OptionalText("department", kProfileBytesMax);
  std::string company = OptionalText("company", kProfileBytesMax);
  std::string phone = OptionalText("phone", kProfileBytesMax);
  std::string mobile = OptionalText("mobile", kProfileBytesMax);
};

struct UserImport : Request {
  static constexpr Declaration kDeclaration{"user.import", kChanges, "Create up to 1000 accounts", &kImportedAccounts,
      {{"POST", "/account-imports", kDomainAdmin}}, {"{accounts}"}};
  std::vector<Arguments> accounts = Entries("accounts", 1000, kNewAccount, ArgumentsOf<AccountEntry>);
  bool dry_run = DryRun({"dry_run", "Only check the file", "--dry-run"});
};

struct UserReadFile : Request {
  static constexpr Declaration kDeclaration{"user.read_file", kReads, "Read a list of accounts, for an import",
      &kAccountFile, {{"POST", "/account-files", kDomainAdmin}}};
  std::string base64 = Text(Secret("base64"), 512u << 10);
  std::string domain = Domain({"domain", "The domain of names without one; only `admin` may leave it out"});
};

// ---- Leavers ----

inline constexpr Shape kHandover{"Handover", {{kText, {"to", "folder"}},
    {kInteger, {"mails", "copied"}, "In this batch"}, {kInteger, {"total"}}, {kBool, {"over_quota"}},
    kNext}, &kAddress};
inline constexpr Shape kErasure{"Erasure", {{kText, {"id", "since"}}, {OneOf("removing|overwriting"), {"step"}},
    {List(kInteger), {"waits_for"}, "Nodes"}, {Optional(kTexts), {"warnings"}}}, &kAddress};
inline constexpr Shape kErasingNode{"ErasingNode", {{kInteger, {"node", "percent"}}, {kText, {"trouble"}}}};
inline constexpr Shape kErasures{"Erasures", {{List(kErasure), {"erasures"}}, {List(kErasingNode), {"nodes"}}}};

struct UserHandover : OfAccount {
  static constexpr Declaration kDeclaration{"user.handover", kChanges,
      "Copy all mail of an account into a folder of another one", &kHandover,
      {{"POST", "/accounts/{address}/handover", kDomainAdmin}}, {.text = "{address} {to}", .is_batch = true}};
  ScopedAddress to = Address({"to", "The account that gets the mail", "COLLEAGUE"}, kGetsCopies);
  std::string folder = OptionalText({"folder", "The folder for it; by default the first account's address",
      "--folder NAME"});
  std::string after = OptionalText({"after", "The `next` of the previous batch"}, 2 * kArgumentBytesMax);
};

struct UserErase : OfAccount {
  static constexpr Declaration kDeclaration{"user.erase", kChanges,
      "Remove an account, and overwrite its mail and its traces on every node", &kErasure,
      {{"POST", "/accounts/{address}/erase", kDomainAdmin}}};
  bool removed = Flag({"removed", "The account has been removed before", "--removed"});
  std::string id = OptionalText({"id", "Which one, if several removed accounts had the address", "--id ID"}, 16);
};

struct UserErasures : Request {
  static constexpr Declaration kDeclaration{"user.erasures", kReads, "List the erasures that are not done", &kErasures,
      {{"GET", "/erasures", kDomainAdmin}}};
  std::vector<std::string> domains = Domains();
};

}  // namespace admin::op
