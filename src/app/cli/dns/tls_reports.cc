// posthorn tls-reports: what other servers have reported of TLS with this one. docs/reference/delivery.md
#include <algorithm>
#include <set>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "app/cli/filter/mail_files.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "deliver/tls_policy/received_reports.h"

namespace app {
namespace {

using base::Result;

// Returns the exit code.
int ReadTlsReports(const Invocation& invocation, deliver::tls_policy::ReceivedReports* reports,
                   const std::string& file) {
  auto reader = MailFileReader::Open(file, invocation.terminal().in);
  if (!reader) return invocation.Fail(reader.error());
  for (int exit_code = kExitOk;;) {
    const auto mail = reader->Next();
    if (!mail) return invocation.Fail(mail.error());
    if (!*mail) return exit_code;
    base::Result<> added = reports->Add(**mail);
    if (added || added.error().code() == base::Errc::kNotFound) continue;
    exit_code = invocation.Fail(std::move(added).error().In(reader->Name()));
  }
}

void PrintTlsTables(const Invocation& invocation, const deliver::tls_policy::ReceivedReports& reports) {
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable sums({{"DOMAIN"}, {"REPORTER"}, {"POLICY"}, {"FROM"}, {"TO"}, {"GOOD", kRight}, {"FAILED", kRight}});
  TextTable failures({{"DOMAIN"}, {"REPORTER"}, {"HOST"}, {"FAILURE"}, {"SESSIONS", kRight}});
  std::set<std::string> kinds;
  for (const auto& [source, sum] : reports.sums()) {
    sums.AddRow({source.domain, source.reporter, source.policy, sum.first_day, sum.last_day,
                 std::to_string(sum.succeeded), std::to_string(sum.failed)});
    for (const auto& [failure, sessions] : sum.failures) {
      failures.AddRow({source.domain, source.reporter, failure.host, failure.kind, std::to_string(sessions)});
      kinds.insert(failure.kind);
    }
  }
  invocation.out() << sums.ToString();
  if (failures.size() == 0) return;
  invocation.out() << '\n' << failures.ToString() << '\n';
  for (const std::string& kind : kinds) {
    const std::string_view advice = deliver::tls_policy::AdviceFor(kind);
    if (!advice.empty()) invocation.Print(fmt::format("{}: {}.\n", kind, advice));
  }
}

void PrintTlsJson(const Invocation& invocation, const deliver::tls_policy::ReceivedReports& reports) {
  for (const auto& [source, sum] : reports.sums()) {
    boost::json::array failures;
    for (const auto& [failure, sessions] : sum.failures) {
      failures.push_back({{"failure", failure.kind}, {"host", failure.host}, {"sessions", sessions}});
    }
    invocation.PrintJson({{"domain", source.domain},
                          {"reporter", source.reporter},
                          {"policy", source.policy},
                          {"from", sum.first_day},
                          {"to", sum.last_day},
                          {"good", sum.succeeded},
                          {"failed", sum.failed},
                          {"failures", std::move(failures)}});
  }
}

Result<> SummarizeTlsReports(CommandCall* call) {
  deliver::tls_policy::ReceivedReports reports;
  for (const std::string& file : TextsOf(call->arguments, "files"))
    call->exit_code = std::max(call->exit_code, ReadTlsReports(call->invocation, &reports, file));
  if (reports.reports() > 0) {
    (call->invocation.is_json() ? PrintTlsJson : PrintTlsTables)(call->invocation, reports);
  } else if (call->exit_code == kExitOk) {
    return base::Error(base::Errc::kNotFound, "there is no TLS report in it; `posthorn dns` says how to ask for some");
  }
  return {};
}

}  // namespace

// clang-format off
Subcommand TlsReportsSubcommand() {
  return {"tls-reports", About("Summarize TLS reports (TLSRPT) received from other servers; works without a node"),
      {"report.eml", "--json postmaster/cur/*"}, SummarizeTlsReports, {{"FILES", "files", CommandOption::Kind::kWords,
      "Messages (.eml), mbox files, or reports (.json, .json.gz); - is standard input"}},
      "Messages without a report are skipped.\n{}\n"
      "Exit codes: 0 all were read, 1 a report is unreadable, or none was found."};
}
// clang-format on

}  // namespace app
