#include "filter/dnsbl/list_monitor.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/side_by_side.h"

namespace filter::dnsbl {
namespace {

std::ptrdiff_t CountIn(ListState state, const Lists& lists) {
  return std::ranges::count_if(lists, [state](const auto& list) { return list->state() == state; });
}

}  // namespace

void ListMonitor::AddMetrics(base::MetricsRegistry* registry) const {
  for (const ListState state : {ListState::kUntested, ListState::kWorking, ListState::kRefused, ListState::kNoAnswer,
                                ListState::kNoTestEntry, ListState::kListsEverything}) {
    registry->AddCallback(
        "posthorn_filter_dns_lists", "DNSBLs, by the result of their last health check.",
        [this, state] { return static_cast<double>(CountIn(state, lists_)); },
        fmt::format("state=\"{}\"", ToString(state)));
  }
}

void ListMonitor::SetLists(Lists configured, AcceptedOffers accepted) {
  configured_ = std::move(configured);
  accepted_ = std::move(accepted);
  lists_ = AddAcceptedLists(configured_, accepted_);
  replaced_.NotifyAll();
}

async::Task<void> ListMonitor::TestLoop(net::Resolver* resolver) {
  for (;;) {
    const Lists tested = lists_;
    std::vector<async::Task<void>> tests;
    for (const auto& list : tested) tests.push_back(list->Test(resolver));
    co_await async::SideBySide(std::move(tests));
    if (tested != lists_) continue;  // They were replaced meanwhile.
    co_await replaced_.WaitFor(CountIn(ListState::kNoAnswer, lists_) > 0 ? intervals_.after_no_answer
                                                                         : intervals_.usual);
  }
}

}  // namespace filter::dnsbl
