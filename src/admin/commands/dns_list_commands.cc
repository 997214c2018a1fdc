#include "admin/commands/dns_list_commands.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/operations/filter/dns_lists.h"
#include "filter/dnsbl/offers.h"

namespace admin {
namespace {

namespace json = boost::json;
namespace dnsbl = filter::dnsbl;

json::object DnsZoneJson(const dnsbl::DnsList& list, bool is_configured) {
  json::array points;
  for (const dnsbl::ListEntry& entry : list.entries()) points.emplace_back(entry.points);
  json::object zone{{"zone", list.public_name()},
                    {"points", std::move(points)},
                    {"configured", is_configured},
                    {"state", ToString(list.state())}};
  if (const auto warning = list.Warning()) zone["warning"] = *warning;
  return zone;
}

// Removes the lists that it shows from `unshown`.
json::array ZonesOfOfferJson(const dnsbl::Offer& offer, const dnsbl::Lists& configured, dnsbl::Lists* unshown) {
  json::array zones;
  for (const dnsbl::OfferedZone& offered : offer.zones) {
    if (const auto list = dnsbl::FindList(*unshown, offered)) {
      zones.push_back(DnsZoneJson(*list, std::ranges::count(configured, list) > 0));
      std::erase(*unshown, list);
      continue;
    }
    const dnsbl::ListEntry entry = offered.Entry();
    zones.push_back(json::object{
        {"zone", entry.zone}, {"points", json::array(1, entry.points)}, {"configured", false}, {"state", "off"}});
  }
  return zones;
}

Answer ShowDnsLists(const accounts::Site* site, const dnsbl::ListMonitor* monitor) {
  using dnsbl::AcceptedOffers;
  ASSIGN_OR_CO_RETURN(const auto accepted,
                      co_await accounts::ReadRow<AcceptedOffers>(site->mail, std::string(AcceptedOffers::kKey)));
  dnsbl::Lists unshown = monitor->lists();
  json::array offers;
  for (const dnsbl::Offer& offer : dnsbl::Offers()) {
    json::array discloses;
    for (const dnsbl::Disclosure disclosure : offer.Disclosures()) discloses.emplace_back(ToString(disclosure));
    offers.push_back(json::object{{"name", offer.name},
                                  {"purpose", offer.purpose},
                                  {"terms", offer.terms},
                                  {"terms_url", offer.terms_url},
                                  {"discloses", std::move(discloses)},
                                  {"accepted", accepted && std::ranges::count(accepted->names, offer.name) > 0},
                                  {"zones", ZonesOfOfferJson(offer, monitor->configured(), &unshown)}});
  }
  json::array others;
  for (const auto& list : unshown) others.push_back(DnsZoneJson(*list, true));
  co_return json::object{{"offers", std::move(offers)}, {"others", std::move(others)}};
}

// Names that only a newer program offers stay in the row.
async::Task<base::Result<>> SetOffersAccepted(const accounts::Site* site, std::vector<const dnsbl::Offer*> offers,
                                              bool is_accepted) {
  using dnsbl::AcceptedOffers;
  const auto edit = [offers = std::move(offers), is_accepted](std::optional<AcceptedOffers>& row) {
    if (!row) row = AcceptedOffers();
    for (const dnsbl::Offer* offer : offers) {
      std::erase(row->names, offer->name);
      if (is_accepted) row->names.emplace_back(offer->name);
    }
    if (row->names.empty()) row.reset();
    return base::Result<>();
  };
  return accounts::UpdateRow<AcceptedOffers>(site, std::string(AcceptedOffers::kKey), edit);
}

Answer EnableDnsLists(const accounts::Site* site, const dnsbl::ListMonitor* monitor, op::DnsListEnable request) {
  ASSIGN_OR_CO_RETURN(const auto offers, dnsbl::FindOffers(request.names));
  CO_RETURN_IF_ERROR(co_await SetOffersAccepted(site, offers, true));
  co_return co_await ShowDnsLists(site, monitor);
}

Answer DisableDnsLists(const accounts::Site* site, const dnsbl::ListMonitor* monitor, op::DnsListDisable request) {
  ASSIGN_OR_CO_RETURN(const auto offers, dnsbl::FindOffers(request.names));
  CO_RETURN_IF_ERROR(co_await SetOffersAccepted(site, offers, false));
  ASSIGN_OR_CO_RETURN(json::object answer, co_await ShowDnsLists(site, monitor));
  std::vector<std::string> warnings;
  for (const dnsbl::Offer* offer : offers) {
    for (const dnsbl::OfferedZone& zone : offer->zones) {
      const auto list = dnsbl::FindList(monitor->configured(), zone);
      if (list == nullptr) continue;
      warnings.push_back(fmt::format("{} is still queried: remove it from {} in the configuration, and reload",
                                     list->public_name(), dnsbl::ConfigKeyOf(zone.kind)));
    }
  }
  if (!warnings.empty()) answer["warnings"] = JsonTexts(warnings);
  co_return answer;
}

}  // namespace

void AddDnsListCommands(const accounts::Site* site, const dnsbl::ListMonitor* monitor, CommandTable* table) {
  table->Add<op::DnsListShow>(ShowDnsLists, site, monitor);
  table->Add<op::DnsListEnable>(EnableDnsLists, site, monitor);
  table->Add<op::DnsListDisable>(DisableDnsLists, site, monitor);
}

}  // namespace admin
