#include "deliver/signing/forwarding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/checked_clock.h"
#include "routing/testing.h"
#include "store/testing.h"

namespace deliver {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::SizeIs;
using ::testing::StartsWith;

constexpr const char* kSender = "ann@outside.test";
constexpr const char* kStranger = "192.0.2.7";
constexpr const char* kTrusted = "10.0.0.2";

class ForwardingTest : public ::testing::Test {
 protected:
  static std::shared_ptr<const routing::AddressBook> Book() {
    return *routing::AddressBook::Load({.domains = {"example.test", "second.test"},
                                        .domain_aliases = {"alias.test = example.test"},
                                        .relay_domains = {"relay.test"},
                                        .trusted_networks = {kTrusted}});
  }
  Forwarding Make() {
    return Forwarding({.executor = node_.executor(),
                       .store = &node_.store(),
                       .clock = &clock_,
                       .tables = [book = Book()] { return book; },
                       .metrics = {&rewritten_, &returned_, &refused_, &sealed_}});
  }
  // To people elsewhere, by these addresses of ours.
  queue::Claim ClaimOf(std::string sender, std::string client_ip, std::vector<std::string> aliases,
                       std::vector<std::string> recipients = {"who@far.test"}) {
    queue::Claim claim;
    claim.queued_at = node_.clock().WallNow();
    claim.envelope.sender = std::move(sender);
    claim.envelope.client_ip = std::move(client_ip);
    claim.envelope.aliases = std::move(aliases);
    for (std::string& recipient : recipients) {
      claim.recipients.push_back(static_cast<std::uint32_t>(claim.envelope.recipients.size()));
      claim.envelope.recipients.push_back({.address = std::move(recipient)});
    }
    return claim;
  }
  // The sender that the mail has on its way to its one destination.
  std::string SenderOf(Forwarding* forwarding, const queue::Claim& claim) {
    const std::vector<Departure> departures = node_.Run(forwarding->DeparturesOf(&claim));
    EXPECT_THAT(departures, SizeIs(1));
    return departures.front().sender;
  }
  // Empty: none; "no": it only looks like one.
  static std::string Return(const Forwarding& forwarding, const std::string& recipient) {
    const auto original = forwarding.OriginalSender(*mail::Address::Parse(recipient, mail::kStoredAddress));
    if (!original.has_value()) return "";
    return *original ? (*original)->ToString() : "no";
  }

