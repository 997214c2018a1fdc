// The operations on domains, their DKIM keys, aliases and mailing lists.
#pragma once

#include "accounts/aliases.h"
#include "accounts/profile.h"
#include "admin/operations/common.h"
#include "console/day_rows.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kDomainName{"DomainName", {{kText, {"domain"}}}};
inline constexpr Shape kDomainRow{"Domain", {{OneOf("configuration|command"), {"source"}}, {kBool, {"directory"}},
    {Optional(kText), {"id"}, "It survives a rename, and is never reused"}, {Optional(kText), {"alias_of"}},
    {InOwnDomains(Optional(kText)), {"archive"}},
    {Optional(kText), {"renamed_to"}, "Its new name, from the beginning of a rename on"},
    {kInteger, {"quota_bytes", "quota_mails", "quota_bytes_max", "accounts_max", "aliases_max"}, "0: none"},
    {Optional(kInteger), {"accounts"}}}, &kDomainName};
inline constexpr Shape kDomainDetails{"DomainDetails", {{kInteger, {"accounts"}}}, &kDomainRow};
inline constexpr Shape kDomainRemoved{"DomainRemoved", {{kTexts, {"warnings"}}}, &kDomainName};
inline constexpr Shape kDomainRows{"Domains", {{List(kDomainRow), {"domains"}}, kNext}};
inline constexpr Shape kDnsRecord{"DnsRecord", {{kText, {"record", "name", "type", "value"}},
    {Optional(kBool), {"optional"}}, {OneOf("ok|missing|other|unknown"), {"state"}}, {kText, {"found", "advice"}},
    {Optional(kTexts), {"warnings"}, "What `value` lacks"}}};
inline constexpr Shape kDnsCheck{"DnsCheck", {{List(kDnsRecord), {"records"}}, {kBool, {"has_key"}}}, &kDomainName};
inline constexpr Shape kReportedSource{"ReportedSource", {{kText, {"ip", "dkim_domain", "spf_domain"}},
    {kBool, {"dkim", "spf"}}, {kInteger, {"mails", "blocked"}}}};
inline constexpr Shape kTlsResult{"TlsResult", {{kText, {"reporter", "failure", "host", "advice"}},
    {kInteger, {"sessions"}}}};
inline constexpr Shape kReports{"Reports", {{kInteger, {"reports", "other_mails"}},
    {List(kReportedSource), {"sources"}}, {List(kTlsResult), {"tls"}}}};

struct OfDomain : Request {
  std::string domain = Domain(Required({"domain", "The domain: example.org", "DOMAIN"}));
};

struct DomainSettings : OfDomain {
  std::optional<std::uint64_t> quota_bytes = IfGiven(Size({"quota_bytes",
      "The storage quota that new accounts get; `none`: quota.bytes", "--quota SIZE"}));
  std::optional<std::uint64_t> quota_mails = IfGiven(Number({"quota_mails",
      "The message quota that they get; `none`: quota.mails", "--quota-mails NUMBER"}));
  std::optional<std::uint64_t> quota_bytes_max = IfGiven(Size({"quota_bytes_max",
      "The greatest quota that an account may be given, or `none`", "--quota-max SIZE"}));
  std::optional<std::uint64_t> accounts_max = IfGiven(Number({"accounts_max", "The most accounts, or `none`",
      "--accounts-max NUMBER"}));
  std::optional<std::uint64_t> aliases_max = IfGiven(Number({"aliases_max", "The most aliases and lists, or `none`",
      "--aliases-max NUMBER"}));
  std::optional<ScopedAddress> archive = IfGiven(OptionalAddress({"archive",
      "Gets a copy of all its mail, sent and received; or `none`", "--archive ADDRESS"}, kGetsCopies));
};

struct DomainList : Page {
  static constexpr Declaration kDeclaration{"domain.list", kReads, "List the domains", &kDomainRows,
      {{"GET", "/domains", kHelpDesk}}};
  std::vector<std::string> domains = Domains();
  std::string text = OptionalText("text");
};

