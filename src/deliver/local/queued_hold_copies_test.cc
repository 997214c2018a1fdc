#include "deliver/local/queued_hold_copies.h"

#include <gmock/gmock.h>

namespace deliver {
namespace {

TEST(QueuedHoldCopies, AreOnlyForAddressesThatTheServerHasNamed) {
  mail::Envelope envelope{
      .recipients = {{.address = "bob@x.test"},
                     {.address = "home@far.test", .sent_to = "ann@x.test"},
                     {.address = "club@x.test", .role = mail::Role::kListPost},
                     {.address = "carol@x.test", .sent_to = "all@x.test", .role = mail::Role::kListMember}}};
  EXPECT_THAT(AddressesNamedByServer(envelope), ::testing::IsEmpty());
  for (const mail::Origin origin : {mail::Origin::kNotice, mail::Origin::kPostmasterNotice, mail::Origin::kRule}) {
    envelope.origin = origin;
    EXPECT_THAT(AddressesNamedByServer(envelope), ::testing::ElementsAre("ann@x.test", "club@x.test"));
  }
  envelope.origin = mail::Origin::kSmtp;
  envelope.redirectors = {"dave@x.test"};
  EXPECT_THAT(AddressesNamedByServer(envelope), ::testing::ElementsAre("ann@x.test", "club@x.test"));
}

}  // namespace
}  // namespace deliver
