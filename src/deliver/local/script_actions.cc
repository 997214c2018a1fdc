#include "deliver/local/script_actions.h"

#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace deliver {
namespace {

using queue::ActionKind;

struct Effect {
  queue::Action operator()(const sieve::Store& store) const {
    return {.kind = store.folder ? ActionKind::kFileInto : ActionKind::kKeep,
            .target = store.folder.value_or(""),
            .detail = fmt::format("{}", fmt::join(store.flags, " "))};
  }
  queue::Action operator()(const sieve::Redirect& redirect) const {
    return {.kind = ActionKind::kRedirect, .target = redirect.to.ToString()};
  }
  queue::Action operator()(const sieve::Discard& /*discard*/) const { return {.kind = ActionKind::kDiscard}; }
  queue::Action operator()(const sieve::Reject& /*reject*/) const { return {.kind = ActionKind::kReject}; }
  queue::Action operator()(const sieve::Vacation& /*vacation*/) const { return {.kind = ActionKind::kVacation}; }
  queue::Action operator()(const sieve::Notify& notify) const {
    const sieve::Mailto& mailto = notify.mailto;
    return {.kind = ActionKind::kNotify, .target = (mailto.to.empty() ? mailto.cc : mailto.to).front().ToString()};
  }
};

queue::Action WithOrigin(queue::Action action, const sieve::Origin& origin) {
  if (origin.script.empty()) return action;
  action.rule = origin.rule;
  action.place = sieve::Describe(sieve::Origin{.script = origin.script, .line = origin.line});
  action.is_of_site = origin.is_site;
  return action;
}

}  // namespace

queue::Action ActionOf(const sieve::Action& action) {
  queue::Action effect = std::visit(Effect(), action.what);
  if (action.header) effect.detail += effect.detail.empty() ? "with an edited header" : " with an edited header";
  return WithOrigin(std::move(effect), action.origin);
}

queue::Action ActionOf(const sieve::Failure& failure) {
  return WithOrigin({.kind = ActionKind::kFailure, .detail = failure.message, .is_refused = true}, failure.origin);
}

}  // namespace deliver
