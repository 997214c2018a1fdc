#include "admin/console/statistics_commands.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "admin/control/json_values.h"
#include "admin/operations/addresses.h"
#include "admin/operations/node.h"
#include "admin/operations/queue.h"
#include "console/day_rows.h"
#include "console/report_reader.h"
#include "console/reports.h"
#include "deliver/tls_policy/received_reports.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Result;
using console::QuarterHour;

constexpr std::uint32_t kQuartersPerDay = 96;

QuarterHour FindQuarter(const console::DayStatistics& statistics, std::uint32_t number) {
  const auto found = std::ranges::find(statistics.quarters, number, &QuarterHour::number);
  return found == statistics.quarters.end() ? QuarterHour() : *found;
}

json::object ToJson(const console::ReasonCount& count) {
  return {{"name", JsonText(count.name)},
          {"mails", count.mails},
          {"spam", count.spam},
          {"false_positives", count.false_positives},
          {"false_negatives", count.false_negatives}};
}

json::object ToJson(const filter::sender::ReportedSource& source) {
  return {{"ip", JsonText(source.ip)},
          {"dkim_domain", JsonText(source.dkim_domain)},
          {"spf_domain", JsonText(source.spf_domain)},
          {"dkim", source.is_dkim_aligned},
          {"spf", source.is_spf_aligned},
          {"mails", source.mails},
          {"blocked", source.blocked}};
}

json::object ToJson(const console::TlsResult& result) {
  return {{"reporter", JsonText(result.reporter)},
          {"failure", JsonText(result.failure)},
          {"host", JsonText(result.host)},
          {"sessions", result.sessions},
          {"advice", deliver::tls_policy::AdviceFor(result.failure)}};
}

}  // namespace

void StatisticsCommands::AddTo(CommandTable* table) {
  table->Add<op::StatisticsDay>(&StatisticsCommands::ShowDay, this);
  table->Add<op::StatisticsReasons>(&StatisticsCommands::ShowReasons, this);
  table->Add<op::ReportsShow>(&StatisticsCommands::ShowReports, this);
  table->Add<op::NodeFlushStatistics>(&StatisticsCommands::FlushHere, this);
  table_ = table;
}

Answer StatisticsCommands::ShowDay(op::StatisticsDay request) const {
  ASSIGN_OR_CO_RETURN(const console::DayStatistics site, co_await Read({}, 2));
  Result<console::DayStatistics> own = site;
  if (!request.domains.empty()) own = co_await Read(request.domains, 2);
  CO_RETURN_IF_ERROR(own);
  ASSIGN_OR_CO_RETURN(const json::object status, co_await table_->Run("status", {}, {}));
  const std::uint32_t last = console::QuarterOf(world_.parts->site->clock->WallNow());
  json::array quarters;
  for (std::uint32_t number = last + 1 - kQuartersPerDay; number <= last; ++number) {
    const QuarterHour counts = FindQuarter(*own, number);
    const QuarterHour levels = FindQuarter(site, number);
    json::object row{{"time", JsonTime(base::WallTime(std::chrono::minutes(15) * number))},
                     {"received", counts.received},
                     {"sent", counts.sent},
                     {"judged", counts.judged},
                     {"spam", counts.spam}};
    if (levels.number == number)
      row.insert({{"queue_age_seconds", levels.queue_age_seconds}, {"volume_permille", levels.volume_permille}});
    quarters.push_back(std::move(row));
  }
  co_return json::object{{"health", status.at("health")}, {"quarters", std::move(quarters)}};
}

Answer StatisticsCommands::ShowReasons(op::StatisticsReasons request) const {
  ASSIGN_OR_CO_RETURN(console::DayStatistics sum, co_await Read(request.domains, request.days));
  std::ranges::sort(sum.reasons,
                    [](const auto& a, const auto& b) { return std::tie(b.mails, a.name) < std::tie(a.mails, b.name); });
  json::object answer{{"total", ToJson(console::ReasonCount())}, {"reasons", json::array()}};
  for (const console::ReasonCount& count : sum.reasons) {
    if (count.name.empty()) {
      answer["total"] = ToJson(count);
    } else {
      answer["reasons"].get_array().push_back(ToJson(count));
    }
  }
  co_return answer;
}

Answer StatisticsCommands::ShowReports(op::ReportsShow request) const {
  ASSIGN_OR_CO_RETURN(const std::string domain, CanonicalDomainName(request.domain));
  CO_RETURN_IF_ERROR(co_await world_.read_reports(domain));
  ASSIGN_OR_CO_RETURN(const auto sum, co_await console::SumOfReports(world_.parts->site, domain, request.days));
  json::array sources;
  for (const filter::sender::ReportedSource& source : sum.sources) sources.push_back(ToJson(source));
  json::array tls;
  for (const console::TlsResult& result : sum.tls) tls.push_back(ToJson(result));
  co_return json::object{{"reports", sum.ids.size()},
                         {"sources", std::move(sources)},
                         {"other_mails", sum.other_mails},
                         {"tls", std::move(tls)}};
}

Answer StatisticsCommands::FlushHere(op::NodeFlushStatistics request) const {
  CO_RETURN_IF_ERROR(co_await world_.flush(request.domains));
  co_return json::object();
}

async::Task<Result<console::DayStatistics>> StatisticsCommands::Read(std::vector<std::string> domains,
                                                                     std::uint32_t days) const {
  const store::SiteTable& table = world_.parts->mail()->site_table();
  for (const std::string& domain : std::vector(domains)) {
    std::string former = accounts::IdentityOfDomain(table, domain).former_name;
    if (accounts::NewNameOfDomain(table, former) == domain && std::ranges::count(domains, former) == 0)
      domains.push_back(std::move(former));
  }
  if (domains.empty()) domains.emplace_back(console::kWholeSite);
  co_await world_.parts->every_node->Run("node.flush_statistics", {{"domains", JsonTexts(domains)}});
  co_return co_await console::SumOfDays<console::DayStatistics>(world_.parts->mail(), std::move(domains),
                                                                Today() + 1 - days, Today());
}

std::uint32_t StatisticsCommands::Today() const {
  return console::DayOf(world_.parts->site->clock->WallNow());
}

}  // namespace admin
