// ScriptFollowUps: queues the mail that Sieve scripts cause for one recipient: redirects, a vacation reply,
// notifications, and the report of a failure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "accounts/archive/hold_copies.h"
#include "async/asio.h"
#include "base/result.h"
#include "deliver/local/script_delivery.h"
#include "queue/own_mail.h"
#include "sieve/account/evaluation.h"
#include "sieve/replies.h"

namespace deliver {

// Each mail takes the same slot in each attempt, and so is queued once (queue::MailQueue::FollowUp).
//
// Thread: the queue's shard. Borrows all arguments. Errors: those of the queue and of the store.
class ScriptFollowUps {
 public:
  ScriptFollowUps(const ScriptDelivery::World* world, const ScriptedMail* mail, sieve::Evaluation* evaluation)
      : world_(world), mail_(mail), evaluation_(evaluation) {}

  // For each action, before the mail is filed. The addresses of a redirect or a notification are expanded and checked
  // as if the account had submitted the mail. Returns why one of them is refused, or an empty text.
  async::Task<base::Result<std::string>> ResolveRecipients(const sieve::Action* action);
  // After that: why the action may not send its mail, or an empty text.
  async::Task<base::Result<std::string>> WhyNotForwarded(const sieve::Action* action) const;
  // Before Send(). The mail then comes back to the account if the first target of its redirects fails.
  void NoteNoCopyKept() { needs_way_back_ = true; }
  // Returns why nothing was sent after all, or an empty text. Actions that cause no mail are ignored.
  async::Task<base::Result<std::string>> Send(const sieve::Action* action);
  // After Send() for all actions.
  async::Task<base::Result<>> SendFurtherRedirects();
  // Logs it, and tells the owner of the script once a day and after each change of the scripts.
  async::Task<base::Result<>> ReportFailure(const sieve::Failure* failure);

  // Under a hold, keeps the mail as it came, unless the copy of a redirect has it. Call it after all sending, for a
  // script that leaves no such copy in the account.
  async::Task<base::Result<>> KeepReceived() const;

 private:
  bool ReserveRoomInLastSlot(const std::vector<mail::Recipient>& recipients);
  // Why the redirect may not have the authors that the script has given it, or an empty text.
  async::Task<base::Result<std::string>> WhyAuthorsAreRefused(const sieve::EditedHeader* header) const;
  async::Task<std::optional<smtp::Refusal>> CheckSender(mail::Address sender) const;
  async::Task<base::Result<std::string>> RedirectOnce(const sieve::Action* action);
  // Under a hold, keeps a copy of the mail that is about to be queued in `slot`. The envelope outlives the task.
  async::Task<base::Result<>> KeepSent(std::uint8_t slot, const mail::Envelope* envelope,
                                       accounts::HoldCopy::WriteBody write_body) const;
  accounts::HoldCopy HoldCopyFor(std::uint32_t slot) const;
  async::Task<base::Result<>> Redirect(std::uint8_t slot, std::vector<mail::Recipient> recipients,
                                       const sieve::EditedHeader* header);
  // As AdmitScriptMail(). The site's scripts are exempt.
  async::Task<std::string> Admit(const sieve::Action* action, std::size_t recipients) const;
  async::Task<base::Result<std::string>> Reply(const sieve::Action* action, const sieve::Vacation* vacation);
  async::Task<base::Result<>> Notify(const sieve::Notify* notify, std::vector<mail::Recipient> recipients);
  // Queues a mail of our own.
  async::Task<base::Result<>> Queue(std::uint8_t slot, queue::OwnMail own);
  // `from` is what the script asks for; may be empty.
  async::Task<sieve::Letterhead> LetterheadFor(std::string from) const;

  const ScriptDelivery::World* world_;
  const ScriptedMail* mail_;
  sieve::Evaluation* evaluation_;
  std::map<const sieve::Action*, std::vector<mail::Recipient>> recipients_of_;
  std::set<const sieve::Action*> leads_outside_;
  std::size_t resolved_redirects_ = 0;
  std::size_t further_count_ = 0;  // Of the recipients that have been resolved for the last slot.
  std::size_t further_bytes_ = 0;
  std::size_t redirects_ = 0;
  std::vector<mail::Recipient> further_recipients_;  // Of the redirects that share the last slot.
  const sieve::EditedHeader* further_header_ = nullptr;
  std::uint8_t notifications_ = 0;
  bool needs_way_back_ = false;
  bool has_kept_original_ = false;  // A hold's copy of a redirect has the mail as it came.
};

}  // namespace deliver
