// SpoolFolder: where programs of the machine leave mail while the node takes none. docs/format/spool.md
//
// Any user may put a file there, and nobody can list the folder, or read, change or remove what another has left: it
// has mode 3733, and each file a name that cannot be guessed. It belongs to the node's user, and by its set-group-id
// bit so do its files to the node's group, which may read them. Whose a file is tells who wrote it; no program needs
// more rights than its caller for that.
//
// Durability: a mail is on disk when Leave() returns.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "base/result.h"
#include "mail/envelope/spool_file.h"

namespace app {

class SpoolFolder {
 public:
  explicit SpoolFolder(std::string path) : path_(std::move(path)) {}

  // For everybody. Errors: kNotFound (there is no such folder), kNoSpace, kDenied, kIo; then nothing was left.
  base::Result<> Leave(const mail::LocalMail& mail) const;

  // What follows is for the node, or root.

  // Makes the folder where it is missing, with its rights. Errors: kDenied, kIo.
  base::Result<> Make() const;
  // Calls `take` with the name of each mail that waits, until it returns false. Files that a `sendmail` which was
  // killed has left behind go after a day.
  base::Result<> ForEach(const std::function<bool(const std::string& name)>& take) const;
  // Errors: kNotFound (it is gone); else it can never be taken.
  base::Result<mail::LocalMail> Read(const std::string& name, std::uint64_t bytes_max) const;
  // Both for good, also after a power cut. Replace() leaves the one mail or the other, never both.
  base::Result<> Remove(const std::string& name) const;
  base::Result<> Replace(const std::string& name, const mail::LocalMail& mail) const;
  // Keeps a file that cannot be taken, under another name, which is returned.
  base::Result<std::string> SetAside(const std::string& name) const;

  struct Counts {
    std::uint64_t waiting = 0;
    std::uint64_t aside = 0;
  };
  base::Result<Counts> Count() const;

  const std::string& path() const { return path_; }

 private:
  base::Result<> LeaveAs(const std::string& name, const mail::LocalMail& mail) const;

  std::string path_;
};

}  // namespace app
