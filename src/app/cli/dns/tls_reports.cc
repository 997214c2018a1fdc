#include "app/cli/dns/tls_reports.h"

#include <algorithm>
#include <set>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/cli/filter/mail_files.h"
#include "app/cli/text.h"

namespace app {

TlsReportsSubcommand::TlsReportsSubcommand(CLI::App* root, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const command = root->add_subcommand(
      "tls-reports", "Summarize TLS reports (TLSRPT) received from other servers; works without a node");
  command->add_option("FILES", files_, "Messages (.eml), mbox files, or reports (.json, .json.gz); - is standard input")
      ->required()
      ->type_name("");
  command->footer(
      "Messages without a report are skipped.\n"
      "Examples:\n"
      "  posthorn tls-reports report.eml\n"
      "  posthorn tls-reports --json postmaster/cur/*\n"
      "Exit codes: 0 all were read, 1 a report is unreadable, or none was found.");
  invocation->SetAction(command, [this] { return Run(); });
}

int TlsReportsSubcommand::Run() {
  int exit_code = kExitOk;
  for (const std::string& file : files_) exit_code = std::max(exit_code, Read(file));
  if (reports_.reports() == 0) {
    if (exit_code != kExitOk) return exit_code;
    return invocation_->Fail(
        base::Error(base::Errc::kNotFound, "there is no TLS report in it; `posthorn dns` says how to ask for some"));
  }
  if (invocation_->is_json()) {
    PrintJson();
  } else {
    PrintTables();
  }
  return exit_code;
}

int TlsReportsSubcommand::Read(const std::string& file) {
  auto reader = MailFileReader::Open(file, invocation_->terminal().in);
  if (!reader) return invocation_->Fail(reader.error());
  for (int exit_code = kExitOk;;) {
    const auto mail = reader->Next();
    if (!mail) return invocation_->Fail(mail.error());
    if (!*mail) return exit_code;
    base::Result<> added = reports_.Add(**mail);
    if (added || added.error().code() == base::Errc::kNotFound) continue;
    exit_code = invocation_->Fail(std::move(added).error().In(reader->Name()));
  }
}

void TlsReportsSubcommand::PrintTables() const {
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable sums({{"DOMAIN"}, {"REPORTER"}, {"POLICY"}, {"FROM"}, {"TO"}, {"GOOD", kRight}, {"FAILED", kRight}});
  TextTable failures({{"DOMAIN"}, {"REPORTER"}, {"HOST"}, {"FAILURE"}, {"SESSIONS", kRight}});
  std::set<std::string> kinds;
  for (const auto& [source, sum] : reports_.sums()) {
    sums.AddRow({source.domain, source.reporter, source.policy, sum.first_day, sum.last_day,
                 std::to_string(sum.succeeded), std::to_string(sum.failed)});
    for (const auto& [failure, sessions] : sum.failures) {
      failures.AddRow({source.domain, source.reporter, failure.host, failure.kind, std::to_string(sessions)});
      kinds.insert(failure.kind);
    }
  }
  invocation_->out() << sums.ToString();
  if (failures.size() == 0) return;
  invocation_->out() << '\n' << failures.ToString() << '\n';
  for (const std::string& kind : kinds) {
    const std::string_view advice = deliver::tls_policy::AdviceFor(kind);
    if (!advice.empty()) invocation_->Print(fmt::format("{}: {}.\n", kind, advice));
  }
}

void TlsReportsSubcommand::PrintJson() const {
  for (const auto& [source, sum] : reports_.sums()) {
    boost::json::array failures;
    for (const auto& [failure, sessions] : sum.failures) {
      failures.push_back({{"failure", failure.kind}, {"host", failure.host}, {"sessions", sessions}});
    }
    invocation_->PrintJson({{"domain", source.domain},
                            {"reporter", source.reporter},
                            {"policy", source.policy},
                            {"from", sum.first_day},
                            {"to", sum.last_day},
                            {"good", sum.succeeded},
                            {"failed", sum.failed},
                            {"failures", std::move(failures)}});
  }
}

}  // namespace app
