#include "filter/reputation/known_users.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "filter/recipient_judge.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"

namespace filter {
namespace {

constexpr std::string_view kStopped = "account_sends_spam";
constexpr double kPointsOfStopped = 20;
constexpr std::size_t kHeaderBytesMax = 16u << 10;
// Less says nothing: letters of people have some points too.
constexpr double kPointsLeast = 2;

// A program that answers each mail would make friends of those who send spam.
bool IsWrittenByHand(std::string_view text) {
  const std::string_view header = text.substr(0, mail::HeaderSize(text));
  const auto automatic = mail::FindHeader(header, "Auto-Submitted");
  if (automatic && !mail::StartsWithIgnoreCase(mail::Trim(*automatic), "no")) return false;
  const auto type = mail::FindHeader(header, "Content-Type");
  return !mail::FindHeader(header, "X-Autoreply") && !mail::FindHeader(header, "List-Id") &&
         !(type && mail::StartsWithIgnoreCase(mail::Trim(*type), "multipart/report"));
}

// A mail of a user, with its envelope: what that was made of may be gone when the mail ends.
class UserInspection final : public Inspection {
 public:
  UserInspection(const UserJudge::World* world, const Arrival& arrival)
      : world_(world), account_(arrival.account), recipients_(arrival.recipients.begin(), arrival.recipients.end()) {
    // Whom it goes to says nothing of it, and what recipients have taught does not count.
    Arrival content = arrival;
    content.recipients.clear();
    content.accounts.clear();
    content_ = world->content->Inspect(content);
  }

  void Add(std::string_view bytes) override {
    header_.append(bytes.substr(0, kHeaderBytesMax - header_.size()));
    if (content_ != nullptr) content_->Add(bytes);
  }

  async::Task<Judgement> End() override {
    Judgement judgement;
    if (content_ != nullptr) judgement = co_await content_->End();
    const double score = judgement.verdict.score;
    const double spam = std::clamp((score - kPointsLeast) / (world_->spam_at - kPointsLeast), 0.0, 1.0);
    const Arrival arrival{.account = account_, .recipients = {recipients_.begin(), recipients_.end()}};
    std::vector<std::string> addresses;
    addresses.reserve(recipients_.size());
    for (const std::string& recipient : recipients_) addresses.push_back(CanonicalAddress(recipient));
    if (world_->senders->MayLackCorrespondents()) co_await world_->senders->RecallCorrespondents({account_}, addresses);
    co_await world_->senders->RecallHabit(account_);
    const bool is_by_hand = IsWrittenByHand(header_);
    if (world_->senders->LearnSent(arrival, static_cast<float>(spam), is_by_hand)) world_->on_stopped(account_);
    if (world_->senders->IsStopped(account_)) co_return Hold(std::move(judgement.verdict));
    if (is_by_hand && world_->recipients != nullptr)
      co_await world_->recipients->LearnSent(account_, std::move(header_), std::move(addresses));
    co_return Judgement{};
  }

 private:
  // With what was found in it, for who decides on it.
  Judgement Hold(mail::Verdict verdict) const {
    verdict.reasons.push_back({.name = std::string(kStopped),
                               .weight = kPointsOfStopped,
                               .detail = account_ + " has suddenly started to send spam"});
    verdict.score += kPointsOfStopped;
    verdict.cls = mail::Class::kHeld;
    std::string fields = mail::MakeVerdictFields(verdict, kPointsOfStopped);
    return {.verdict = std::move(verdict), .fields = std::move(fields)};
  }

  const UserJudge::World* world_;
  std::string account_;
  std::vector<std::string> recipients_;
  std::unique_ptr<Inspection> content_;  // Null: the filter is off.
  std::string header_;
};

}  // namespace

mail::Class UserJudge::AtEnvelope(const Arrival& arrival) {
  if (arrival.account.empty()) return world_.strangers->AtEnvelope(arrival);
  return is_on_ && world_.senders->IsStopped(arrival.account) ? mail::Class::kHeld : mail::Class::kNormal;
}

std::unique_ptr<Inspection> UserJudge::Inspect(const Arrival& arrival) {
  if (arrival.account.empty()) return world_.strangers->Inspect(arrival);
  return is_on_ ? std::make_unique<UserInspection>(&world_, arrival) : nullptr;
}

void UserJudge::SeeUnknownRecipient(const Arrival& arrival) {
  if (arrival.account.empty()) return world_.strangers->SeeUnknownRecipient(arrival);
  if (is_on_ && world_.senders->LearnUnknownRecipientOf(arrival.account))
    world_.on_stopped(std::string(arrival.account));
}

void UserJudge::SeeUnknownRecipientElsewhere(const std::string& account) {
  if (is_on_ && world_.senders->LearnUnknownRecipientOf(account, false)) world_.on_stopped(account);
}

async::Task<void> UserJudge::Stop() {
  co_await world_.strangers->Stop();
  co_await world_.content->Stop();
}

}  // namespace filter
