// LearnStep: how likely a mail is spam, by what people have said of mails before it.
#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "filter/step.h"
#include "filter/training/learn_shared.h"

namespace filter {

inline constexpr std::string_view kLikeSpamReason = "looks_like_spam";
inline constexpr std::string_view kLooksGoodReason = "looks_good";

// LearnStep fills Findings::content and Findings::opinions, of which JudgeCopy() makes the reasons.
class LearnStep final : public Step {
 public:
  explicit LearnStep(std::shared_ptr<const SharedClassifier> classifier) : classifier_(std::move(classifier)) {}
  std::string_view name() const override { return "learn"; }
  Phase phase() const override { return Phase::kLast; }
  bool reads_accounts() const override { return true; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  std::shared_ptr<const SharedClassifier> classifier_;
};

// Whether a reason of this name comes from here.
bool IsOfClassifier(std::string_view reason);

}  // namespace filter
