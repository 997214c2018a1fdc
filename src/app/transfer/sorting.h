// MailSorter: which mails of a source are here already, were deleted here since, or are to be imported.
// docs/design/storage.md, "Import and export".
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "app/transfer/account.h"
#include "app/transfer/import_report.h"
#include "app/transfer/node.h"
#include "app/transfer/presence.h"
#include "base/result.h"
#include "transfer/folder_copy.h"

namespace app {

// A mailbox here that mail is imported into.
struct ImportTarget {
  std::string id;
  std::uint32_t uid_validity = 0;
  std::uint32_t uid_next = 0;
  bool keeps_uids = false;
};

// A mail that was imported is known by its origin. One that is deleted here stays so, unless this run `restores`: then
// it comes back under the next origin of a chain that begins with its own, so that it can be deleted and restored again
// and again. A run that restores looks for each missing mail in all mailboxes, since users move their mail. Thread:
// one; calls block. Borrows node and source.
class MailSorter {
 public:
  MailSorter(TransferNode* node, transfer::MailSource* source, bool restores, bool is_own_backup)
      : node_(node), source_(source), presence_(node, source, is_own_backup), restores_(restores) {}

  // Before the first Sort() of a run that restores: all that the account and the source have.
  base::Result<> Compare(const AccountListing& account, const std::vector<transfer::SourceFolder>& folders);
  // Gives mails the origin under which they are to be imported, and counts those that need no import.
  base::Result<transfer::SortedMails> Sort(const transfer::SourceFolder& folder, const ImportTarget& target,
                                           std::vector<transfer::SourceMail>* mails, ImportReport* report);

 private:
  enum class State : std::uint8_t { kNew, kKnown, kDeleted };
  using Mails = std::vector<transfer::SourceMail*>;

  base::Result<std::vector<State>> FindStates(const ImportTarget& target, std::vector<transfer::SourceMail>* mails,
                                              std::vector<std::uint32_t>* known_uids);
  // Mails that are known by the origin that they had in former times get it again.
  base::Result<> TryFormerOrigins(const ImportTarget& target, std::vector<transfer::SourceMail>* mails);
  base::Result<> AddTarget(const ImportTarget& target);

  TransferNode* node_;
  transfer::MailSource* source_;
  AccountPresence presence_;
  bool restores_;
};

}  // namespace app
