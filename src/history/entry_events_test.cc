#include "history/entry_events.h"

#include <string>
#include <utility>
#include <variant>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "queue/entry.h"

namespace history {
namespace {

using testing::ElementsAre;

Arrival ArrivalOfEnqueued(mail::Envelope envelope) {
  const std::string meta = queue::EnqueueEntry{.queued_at = {}, .envelope = std::move(envelope)}.Encode();
  replog::EntryView entry;
  entry.type = static_cast<std::uint8_t>(queue::EntryType::kEnqueue);
  entry.meta = meta;
  return std::get<Arrival>(ArrivalOfQueueEntry(entry).value().what);
}

TEST(ArrivalOfQueueEntry, ARedirectIsOfTheLastRuleAndHasTheAddressesThatItNamed) {
  const Arrival arrival = ArrivalOfEnqueued(
      {.recipients = {{.address = "home@far.test", .original = "rfc822;info@a.test"},
                      {.address = "member@a.test", .original = "rfc822;info@a.test", .sent_to = "all+ab@a.test"}},
       .aliases = {"cy@a.test"},
       .auth_account = "ann@a.test",
       .owner = {.address = "cy@a.test"},
       .redirectors = {"bob@a.test", "cy@a.test"}});
  EXPECT_EQ(arrival.auth_account, "cy@a.test");
  EXPECT_TRUE(arrival.is_of_rule);
  EXPECT_THAT(arrival.recipients, ElementsAre(Arrival::Recipient{"home@far.test", ""},
                                              Arrival::Recipient{"member@a.test", "rfc822;all+2Bab@a.test"}));
}

TEST(ArrivalOfQueueEntry, AReplyIsOfItsOwnerInEitherForm) {
  for (const mail::Form form : {mail::Form::kOld, mail::Form::kTyped}) {
    const Arrival arrival = ArrivalOfEnqueued(
        {.recipients = {{.address = "you@far.test"}, {.address = "boss@a.test", .role = mail::Role::kPolicyCopy}},
         .origin = mail::Origin::kRule,
         .owner = {.address = "bob@a.test"},
         .form = form});
    EXPECT_TRUE(arrival.is_of_rule);
    EXPECT_EQ(arrival.auth_account, "bob@a.test");
    EXPECT_EQ(arrival.helo, "");
    EXPECT_THAT(arrival.aliases, ElementsAre());
    EXPECT_EQ(arrival.recipients.back(), (Arrival::Recipient{"boss@a.test", "", mail::Role::kPolicyCopy}));
  }
}

}  // namespace
}  // namespace history
