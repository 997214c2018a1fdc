#include "filter/rules_step.h"

#include <fmt/format.h>

#include "async/turn.h"
#include "filter/guests/reasons.h"
#include "filter/rules_texts.h"

namespace filter {
namespace {

// "\"seo services\" in Subject".
std::string Detail(const rules::Hit& hit) {
  std::string detail =
      hit.rule->place == rules::Place::kRules ? hit.where : fmt::format("\"{}\" in {}", hit.found, hit.where);
  return hit.rule->refuses ? "refuses the mail: " + detail : detail;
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
  for (const rules::Hit& hit : std::move(search).End()) {
    const std::string& name = hit.rule->name;
    findings->Add(guests::IsOfGuests({.name = name}) ? "rule_" + name : name, hit.rule->points, Detail(hit));
    if (hit.rule->refuses && findings->refused_by.empty()) findings->refused_by = hit.rule->name;
  }
}

}  // namespace filter
