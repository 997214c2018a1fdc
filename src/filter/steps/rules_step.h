// RulesStep: the operator's own rules, from a file (docs/reference/filter.md, "Custom rules").
#pragma once

#include <memory>
#include <string_view>
#include <utility>

#include "filter/rules/rule_set.h"
#include "filter/step.h"

namespace filter {

// Finds a reason of each rule's name; and is the only step whose findings refuse a mail, where a rule says so.
class RulesStep final : public Step {
 public:
  explicit RulesStep(std::shared_ptr<const rules::RuleSet> rules) : rules_(std::move(rules)) {}
  std::string_view name() const override { return "rules"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const override;

 private:
  std::shared_ptr<const rules::RuleSet> rules_;
};

}  // namespace filter
