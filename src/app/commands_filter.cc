#include "app/commands_filter.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include <CLI/CLI.hpp>
#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/commands_text.h"
#include "async/run_to_end.h"
#include "async/worker_pool.h"
#include "filter/saved_mail.h"
#include "mail/charset.h"
#include "mail/line_ends.h"
#include "mail/unwrapped_mail.h"
#include "node/filter_rules.h"
#include "node/mail_filter.h"
#include "node/outgoing_resolver.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// As it came over the wire: files mostly have the line ends of their system.
std::string WithCrlf(std::string bytes) {
  mail::LineEndNormalizer normalizer;
  std::string text;
  normalizer.Append(mail::UnwrappedMail(std::move(bytes)), text);
  normalizer.FinishAsItIs(text);
  return text;
}

Result<std::string> ReadMail(const std::string& path, std::istream* input) {
  if (path == "-") return WithCrlf(std::string(std::istreambuf_iterator<char>(*input), {}));
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) return Error(Errc::kInvalid, path + " is a folder; name its files");
  std::ifstream file(path, std::ios::binary);
  if (!file) return base::ErrnoError("read " + path, errno);
  std::string bytes(std::istreambuf_iterator<char>(file), {});
  if (file.bad()) return Error(Errc::kIo, path + " could not be read to its end");
  return WithCrlf(std::move(bytes));
}

async::Task<mail::Verdict> Judge(filter::Judge* judge, filter::Arrival arrival, std::string_view text) {
  const std::unique_ptr<filter::Inspection> inspection = judge->Inspect(arrival);
  inspection->Add(text);
  filter::Judgement judgement = co_await inspection->End();
  co_await judge->Stop();
  co_return std::move(judgement.verdict);
}

json::string Utf8(const std::string& text) {
  return json::string(mail::ToUtf8(Printable(text), {}));
}

json::object ToJson(const std::string& file, const mail::Verdict& verdict) {
  json::array reasons;
  for (const mail::Reason& reason : verdict.reasons) {
    reasons.push_back(json::object{{"name", reason.name}, {"weight", reason.weight}, {"detail", Utf8(reason.detail)}});
  }
  return {{"file", Utf8(file)},
          {"score", verdict.score},
          {"class", ToString(verdict.cls)},
          {"reasons", std::move(reasons)}};
}

}  // namespace

FilterSubcommands::FilterSubcommands(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const filter = root->add_subcommand("filter", "What the filter thinks of mails");
  filter->require_subcommand(1);
  filter->footer(
      "Examples:\n  posthorn filter check mail.eml\n  posthorn filter learn --spam spam.mbox\n"
      "  posthorn filter good ann@example.org");
  CLI::App* const check = filter->add_subcommand("check", "Say verdict and reasons of mails in files; needs no node");
  check->add_option("FILES", files_, "Mails, one a file (.eml); - is standard input")->required()->type_name("");
  check->add_option("--client", client_, "IP address that the mails came from (default: by their first Received field)")
      ->type_name("IP");
  check->add_option("--helo", helo_, "Name that the client gave itself (default: by the same field)")
      ->type_name("NAME");
  check->add_option("--from", sender_, "Envelope sender (default: by the field Return-Path)")->type_name("ADDRESS");
  check->add_flag("--dns", asks_dns_, "Ask the DNS too, as the node does when a mail comes in");
  check->footer(
      "Settings are those of the configuration's [filter], if there is one.\n"
      "Examples:\n  posthorn filter check mail.eml\n  posthorn filter check --json --dns spam/*.eml\n"
      "  posthorn queue cat 80000001-2a | posthorn filter check -\n"
      "Exit codes: 0 all were judged, 1 a file could not be read.");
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
  // The seed only says where things lie in memory.
  const filter::Rules rules = node::FilterKeysOf(*config).Rules(
      {.classifier = std::make_shared<filter::learn::Classifier>(1), .own_rules = *own});
  return *async::RunToEnd(
      &shard, CheckFiles({.executor = shard.executor(), .clock = &clock, .resolver = resolver.get()}, rules));
}

async::Task<Result<int>> FilterSubcommands::CheckFiles(filter::Filter::World world, filter::Rules rules) {
  int exit_code = kExitOk;
  for (const std::string& file : files_) {
    const auto bytes = ReadMail(file, invocation_->terminal().in);
    if (!bytes) {
      exit_code = invocation_->Fail(bytes.error());
      continue;
    }
    filter::SavedMail saved = filter::ReadSavedMail(*bytes);
    if (!client_.empty()) saved.client_ip = client_;
    if (!helo_.empty()) saved.helo = helo_;
    if (!sender_.empty()) saved.sender = sender_;
    filter::Filter filter(world, rules);
    const mail::Verdict verdict = co_await Judge(
        &filter,
        {.client_ip = saved.client_ip, .helo = saved.helo, .account = {}, .sender = saved.sender, .recipients = {}},
        saved.text);
    Tell(file, saved.client_ip, verdict);
  }
  co_return exit_code;
}

void FilterSubcommands::Tell(const std::string& file, const std::string& client_ip,
                             const mail::Verdict& verdict) const {
  if (invocation_->is_json()) {
    invocation_->PrintJson(ToJson(file, verdict));
    return;
  }
  std::ostream& out = invocation_->out();
  out << fmt::format("{}: {}, {:.1f} points\n", Printable(file), ToString(verdict.cls), verdict.score);
  for (const mail::Reason& reason : verdict.reasons) {
    out << fmt::format("  {:<20} {:>5.1f}  {}\n", reason.name, reason.weight, Printable(reason.detail));
  }
  if (client_ip.empty()) out << "  not known: the client's address; give it with --client\n";
  if (!asks_dns_) out << "  not asked: the DNS; --dns asks it\n";
}

}  // namespace app
