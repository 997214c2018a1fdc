// The operations on legal holds, the search across mailboxes with the right to it, and spread archives.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kHoldReasonBytesMax = 500;
inline constexpr Shape kHold{"Hold", {{kText, {"id"}, "Of the account, or `@` and that of the domain"},
    {OneOf("account|removed_account|domain"), {"kind"}}, {kText, {"reason", "placed_by", "placed_at"}},
    {Optional(kTexts), {"warnings"}}}, &kName};
inline constexpr Shape kHolds{"Holds", {{List(kHold), {"holds"}}, kNext}};

struct OfHold : Request {
  std::string name = Text({"name", "An account's address, a domain, or an id from `hold list`", "NAME"});
  std::string reason = Text({"reason", "Why, for the audit log: a case number, for example", "--reason TEXT"},
      kHoldReasonBytesMax);
};

struct HoldAdd : OfHold {
  static constexpr Declaration kDeclaration{"hold.add", kChanges,
      "Place a legal hold: no mail of the account or domain expires or can be erased", &kHold,
      {{"POST", "/holds", kAdmin}}, {"{name}"}};
};

struct HoldLift : OfHold {
  static constexpr Declaration kDeclaration{"hold.lift", kChanges,
      "Lift a legal hold; deleted mail that only the hold has kept is then removed for good", &kHold,
      {{"POST", "/holds/{name}/lift", kAdmin}}, {"{name}"}};
};

struct HoldList : Page {
  static constexpr Declaration kDeclaration{"hold.list", kReads, "List the legal holds", &kHolds,
      {{"GET", "/holds", kAdmin}}};
  ScopedAddress address = OptionalAddress({"address", "Only the holds that cover this account", "[ADDRESS]"}, kAccount);
};

// ---- The right to search ----

inline constexpr Shape kSearchRight{"SearchRight", {{kBool, {"is_granted"}}, {kTexts, {"domains"}, "Empty: all"},
    {Optional(kText), {"granted_by", "granted_at"}}}, &kAddress};
inline constexpr Shape kSearchRights{"SearchRights", {{List(kSearchRight), {"rights"}}, kNext}};

struct ComplianceGrant : OfAccount {
  static constexpr Declaration kDeclaration{"compliance.grant", kChanges,
      "Let an account search and export the mail of others", &kSearchRight,
      {{"POST", "/accounts/{address}/search-right", kAdmin}}};
  std::vector<std::string> domains = Texts({"domains", "Only the mail of this domain; by default that of all",
      "--domain DOMAIN"}, accounts::Role::kDomainsMax);
};

struct ComplianceRevoke : OfAccount {
  static constexpr Declaration kDeclaration{"compliance.revoke", kChanges, "Take that right away", &kSearchRight,
      {{"DELETE", "/accounts/{address}/search-right", kAdmin}}};
};

struct ComplianceRight : OfAccount {
  static constexpr Declaration kDeclaration{"compliance.right", kReads,
      "Show whether an account may search the mail of others", &kSearchRight,
      {{"GET", "/accounts/{address}/search-right", kAdmin, kOrOwn}}};
};

struct ComplianceRights : Page {
  static constexpr Declaration kDeclaration{"compliance.rights", kReads,
      "List the accounts that may search the mail of others", &kSearchRights, {{"GET", "/search-rights", kAdmin}}};
};

// ---- Search and export ----

inline constexpr Shape kSearchProgress{"SearchProgress", {{kInteger, {"accounts_searched"}, "So far"},
    {kInteger, {"accounts"}, "All that are searched, as counted at the start"},
    {Optional(kTexts), {"warnings"}, "Of this page. With any, the result may lack messages"}, kNext}};
inline constexpr Shape kSearchHit{"SearchHit", {{kText, {"folder", "received", "from", "to", "subject"}},
    {kInteger, {"bytes"}}, {kBool, {"is_deleted", "is_of_removed_account"}}}, &kAddress};
