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
  // The lists are shared with the node's settings.
  explicit SignalsStep(std::shared_ptr<const signals::DomainLists> lists) : lists_(std::move(lists)) {}
  std::string_view name() const override { return "signals"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
    findings->Take({.reasons = signals::FindSignals(mail->content(), *lists_)});
    co_return;
  }

 private:
  std::shared_ptr<const signals::DomainLists> lists_;
};

}  // namespace filter
