// Outlook's PST files, which only confined processes read: libpff their mail, and readpst their calendars and contacts.
// docs/decisions/0160-pst-files.md
#pragma once

#include <string>

#include <sys/types.h>

#include "base/descriptor.h"
#include "base/result.h"
#include "node/scratch_folder.h"

namespace app {

// By its first bytes.
bool IsPstFile(const std::string& path);

// Returns a file without a name in $TMPDIR or /var/tmp, which has the items for a transfer::PstSource. Forks, so the
// process has only one thread. Errors: kUnsupported (the reader cannot be confined), kCorrupt, kNoSpace, kIo.
base::Result<base::Descriptor> SpoolPstFile(const std::string& path);

// The events and contacts as .ics and .vcf files, in a private folder below $TMPDIR or /var/tmp. The folder goes with
// the object, or with the process however that ends.
// Thread: forks, so the process has only one.
class UnpackedPst {
 public:
  UnpackedPst();
  ~UnpackedPst();
  UnpackedPst(const UnpackedPst&) = delete;
  UnpackedPst& operator=(const UnpackedPst&) = delete;

  // Errors: kNotFound (readpst is missing), kUnsupported (it cannot be confined), kCorrupt, kNoSpace, kIo.
  base::Result<> Fill(const std::string& path);
  const std::string& folder() const { return scratch_.path(); }

 private:
  base::Result<> StartCleaner();

  node::ScratchFolder scratch_;
  pid_t cleaner_ = -1;         // A child that removes the folder.
  base::Descriptor lifeline_;  // The cleaner waits until this pipe is closed.
};

}  // namespace app
