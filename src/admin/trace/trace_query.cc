#include "admin/trace/trace_query.h"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "mail/ascii.h"

namespace admin {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// "x.test" is "@x.test".
std::string AddressOrDomain(std::string text) {
  if (!text.empty() && text != "<>" && !text.contains('@')) text.insert(0, 1, '@');
  return text;
}

std::optional<base::WallTime> TimeOfUnixSeconds(std::optional<std::uint64_t> seconds) {
  if (!seconds) return std::nullopt;
  return base::WallTime(std::chrono::seconds(*seconds));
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
  query.limit = request.limit;
  const bool says_nothing = query.id.empty() && query.address.empty() && query.from.empty() && query.to.empty() &&
                            query.subject.empty() && !query.since.has_value() && !query.until.has_value();
  if (says_nothing) {
    return Error(Errc::kInvalid, "select mail by an id, an address, --from, --to, --subject, --since or --until");
  }
  return query;
}

}  // namespace admin
