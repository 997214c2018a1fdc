// LearnStep: how likely a mail is spam, by what people have said of mails before it.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "filter/learn_shared.h"
#include "filter/step.h"

namespace filter {

// The account, by its canonical address, whose mail this recipient's is; empty: nobody's here, or that of several.
using AccountOf = std::function<std::string(const std::string& recipient)>;

class LearnStep final : public Step {
 public:
  // Without `account_of` a recipient's address is that of their account.
  explicit LearnStep(std::shared_ptr<const SharedClassifier> classifier, AccountOf account_of = {})
      : classifier_(std::move(classifier)), account_of_(std::move(account_of)) {}
  std::string_view name() const override { return "learn"; }
  Phase phase() const override { return Phase::kLast; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  std::shared_ptr<const SharedClassifier> classifier_;
  AccountOf account_of_;
};

// Whether a reason of this name comes from here.
bool IsOfClassifier(std::string_view reason);

// The points of an opinion: the odds' logarithm, within limits, so that this step alone never holds a mail.
double PointsOf(const learn::Opinion& opinion);

}  // namespace filter
