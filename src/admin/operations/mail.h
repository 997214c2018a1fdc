// The operations on an account's mail, folders, rights, rules and scripts.
#pragma once

#include "admin/operations/common.h"
#include "mail/shared_names.h"
#include "store/account_value.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kFolderBytesMax = 4096;  // The store has the real limit.
inline constexpr Type kWhereabouts = OneOf("delivered|filed|junk|trash|own|deleted|discarded|expired|quarantined|held|"
    "arriving|deferred|refused|removed|forwarded|gone|not_found|accepted|sending|sent|bounced|withdrawn|moderated|failed");
inline constexpr std::string_view kWhereaboutsGroups = "delivered|junk|quarantined|deleted|refused|sent";
inline constexpr Shape kFoundMail{"FoundMail", {{kWhereabouts, {"state"}}, {kText, {"time", "from", "subject"}},
    {Optional(kText), {"to", "folder", "rule", "detail", "next_attempt", "deleted", "queue_id"}},
    {Optional(kInteger), {"uid", "deleted_id"}}, {Optional(kTexts), {"reasons"}}, {Optional(kBool), {"may_release"}},
    {Optional(kTexts), {"warnings"}, "The filter's, about impersonation or a subscription flood"}}};
inline constexpr Shape kFoundMails{"FoundMails", {{List(kFoundMail), {"mails"}}, {kBool, {"more", "incomplete"}}}};
inline constexpr Shape kClientPort{"ClientPort", {{OneOf("imap|pop3|smtp"), {"protocol"}}, {kInteger, {"port"}},
    {kBool, {"implicit_tls"}}}};
inline constexpr Shape kClientSettings{"ClientSettings", {{kText, {"host", "login"}}, {List(kClientPort), {"ports"}},
    {Optional(kText), {"jmap_url"}, "Of the session resource. Absent: JMAP is off"},
    {Optional(kText), {"dav_url"}, "For CalDAV and CardDAV clients. Absent: they are not served"}}};

struct MailFind : OfAccount {
  static constexpr Declaration kDeclaration{"mail.find", kReads, "Find mail by sender or subject, wherever it is",
      &kFoundMails, {{"GET", "/accounts/{address}/mail", kHelpDesk, kOrOwn | kOrTeamReader}}};
  std::string text = OptionalText({"text", "A part of the sender or the subject"}, 300);
  std::string state = Word({"state", "Only mail in this state"}, kWhereaboutsGroups);
};

struct MailMoveToInbox : OfAccount {
  static constexpr Declaration kDeclaration{"mail.move_to_inbox", kChanges, "Move a mail to the INBOX", &kAddress,
      {{"POST", "/accounts/{address}/mail/move-to-inbox", kHelpDesk, kOrOwn}}};
  std::string folder = Text("folder");
  std::uint32_t uid = Count(Required("uid"), 0, UINT32_MAX);
};

struct ClientSettingsShow : OfAccount {
  static constexpr Declaration kDeclaration{"client_settings.show", kReads, "Show the settings for mail clients",
      &kClientSettings, {{"GET", "/accounts/{address}/client-settings", kHelpDesk, kOrOwn}}};
};

// ---- Folders, imports and exports ----

inline constexpr Shape kFolder{"Folder", {{kBool, {"exists", "subscribed"}}, {Optional(kText), {"id", "use"}},
    {Optional(kInteger), {"uid_validity", "uid_next", "mails", "bytes"}},
    {Optional(kInteger), {"era"}, "Changes with each restore or rollback of the volume"}}, &kName};
// An account's folders include its subscriptions to those of others.
inline constexpr Shape kFolders{"Folders", {
    {ForManagersAndUser(List(kFolder), "name", mail::OwnerInSharedName), {"mailboxes"}},
    {kText, {"uidl_format", "export_id"}}, kNext}};
inline constexpr Shape kPreparedFolder{"PreparedFolder", {{kInteger, {"message_bytes_max"}}, {kBool, {"uids_kept"}},
    {Optional(kText), {"why"}, "Why the UIDs are not kept"}}, &kFolder};
inline constexpr Shape kMessage{"Message", {{kInteger, {"uid", "size", "modseq"}}, {kTexts, {"flags"}},
    {kInteger, {"date"}, "Microseconds since 1970"}, {Optional(kText), {"uidl"}}}};
