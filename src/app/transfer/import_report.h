// ImportReport: what an import has done.
#pragma once

#include <cstdint>
#include <vector>

#include "app/transfer/training.h"
#include "transfer/folder_report.h"

namespace app {

struct ImportReport {
  std::uint64_t mailboxes = 0;
  std::uint64_t imported = 0;
  std::uint64_t bytes = 0;
  std::uint64_t were_there = 0;     // Imported by an earlier run, come another way, or never gone.
  std::uint64_t deleted = 0;        // Not imported again, since they were deleted or withdrawn here.
  std::uint64_t flags_changed = 0;  // Of those: they got the flags that they have at the source now.
  std::uint64_t flags_kept = 0;     // Of those: they have others there, but were changed here since.
  std::uint64_t new_uids = 0;       // Of the imported: not under their old UID, which was taken by then.
  std::uint64_t failed = 0;   // Mails, folders and lines of lists that could not be taken, each with its sentence.
  std::uint64_t scripts = 0;  // Sieve scripts.
  LearnedMails learned{};
  std::vector<transfer::FolderReport> folders{};
};

}  // namespace app
