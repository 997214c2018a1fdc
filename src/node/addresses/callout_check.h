// CalloutCheck: what SMTP sessions ask of recipients of relay domains, answered by deliver's call-outs.
#pragma once

#include <string>
#include <utility>

#include "async/hop.h"
#include "deliver/remote/recipient_callout.h"
#include "smtp/submission/recipient_check.h"

namespace node {

// Thread: any; the call-outs, which are borrowed, are asked on their shard.
class CalloutCheck final : public smtp::RecipientCheck {
 public:
  CalloutCheck(const async::Executor& home, deliver::RecipientCallout* callout) : home_(home), callout_(callout) {}

  async::Task<smtp::RecipientAnswer> Ask(std::string address) override {
    using Verdict = smtp::RecipientAnswer::Verdict;
    deliver::CalloutAnswer answer = co_await async::WaitOn(
        home_, [this, address = std::move(address)]() mutable { return callout_->Ask(std::move(address)); });
    Verdict verdict = Verdict::kNotKnown;
    if (answer.kind == deliver::CalloutAnswer::Kind::kTaken) verdict = Verdict::kTaken;
    if (answer.kind == deliver::CalloutAnswer::Kind::kRefused) verdict = Verdict::kRefused;
    co_return smtp::RecipientAnswer{.verdict = verdict, .words = std::move(answer.words)};
  }

 private:
  async::Executor home_;
  deliver::RecipientCallout* callout_;
};

}  // namespace node
