#include "node/storage/conversion.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "admin/control/every_node.h"
#include "admin/control/json_values.h"
#include "admin/operations/conversion.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/sessions/load_watch.h"
#include "replog/chunks/chunk_store.h"

namespace node {
namespace {

namespace json = boost::json;

// Of the busiest thread that mail has to pass. It is below the level at which admission control defers anybody.
constexpr double kConverterYieldsFromUtilization = 0.7;

const admin::EveryNode& EveryNodeOf(Node::Parts* parts) {
  return *parts->accounts->command_parts()->every_node;
}

json::object ReportConversion(Node::Parts* parts) {
  constexpr std::array<std::string_view, 4> kPhaseNames{"not_started", "running", "stopped", "done"};
  const replog::ConverterStatus status = parts->log->converter().Status();
  json::object report{{"node", EveryNodeOf(parts).self()},
                      {"hostname", parts->config.HostName()},
                      {"state", kPhaseNames.at(static_cast<std::size_t>(status.conversion.phase))},
                      {"total_bytes", status.conversion.total_bytes},
                      {"done_bytes", status.done_bytes},
                      {"converted", status.conversion.converted},
                      {"damaged", status.conversion.damaged},
                      {"pending", status.pending}};
  if (!status.obstacle.empty()) report["obstacle"] = admin::JsonText(status.obstacle);
  if (!parts->config.volume_pack) report["obstacle"] = "volume.pack is false";
  return report;
}

admin::Answer ConvertHere(Node::Parts* parts, admin::op::NodeConvert request) {
  if (request.node.has_value() && *request.node != EveryNodeOf(parts).self()) {
    co_return base::Error(base::Errc::kNotFound, "another node is meant");
  }
  // The command takes effect even if its checkpoint fails. The next one records it.
  replog::Converter* const converter = &parts->log->converter();
  if (request.action == "start" && parts->config.volume_pack) base::Ignore(co_await converter->StartConversion());
  if (request.action == "stop") base::Ignore(co_await converter->StopConversion());
  co_return ReportConversion(parts);
}

admin::Answer ConvertAtNodes(Node::Parts* parts, std::string action, std::optional<std::uint32_t> node) {
  const std::vector<std::uint32_t> nodes = EveryNodeOf(parts).nodes();
  json::object arguments{{"action", action}};
  if (node.has_value()) {
    if (std::ranges::count(nodes, *node) == 0) {
      co_return base::Error(base::Errc::kNotFound, fmt::format("there is no node {}", *node));
    }
    arguments["node"] = *node;
  }
  std::vector<json::object> reports = co_await EveryNodeOf(parts).Run("node.convert", std::move(arguments));
  std::ranges::sort(reports, {}, [](const json::object& report) { return admin::CountIn(report, "node"); });
  const std::size_t asked = node.has_value() ? 1 : nodes.size();
  co_return json::object{{"nodes", json::array(reports.begin(), reports.end())},
                         {"silent_nodes", asked - std::min(asked, reports.size())}};
}

admin::Answer ShowConversion(Node::Parts* parts, admin::op::VolumeConversion request) {
  co_return co_await ConvertAtNodes(parts, "report", request.node);
}

admin::Answer StartConversion(Node::Parts* parts, admin::op::VolumeConvert request) {
  if (!parts->config.volume_pack && EveryNodeOf(parts).nodes().size() == 1) {
    co_return base::Error(base::Errc::kUnsupported, "volume.pack is false; set it to true and restart the node first");
  }
  co_return co_await ConvertAtNodes(parts, "start", request.node);
}

admin::Answer StopConversion(Node::Parts* parts, admin::op::VolumeConvertStop request) {
  co_return co_await ConvertAtNodes(parts, "stop", request.node);
}

void AddConversionMetrics(base::MetricsRegistry* metrics, const replog::Converter* converter) {
  metrics->AddCallback("posthorn_conversion_pending_messages", "New messages that wait to be packed.",
                       [converter] { return static_cast<double>(converter->Status().pending); });
  metrics->AddCallback("posthorn_conversion_remaining_bytes",
                       "Existing mail data that a running or stopped conversion has still to examine.", [converter] {
                         const replog::ConverterStatus status = converter->Status();
                         return static_cast<double>(status.conversion.total_bytes - status.done_bytes);
                       });
  metrics->AddCounterCallback("posthorn_converted_messages",
                              "Messages that were packed in the background, new or existing.",
                              [converter] { return static_cast<double>(converter->Status().converted); });
}

}  // namespace

replog::ConverterOptions ConverterOptionsOf(const Node::Parts* parts) {
  return {.is_busy = [parts] {
    if (parts->load_watch == nullptr) return false;
    return parts->load_watch->utilization() >= kConverterYieldsFromUtilization || parts->admission->is_busy();
  }};
}

void AddConversion(Node::Parts* parts) {
  AddConversionMetrics(&parts->metrics, &parts->log->converter());
  admin::CommandTable* const table = parts->commands->table();
  table->Add<admin::op::VolumeConversion>(ShowConversion, parts);
  table->Add<admin::op::VolumeConvert>(StartConversion, parts);
  table->Add<admin::op::VolumeConvertStop>(StopConversion, parts);
  table->Add<admin::op::NodeConvert>(ConvertHere, parts);
}

}  // namespace node
