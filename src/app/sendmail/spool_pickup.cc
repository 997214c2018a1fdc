#include "app/sendmail/spool_pickup.h"

#include "app/sendmail/local_bounce.h"
#include "app/sendmail/local_mail.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "mail/header/date.h"
#include "node/sessions/listeners.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::chrono::seconds kLookEvery{2};
constexpr std::chrono::seconds kTryAgainAfter{60};
constexpr std::size_t kLaterMax = 10'000;          // More are tried with every look.
constexpr std::uint64_t kEnvelopeBytes = 8 << 20;  // Of a file, beside the mail.

}  // namespace

SpoolPickup::SpoolPickup(async::Executor executor, const base::Clock* clock, const node::NodeConfig& config)
    : clock_(clock),
      folder_(config.SpoolFolder()),
      node_(node::LocalSmtpAddress(config)),
      hostname_(config.HostName()),
      file_bytes_max_(config.mail_size_max + kEnvelopeBytes),
      lifetime_(config.queue_lifetime),
      tasks_(executor, "spool"),
      pool_({.name = "spool", .threads = 1}) {}

async::Task<void> SpoolPickup::Stop() {
  BeginStop();
  co_await tasks_.Stop();
}

// A look costs less than being told of each change by the kernel, and also finds a folder that is made later.
async::Task<void> SpoolPickup::Run() {
  for (;;) {
    base::Ignore(co_await pool_.Run([this] { TakeAll(); }));  // The pool has no other job.
    co_await async::Sleep(kLookEvery);
  }
}

void SpoolPickup::TakeAll() {
  const auto looked = folder_.ForEach([this](const std::string& name) {
    if (!is_stopping_) TakeIfDue(name);
    return !is_stopping_;
  });
  if (!looked && !is_unreadable_) {
    base::LogWarning("spool_unreadable", {{"why", looked.error().message()},
                                          {"do",
                                           "create the folder for the node's user with mode 3733: until then sendmail "
                                           "cannot spool mail while the node is down"}});
  }
  is_unreadable_ = !looked;
}

void SpoolPickup::TakeIfDue(const std::string& name) {
  const base::SteadyTime now = clock_->SteadyNow();
  const auto later = later_.find(name);
  if (later != later_.end() && now < later->second) return;
  if (later != later_.end()) later_.erase(later);
  const auto taken = Take(name);
  if (taken) return;
  base::LogWarning("spool_mail_waits", {{"file", folder_.path() + "/" + name}, {"why", taken.error().message()}});
  if (later_.size() >= kLaterMax) std::erase_if(later_, [now](const auto& entry) { return entry.second < now; });
  if (later_.size() < kLaterMax) later_.emplace(name, now + kTryAgainAfter);
}

Result<> SpoolPickup::Take(const std::string& name) {
  const auto mail = folder_.Read(name, file_bytes_max_);
  if (!mail && mail.error().code() == Errc::kNotFound) return {};  // Its owner has taken it back.
  if (!mail) return KeepAside(name, mail.error().message());
  if (!node_) return Error(node_.error());
  LocalSmtp node;
  if (const auto refused = node.Connect(*node_)) return Error(Errc::kBusy, refused->sentence);
  Submission submission = node.SubmitOnce(*mail, TraceOf(*mail, hostname_));
  const auto written = mail::ParseDate(mail->date);
  if (written && base::AgeOf(*clock_, written->time) > lifetime_) {
    for (std::string& recipient : submission.left) {
      submission.refused.push_back({std::move(recipient), submission.why.sentence});
    }
    submission.left.clear();
  }
  if (submission.left.size() == mail->recipients.size()) return Error(Errc::kBusy, submission.why.sentence);
  RETURN_IF_ERROR(Settle(name, *mail, submission));
  node.Quit();  // Not before the file is gone: see LocalSmtp::Submit().
  base::LogInfo("spool_mail_taken", {{"id", submission.id},
                                     {"uid", mail->user_id.value_or(0)},
                                     {"from", mail->sender},
                                     {"recipients", submission.taken},
                                     {"refused", submission.refused.size()}});
  return {};
}

Result<> SpoolPickup::Settle(const std::string& name, const mail::LocalMail& mail, const Submission& submission) {
  mail::LocalMail refused = mail;
  refused.recipients.clear();
  for (const Submission::Refused& one : submission.refused) refused.recipients.push_back(one.recipient);
  const bool is_aside = !refused.recipients.empty() && mail.sender.empty();  // Nobody can be told.
  mail::LocalMail rest = mail;
  rest.recipients = submission.next;
  rest.recipients.insert(rest.recipients.end(), submission.left.begin(), submission.left.end());
  if (!refused.recipients.empty() && WantsNotice(mail)) {
    RETURN_IF_ERROR(folder_.Leave(MakeRefusalNotice(mail, submission, hostname_, clock_->WallNow())));
  }
  if (!rest.recipients.empty()) {
    if (is_aside) RETURN_IF_ERROR(folder_.Leave(refused));  // It comes to be kept aside by itself.
    return folder_.Replace(name, rest);
  }
  if (!is_aside) return folder_.Remove(name);
  RETURN_IF_ERROR(folder_.Replace(name, refused));
  return KeepAside(name, submission.why.sentence);
}

Result<> SpoolPickup::KeepAside(const std::string& name, std::string_view why) {
  ASSIGN_OR_RETURN(const std::string aside, folder_.SetAside(name));
  base::LogError("spool_mail_kept_aside", {{"file", folder_.path() + "/" + aside},
                                           {"why", why},
                                           {"do", "it is never retried: read it and remove it, or rename it to " +
                                                      name + " once the cause is fixed"}});
  return {};
}

}  // namespace app
