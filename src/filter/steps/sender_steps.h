// Who a mail really comes from: SPF, DKIM and DMARC as steps. What they find also stands in Authentication-Results.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "filter/step.h"

namespace filter {

// Whether the envelope sender's domain lets the client send.
class SpfStep final : public Step {
 public:
  explicit SpfStep(std::string hostname) : hostname_(std::move(hostname)) {}
  std::string_view name() const override { return "spf"; }
  Phase phase() const override { return Phase::kEnvelope; }
  bool asks_dns() const override { return true; }
  bool MayWait(const Mail& mail) const override;
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;
  void OnTimeout(const Mail& mail, Findings* findings) const override;

 private:
  std::string hostname_;
};

// Which domains have signed the mail.
class DkimStep final : public Step {
 public:
  std::string_view name() const override { return "dkim"; }
  Phase phase() const override { return Phase::kContent; }
  bool asks_dns() const override { return true; }
  bool MayWait(const Mail& mail) const override;
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;
  void OnTimeout(const Mail& mail, Findings* findings) const override;
};

// Whether SPF or DKIM vouches for the author's domain, and what that domain asks for if neither does. Behind both.
class DmarcStep final : public Step {
 public:
  std::string_view name() const override { return "dmarc"; }
  Phase phase() const override { return Phase::kSender; }
  bool asks_dns() const override { return true; }
  bool MayWait(const Mail& mail) const override;
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;
  void OnTimeout(const Mail& mail, Findings* findings) const override;
};

// Whether the DNS has answered, and neither SPF nor DKIM vouches for the author's domain, with or without a DMARC
// record.
bool IsUnauthenticated(const Mail& mail, const sender::Dmarc& dmarc);

}  // namespace filter
