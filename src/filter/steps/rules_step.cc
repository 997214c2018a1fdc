#include "filter/steps/rules_step.h"

#include <utility>

#include <fmt/format.h>

#include "async/turn.h"
#include "filter/external/reasons.h"
#include "filter/steps/rules_texts.h"

namespace filter {
namespace {

// "\"seo services\" in Subject".
std::string Detail(const rules::Hit& hit) {
  std::string detail =
      hit.rule->place == rules::Place::kRules ? hit.where : fmt::format("\"{}\" in {}", hit.found, hit.where);
  return hit.rule->refuses ? "refuses the mail: " + detail : detail;
}

Findings FindingsOf(rules::Search search) {
  Findings findings;
  for (const rules::Hit& hit : std::move(search).End()) {
    const std::string& name = hit.rule->name;
    findings.Add(guests::IsOfGuests({.name = name}) ? "rule_" + name : name, hit.rule->points, Detail(hit));
    findings.points_of_rules += hit.rule->points;
    if (hit.rule->refuses && findings.refused_by.empty()) findings.refused_by = hit.rule->name;
  }
  return findings;
}

}  // namespace

async::Task<void> RulesStep::Look(const Mail* mail, net::Resolver*, Findings* findings) const {
  rules::Search search(rules_.get());
  async::Turn turn;
  for (rules::Text& text : TextsFor(*rules_, *mail)) {
    search.Begin(std::move(text));
    while (search.Step()) {
      if (turn.IsOver()) co_await turn.Pass();
    }
  }
  findings->Take(FindingsOf(std::move(search)));
}

}  // namespace filter
