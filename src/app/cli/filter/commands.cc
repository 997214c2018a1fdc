// posthorn filter, and its `check`, which asks the node or does without one.
#include <memory>
#include <optional>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/queue/queue_json.h"
#include "app/cli/filter/dnsbl.h"
#include "app/cli/filter/mail_files.h"
#include "app/cli/filter/model.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "async/run_to_end.h"
#include "async/worker_pool.h"
#include "filter/decoder/decoder_main.h"
#include "filter/decoder/decoders.h"
#include "filter/filter.h"
#include "filter/saved_mail.h"
#include "filter/steps/known_step.h"
#include "mail/text/charset.h"
#include "node/config/config.h"
#include "node/filter/dnsbl.h"
#include "node/filter/domain_lists.h"
#include "node/filter/filter_rules.h"
#include "node/filter/known_senders.h"
#include "node/filter/mail_filter.h"
#include "node/outgoing/outgoing_resolver.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kNameBytesMax = 255;

// What judges mails without a node, or if the node's filter is off.
struct LocalFilter {
  filter::Filter::World world;
  filter::Rules rules;
  std::shared_ptr<const filter::SenderFiles> sender_files;
};

// Each mail has a filter of its own, so that none earns its sender a reputation that counts for the next.
async::Task<mail::Verdict> JudgeAlone(const LocalFilter* local, filter::SavedMail saved) {
  filter::KnownSenders senders(local->world.clock);
  senders.SetFiles(local->sender_files);
  filter::Rules rules = local->rules;
  rules.steps.push_back(std::make_shared<filter::KnownStep>(&senders));
  filter::Filter filter(local->world, std::move(rules));
  const filter::Arrival arrival{.client_ip = saved.client_ip, .helo = saved.helo, .sender = saved.sender};
  const std::unique_ptr<filter::Inspection> inspection = filter.Inspect(arrival);
  inspection->Add(saved.text);
  filter::Judgement judgement = co_await inspection->End();
  co_await filter.Stop();
  co_return std::move(judgement.verdict);
}

json::string Utf8(const std::string& text) {
  return json::string(mail::ToUtf8(Printable(text), {}));
}

// Each reason has a detail, be it empty.
json::object ToJson(const MailFileReader& file, const json::object& verdict) {
  json::array reasons;
  for (json::object& reason : RowsOf(verdict, "reasons")) {
    reason["detail"] = Utf8(TextOf(reason, "detail"));
    reasons.push_back(std::move(reason));
  }
  return {{"file", Utf8(file.path())},
          {"mail", file.number()},
          {"score", verdict.at("score")},
          {"class", verdict.at("class")},
          {"reasons", std::move(reasons)}};
}

// Without a configuration the defaults hold.
Result<node::NodeConfig> ConfigOrDefaults(const Invocation& invocation) {
  const std::string path = invocation.ConfigPath();
  std::error_code error;
  if (path == kDefaultConfig && !std::filesystem::exists(path, error)) return node::NodeConfig();
  return node::LoadConfig(path);
}

Result<json::object> AskNodeForVerdict(CommandCall* call, admin::ControlClient* node, const filter::SavedMail& mail) {
  // They may come from the mail, and be any bytes.
  const auto name = [](const std::string& text) { return Utf8(text.substr(0, kNameBytesMax)); };
  return node->CallWithBody("filter.check",
                            {{"client", name(mail.client_ip)},
                             {"helo", name(mail.helo)},
                             {"from", name(mail.sender)},
                             {"to", name(call->Text("to"))},
                             {"dns", call->Flag("dns")}},
                            {std::string(mail.text)});
}

void TellVerdict(CommandCall* call, const MailFileReader& file, const filter::SavedMail& mail,
                 const json::object& verdict, bool is_of_node) {
  if (call->PrintsJson(ToJson(file, verdict))) return;
  std::ostream& out = call->invocation.out();
  out << fmt::format("{}: {}, {:.1f} points\n", Printable(file.Name()), TextOf(verdict, "class"),
                     verdict.at("score").to_number<double>());
  for (const json::object& reason : RowsOf(verdict, "reasons")) {
    out << fmt::format("  {:<20} {:>5.1f}  {}\n", TextOf(reason, "name"), reason.at("weight").to_number<double>(),
                       Printable(TextOf(reason, "detail")));
  }
  if (mail.client_ip.empty()) out << "  not known: the client's address; give it with --client\n";
  if (!call->Flag("dns")) out << "  not checked: the DNS; use --dns\n";
  if (!is_of_node) out << "  not used: a running node, so its training data does not apply\n";
}

// Lets go of a node whose filter is off.
async::Task<Result<>> CheckSavedMail(CommandCall* call, const MailFileReader* file, std::string text,
                                     std::optional<admin::ControlClient>* node, const LocalFilter* local) {
  filter::SavedMail saved = filter::ReadSavedMail(text);
  if (!call->Text("client").empty()) saved.client_ip = call->Text("client");
  if (!call->Text("helo").empty()) saved.helo = call->Text("helo");
  if (!call->Text("from").empty()) saved.sender = call->Text("from");
  if (*node) {
    const Result<json::object> verdict = AskNodeForVerdict(call, &**node, saved);
    if (verdict) {
      TellVerdict(call, *file, saved, *verdict, true);
      co_return Result<>();
    }
    if (verdict.error().code() != Errc::kUnsupported) co_return Error(verdict.error());
    node->reset();
  }
  const mail::Verdict verdict = co_await JudgeAlone(local, saved);
  TellVerdict(call, *file, saved, admin::VerdictJson(verdict), false);
  co_return Result<>();
}

