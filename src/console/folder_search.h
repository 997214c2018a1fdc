// Searches all folders of an account by sender and subject. docs/design/console.md, "Where is my mail?"
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "filter/training/folder_role.h"
#include "mail/envelope/verdict.h"
#include "mailboxes/mailboxes.h"

namespace console {

struct StoredMail {
  std::string folder{};
  filter::FolderRole role = filter::FolderRole::kOrdinary;
  store::MailboxId mailbox{};
  store::MessageState state{};
  std::string from{};
  std::string to{};
  std::string subject{};
  std::string mail_id{};  // Of its first Received field, by which the history knows it. May be empty.
  std::optional<mail::Verdict> verdict{};
};

struct StoredMails {
  std::vector<StoredMail> mails{};  // The newest first.
  bool has_more = false;            // More match, or not all could be searched.
};

// The user's own newest `limit` mails that have `text` in From or Subject, or in To if they were sent. It reads at most
// 50,000 headers, and in a folder with a search index only those of possible matches. Without `is_wanted` it searches
// all folders.
//
// Thread: that of `user`. Errors: those of the store.
async::Task<base::Result<StoredMails>> SearchFolders(mailboxes::Mailboxes* user, std::string text, std::size_t limit,
                                                     std::function<bool(filter::FolderRole)> is_wanted = {});

}  // namespace console
