#include "app/cli/node/cluster.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <sstream>
#include <thread>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "admin/operations/cluster.h"
#include "admin/operations/node.h"
#include "app/backup/status_commands.h"
#include "app/cli/node/space_text.h"
#include "app/cli/progress_bar.h"
#include "app/cli/queue/queue_criteria.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "cluster/map/user_map.h"

namespace app {

namespace json = boost::json;
using base::Result;

namespace {

constexpr std::chrono::milliseconds kBetweenQuestions{200};

std::vector<std::uint64_t> NumbersOf(const json::object& object, std::string_view name) {
  std::vector<std::uint64_t> numbers;
  for (const json::value& number : admin::ListIn(object, name)) {
    if (number.is_int64()) numbers.push_back(static_cast<std::uint64_t>(number.get_int64()));
  }
  return numbers;
}

bool IsReachable(const json::object& node) {
  return FlagOf(node, "is_this_node") || FlagOf(node, "is_linked");
}

std::string LinkOf(const json::object& node) {
  if (FlagOf(node, "is_this_node")) return "this node";
  if (FlagOf(node, "is_linked")) return "linked";
  const std::string trouble = TextOf(node, "trouble");
  return fmt::format("unreachable for {}{}", DurationOf(node, "silent_seconds"), trouble.empty() ? "" : ": " + trouble);
}

void PrintNodes(const Invocation& invocation, const json::object& status) {
  TextTable table({{"NODE", TextTable::Align::kRight},
                   {"HOST"},
                   {"ADDRESS"},
                   {"ZONE"},
                   {"STATE"},
                   {"WEIGHT", TextTable::Align::kRight},
                   {"REPLICAS", TextTable::Align::kRight},
                   {"VOTES", TextTable::Align::kRight},
                   {"LEADS", TextTable::Align::kRight},
                   {"MAP"},
                   {"LINK"}});
  for (const json::object& node : RowsOf(status, "nodes")) {
    const std::vector<std::string> addresses = TextsOf(node, "addresses");
    const std::string state = node.contains("maintenance_until") ? "maintenance" : TextOf(node, "state");
    // What an unreachable node holds is not known, which is not the same as nothing.
    const auto count = [&node](std::string_view name) {
      return IsReachable(node) ? std::to_string(NumberOf(node, name)) : "-";
    };
    table.AddRow({std::to_string(NumberOf(node, "node")), TextOf(node, "hostname"),
                  addresses.empty() ? "" : addresses.front(), TextOf(node, "zone"),
                  state == "active" && !IsReachable(node) ? "unreachable" : state,
                  std::to_string(NumberOf(node, "weight")), count("copies"), count("votes"), count("leads"),
                  FlagOf(node, "leads_map") ? "leads" : TextOf(node, "map"), LinkOf(node)});
  }
  invocation.out() << table.ToString();
}

std::string CoordinatorText(const json::object& status) {
  const std::uint64_t home = NumberOf(status, "serves_clients");
  return home == 0 ? "there is no coordinator" : fmt::format("node {} is the coordinator", home);
}

void PrintCluster(const Invocation& invocation, const json::object& status) {
  PrintSummary(invocation, status);
  if (status.contains("excluded")) return;  // What it knows of the other nodes is out of date.
  PrintNodes(invocation, status);
  const bool is_served = NumberOf(status, "serves_clients") != 0;
  invocation.Print(CoordinatorText(status) + (is_served ? "; clients may connect to any node\n" : "\n"));
  if (status.contains("preferred_zone"))
    invocation.Print("preferred zone: " + Printable(TextOf(status, "preferred_zone")) + "\n");
  if (const std::string backups = BackupTimesLine(ObjectOf(status, "backups")); !backups.empty())
    invocation.Print("backup: " + Printable(backups) + "\n");
  if (const std::string spaces = SpaceTable(RowsOf(status, "nodes")); !spaces.empty())
    invocation.out() << '\n' << spaces;
  for (const std::string& warning : TextsOf(status, "warnings"))
    invocation.Print("warning: " + Printable(warning) + "\n");
  for (const std::string& note : TextsOf(status, "notes")) invocation.Print("note: " + Printable(note) + "\n");
  PrintFindingCodes(invocation, status);
}

// With all its files. `is_alone`: only this key was asked for.
void PrintSharedKey(const Invocation& invocation, const json::object& key, bool is_alone) {
  const std::vector<std::string> files = TextsOf(key, "files");
  std::ostream& out = invocation.out();
  if (is_alone && files.size() == 1 && TerminalColumns(out) == 0) {
    out << files.front();  // Unchanged, to be saved in the place of the node's own.
    return;
  }
  const auto print = [&out](std::string_view indent, std::string text) {
    std::ranges::replace(text, '\t', ' ');
    std::erase(text, '\r');
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) out << indent << Printable(line) << '\n';
  };
  if (FlagOf(key, "differs")) out << "# This node's files differ in the next key.\n";
  print("", TextOf(key, "text"));
  for (std::size_t i = 0; i < files.size(); ++i) {
    out << fmt::format("  <file {}>:\n", i + 1);
    print("    ", files[i]);
  }
}

// "4-7", or one number.
std::string RangeOf(const json::object& row) {
  const std::uint64_t first = NumberOf(row, "first");
  const std::uint64_t last = NumberOf(row, "last");
  // Queue partitions count from 2^31.
  const std::uint64_t base = TextOf(row, "kind") == "queue" ? std::uint64_t{1} << 31 : 0;
  return first == last ? std::to_string(first - base) : fmt::format("{}-{}", first - base, last - base);
}

std::string SentenceOf(const json::object& move) {
  return fmt::format("partition {}: from node {} to {}", NumberOf(move, "partition"),
                     fmt::join(NumbersOf(move, "from"), ", "), fmt::join(NumbersOf(move, "to"), ", "));
}

bool HasNode(const json::object& status, std::uint64_t number) {
  const auto is_it = [number](const json::object& node) { return NumberOf(node, "node") == number; };
  return std::ranges::any_of(RowsOf(status, "nodes"), is_it);
}

// All partitions are as they should be.
bool IsSettled(const json::object& status) {
  const json::object counts = ObjectOf(status, "partitions");
  return NumberOf(counts, "settled") == NumberOf(counts, "all") && NumberOf(status, "serves_clients") != 0;
}

// Of the node that tells it. A silent node may keep the cluster from ever settling: then it is enough to have all mail.
bool HasJoined(const json::object& status) {
  const std::vector<json::object> nodes = RowsOf(status, "nodes");
  const auto self = std::ranges::find_if(nodes, [](const json::object& node) { return FlagOf(node, "is_this_node"); });
  if (self == nodes.end() || NumberOf(*self, "copies") == 0) return false;
  const json::object counts = ObjectOf(status, "partitions");
  const std::uint64_t all = NumberOf(counts, "all");
  const bool has_all =
      NumberOf(*self, "copies") == all && (!FlagOf(status, "is_spread") || NumberOf(counts, "safe") == all);
  return IsSettled(status) || (has_all && !std::ranges::all_of(nodes, IsReachable));
}

using IsDone = std::function<bool(const json::object& status)>;

// Shows how far the nodes are with a command, whose result was `status`, until `is_done`.
Result<> FollowCluster(CommandCall* call, json::object status, const IsDone& is_done, const std::string& sentence) {
  const Invocation& invocation = call->invocation;
  if (!invocation.is_json()) invocation.Warn("The operation continues in the cluster if you interrupt this command.\n");
  ProgressBar bar(invocation, invocation.is_json());
  for (std::vector<std::string> told; !is_done(status);) {
    // When nothing moves any more, the command would otherwise wait without a word.
    if (IsSettled(status) && std::exchange(told, TextsOf(status, "blocked")) != TextsOf(status, "blocked")) {
      for (const std::string& text : told) invocation.Warn("\nwaiting: " + Printable(text) + "\n");
    }
    const json::object counts = ObjectOf(status, "partitions");
    bar.Update("partitions", ProgressUnit::kThings, NumberOf(counts, "settled"), NumberOf(counts, "all"));
    std::this_thread::sleep_for(kBetweenQuestions);
    ASSIGN_OR_RETURN(status, call->Call("cluster.status", {}));
  }
  bar.Finish();
  if (call->PrintsJson(status)) return {};
  PrintCluster(invocation, status);
  invocation.Print(sentence + "\n");
  return {};
}

// Gives a command that the nodes carry out by themselves, and follows it.
Result<> RunAndFollow(CommandCall* call, const IsDone& is_done, const std::string& sentence) {
  ASSIGN_OR_RETURN(json::object status, call->Call());
  return FollowCluster(call, std::move(status), is_done, sentence);
}

// A node enters its host name into the map by itself, a moment after the map exists.
bool IsCreated(const json::object& status) {
  const auto lacks_name = [](const json::object& node) {
    return FlagOf(node, "is_this_node") && node.contains("hostname") && TextOf(node, "hostname").empty();
  };
  return IsSettled(status) && std::ranges::none_of(RowsOf(status, "nodes"), lacks_name);
}

Result<> InitCluster(CommandCall* call) {
  return RunAndFollow(call, IsCreated,
                      "This node has created a cluster, with all its mail. To add nodes: posthorn cluster token");
}

Result<> JoinCluster(CommandCall* call) {
  // A script may let several nodes join, which then get their shares together.
  if (call->invocation.is_json()) return PrintWith(PrintCluster)(call);
  return RunAndFollow(call, HasJoined, "This node has joined, and has its replicas.");
}

Result<> SetNodeWeight(CommandCall* call) {
  return RunAndFollow(call, IsSettled,
                      fmt::format("Node {} has the weight {}. Its share of the leaders is proportional to that. With "
                                  "four or more nodes, so is its share of the mail, times its volume size.",
                                  call->Number("node"), call->Number("weight")));
}

Result<> DrainNode(CommandCall* call) {
  const std::uint64_t node = call->Number("node");
  const auto is_done = [node](const json::object& status) {
    return IsSettled(status) && NumberOf(status, "serves_clients") != node;
  };
  return RunAndFollow(call, is_done,
                      fmt::format("Node {} is drained. It keeps the replicas that no other node could take, until "
                                  "`posthorn cluster undrain` or `remove`.",
                                  node));
}

Result<> UndrainNode(CommandCall* call) {
  return RunAndFollow(call, IsSettled,
                      fmt::format("Node {} is active: it takes its share again.", call->Number("node")));
}

Result<> RemoveNode(CommandCall* call) {
  const std::uint64_t node = call->Number("node");
  RETURN_IF_ERROR(call->Confirm(fmt::format("Remove node {}? It can only rejoin with an empty data_folder.", node)));
  const auto is_done = [node](const json::object& status) { return IsSettled(status) && !HasNode(status, node); };
  return RunAndFollow(call, is_done,
                      fmt::format("Node {} is removed. Stop it; its data_folder still holds users' mail.", node));
}

std::string CheckMaintenanceTime(const std::string& text) {
  const auto duration = ParseDuration(text);
  const bool is_valid = duration && duration->count() <= op::ClusterMaintenance::kSecondsMax;
  return is_valid ? "" : "\"" + text + "\" is not a duration of at most seven days; write it as 30m, 2h or 3d";
}

Result<> BeginMaintenance(CommandCall* call) {
  const std::uint64_t node = call->Number("node");
  call->arguments["seconds"] = ParseDuration(call->Text("duration"))->count();
  // Its leaderships may have nowhere to go.
  if (call->Flag("force")) return PrintWith(PrintCluster)(call);
  const auto is_done = [node](const json::object& status) {
    if (NumberOf(status, "map_leader") == 0 || FlagOf(status, "map_changes_members")) return false;
    const auto leads = [node, is_pair = RowsOf(status, "nodes").size() == 2](const json::object& row) {
      return NumberOf(row, "node") == node && row.contains("maintenance_until") &&
             (NumberOf(row, "leads") > 0 || FlagOf(row, "leads_map") || (is_pair && TextOf(row, "map") == "votes"));
    };
    // Moves between other nodes may take hours, but of two nodes the vote has to move.
    const json::object counts = ObjectOf(status, "partitions");
    const bool has_leaders =
        NumberOf(counts, "led") == NumberOf(counts, "all") && NumberOf(status, "serves_clients") != 0;
    return (FlagOf(status, "is_spread") ? has_leaders : IsSettled(status)) &&
           std::ranges::none_of(RowsOf(status, "nodes"), leads);
  };
  return RunAndFollow(call, is_done,
                      fmt::format("Node {0} can be stopped. When it runs again: posthorn cluster resume {0}", node));
}

Result<> PreferZone(CommandCall* call) {
  ASSIGN_OR_RETURN(json::object status, call->Call());
  if (call->Flag("none")) return call->Report(status, "No zone is preferred.");
  call->invocation.Warn("warning: " + TextOf(status, "risk") + "\n");
  return FollowCluster(call, std::move(status), IsSettled,
                       "The zone is preferred. `posthorn cluster check` shows what the cluster survives.");
}

Result<> ForceQuorum(CommandCall* call) {
  RETURN_IF_ERROR(
      call->Confirm("Mail that only the unreachable nodes had will be lost, and they can only rejoin "
                    "empty. Are they switched off permanently?"));
  call->arguments.emplace("begin_empty", false);
  return RunAndFollow(
      call, IsSettled,
      "The surviving nodes have formed a new quorum. Mail and changes that had not reached them are missing, and mail "
      "that the lost nodes had just sent may be sent again. Scheduled mail may be held: see `posthorn scheduled list`. To add empty nodes: posthorn cluster token");
}

std::string TellJoinToken(const json::object& made) {
  const std::vector<std::string> addresses = TextsOf(made, "addresses");
  return fmt::format(
      "Within a day, on the new node, which must be running and have no accounts:\n"
      "  posthorn cluster join {} --token {}",
      addresses.empty() ? "ADDRESS" : Printable(addresses.front()), TextOf(made, "token"));
}

std::string TellLocatedNodes(const json::object& located) {
  std::string lines;
  for (const json::object& node : RowsOf(located, "nodes"))
    lines += fmt::format("node {} is at {}\n", NumberOf(node, "node"), Printable(TextOf(node, "address")));
  return lines + "These nodes are linked. The cluster records their addresses as soon as it has a quorum.";
}

std::string TellSharedChanges(const json::object& shared) {
  std::string lines;
  for (const std::string& key : TextsOf(shared, "changed")) lines += Printable(key) + " has changed\n";
  return lines + "all nodes use this node's configuration";
}

Result<> ShowSharedKeys(CommandCall* call) {
  ASSIGN_OR_RETURN(const json::object config, call->Call());
  if (call->PrintsJson(config)) return {};
  for (const json::object& key : RowsOf(config, "keys"))
    PrintSharedKey(call->invocation, key, !call->Text("key").empty());
  return {};
}

void PrintClusterMap(const Invocation& invocation, const json::object& map) {
  TextTable table({{"MAIL"}, {"PARTITIONS", TextTable::Align::kRight}, {"NODES"}});
  for (const json::object& row : RowsOf(map, "partitions")) {
    if (FlagOf(row, "is_unused")) continue;
    table.AddRow({TextOf(row, "kind"), RangeOf(row), fmt::format("{}", fmt::join(NumbersOf(row, "copies"), ", "))});
  }
  invocation.out() << table.ToString();
}

void PrintClusterPlan(const Invocation& invocation, const json::object& plan) {
  const std::vector<json::object> moves = RowsOf(plan, "moves");
  for (const json::object& move : moves) {
    invocation.out() << fmt::format("{}: {}\n", SentenceOf(move), TextOf(move, "why"));
  }
  if (!moves.empty()) invocation.out() << "the cluster makes these moves automatically\n";
  const std::vector<json::object> blocked = RowsOf(plan, "blocked");
  for (const json::object& move : blocked) {
    invocation.out() << fmt::format("partition {}: blocked: replicas should move ({}), but {}\n",
                                    NumberOf(move, "partition"), TextOf(move, "why"), TextOf(move, "obstacle"));
  }
  if (moves.empty() && blocked.empty()) invocation.out() << "no replica needs to move\n";
}

std::string EffectOfLoss(const json::object& loss) {
  if (FlagOf(loss, "survives")) return "mail goes on";
  const std::uint64_t partitions = NumberOf(loss, "partitions_stopped");
  if (partitions == 0) return "the cluster map stops";
  return partitions == 1 ? "1 partition stops" : fmt::format("{} partitions stop", partitions);
}

void PrintClusterCheck(const Invocation& invocation, const json::object& check) {
  TextTable table({{"IF LOST"}, {"EFFECT"}, {"ACCOUNTS STOPPED", TextTable::Align::kRight}, {"ROOM TO REBUILD"}});
  for (const json::object& loss : RowsOf(check, "losses")) {
    const std::string nodes = fmt::format("{}", fmt::join(NumbersOf(loss, "nodes"), ", "));
    const std::string rebuild = TextOf(loss, "rebuild");
    const char* const if_not = rebuild == "no_room" ? "no" : "needs another node";
    table.AddRow(
        {loss.contains("zone") ? fmt::format(R"(zone "{}" ({}))", TextOf(loss, "zone"), nodes) : "node " + nodes,
         EffectOfLoss(loss), fmt::format("{} of {}", NumberOf(loss, "accounts_stopped"), NumberOf(check, "accounts")),
         rebuild == "fits" ? "yes" : if_not});
  }
  invocation.Print(FlagOf(check, "survives") ? "The cluster would survive any one of these losses.\n\n"
                                             : "The cluster would not survive some of these losses.\n\n");
  invocation.out() << table.ToString();
  for (const std::string& warning : TextsOf(check, "warnings"))
    invocation.Print("warning: " + Printable(warning) + "\n");
}

}  // namespace

