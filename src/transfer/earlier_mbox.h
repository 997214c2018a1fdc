// EarlierMbox: the file that an earlier export wrote for a mailbox, from which a later one takes the mail that the
// mailbox has lost since.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include "base/result.h"
#include "transfer/mail_target.h"
#include "transfer/mbox_source.h"

namespace transfer {

// Thread: one; calls block. The file must not change meanwhile.
class EarlierMbox {
 public:
  struct Mail {
    TargetMail mail;  // Its UID is 0 if it is from a former mailbox of this name.
    std::string bytes_with_lf;
  };

  // Errors: kInvalid (not all of the file's mail can be read), and those of the disk.
  static base::Result<EarlierMbox> Open(const std::string& path, std::uint32_t uid_validity);

  // Takes the next mail that comes before `uid`, and drops the one that has this UID. Without a UID it takes the next
  // of all. Returns nothing if there is no such mail.
  base::Result<std::optional<Mail>> TakeBefore(std::optional<std::uint32_t> uid);

 private:
  EarlierMbox(MboxSource source, SourceFolder folder) : source_(std::move(source)), folder_(std::move(folder)) {}

  MboxSource source_;
  SourceFolder folder_;
  std::deque<SourceMail> left_;  // By UID, and then those without one.
};

}  // namespace transfer
