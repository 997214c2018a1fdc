#include "node/filter/filter_check.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "admin/commands/mailbox_json.h"
#include "admin/queue/queue_json.h"
#include "mail/address.h"
#include "node/node_parts.h"

namespace node {
namespace {

constexpr std::size_t kCheckedNameBytesMax = 1000;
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

async::Task<base::Result<boost::json::object>> CheckMail(Node::Parts* parts, admin::Arguments arguments,
                                                         admin::RequestBody* body) {
  ASSIGN_OR_CO_RETURN(const std::string client, arguments.OptionalText("client", kCheckedNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string helo, arguments.OptionalText("helo", kCheckedNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string from, arguments.OptionalText("from", kCheckedNameBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string to, arguments.SoughtAddress("to", kCheckedNameBytesMax));
  ASSIGN_OR_CO_RETURN(const bool asks_dns, arguments.Flag("dns"));
  CO_RETURN_IF_ERROR(admin::NumberIn(arguments.members(), admin::kBodyBytesArgument, admin::kRequestBodyBytesMax));
  filter::Arrival arrival{.client_ip = client, .helo = helo, .account = {}, .sender = from, .recipients = {}};
  const std::string account = AccountOf(*parts->smtp_services.addresses, to);
  if (!to.empty()) {
    arrival.recipients = {to};
    arrival.accounts = {account};
  }
  arrival.is_trial = true;
  arrival.may_ask_dns = asks_dns;
  const std::unique_ptr<filter::Inspection> inspection = parts->judge->Inspect(arrival);
  if (inspection == nullptr) co_return base::Error(base::Errc::kUnsupported, "the filter is off (filter.enabled)");
  ASSIGN_OR_CO_RETURN(const mail::Verdict verdict, co_await InspectBody(inspection.get(), body));
  co_return admin::VerdictJson(verdict);
}

}  // namespace

void AddFilterCheck(Node::Parts* parts) {
  parts->commands->table()->Add("filter.check",
                                {.effect = admin::Effect::kReads,
                                 .arguments = {"client", "helo", "from", "to", "dns", admin::kBodyBytesArgument},
                                 .handler = {},
                                 .body_handler = std::bind_front(CheckMail, parts)});
}

}  // namespace node