struct DomainAdd : DomainSettings {
  static constexpr Declaration kDeclaration{"domain.add", kChanges, "Accept mail for a domain", &kDomainRow,
      {{"POST", "/domains", kAdmin}}, {"{domain}"}};
  std::string alias_of = OptionalText({"alias_of", "It is another name of this domain", "--alias-of DOMAIN"});
};

struct DomainShow : OfDomain {
  static constexpr Declaration kDeclaration{"domain.show", kReads, "Show a domain", &kDomainDetails,
      {{"GET", "/domains/{domain}", kHelpDesk}}};
};

struct DomainSet : DomainSettings {
  static constexpr Declaration kDeclaration{"domain.set", kChanges,
      "Set the defaults and limits of a domain's accounts, and its archive", &kDomainRow,
      {{"PATCH", "/domains/{domain}", kAdmin, 0, &kDomainRow}}, {"{domain}"}};
};

struct DomainRemove : OfDomain {
  static constexpr Declaration kDeclaration{"domain.remove", kChanges,
      "Remove a domain that has no accounts, aliases or lists", &kDomainRemoved,
      {{"DELETE", "/domains/{domain}", kAdmin}}, {"{domain}"}};
};

struct DomainCheck : OfDomain {
  static constexpr Declaration kDeclaration{"domain.check", kReads, "Check a domain's DNS records", &kDnsCheck,
      {{"GET", "/domains/{domain}/dns", kHelpDesk}}};
};

struct ReportsShow : OfDomain {
  static constexpr Declaration kDeclaration{"reports.show", kReads, "Sum up the DMARC and TLS reports about a domain",
      &kReports, {{"GET", "/domains/{domain}/reports", kHelpDesk}}};
  std::uint32_t days = Count("days", console::kDaysKept, console::kDaysKept);
};

// ---- DKIM keys ----

inline constexpr std::size_t kSelectorBytesMax = 63;
inline constexpr Label kSignNow{"now", "Start signing immediately, without checking the DNS", "--now"};
inline constexpr Shape kKeyName{"KeyName", {{kText, {"selector"}}}, &kDomainName};
inline constexpr Shape kKey{"Key", {{OneOf("rsa|ed25519"), {"type"}}, {OneOf("waiting|signing|old"), {"state"}},
    {kText, {"made", "record_name", "record"}}, {OneOf("ok|missing|other|unknown|not asked"), {"dns"}},
    {Optional(kText), {"signs_since", "record_can_go", "found"}}, {Optional(kBool), {"configured"}},
    {Optional(kBool), {"new"}, "It was created now"},
    {Optional(kBool), {"began"}, "It has just started signing"}}, &kKeyName};
inline constexpr Shape kKeys{"Keys", {{List(kKey), {"keys"}}, {Optional(kTexts), {"without_key"}, "Domains"}}};

struct OfKeys : Request {
  std::string domain = Domain(Required({"domain", "The mail domain", "DOMAIN"}));
};

struct DkimList : Request {
  static constexpr Declaration kDeclaration{"dkim.list", kReads, "List all keys, and the domains without one", &kKeys,
      {{"GET", "/keys", kAdmin}, {"GET", "/domains/{domain}/keys", kDomainAdmin}}};
  std::string domain = Domain("domain");
};

struct DkimAdd : OfKeys {
  static constexpr Declaration kDeclaration{"dkim.add", kChanges, "Create a key and print its DNS record", &kKeys,
      {{"POST", "/domains/{domain}/keys", kDomainAdmin}}, {"{domain}"}};
  std::string selector = OptionalText({"selector", "The DKIM selector (default: derived from today's date)",
      "--selector NAME"}, kSelectorBytesMax);
  std::string key = OptionalText(Secret({"key", "A private key to import, as PEM"}), 16u << 10);
  bool ed25519 = Flag({"ed25519", "Also create an Ed25519 key (RFC 8463)", "--ed25519"});
  bool now = Flag(kSignNow);
};

struct DkimRoll : OfKeys {
  static constexpr Declaration kDeclaration{"dkim.roll", kChanges,
      "Rotate keys: create a new one, which takes over once its record is published", &kKeys,
      {{"POST", "/domains/{domain}/keys/roll", kDomainAdmin}}, {"{domain}"}};
  bool now = Flag(kSignNow);
};