inline constexpr Shape kMessages{"Messages", {{List(kMessage), {"mails"}}, {Optional(kInteger), {"next"}}}};
inline constexpr Shape kWholeMessage{"WholeMessage", {{kInteger, {"uid"}}, {kText, {"base64"}}}};
inline constexpr Shape kWholeMessages{"WholeMessages", {
    {List(kWholeMessage), {"mails"}, "About 256 KiB in total; one over 64 KiB needs `mailbox.read`"}}};
inline constexpr Shape kKnownOrigins{"KnownOrigins", {
    {kText, {"known"}, "A digit for each origin; 0: it was not imported"}, {List(kInteger), {"uids"}}}};
inline constexpr Shape kSourceFlags{"SourceFlags", {{kText, {"origin"}}, {Optional(kTexts), {"flags"}}}};
inline constexpr Shape kImportedFlags{"ImportedFlags", {{kInteger, {"changed"}},
    {kInteger, {"kept"}, "Changed here by others"}, {kInteger, {"refused"}, "Too many keywords"}}};
inline constexpr Shape kNewMessage{"NewMessage", {{kInteger, {"size", "date"}}, {Optional(kInteger), {"uid"}},
    {Optional(kText), {"uidl"}}}, &kSourceFlags};
inline constexpr Shape kImportOutcome{"ImportOutcome", {{Optional(kInteger), {"uid"}}, {Optional(kBool), {"was_there"}},
    {Optional(kText), {"code", "error"}}}};
inline constexpr Shape kImportOutcomes{"ImportOutcomes", {
    {List(kImportOutcome), {"mails"}, "In the order of the request"}}};

struct OfFolder : OfAccount {
  std::string mailbox = Text("mailbox", kFolderBytesMax);
};

struct OfFolderId : Request {
  std::string id = Text({"id", "As `mailbox.list` gives it"}, 20);
};

struct MailboxList : OfAccount {
  static constexpr Declaration kDeclaration{"mailbox.list", kReads, "List an account's folders", &kFolders,
      {{"GET", "/accounts/{address}/folders", kHelpDesk, kOrOwn}}};
  static constexpr View kView = View::kPages;
  std::string after = OptionalText(kAfter, kFolderBytesMax);
  std::uint32_t limit = Count("limit", 500, 1000);
};

struct MailboxPrepare : OfFolder {
  static constexpr Declaration kDeclaration{"mailbox.prepare", kChanges,
      "Create a folder if it is missing, for an import", &kPreparedFolder};
  std::uint64_t uid_validity = Number("uid_validity", UINT32_MAX);
  std::uint64_t uid_next = Number("uid_next", UINT32_MAX);
  std::optional<bool> subscribed = IfGiven(Flag("subscribed"));
  bool skips_lost_uids = Flag({"skips_lost_uids",
      "The source is a backup or an export, so it may have the UIDVALIDITY of a removed account"});
};

struct MailboxRename : OfFolder {
  static constexpr Declaration kDeclaration{"mailbox.rename", kChanges,
      "Rename a folder with its subfolders, as IMAP does", &kName};
  std::string to = Text("to", kFolderBytesMax);
};

struct MailboxSubscribe : OfFolder {
  static constexpr Declaration kDeclaration{"mailbox.subscribe", kChanges,
      "Change a subscription, also to a name that is not a folder", &kName};
  bool subscribed = Flag(Required("subscribed"));
};

struct MailboxMails : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.mails", kReads, "List the messages of a folder", &kMessages};
  std::uint64_t after = Number({"after", "A UID"}, UINT32_MAX - 1);
  std::uint32_t limit = Count("limit", 500, 1000);
};

struct MailboxRead : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.read", kReads, "Read a part of a message", &kContent};
  std::uint32_t uid = Count("uid", 0, UINT32_MAX);
  std::uint64_t offset = Number("offset");
};

struct MailboxReadMany : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.read_many", kReads, "Read some of these messages in full",
      &kWholeMessages};
  boost::json::value uids = Value(Required({"uids", "At most 256"}), List(kInteger));
};

struct MailboxKnown : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.known", kReads, "Tell which messages were imported before",
      &kKnownOrigins};
  boost::json::value origins = Value(Required({"origins", "At most 2000, of 32 hexadecimal digits each"}), kTexts);
};

struct MailboxFlags : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.flags", kChanges,
      "Give imported messages the flags of their source, if only imports have changed them", &kImportedFlags, {},
      {.text = "{id}", .is_batch = true}};
  boost::json::value mails = Value(Required(Secret({"mails", "At most 1000"})), List(kSourceFlags));
};