std::string ClusterLine(const json::object& status) {
  std::uint64_t nodes = 0;
  std::uint64_t connections = 0;
  for (const json::object& node : RowsOf(status, "nodes")) {
    if (TextOf(node, "state") == "removed") continue;
    nodes += 1;
    connections += NumberOf(ObjectOf(node, "load"), "connections");
  }
  return fmt::format("nodes: {}; this is node {}; {}; connections at all nodes: {}", nodes, NumberOf(status, "node"),
                     CoordinatorText(status), connections);
}

void PrintSummary(const Invocation& invocation, const json::object& status) {
  if (status.contains("summary")) invocation.Print(Printable(TextOf(status, "summary")) + "\n\n");
}

void PrintFindingCodes(const Invocation& invocation, const json::object& status) {
  std::vector<std::string> codes;
  for (const json::object& finding : RowsOf(status, "findings")) {
    std::string code = Printable(TextOf(finding, "code"));
    if (codes.empty() || codes.back() != code) codes.push_back(std::move(code));
  }
  if (!codes.empty()) invocation.Print(fmt::format("codes: {}; --json explains them\n", fmt::join(codes, ", ")));
}

// clang-format off
Subcommand ClusterSubcommand() {
  using enum CommandOption::Kind;
  using cluster::map::Limits;
  const CommandOption partitions{.spelling = "--partitions COUNT", .argument = "partitions", .kind = kInteger,
      .help = "Number of mailbox partitions, from 16 to 4096; the default is 256", .min = Limits::kMailboxPartitionsMin,
      .max = Limits::kMailboxPartitionsMax};
  const CommandOption weight{.spelling = "WEIGHT", .argument = "weight", .kind = kInteger,
      .help = "From 1 to 1000; the default is 100", .min = 1, .max = Limits::kWeightMax};
  const CommandOption duration{.spelling = "--for DURATION", .argument = "duration", .kind = kText,
      .help = "How long its replicas stay in place, such as 30m or 2h; at most 7d", .check = CheckMaintenanceTime,
      .is_required = true};
  return Group("cluster", "Manage a cluster: replication, failover, adding and removing nodes", {
      {"init", Of<op::ClusterInit>(), {"", "--partitions 1024"}, InitCluster, {partitions},
       "The node needs `cluster.listen` in its configuration. The number of partitions cannot be changed later. The "
       "default suits up to 16 nodes and 250,000 accounts; choose 1024 for up to 64 nodes and a million accounts.\n{}"},
      {"token", Of<op::ClusterToken>(), {""}, Tell(TellJoinToken)},
      {"join", Of<op::ClusterJoin>(), {"192.0.2.1:7770 --token TOKEN"}, JoinCluster, {},
       "{}\nThe command waits until the node's replicas are in sync, except with --json."},
      {"status", Of<op::ClusterStatus>(), {"", "--json"}, PrintWith(PrintCluster)},
      {"check", Of<op::ClusterCheck>(), {"", "--json"}, PrintWith(PrintClusterCheck)},
      {"map", Of<op::ClusterMap>(), {"", "--json"}, PrintWith(PrintClusterMap)},
      {"plan", Of<op::ClusterPlan>(), {"", "--json"}, PrintWith(PrintClusterPlan)},
      {"share", Of<op::ClusterShare>(), {""}, Tell(TellSharedChanges), {},
       "{}\nOrdinary edits do not need this: `posthorn reload` shares them."},
      {"config", Of<op::ClusterConfig>(), {"", "mail.alias_files > aliases"}, ShowSharedKeys},
      {"weight", Of<op::ClusterWeight>(), {"2 50"}, SetNodeWeight, {weight},
       "{}\nThree nodes all store all mail, so there it scales only the share of leaders."},
      {"prefer", Of<op::ClusterPrefer>(), {"north", "--none"}, PreferZone, {},
       "{}\nThe cluster then survives the loss of the other zone, which still has a replica of everything."},
      {"maintenance", Of<op::ClusterMaintenance>(), {"2 --for 2h"}, BeginMaintenance, {duration},
       "{}\nIf the node is still down after that time, the others rebuild its replicas."},
      {"resume", Of<op::ClusterResume>(), {"2"}, PrintWith(PrintCluster)},
      {"drain", Of<op::ClusterDrain>(), {"2"}, DrainNode},
      {"undrain", Of<op::ClusterUndrain>(), {"2"}, UndrainNode},
      {"remove", Of<op::ClusterRemove>(), {"2", "2 --yes"}, RemoveNode, {YesOption()}},
      {"addresses", Of<op::ClusterAddresses>(), {"198.51.100.2:7770 198.51.100.3:7770"}, Tell(TellLocatedNodes), {},
       "{}\nStart all nodes with their new `cluster.listen`, and run this on one of them."},
      {"force", Of<op::ClusterForce>(), {""}, ForceQuorum, {YesOption()},
       "{}\nThe lost nodes must be switched off, and must stay off."},
  }, {"status"});
}
// clang-format on

}  // namespace app
