#include "filter/steps/learn_step.h"

#include <string>
#include <vector>

#include "filter/reputation/campaign_points.h"
#include "filter/training/learn_sample.h"

namespace filter {

bool IsOfClassifier(std::string_view reason) {
  return reason == kLikeSpamReason || reason == kLooksGoodReason || reason == kReportedReason ||
         reason == kSpamTrapReason;
}

async::Task<void> LearnStep::Look(const Mail* mail, net::Resolver*, Findings* findings) const {
  const std::vector<std::string> found = FactsOf(mail->known);
  const std::vector<std::string_view> facts(found.begin(), found.end());
  std::vector<std::string> users;
  users.reserve(mail->accounts.size() + 1);
  users.emplace_back();
  for (const std::string& account : mail->accounts) users.push_back(classifier_->names().Of(account));
  const learn::Sample sample{.message = mail->text, .user = {}, .facts = facts, .text = &mail->content()};
  learn::Opinions opinions = classifier_->JudgeFor(users, sample, mail->known.content);
  findings->content = opinions.common;
  findings->opinions = std::move(opinions.of_users);
  co_return;
}

}  // namespace filter
