#include "app/cli/filter/commands.h"

#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/queue/queue_json.h"
#include "app/cli/filter/mail_files.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "async/run_to_end.h"
#include "async/worker_pool.h"
#include "filter/steps/known_step.h"
#include "mail/charset.h"
#include "mail/line_ends.h"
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

// As it came over the wire: files mostly have the line ends of their system.
std::string WithCrlf(std::string_view bytes) {
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(bytes, text);
  normalizer.FinishAsItIs(text);
  return text;
}

// Each mail has a filter of its own, so that none earns its sender a reputation that counts for the next.
async::Task<mail::Verdict> JudgeAlone(const LocalFilter* local, filter::SavedMail saved) {
  filter::KnownSenders senders(local->world.clock);
  senders.SetFiles(local->sender_files);
  filter::Rules rules = local->rules;
  rules.steps.push_back(std::make_shared<filter::KnownStep>(&senders, rules.suspect_from));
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

}  // namespace

FilterSubcommands::FilterSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const filter =
      root->add_subcommand("filter", "Test and train the spam filter; manage the allowlist and blocklist");
  filter->require_subcommand(1);
  filter->footer(
      "Examples:\n  posthorn filter check mail.eml\n  posthorn filter learn --spam spam.mbox\n"
      "  posthorn filter good ann@example.org");
  CLI::App* const check = filter->add_subcommand(
      "check", "Show the spam score and its reasons for messages in files; works without a node");
  check->add_option("FILES", files_, "Messages (.eml) or mbox files, also compressed; - is standard input")
      ->required()
      ->type_name("");
  check->add_option("--client", client_, "Client IP address (default: from the first Received field)")->type_name("IP");
  check->add_option("--helo", helo_, "Client HELO name (default: from the same field)")->type_name("NAME");
  check->add_option("--from", sender_, "Envelope sender (default: from the Return-Path field)")->type_name("ADDRESS");
  check->add_flag("--dns", asks_dns_, "Also run the DNS checks, as the node does for incoming mail");
  check->add_option("--to", recipient_, "Recipient, so that this user's lists and spam reports apply")
      ->type_name("ADDRESS");
  check->add_flag("--alone", is_alone_, "Do not use the running node, for example to test a new configuration");
  check->footer(
      "A running node scores the messages with its settings and training data. Without a node,\n"
      "the [filter] table of the configuration applies, if there is one.\n"
      "Examples:\n"
      "  posthorn filter check mail.eml\n"
      "  posthorn filter check --json --dns spam/*.eml\n"
      "  posthorn queue cat 80000001-2a | posthorn filter check -\n"
      "Exit codes: 0 all were scored, 1 a file is unreadable or is not a message.");
  invocation->SetAction(check, [this] { return Check(); });
  replay_ = std::make_unique<FilterReplaySubcommand>(filter, invocation);
}

// Without a configuration the defaults hold.
Result<node::NodeConfig> FilterSubcommands::Config() const {
  const std::string path = invocation_->ConfigPath();
  std::error_code error;
  if (path == kDefaultConfig && !std::filesystem::exists(path, error)) return node::NodeConfig();
  return node::LoadConfig(path);
}

int FilterSubcommands::Check() {
  auto config = Config();
  if (!config) return invocation_->Fail(config.error());
  config->filter_enabled = true;
  const base::SystemClock clock;
  async::Shard shard("filter");
  async::WorkerPool worker({.name = "dns files"});
  std::unique_ptr<net::Resolver> resolver;
  if (asks_dns_) {
    auto made = node::MakeResolver(*config, {.worker = &worker, .clock = &clock});
    if (!made) return invocation_->Fail(made.error());
    resolver = *std::move(made);
  }
  const auto own = node::LoadFilterRules(*config);
  if (!own) return invocation_->Fail(own.error());
  const auto lists = node::LoadDomainLists(*config);
  if (!lists) return invocation_->Fail(lists.error());
  // Without --dns the file of their keys is not needed, which few users may read.
  const auto dns_lists = asks_dns_ ? node::LoadDnsLists(*config) : filter::dnsbl::Lists();
  if (!dns_lists) return invocation_->Fail(dns_lists.error());
  const auto sender_files = node::ReadSenderFiles(*config);
  if (!sender_files) return invocation_->Fail(sender_files.error());
  // The seed only says where things lie in memory.
  const filter::Rules rules = node::FilterKeysOf(*config).Rules(
      {.classifier = std::make_shared<filter::SharedClassifier>(filter::learn::Classifier(1)),
       .own_rules = *own,
       .domain_lists = *lists,
       .dns_lists = *dns_lists});
  const LocalFilter local{.world = {.executor = shard.executor(), .clock = &clock, .resolver = resolver.get()},
                          .rules = rules,
                          .sender_files = *sender_files};
  const Result<int> exit_code = async::RunToEnd(&shard, CheckFiles(&local));
  return exit_code ? *exit_code : invocation_->Fail(exit_code.error());
}

