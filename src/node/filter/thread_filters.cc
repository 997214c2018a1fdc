#include "node/filter/thread_filters.h"

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>
#include <utility>

#include "filter/steps/known_step.h"

namespace node {
namespace {

// What says something of mail that comes from here, too.
constexpr std::array<std::string_view, 2> kStepsForUsers = {"attachment", "learn"};

}  // namespace

ThreadFilters::ThreadFilters(const filter::Filter::World& world,
                             std::function<void(const std::string& account)> on_stopped)
    : executor_(world.executor),
      senders_(world.senders),
      of_strangers_(world, {}),
      of_users_({.executor = world.executor, .clock = world.clock}, {}),
      at_the_door_({.senders = senders_,
                    .strangers = &of_strangers_,
                    .content = &of_users_,
                    .recipients = world.recipients,
                    .on_stopped = std::move(on_stopped)}) {}

void ThreadFilters::SetRules(filter::Rules rules) {
  filter::Rules for_users = rules;
  std::erase_if(for_users.steps, [](const auto& step) {
    return std::ranges::find(kStepsForUsers, step->name()) == kStepsForUsers.end();
  });
  // Nobody brought it to a server in front of us, and other filters are for mail from strangers.
  for_users.is_in_front = nullptr;
  for_users.guests = {};
  rules.steps.push_back(std::make_shared<filter::KnownStep>(senders_));
  at_the_door_.SetOn(rules.is_on);
  of_strangers_.SetRules(std::move(rules));
  of_users_.SetRules(std::move(for_users));
}

}  // namespace node
