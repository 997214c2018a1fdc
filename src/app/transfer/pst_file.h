// Outlook's PST files, which a confined readpst unpacks into .eml, .ics and .vcf files. docs/decisions/0160-readpst.md
#pragma once

#include <string>
#include <vector>

#include <sys/types.h>

#include "base/descriptor.h"
#include "base/result.h"
#include "node/scratch_folder.h"

namespace app {

// By its first bytes.
bool IsPstFile(const std::string& path);

// A private folder below $TMPDIR or /var/tmp, which goes with the object, or with the process however that ends.
// Thread: forks, so the process has only one.
class UnpackedPst {
 public:
  enum class Items : bool { kAll, kCalendarsAndContacts };

  UnpackedPst();
  ~UnpackedPst();
  UnpackedPst(const UnpackedPst&) = delete;
  UnpackedPst& operator=(const UnpackedPst&) = delete;

  // Returns a sentence for each folder with items that readpst has left out. Errors: kNotFound (readpst is missing),
  // kUnsupported (it cannot be confined), kCorrupt, kNoSpace, kIo.
  base::Result<std::vector<std::string>> Fill(const std::string& path, Items items = Items::kAll);
  const std::string& folder() const { return scratch_.path(); }

 private:
  base::Result<> StartCleaner();

  node::ScratchFolder scratch_;
  pid_t cleaner_ = -1;         // A child that removes the folder.
  base::Descriptor lifeline_;  // The cleaner waits until this pipe is closed.
};

}  // namespace app