async::Task<Result<int>> FilterSubcommands::CheckFiles(const LocalFilter* local) {
  int exit_code = kExitOk;
  std::optional<admin::ControlClient> node;
  if (!is_alone_) {
    if (auto connected = invocation_->ConnectToNode()) node.emplace(*std::move(connected));
  }
  if (!node && !recipient_.empty()) invocation_->Warn("--to is ignored: only a running node knows its users.\n");
  for (const std::string& file : files_) {
    auto reader = MailFileReader::Open(file, invocation_->terminal().in);
    auto bytes = reader ? reader->NextMail() : std::unexpected(reader.error());
    for (; bytes && *bytes; bytes = reader->NextMail()) {
      CO_RETURN_IF_ERROR(co_await CheckMail(&*reader, WithCrlf(**bytes), &node, local));
    }
    if (!bytes) exit_code = invocation_->Fail(bytes.error());
  }
  co_return exit_code;
}

async::Task<Result<>> FilterSubcommands::CheckMail(const MailFileReader* file, std::string text,
                                                   std::optional<admin::ControlClient>* node,
                                                   const LocalFilter* local) const {
  filter::SavedMail saved = filter::ReadSavedMail(text);
  if (!client_.empty()) saved.client_ip = client_;
  if (!helo_.empty()) saved.helo = helo_;
  if (!sender_.empty()) saved.sender = sender_;
  if (*node) {
    const Result<json::object> verdict = AskNode(&**node, saved);
    if (verdict) {
      Tell(*file, saved, *verdict, true);
      co_return Result<>();
    }
    if (verdict.error().code() != Errc::kUnsupported) co_return Error(verdict.error());
    node->reset();
  }
  const mail::Verdict verdict = co_await JudgeAlone(local, saved);
  Tell(*file, saved, admin::VerdictJson(verdict), false);
  co_return Result<>();
}

Result<json::object> FilterSubcommands::AskNode(admin::ControlClient* node, const filter::SavedMail& mail) const {
  // They may come from the mail, and be any bytes.
  const auto name = [](const std::string& text) { return Utf8(text.substr(0, kNameBytesMax)); };
  return node->CallWithBody("filter.check",
                            {{"client", name(mail.client_ip)},
                             {"helo", name(mail.helo)},
                             {"from", name(mail.sender)},
                             {"to", name(recipient_)},
                             {"dns", asks_dns_}},
                            {std::string(mail.text)});
}

void FilterSubcommands::Tell(const MailFileReader& file, const filter::SavedMail& mail, const json::object& verdict,
                             bool is_of_node) const {
  if (invocation_->is_json()) {
    invocation_->PrintJson(ToJson(file, verdict));
    return;
  }
  std::ostream& out = invocation_->out();
  out << fmt::format("{}: {}, {:.1f} points\n", Printable(file.Name()), TextOf(verdict, "class"),
                     verdict.at("score").to_number<double>());
  for (const json::object& reason : RowsOf(verdict, "reasons")) {
    out << fmt::format("  {:<20} {:>5.1f}  {}\n", TextOf(reason, "name"), reason.at("weight").to_number<double>(),
                       Printable(TextOf(reason, "detail")));
  }
  if (mail.client_ip.empty()) out << "  not known: the client's address; give it with --client\n";
  if (!asks_dns_) out << "  not checked: the DNS; use --dns\n";
  if (!is_of_node) out << "  not used: a running node, so its training data does not apply\n";
}

}  // namespace app