struct MailboxImport : OfFolderId {
  static constexpr Declaration kDeclaration{"mailbox.import", kChanges, "Import messages", &kImportOutcomes, {},
      {.text = "{id}", .is_batch = true}};
  boost::json::value mails = Value(Required(Secret({"mails", "At most 256"})), List(kNewMessage));
  std::uint64_t body_bytes = Body("The messages, concatenated");
};

// ---- Undelete ----

inline constexpr Label kUndeleteDryRun{"dry_run", "Only show what would be done", "--dry-run"};
inline constexpr Shape kDeletedItem{"DeletedItem", {{kInteger, {"id"}},
    {OneOf("expunged|in_deleted_folder|discarded|expired|staged|folder"), {"what"}}, {kText, {"deleted", "folder"}},
    {Optional(kText), {"date", "from", "subject"}}, {Optional(kInteger), {"uid", "bytes"}},
    {Optional(kTexts), {"flags"}}}};
inline constexpr Shape kDeleted{"Deleted", {{List(kDeletedItem), {"items"}},
    {kInteger, {"mails", "bytes"}, "Of all its deleted mail"}, kNext}};
inline constexpr Shape kUndeletedFolder{"UndeletedFolder", {{kText, {"folder"}}, {kInteger, {"restored", "moved_back"}},
    {kBool, {"created"}}}};
inline constexpr Shape kUndeleted{"Undeleted", {{List(kUndeletedFolder), {"folders"}},
    {kInteger, {"left"}, "Repeat the call until it is 0"}}, &kAddress};
inline constexpr Shape kUndeletedToTime{"UndeletedToTime", {{kInteger, {"keep_days"}}}, &kUndeleted};

struct UndeleteList : OfAccount {
  static constexpr Declaration kDeclaration{"undelete.list", kReads, "List an account's deleted mail, the latest first",
      &kDeleted, {{"GET", "/accounts/{address}/deleted", kHelpDesk, kOrOwn}}};
  std::string folder = OptionalText({"folder", "Only that of this folder and the folders below it", "--folder NAME"});
  std::uint64_t since = Number({"since", "Unix time"}, kUnixSecondsMax);
  std::string from = OptionalText({"from", "Only messages whose From field contains this", "--from TEXT"});
  std::string subject = OptionalText({"subject", "Only messages whose subject contains this", "--subject TEXT"});
  std::string text = OptionalText({"text", "In the From field or the subject"});
  bool only_folders = Flag("only_folders");
  std::string after = OptionalText(kAfter);
  std::uint32_t limit = Count("limit", 1000, 1000);
};

struct UndeleteMail : OfAccount {
  static constexpr Declaration kDeclaration{"undelete.mail", kChanges, "Bring single messages back into their folders",
      &kUndeleted, {{"POST", "/accounts/{address}/undelete", kHelpDesk, kOrOwn}}};
  boost::json::value ids = Value(Required({"ids", "As `posthorn undelete list` shows them", "ID"}), List(kInteger));
  std::string into = OptionalText({"into", "Put them into this folder instead", "--into NAME"});
  bool dry_run = DryRun(kUndeleteDryRun);
};

struct UndeleteFolder : OfAccount {
  static constexpr Declaration kDeclaration{"undelete.folder", kChanges,
      "Bring a deleted folder back, with the folders below it", &kUndeleted,
      {{"POST", "/accounts/{address}/undelete-folder", kHelpDesk, kOrOwn}}};
  std::string folder = Text({"folder", "Its name when it was deleted", "FOLDER"});
  std::uint64_t since = Number({"since", "Unix time"}, kUnixSecondsMax);
  bool expunged = Flag({"expunged", "Also the messages that were expunged from it, as from an emptied Trash",
      "--expunged"});
  std::string into = OptionalText({"into", "Give the folder this name instead", "--into NAME"});
  bool dry_run = DryRun(kUndeleteDryRun);
};

struct UndeleteAccount : OfAccount {
  static constexpr Declaration kDeclaration{"undelete.account", kChanges,
      "Put all mail back where it was at a given minute; newer mail stays", &kUndeletedToTime};
  std::uint64_t at = Number(Required({"at", "Unix time"}), kUnixSecondsMax);
  bool dry_run = DryRun(kUndeleteDryRun);
};

// ---- Teams and rights ----