  store::TestNode node_;
  base::CheckedClock clock_{&node_.clock()};
  base::Counter rewritten_, returned_, refused_, sealed_;
};

TEST_F(ForwardingTest, MailLeavesWithASenderOfTheAddressThatLedItAway) {
  Forwarding forwarding = Make();
  const struct {
    const char* label;
    queue::Claim claim;
    const char* domain;  // Empty: the sender stays.
  } rows[] = {
      {"by an alias", ClaimOf(kSender, kStranger, {"info@second.test"}), "second.test"},
      {"by another name of a domain", ClaimOf(kSender, kStranger, {"info@alias.test"}), "alias.test"},
      {"by a relay domain's address", ClaimOf(kSender, kStranger, {"info@relay.test"}), "example.test"},
      {"by an address whose name was not kept", ClaimOf(kSender, kStranger, {}), "example.test"},
      {"by a filter in front of us", ClaimOf(kSender, kTrusted, {"info@example.test"}), "example.test"},
      {"sent through us", ClaimOf(kSender, kTrusted, {}), ""},
      {"of a sender of ours", ClaimOf("bob@second.test", kStranger, {"info@example.test"}), ""},
      {"of a sender in another name of ours", ClaimOf("bob@alias.test", kStranger, {"info@example.test"}), ""},
      {"a notice", ClaimOf("", kStranger, {"info@example.test"}), ""},
      {"for a relay domain", ClaimOf(kSender, kStranger, {"info@example.test"}, {"who@relay.test"}), ""},
      {"our own", ClaimOf(kSender, "", {"info@example.test"}), ""},
  };
  for (const auto& row : rows) {
    SCOPED_TRACE(row.label);
    const std::string sender = SenderOf(&forwarding, row.claim);
    if (*row.domain == '\0') {
      EXPECT_EQ(sender, row.claim.envelope.sender);
      continue;
    }
    EXPECT_THAT(sender, StartsWith("SRS0="));
    EXPECT_THAT(sender, EndsWith(std::string("=outside.test=ann@") + row.domain));
    EXPECT_EQ(Return(forwarding, sender), kSender);
  }
  EXPECT_EQ(rewritten_.value(), 5u);
}

TEST_F(ForwardingTest, OurAddressBecomesTheAuthorOfMailThatWouldFailDmarc) {
  Forwarding forwarding = Make();
  queue::Claim claim =
      ClaimOf(kSender, kStranger, {"ceo@example.test"}, {"aliased@far.test", "redirected@far.test", "who@relay.test"});
  claim.envelope.fields =
      "Authentication-Results: mx.test; dmarc=pass header.from=outside.test policy.dmarc=reject\r\n";
  claim.envelope.redirectors = {"bob@example.test"};
  claim.envelope.recipients[0].sent_to = "info@second.test";
  claim.envelope.recipients[0].original = "rfc822;ceo@example.test";
  const auto authors = [&] {
    std::vector<std::string> found;
    for (const Departure& departure : node_.Run(forwarding.DeparturesOf(&claim))) found.push_back(departure.author);
    return found;
  };
  EXPECT_THAT(authors(), ElementsAre("info@second.test", "bob@example.test", ""));
  EXPECT_THAT(node_.Run(forwarding.DeparturesOf(&claim)).front().sender, EndsWith("@second.test"));
  claim.cls = mail::Class::kSuspect;
  EXPECT_THAT(authors(), ::testing::Each(""));
}

// SPF would pass at the next server, for the very domain that is forged.
TEST_F(ForwardingTest, MailThatIsForgedInOurNameLeavesWithNoSenderOfOurs) {
  Forwarding forwarding = Make();
  const struct {
    const char* sender;
    const char* found;
    const char* leaves_as;  // A pattern.
  } rows[] = {
      {kSender, "fail header.from=example.test", kSender},
      {kSender, "fail header.from=staff.example.test", kSender},
      {"ceo@example.test", "fail header.from=example.test", "^$"},
      {"ceo@example.test", "pass header.from=example.test", "ceo@example.test"},
      {kSender, "pass header.from=example.test", "SRS0=.*"},
      {kSender, "none header.from=example.test", "SRS0=.*"},
      {kSender, "fail header.from=outside.test", "SRS0=.*"},
  };
  for (const auto& row : rows) {
    queue::Claim claim = ClaimOf(row.sender, kStranger, {"info@example.test"});
    claim.envelope.fields = std::string("Authentication-Results: mx.example.test; dmarc=") + row.found + "\r\n";
    EXPECT_THAT(SenderOf(&forwarding, claim), ::testing::MatchesRegex(row.leaves_as)) << row.found;
  }
}

TEST_F(ForwardingTest, AUserMaySendAsWhomItIsAllowedTo) {
  Forwarding forwarding = Make();
  queue::Claim claim = ClaimOf(kSender, kStranger, {"info@example.test"});
  claim.envelope.auth_account = "alice@example.test";
  EXPECT_EQ(SenderOf(&forwarding, claim), kSender);
}

TEST_F(ForwardingTest, RecipientsOfOneServerLeaveApartWhenOnlySomeAreForwarded) {
  Forwarding forwarding = Make();
  const queue::Claim claim =
      ClaimOf(kSender, kStranger, {"info@example.test"}, {"a@far.test", "b@relay.test", "c@far.test"});
  const std::vector<Departure> departures = node_.Run(forwarding.DeparturesOf(&claim));
  ASSERT_THAT(departures, SizeIs(2));
  EXPECT_THAT(departures[0].recipients, ElementsAre(0, 2));
  EXPECT_THAT(departures[0].sender, StartsWith("SRS0="));
  EXPECT_THAT(departures[1].recipients, ElementsAre(1));
  EXPECT_EQ(departures[1].sender, kSender);
}

// A server that puts off unknown senders would else begin anew each day.
TEST_F(ForwardingTest, TheSenderIsTheSameInEachAttempt) {
  Forwarding forwarding = Make();
  const queue::Claim claim = ClaimOf(kSender, kStranger, {"info@example.test"});
  const std::string first = SenderOf(&forwarding, claim);
  node_.clock().Advance(std::chrono::hours(50));
  EXPECT_EQ(SenderOf(&forwarding, claim), first);
}

TEST_F(ForwardingTest, MailThatWasForwardedBeforeIsTakenBackByTheFirstForwarder) {
  Forwarding forwarding = Make();
  const std::string before = "SRS0=abcd=5q=outside.test=ann@first.test";
  const std::string sender = SenderOf(&forwarding, ClaimOf(before, kStranger, {"info@example.test"}));
  EXPECT_THAT(sender, StartsWith("SRS1="));
  EXPECT_EQ(Return(forwarding, sender), before);
}

TEST_F(ForwardingTest, ForgedAndOldSendersAreUnknown) {
  Forwarding forwarding = Make();
  const std::string sender = SenderOf(&forwarding, ClaimOf(kSender, kStranger, {"info@example.test"}));
  std::string forged = sender;
  forged.replace(forged.find("=ann@"), 5, "=bob@");
  EXPECT_EQ(Return(forwarding, forged), "no");
  EXPECT_EQ(Return(forwarding, "alice@example.test"), "");
  EXPECT_EQ(Return(forwarding, "SRS0=abcd=5q=outside.test=ann@relay.test"), "") << "that server's own";
  EXPECT_EQ(Return(forwarding, "SRS0=abcd=5q=outside.test=ann@far.test"), "");
  node_.clock().Advance(std::chrono::hours(30 * 24));
  EXPECT_EQ(Return(forwarding, sender), "no");
  EXPECT_EQ(refused_.value(), 2u);
}

TEST_F(ForwardingTest, AJumpOfTheClockRefusesNoBounce) {
  Forwarding forwarding = Make();
  const std::string sender = SenderOf(&forwarding, ClaimOf(kSender, kStranger, {"info@example.test"}));
  for (const int days : {100, -200}) {
    node_.clock().JumpWall(std::chrono::days(days));
    EXPECT_EQ(Return(forwarding, sender), kSender) << days;
  }
}

TEST_F(ForwardingTest, TheSecretOutlivesTheNode) {
  std::string sender;
  {
    Forwarding forwarding = Make();
    node_.Do(forwarding.Load());
    sender = SenderOf(&forwarding, ClaimOf(kSender, kStranger, {"info@example.test"}));
  }
  Forwarding forwarding = Make();
  EXPECT_EQ(Return(forwarding, sender), "") << "nothing is known yet";
  node_.Do(forwarding.Load());
  EXPECT_EQ(Return(forwarding, sender), kSender);
}

TEST_F(ForwardingTest, SendersStayWhenItIsSwitchedOff) {
  Forwarding forwarding = Make();
  const queue::Claim claim = ClaimOf(kSender, kStranger, {"info@example.test"});
  const std::string sender = SenderOf(&forwarding, claim);
  EXPECT_EQ(forwarding.SealingDomain(claim), "example.test");
  forwarding.SetSettings({.rewrites_sender = false, .seals = false});
  EXPECT_EQ(SenderOf(&forwarding, claim), kSender);
  EXPECT_EQ(forwarding.SealingDomain(claim), "");
  EXPECT_EQ(Return(forwarding, sender), kSender) << "notices for earlier mail still come";
}

TEST(ForwardingSecrets, AreReadAsTheyWereWritten) {
  const std::vector<std::string> secrets = {std::string(32, 'a'), std::string(40, '\0')};
  EXPECT_EQ(*DecodeSecrets(EncodeSecrets(secrets)), secrets);
  EXPECT_EQ(DecodeSecrets("Posthorn forwarding secrets, version 2\nx\n").error().code(), base::Errc::kUnsupported);
  for (const std::string wrong : {"", "x", "Posthorn forwarding secrets, version 1\n"}) {
    EXPECT_EQ(DecodeSecrets(wrong).error().code(), base::Errc::kCorrupt) << wrong;
  }
  std::string cut = EncodeSecrets(secrets);
  cut.pop_back();
  EXPECT_EQ(DecodeSecrets(cut).error().code(), base::Errc::kCorrupt);
}

}  // namespace
}  // namespace deliver
