// MaildirTarget: a Maildir with its folders, as Dovecot reads it: UIDs, flags, keywords, dates.
// docs/reference/migration.md, "posthorn export".
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <sys/types.h>

#include "base/descriptor.h"
#include "base/result.h"
#include "transfer/files.h"
#include "transfer/mail_target.h"
#include "transfer/maildir_names.h"

namespace transfer {

// A mail's file gets its place in cur when its bytes are durable; many get theirs together, since one flush costs as
// much as many. Its name is made of UIDVALIDITY and UID, so another run knows it. dovecot-uidlist is written last.
class MaildirTarget final : public MailTarget {
 public:
  // Makes the folder; one that is there must be empty, or the export of the same account. Errors: kExists,
  // kDenied, kIo.
  static base::Result<MaildirTarget> Open(const std::string& path, MaildirLayout layout, const ExportScope& scope);

  base::Result<> Begin(const TargetMailbox& mailbox) override;
  base::Result<bool> NeedsMail(const TargetMail& mail) override;
  base::Result<> Add(const TargetMail& mail, std::string_view bytes) override;
  base::Result<> End() override;
  base::Result<> Finish() override;

 private:
  MaildirTarget(std::string path, MaildirLayout layout, bool is_whole, base::Descriptor root)
      : path_(std::move(path)), layout_(layout), is_whole_(is_whole), root_(std::move(root)) {}
  base::Result<> MakeFolders(const std::string& name);
  base::Result<> KeepName(const std::string& name);
  base::Result<> FindWritten();
  base::Result<> ChooseKeywords(const TargetMailbox& mailbox);
  base::Result<> NamePending();
  // Returns the lines of dovecot-uidlist by UID, also for the files of mail that the mailbox has lost.
  std::map<std::uint32_t, std::string> UidListLines() const;
  // "1700000000.V5U12.posthorn": before the sizes and flags.
  std::string StemOf(const TargetMail& mail) const;

  std::string path_;
  MaildirLayout layout_;
  bool is_whole_;
  base::Descriptor root_;
  std::vector<std::string> subscribed_;
  std::set<std::pair<dev_t, ino_t>> inodes_;  // Of the folders of this run.

  // Of the mailbox at work.
  const TargetMailbox* mailbox_ = nullptr;
  std::string folder_;
  std::vector<std::string> keywords_;
  std::map<std::string, std::string> written_;  // Stem -> file name in cur.
  std::uint64_t lost_keywords_ = 0;
  struct Pending {
    std::string stem;  // Its name in tmp.
    std::string name;  // Its name in cur.
  };
  std::vector<Pending> pending_;
  std::uint64_t pending_bytes_ = 0;
};

}  // namespace transfer
