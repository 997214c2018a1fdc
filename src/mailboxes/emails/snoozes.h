// Snoozes: the Emails of a user's own account that return to a folder at a time. docs/design/jmap.md, "Snooze"
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/due_work.h"
#include "mailboxes/emails/account_view.h"
#include "mailboxes/emails/email_edit.h"
#include "mailboxes/emails/snooze_record.h"

namespace mailboxes {

// A snooze holds only while the copy that it was made for lies in the Snoozed folder. So a move by any protocol cancels
// it, and an Email returns once, however often its return is run.
//
// A value, as of one moment. Thread: that of the view, which it borrows. Errors: those of the store.
class Snoozes {
 public:
  static constexpr std::size_t kSnoozesMax = 2000;
  // After its return an Email keeps its details for so long, so that clients can sort it by that time.
  static constexpr std::chrono::days kKeptAfterReturn{30};

  // In the account of somebody else there are none.
  static async::Task<base::Result<Snoozes>> Read(const AccountView* view);

  // Null: it has none.
  const SnoozeDetails* Of(const store::EmailId& email) const;
  // The `until` of each Email that has details.
  std::map<store::EmailId, base::WallTime> Times() const;
  // How many more Emails can be snoozed.
  std::size_t room() const { return kSnoozesMax - std::min(kSnoozesMax, record_count_); }

  // EditEmails(), which also gives some of these Emails new details, or none. An Email with new details must be in the
  // folder for snoozed mail after its edit. `view` is the one that this was read from, and this is out of date
  // afterwards.
  using Changes = std::map<store::EmailId, std::optional<SnoozeDetails>>;
  async::Task<std::vector<base::Result<>>> Edit(AccountView* view, std::vector<EmailEdit> edits, Changes changes,
                                                base::WallTime now) const;

  // Lets `work` bring Emails back. It borrows the others, which outlive its Stop().
  struct World {
    gateway::Client* client = nullptr;
    EmailCache* cache = nullptr;
    const base::Clock* clock = nullptr;
  };
  static void ReturnWhenDue(gateway::DueWork* work, World world);

 private:
  struct Held {
    std::string key;
    Snooze record;
  };

  explicit Snoozes(const AccountView* view) : view_(view) {}

  gateway::Client* client() const { return &view_->user()->client_; }
  // Of the Email as the view has it. Nothing: it is gone, or there is no folder for snoozed mail.
  std::optional<Snooze> NewRecord(const store::EmailId& id, const SnoozeDetails& details) const;
  void Settle(const store::EmailId& id, const std::optional<SnoozeDetails>& details, bool is_edited, base::WallTime now,
              std::vector<store::ValueChange>* values) const;

  const AccountView* view_;
  std::map<store::EmailId, Held> held_;
  std::size_t record_count_ = 0;
};

}  // namespace mailboxes
