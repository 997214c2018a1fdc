#include "sieve/plan.h"

#include <fmt/format.h>

#include "sieve/lexer.h"

namespace sieve {
namespace {

struct EffectText {
  std::string operator()(const Store& store) const {
    std::string text = store.folder ? "fileinto " + Quoted(*store.folder) : "keep";
    for (const std::string& flag : store.flags) text += " " + flag;
    return text;
  }
  std::string operator()(const Redirect& redirect) const { return "redirect " + redirect.to.ToString(); }
  std::string operator()(const Discard& /*discard*/) const { return "discard"; }
  std::string operator()(const Reject& /*reject*/) const { return "reject"; }
  std::string operator()(const Vacation& /*vacation*/) const { return "vacation"; }
  std::string operator()(const Notify& notify) const {
    return "notify " + (notify.mailto.to.empty() ? notify.mailto.cc : notify.mailto.to).front().ToString();
  }
};

std::string WithOrigin(const std::string& text, const Origin& origin) {
  return origin.script.empty() ? text : fmt::format("{} ({})", text, Describe(origin));
}

}  // namespace

const Action* Plan::FinalDiscard() const {
  if (Find<Store>() != nullptr || Find<Reject>() != nullptr) return nullptr;
  const Action* discard = nullptr;
  for (const Action& action : actions) {
    // A later script has run, so the one that discarded the message has kept it as well.
    if (discard != nullptr && action.origin.is_site != discard->origin.is_site) discard = nullptr;
    if (std::holds_alternative<Discard>(action.what)) discard = &action;
  }
  return discard;
}

std::string Describe(const Origin& origin) {
  const std::string place = origin.line == 0 ? origin.script : fmt::format("{}:{}", origin.script, origin.line);
  return origin.rule.empty() ? place : fmt::format("rule {}, {}", Quoted(origin.rule), place);
}

std::string DescribeEffect(const Action& action) {
  return std::visit(EffectText(), action.what);
}

std::string Describe(const Failure& failure) {
  return WithOrigin(failure.message, failure.origin);
}

}  // namespace sieve
