#include "app/cli/node/cluster.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <sstream>
#include <thread>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/pages.h"
#include "app/cli/password.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "cluster/map/user_map.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::chrono::milliseconds kBetweenQuestions{200};

std::vector<std::uint64_t> NumbersOf(const json::object& object, std::string_view name) {
  std::vector<std::uint64_t> numbers;
  const json::value* const list = object.if_contains(name);
  if (list == nullptr || !list->is_array()) return numbers;
  for (const json::value& number : list->get_array()) {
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
    const std::string state = TextOf(node, "state");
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
  PrintNodes(invocation, status);
  const bool is_served = NumberOf(status, "serves_clients") != 0;
  invocation.Print(CoordinatorText(status) + (is_served ? "; clients may connect to any node\n" : "\n"));
  for (const std::string& warning : TextsOf(status, "warnings"))
    invocation.Print("warning: " + Printable(warning) + "\n");
  for (const std::string& note : TextsOf(status, "notes")) invocation.Print("note: " + Printable(note) + "\n");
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

// Calls the node and prints the answer, as JSON if that is wanted.
int Run(const Invocation& invocation, std::string_view command, json::object arguments,
        const std::function<void(const json::object&)>& print) {
  auto node = invocation.ConnectToNode();
  if (!node) return invocation.Fail(node.error());
  const auto answer = node->Call(command, std::move(arguments));
  if (!answer) return invocation.Fail(answer.error());
  if (invocation.is_json()) return invocation.PrintJson(*answer);
  print(*answer);
  return kExitOk;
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

// Gives a command that the nodes carry out by themselves, and shows how far they are until `is_done`.
int RunAndFollow(const Invocation& invocation, std::string_view command, json::object arguments,
                 const std::function<bool(const json::object&)>& is_done, const std::string& sentence) {
  auto node = invocation.ConnectToNode();
  if (!node) return invocation.Fail(node.error());
  auto status = node->Call(command, std::move(arguments));
  if (status && !invocation.is_json())
    invocation.Warn("The operation continues in the cluster if you interrupt this command.\n");
  const base::SystemClock clock;
  std::ostream* const errors = invocation.terminal().err;
  ProgressBar bar(errors, StyleFor(errors, invocation.is_json()), &clock);
  for (; status; status = node->Call("cluster.status", {})) {
    const json::object counts = ObjectOf(*status, "partitions");
    if (is_done(*status)) break;
    bar.Update("partitions", ProgressUnit::kThings, NumberOf(counts, "settled"), NumberOf(counts, "all"));
    std::this_thread::sleep_for(kBetweenQuestions);
  }
  bar.Finish();
  if (!status) return invocation.Fail(status.error());
  if (invocation.is_json()) return invocation.PrintJson(*status);
  PrintCluster(invocation, *status);
  invocation.Print(sentence + "\n");
  return kExitOk;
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
  std::string line = fmt::format("nodes: {}; this is node {}; {}; connections at all nodes: {}", nodes,
                                 NumberOf(status, "node"), CoordinatorText(status), connections);
  if (!TextsOf(status, "warnings").empty()) line += "; SEE THE WARNINGS of `posthorn cluster status`";
  return line;
}

void PrintSummary(const Invocation& invocation, const json::object& status) {
  if (status.contains("summary")) invocation.Print(Printable(TextOf(status, "summary")) + "\n\n");
}

ClusterSubcommands::ClusterSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const group =
      root->add_subcommand("cluster", "Manage a cluster: replication, failover, adding and removing nodes");
  group->require_subcommand(1);
  group->footer("Example:\n  posthorn cluster status");
  CLI::App* const init = group->add_subcommand("init", "Create a cluster with this running node as its first member");
  init->add_option("--partitions", partitions_, "Number of mailbox partitions, from 16 to 4096; the default is 256")
      ->check(CLI::Range(cluster::map::Limits::kMailboxPartitionsMin, cluster::map::Limits::kMailboxPartitionsMax)
                  .description(""))
      ->type_name("COUNT");
  init->footer(
      "The node needs `cluster.listen` in its configuration. The number of partitions cannot be changed later. The "
      "default suits up to 16 nodes and 250,000 accounts; choose 1024 for up to 64 nodes and a million accounts.\n"
      "Examples:\n  posthorn cluster init\n  posthorn cluster init --partitions 1024");
  CLI::App* const token = group->add_subcommand("token", "Create a token that lets one new node join within a day");
  token->footer("Example:\n  posthorn cluster token");
  CLI::App* const join = group->add_subcommand("join", "Join this empty node to a cluster");
  join->footer(
      "Example:\n"
      "  posthorn cluster join 192.0.2.1:7770 --token TOKEN\n"
      "The command waits until the node's replicas are in sync, except with --json.");
  join->add_option("ADDRESS", address_, "The `cluster.listen` address of any node in the cluster")
      ->required()
      ->type_name("");
  join->add_option("--token", token_, "The token that `posthorn cluster token` printed on that node")
      ->required()
      ->type_name("TOKEN");
  CLI::App* const status = group->add_subcommand("status", "Show whether mail is safe, and the state of each node");
  status->footer("Examples:\n  posthorn cluster status\n  posthorn cluster status --json");
  CLI::App* const map = group->add_subcommand("map", "Show which nodes should hold the replicas of each partition");
  map->footer("Examples:\n  posthorn cluster map\n  posthorn cluster map --json");
  CLI::App* const plan = group->add_subcommand("plan", "Show the next rebalancing moves and their reasons");
  plan->footer("Examples:\n  posthorn cluster plan\n  posthorn cluster plan --json");
  CLI::App* const share = group->add_subcommand("share", "Replace the cluster's shared configuration with this node's");
  share->footer("Example:\n  posthorn cluster share\nOrdinary edits do not need this: `posthorn reload` shares them.");
  CLI::App* const config =
      group->add_subcommand("config", "Show the shared configuration and its files, without secrets");
  config->add_option("KEY", key_, "Show only this key; into a pipe or file, print the file that it names unchanged")
      ->type_name("");
  config->footer("Examples:\n  posthorn cluster config\n  posthorn cluster config mail.alias_files > aliases");
  invocation->SetAction(config, [this] { return Config(); });
  invocation->SetAction(share, [this] { return Share(); });
  invocation->SetAction(init, [this] { return Init(); });
  invocation->SetAction(token, [this] { return Token(); });
  invocation->SetAction(join, [this] { return Join(); });
  invocation->SetAction(status, [this] { return Status(); });
  invocation->SetAction(map, [this] { return Map(); });
  invocation->SetAction(plan, [this] { return Plan(); });
  AddNodeCommands(group);
}

void ClusterSubcommands::AddNodeCommands(CLI::App* group) {
  CLI::App* const weight = group->add_subcommand("weight", "Set a node's weight, which scales its share of the mail");
  weight->footer(
      "Example:\n  posthorn cluster weight 2 50\nThree nodes all store all mail, so there it scales only the share of leaders.");
  CLI::App* const drain = group->add_subcommand("drain", "Move a node's replicas and leader roles to other nodes");
  drain->footer("Example:\n  posthorn cluster drain 2");
  CLI::App* const undrain = group->add_subcommand("undrain", "Return a drained node to service");
  undrain->footer("Example:\n  posthorn cluster undrain 2");
  CLI::App* const remove = group->add_subcommand("remove", "Remove a node from the cluster permanently");
  remove->footer("Examples:\n  posthorn cluster remove 2\n  posthorn cluster remove 2 --yes");
  CLI::App* const force =
      group->add_subcommand("force", "Force a new quorum from the surviving nodes after too many were lost");
  force->footer("Example:\n  posthorn cluster force\nThe lost nodes must be switched off, and must stay off.");
  for (CLI::App* const command : {weight, drain, undrain, remove}) {
    command->add_option("NODE", node_, "The node's number in `posthorn cluster status`")->required()->type_name("");
  }
  weight->add_option("WEIGHT", weight_, "From 1 to 1000; the default is 100")
      ->required()
      ->check(CLI::Range(1u, cluster::map::Limits::kWeightMax).description(""))
      ->type_name("");
  for (CLI::App* const command : {remove, force}) command->add_flag("--yes", yes_, "Do not ask for confirmation");
  force->add_flag("--begin-empty", begins_empty_, "Give up the accounts and mail that have no surviving replica");
  invocation_->SetAction(weight, [this] { return Weight(); });
  invocation_->SetAction(drain, [this] { return Drain(); });
  invocation_->SetAction(undrain, [this] { return Undrain(); });
  invocation_->SetAction(remove, [this] { return Remove(); });
  invocation_->SetAction(force, [this] { return Force(); });
}

int ClusterSubcommands::Weight() {
  return RunAndFollow(*invocation_, "cluster.weight", {{"node", node_}, {"weight", weight_}}, IsSettled,
                      fmt::format("Node {} has the weight {}. Its share of the leaders is proportional to that. With "
                                  "four or more nodes, so is its share of the mail, times its volume size.",
                                  node_, weight_));
}

int ClusterSubcommands::Drain() {
  const auto is_done = [this](const json::object& status) {
    return IsSettled(status) && NumberOf(status, "serves_clients") != node_;
  };
  return RunAndFollow(*invocation_, "cluster.drain", {{"node", node_}}, is_done,
                      fmt::format("Node {} is drained. It keeps the replicas that no other node could take, until "
                                  "`posthorn cluster undrain` or `remove`.",
                                  node_));
}

int ClusterSubcommands::Undrain() {
  return RunAndFollow(*invocation_, "cluster.undrain", {{"node", node_}}, IsSettled,
                      fmt::format("Node {} is active: it takes its share again.", node_));
}

int ClusterSubcommands::Remove() {
  const auto confirmed =
      yes_ ? base::Result<>()
           : AskToConfirm(fmt::format("Remove node {}? It can only rejoin with an empty data_folder.", node_));
  if (!confirmed) return invocation_->Fail(confirmed.error());
  const auto is_done = [this](const json::object& status) { return IsSettled(status) && !HasNode(status, node_); };
  return RunAndFollow(*invocation_, "cluster.remove", {{"node", node_}}, is_done,
                      fmt::format("Node {} is removed. Stop it; its data_folder still holds users' mail.", node_));
}

int ClusterSubcommands::Force() {
  const auto confirmed = yes_ ? base::Result<>()
                              : AskToConfirm(
                                    "Mail that only the unreachable nodes had will be lost, and they can only rejoin "
                                    "empty. Are they switched off permanently?");
  if (!confirmed) return invocation_->Fail(confirmed.error());
  return RunAndFollow(
      *invocation_, "cluster.force", {{"begin_empty", begins_empty_}}, IsSettled,
      "The surviving nodes have formed a new quorum. Mail and changes that had not reached them are missing, and mail "
      "that the lost nodes had just sent may be sent again. To add empty nodes: posthorn cluster token");
}

int ClusterSubcommands::Init() {
  json::object arguments;
  if (partitions_ > 0) arguments["partitions"] = partitions_;
  return RunAndFollow(*invocation_, "cluster.init", arguments, IsSettled,
                      "This node has created a cluster, with all its mail. To add nodes: posthorn cluster token");
}

int ClusterSubcommands::Token() {
  return Run(*invocation_, "cluster.token", {}, [this](const json::object& made) {
    const std::vector<std::string> addresses = TextsOf(made, "addresses");
    invocation_->out() << fmt::format(
        "Within a day, on the new node, which must be running and have no accounts:\n  posthorn cluster join {} --token {}\n",
        addresses.empty() ? "ADDRESS" : Printable(addresses.front()), TextOf(made, "token"));
  });
}

int ClusterSubcommands::Join() {
  json::object arguments{{"address", address_}, {"token", token_}};
  // A script may let several nodes join, which then get their shares together.
  if (invocation_->is_json()) return Run(*invocation_, "cluster.join", std::move(arguments), nullptr);
  return RunAndFollow(*invocation_, "cluster.join", std::move(arguments), HasJoined,
                      "This node has joined, and has its replicas.");
}

int ClusterSubcommands::Status() {
  return Run(*invocation_, "cluster.status", {},
             [this](const json::object& status) { PrintCluster(*invocation_, status); });
}

int ClusterSubcommands::Config() {
  return Run(*invocation_, "cluster.config", {{"key", key_}}, [this](const json::object& config) {
    for (const json::object& key : RowsOf(config, "keys")) PrintSharedKey(*invocation_, key, !key_.empty());
  });
}

int ClusterSubcommands::Share() {
  return Run(*invocation_, "cluster.share", {}, [this](const json::object& shared) {
    for (const std::string& key : TextsOf(shared, "changed")) invocation_->out() << Printable(key) << " has changed\n";
    invocation_->out() << "all nodes use this node's configuration\n";
  });
}

int ClusterSubcommands::Map() {
  return Run(*invocation_, "cluster.map", {}, [this](const json::object& map) {
    TextTable table({{"MAIL"}, {"PARTITIONS", TextTable::Align::kRight}, {"NODES"}});
    for (const json::object& row : RowsOf(map, "partitions")) {
      if (FlagOf(row, "is_unused")) continue;
      table.AddRow({TextOf(row, "kind"), RangeOf(row), fmt::format("{}", fmt::join(NumbersOf(row, "copies"), ", "))});
    }
    invocation_->out() << table.ToString();
  });
}

int ClusterSubcommands::Plan() {
  return Run(*invocation_, "cluster.plan", {}, [this](const json::object& plan) {
    const std::vector<json::object> moves = RowsOf(plan, "moves");
    for (const json::object& move : moves) {
      invocation_->out() << fmt::format("{}: {}\n", SentenceOf(move), TextOf(move, "why"));
    }
    invocation_->out() << (moves.empty() ? "no replica needs to move\n"
                                         : "the cluster makes these moves automatically\n");
  });
}

}  // namespace app
