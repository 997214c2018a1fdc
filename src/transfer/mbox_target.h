// MboxTarget: mbox files (mboxrd) with what Dovecot and c-client keep in them: UIDs, flags, keywords.
// docs/reference/migration.md.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include <sys/types.h>

#include "base/descriptor.h"
#include "base/result.h"
#include "transfer/earlier_mbox.h"
#include "transfer/files.h"
#include "transfer/mail_target.h"
#include "transfer/mbox.h"

namespace transfer {

// A mailbox is one file, which gets its name when it is whole and durable: a run that was cut short begins the mailbox
// that it was at anew. Another run writes the files of those mailboxes again that have changed since.
class MboxTarget final : public MailTarget {
 public:
  // All mailboxes of an account below a folder, as "INBOX.mbox" and "Work/2026.mbox". The folder must be missing,
  // empty, or the export of the same account. Errors: kExists, kDenied, kIo.
  static base::Result<MboxTarget> OpenFolder(const std::string& path, const ExportScope& scope);
  // One mailbox. Errors: kExists.
  static base::Result<MboxTarget> OpenFile(const std::string& path, const ExportScope& scope);

  base::Result<> Begin(const TargetMailbox& mailbox) override;
  base::Result<bool> NeedsMail(const TargetMail& mail) override;
  base::Result<> Add(const TargetMail& mail, std::string_view bytes) override;
  base::Result<> End() override;
  base::Result<> Finish() override { return {}; }

 private:
  MboxTarget(std::string folder, std::string file, ExportScope scope)
      : folder_(std::move(folder)), only_file_(std::move(file)), scope_(std::move(scope)) {}
  std::string PathOf(const std::string& mailbox) const;
  // Whether the file that is there has to be written again.
  bool NeedsFile(const TargetMailbox& mailbox);
  // Copies the mail that only the earlier file has, up to this UID or to its end.
  base::Result<> KeepEarlierMail(std::optional<std::uint32_t> uid);
  base::Result<> Write(const TargetMail& mail, std::string_view bytes_with_lf);

  std::string folder_;     // Or empty:
  std::string only_file_;  // the one file.
  ExportScope scope_;
  std::set<std::pair<dev_t, ino_t>> inodes_;  // Of the files of this run.

  // Of the mailbox at work.
  std::string path_;
  std::optional<EarlierMbox> earlier_;
  base::Descriptor file_;           // Not open: an earlier run has written it.
  std::string base_;                // For the first mail.
  MboxMark mark_;                   // The same, with zeros for the state.
  std::string state_;               // Is written in their place when all its mail is there.
  std::uint64_t state_offset_ = 0;  // In the file.
  std::uint64_t missing_ = 0;       // Mails that are to come.
};

}  // namespace transfer
