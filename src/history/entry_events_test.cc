#include "history/entry_events.h"

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "queue/entry.h"
#include "store/log/entries.h"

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

constexpr std::string_view kPlainPrefix = "Return-Path: <>\r\nDelivered-To: bob@a.test\r\n";
constexpr std::string_view kPrefixWithRecord =
    "Return-Path: <>\r\nDelivered-To: vault@a.test\r\nX-Envelope-From: <>\r\n";

Arrival ArrivalOfDirect(const std::vector<std::string_view>& prefixes, mail::Form of_all_nodes) {
  store::DeliverDirectEntry direct;
  for (const std::string_view prefix : prefixes)
    direct.delivery.targets.push_back({.account = 1, .delivery_id = {}, .prefix = prefix});
  const std::string meta = store::EncodeEntry(direct);
  replog::EntryView entry;
  entry.type = static_cast<std::uint8_t>(store::EntryType::kDeliverDirect);
  entry.meta = meta;
  return std::get<Arrival>(EventOfMailboxEntry(entry, of_all_nodes).value().what);
}

TEST(EventOfMailboxEntry, AnArchiveIsAddressedOnlyIfItComesFirst) {
  const auto has = [](mail::Role role) { return testing::Field(&Arrival::Recipient::role, role); };
  EXPECT_THAT(ArrivalOfDirect({kPlainPrefix, kPrefixWithRecord}, mail::Form::kTyped).recipients,
              ElementsAre(has(mail::Role::kAddressee), has(mail::Role::kArchive)));
  EXPECT_THAT(ArrivalOfDirect({kPrefixWithRecord, kPlainPrefix}, mail::Form::kTyped).recipients,
              ElementsAre(has(mail::Role::kAddressedArchive), has(mail::Role::kAddressee)));
}

TEST(EventOfMailboxEntry, ADeliveryThatAnOlderNodeMayHaveMadeHasNoRoles) {
  EXPECT_EQ(ArrivalOfDirect({kPlainPrefix, kPlainPrefix}, mail::Form::kOld).form, mail::Form::kOld);
  EXPECT_EQ(ArrivalOfDirect({kPlainPrefix, kPlainPrefix}, mail::Form::kTyped).form, mail::Form::kTyped);
  EXPECT_EQ(ArrivalOfDirect({kPlainPrefix, kPrefixWithRecord}, mail::Form::kOld).form, mail::Form::kTyped);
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
