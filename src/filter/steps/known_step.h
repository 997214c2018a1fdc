// KnownStep: what is known of a mail's sender: whether the recipient has written to him, whether he is listed, and what
// came from there lately.
#pragma once

#include <string_view>

#include "filter/reputation/known_senders.h"
#include "filter/step.h"

namespace filter {

class KnownStep final : public Step {
 public:
  // `senders` is borrowed.
  explicit KnownStep(const KnownSenders* senders) : senders_(senders) {}
  std::string_view name() const override { return "known"; }
  Phase phase() const override { return Phase::kProven; }
  bool reads_accounts() const override { return true; }
  async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
    senders_->LookAt(*mail, findings);
    co_return;
  }

 private:
  const KnownSenders* senders_;
};

}  // namespace filter
