#include "node/filter/filter_check.h"

#include <memory>
#include <string>

#include "admin/operations/queue.h"
#include "admin/queue/queue_json.h"
#include "mail/address/address.h"
#include "node/node_parts.h"

namespace node {
namespace {

constexpr std::size_t kCheckedPieceBytes = 64u << 10;

// Empty: it is nobody's here, or that of several.
std::string AccountOf(const routing::AddressBook& addresses, const std::string& recipient) {
  const auto address = mail::Address::Parse(recipient, mail::kStoredAddress);
  if (!address) return {};
  const auto destinations = addresses.Resolve(*address).destinations;
  return destinations.size() == 1 ? destinations.front().account : std::string();
}

async::Task<base::Result<mail::Verdict>> InspectBody(filter::Inspection* inspection, admin::RequestBody* body) {
  std::string piece(kCheckedPieceBytes, '\0');
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::size_t size, co_await body->Read(piece));
    if (size == 0) co_return (co_await inspection->End()).verdict;
    inspection->Add(std::string_view(piece).substr(0, size));
  }
}

async::Task<base::Result<boost::json::object>> CheckMail(Node::Parts* parts, admin::op::FilterCheck request) {
  filter::Arrival arrival{.client_ip = request.client,
                          .helo = request.helo,
                          .account = {},
                          .sender = request.from.text(),
                          .recipients = {}};
  const std::string account = AccountOf(*parts->smtp_services.addresses, request.to.text());
  if (!request.to.text().empty()) {
    arrival.recipients = {request.to.text()};
    arrival.accounts = {account};
  }
  arrival.is_trial = true;
  arrival.may_ask_dns = request.dns;
  const std::unique_ptr<filter::Inspection> inspection = parts->judge->Inspect(arrival);
  if (inspection == nullptr) co_return base::Error(base::Errc::kUnsupported, "the filter is off (filter.enabled)");
  ASSIGN_OR_CO_RETURN(const mail::Verdict verdict, co_await InspectBody(inspection.get(), request.given().body()));
  co_return admin::VerdictJson(verdict);
}

}  // namespace

void AddFilterCheck(Node::Parts* parts) {
  parts->commands->table()->Add<admin::op::FilterCheck>(CheckMail, parts);
}

}  // namespace node
