#include "deliver/tls_policy/sts_cache.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/log.h"
#include "base/text.h"
#include "deliver/tls_policy/text_record.h"

namespace deliver::tls_policy {

using async::Task;
using base::Errc;
using base::Result;

namespace {

constexpr std::string_view kRecordEnd = "\n\n";

// RFC 8460 §4.3.2.2.
constexpr std::string_view kFetchError = "sts-policy-fetch-error";
constexpr std::string_view kInvalidPolicy = "sts-policy-invalid";
constexpr std::string_view kBadCertificate = "sts-webpki-invalid";

}  // namespace

// Whoever waits goes on, also when the task is cancelled.
class StsCache::Ending {
 public:
  Ending(StsCache* cache, std::string domain, std::shared_ptr<Fetching> fetching)
      : cache_(cache), domain_(std::move(domain)), fetching_(std::move(fetching)) {}
  ~Ending() {
    cache_->under_way_.erase(domain_);
    fetching_->has_ended = true;
    fetching_->ended.NotifyAll();
  }
  Ending(const Ending&) = delete;
  Ending& operator=(const Ending&) = delete;

 private:
  StsCache* cache_;
  std::string domain_;
  std::shared_ptr<Fetching> fetching_;
};

StsCache::StsCache(World world, StsCacheOptions options)
    : world_(std::move(world)),
      options_(options),
      known_(options.policies_max),
      failures_(options.policies_max),
      fetching_(world_.executor, "MTA-STS policies") {}

Task<StsAnswer> StsCache::Find(std::string domain) {
  const Result<net::DnsAnswer> record = co_await world_.resolver->LookUp("_mta-sts." + domain, net::DnsType::kTxt);
  const auto id = record.has_value() ? ReadStsId(record->records) : std::nullopt;
  const Known* const known = InForce(domain);
  if (!id.has_value()) co_return AnswerOf(domain);
  const auto is_older = [&](auto age) { return world_.clock->WallNow() - known->fetched_at >= age; };
  const bool is_current =
      known != nullptr && known->id == *id && !(known->is_suspect && is_older(options_.suspect_kept));
  if (is_current && !is_older(options_.renewed_after)) co_return AnswerOf(domain);
  const std::shared_ptr<Fetching> fetching = Begin(domain, *id);
  while (!is_current && fetching != nullptr && !fetching->has_ended) co_await fetching->ended.Wait();
  co_return AnswerOf(domain);
}

void StsCache::Suspect(const std::string& domain) {
  if (Known* const known = known_.Find(domain)) known->is_suspect = true;
}

bool StsCache::IsInForce(const Known& known) const {
  return world_.clock->WallNow() < known.fetched_at + known.policy->max_age;
}

const StsCache::Known* StsCache::InForce(const std::string& domain) {
  const Known* const known = known_.Find(domain);
  return known != nullptr && IsInForce(*known) ? known : nullptr;
}

StsAnswer StsCache::AnswerOf(const std::string& domain) {
  const Known* const known = InForce(domain);
  const Failure* const failure = failures_.Find(domain);
  StsAnswer answer{.policy = nullptr, .failure = failure != nullptr ? failure->kind : std::string_view()};
  if (known != nullptr && known->policy->mode != StsPolicy::Mode::kNone) answer.policy = known->policy;
  return answer;
}

std::shared_ptr<StsCache::Fetching> StsCache::Begin(const std::string& domain, const std::string& id) {
  if (const auto found = under_way_.find(domain); found != under_way_.end()) return found->second;
  const Failure* const failure = failures_.Find(domain);
  if (failure != nullptr && world_.clock->SteadyNow() - failure->at < options_.again_after_failure) return nullptr;
  if (under_way_.size() >= options_.fetches_max || fetching_.stopping()) return nullptr;
  auto fetching = std::make_shared<Fetching>(world_.executor);
  under_way_.emplace(domain, fetching);
  fetching_.Spawn(Run(domain, id, fetching));
  return fetching;
}

Task<void> StsCache::Run(std::string domain, std::string id, std::shared_ptr<Fetching> fetching) {
  const Ending ending(this, domain, std::move(fetching));
  const auto answered = co_await async::WithDeadline(world_.fetch(domain), options_.fetch_max);
  if (!answered.has_value()) {
    Fail(domain, kFetchError, "the web server was too slow");
  } else if (const Result<std::string>& text = *answered; !text.has_value()) {
    Fail(domain, text.error().code() == Errc::kDenied ? kBadCertificate : kFetchError, text.error().message());
  } else if (auto policy = StsPolicy::Parse(*text); !policy.has_value()) {
    Fail(domain, kInvalidPolicy, policy.error().message());
  } else {
    Keep(domain, id, *std::move(policy));
  }
}

void StsCache::Keep(const std::string& domain, const std::string& id, StsPolicy policy) {
  // One that ends at once would be fetched for each mail.
  policy.max_age = std::max(policy.max_age, options_.again_after_failure);
  failures_.EraseIf([&domain](const std::string& other, const Failure&) { return other == domain; });
  known_.Touch(domain) = {
      .id = id, .policy = std::make_shared<const StsPolicy>(std::move(policy)), .fetched_at = world_.clock->WallNow()};
  version_ += 1;
  world_.metrics.fetched->Add();
}

void StsCache::Fail(const std::string& domain, std::string_view kind, const std::string& why) {
  failures_.Touch(domain) = {.kind = kind, .at = world_.clock->SteadyNow()};
  world_.metrics.failed->Add();
  base::LogInfo("mta_sts_unread", {{"domain", domain}, {"why", why}});
}

// A line "DOMAIN ID MICROSECONDS", the policy as its file has it, an empty line.
std::string StsCache::Save() {
  std::string text;
  known_.EraseIf([this, &text](const std::string& domain, const Known& known) {
    if (!IsInForce(known)) return true;
    text += fmt::format("{} {} {}\n{}\n", domain, known.id, base::MicrosOf(known.fetched_at), known.policy->ToString());
    return false;
  });
  return text;
}

void StsCache::Load(std::string_view text) {
  while (!text.empty()) {
    const std::size_t end = std::min(text.size(), text.find(kRecordEnd));
    const std::string_view record = text.substr(0, end);
    text.remove_prefix(std::min(text.size(), end + kRecordEnd.size()));
    const std::size_t line_end = std::min(record.size(), record.find('\n'));
    std::string_view line = record.substr(0, line_end);
    const std::string_view domain = base::TakeUntil(&line, ' ');
    const std::string_view id = base::TakeUntil(&line, ' ');
    std::int64_t micros = 0;
    std::from_chars(line.data(), line.data() + line.size(), micros);
    auto policy = StsPolicy::Parse(record.substr(line_end));
    if (domain.empty() || !policy.has_value()) continue;
    Known known{.id = std::string(id),
                .policy = std::make_shared<const StsPolicy>(*std::move(policy)),
                .fetched_at = base::WallTimeOf(micros)};
    if (IsInForce(known)) known_.Touch(domain) = std::move(known);
  }
}

}  // namespace deliver::tls_policy
