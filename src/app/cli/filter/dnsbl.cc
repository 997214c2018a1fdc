#include "app/cli/filter/dnsbl.h"

#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/filter/dns_lists.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;

std::string DescribeDnsLists(const json::object& lists) {
  TextTable table({{"NAME"}, {"ZONE"}, {"STATE"}, {"ENABLED BY"}});
  std::string warnings;
  const auto add = [&](const std::string& name, const json::object& zone, bool is_accepted) {
    const char* const source = is_accepted ? "command or console" : "";
    table.AddRow(
        {name, TextOf(zone, "zone"), TextOf(zone, "state"), FlagOf(zone, "configured") ? "configuration" : source});
    if (zone.contains("warning")) warnings += "warning: " + TextOf(zone, "warning") + '\n';
  };
  for (const json::object& offer : RowsOf(lists, "offers")) {
    for (const json::object& zone : RowsOf(offer, "zones")) add(TextOf(offer, "name"), zone, FlagOf(offer, "accepted"));
  }
  for (const json::object& zone : RowsOf(lists, "others")) add("", zone, false);
  std::string text = table.ToString() + warnings;
  text.pop_back();
  return text;
}

std::string DescribeDnsListsWithTerms(const json::object& lists) {
  std::string text;
  for (const filter::dnsbl::Offer& offer : filter::dnsbl::Offers()) text += DescribeOffer(offer);
  return text + '\n' + DescribeDnsLists(lists);
}

base::Result<> RunDnsblEnable(CommandCall* call) {
  ASSIGN_OR_RETURN(const auto offers, filter::dnsbl::FindOffers(TextsOf(call->arguments, "names")));
  if (!call->invocation.is_json()) {
    for (const filter::dnsbl::Offer* offer : offers) call->invocation.Print(DescribeOffer(*offer));
  }
  RETURN_IF_ERROR(call->Confirm("Accept these terms of use, and send these queries?"));
  return Tell(DescribeDnsLists)(call);
}

}  // namespace

std::string DescribeOffer(const filter::dnsbl::Offer& offer) {
  constexpr std::size_t kOfferColumns = 11;
  const std::string text =
      fmt::format("{0:<{1}}{2}\n{3:<{1}}It sees {4}.\n{3:<{1}}{5}\n{3:<{1}}{6}\n", offer.name, kOfferColumns,
                  offer.purpose, "", offer.DescribeDisclosures(), offer.terms, offer.terms_url);
  return WrapLines(text, kTextColumns, 0);
}

// clang-format off
Subcommand FilterDnsblSubcommand() {
  return Group("dnsbl", "Show, enable and disable the offered DNSBLs", {
      {"list", Of<op::DnsListShow>(), {"", "--json"}, Tell(DescribeDnsListsWithTerms)},
      {"enable", Of<op::DnsListEnable>(), {"all", "spamhaus sem-fresh --yes"}, RunDnsblEnable, {YesOption()},
       "It shows the terms of use, and asks. `posthorn filter dnsbl list` then shows the health checks.\n{}"},
      {"disable", Of<op::DnsListDisable>(), {"uribl"}, Tell(DescribeDnsLists)}});
}
// clang-format on

}  // namespace app