inline constexpr Label kRights = Required({"rights", "read, write, admin, or letters of lrswipkxtea"});
inline constexpr Shape kTeam{"Team", {{kInteger, {"mails", "bytes"}}, {kTexts, {"members"}}}, &kAddress};
inline constexpr Shape kTeams{"Teams", {{ForManagers(List(kTeam), "address"), {"teams"}}, kNext}};
inline constexpr Shape kMembership{"Membership", {{kText, {"team"}}, {kBool, {"may_search"}, "It reads all folders"},
    {kBool, {"may_send"}, "It may also set the team's out-of-office reply"}}};
inline constexpr Shape kMemberships{"Memberships", {{ForManagersAndUser(List(kMembership), "team"), {"teams"}}}};
inline constexpr Shape kGrantee{"Grantee", {{kText, {"user"}}, {Optional(kText), {"rights"}},
    {Optional(kText), {"folder"}, "Absent: all"}}};
inline constexpr Shape kGrant{"Grant", {{kText, {"rights"}},
    {Optional(kBool), {"folder_only"}, "The user has other rights on a folder below it"},
    {Optional(kTexts), {"groups"}, "The groups that these rights come from"}}, &kGrantee};
inline constexpr Shape kRevoked{"RevokedGrant", {{Optional(kTexts), {"warnings"}}}, &kGrantee};
inline constexpr Shape kGranted{"Granted", {{kText, {"shown_as"}},
    {kTexts, {"except"}, "Folders on which the user has other rights"}}, &kGrant};
inline constexpr Shape kGroupGrant{"GroupGrant", {{kText, {"group"}}, {Optional(kText), {"rights"}},
    {Optional(kInteger), {"members"}}, {Optional(kTexts), {"warnings"}}}};
inline constexpr Shape kAcl{"Acl", {{kBool, {"team"}}, {List(kGrant), {"grants"}},
    {Optional(List(kGroupGrant)), {"groups"}}}, &kAddress};

struct OfOwner : Request {
  ScopedAddress address = Address({"address", "The account that has the folders", "ADDRESS"}, kAccount);
};

struct OfGrant : OfOwner {
  ScopedAddress user = Address("user", kGetsRights);
  std::string folder = OptionalText({"folder", "Only this folder and those below it; else all, also future ones",
      "--folder NAME"});
};

struct OfGroupGrant : OfOwner {
  ScopedAddress group = Address("group", kGetsRights);
};

struct TeamList : Request {
  static constexpr Declaration kDeclaration{"team.list", kReads, "List the teams with their members", &kTeams,
      {{"GET", "/teams", kHelpDesk}}};
  std::vector<std::string> domains = Domains();
  std::string after = OptionalText(kAfter);
  std::uint32_t limit = Count({"limit", "It counts all accounts"}, 1000, 1000);
};

struct TeamMemberships : OfAccount {
  static constexpr Declaration kDeclaration{"team.memberships", kReads, "List the teams that an account is a member of",
      &kMemberships, {{"GET", "/accounts/{address}/teams", kHelpDesk, kOrOwn}}};
};

inline constexpr Shape kAddedTeam{"AddedTeam", {{Optional(List(kStepAction)), {"actions"}, "Of a conversion"},
    {Optional(kBool), {"dry_run"}}, {Optional(kTexts), {"warnings"}}}, &kAddress};

struct TeamAdd : Request {
  static constexpr Declaration kDeclaration{"team.add", kChanges,
      "Create a mailbox without a password that its members share", &kAddedTeam, {{"POST", "/teams", kDomainAdmin}}};
  ScopedAddress address = Address({"address", "The team's address: name@domain", "ADDRESS"}, kAccount);
  bool convert = Flag({"convert", "If the account exists, keep its mail, and end its user's logins and rules",
      "--convert"});
  bool dry_run = DryRun({"dry_run", "Only show what --convert would do to the account", "--dry-run"});
};

struct AclList : OfOwner {
  static constexpr Declaration kDeclaration{"acl.list", kReads, "List the rights on an account's folders", &kAcl,
      {{"GET", "/accounts/{address}/acl", kHelpDesk, kOrOwn}}};
};

struct AclGrant : OfGrant {
  static constexpr Declaration kDeclaration{"acl.grant", kChanges,
      "Give users rights, and subscribe them to the folders", &kGranted,
      {{"PUT", "/accounts/{address}/acl/{user}", kDomainAdmin, kOrOwn, &kGrant}},
      {"{address} {user} {folder} {rights}"}};
  static constexpr Notice kNotice{"{user} was given rights on your folders ({rights})"};
  std::string rights = Text(kRights);
  bool folder_only = Flag({"folder_only", "Leave the folders below `folder` as they are"});
};

