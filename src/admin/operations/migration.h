// The operations that move accounts in from the old IMAP server. docs/reference/migration.md
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kMigration{"Migration", {{kText, {"login"}},
    {OneOf("waiting|checking|checked|fetching|following|finishing|done|failed"), {"state"}},
    {kInteger, {"mails", "bytes"}, "That are copied"},
    {kInteger, {"mails_total", "bytes_total"}, "At the old server, as far as they are counted"},
    {kInteger, {"left_out"}}, {kText, {"trouble"}},
    {Optional(kText), {"first_login", "last_round"}},
    {Optional(kText), {"paused_until"}, "The old server throttles it, or its downloads for the day are used up"},
    {Optional(kBool), {"fits"}, "In a listing, after a dry run: whether its quota has room"}}, &kAddress};
inline constexpr Shape kMigrations{"Migrations", {{ForManagers(List(kMigration), "address"), {"accounts"}}, kNext}};
inline constexpr Shape kMigrationSummary{"MigrationSummary", {
    {kBool, {"site_login"}, "A master user or OAuth is configured, so no user's password is needed"},
    {kCounts, {"states"}, "Accounts by state"},
    {kInteger, {"stuck", "mails", "bytes", "mails_total", "bytes_total", "left_out"}}}};
inline constexpr Shape kMigrationRoom{"MigrationRoom", {
    {kInteger, {"room_bytes"}, "The mail that the site can still take, if none of it compresses"}}};

inline constexpr Shape kQuotaFit{"QuotaFit", {{kInteger, {"mails", "bytes"}, "With all that is still missing"},
    {kInteger, {"mails_max", "bytes_max"}, "0: no limit"}, {kBool, {"fits"}}}};
inline constexpr Shape kLeftOutMail{"LeftOutMail", {{kInteger, {"uid"}, "At the old server"}, {kText, {"reason"}},
    {Optional(kInteger), {"bytes"}}, {Optional(kText), {"date"}},
    {Optional(kText), {"from", "subject"}, "Not for `helpdesk`"}}};
inline constexpr Shape kCopyCounts{"CopyCounts", {{kInteger, {"source_mails", "source_bytes", "copied_mails"}},
    {kInteger, {"missing_mails", "missing_bytes"}, "Not copied so far"},
    {kInteger, {"left_out"}, "Those of them that could not be copied"}}};
inline constexpr Shape kFolderReport{"FolderReport", {{kText, {"folder"}, "At the old server"},
    {kText, {"mailbox"}, "Its name here"}, {Optional(OneOf("shared|excluded|gone")), {"skipped"}},
    {kBool, {"view"}, "Only the messages that no other folder has are counted"},
    {kBool, {"compared"}, "It has been gone through to its end"}, {kInteger, {"mails_here"}},
    {kText, {"trouble"}}, {List(kLeftOutMail), {"left_out_mails"}}}, &kCopyCounts};
inline constexpr Shape kCollectionReport{"CollectionReport", {{OneOf("calendar|contacts"), {"kind"}},
    {Optional(OneOf("shared|gone")), {"skipped"}},
    {kText, {"name"}, "At the old server; empty if its list of collections cannot be read"},
    {kInteger, {"source_items", "copied_items", "left_out"}, "Events, tasks or cards"},
    {kBool, {"compared"}, "It has been gone through to its end"}, {kText, {"trouble"}},
    {kTexts, {"left_out_items"}, "The name and the reason of the first ten"}}};
inline constexpr Shape kMigrationReport{"MigrationReport", {{kText, {"address"}}, {kBool, {"dry_run"}},
    {OneOf("complete|left_out|unfinished"), {"outcome"}}, {List(kFolderReport), {"folders"}}, {kQuotaFit, {"quota"}},
    {kMigration, {"migration"}}, {Optional(List(kCollectionReport)), {"collections"}}}, &kCopyCounts};

inline constexpr Shape kLeftOutFolder{"LeftOutFolder", {{kText, {"folder"}}, {kText, {"uids"}, "Separated by commas"},
    {kText, {"error"}}}};
inline constexpr Shape kLeftOut{"LeftOut", {{List(kLeftOutFolder), {"folders"}}}};

struct MigrateAdd : Request {
  static constexpr Declaration kDeclaration{"migrate.add", kChanges,
      "Start to move an account in: at once with a master user or OAuth, or else at its first login", &kMigration,
      {{"POST", "/migrations", kDomainAdmin}}};
  ScopedAddress address = Address({"address", "The account, which is created if it does not exist", "[ADDRESS]"},
      kAccount);
  std::string login = OptionalText({"login", "Its name at the old server, if migration.login does not give it",
      "--login NAME"});
  bool restart = Flag({"restart", "If its migration has failed, remove its password and wait for its next login",
      "--restart"});
  // Not a DryRun(), because the login at the old server belongs in the audit log.
  bool dry_run = Flag({"dry_run", "Only find out what would move, and whether it fits", "--dry-run"});
  accounts::Role viewer = CallerRole();
};

struct MigrateRun : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.run", kChanges,
      "Compare all mail of an account with the old server now, and copy what is missing", &kMigration,
      {{"POST", "/migrations/{address}/run", kDomainAdmin}}};
};

struct MigrateFinish : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.finish", kChanges,
      "Run a last round for an account, and then stop using the old server for it", &kMigration,
      {{"POST", "/migrations/{address}/finish", kDomainAdmin}}};
};

struct MigrateRemove : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.remove", kChanges,
      "Give up an account's migration; the account and the mail that is here stay", &kMigration,
      {{"DELETE", "/migrations/{address}", kDomainAdmin}}};
};

struct MigrateStatus : Page {
  static constexpr Declaration kDeclaration{"migrate.status", kReads, "Show how far the listed accounts are",
      &kMigrations, {{"GET", "/migrations", kHelpDesk}}};
  static constexpr View kView = View::kPages;
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct MigrateSummary : Request {
  static constexpr Declaration kDeclaration{"migrate.summary", kReads, "Add up how far the listed accounts are",
      &kMigrationSummary, {{"GET", "/migration-summary", kHelpDesk}}};
  std::vector<std::string> domains = Domains(kDomainsOption);
};

struct MigrateReport : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.report", kReads,
      "Compare an account with the old server by folder, as of its latest round or dry run", &kMigrationReport,
      {{"GET", "/migrations/{address}", kHelpDesk}}};
  accounts::Role viewer = CallerRole();
};

struct MigrateLeftOut : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.left_out", kReads,
      "List the messages of an account that could not be fetched, by folder and UID at the old server", &kLeftOut,
      {{"GET", "/migrations/{address}/left-out", kHelpDesk}}};
};

struct MigrateRoom : Request {
  static constexpr Declaration kDeclaration{"migrate.room", kReads, "Tell how much mail the volumes can still take",
      &kMigrationRoom, {{"GET", "/migration-room", kAdmin}}};
};

struct MigrateFit : OfAccount {
  static constexpr Declaration kDeclaration{"migrate.fit", kReads, "Tell whether more mail fits into an account's quota",
      &kQuotaFit};
  std::uint64_t mails = Number("mails");
  std::uint64_t bytes = Number("bytes");
};

}  // namespace admin::op
