#include "scheduling/reversion.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "accounts/outbox.h"
#include "accounts/profile.h"
#include "collections/collections_testing.h"
#include "vobject/itip/meeting.h"

namespace scheduling {
namespace {

class ReversionTest : public collections::CollectionsFixture {
 protected:
  // Each line of `more` has its CRLF.
  static std::string Coming(std::string_view uid, int hour, std::string_view more = {}) {
    return fmt::format(
        "BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//Test//EN\r\nBEGIN:VEVENT\r\nUID:{}\r\nDTSTAMP:20270101T000000Z\r\n"
        "DTSTART:20900104T{}0000Z\r\nDURATION:PT1H\r\n{}END:VEVENT\r\nEND:VCALENDAR\r\n",
        uid, hour, more);
  }
  static std::shared_ptr<const routing::AddressBook> LoadOwnDomain() {
    routing::Sources sources;
    sources.domains = {"example.test"};
    return routing::AddressBook::Load(sources).value();
  }

  // Returns how many were replaced, and how many were not.
  std::string RevertTo(const collections::Key& key, const std::string& bytes) {
    const collections::Object header{
        .name = "earlier", .etag = collections::EtagOf(bytes), .summary = collections::TestObject("", bytes).summary};
    collections::Recovered counts;
    node_.Do(RevertObject(&world_, ann_, key, {.message = HeaderOfObject(header, bytes) + bytes}, &counts));
    return fmt::format("{} {}", counts.replaced, counts.not_replaced);
  }
  vobject::Component StoredEvent() { return vobject::Parse(Get(calendar_, "a")).value().components.at(0); }
  std::size_t CountMails() {
    const accounts::Outbox outbox(&client_, &node_.clock(), ann_);
    return node_.Do(outbox.List()).size();
  }

  World world_{.collections = &collections_, .addresses = [book = LoadOwnDomain()] { return book; }};
  collections::Collection calendar_ = DefaultOf(ann_);
};

TEST_F(ReversionTest, ACardGetsItsEarlierVersionWhereItIsNow) {
  const collections::Collection book = DefaultOf(ann_, collections::Kind::kAddressBook);
  const collections::Key former{.kind = collections::Kind::kAddressBook, .name = "former"};
  const std::string good = collections::TestCard("c", "Notary");
  EXPECT_EQ(RevertTo(former, good), "0 0");
  Put(book, "moved", collections::TestCard("c", "Empty"));
  EXPECT_EQ(RevertTo(former, good), "1 0");
  EXPECT_EQ(RevertTo(former, good), "0 0");
  EXPECT_EQ(Get(book, "moved"), good);
}

TEST_F(ReversionTest, APrivateEventStaysPrivate) {
  Put(calendar_, "a", Coming("a", 11, "CLASS:PRIVATE\r\n"));
  EXPECT_EQ(RevertTo(calendar_.key, Coming("a", 10)), "1 0");
  EXPECT_EQ(Get(calendar_, "a"), Coming("a", 10, "CLASS:PRIVATE\r\n"));
}

TEST_F(ReversionTest, GuestsGetANewerVersionOnceAndNoAnswerIsInvented) {
  const std::string ann = "ORGANIZER:mailto:ann@example.test\r\n";
  Put(calendar_, "a", Coming("a", 10, ann + "SEQUENCE:4\r\nATTENDEE;PARTSTAT=DECLINED:mailto:pat@far.test\r\n"));
  const std::string earlier = Coming("a", 10,
                                     ann + "LOCATION:Attic\r\nATTENDEE;PARTSTAT=ACCEPTED:mailto:pat@far.test\r\n" +
                                         "ATTENDEE;PARTSTAT=ACCEPTED:mailto:sam@far.test\r\n");
  EXPECT_EQ(RevertTo(calendar_.key, earlier), "1 0");
  const vobject::Component event = StoredEvent();
  EXPECT_EQ(event.Value("LOCATION"), "Attic");
  EXPECT_GE(vobject::itip::VersionOf(event).sequence, 4);
  const vobject::itip::Attendees guests = vobject::itip::AttendeesOf(event);
  EXPECT_EQ(vobject::itip::AnswerOf(*guests.at("pat@far.test")), "DECLINED");
  EXPECT_EQ(vobject::itip::AnswerOf(*guests.at("sam@far.test")), "NEEDS-ACTION");
  const std::size_t mails = CountMails();
  EXPECT_GT(mails, 0u);
  RevertTo(calendar_.key, earlier);
  EXPECT_EQ(CountMails(), mails);
}

TEST_F(ReversionTest, AGuestGoesBackOnlyWithinOneVersionOfTheOrganizer) {
  const auto copy = [](int day, std::string_view notes) {
    return Coming("a", 10,
                  fmt::format("ORGANIZER;X-POSTHORN-RECEIVED=2027010{}T000000Z:mailto:pat@far.test\r\n"
                              "ATTENDEE;PARTSTAT=ACCEPTED:mailto:ann@example.test\r\n"
                              "BEGIN:VALARM\r\nACTION:DISPLAY\r\nTRIGGER:-PT5M\r\nDESCRIPTION:{}\r\nEND:VALARM\r\n",
                              day, notes));
  };
  Put(calendar_, "a", copy(2, "Lost"));
  EXPECT_EQ(RevertTo(calendar_.key, copy(1, "Outdated")), "0 1");
  EXPECT_EQ(RevertTo(calendar_.key, copy(2, "Bring the keys")), "1 0");
  EXPECT_THAT(Get(calendar_, "a"), testing::HasSubstr("Bring the keys"));
  EXPECT_EQ(CountMails(), 0u);
}

TEST_F(ReversionTest, ABookingDoesNotReturnToATimeThatIsTaken) {
  node_.Do(accounts::EditProfile(&client_, ann_, [](accounts::Profile* profile) { profile->is_room = true; }));
  Put(calendar_, "a", Coming("a", 12));
  Put(calendar_, "b", Coming("b", 10));
  EXPECT_EQ(RevertTo(calendar_.key, Coming("a", 10)), "0 1");
  EXPECT_EQ(RevertTo(calendar_.key, Coming("a", 11)), "1 0");
}

}  // namespace
}  // namespace scheduling
