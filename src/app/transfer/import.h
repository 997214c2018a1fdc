// ImportRun: brings the mail of a source into an account of a running node. docs/reference/migration.md;
// docs/design/storage.md, "Import and export".
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "app/transfer/import_report.h"
#include "app/transfer/node.h"
#include "app/transfer/progress.h"
#include "app/transfer/sorting.h"
#include "app/transfer/training.h"
#include "base/result.h"
#include "transfer/mail_source.h"

namespace app {

struct ImportOptions {
  std::string address;
  std::vector<std::string> mailboxes;  // Only these, as they are called here; empty: all.
  std::string sieve_home;              // Has Dovecot's Sieve scripts of the user; empty: none are imported.
  bool new_uids = false;               // Give new UIDs where the old ones cannot be kept.
  bool more_follows = false;           // From the same Posthorn: its next UIDs stay free.
  bool brings_deleted = false;         // Also what was deleted here since an earlier import.
  bool is_backup = false;              // Of any account. An export of this very account is one too.
  bool is_own_backup = false;          // The source is of this very account, whatever its export id says.
  bool skips_lost_uids = false;        // The account has replaced the source's, which may have given more UIDs.
  bool is_dry_run = false;
  bool teaches_filter = false;        // From the newly imported mail, unless the run restores.
  std::set<std::string> withdrawn{};  // The delivered copies of the messages with these mail ids are left out.
  // The source is a running server. A repeated run gives new UIDs to a folder that cannot keep its own, and goes on.
  bool is_live = false;
  std::uint64_t message_bytes_max = UINT64_MAX;  // Until the node has told it, which it does not in a dry run.
};

boost::json::object ToJson(const ImportReport& report);

// Each mail is asked for by its origin first, and the node takes each origin once: so a run that was cut short, on
// whichever side, is simply started again. A mail that is known gets the flags that it has at the source now, unless
// anybody changed them here. An export of this very account is its backup: then the run restores what is missing.
// Thread: one; calls block. Borrows node and source, which outlive it.
class ImportRun {
 public:
  // Gets a sentence for each thing that could not be taken, or not as it is.
  using Listener = std::function<void(const std::string&)>;
  ImportRun(TransferNode* node, transfer::MailSource* source, ImportOptions options, TransferProgress* progress,
            Listener tell)
      : node_(node), source_(source), options_(std::move(options)), progress_(progress), tell_(std::move(tell)) {}

  // Errors: what keeps all of it from going on. What single mails had is told and counted.
  base::Result<ImportReport> Run();

 private:
  class Mailbox;
  using Target = ImportTarget;
  using Folders = std::vector<transfer::SourceFolder>;
  // Without a target: a view, whose mailbox is only made if it has mail; in a dry run, one that does not exist yet.
  using Prepared = std::vector<std::pair<transfer::SourceFolder, std::optional<Target>>>;

  // Leaves the folders that are imported, under the names that they get.
  base::Result<> Place(const AccountListing& account, Folders* folders);
  void SeparateUidValidities(const AccountListing& account, Folders* folders);
  base::Result<> KeepChosen(Folders* folders) const;
  void FollowRenames(const AccountListing& account, Folders* folders);
  base::Result<Prepared> PrepareAll(const AccountListing& account, Folders folders);
  bool SkipsLostUids() const;
  base::Result<Target> Prepare(const transfer::SourceFolder& folder);
  base::Result<> ImportFolder(const transfer::SourceFolder& folder, std::optional<Target> target);
  base::Result<> ReserveUids(const transfer::SourceFolder& folder, const Target& target);
  void ReportOmitted();
  base::Result<> CountMailsHere();
  void TeachFilter();
  void TellFaults();  // And notes.
  void Failed(const std::string& sentence);
  void Tell(const std::string& sentence);

  TransferNode* node_;
  transfer::MailSource* source_;
  ImportOptions options_;
  TransferProgress* progress_;
  Listener tell_;
  bool restores_ = false;
  std::optional<MailSorter> sorter_;
  std::optional<ImportLessons> lessons_;  // Nothing: the filter does not learn from this run.
  ImportReport report_;
};

}  // namespace app