inline constexpr Shape kSearchHits{"SearchHits", {{List(kSearchHit), {"mails"}}}, &kSearchProgress};
inline constexpr Shape kExportPiece{"ExportPiece", {{kText, {"file"}, "The name of the message's file"},
    {kText, {"base64"}, "Its next bytes"}, {kBool, {"is_last"}}}};
inline constexpr Shape kExportPage{"ExportPage", {{List(kExportPiece), {"pieces"}},
    {kText, {"manifest"}, "The next lines of manifest.csv"}}, &kSearchProgress};

inline constexpr std::size_t kSoughtBytesMax = 200;
inline constexpr std::size_t kSoughtPlacesMax = 30;

// These operations write their own audit entry, before they read any mail.
struct MailQuery : Request {
  ScopedAddress address = OptionalAddress({"address", "The caller's own account, which must have the right"}, kAccount);
  std::vector<std::string> accounts = Texts({"accounts", "Search this account, and removed ones that had its address",
      "--account ADDRESS"}, kSoughtPlacesMax);
  std::vector<std::string> domains = Texts({"domains", "Search the accounts of this domain; by default all accounts",
      "--domain DOMAIN"}, kSoughtPlacesMax);
  std::string from = OptionalText({"from", "Text in the From field", "--from TEXT"}, kSoughtBytesMax);
  std::string to = OptionalText({"to", "Text in To, Cc, Bcc or the envelope", "--to TEXT"}, kSoughtBytesMax);
  std::string subject = OptionalText({"subject", "Text in the subject", "--subject TEXT"}, kSoughtBytesMax);
  std::string text = OptionalText({"text", "Text anywhere in the header or the body", "--text TEXT"}, kSoughtBytesMax);
  std::string since = OptionalText({"since", "Received on this day or later, in UTC", "--since YYYY-MM-DD"}, 10);
  std::string until = OptionalText({"until", "Received on this day or earlier, in UTC", "--until YYYY-MM-DD"}, 10);
  std::string reason = OptionalText({"reason", "Why, for the audit log", "--reason TEXT"}, kSoughtBytesMax);
  std::string after = OptionalText({"after", "The `next` of the previous page, which may have been empty"}, 16'384);
};

struct ComplianceSearch : MailQuery {
  static constexpr Declaration kDeclaration{"compliance.search", kReads,
      "Search the mail of many accounts, including deleted mail and removed accounts", &kSearchHits,
      {{"POST", "/accounts/{address}/compliance/search", kAdmin, kOrOwn}}};
};

struct ComplianceExport : MailQuery {
  static constexpr Declaration kDeclaration{"compliance.export", kReads,
      "Export the messages that such a search finds, with a manifest", &kExportPage,
      {{"POST", "/accounts/{address}/compliance/export", kAdmin, kOrOwn}}};
};

// Internal: docs/format/cluster-words.md
struct NodeReadDeleted : Request {
  static constexpr Declaration kDeclaration{"node.read_deleted", kReads,
      "Read part of a deleted message from this node's replica", nullptr};
  std::string account = Text("account", 16);
  std::uint64_t number = Number("number", UINT32_MAX);
  std::uint64_t offset = Number("offset");
};

// ---- Spread archives ----

inline constexpr Shape kArchiveShards{"ArchiveShards", {{kTexts, {"shards"},
    "The addresses under which the `mailbox` calls reach them; none if it is not spread"}}, &kAddress};

struct UserSpreadArchive : OfAccount {
  static constexpr Declaration kDeclaration{"user.spread_archive", kChanges,
      "Store an archive's new copies on all nodes, where a login to it does not see them", &kArchiveShards};
};

struct UserArchiveShards : OfAccount {
  static constexpr Declaration kDeclaration{"user.archive_shards", kReads, "List the shards of a spread archive",
      &kArchiveShards};
};

}  // namespace admin::op