struct DkimCheck : Request {
  static constexpr Declaration kDeclaration{"dkim.check", kChanges,
      "Look up the keys' DNS records; a key starts signing once its record is published", &kKeys,
      {{"POST", "/domains/{domain}/keys/check", kDomainAdmin}}, {"{domain}"}};
  std::string domain = Domain({"domain", "The mail domain", "[DOMAIN]"});
};

struct DkimRemove : OfKeys {
  static constexpr Declaration kDeclaration{"dkim.remove", kChanges, "Remove a key", &kKeyName,
      {{"DELETE", "/domains/{domain}/keys/{selector}", kDomainAdmin}}, {"{domain}"}};
  std::string selector = Text({"selector", "The key's selector", "SELECTOR"}, kSelectorBytesMax);
};

// ---- Aliases and lists ----

inline constexpr Shape kAlias{"Alias", {{kTexts, {"targets"}}, {Optional(kTexts), {"warnings"}},
    {Optional(kBool), {"pattern"}, "Only if the address has the form of a pattern. False: it is literal"},
    {Optional(kBool), {"removed"}}}, &kAddress};
inline constexpr Shape kImportedAliases{"ImportedAliases", {{Optional(kTexts), {"warnings"}},
    {Optional(kTexts), {"unknown_targets"}, "Addresses here that are neither an account nor an alias"}}, &kImported};
inline constexpr Shape kAliases{"Aliases", {{List(kAlias), {"aliases"}}, kNext}};
inline constexpr std::string_view kModerations = "nobody|non-members|everybody";
inline constexpr Label kModerationLabel{"moderation", "Whose posts wait for an owner: nobody, non-members or everybody",
    "--moderation WHOSE"};
inline constexpr Shape kMailingList{"List", {{kTexts, {"members", "senders", "owners", "unsubscribed"}},
    {kBool, {"members_only", "list_fields"}}, {OneOf(kModerations), {"moderation"}},
    {kText, {"owner", "name", "external_id"}}, {Optional(kTexts), {"warnings"}},
    {Optional(kBool), {"removed"}}}, &kAddress};
inline constexpr Shape kLists{"Lists", {{List(kMailingList), {"lists"}}, kNext}};

inline constexpr Label kOnlyIfNew{"only_if_new", "Fail if it exists", "--only-if-new"};

struct OfAlias : Request {
  ScopedAddress address = Address({"address", "The alias: name@domain, or @domain for the catch-all", "ADDRESS"},
      kAccount);
};

struct OfList : Request {
  ScopedAddress address = Address({"address", "The list: name@domain", "ADDRESS"}, kAccount);
};

struct AliasSearch : Page {
  std::vector<std::string> domains = Domains(kDomainsOption);
  std::string text = OptionalText("text");
};

struct AliasEntry : OfAlias {
  std::vector<ScopedAddress> targets = Addresses({"targets",
      "Where its mail goes: addresses here or elsewhere", "TARGET"}, kReceivesMail, accounts::kTargetsMax);
  bool pattern = Flag({"pattern", "A * at the start or the end of the name stands for any text", "--pattern"});
};

struct AliasList : AliasSearch {
  static constexpr Declaration kDeclaration{"alias.list", kReads, "List the aliases that commands have made", &kAliases,
      {{"GET", "/aliases", kHelpDesk}}};
};

struct AliasAdd : AliasEntry {
  static constexpr Declaration kDeclaration{"alias.add", kChanges,
      "Create an alias or a forwarding, or add targets to one", &kAlias, {{"POST", "/aliases", kDomainAdmin}}};
  bool replace = Flag({"replace", "Remove the targets that it had", "--replace"});
  std::vector<ScopedAddress> without = Addresses({"without", "Remove these targets, if it has them"}, kCompared,
      accounts::kTargetsMax);
  bool only_if_new = Flag(kOnlyIfNew);
};

struct AliasImport : Request {
  static constexpr Declaration kDeclaration{"alias.import", kChanges, "Set up to 1000 aliases", &kImportedAliases,
      {{"POST", "/alias-imports", kDomainAdmin}}, {"{aliases}"}};
  std::vector<Arguments> aliases = Entries("aliases", 1000, kAlias, ArgumentsOf<AliasEntry>);
  bool keep_existing = Flag({"keep_existing", "Leave the aliases that exist as they are"});
  bool dry_run = DryRun({"dry_run", "Only check the file", "--dry-run"});
};

