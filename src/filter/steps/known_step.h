// KnownStep: what is known of a mail's sender: whether the recipient has written to him, whether he is listed, and what
// came from there lately.
#pragma once

#include <string_view>

#include "filter/reputation/known_senders.h"
#include "filter/step.h"

namespace filter {

class KnownStep final : public Step {
 public:
  // `senders` is borrowed; `suspect_from` as in Rules.
  KnownStep(const KnownSenders* senders, double suspect_from) : senders_(senders), suspect_from_(suspect_from) {}
  std::string_view name() const override { return "known"; }
  Phase phase() const override { return Phase::kProven; }
  async::Task<void> Look(const Mail* mail, net::Resolver*, Findings* findings) const override {
    senders_->LookAt(*mail, suspect_from_, findings);
    co_return;
  }

 private:
  const KnownSenders* senders_;
  double suspect_from_;
};

}  // namespace filter
