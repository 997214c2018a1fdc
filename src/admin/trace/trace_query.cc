#include "admin/trace/trace_query.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "admin/control/json_values.h"
#include "mail/ascii.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::array kTracedAddresses{"address", "from", "to"};

// "x.test" is "@x.test".
std::string AddressOrDomain(std::string text) {
  if (!text.empty() && text != "<>" && !text.contains('@')) text.insert(0, 1, '@');
  return text;
}

std::optional<base::WallTime> TimeOfUnixSeconds(std::optional<std::uint64_t> seconds) {
  if (!seconds) return std::nullopt;
  return base::WallTime(std::chrono::seconds(*seconds));
}

// Returns the first domain that the question asks for as a whole, or an empty text.
std::string TracedDomainOf(const json::object& question) {
  for (const char* const name : kTracedAddresses) {
    const std::string sought = mail::LowerAscii(AddressOrDomain(StringIn(question, name)));
    if (sought.starts_with('@')) return sought.substr(1);
  }
  return {};
}

json::object WithDomainRenamed(json::object question, const std::string& from, const std::string& to) {
  for (const char* const name : kTracedAddresses) {
    const std::string sought = mail::LowerAscii(AddressOrDomain(StringIn(question, name)));
    if (sought.ends_with('@' + from)) question[name] = sought.substr(0, sought.size() - from.size()) + to;
  }
  return question;
}

}  // namespace

Result<history::Query> QueryOf(const op::TraceFind& request) {
  history::Query query;
  query.id = mail::Trim(request.id);
  query.address = request.address.text();
  std::string from = request.from.text();
  std::string to = request.to.text();
  query.from = AddressOrDomain(std::move(from));
  query.to = AddressOrDomain(std::move(to));
  query.subject = mail::Trim(request.subject);
  query.since = TimeOfUnixSeconds(request.since);
  query.until = TimeOfUnixSeconds(request.until);
  if (request.before_us) {
    const base::WallTime before = base::WallTimeOf(static_cast<std::int64_t>(*request.before_us));
    query.until = std::min(query.until.value_or(before), before);
  }
  query.limit = request.limit;
  const bool says_nothing = query.id.empty() && query.address.empty() && query.from.empty() && query.to.empty() &&
                            query.subject.empty() && !query.since.has_value() && !query.until.has_value();
  if (says_nothing) {
    return Error(Errc::kInvalid, "select mail by an id, an address, --from, --to, --subject, --since or --until");
  }
  return query;
}

std::vector<json::object> UnderAllDomainNames(const store::SiteTable& table, const json::object& question) {
  std::vector<json::object> questions{question};
  const std::string domain = TracedDomainOf(question);
  if (domain.empty()) return questions;
  const std::string id = accounts::DomainIdOf(table, domain);
  const std::set<std::string> names = accounts::EarlierAndPresentNames(table, domain);
  for (const std::string& name : names) {
    if (name == domain) continue;
    json::object& earlier = questions.emplace_back(WithDomainRenamed(question, domain, name));
    if (accounts::DomainIdOf(table, name) == id || names.contains(accounts::NewNameOfDomain(table, name))) continue;
    // The name has been given up, so its later mail is another domain's.
    const std::int64_t end = base::MicrosOf(accounts::IdentityOfDomain(table, name).since) / 1'000'000;
    if (!question.contains("until") || std::cmp_less(end, CountIn(question, "until"))) earlier["until"] = end;
  }
  return questions;
}

// Nodes of release b5f4e977 know only "until", so "before_us" is used only where one second fills a page.
void AskForOlderMails(const json::object& oldest, json::object* question) {
  const std::uint64_t time_us = CountIn(oldest, "time_us");
  const auto second = static_cast<std::int64_t>(time_us / 1'000'000);
  if (std::cmp_not_equal(CountIn(*question, "until"), second + 1)) {
    (*question)["until"] = second + 1;
  } else if (!question->contains("before_us") || time_us + 1 < CountIn(*question, "before_us")) {
    (*question)["before_us"] = static_cast<std::int64_t>(time_us + 1);
  } else {
    (*question)["until"] = second;
  }
}

}  // namespace admin