struct AliasConvert : OfAlias {
  static constexpr Declaration kDeclaration{"alias.convert", kChanges,
      "Turn a literal alias such as shop-*@example.org into a pattern", &kAlias,
      {{"POST", "/aliases/{address}/convert", kDomainAdmin}}};
};

struct AliasShow : OfAlias {
  static constexpr Declaration kDeclaration{"alias.show", kReads, "Show the targets of an alias", &kAlias,
      {{"GET", "/aliases/{address}", kHelpDesk}}};
};

struct AliasRemove : OfAlias {
  static constexpr Declaration kDeclaration{"alias.remove", kChanges, "Remove an alias, or some of its targets",
      &kAlias, {{"DELETE", "/aliases/{address}", kDomainAdmin}}};
  std::optional<std::vector<ScopedAddress>> targets = IfGiven(Addresses({"targets",
      "Only these targets", "[TARGET]"}, kCompared, accounts::kTargetsMax));
};

struct ListList : AliasSearch {
  static constexpr Declaration kDeclaration{"list.list", kReads, "List the mailing lists", &kLists,
      {{"GET", "/lists", kHelpDesk}}};
};

struct ListAdd : OfList {
  static constexpr Declaration kDeclaration{"list.add", kChanges,
      "Create a mailing list, add members to it, or change it", &kMailingList, {{"POST", "/lists", kDomainAdmin}}};
  static constexpr std::string_view kShownBy = "list.show";
  std::vector<ScopedAddress> targets = Addresses({"members",
      "Addresses here or elsewhere, other lists, and @domain for all people of a domain", "[MEMBER]"}, kMembers,
      accounts::kTargetsMax);
  std::optional<bool> members_only = IfGiven(Flag({"members_only", "Refuse mail from anybody else", "--members-only"}));
  std::optional<std::vector<ScopedAddress>> senders = IfGiven(Addresses({"senders",
      "All who may write to a members-only list beside its members: addresses or @domain", "--sender ADDRESS"},
      kCompared, accounts::kTargetsMax));
  std::optional<ScopedAddress> owner = IfGiven(OptionalAddress({"owner",
      "Gets the bounces in place of the sender; or `none`", "--owner ADDRESS"}, kSentAs));
  // An owner gets rights too, and may stand in for a missing `owner`: see accounts::BounceAddressOf().
  std::optional<std::vector<ScopedAddress>> owners = IfGiven(Addresses({"owners",
      "All accounts that manage its members and moderate its posts; or `none`", "--run-by ADDRESS"}, kSentAs, 20));
  std::optional<std::string> moderation = IfGiven(Word(kModerationLabel, kModerations));
  std::optional<bool> list_fields = IfGiven(Flag({"list_fields",
      "Send posts as the list's own mail, with the List- fields and an unsubscribe link", "--list-fields"}));
  bool replace = Flag({"replace", "Remove the members that it had", "--replace"});
  std::vector<ScopedAddress> without = Addresses({"without", "Remove these members, if it has them"}, kCompared,
      accounts::kTargetsMax);
  bool only_if_new = Flag(kOnlyIfNew);
  std::optional<std::string> name = IfGiven(OptionalText("name", accounts::Profile::kTextBytesMax));
  std::optional<std::string> external_id = IfGiven(OptionalText("external_id", accounts::Profile::kTextBytesMax));
};

struct ListShow : OfList {
  static constexpr Declaration kDeclaration{"list.show", kReads, "Show a list with its members", &kMailingList,
      {{"GET", "/lists/{address}", kHelpDesk}}};
};

struct ListRemove : OfList {
  static constexpr Declaration kDeclaration{"list.remove", kChanges, "Remove a list, or some of its members",
      &kMailingList, {{"DELETE", "/lists/{address}", kDomainAdmin}}};
  std::optional<std::vector<ScopedAddress>> targets = IfGiven(Addresses({"members",
      "Only these members", "[MEMBER]"}, kCompared, accounts::kTargetsMax));
};

}  // namespace admin::op