struct AclRevoke : OfGrant {
  static constexpr Declaration kDeclaration{"acl.revoke", kChanges, "Take users' rights away at once", &kRevoked,
      {{"DELETE", "/accounts/{address}/acl/{user}", kDomainAdmin, kOrOwn}}, {"{address} {user} {folder} "}};
  static constexpr std::string_view kShownBy = "acl.list";
  static constexpr Notice kNotice{"{user} has lost rights on your folders"};
};

struct AclGrantGroup : OfGroupGrant {
  static constexpr Declaration kDeclaration{"acl.grant_group", kChanges, "Give a group rights", &kGroupGrant,
      {{"PUT", "/accounts/{address}/group-acl/{group}", kDomainAdmin, 0, &kGroupGrant}}};
  static constexpr Notice kNotice{"The group {group} was given rights on your folders ({rights})"};
  std::string rights = Text(kRights);
};

struct AclRevokeGroup : OfGroupGrant {
  static constexpr Declaration kDeclaration{"acl.revoke_group", kChanges, "Take a group's rights away", &kGroupGrant,
      {{"DELETE", "/accounts/{address}/group-acl/{group}", kDomainAdmin}}};
  static constexpr std::string_view kShownBy = "acl.list";
  static constexpr Notice kNotice{"The group {group} has lost its rights on your folders"};
};

// ---- Rules, Sieve scripts and account values ----

inline constexpr std::size_t kScriptNameBytesMax = 1000;
inline constexpr Shape kVacationSettings{"VacationSettings", {{Optional(kBool), {"enabled"}},
    {Optional(kText), {"subject", "text", "first_day", "last_day", "zone", "html", "starts", "ends"}}}};
inline constexpr Shape kVacation{"Vacation", {{kBool, {"enabled"}},
    {kText, {"subject", "text", "first_day", "last_day", "zone"}}, {Optional(kText), {"html"}},
    {Optional(kText), {"starts", "ends"}, "Exact times, which take the place of the days"}}};
inline constexpr Shape kForwardSettings{"ForwardSettings", {{Optional(kTexts), {"to"}}, {Optional(kBool), {"keep"}}}};
inline constexpr Shape kForward{"Forward", {{kTexts, {"to"}}, {kBool, {"keep"}}}};
inline constexpr Shape kCondition{"Condition", {{OneOf("from|to|subject|list|body"), {"field"}},
    {OneOf("contains|lacks|is"), {"test"}}, {kText, {"value"}}}};
inline constexpr Shape kRuleSettings{"RuleSettings", {{Optional(kText), {"name", "target"}},
    {OneOf("all|any"), {"match"}}, {List(kCondition), {"conditions"}},
    {OneOf("move|flag|read|forward|discard"), {"action"}}}};
inline constexpr Shape kRule{"Rule", {{kText, {"name", "target"}}}, &kRuleSettings};
inline constexpr Shape kRules{"Rules", {{Optional(kVacation), {"vacation"}}, {Optional(kForward), {"forward"}},
    {List(kRule), {"rules"}}, {kText, {"rules_version"}}, {kBool, {"suspended", "included"}},
    {Optional(kText), {"own_script"}, "The active Sieve script, which runs after the rules"},
    {Optional(kBool), {"own_script_replies"}, "It has an out-of-office reply too"}}};
inline constexpr Shape kScript{"Script", {{kInteger, {"bytes"}}, {kBool, {"active"}}}, &kName};
inline constexpr Shape kScripts{"Scripts", {{List(kScript), {"scripts"}}}};
inline constexpr Shape kScriptText{"ScriptText", {{kText, {"text"}}}, &kName};
inline constexpr Shape kScriptAction{"ScriptAction", {{kText, {"action", "script", "rule", "remark"}},
    {kInteger, {"line"}}}};
inline constexpr Shape kScriptRun{"ScriptRun", {{List(kScriptAction), {"actions"}}, {Optional(kText), {"failure"}}}};
inline constexpr Shape kAccountValue{"AccountValue", {{kInteger, {"bytes", "revision"}}, {kBool, {"secret"}},
    {Optional(kText), {"preview", "base64"}, "Absent if it is secret"}}, &kName};
inline constexpr Shape kAccountValues{"AccountValues", {{kInteger, {"revision"}}, {List(kAccountValue), {"values"}},
    kNext}};
