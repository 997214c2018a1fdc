#include "auth/sasl_login.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "auth/sasl_messages.h"
#include "base/base64.h"
#include "base/bytes.h"
#include "base/check.h"
#include "base/random.h"
#include "mail/ascii.h"

namespace auth {

using async::Task;
using base::Result;

std::vector<std::string_view> SaslLogin::Mechanisms(const Authenticator& authenticator) {
  std::vector<std::string_view> mechanisms{"PLAIN"};
  if (authenticator.OffersScram()) mechanisms.emplace_back("SCRAM-SHA-256");
  if (authenticator.TakesTokens()) mechanisms.insert(mechanisms.end(), {"OAUTHBEARER", "XOAUTH2"});
  return mechanisms;
}

bool SaslLogin::IsOffered(const Authenticator& authenticator, std::string_view mechanism) {
  return std::ranges::any_of(Mechanisms(authenticator),
                             [mechanism](std::string_view one) { return mail::EqualsIgnoreCase(one, mechanism); });
}

SaslLogin::SaslLogin(Authenticator* authenticator, std::string_view mechanism, LoginClient client, LastMessage last)
    : authenticator_(authenticator), mechanism_(mail::LowerAscii(mechanism)), client_(std::move(client)), last_(last) {}

Task<Result<std::string>> SaslLogin::Step(std::string message) {
  CHECK(!is_done());
  if (refusal_) co_return *std::move(refusal_);
  if (std::exchange(awaits_answer_, false)) {
    if (message.empty()) co_return std::string();
    account_.clear();
    co_return base::Error(base::Errc::kInvalid, "the exchange was over");
  }
  if (mechanism_ == "plain") co_return co_await StepOfPlain(std::move(message));
  if (mechanism_ == "scram-sha-256") co_return co_await StepOfScram(std::move(message));
  co_return co_await StepOfToken(std::move(message));
}

Task<Result<std::string>> SaslLogin::StepOfPlain(std::string message) {
  ASSIGN_OR_CO_RETURN(PlainCredentials plain, ParsePlain(message));
  username_ = plain.address;
  auto verifying = plain.acts_as.empty() ? authenticator_->Verify(username_, std::move(plain.password), client_)
                                         : authenticator_->VerifyAs(std::move(plain.acts_as), username_,
                                                                    std::move(plain.password), client_);
  ASSIGN_OR_CO_RETURN(account_, co_await std::move(verifying));
  co_return std::string();
}

Task<Result<std::string>> SaslLogin::StepOfScram(std::string message) {
  if (scram_.has_value()) {
    ASSIGN_OR_CO_RETURN(Authenticator::ScramOutcome outcome,
                        co_await authenticator_->FinishScram(&*scram_, std::move(message), client_));
    account_ = std::move(outcome.account);
    awaits_answer_ = last_ == LastMessage::kAsChallenge;
    co_return std::move(outcome.message);
  }
  std::array<std::byte, 18> random{};
  base::SecureRandom(random);
  ASSIGN_OR_CO_RETURN(ScramExchange exchange, ScramExchange::Begin(message, base::EncodeBase64(base::AsText(random))));
  username_ = exchange.username();
  co_return co_await authenticator_->BeginScram(&scram_.emplace(std::move(exchange)));
}

// RFC 7628 §3.2.2: a refusal is explained in a challenge first. By it a client knows that it needs a new token.
Task<Result<std::string>> SaslLogin::StepOfToken(std::string message) {
  const bool is_standard = mechanism_ == "oauthbearer";
  ASSIGN_OR_CO_RETURN(BearerCredentials bearer, is_standard ? ParseOauthBearer(message) : ParseXoauth2(message));
  username_ = bearer.address;
  Result<std::string> account = co_await authenticator_->VerifyToken(username_, std::move(bearer.token), client_);
  if (account) {
    account_ = *std::move(account);
    co_return std::string();
  }
  if (account.error().code() != base::Errc::kDenied) co_return account;
  refusal_ = std::move(account).error();
  co_return std::string(is_standard ? R"({"status":"invalid_token"})" : R"({"status":"401","schemes":"bearer"})");
}

}  // namespace auth
