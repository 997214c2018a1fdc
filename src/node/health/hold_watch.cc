#include "node/health/hold_watch.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

#include <fmt/format.h>

namespace node {
namespace {

using queue::Hold;
using service::FindingCode;

// A smaller number is normal where an administrator or the filter is at work, or spam meets a full mailbox.
constexpr std::uint64_t kManyRecipients = 1000;

struct HoldWarning {
  Hold hold;
  FindingCode code;
  std::uint64_t recipients_min;
  std::string_view what;
  std::string_view remedy;
};

constexpr std::string_view kReleaseOrRemove = "release or remove them with `posthorn queue`";

constexpr std::array kHoldWarnings = std::to_array<HoldWarning>({
    {Hold::kFailedArchiveCopy, FindingCode::kArchiveCopiesHeld, 1,
     "copies for an archive are held because they could not be delivered",
     "`posthorn queue release --hold failed_archive_copy` tries them again, and `posthorn queue replace-archive` sends "
     "them to another archive"},
    {Hold::kFailedCopy, FindingCode::kSentCopiesHeld, 1,
     "copies of sent mail are held because they could not be delivered",
     "`posthorn queue release --hold failed_copy` tries them again"},
    {Hold::kSiteScript, FindingCode::kDiscardedMailHeld, 1,
     "mail that a site script discards is held and does not expire",
     "release or remove them with `posthorn queue`, and let the script file what nobody needs, such as duplicates, "
     "into Trash"},
    {Hold::kLostTicket, FindingCode::kMailHeld, 1, "mail is held because it may have been sent already",
     "release those that `posthorn trace` does not show as sent, and remove the others"},
    {Hold::kUnbounceable, FindingCode::kMailHeld, kManyRecipients, "much mail has failed and could not be bounced",
     kReleaseOrRemove},
    {Hold::kOutgoing, FindingCode::kMailHeld, kManyRecipients, "the filter has stopped much outgoing mail",
     kReleaseOrRemove},
    {Hold::kAdministrator, FindingCode::kMailHeld, kManyRecipients, "much mail is on hold", kReleaseOrRemove},
});

// Returns the oldest recipient with this hold, and why its delivery has failed if it has.
std::string ExampleOf(const queue::MailQueue& queue, Hold hold) {
  const std::optional<queue::QueuedMail> mail = queue.OldestHeld(hold);
  if (!mail) return {};
  const auto recipient =
      std::ranges::find_if(mail->recipients, [hold](const auto& one) { return one.last.hold == hold; });
  const bool has_failed = hold == Hold::kFailedArchiveCopy || hold == Hold::kFailedCopy;
  if (!has_failed) return ", such as " + mail->id.ToString();
  return fmt::format(", such as {} for {} ({})", mail->id.ToString(), recipient->address, recipient->last.answer);
}

}  // namespace

service::Findings FindingsOfHolds(const queue::MailQueue& queue) {
  service::Findings findings;
  for (const HoldWarning& warning : kHoldWarnings) {
    if (queue.CountHeld(warning.hold) < warning.recipients_min) continue;
    // The text has no count, so that the nodes of a cluster agree on it while mail is coming.
    findings.push_back(
        {.code = warning.code,
         .subject = std::string(ToString(warning.hold)),
         .detail = fmt::format("{}{}; `posthorn queue list --hold {}` shows the messages; {}", warning.what,
                               ExampleOf(queue, warning.hold), ToString(warning.hold), warning.remedy)});
  }
  return findings;
}

void AddHoldMetrics(base::MetricsRegistry* registry, const std::function<std::uint64_t(Hold)>& count) {
  for (std::size_t number = 0; number < queue::kHoldNames.size(); ++number) {
    const auto hold = static_cast<Hold>(number);
    registry->AddCallback(
        "posthorn_queue_held_recipients", "Held recipients of mail in the queue, by the reason of their hold.",
        [count, hold] { return static_cast<double>(count(hold)); }, fmt::format("hold=\"{}\"", ToString(hold)));
  }
}

}  // namespace node