inline constexpr Shape kChangedValue{"ChangedValue", {{kText, {"name"}}, {kInteger, {"revision"}}}, &kAddress};

struct RulesShow : OfAccount {
  static constexpr Declaration kDeclaration{"rules.show", kReads,
      "Show out-of-office reply, forwarding and filing rules", &kRules,
      {{"GET", "/accounts/{address}/rules", kHelpDesk, kOrOwn}}};
};

struct RulesSet : OfAccount {
  static constexpr Declaration kDeclaration{"rules.set", kChanges,
      "Change out-of-office reply, forwarding and filing rules", &kRules,
      {{"PATCH", "/accounts/{address}/rules", kDomainAdmin, kOrOwn, &kRules}}};
  boost::json::value vacation = Value(Secret("vacation"), kVacationSettings);
  boost::json::value forward = Value("forward", kForwardSettings, kReceivesMail);
  boost::json::value rules = Value("rules", List(kRuleSettings), kReceivesMail);
  std::optional<std::string> rules_version = IfGiven(OptionalText({"rules_version",
      "Refuse the change if the rules have another version"}));
  bool include_own_script = Flag({"include_own_script", "Resume rules that are `suspended`"});
};

struct SieveList : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.list", kReads, "List the scripts of an account", &kScripts};
};

struct SieveGet : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.get", kReads, "Print a script", &kScriptText};
  std::string name = OptionalText({"name", "The script (default: the active one)", "[NAME]"}, kScriptNameBytesMax);
};

struct SievePut : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.put", kChanges, "Check a script and store it", &kEmpty, {},
      {"{address} {name}"}};
  std::string name = Text({"name", "Its name; a script of that name is replaced", "NAME"}, kScriptNameBytesMax);
  bool activate = Flag({"activate", "Also make it the active script", "--activate"});
  std::uint64_t body_bytes = Body("The script");
};

struct SieveActivate : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.activate", kChanges,
      "Choose the script that filters an account's mail", &kEmpty, {}, {"{address} {name}"}};
  std::string name = Text({"name", "The script; empty: none", "[NAME]"}, kScriptNameBytesMax);
};

struct SieveRemove : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.remove", kChanges, "Remove a script that is not active", &kEmpty, {},
      {"{address} {name}"}};
  std::string name = Text({"name", "The script", "NAME"}, kScriptNameBytesMax);
};

struct SieveTry : OfAccount {
  static constexpr Declaration kDeclaration{"sieve.try", kReads,
      "Show what the scripts would do with a saved mail; nothing is changed", &kScriptRun};
  ScopedAddress from = OptionalAddress({"from",
      "The envelope sender (default: Return-Path, else From); <> for a bounce", "--from ADDRESS"}, kCompared);
  ScopedAddress to = SoughtAddress({"to", "The envelope recipient (default: the account)", "--to ADDRESS"}, kCompared);
  std::uint64_t body_bytes = Body("A script of `script_bytes`, then the message");
  std::optional<std::uint64_t> script_bytes = IfGiven(Number("script_bytes", body_bytes));
};

struct OfValue : OfAccount {
  std::string name = Text("name", store::kValueNameBytesMax);
};

struct ValueChange : OfValue {
  std::optional<std::uint64_t> if_revision = IfGiven(Number("if_revision"));
};

struct UserValues : OfAccount {
  static constexpr Declaration kDeclaration{"user.values", kReads, "List the values that are stored with an account",
      &kAccountValues};
  std::string prefix = OptionalText({"prefix", "List only the names that begin with this", "--prefix TEXT"},
      store::kValueNameBytesMax);
  std::string after = OptionalText(kAfter, store::kValueNameBytesMax);
  std::uint32_t limit = Count("limit", 1000, 1000);
};

struct UserValuesGet : OfValue {
  static constexpr Declaration kDeclaration{"user.values.get", kReads, "Read a value", &kAccountValue};
};

struct UserValuesSet : ValueChange {
  static constexpr Declaration kDeclaration{"user.values.set", kChanges, "Set a value", &kChangedValue, {},
      {"{address} {name}"}};
  std::uint64_t body_bytes = Body("The value");
};

struct UserValuesRemove : ValueChange {
  static constexpr Declaration kDeclaration{"user.values.remove", kChanges, "Remove a value", &kChangedValue, {},
      {"{address} {name}"}};
};

}  // namespace admin::op
