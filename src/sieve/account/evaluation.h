// Evaluation: runs the site's and the account's scripts on one message, and fetches what they turn out to need. It
// changes nothing, so it serves both a delivery and `posthorn sieve try`.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "async/asio.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "mail/envelope/delivery_id.h"
#include "mail/envelope/envelope.h"
#include "mailboxes/mailboxes.h"
#include "routing/address_book.h"
#include "sieve/account/runner.h"
#include "sieve/account/seen_ids.h"
#include "sieve/inputs.h"
#include "sieve/plan.h"

namespace sieve {

// One recipient of a message.
struct Job {
  std::string address;  // Of the account, canonical.
  store::Recipient account;
  std::shared_ptr<const CompiledScripts> scripts;      // The account's.
  std::shared_ptr<const routing::AddressBook> tables;  // May be null.
  const mail::Envelope* envelope = nullptr;            // Borrowed.
  std::uint32_t recipient = 0;                         // In the envelope.
  mail::Class cls = mail::Class::kNormal;
  mail::DeliveryId delivery_id = mail::DeliveryId::None();
  base::WallTime arrived{};  // What `currentdate` sees, so that it is the same for each attempt.
  base::WallTime now{};
  bool ignores_site_discard = false;
  std::string prefix{};  // The fields that delivery puts before the message.
  std::uint64_t size_bytes = 0;
  std::function<async::Task<base::Result<std::string>>(std::uint64_t size)> read_start{};
  std::function<async::Task<base::Result<std::string>>()> read_excerpt{};  // That of sieve::Excerpt.
};

// Thread: the runner's, which it borrows. Errors: those of the runner and of reading the message.
class Evaluation {
 public:
  Evaluation(Runner* runner, Job job);

  // Once, before all that follows. If the plan has tracked ids, other runs that track some wait until this is
  // destroyed, unless the script is slow.
  async::Task<base::Result<Plan>> Run();

  // Where the copy goes. The id is 0 where the mail would go without a script. Nothing: there is no such folder into
  // which the account may file, or none for the recipient's detail.
  async::Task<base::Result<std::optional<Folder>>> FolderFor(Store store);
  // For a folder that FolderFor() has not found.
  std::string NameOfMissing(const Store& store) const;
  // Why a vacation reply, notification or redirect must not be sent for this message; empty: it may.
  std::string_view WhyLeftOut(const Action& action);
  // Whether mail to the address reaches this account, and no other one.
  bool IsOwn(const mail::Address& address) const;

  const Job& job() const { return job_; }
  // The account's, in whose name the scripts act.
  mailboxes::Mailboxes* mailboxes() { return &mailboxes_; }
  Message* message() { return &*message_; }
  const SeenIds& seen() const { return seen_; }

 private:
  // Returns the recipient's detail if the mail is filed by it, and else an empty text.
  std::string FolderInDetail() const;
  async::Task<base::Result<>> ReadHeader();
  async::Task<base::Result<>> ReadBody();
  void SetMessage(const std::string& text, bool has_body);
  async::Task<base::Result<>> Fetch(Need need);
  async::Task<base::Result<Plan>> FollowRenames(Plan plan);
  async::Task<base::Result<>> ListFolders();
  async::Task<base::Result<>> ListSharedFolders();

  Runner* runner_;
  Job job_;
  mailboxes::Mailboxes mailboxes_;
  SeenIds seen_;
  Inputs inputs_;
  std::optional<Message> message_;
  Folders folders_;
  bool has_shared_folders_ = false;  // In `folders_`.
  std::shared_ptr<const CompiledScripts> global_scripts_;
  async::TaskLock::Held duplicates_lock_;
};

// Whether finding or creating a folder has failed because of its name or the rights on it, and not for the moment.
bool IsAboutName(const base::Error& error);

// "\\Junk" and back; kNone is the empty text, and what any other name gives.
std::string_view AttributeOf(store::SpecialUse use);
store::SpecialUse UseOfAttribute(std::string_view attribute);

}  // namespace sieve
