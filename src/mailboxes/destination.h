// Destination: a folder to which a user adds messages, by upload, copy, move or rule.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "mailboxes/mailboxes.h"
#include "replog/body.h"

namespace mailboxes {

// Where a user puts a message trains the spam filter, whichever way it gets there.
//
// Thread: that of the Mailboxes, which it borrows. Errors, after Open(): kNotFound (the folder has been deleted),
// kOverQuota, kDenied (the right has ended), and those of the store.
class Destination {
 public:
  // Errors: kNotFound, kDenied (the user lacks the right to insert).
  static async::Task<base::Result<Destination>> Open(Mailboxes* user, std::string name);
  // For a folder that has been found already. Errors: kDenied.
  static base::Result<Destination> Into(Folder folder);

  const Folder& folder() const { return found_.folder; }

  // ---- Uploads. All messages of one Destination enter the folder, or none. ----
  static constexpr std::size_t kUploadsMax = store::SharedMail::kCommittedAtOnce;
  // Whether there is space and quota for the next message, as far as is known before it is sent. Errors: also kLimit.
  base::Result<> Admit(std::uint64_t size_bytes) const;
  replog::BodyWriter NewBody() const;
  struct Upload {
    store::Flags flags;
    base::WallTime internal_date;
    replog::Body body;
  };
  // For a message that others follow.
  async::Task<base::Result<>> Stage(Upload upload);
  // For the last one. The second of each pair of the result is a new UID.
  async::Task<base::Result<store::Copied>> Finish(Upload upload);

  // ---- Copies. `uids` ascend, and `from` outlives the task. ----
  async::Task<base::Result<store::Copied>> Copy(const Folder* from, Folder::Uids uids);
  // The rights on the source are checked first, because a move between accounts would otherwise fail after the copy.
  static base::Result<> CheckMoveFrom(const Folder& from);
  async::Task<base::Result<store::Copied>> Move(const Folder* from, Folder::Uids uids);

  // ---- Rules ----
  // What the queue files for the owner of a shared folder: without the flags that the user may not set.
  store::Filing::Copy CopyToFile(store::Flags flags) const;

 private:
  Destination(Mailboxes* user, FoundFolder found) : user_(user), found_(std::move(found)) {}

  // After a follower's wrong guess, which has stored nothing. False: there was none, or the folder is gone.
  async::Task<bool> FindAgain();
  store::StagedMessage Describe(const Upload& upload);
  async::Task<base::Result<store::Copied>> AppendAlone(Upload upload);
  async::Task<base::Result<store::Copied>> Transfer(const Folder* from, Folder::Uids uids, bool is_move);
  async::Task<std::optional<filter::Label>> LabelOfTransfer(filter::FolderRole from) const;

  Mailboxes* user_;
  FoundFolder found_;
  Folder::Uids staged_;
  std::vector<std::optional<filter::Label>> labels_;  // Of each upload so far.
  store::Usage usage_;                                // Of all of them.
};

}  // namespace mailboxes
