#include <gmock/gmock.h>

#include "async/outcome.h"
#include "async/side_by_side.h"
#include "dav/proto/limits.h"
#include "dav/server/server_testing.h"

namespace dav {
namespace {

using collections::Level;
using collections::TestCard;
using collections::TestEvent;
using testing::HasSubstr;
using testing::Not;

class DavObjects : public ServerFixture {
 protected:
  std::string Transfer(const char* method, const std::string& from, const std::string& to,
                       const char* overwrite = "T") {
    return BriefOf(Send(method, from, "", {{"Destination", "https://host" + to}, {"Overwrite", overwrite}}));
  }
  // Returns how many of eight simultaneous PUTs get each status.
  std::map<unsigned, int> Race(bool is_same_name, const Headers& headers) {
    std::vector<async::Outcome<Response>> responses(8);
    std::vector<async::Task<void>> tasks;
    for (std::size_t i = 0; i < responses.size(); ++i) {
      const std::string name = is_same_name ? "a" : std::to_string(i);
      tasks.push_back(
          async::RunInto(Answer("PUT", book_ + name, TestCard(name, std::to_string(i)), headers), &responses[i]));
    }
    node_.Run(async::SideBySide(std::move(tasks)));
    std::map<unsigned, int> counts;
    for (const auto& response : responses) counts[response->status] += 1;
    return counts;
  }
};

TEST_F(DavObjects, ComeBackByteForByteWithAStrongEtag) {
  const std::string odd =
      "BEGIN:VCALENDAR\nversion:2.0\nPRODID:x\nBEGIN:VEVENT\nUID:a\nDTSTART;X-A=\"b\":2027\n 0104T090000Z\nX-EMPTY:\n"
      "SUMMARY:<&]]> ä \r\nEND:VEVENT\nEND:VCALENDAR";
  const Response put = Send("PUT", calendar_ + "a%40b.ics", odd);
  EXPECT_EQ(put.status, 201u) << put.body;
  EXPECT_THAT(std::string(put.headers.Get("ETag")), testing::MatchesRegex("\"[0-9a-f]+\""));
  const Response got = Send("GET", "/dav/calendars/Ann%40example.test/default/a@b.ics");
  EXPECT_EQ(got.body, odd);
  EXPECT_EQ(got.headers.Get("ETag"), put.headers.Get("ETag"));
  EXPECT_EQ(got.headers.Get("Content-Type"), "text/calendar; charset=utf-8");
  EXPECT_EQ(PropertyOf(calendar_ + "a@b.ics", "C:calendar-data"), odd);
  EXPECT_EQ(PropertyOf(calendar_ + "a@b.ics", "D:getetag"), put.headers.Get("ETag"));
}

TEST_F(DavObjects, ObeyConditions) {
  const std::string path = book_ + "a";
  EXPECT_EQ(Send("PUT", path, TestCard("a"), {{"If-Match", "*"}}).status, 412u);
  const std::string etag(Send("PUT", path, TestCard("a"), {{"If-None-Match", "*"}}).headers.Get("ETag"));
  EXPECT_EQ(Send("PUT", path, TestCard("a", "New"), {{"If-None-Match", "*"}}).status, 412u);
  EXPECT_EQ(Send("GET", path, "", {{"If-None-Match", etag}}).status, 304u);
  EXPECT_EQ(Send("PUT", path, TestCard("a", "New"), {{"If-Match", etag}}).status, 204u);
  EXPECT_EQ(Send("DELETE", path, "", {{"If-Match", etag}}).status, 412u);
  EXPECT_EQ(Send("GET", path, "", {{"If-None-Match", etag}}).body, TestCard("a", "New"));
  EXPECT_EQ(Send("DELETE", path).status, 204u);
  EXPECT_EQ(Send("DELETE", path).status, 404u);
}

TEST_F(DavObjects, ObeyTheFieldIf) {
  const std::string etag(Send("PUT", book_ + "a", TestCard("a")).headers.Get("ETag"));
  const std::string unchanged = fmt::format("<https://host{}> (<{}>)", book_, PropertyOf(book_, "D:sync-token"));
  const std::pair<std::string, unsigned> rows[] = {{"([" + etag + "])", 200},
                                                   {"([\"x\"])", 412},
                                                   {"(<urn:lock> [" + etag + "])", 412},
                                                   {"(<urn:lock>) ( not <DAV:no-lock> [" + etag + "] )", 200},
                                                   {"<" + book_ + "b> ([\"x\"]) ([" + etag + "])", 412},
                                                   {"</elsewhere> (Not [\"x\"])", 200},
                                                   {unchanged, 200},
                                                   {"()", 400},
                                                   {"(<>)", 400},
                                                   {"(Not", 400},
                                                   {"<a>", 400},
                                                   {"(<a>)(<a>)(<a>)(<a>)(<a>)(<a>)(<a>)(<a>)(<a>)", 400}};
  for (const auto& [field, status] : rows)
    EXPECT_EQ(Send("GET", book_ + "a", "", {{"If", field}}).status, status) << field;
  EXPECT_EQ(Race(false, {{"If", unchanged}}), (std::map<unsigned, int>{{201, 1}, {412, 7}}));
}

TEST_F(DavObjects, LoseNoUpdateAmongSimultaneousWriters) {
  const std::string etag(Send("PUT", book_ + "a", TestCard("a")).headers.Get("ETag"));
  EXPECT_EQ(Race(true, {{"If-Match", etag}}), (std::map<unsigned, int>{{204, 1}, {412, 7}}));
  EXPECT_EQ(Race(false, {{"If-None-Match", "*"}}), (std::map<unsigned, int>{{201, 8}}));
}

TEST_F(DavObjects, AreRefusedWithTheirPrecondition) {
  Send("PUT", calendar_ + "a", TestEvent("a"));
  Send("PUT", book_ + "a", TestCard("a"));
  const std::string tasks =
      "<C:supported-calendar-component-set><C:comp name='VTODO'/></C:supported-calendar-component-set>";
  Send("MKCALENDAR", "/dav/calendars/me/tasks/", Document("C:mkcalendar", Element("D:set", Element("D:prop", tasks))));
  const struct {
    std::string path;
    std::string body;
    const char* outcome;
    const char* type = "";
  } rows[] = {{calendar_ + "b", "nonsense", "409 C:valid-calendar-data"},
              {calendar_ + "b", TestEvent("b").substr(0, TestEvent("b").rfind("END:")), "409 C:valid-calendar-data"},
              {calendar_ + "b", TestEvent("b"), "409 C:supported-calendar-data", "text/plain"},
              {calendar_ + "a", TestEvent("b"), "409 C:no-uid-conflict"},
              {book_ + "a", TestCard("b"), "409 R:no-uid-conflict"},
              {book_ + "b", TestCard("b", std::string(vobject::kObjectBytesMax / 2, 'x')), "409 R:max-resource-size"},
              {book_ + "b", std::string(kRequestBytesMax + 1, 'x'), "409 R:max-resource-size"},
              {calendar_ + "b", std::string(kRequestBytesMax + 1, 'x'), "409 C:max-resource-size"},
              {book_ + "a%2Fb", TestCard("b"), "400"},
              {"/dav/calendars/me/tasks/b", TestEvent("b"), "409 C:supported-calendar-component"},
              {"/dav/calendars/me/none/b", TestEvent("b"), "409"},
              {"/dav/calendars/me/b", TestEvent("b"), "403"},
              {"/dav/addressbooks/me/directory/b", TestCard("b"), "403 D:need-privileges"},
              {calendar_, TestEvent("b"), "405"}};
  for (const auto& row : rows) {
    EXPECT_EQ(BriefOf(Send("PUT", row.path, row.body, {{"Content-Type", row.type}})), row.outcome) << &row - rows;
  }
  EXPECT_THAT(Send("PUT", calendar_ + "a", TestEvent("b")).body, HasSubstr(Href(calendar_ + "a")));
}

TEST_F(DavObjects, TakeTheNameUnderWhichTheirUidIsPut) {
  for (const bool is_card : {false, true}) {
    const std::string& collection = is_card ? book_ : calendar_;
    const std::string next = is_card ? TestCard("a", "Next") : TestEvent("a", "Next");
    Send("PUT", collection + "old", is_card ? TestCard("a") : TestEvent("a"));
    EXPECT_EQ(Send("PUT", collection + "new", next, {{"If-None-Match", "*"}}).status, 201u);
    EXPECT_EQ(Send("GET", collection + "new").body, next);
    EXPECT_EQ(Send("GET", collection + "old").status, 404u);
  }
}

TEST_F(DavObjects, ThatAreMendedHaveNoEtag) {
  std::string published = TestEvent("c");
  published.insert(published.find("BEGIN:VEVENT"), "METHOD:PUBLISH\r\n");
  const struct {
    std::string path;
    std::string sent;
    std::string stored;
  } rows[] = {{calendar_ + "a", TestEvent("a", "One\ntwo"), "SUMMARY:One\\ntwo\r\n"},
              {calendar_ + "b", TestEvent("b", "Caf\xe9\x0b!"), "SUMMARY:Café !\r\n"},
              {calendar_ + "c", published, "//EN\r\nBEGIN:VEVENT"},
              {book_ + "a", "BEGIN:VCARD\r\nVERSION:3.0\r\nFN:Ola\r\nEND:VCARD\r\n", "\r\nUID:"}};
  for (const auto& row : rows) {
    const Response put = Send("PUT", row.path, row.sent);
    EXPECT_EQ(put.status, 201u) << put.body;
    EXPECT_EQ(put.headers.Count("ETag"), 0u) << row.path;
    EXPECT_THAT(Send("GET", row.path).body, HasSubstr(row.stored));
  }
}

TEST_F(DavObjects, GetStatus507OverQuotaButCanBeDeleted) {
  Send("PUT", book_ + "a", TestCard("a"));
  node_.Do(client_.SetQuota(user_.address, {.bytes = 100}));
  EXPECT_EQ(BriefOf(Send("PUT", book_ + "b", TestCard("b"))), "507 D:quota-not-exceeded");
  EXPECT_EQ(Send("DELETE", book_ + "a").status, 204u);
}

TEST_F(DavObjects, MoveAndCopy) {
  const std::string work = "/dav/calendars/me/work/";
  Send("MKCALENDAR", work);
  Send("PUT", calendar_ + "a", TestEvent("a"));
  Send("PUT", calendar_ + "other", TestEvent("other"));
  EXPECT_EQ(Transfer("COPY", calendar_ + "a", calendar_ + "b"), "409 C:no-uid-conflict");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "a", calendar_ + "other"), "409 C:no-uid-conflict");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "a", calendar_ + "a"), "403");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "a", book_ + "a"), "403");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "a", "/dav/calendars/me/none/a"), "409");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "a", calendar_ + "b"), "201");
  EXPECT_EQ(Transfer("COPY", calendar_ + "b", work + "c"), "201");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "b", work + "c", "F"), "412");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "b", work + "c"), "204");
  EXPECT_EQ(Send("GET", work + "c").body, TestEvent("a"));
  EXPECT_EQ(Propfind(calendar_, "", "1").size(), 2u);
}

