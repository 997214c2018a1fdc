// Import: stores objects that come from a file or from another server. It sends no invitations.
// docs/design/calendars.md, "Import"
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "collections/admission.h"
#include "collections/collections.h"
#include "collections/view.h"
#include "vobject/files/import_file.h"

namespace collections {

struct ImportOptions {
  bool is_dry_run = false;
  // Otherwise an object is replaced only if an import has written it last, and not by an older version.
  bool replaces_changed = false;
  // Only for a migration: it stands for the old server's collection, and begins the names of new objects. What has been
  // deleted here then stays deleted.
  std::string origin{};
  Admission admission{};
};

struct ImportCounts {
  static constexpr std::size_t kProblemsMax = 100;

  std::uint64_t added = 0;
  std::uint64_t changed = 0;
  std::uint64_t unchanged = 0;
  std::uint64_t kept = 0;  // They differ, but were changed or deleted here, or are newer.
  std::uint64_t failed = 0;
  std::vector<std::string> problems{};  // Of the first that have failed.

  void Fail(std::string problem);
  void Add(const ImportCounts& more);
};

// Returns the owner's view of a collection, which is created as `wanted` if it is missing. A dry run creates
// nothing, and only another dry run may use the view that it returns.
async::Task<base::Result<View>> EnsureImportTarget(Collections* store, Collection wanted, bool is_dry_run);

// Objects are matched by their UID, so a repeated import changes nothing. One that cannot be stored is counted, and
// stops no other. `store` and `file` outlive the task.
// Errors: those of Collections, such as kOverQuota. What was stored until then stays.
async::Task<base::Result<ImportCounts>> Import(Collections* store, View view, std::vector<vobject::ValidObject> objects,
                                               ImportOptions options);
// Errors: also kInvalid (the file has cards and the collection is a calendar, or the reverse).
async::Task<base::Result<ImportCounts>> Import(Collections* store, View view, const vobject::ImportFile* file,
                                               ImportOptions options);

// Cancels the events that came from `origin`, are unchanged here, have not ended, and whose UID is no longer `present`
// there. Unlike a deletion this loses nothing if the old server's list was wrong, and the next import undoes it.
async::Task<base::Result<>> CancelMissingEvents(Collections* store, View view, std::string origin,
                                                std::set<std::string> present);

}  // namespace collections
