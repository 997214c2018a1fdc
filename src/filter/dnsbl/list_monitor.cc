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
  replaced_.Wake();
}

std::vector<service::Job> ListMonitor::Jobs() {
  return {{.name = "DNSBL tests", .trigger = &replaced_, .run = [this] { return TestAll(); }}};
}

void ListMonitor::AddFindings(service::Findings* findings) const {
  for (const auto& list : lists_) {
    if (auto warning = list->Warning()) {
      findings->push_back({.code = service::FindingCode::kDnsListFailing,
                           .subject = ConfigKeyOf(list->kind()),
                           .detail = *std::move(warning)});
    }
  }
}

// A list that fails its test is a finding of its own, and no error of the job.
async::Task<base::Result<service::NextRun>> ListMonitor::TestAll() {
  const Lists tested = lists_;  // A reload may replace them meanwhile.
  std::vector<async::Task<void>> tests;
  for (const auto& list : tested) tests.push_back(list->Test(resolver_()));
  co_await async::SideBySide(std::move(tests));
  const bool lacks_answer = CountIn(ListState::kNoAnswer, lists_) > 0;
  co_return service::NextRun::After(lacks_answer ? intervals_.after_no_answer : intervals_.usual);
}

}  // namespace filter::dnsbl