TEST_F(DavObjects, OfOthersNeedTheRightAtBothEnds) {
  Send("PUT", calendar_ + "a", TestEvent("a"));
  Send("PUT", calendar_ + "secret", TestEvent("secret", "Dentist", "CLASS:PRIVATE\r\n"));
  const std::string shared = ShareWithBob(Level::kRead);
  Send("PUT", calendar_ + "b", TestEvent("b"));
  EXPECT_EQ(BriefOf(Send("PUT", shared + "b", TestEvent("b"))), "403 D:need-privileges");
  EXPECT_EQ(BriefOf(Send("DELETE", shared + "a")), "403 D:need-privileges");
  EXPECT_EQ(Transfer("MOVE", shared + "a", calendar_ + "a"), "403 D:need-privileges");
  EXPECT_EQ(Transfer("MOVE", calendar_ + "b", shared + "b"), "403 D:need-privileges");
  EXPECT_EQ(Send("GET", fmt::format("/dav/calendars/{}/default/a", ann_.value())).status, 404u);

  ShareWithBob(Level::kWrite);
  EXPECT_EQ(Transfer("MOVE", shared + "a", calendar_ + "a"), "201");
  EXPECT_EQ(Send("GET", shared + "a").status, 404u);
  EXPECT_EQ(Transfer("MOVE", shared + "secret", shared + "renamed"), "403 D:need-privileges");
  Transfer("COPY", shared + "secret", calendar_ + "secret");
  EXPECT_THAT(Send("GET", calendar_ + "secret").body, Not(HasSubstr("Dentist")));
  EXPECT_THAT(Send("GET", shared + "secret").body, testing::AllOf(HasSubstr("UID:secret"), Not(HasSubstr("Dentist"))));

  ShareWithBob(Level::kFreeBusy);
  EXPECT_EQ(Send("GET", shared + "secret").status, 404u);
}

