#include "admin/pages/cluster_html.h"

#include <chrono>
#include <cstdint>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/readable.h"
#include "base/format.h"
#include "base/markup.h"

namespace admin {

namespace json = boost::json;

namespace {

// A text in the status; empty if it is missing.
std::string EscapedIn(const json::object& object, std::string_view name) {
  return base::EscapeMarkup(StringIn(object, name));
}

// Escaped, with what stands in backquotes as code.
std::string WithCommands(std::string_view text) {
  std::string html;
  bool is_code = false;
  for (const char c : base::EscapeMarkup(text)) {
    if (c == '`') {
      html += std::exchange(is_code, !is_code) ? "</code>" : "<code>";
    } else {
      html += c;
    }
  }
  return is_code ? html + "</code>" : html;
}

std::string Chip(std::string_view kind, std::string_view text) {
  return fmt::format(R"(<span class="chip {}">{}</span> )", kind, text);
}

// `is_good_when_full`: else it turns red towards its end.
std::string MeterCell(std::string_view name, const std::string& text, std::uint64_t value, std::uint64_t most,
                      bool is_good_when_full) {
  const double percent = most == 0 ? 0 : 100.0 * static_cast<double>(value) / static_cast<double>(most);
  const bool is_bad = is_good_when_full ? percent < 50 : percent > 88;
  const bool is_doubtful = is_good_when_full ? value < most : percent > 70;
  return fmt::format(
      R"(<td class="meter" data-name="{}">{}<svg aria-hidden="true"><rect class="{}" width="{:.1f}%" height="100%"/>)"
      "</svg></td>",
      name, text, is_bad ? "bad" : (is_doubtful ? "doubtful" : ""), percent);
}

std::string NameCell(const json::object& node) {
  const json::array& addresses = node.at("addresses").as_array();
  const std::string hostname = EscapedIn(node, "hostname");
  std::string where = addresses.empty() ? "" : base::EscapeMarkup(addresses.front().as_string());
  if (const std::string zone = EscapedIn(node, "zone"); !zone.empty()) where += " · <bdi>" + zone + "</bdi>";
  if (node.contains("version")) where += " · " + EscapedIn(node, "version");
  return fmt::format(R"(<th scope="row">Node {}{}{}<p class="note">{}</p></th>)", CountIn(node, "node"),
                     hostname.empty() ? "" : " · <bdi>" + hostname + "</bdi>",
                     node.at("is_this_node").as_bool() ? R"( <span class="note">this one</span>)" : "", where);
}

std::string RoleCell(const json::object& node, const json::object& status) {
  std::string chips;
  std::string note;
  if (node.at("is_linked").as_bool()) {
    if (CountIn(node, "node") == CountIn(status, "serves_clients")) chips += Chip("claimed", "coordinator");
    if (CountIn(node, "leads") > 0) chips += Chip("", fmt::format("leader of {}", CountIn(node, "leads")));
    if (node.contains("votes")) chips += CountIn(node, "votes") > 0 ? Chip("waiting", "voter") : Chip("", "learner");
    if (node.at("leads_map").as_bool()) chips += Chip("", "map leader");
  } else {
    const std::chrono::seconds silent(CountIn(node, "silent_seconds"));
    chips += Chip("paused", "unreachable for " + ReadableDuration(silent));
    note = EscapedIn(node, "trouble");
  }
  if (const std::string state = EscapedIn(node, "state"); state != "active") chips += Chip("held", state);
  return fmt::format(R"(<td class="role">{}{}</td>)", chips, note.empty() ? "" : R"(<p class="note">)" + note + "</p>");
}

std::string LoadCells(const json::object& node) {
  if (!node.contains("load")) return R"(<td class="unknown" colspan="4"></td>)";
  const json::object& load = node.at("load").as_object();
  const std::uint64_t busy = CountIn(load, "busy_percent");
  const std::uint64_t used = CountIn(load, "volume_used_bytes");
  const std::uint64_t all = CountIn(load, "volume_bytes");
  return MeterCell("volume", fmt::format("{} of {}", ReadableBytes(used), ReadableBytes(all)), used, all, false) +
         MeterCell("CPU", fmt::format("{} %", busy), busy, 100, false) +
         fmt::format(
             R"(<td class="number" data-name="changes/s">{}</td><td class="number" data-name="sessions">{}</td>)",
             CountIn(load, "changes_per_second"), CountIn(load, "connections"));
}

std::string NodesTable(const json::object& status) {
  std::string rows;
  for (const json::value& row : status.at("nodes").as_array()) {
    const json::object& node = row.as_object();
    const std::uint64_t copies = CountIn(node, "copies");
    const std::uint64_t partitions = CountIn(node, "should_have");
    const std::string copies_cell =
        node.contains("copies") && node.at("is_linked").as_bool()
            ? MeterCell("in sync", fmt::format("{} of {}", copies, partitions), copies, partitions, true)
            : R"(<td class="unknown"></td>)";
    base::AppendFormat(&rows, R"(<tr id="node-{}">{}{}{}{}</tr>)", CountIn(node, "node"), NameCell(node),
                       RoleCell(node, status), copies_cell, LoadCells(node));
  }
  return fmt::format(
      R"(<section><table class="nodes"><thead><tr><th scope="col">Node</th><th scope="col">Role</th>)"
      R"(<th scope="col">Replicas in sync</th><th scope="col">Volume</th><th scope="col">CPU</th>)"
      R"(<th scope="col" class="number">Changes/s</th><th scope="col" class="number">Sessions</th></tr></thead>)"
      R"(<tbody>{}</tbody></table></section>)",
      rows);
}

std::string ClusterSummary(const json::object& status) {
  const auto fact = [](std::string_view name, const std::string& value, bool is_good) {
    return fmt::format(R"(<div><dt>{}</dt><dd{}>{}</dd></div>)", name, is_good ? "" : R"( class="bad")", value);
  };
  const json::array& nodes = status.at("nodes").as_array();
  std::size_t linked = 0;
  for (const json::value& node : nodes) linked += node.at("is_linked").as_bool() ? 1 : 0;
  const std::uint64_t home = CountIn(status, "serves_clients");
  std::string replicas;
  if (const json::value* const counts = status.if_contains("partitions"); counts != nullptr && home != 0) {
    const std::uint64_t least = CountIn(counts->as_object(), "replicas_min");
    replicas = fact("replicas of each mail", fmt::format("{}{}", least, least < 3 ? " of 3" : ""), least >= 2);
  }
  return fmt::format(R"(<dl id="summary" class="facts">{}{}{}</dl>)",
                     fact("reachable nodes", fmt::format("{} of {}", linked, nodes.size()), 2 * linked > nodes.size()),
                     replicas, fact("coordinator", home == 0 ? "none" : fmt::format("node {}", home), home != 0));
}

constexpr std::string_view kClusterLegend =
    R"(<dl id="legend" class="note">)"
    "<div><dt>Partition</dt><dd>A share of the accounts or of the queue. Up to three nodes hold a replica of it.</dd></div>"
    "<div><dt>In sync</dt><dd>The replica has all acknowledged mail of its partition.</dd></div>"
    "<div><dt>Voter</dt><dd>Mail is acknowledged once most voters have it. A learner replicates without a vote.</dd></div>"
    "<div><dt>Leader</dt><dd>Orders the writes of a partition. Another voter takes over if it fails.</dd></div>"
    "<div><dt>Coordinator</dt><dd>Runs the site's queue and shared state. Clients may connect to any node.</dd></div>"
    "<div><dt>Map leader</dt><dd>Records which nodes belong to the cluster, and where the replicas go.</dd></div>"
    "</dl>";

std::string ClusterMain(const json::object& status) {
  std::string warnings;
  for (const json::value& warning : status.at("warnings").as_array()) {
    base::AppendFormat(&warnings, "<li>{}</li>", WithCommands(warning.as_string()));
  }
  return fmt::format(R"(<p id="health" class="{}">{}</p>{}<ul id="warnings">{}</ul>{}{})", EscapedIn(status, "health"),
                     WithCommands(status.at("summary").as_string()), ClusterSummary(status), warnings,
                     NodesTable(status), kClusterLegend);
}

}  // namespace

std::string ClusterHtml(const base::Result<json::object>& status, std::string_view hostname, std::string_view now) {
  return fmt::format(
      R"(<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Cluster of {0}</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<link rel="stylesheet" href="/queue/page.css"><link rel="stylesheet" href="/cluster/page.css">
<link rel="icon" href="data:,"><script src="/cluster/page.js" defer></script></head>
<body><header><h1>Cluster</h1><p class="host">as {0} sees it</p><a href="/queue">Queue</a>
<p id="live" role="status">as of {1}</p></header>
<p id="trouble" role="alert" hidden></p>
<main>{2}</main>
</body></html>
)",
      base::EscapeMarkup(hostname), now,
      status ? ClusterMain(*status)
             : fmt::format(R"(<p class="empty">{}</p>)", base::EscapeMarkup(status.error().message())));
}

}  // namespace admin
