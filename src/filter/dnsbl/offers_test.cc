#include "filter/dnsbl/offers.h"

#include <fstream>
#include <iterator>
#include <map>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "filter/dnsbl/list_set.h"
#include "net/resolver_testing.h"

namespace filter::dnsbl {
namespace {

// How a zone answers, by its provider's documentation.
struct DocumentedZone {
  std::string test_entry;
  std::string test_code;
  std::vector<std::string> counted;
  std::vector<std::string> ignored;
  std::vector<std::string> refusals;
};

const std::map<std::string, DocumentedZone> kDocumentedZones{
    {"zen.spamhaus.org",
     {"2.0.0.127", "127.0.0.2", {"127.0.0.3", "127.0.0.11"}, {}, {"127.255.255.254", "127.255.255.255"}}},
    {"dbl.spamhaus.org",
     {"test", "127.0.1.2", {"127.0.1.4"}, {"127.0.1.102", "127.0.1.255"}, {"127.255.255.254", "127.255.255.255"}}},
    {"bl.spamcop.net", {"2.0.0.127", "127.0.0.2", {"127.0.0.2"}, {}, {}}},
    {"list.dnswl.org", {"2.0.0.127", "127.0.10.0", {"127.0.5.2"}, {"127.0.5.1", "127.0.5.255"}, {"127.0.0.255"}}},
    {"multi.surbl.org",
     {"test.surbl.org",
      "127.0.0.254",
      {"127.0.0.8", "127.0.0.16", "127.0.0.64", "127.0.0.80", "127.0.0.136"},
      {"127.0.0.4", "127.0.0.32", "127.0.0.128", "127.0.0.164"},
      {"127.0.0.1"}}},
    {"multi.uribl.com",
     {"test.uribl.com", "127.0.0.14", {"127.0.0.2", "127.0.0.10"}, {"127.0.0.4", "127.0.0.8"}, {"127.0.0.1"}}},
    {"fresh15.spameatingmonkey.net", {"_dnsbl_.test", "127.0.0.2", {"127.0.0.2"}, {}, {}}},
};

// Returns whether `code` gives points, and the state of the list afterwards.
std::pair<bool, ListState> AnswerWith(const OfferedZone& offered, const std::string& code) {
  const ListEntry entry = offered.Entry();
  const DocumentedZone& documented = kDocumentedZones.at(entry.zone);
  asio::io_context context{1};
  net::DnsTable dns;
  dns.AddIp(documented.test_entry + '.' + entry.zone, documented.test_code);
  dns.AddIp("subject." + entry.zone, code);
  net::ScriptedResolver resolver(context.get_executor(), &dns);
  DnsList list(offered.kind, entry.zone, {entry});
  async::RunTask(context, list.Test(&resolver));
  const bool counts = !async::RunTask(context, list.LookUp(&resolver, "subject")).empty();
  return {counts, list.state()};
}

TEST(Offers, PassTheirTestEntriesAndCountOnlyTheirCodes) {
  for (const Offer& offer : Offers()) {
    for (const OfferedZone& zone : offer.zones) {
      SCOPED_TRACE(zone.text);
      const auto expect = [&zone](const std::vector<std::string>& codes, bool counts, ListState state) {
        for (const std::string& code : codes) EXPECT_EQ(AnswerWith(zone, code), std::pair(counts, state)) << code;
      };
      const DocumentedZone& documented = kDocumentedZones.at(zone.Entry().zone);
      expect(documented.counted, true, ListState::kWorking);
      expect(documented.ignored, false, ListState::kWorking);
      expect(documented.refusals, false, ListState::kRefused);
    }
  }
}

TEST(Offers, AreFoundByTheirNamesOrAll) {
  using Names = std::vector<std::string>;
  EXPECT_EQ(FindOffers(Names{"all"}).value().size(), Offers().size());
  EXPECT_EQ(FindOffers(Names{"uribl", "uribl"}).value().size(), 1U);
  EXPECT_FALSE(FindOffers(Names{"all", "yes"}).has_value());
}

TEST(Offers, AreUsedOnlyIfAcceptedAndLeaveAConfiguredZoneAlone) {
  EXPECT_THAT(AddAcceptedLists({}, {}), ::testing::IsEmpty());
  const Lists own = MakeLists(std::vector<std::string>{"ZEN.spamhaus.org 1"}, ListKind::kAddresses, {}).value();
  const Lists lists = AddAcceptedLists(own, {.names = {"spamhaus", "of-a-newer-program"}});
  ASSERT_EQ(lists.size(), 2U);
  EXPECT_EQ(lists[0], own[0]);
  EXPECT_EQ(lists[1]->public_name(), "dbl.spamhaus.org");
}

TEST(Offers, AreTheTableOfTheManual) {
  std::string table = "| Name | Lists | Entries | Its provider sees | Terms |\n| --- | --- | --- | --- | --- |\n";
  for (const Offer& offer : Offers()) {
    std::vector<std::string_view> entries;
    for (const OfferedZone& zone : offer.zones) entries.push_back(zone.text);
    table += fmt::format("| `{}` | {} | `{}` | {} | {} [Full terms]({}) |\n", offer.name, offer.purpose,
                         fmt::join(entries, "`, `"), offer.DescribeDisclosures(), offer.terms, offer.terms_url);
  }
  std::ifstream file("docs/reference/filter.md");
  const std::string page(std::istreambuf_iterator<char>{file}, {});
  EXPECT_TRUE(page.contains(table + '\n')) << "docs/reference/filter.md needs this table:\n" << table;
}

}  // namespace
}  // namespace filter::dnsbl