// Returns the exit code, which tells of the files. Errors: those of the node.
async::Task<Result<int>> CheckMailFiles(CommandCall* call, const LocalFilter* local) {
  int exit_code = kExitOk;
  std::optional<admin::ControlClient> node;
  if (!call->Flag("alone")) {
    if (auto connected = call->invocation.ConnectToNode()) node.emplace(*std::move(connected));
  }
  if (!node && !call->Text("to").empty())
    call->invocation.Warn("--to is ignored: only a running node knows its users.\n");
  for (const std::string& file : TextsOf(call->arguments, "files")) {
    auto reader = MailFileReader::Open(file, call->invocation.terminal().in);
    auto bytes = reader ? reader->NextMail() : std::unexpected(reader.error());
    for (; bytes && *bytes; bytes = reader->NextMail()) {
      CO_RETURN_IF_ERROR(co_await CheckSavedMail(call, &*reader, WithCrlf(**bytes), &node, local));
    }
    if (!bytes) exit_code = call->invocation.Fail(bytes.error());
  }
  co_return exit_code;
}

Result<> RunFilterCheck(CommandCall* call) {
  ASSIGN_OR_RETURN(auto config, ConfigOrDefaults(call->invocation));
  config.filter_enabled = true;
  const base::SystemClock clock;
  async::Shard shard("filter");
  async::WorkerPool worker({.name = "dns files"});
  std::unique_ptr<net::Resolver> resolver;
  if (call->Flag("dns")) {
    ASSIGN_OR_RETURN(resolver, node::MakeResolver(config, {.worker = &worker, .clock = &clock}));
  }
  ASSIGN_OR_RETURN(const auto own, node::LoadFilterRules(config));
  ASSIGN_OR_RETURN(const auto lists, node::LoadDomainLists(config));
  // Without --dns the file of their keys is not needed, which few users may read.
  ASSIGN_OR_RETURN(const auto dns_lists, call->Flag("dns") ? node::LoadDnsLists(config) : filter::dnsbl::Lists());
  ASSIGN_OR_RETURN(const auto sender_files, node::ReadSenderFiles(config));
  base::MetricsRegistry metrics;
  const std::string program(filter::decoder::kOwnProgram);
  // The seed only says where things lie in memory.
  const filter::Rules rules = node::FilterKeysOf(config).Rules(
      {.classifier = std::make_shared<filter::SharedClassifier>(filter::learn::Classifier(1)),
       .own_rules = own,
       .domain_lists = lists,
       .dns_lists = dns_lists,
       .decoders = std::make_shared<filter::decoder::Decoders>(program, &clock, &metrics)});
  const LocalFilter local{.world = {.executor = shard.executor(), .clock = &clock, .resolver = resolver.get()},
                          .rules = rules,
                          .sender_files = sender_files};
  ASSIGN_OR_RETURN(call->exit_code, async::RunToEnd(&shard, CheckMailFiles(call, &local)));
  return {};
}

}  // namespace

// clang-format off
Subcommand FilterSubcommand() {
  using enum CommandOption::Kind;
  std::vector<Subcommand> commands{
      {"check", About("Show the spam score and its reasons for messages in files; works without a node"),
       {"mail.eml", "--json --dns spam/*.eml"}, RunFilterCheck,
       {{"FILES", "files", kWords, "Messages (.eml) or mbox files, also compressed; - is standard input"},
       {"--client IP", "client", kText, "Client IP address (default: from the first Received field)"},
       {"--helo NAME", "helo", kText, "Client HELO name (default: from the same field)"},
       {"--from ADDRESS", "from", kText, "Envelope sender (default: from the Return-Path field)"},
       {"--dns", "dns", kFlag, "Also run the DNS checks, as the node does for incoming mail"},
       {"--to ADDRESS", "to", kText, "Recipient, so that this user's lists and spam reports apply"},
       {"--alone", "alone", kFlag, "Do not use the running node, for example to test a new configuration"}},
       "A running node scores the messages with its settings and training data. Without a node,\n"
       "the [filter] table of the configuration applies, if there is one.\n"
       "{}\n  posthorn queue cat 80000001-2a | posthorn filter check -\n"
       "Exit codes: 0 all were scored, 1 a file is unreadable or is not a message."},
      FilterReplaySubcommand(), FilterLearnSubcommand(), FilterDnsblSubcommand()};
  AppendModelSubcommands(&commands);
  AppendSenderSubcommands(&commands);
  AppendFloodSubcommands(&commands);
  return Group("filter", "Test and train the spam filter; manage the allowlist and blocklist", std::move(commands),
      {"check mail.eml", "learn --spam spam.mbox", "good ann@example.org"});
}
// clang-format on

}  // namespace app
