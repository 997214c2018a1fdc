// HeaderStep: what a mail's header and its client's greeting say by themselves.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "filter/step.h"

namespace filter {

class HeaderStep final : public Step {
 public:
  struct Options {
    std::string hostname{};                      // Ours.
    std::set<std::string, std::less<>> domains;  // Ours, in lower-case A-labels: only our users write mail from there.
    std::function<bool(std::string_view domain)> is_managed{};  // Whether a command has added it. May be null.
  };
  explicit HeaderStep(Options options) : options_(std::move(options)) {}

  std::string_view name() const override { return "header"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  bool IsOurs(const std::string& domain) const {
    return options_.domains.contains(domain) || (options_.is_managed && options_.is_managed(domain));
  }
  bool IsWithinOurs(std::string domain) const;
  // Returns what From fields say.
  static std::vector<std::string_view> LookAtFields(const Mail& mail, Findings* findings);
  void LookAtSender(const Mail& mail, const std::vector<std::string_view>& authors, Findings* findings) const;
  void LookAtHelo(const Mail& mail, Findings* findings) const;

  Options options_;
};

}  // namespace filter
