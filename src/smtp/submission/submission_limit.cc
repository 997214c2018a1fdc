#include "smtp/submission/submission_limit.h"

#include <algorithm>
#include <chrono>

namespace smtp {
namespace {

// What a bucket holds after `hours` more; an hour's worth at most.
double Filled(double tokens, std::uint64_t per_hour, double hours) {
  const auto rate = static_cast<double>(per_hour);
  return std::min(rate, tokens + rate * hours);
}

}  // namespace

SubmissionLimit::Verdict SubmissionLimit::Take(std::string_view account, std::uint64_t recipients, const Rates& rates,
                                               base::SteadyTime now) {
  if (rates.recipients_per_hour != 0 && recipients > rates.recipients_per_hour) return Verdict::kNever;
  return buckets_.With([&](base::BoundedTable<Buckets>& table) {
    Buckets& buckets = table.Touch(account);
    Fill(&buckets, rates, now);
    const Verdict found = Judge(buckets, recipients, rates);
    if (found == Verdict::kMaySend) TakeFrom(&buckets, recipients, rates);
    return found;
  });
}

async::Task<SubmissionLimit::Verdict> SubmissionLimit::TakeAnywhere(std::string account, std::uint64_t recipients,
                                                                    Rates rates, base::SteadyTime now) {
  std::optional<Verdict> verdict;
  if (ask_leader_ && rates != Rates()) verdict = co_await ask_leader_(account, recipients, rates);
  if (!verdict) co_return Take(account, recipients, rates, now);
  if (*verdict != Verdict::kMaySend) co_return *verdict;
  buckets_.With([&](base::BoundedTable<Buckets>& table) {
    Buckets& buckets = table.Touch(account);
    Fill(&buckets, rates, now);
    TakeFrom(&buckets, recipients, rates);
  });
  co_return Verdict::kMaySend;
}

SubmissionLimit::Verdict SubmissionLimit::Judge(const Buckets& buckets, std::uint64_t recipients, const Rates& rates) {
  // Sums of parts of a token come to a hair less than the whole.
  constexpr double kHair = 1e-6;
  if (rates.mails_per_hour != 0 && buckets.mails + kHair < 1) return Verdict::kTooManyMails;
  if (rates.recipients_per_hour != 0 && buckets.recipients + kHair < static_cast<double>(recipients)) {
    return Verdict::kTooManyRecipients;
  }
  return Verdict::kMaySend;
}

void SubmissionLimit::TakeFrom(Buckets* buckets, std::uint64_t recipients, const Rates& rates) {
  if (rates.mails_per_hour != 0) buckets->mails -= 1;
  if (rates.recipients_per_hour != 0) buckets->recipients -= static_cast<double>(recipients);
}

void SubmissionLimit::Fill(Buckets* buckets, const Rates& rates, base::SteadyTime now) {
  const double hours =
      buckets->is_new ? 1 : std::chrono::duration<double, std::ratio<3600>>(now - buckets->filled).count();
  buckets->mails = Filled(buckets->mails, rates.mails_per_hour, hours);
  buckets->recipients = Filled(buckets->recipients, rates.recipients_per_hour, hours);
  buckets->filled = now;
  buckets->is_new = false;
}

}  // namespace smtp
