#include <deque>
#include <set>

#include <gmock/gmock.h>

#include "async/outcome.h"
#include "async/side_by_side.h"
#include "async/turn.h"
#include "dav/proto/limits.h"
#include "dav/server/server_testing.h"

namespace dav {
namespace {

using collections::TestCard;
using collections::TestEvent;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Pair;

class DavReports : public ServerFixture {
 protected:
  ListedResources Query(const std::string& calendar, std::string_view tests, std::string_view shape = "") {
    return ListedIn(SendReport(calendar, "C:calendar-query",
                               fmt::format("<D:prop><C:calendar-data>{}</C:calendar-data></D:prop><C:filter>"
                                           "<C:comp-filter name='VCALENDAR'><C:comp-filter name='VEVENT'>{}"
                                           "</C:comp-filter></C:comp-filter></C:filter>",
                                           shape, tests)));
  }
  // Replaces the token with the next one.
  ListedResources Sync(const std::string& path, std::string* token, std::string_view more = "") {
    const Response response = SendReport(path, "D:sync-collection", Element("D:sync-token", *token).append(more));
    *token = ParseDocument(response.body).value()["sync-token"].text;
    return ListedIn(response);
  }
  std::string AskFreeBusy(std::string_view attendee, std::string_view masked_uid = "none") {
    const std::string request = TestCalendar(fmt::format(
        "METHOD:REQUEST|BEGIN:VFREEBUSY|UID:1|DTSTART:20270104T000000Z|DTEND:20270105T000000Z|ATTENDEE:MAILTO:{}|"
        "X-CALENDARSERVER-MASK-UID:{}|END:VFREEBUSY",
        attendee, masked_uid));
    return Send("POST", "/dav/calendars/me/outbox/", request).body;
  }
  void PutLargeCards(std::size_t bytes) {
    const std::string name(vobject::kObjectBytesMax / 4, 'x');
    for (std::size_t i = 0; i <= bytes / name.size() / 2; ++i) {
      ASSERT_EQ(Send("PUT", book_ + std::to_string(i), TestCard(std::to_string(i), name)).status, 201u);
    }
  }
};

TEST_F(DavReports, MultigetFindsOnlyObjectsOfItsCollection) {
  Send("PUT", calendar_ + "a@b", TestEvent("a"));
  Send("PUT", book_ + "a@b", TestCard("a"));
  std::string hrefs = Href("https://host/dav/calendars/ann%40example.test/default/a%40b");
  for (const std::string& href : {book_ + "a@b", calendar_ + "none", calendar_}) hrefs += Href(href);
  EXPECT_EQ(ListedIn(SendReport(calendar_, "C:calendar-multiget", "<D:prop><C:calendar-data/></D:prop>" + hrefs)),
            (ListedResources{{calendar_ + "a@b", {{"C:calendar-data", TestEvent("a")}}},
                             {book_ + "a@b", {{"", "404"}}},
                             {calendar_ + "none", {{"", "404"}}},
                             {calendar_, {{"", "404"}}}}));
  EXPECT_EQ(BriefOf(SendReport(book_, "C:calendar-multiget", hrefs)), "403 D:supported-report");
}

TEST_F(DavReports, QueryExpandsWhatItCanAndMarksTheRest) {
  Send("PUT", calendar_ + "january", TestEvent("a"));
  Send("PUT", calendar_ + "march", TestSeries());
  Send("PUT", calendar_ + "daily", TestEvent("b", "Daily", "RRULE:FREQ=DAILY\r\n"));
  const std::string range = "start='20270309T000000Z' end='20470101T000000Z'/>";
  ListedResources found = Query(calendar_, "<C:time-range " + range, "<C:expand " + range);
  EXPECT_THAT(found, ElementsAre(Key(calendar_ + "daily"), Key(calendar_ + "march")));
  EXPECT_EQ(found[calendar_ + "daily"]["C:calendar-data"], "507");
  EXPECT_EQ(vobject::Parse(found[calendar_ + "march"]["C:calendar-data"])->components.size(), 3u);
}

TEST_F(DavReports, QueryReadsFloatingTimesInTheZoneOfTheCalendar) {
  Send("PUT", calendar_ + "a", TestCalendar("BEGIN:VEVENT|UID:a|DTSTART:20270104T090000|DURATION:PT1H|END:VEVENT"));
  const std::string midnight = "<C:time-range start='20270104T000000Z' end='20270104T010000Z'/>";
  EXPECT_THAT(Query(calendar_, midnight), IsEmpty());
  const std::string zone = TestCalendar(
      "BEGIN:VTIMEZONE|TZID:Tokyo Standard Time|BEGIN:STANDARD|DTSTART:16010101T000000|TZOFFSETFROM:+0900|"
      "TZOFFSETTO:+0900|END:STANDARD|END:VTIMEZONE");
  Send("PROPPATCH", calendar_,
       Document("D:propertyupdate", Element("D:set", Element("D:prop", Element("C:calendar-timezone", zone)))));
  EXPECT_THAT(Query(calendar_, midnight), ElementsAre(Key(calendar_ + "a")));
}

TEST_F(DavReports, ADayLiesInTheZoneOfItsAccountOrElseOfTheSite) {
  const collections::Collection work = node_.Do(collections_.Create(ann_, {.name = "work"}, {}));
  Put(work, "a", TestCalendar("BEGIN:VEVENT|UID:a|DTSTART;VALUE=DATE:20270104|END:VEVENT"));
  collections_.SetSiteZone("America/Los_Angeles");
  EXPECT_THAT(AskFreeBusy("ann@example.test"), HasSubstr("20270104T080000Z/20270105T000000Z"));
  const std::string next_morning = "<C:time-range start='20270105T010000Z' end='20270105T020000Z'/>";
  EXPECT_EQ(Query("/dav/calendars/me/work/", next_morning).size(), 1u);
  const std::string zone = TestCalendar("BEGIN:VTIMEZONE|TZID:Asia/Tokyo|END:VTIMEZONE");
  Send("PROPPATCH", calendar_,
       Document("D:propertyupdate", Element("D:set", Element("D:prop", Element("C:calendar-timezone", zone)))));
  EXPECT_THAT(AskFreeBusy("ann@example.test"), HasSubstr("20270104T000000Z/20270104T150000Z"));
  EXPECT_THAT(Query("/dav/calendars/me/work/", next_morning), IsEmpty());
}

TEST_F(DavReports, FiltersSeeOnlyWhatTheUserMaySee) {
  Send("PUT", calendar_ + "a", TestEvent("a", "Dentist", "CLASS:PRIVATE\r\n"));
  const std::string dentist = "<C:prop-filter name='SUMMARY'><C:text-match>dent</C:text-match></C:prop-filter>";
  EXPECT_THAT(Query(calendar_, dentist), ElementsAre(Key(calendar_ + "a")));
  const std::string shared = ShareWithBob(collections::Level::kWrite);
  EXPECT_THAT(Query(shared, dentist), IsEmpty());
  EXPECT_THAT(Query(shared, "")[shared + "a"]["C:calendar-data"], HasSubstr("SUMMARY:Private"));
  EXPECT_EQ(PropertyOf(shared + "a", "D:getcontentlength"), "404");
}

TEST_F(DavReports, AddressBookQueryIsTruncatedOnlyBeyondItsLimit) {
  for (const char* const name : {"a1", "b", "a2"}) Send("PUT", book_ + name, TestCard(name, name));
  const auto search = [this](int limit) {
    return ListedIn(SendReport(book_, "R:addressbook-query",
                               fmt::format("<R:filter><R:prop-filter name='FN'><R:text-match>A</R:text-match>"
                                           "</R:prop-filter></R:filter><R:limit><R:nresults>{}</R:nresults></R:limit>",
                                           limit)));
  };
  EXPECT_EQ(search(1), (ListedResources{{book_ + "a1", {}}, {book_, {{"", "507"}}}}));
  EXPECT_EQ(search(2), (ListedResources{{book_ + "a1", {}}, {book_ + "a2", {}}}));
}

TEST_F(DavReports, SyncContinuesAfterATruncation) {
  const std::string limit = "<D:limit><D:nresults>2</D:nresults></D:limit>";
  for (const char* const name : {"a", "b", "c"}) Send("PUT", book_ + name, TestCard(name));
  std::string token;
  EXPECT_EQ(Sync(book_, &token, limit),
            (ListedResources{{book_, {{"", "507"}}}, {book_ + "a", {}}, {book_ + "b", {}}}));
  Send("DELETE", book_ + "a");
  EXPECT_EQ(Sync(book_, &token, limit), (ListedResources{{book_ + "a", {{"", "404"}}}, {book_ + "c", {}}}));
  EXPECT_THAT(Sync(book_, &token), IsEmpty());
  EXPECT_EQ(Propfind("/dav/addressbooks/me/", "<S:getctag/>", "1")[book_]["S:getctag"], token);
  token.clear();
  EXPECT_THAT(Sync("/dav/calendars/me/inbox/", &token), IsEmpty());
  EXPECT_THAT(Sync("/dav/calendars/me/inbox/", &token), IsEmpty());
}

TEST_F(DavReports, SyncTruncatesALargeReportByItself) {
  PutLargeCards(kSyncReportBytes);
  std::string token;
  ListedResources first = Sync(book_, &token, "<D:prop><R:address-data/></D:prop>");
  EXPECT_EQ(first[book_][""], "507");
  EXPECT_EQ(first.size() + Sync(book_, &token).size(), Propfind(book_, "", "1").size());
}

TEST_F(DavReports, SyncRefusesAForeignTokenAsEachClientNeeds) {
  const std::string token = Element("D:sync-token", PropertyOf(calendar_, "D:sync-token"));
  EXPECT_EQ(BriefOf(SendReport(book_, "D:sync-collection", token)), "403 D:valid-sync-token");
  EXPECT_EQ(BriefOf(SendReport(book_, "D:sync-collection", token, {{"User-Agent", "Mozilla/5.0 Thunderbird/153.0"}})),
            "400 D:valid-sync-token");
}

TEST_F(DavReports, AreBoundedInSizeAndByTheMemoryForRequests) {
  PutLargeCards(0);
  const auto fetch = [this](std::size_t bytes) {
    std::string content = "<D:prop><R:address-data/></D:prop>";
    for (std::size_t i = 0; i <= bytes / (vobject::kObjectBytesMax / 2); ++i) content += Href(book_ + "0");
    return BriefOf(SendReport(book_, "R:addressbook-multiget", content));
  };
  EXPECT_EQ(fetch(kResponseBytesMax), "507 D:number-of-matches-within-limits");
  EXPECT_GT(budget_.TakePeakBytes(), kResponseBytesMax);
  EXPECT_EQ(budget_.held_bytes(), 0u);
}

TEST_F(DavReports, FailTemporarilyWhileOthersHoldTheMemory) {
  PutLargeCards(0);
  std::deque<budget::Lease> others;
  for (std::uint64_t bytes = 256u << 20; bytes >= budget::Lease::kRequestBytes;) {
    budget::Lease& lease = others.emplace_back(&budget_, user_.address);
    if (!node_.Run(lease.Hold(bytes, budget::Taking::kAtOnce))) bytes /= 2;
  }
  const Response refused = Send("GET", book_ + "0");
  EXPECT_EQ(refused.status, 503u);
  EXPECT_EQ(refused.headers.Count("Retry-After"), 1u);
  others.clear();
  EXPECT_EQ(Send("GET", book_ + "0").status, 200u);
}

async::Task<void> CountTurnsUntil(const async::Outcome<net::http::Response>* response, int* turns) {
  for (; !response->has_value(); ++*turns) co_await async::Turn().Pass();
}

// The directory is in memory, so a request for it waits for nothing.
TEST_F(DavReports, LetOtherTasksOfTheThreadRun) {
  for (std::uint64_t id = 1000; id < 6000; ++id) people_.push_back({store::AccountId(id), "a@example.test"});
  async::Outcome<Response> response;
  int turns = 0;
  std::vector<async::Task<void>> tasks;
  const std::string body = Document("R:addressbook-query", "<D:prop><D:acl/><R:address-data/></D:prop>");
  tasks.push_back(async::RunInto(Answer("REPORT", "/dav/addressbooks/me/directory/", body, {}), &response));
  tasks.push_back(CountTurnsUntil(&response, &turns));
  node_.Run(async::SideBySide(std::move(tasks)));
  EXPECT_EQ(response->status, 207u);
  EXPECT_GE(turns, 5);
}

TEST_F(DavReports, FindPeopleAndRoomsOfTheDirectory) {
  const auto names = [this](std::string_view root, std::string_view attribute, std::string_view content) {
    std::string body = Document(root, std::string(content) + "<D:prop><D:displayname/></D:prop>");
    body.insert(body.find(" xmlns"), attribute);
    std::set<std::string> found;
    for (auto& [href, one] : ListedIn(Send("REPORT", "/dav/principals/", body))) found.insert(one["D:displayname"]);
    return found;
  };
  const auto test = [](std::string_view property, std::string_view text) {
    return Element("D:property-search", Element("D:prop", Element(property)) + Element("D:match", text));
  };
  const std::string two = test("D:displayname", "ÅNGSTRÖM") + test("C:calendar-user-type", "room");
  EXPECT_THAT(names("D:principal-property-search", "", two), IsEmpty());
  EXPECT_THAT(names("D:principal-property-search", " test='anyof'", two), ElementsAre("Bob Ångström", "The Attic"));
  const std::string apple = "S:calendarserver-principal-search";
  EXPECT_THAT(names(apple, "", "<S:search-token>arden</S:search-token><S:search-token>ann@</S:search-token>"),
              ElementsAre("Ann Arden"));
  EXPECT_THAT(names(apple, " context='location'", "<S:search-token>a</S:search-token>"), ElementsAre("The Attic"));
  EXPECT_THAT(SendReport("/dav/", "D:principal-search-property-set", "").body, HasSubstr("<D:displayname/>"));
  colleagues_see_each_other_ = false;
  EXPECT_THAT(names(apple, "", ""), IsEmpty());
  EXPECT_THAT(names("D:principal-match", "", "<D:self/>"), ElementsAre("ann@example.test"));
}

TEST_F(DavReports, ExpandPropertyFollowsHrefsWithinALimit) {
  const std::string owner = "<D:property name='owner'><D:property name='displayname'/></D:property>";
  EXPECT_THAT(ListedIn(SendReport(calendar_, "D:expand-property", owner))[calendar_],
              ElementsAre(Pair("D:owner", HasSubstr("ann@example.test"))));
  const std::string loop = Element("D:loop", Href(calendar_) + Href(calendar_));
  Send("PROPPATCH", calendar_, Document("D:propertyupdate", Element("D:set", Element("D:prop", loop))));
  std::string deep;
  for (int i = 0; i < 50; ++i) deep = fmt::format("<D:property name='loop'>{}</D:property>", deep);
  EXPECT_EQ(SendReport(calendar_, "D:expand-property", deep).status, 507u);
}

TEST_F(DavReports, FreeBusyLeavesOutOnlyTheSeriesThatIsBeyondTheLimits) {
  Send("PUT", calendar_ + "daily", TestEvent("a", "Daily", "RRULE:FREQ=DAILY\r\n"));
  Send("PUT", calendar_ + "yearly", TestEvent("b", "Yearly", "RRULE:FREQ=YEARLY\r\n"));
  const std::string years = "<C:time-range start='20270101T000000Z' end='20470101T000000Z'/>";
  EXPECT_THAT(SendReport(calendar_, "C:free-busy-query", years).body, HasSubstr("20460104T090000Z/"));
}

TEST_F(DavReports, FreeBusyNeedsARight) {
  const std::string busy = "20270104T090000Z/20270104T100000Z";
  Send("PUT", calendar_ + "a", TestEvent("a"));
  const std::string day = "<C:time-range start='20270104T000000Z' end='20270105T000000Z'/>";
  EXPECT_THAT(SendReport(calendar_, "C:free-busy-query", day).body, HasSubstr(busy));
  user_ = {"bob@example.test", bob_};
  EXPECT_THAT(AskFreeBusy("Ann@example.test"), HasSubstr(busy));
  EXPECT_THAT(AskFreeBusy("ann@elsewhere.test"), HasSubstr(">3.7;"));
  colleagues_see_each_other_ = false;
  EXPECT_THAT(AskFreeBusy("ann@example.test"), HasSubstr(">3.8;"));
  ShareWithBob(collections::Level::kFreeBusy);
  EXPECT_THAT(AskFreeBusy("ann@example.test"), HasSubstr(busy));
  EXPECT_EQ(BriefOf(Send("POST", "/dav/calendars/me/outbox/", TestEvent("a"))), "403 C:valid-scheduling-message");
}

TEST_F(DavReports, FreeBusyLeavesOutAMovedMeetingOnlyForItsOrganizerAndTheOwner) {
  const std::string busy = "20270104T090000Z/20270104T100000Z";
  const std::string people =
      "ORGANIZER;SCHEDULE-AGENT=CLIENT:mailto:bob@example.test\r\nATTENDEE:mailto:ann@example.test\r\n";
  ASSERT_EQ(Send("PUT", calendar_ + "a", TestEvent("a", "Interview", people)).status, 201u);
  EXPECT_THAT(AskFreeBusy("ann@example.test", "a"), testing::Not(HasSubstr(busy)));
  user_ = {"bob@example.test", bob_};
  EXPECT_THAT(AskFreeBusy("ann@example.test", "a"), testing::Not(HasSubstr(busy)));
  EXPECT_THAT(AskFreeBusy("ann@example.test", "another"), HasSubstr(busy));
  user_ = {"cyd@example.test", node_.AddAccount("cyd@example.test").id};
  EXPECT_THAT(AskFreeBusy("ann@example.test", "a"), HasSubstr(busy));
}

}  // namespace
}  // namespace dav
