// ImportLessons: chooses the imported mails that the filter learns from, and has the node learn them.
// docs/reference/migration.md, "Spam training"
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "app/transfer/account.h"
#include "app/transfer/node.h"
#include "app/transfer/progress.h"
#include "base/result.h"
#include "filter/training/folder_role.h"
#include "transfer/mail_source.h"

namespace app {

struct LearnedMails {
  std::uint64_t spam = 0;
  std::uint64_t good = 0;
};

// Thread: one; Teach() blocks. Memory: kMailsMax small entries of each kind, however much is imported.
class ImportLessons {
 public:
  static constexpr std::size_t kMailsMax = 500;

  struct Lesson {
    std::string mailbox_id;
    std::uint32_t uid = 0;
    std::uint64_t size_bytes = 0;
    bool is_spam = false;
  };

  // `folders`: those of the source, under the names that they have here.
  ImportLessons(const AccountListing& account, const std::vector<transfer::SourceFolder>& folders);

  // The mails that follow go into this mailbox.
  void BeginFolder(const std::string& name, std::string mailbox_id);
  // The node has just stored the mail under this UID, and did not have it before.
  void Add(const transfer::SourceMail& mail, std::uint32_t uid);

  // The newest mails of each kind: the fewer, the more the filter knows of that kind. They are returned in the order
  // of learning: the oldest first, and both kinds spread evenly, since an online learner leans to what it saw last.
  std::vector<Lesson> Choose(LearnedMails known) const;
  // Adds to `learned` as it goes. Errors: of TransferNode::Call.
  base::Result<> Teach(TransferNode* node, const std::string& address, TransferProgress* progress,
                       LearnedMails* learned) const;

 private:
  using ByDate = std::multimap<std::int64_t, Lesson>;

  std::vector<store::Mailbox> folders_;  // Only their names and uses.
  filter::FolderRole role_ = filter::FolderRole::kOrdinary;
  std::string mailbox_id_;
  ByDate spam_;
  ByDate good_;
};

}  // namespace app
