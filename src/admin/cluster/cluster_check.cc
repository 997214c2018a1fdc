#include "admin/cluster/cluster_check.h"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/cluster/cluster_json.h"
#include "admin/control/control_client.h"
#include "admin/control/json_values.h"
#include "async/deadline.h"
#include "async/side_by_side.h"
#include "cluster/map/zones.h"

namespace admin {

namespace json = boost::json;
using cluster::map::Loss;

namespace {

constexpr std::chrono::seconds kAccountsAnswerWaitMax{2};

async::Task<void> AskForAccounts(cluster::member::Member* member, raft::NodeId node, AccountsByPartition* accounts) {
  const auto line =
      co_await async::WithDeadline(member->AskToRun(node, R"({"command":"node.accounts"})"), kAccountsAnswerWaitMax);
  if (!line || !*line) co_return;
  const json::object answer = ParseAnswer(**line).value_or(json::object());
  for (const json::value& row : ListIn(answer, "partitions")) {
    const auto partition = static_cast<std::uint32_t>(CountIn(row.as_object(), "partition"));
    // Another replica may be behind, and counts only if the leader does not answer.
    if (!accounts->contains(partition) || member->copies()->reports().Of(replog::PartitionId(partition)).node == node) {
      (*accounts)[partition] = CountIn(row.as_object(), "accounts");
    }
  }
}

std::string_view RebuildWord(const cluster::map::Rebuild& rebuild) {
  if (rebuild.without_room > 0) return "no_room";
  return rebuild.without_node > 0 ? "no_node" : "fits";
}

json::object ForecastJson(const cluster::member::LossForecast& forecast, const AccountsByPartition& accounts) {
  const cluster::map::Outage& outage = forecast.outage;
  const bool stops_all = outage.StopsAllAccounts();
  std::uint64_t stopped = 0;
  for (const auto& [partition, count] : accounts) {
    if (stops_all || std::ranges::binary_search(outage.partitions, cluster::map::PartitionId(partition)))
      stopped += count;
  }
  json::object row{{"nodes", NodeNumbers(forecast.loss.nodes)},
                   {"survives", outage.IsNone()},
                   {"accounts_stopped", stopped},
                   {"partitions_stopped", outage.partitions.size()},
                   {"stops_map", outage.stops_map},
                   {"rebuild", RebuildWord(forecast.rebuild)}};
  if (forecast.loss.zone) row["zone"] = JsonText(*forecast.loss.zone);
  return row;
}

// Returns "node 1, 2 or 4", or the same for zones, or an empty text if there is no loss of that kind.
std::string NamesOfLosses(const std::vector<Loss>& losses, bool of_zones) {
  std::vector<std::string> names;
  for (const Loss& loss : losses) {
    if (loss.zone.has_value() != of_zones) continue;
    names.push_back(of_zones ? '"' + *loss.zone + '"' : std::to_string(loss.nodes.front().value()));
  }
  if (names.empty()) return {};
  return fmt::format("{} {}{}{}", of_zones ? "zone" : "node", fmt::join(names.begin(), names.end() - 1, ", "),
                     names.size() > 1 ? " or " : "", names.back());
}

std::string_view AdviceOnZones(const cluster::map::UserMap& map) {
  const std::size_t zones = cluster::map::NodesByZone(map).size();
  if (zones > 2) return "see `posthorn cluster check`";
  if (zones == 1) return "spread the nodes over three zones, or leave cluster.zone empty";
  if (!cluster::map::PreferredZoneOf(map).empty())
    return "two zones cannot both be survivable, so add a node in a third";
  return "two zones cannot both be survivable, so add a node in a third, or choose one with `posthorn cluster prefer`";
}

}  // namespace

Answer ListAccountCounts(const CountAccounts* count) {
  const AccountsByPartition accounts = co_await (*count)();
  json::array rows;
  for (const auto& [partition, number] : accounts)
    rows.push_back(json::object{{"partition", partition}, {"accounts", number}});
  co_return json::object{{"partitions", std::move(rows)}};
}

Answer CheckCluster(cluster::member::Member* member, const CountAccounts* count) {
  AccountsByPartition accounts = co_await (*count)();
  std::vector<async::Task<void>> questions;
  for (const auto& [node, row] : member->map().map().nodes) {
    if (member->IsLinkedTo(node)) questions.push_back(AskForAccounts(member, node, &accounts));
  }
  co_await async::SideBySide(std::move(questions));
  const std::vector<cluster::member::LossForecast> forecasts = co_await member->ForecastLosses();
  json::array losses;
  for (const cluster::member::LossForecast& forecast : forecasts) losses.push_back(ForecastJson(forecast, accounts));
  std::uint64_t total = 0;
  for (const auto& [partition, number] : accounts) total += number;
  std::vector<std::string> warnings;
  for (service::Finding& finding : FindingsOfLosses(*member)) warnings.push_back(std::move(finding.detail));
  if (const std::size_t all = member->map().map().MailboxPartitions(); accounts.size() < all) {
    warnings.push_back(fmt::format(
        "the accounts of {} partitions are not counted, because their nodes are down or busy", all - accounts.size()));
  }
  const auto is_survived = [](const cluster::member::LossForecast& forecast) { return forecast.outage.IsNone(); };
  co_return json::object{{"survives", std::ranges::all_of(forecasts, is_survived)},
                         {"accounts", total},
                         {"losses", std::move(losses)},
                         {"warnings", JsonTexts(warnings)}};
}

std::vector<Loss> FatalLosses(const cluster::member::Member& member) {
  std::vector<Loss> losses = cluster::map::PossibleLosses(member.map().map());
  const bool has_zones = !losses.empty() && losses.back().zone.has_value();
  if (member.copies() == nullptr || (!has_zones && losses.size() < cluster::map::Limits::kCopiesMax)) return {};
  const cluster::map::Reports reports = member.Report();
  std::erase_if(losses,
                [&reports](const Loss& loss) { return cluster::map::OutageWithout(loss.nodes, reports).IsNone(); });
  return losses;
}

service::Findings FindingsOfLosses(const cluster::member::Member& member) {
  if (!member.WhyExcluded().empty()) return {};
  const std::vector<Loss> fatal = FatalLosses(member);
  service::Findings findings;
  if (const std::string nodes = NamesOfLosses(fatal, false); !nodes.empty()) {
    service::AddFinding(
        service::FindingCode::kNodeLossFatal,
        fmt::format("the cluster would not survive the loss of {} now; see `posthorn cluster check`", nodes),
        &findings);
  }
  if (const std::string zones = NamesOfLosses(fatal, true); !zones.empty()) {
    service::AddFinding(
        service::FindingCode::kZoneLossFatal,
        fmt::format("the cluster would not survive the loss of {}; {}", zones, AdviceOnZones(member.map().map())),
        &findings);
  }
  if (const std::string nodes = NamesOfLosses(member.losses_without_room(), false); !nodes.empty()) {
    service::AddFinding(
        service::FindingCode::kNoRoomToRebuild,
        fmt::format(
            "if {} were lost, the others would have no room to rebuild its replicas; grow the volumes or add a node",
            nodes),
        &findings);
  }
  return findings;
}

std::vector<std::string> WarningsOfBlockedMoves(const cluster::member::Member& member) {
  if (!member.WhyExcluded().empty()) return {};
  const cluster::member::Member::MovePlan plan = member.ExplainMoves();
  // While all nodes run, a partition lacks a leader only for the moment of a handover, as in every rebalancing.
  const bool all_run = std::ranges::all_of(member.map().map().nodes, [&member](const auto& row) {
    return row.first == member.self() || member.IsLinkedTo(row.first);
  });
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> counts;
  for (const cluster::map::BlockedMove& move : plan.blocked) {
    if (!all_run || move.obstacle != cluster::map::kNoLeader) counts[{move.why, move.obstacle}] += 1;
  }
  std::vector<std::string> warnings;
  for (const auto& [cause, count] : counts) {
    warnings.push_back(fmt::format("replicas of {} {} should move ({}), but {}", count,
                                   count == 1 ? "partition" : "partitions", cause.first, cause.second));
  }
  return warnings;
}

}  // namespace admin
