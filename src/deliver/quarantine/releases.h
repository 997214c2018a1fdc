// Releases: what mail to release addresses does.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/quarantine/quarantine.h"
#include "deliver/quarantine/release_address.h"
#include "mail/address/address.h"
#include "queue/mail_queue.h"

namespace deliver::held {

// Thread: the queue's shard. Borrows the key.
class Releases {
 public:
  struct World {
    // As MailQueue::Show() and Release(), in whichever node's queue the mail is.
    std::function<async::Task<base::Result<std::optional<queue::QueuedMail>>>(queue::QueueId)> show;
    std::function<async::Task<base::Result<>>(queue::QueueId, std::vector<std::uint32_t> recipients, mail::Class)>
        release;
    const ReleaseKey* key = nullptr;
    OwnerOf owner_of;
    base::Counter* released = nullptr;  // Mails, each for one user.
    // Hears of a mail that a user wants, while it is still held: a filter can learn from it. Null: nobody does.
    std::function<async::Task<void>(queue::QueueId, std::string account)> before_release{};
    WithdrawnRecipients withdrawn{};
  };
  explicit Releases(World world) : world_(std::move(world)) {}

  // Whether it has the form of one. Quick.
  static bool IsReleaseAddress(const mail::Address& address) { return ReleaseName::Parse(address.local).has_value(); }

  // Whether a mail to this address would release something now. Errors, each with a sentence for who writes to it:
  // kDenied (we never made it), kNotFound (the mail is not held any more), kBusy (its queue cannot be asked).
  async::Task<base::Result<>> Check(mail::Address address) const;
  // Lets the held mail through to its user. Durable when it returns. Errors: as Check(), and those of the queue.
  async::Task<base::Result<>> Release(mail::Address address);
  // The same for a user who has been identified in another way. Errors: kNotFound, kDenied (it has a virus).
  async::Task<base::Result<>> ReleaseFor(queue::QueueId id, std::string account);
  // The recipients to drop when that account deletes the mail. Errors: kNotFound.
  async::Task<base::Result<std::vector<std::uint32_t>>> FindDeletable(queue::QueueId id, std::string account) const;

  // The indexes of the recipients for whom a mail is in quarantine, by the present addresses of their accounts.
  using Recipients = std::map<std::string, std::vector<std::uint32_t>>;
  async::Task<base::Result<Recipients>> RecipientsOf(const queue::QueuedMail* mail) const;

 private:
  struct Held {
    queue::QueuedMail mail;
    std::string account;
    std::vector<std::uint32_t> recipients;  // All that are this user's.
  };
  async::Task<base::Result<Held>> Find(mail::Address address) const;
  async::Task<base::Result<Held>> FindFor(queue::QueueId id, std::string account) const;
  async::Task<base::Result<>> Let(Held held);

  World world_;
};

}  // namespace deliver::held
