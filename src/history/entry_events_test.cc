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
  EXPECT_EQ(arrival.protocol, "sieve");
  EXPECT_THAT(arrival.recipients, ElementsAre(Arrival::Recipient{"home@far.test", ""},
                                              Arrival::Recipient{"member@a.test", "rfc822;all+2Bab@a.test"}));
}

TEST(ArrivalOfQueueEntry, AReplyIsOfTheAccountInItsAlias) {
  const Arrival arrival =
      ArrivalOfEnqueued({.recipients = {{.address = "you@far.test"}}, .aliases = {"bob@a.test"}, .protocol = "sieve"});
  EXPECT_EQ(arrival.auth_account, "bob@a.test");
  EXPECT_THAT(arrival.aliases, ElementsAre());
}

TEST(ArrivalOfQueueEntry, TheTextOfAnotherFieldMakesNoRedirect) {
  const Arrival arrival = ArrivalOfEnqueued({.recipients = {{.address = "bob@a.test"}},
                                             .fields = "X-Note: X-Sieve-Redirected-From: bob@a.test\r\n",
                                             .auth_account = "ann@a.test"});
  EXPECT_EQ(arrival.auth_account, "ann@a.test");
}

}  // namespace
}  // namespace history
