// What all parts of this folder mean by held mail, and whose it is.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "queue/mail_queue.h"
#include "store/mail_store.h"

namespace deliver::held {

inline bool IsInQuarantine(const queue::RecipientStatus& recipient) {
  return recipient.last.hold == queue::Hold::kFilter;
}

// Whether its recipients may decide what becomes of it. A mail with a virus only an operator lets through.
bool IsForUsers(const queue::QueuedMail& mail);

// The present address of the account that a mail is for which was queued for a recipient at that time, whether or not
// the account exists yet. Empty: it goes elsewhere, or its account has been removed.
using OwnerOf = std::function<async::Task<base::Result<std::string>>(std::string recipient, base::WallTime queued_at)>;

// The positions of the recipients from whom an administrator has withdrawn the mail, ascending. Null: none.
using WithdrawnRecipients = std::function<std::vector<std::uint32_t>(const mail::Envelope&)>;

// Returns the positions of the recipients in quarantine who may decide about the mail. An archive may not, and neither
// may those from whom it is withdrawn.
std::vector<std::uint32_t> QuarantinedRecipientsOf(const queue::QueuedMail& mail, const WithdrawnRecipients& withdrawn);

// The secret that proves release addresses. It lies in the volume, so that addresses outlive a restart and a backup.
//
// Thread: the store's shard. Borrows the store.
class ReleaseKey {
 public:
  explicit ReleaseKey(store::MailStore* store) : store_(store) {}

  // Empty: there is none yet, and no address was ever made; or it could not be read.
  const std::string& bytes() const { return bytes_; }
  // Takes the one that there is. Errors: those of the store.
  async::Task<base::Result<>> Load();
  // Makes one if there is none.
  async::Task<base::Result<>> Ensure();

 private:
  store::MailStore* store_;
  std::string bytes_;
};

}  // namespace deliver::held
