// What has changed for one user since a state. docs/design/jmap.md, "States and changes"
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "mailboxes/emails/email.h"
#include "store/emails/email_ids.h"

namespace mailboxes {

class CachedEmails;
class VisibleFolders;

// RFC 8620 §5.2. Each id is named once. What was created and destroyed in between is not named.
template <class Id>
struct ObjectChanges {
  std::vector<Id> created{};
  std::vector<Id> updated{};
  std::vector<Id> destroyed{};
  std::string new_state{};
  bool has_more = false;
};

struct FolderChanges : ObjectChanges<store::FolderId> {
  bool has_only_counts = false;  // No other property of the updated folders has changed.
};

// An Email that the user could see at an earlier state or can see now, and whose flags or folders may have changed.
struct ChangedEmail {
  store::EmailId id;
  store::ThreadId thread;
  std::vector<store::MailboxId> mailboxes_before;  // Empty: the user did not have it.
  std::optional<Email> now;                        // Nothing: it is gone.
};

// The calls are those of AccountView. Borrows both parts, which are of the same moment.
class ChangeFinder {
 public:
  ChangeFinder(const CachedEmails* emails, const VisibleFolders* folders) : emails_(emails), folders_(folders) {}

  async::Task<std::optional<ObjectChanges<store::EmailId>>> OfEmails(std::string since, std::size_t changes_max) const;
  async::Task<std::optional<ObjectChanges<store::ThreadId>>> OfThreads(std::string since,
                                                                       std::size_t changes_max) const;
  async::Task<std::optional<FolderChanges>> OfMailboxes(std::string since, std::size_t changes_max) const;
  std::optional<FolderChanges> OfMailboxList(std::string_view since) const;
  async::Task<std::optional<std::vector<ChangedEmail>>> AllOfEmails(std::string since) const;

 private:
  const CachedEmails* emails_;
  const VisibleFolders* folders_;
};

}  // namespace mailboxes
