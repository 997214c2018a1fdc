// Keys over their lives: made, published, in use, replaced; over restarts of the node.
#include "deliver/signing/key_ring.h"

#include <set>

#include <gtest/gtest.h>

#include "deliver/signing/key_ring_testing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"
#include "store/testing.h"

namespace deliver {
namespace {

using filter::sender::KeyType;
using State = RecordLook::State;

class KeyRingTest : public testing::Test {
 protected:
  KeyRingTest() { Load(); }

  // A ring of this node, as a start makes it.
  void Load() {
    ring_ = std::make_unique<KeyRing>(
        KeyRing::World{.store = &node_.store(), .clock = &node_.clock(), .worker = &worker_, .fresh_resolver = [this] {
                         return Resolver();
                       }});
    node_.Do(ring_->Load());
  }
  void Restart() {
    ring_.reset();
    node_.Restart(store::TestIndex::kDeleted);
    Load();
  }
  async::Task<base::Result<std::shared_ptr<net::Resolver>>> Resolver() {
    co_return std::make_shared<net::ScriptedResolver>(node_.executor(), &dns_);
  }
  KeyReport Add(NewKey wanted) { return *node_.Do(AddKey(ring_.get(), std::move(wanted))); }
  void Publish(const KeyReport& report) {
    dns_.Add(report.key.RecordName(), net::DnsType::kTxt, net::EncodeTxt(report.key.key.RecordText()));
  }
  std::vector<KeyReport> Check() { return node_.Do(ring_->Check("")); }
  // The selectors that sign mail from this domain.
  std::vector<std::string> SignersOf(std::string_view domain) {
    std::vector<std::string> selectors;
    for (const KeyRing::Signer& signer : ring_->SignersOf(domain)) selectors.push_back(signer->selector());
    return selectors;
  }

