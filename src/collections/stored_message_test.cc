#include "collections/stored_message.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "collections/collections_testing.h"
#include "gateway/account_records_testing.h"
#include "mail/header/header.h"
#include "store/names.h"

namespace collections {
namespace {

Properties SampleProperties() {
  return {.display_name = "Work",
          .description = "Meetings",
          .color = "#336699",
          .time_zone = "BEGIN:VCALENDAR",
          .components = {"VEVENT"},
          .is_transparent = true,
          .others = {{"{http://apple.com/ns/ical/}calendar-order", "2"}}};
}

std::string MessageOf(const NewObject& object) {
  const Object stored{
      .name = object.name, .etag = EtagOf(object.bytes), .summary = object.summary, .is_imported = true};
  return HeaderOfObject(stored, object.bytes) + object.bytes;
}

TEST(Properties, MatchTheirGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(SampleProperties()));
}

TEST(CollectionKey, IsAMailboxNameThatNoMailProtocolCanGive) {
  for (const Key& key : {Key{Kind::kCalendar, "default"}, Key{Kind::kAddressBook, "calendar:Grüße"}}) {
    EXPECT_EQ(KeyOfMailbox(MailboxNameOf(key)), key);
    EXPECT_FALSE(store::CanonicalMailboxName(MailboxNameOf(key), 1024).has_value());
  }
  EXPECT_EQ(KeyOfMailbox("calendar:default"), std::nullopt);
}

TEST(CollectionKey, HasOnePrintableSegmentAsItsName) {
  for (const char* name : {"a", "Grüße @ 100%.ics", "..."}) EXPECT_TRUE(CheckName(name).has_value()) << name;
  for (const char* name : {"", ".", "..", "a/b", "a\r\nb", "\xff"}) EXPECT_FALSE(CheckName(name).has_value()) << name;
  EXPECT_FALSE(CheckName(std::string(kNameBytesMax + 1, 'a')).has_value());
}

TEST(StoredMessage, IsMimeAndGivesBackTheObject) {
  const NewObject event =
      TestObject("a b.ics", TestEvent("uid-1", "Lunch\\nBcc: eve@example.test", "CLASS:PRIVATE\r\n"));
  const std::string message = MessageOf(event);
  EXPECT_EQ(mail::FindHeader(message, "Content-Type"), " text/calendar; charset=utf-8");
  EXPECT_THAT(std::string(mail::FindHeader(message, "Subject").value()), testing::HasSubstr("Lunch"));
  EXPECT_EQ(mail::FindHeader(message, "Bcc"), std::nullopt);
  const StoredMessage decoded = DecodeMessage(message).value();
  EXPECT_EQ(std::tie(decoded.name, decoded.uid, decoded.bytes), std::tie(event.name, event.summary.uid, event.bytes));
  EXPECT_EQ(decoded.etag, EtagOf(event.bytes));
  EXPECT_TRUE(decoded.is_imported);
  EXPECT_TRUE(decoded.summary.value().is_private);
  EXPECT_EQ(decoded.summary->schedule.span().start, event.summary.schedule.span().start);
}

TEST(StoredMessage, OfACardNeedsNoOutline) {
  const std::string message = MessageOf(TestObject("c.vcf", TestCard("uid-2", "Carol")));
  EXPECT_EQ(mail::FindHeader(message, "Content-Type"), " text/vcard; charset=utf-8");
  EXPECT_EQ(DecodeMessage(message).value().summary.value().subject, "Carol");
}

TEST(StoredMessage, TellsTombstonesAndPropertiesFromObjects) {
  const StoredMessage tombstone = DecodeMessage(HeaderOfTombstone("a.ics", 7)).value();
  EXPECT_EQ(std::tuple(tombstone.type, tombstone.name, tombstone.expired_up_to),
            std::tuple(StoredMessage::Type::kTombstone, "a.ics", 7u));
  Properties large = SampleProperties();
  large.description.assign(5000, 'x');
  const StoredMessage last = DecodeMessage(HeaderOfProperties(large)).value();
  EXPECT_EQ(last.type, StoredMessage::Type::kProperties);
  EXPECT_EQ(last.properties, large);
  EXPECT_EQ(DecodeMessage("Subject: a mail\r\n\r\n").error().code(), base::Errc::kCorrupt);
}

}  // namespace
}  // namespace collections
