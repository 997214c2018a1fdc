// SignalsStep: the signals of sender, links and build (filter/signals/signals.h).
#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "filter/signals/signals.h"
#include "filter/step.h"

namespace filter {

class SignalsStep final : public Step {
 public:
  // The lists are shared with the node's settings. The model is borrowed.
  explicit SignalsStep(std::shared_ptr<const signals::DomainLists> lists,
                       const learn::GeneralModel* model = &learn::GeneralModel::BuiltIn())
      : lists_(std::move(lists)), model_(model) {}
  std::string_view name() const override { return "signals"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
    findings->Take({.reasons = signals::FindSignals(mail->content(), *lists_, *model_)});
    co_return;
  }

 private:
  std::shared_ptr<const signals::DomainLists> lists_;
  const learn::GeneralModel* model_;
};

// When all steps have run: removes the signals that speak for a domain which has authenticated nothing.
void WithdrawCreditOfUnprovenSender(Mail* mail);

}  // namespace filter
