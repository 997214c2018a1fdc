// AttachmentStep: attachments that run something when they are opened, whatever they are called (file_kind.h).
#pragma once

#include <string_view>

#include "filter/step.h"

namespace filter {

// Looks at what of the mail is in Mail::text, and at how its later parts begin.
class AttachmentStep final : public Step {
 public:
  std::string_view name() const override { return "attachment"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;
};

}  // namespace filter