  store::TestNode node_;
  async::WorkerPool worker_{{.name = "keys"}};
  net::DnsTable dns_;
  std::unique_ptr<KeyRing> ring_;
};

using Selectors = std::vector<std::string>;

TEST_F(KeyRingTest, AFirstKeyIsProvisionalUntilItSigns) {
  node_.Do(ring_->AddFirstKey("example.org"));
  node_.Do(ring_->AddFirstKey("example.org"));
  const KeyReport first = ring_->ProvisionalKeyOf("example.org").value();
  EXPECT_EQ(SignersOf("example.org"), Selectors());
  EXPECT_EQ(node_.Do(ring_->SignNow(first.key)).state, KeyState::kSigning);
  EXPECT_FALSE(ring_->ProvisionalKeyOf("example.org"));
  node_.Do(ring_->AddFirstKey("news.example.org"));
  EXPECT_TRUE(ring_->List("news.example.org").empty()) << "the domain above signs";
}

TEST_F(KeyRingTest, AKeyThatAnOperatorHasAddedIsNeverProvisional) {
  node_.Do(ring_->AddFirstKey("example.org"));
  Add({.domain = "example.net"});
  Restart();
  const KeyReport first = ring_->ProvisionalKeyOf("example.org").value();
  EXPECT_FALSE(ring_->ProvisionalKeyOf("example.net"));
  const auto alike = node_.Run(AddKey(ring_.get(), {.domain = "example.com", .selector = first.key.selector}));
  ASSERT_FALSE(alike.has_value());
  EXPECT_EQ(alike.error().code(), base::Errc::kInvalid);
}

TEST_F(KeyRingTest, AKeySignsFromTheMomentThatTheDnsHasItsRecord) {
  EXPECT_TRUE(ring_->is_empty());
  const KeyReport made = Add({.domain = "example.org"});
  EXPECT_EQ(made.state, KeyState::kWaiting);
  EXPECT_EQ(made.key.selector, "ph20270115");  // The simulated clock's day.
  EXPECT_EQ(SignersOf("example.org"), Selectors());
  EXPECT_EQ(Check().at(0).look.state, State::kMissing);
  EXPECT_EQ(SignersOf("example.org"), Selectors());
  Publish(made);
  EXPECT_EQ(Check().at(0).state, KeyState::kSigning);
  EXPECT_EQ(SignersOf("example.org"), Selectors{"ph20270115"});
  EXPECT_EQ(SignersOf("news.example.org"), Selectors{"ph20270115"}) << "DMARC takes a domain above for the same";
  EXPECT_EQ(SignersOf("org"), Selectors());
  EXPECT_EQ(SignersOf("notexample.org"), Selectors());
  Restart();
  EXPECT_EQ(SignersOf("example.org"), Selectors{"ph20270115"});
}

TEST_F(KeyRingTest, ItsJobLooksForAWaitingKeyAtOnceAndForTheOthersDaily) {
  const service::Job job = ring_->Jobs().at(0);
  Add({.domain = "example.net", .signs_now = true});
  node_.Do(job.run());
  EXPECT_EQ(ring_->List("example.net").at(0).look.state, State::kNotAsked);
  node_.clock().Advance(KeyRing::kLookAgainEvery);
  node_.Do(job.run());
  EXPECT_EQ(ring_->List("example.net").at(0).look.state, State::kMissing);
  const KeyReport made = Add({.domain = "example.org"});
  Publish(made);
  node_.Do(job.run());
  EXPECT_EQ(SignersOf("example.org"), Selectors{made.key.selector});
}

TEST_F(KeyRingTest, ARingThatLoadsAgainHasWhatAnotherOneHasChanged) {
  KeyRing other({.store = &node_.store(), .clock = &node_.clock(), .worker = &worker_, .fresh_resolver = {}});
  const KeyReport made = Add({.domain = "example.org"});
  node_.Do(other.Load());
  EXPECT_TRUE(other.SignersOf("example.org").empty());
  Publish(made);
  Check();
  node_.Do(other.Load());
  ASSERT_EQ(other.SignersOf("example.org").size(), 1U);
  const KeyRing::Signer signer = other.SignersOf("example.org").front();
  node_.Do(other.Load());
  EXPECT_EQ(other.SignersOf("example.org").front(), signer) << "what is the same is not read again";
  node_.Do(node_.store().RemoveSiteValue("dkim/example.org/" + made.key.selector));
  node_.Do(other.Load());
  EXPECT_TRUE(other.is_empty());
}

TEST_F(KeyRingTest, AnotherRecordOrNoAnswerIsNone) {
  Add({.domain = "example.org", .selector = "s1"});
  dns_.Add("s1._domainkey.example.org", net::DnsType::kTxt, net::EncodeTxt("v=DKIM1; p=AAAA"));
  EXPECT_EQ(Check().at(0).look.state, State::kOther);
  dns_.Fail("s1._domainkey.example.org", net::DnsType::kTxt);
  EXPECT_EQ(Check().at(0).look.state, State::kUnknown);
  EXPECT_EQ(SignersOf("example.org"), Selectors());
}

TEST_F(KeyRingTest, DoesNotSignWhileASecondRecordStandsBesideItsOwn) {
  Publish(Add({.domain = "example.org", .selector = "s1"}));
  dns_.Add("s1._domainkey.example.org", net::DnsType::kTxt, net::EncodeTxt("v=DKIM1; p=AAAA"));
  EXPECT_EQ(Check().at(0).look.found, "v=DKIM1; p=AAAA");
  EXPECT_EQ(SignersOf("example.org"), Selectors());
}

TEST_F(KeyRingTest, ADomainWhoseDnsFailsHoldsUpNoOther) {
  Add({.domain = "a.example", .selector = "s1"});
  Publish(Add({.domain = "z.example", .selector = "s1"}));
  dns_.Fail("s1._domainkey.a.example", net::DnsType::kTxt);
  dns_.Fail("example", net::DnsType::kTxt);
  EXPECT_EQ(Check().at(1).look.state, State::kUnknown) << "the network is down";
  dns_.Mend("example", net::DnsType::kTxt);
  EXPECT_EQ(Check().at(0).look.state, State::kUnknown);
  EXPECT_EQ(SignersOf("z.example"), Selectors{"s1"});
}

TEST_F(KeyRingTest, TheNextKeyTakesOverWithoutAGap) {
  const KeyReport first = Add({.domain = "example.org", .selector = "one"});
  Publish(first);
  Check();
  node_.clock().Advance(std::chrono::hours(24 * 90));
  const KeyReport next = Add({.domain = "example.org", .selector = "two"});
  Check();
  EXPECT_EQ(SignersOf("example.org"), Selectors{"one"}) << "until the DNS has the other";
  Publish(next);
  node_.clock().Advance(std::chrono::hours(1));
  const base::WallTime switched = node_.clock().WallNow();
  Check();
  EXPECT_EQ(SignersOf("example.org"), Selectors{"two"});
  const std::vector<KeyReport> keys = ring_->List("example.org");
  ASSERT_EQ(keys.size(), 2u);
  EXPECT_EQ(keys[1].state, KeyState::kOld);
  EXPECT_EQ(keys[1].record_can_go, switched + KeyRing::kRecordKept);
  Restart();
  EXPECT_EQ(SignersOf("example.org"), Selectors{"two"});
  // Its record goes, and with it the key.
  dns_ = {};
  Publish(next);
  Check();
  EXPECT_EQ(ring_->List("").size(), 1u);
  Restart();
  EXPECT_EQ(ring_->List("").size(), 1u);
}

TEST_F(KeyRingTest, AKeyThatSignsGoesOnWithoutItsRecord) {
  Publish(Add({.domain = "example.org", .selector = "s1"}));
  Check();
  dns_ = {};
  EXPECT_EQ(Check().at(0).state, KeyState::kSigning);
  EXPECT_EQ(SignersOf("example.org"), Selectors{"s1"});
}

TEST_F(KeyRingTest, EachTypeHasAKeyOfItsOwn) {
  Add({.domain = "example.org", .selector = "r", .signs_now = true});
  Add({.domain = "example.org", .type = KeyType::kEd25519, .selector = "e", .signs_now = true});
  EXPECT_EQ(SignersOf("example.org").size(), 2u);
  // The older RSA key goes, the other stays.
  node_.clock().Advance(std::chrono::seconds(1));
  Add({.domain = "example.org", .selector = "r2", .signs_now = true});
  const Selectors signers = SignersOf("example.org");
  EXPECT_EQ(std::set<std::string>(signers.begin(), signers.end()), (std::set<std::string>{"e", "r2"}));
}

TEST_F(KeyRingTest, ASelectorIsUsedOnce) {
  const std::string first = Add({.domain = "example.org"}).key.selector;
  EXPECT_EQ(Add({.domain = "example.org"}).key.selector, first + "-2");
  EXPECT_EQ(node_.Run(AddKey(ring_.get(), {.domain = "example.org", .selector = first})).error().code(),
            base::Errc::kExists);
  EXPECT_EQ(node_.Run(AddKey(ring_.get(), {.domain = "example.org", .selector = "no name"})).error().code(),
            base::Errc::kInvalid);
  EXPECT_EQ(node_.Run(AddKey(ring_.get(), {.domain = "example.org", .pem = "no key"})).error().code(),
            base::Errc::kInvalid);
  EXPECT_EQ(ring_->List("").size(), 2u);
}

TEST_F(KeyRingTest, AKeyOfAnotherProgramIsTaken) {
  const auto key = filter::sender::SigningKey::Make(KeyType::kEd25519);
  const KeyReport taken = Add({.domain = "example.org", .selector = "mail", .pem = key.ToPem(), .signs_now = true});
  EXPECT_EQ(taken.key.key.RecordText(), key.RecordText());
  EXPECT_EQ(taken.state, KeyState::kSigning);
}

TEST_F(KeyRingTest, WhatIsRemovedStaysAway) {
  Add({.domain = "example.org", .selector = "s1", .signs_now = true});
  node_.Do(ring_->Remove("example.org", "s1"));
  EXPECT_EQ(node_.Run(ring_->Remove("example.org", "s1")).error().code(), base::Errc::kNotFound);
  EXPECT_EQ(SignersOf("example.org"), Selectors());
  Restart();
  EXPECT_TRUE(ring_->is_empty());
}

}  // namespace
}  // namespace deliver