TEST_F(DavObjects, MoveBetweenAccountsAtTheSameTime) {
  const std::string shared = ShareWithBob(Level::kWrite);
  std::vector<async::Outcome<Response>> responses(4);
  std::vector<async::Task<void>> tasks;
  for (std::size_t i = 0; i < responses.size(); ++i) {
    const std::string name = std::to_string(i);
    const std::string own = "/dav/calendars/me/" + name + '/';
    Send("MKCALENDAR", own);
    Send("PUT", shared + name, TestEvent(name));
    tasks.push_back(async::RunInto(Answer("MOVE", shared + name, "", {{"Destination", own + name}, {"Overwrite", "F"}}),
                                   &responses[i]));
  }
  node_.Run(async::SideBySide(std::move(tasks)));
  for (const auto& response : responses) EXPECT_EQ(response->status, 201u) << response->body;
  EXPECT_EQ(Open(DefaultOf(ann_))->size(), 0u);
}

TEST_F(DavObjects, ThatAreMaskedShowNoDigestOfTheirContent) {
  const std::string people = "ORGANIZER:mailto:ann@example.test\r\nATTENDEE:mailto:bob@example.test\r\n";
  Send("PUT", calendar_ + "a", TestEvent("a", "Dentist", people + "CLASS:PRIVATE\r\n"));
  const std::string real = PropertyOf(calendar_ + "a", "D:getetag");
  const std::string path = ShareWithBob(Level::kRead) + "a";
  const std::string shown = PropertyOf(path, "D:getetag");
  EXPECT_NE(shown, real);
  EXPECT_EQ(PropertyOf(path, "C:schedule-tag") + PropertyOf(path, "D:getcontentlength"), "404404");
  EXPECT_EQ(Send("GET", path).headers.Get("ETag"), shown);
  EXPECT_EQ(Send("GET", path).headers.Count("Schedule-Tag"), 0u);
  EXPECT_EQ(Send("GET", path, "", {{"If-None-Match", real}}).status, 200u);
  EXPECT_EQ(Send("GET", path, "", {{"If-None-Match", shown}}).status, 304u);
  Put(DefaultOf(ann_), "a", TestEvent("a", "Doctor", "CLASS:PRIVATE\r\n"));
  EXPECT_NE(PropertyOf(path, "D:getetag"), shown);
}

TEST_F(DavObjects, ThatSchedulingChangesHaveAScheduleTagButNoEtag) {
  const std::string path = calendar_ + "a";
  const std::string people = "ORGANIZER:/dav/principals/me/\r\nATTENDEE:mailto:bob@example.test\r\n";
  const Response put = Send("PUT", path, TestEvent("a", "Meeting", people));
  EXPECT_EQ(put.status, 201u) << put.body;
  EXPECT_EQ(put.headers.Count("ETag"), 0u);
  const Response got = Send("GET", path);
  EXPECT_THAT(vobject::Parse(got.body)->components.at(0).Value("ORGANIZER"), "mailto:ann@example.test");
  const std::string tag(put.headers.Get("Schedule-Tag"));
  EXPECT_EQ(PropertyOf(path, "C:schedule-tag"), tag);
  EXPECT_EQ(Send("PUT", path, got.body, {{"If-Schedule-Tag-Match", "\"old\""}}).status, 412u);
  EXPECT_EQ(Transfer("MOVE", path, calendar_ + "b"), "201");
  EXPECT_EQ(Send("DELETE", calendar_ + "b", "", {{"If-Schedule-Tag-Match", tag}}).status, 204u);
}

}  // namespace
}  // namespace dav
