#include "deliver/tls_policy/policies.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/tls_policy/policy_testing.h"
#include "net/dns_rdata_testing.h"
#include "net/tlsa_record.h"

namespace deliver::tls_policy {
namespace {

using Way = Demand::Way;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

const net::TlsaRecord kGood{.usage = 3, .selector = 1, .matching = 1, .data = std::string(32, 'x')};
const net::TlsaRecord kUnusable{.usage = 1, .selector = 1, .matching = 1, .data = std::string(32, 'x')};
constexpr const char* kRecords = "_25._tcp.mx.a.test";

StsAnswer Sts(StsPolicy::Mode mode, const std::string& mx) {
  return {.policy = std::make_shared<const StsPolicy>(
              StsPolicy{.mode = mode, .max_age = std::chrono::seconds(1000), .mx = {mx}}),
          .failure = {}};
}

async::Task<base::Result<bool>> Say(const base::Result<bool>* what) {
  co_return *what;
}

class PoliciesTest : public testing::Test {
 protected:
  ~PoliciesTest() override { bed_.Run(policies_.Stop()); }

  void AddTlsa(const net::TlsaRecord& record) {
    bed_.dns.Add(kRecords, net::kTlsaType, net::EncodeTlsa(record));
    bed_.dns.SetSecure(kRecords);
  }
  Demand DemandOf(StsAnswer sts = {}, bool is_secure = true) {
    host_.is_secure = is_secure;
    return bed_.Run(policies_.DemandOf(host_, std::move(sts)));
  }

  PolicyBed bed_;
  MailHostName host_{.domain = "a.test", .host = "mx.a.test", .ip = "192.0.2.1"};
  Policies policies_{{.executor = bed_.context.get_executor(),
                      .resolver = &bed_.resolver,
                      .clock = &bed_.clock,
                      .https = {.resolver = &bed_.resolver},
                      .metrics = bed_.counters.metrics()},
                     {.reports = true}};
};

TEST_F(PoliciesTest, OfAHostThatIsNotSignedNothingIsAsked) {
  AddTlsa(kGood);
  EXPECT_EQ(DemandOf({}, false).way, Way::kAsBefore);
  EXPECT_THAT(bed_.resolver.asked(), IsEmpty());
}

TEST_F(PoliciesTest, ASignedHostWithoutRecordsIsAsBefore) {
  EXPECT_EQ(DemandOf().way, Way::kAsBefore);
  EXPECT_THAT(bed_.resolver.asked(), ElementsAre("TLSA _25._tcp.mx.a.test"));
  bed_.dns.Add(kRecords, net::kTlsaType, net::EncodeTlsa(kGood));  // Not signed.
  EXPECT_EQ(DemandOf().way, Way::kAsBefore);
}

TEST_F(PoliciesTest, SessionsAreResumedOnlyUnderTheSameRecordsOrForTheSameName) {
  const StsAnswer sts = Sts(StsPolicy::Mode::kEnforce, "*.a.test");
  std::vector<Demand> demands{DemandOf(sts)};
  EXPECT_EQ(DemandOf(sts).tls->session_scope(), demands.back().tls->session_scope());
  AddTlsa(kGood);
  demands.push_back(DemandOf());
  EXPECT_EQ(DemandOf().tls->session_scope(), demands.back().tls->session_scope());
  AddTlsa({.usage = 3, .selector = 1, .matching = 1, .data = std::string(32, 'y')});
  demands.push_back(DemandOf());
  host_.domain = "b.test";
  demands.push_back(DemandOf());
  host_.host = "mx2.a.test";
  demands.push_back(DemandOf(sts));
  std::set<std::string> scopes;
  for (const Demand& demand : demands) {
    ASSERT_NE(demand.tls->sessions(), nullptr);
    scopes.insert(demand.tls->session_scope());
  }
  EXPECT_EQ(scopes.size(), demands.size());
}

// The resolver has validated nothing, and a server on this machine all that the test calls signed.
TEST_F(PoliciesTest, AnotherMayVouchForWhatTheResolverHasNotValidated) {
  std::vector<std::string> asked;
  base::Result<bool> is_signed = true;
  Policies policies({.executor = bed_.context.get_executor(),
                     .resolver = &bed_.resolver,
                     .clock = &bed_.clock,
                     .https = {},
                     .metrics = bed_.counters.metrics(),
                     .vouches =
                         [&](std::string name, net::DnsType) {
                           asked.push_back(std::move(name));
                           return Say(&is_signed);
                         }},
                    {});
  bed_.dns.Add(kRecords, net::kTlsaType, net::EncodeTlsa(kGood));
  EXPECT_EQ(bed_.Run(policies.DemandOf(host_, {})).VerifiedBy(), "DANE");
  EXPECT_THAT(asked, ElementsAre("a.test", "mx.a.test", kRecords));
  is_signed = false;
  EXPECT_EQ(bed_.Run(policies.DemandOf(host_, {})).way, Way::kAsBefore);
  EXPECT_EQ(asked.size(), 4u);
  is_signed = base::Error(base::Errc::kTimeout, "it is silent");
  EXPECT_EQ(bed_.Run(policies.DemandOf(host_, {})).way, Way::kNever);
  bed_.Run(policies.Stop());
}

TEST_F(PoliciesTest, OfAnAliasTheRecordsOfItsTargetComeFirstIfTheWayThereIsSigned) {
  host_.target = "mx.hoster.test";
  AddTlsa(kUnusable);
  EXPECT_EQ(DemandOf().way, Way::kEncrypted);
  bed_.dns.Add("_25._tcp.mx.hoster.test", net::kTlsaType, net::EncodeTlsa(kGood));
  bed_.dns.SetSecure("_25._tcp.mx.hoster.test");
  EXPECT_EQ(DemandOf().way, Way::kVerified);
  bed_.dns.SetSecure("a.test");
  EXPECT_EQ(DemandOf({}, false).way, Way::kAsBefore);
  bed_.dns.SetSecure("mx.a.test");
  EXPECT_EQ(DemandOf({}, false).way, Way::kEncrypted);
}

TEST_F(PoliciesTest, SignedRecordsMakeVerifiedTlsMandatory) {
  AddTlsa(kUnusable);
  const Demand encrypted = DemandOf();
  EXPECT_EQ(encrypted.way, Way::kEncrypted);
  EXPECT_EQ(encrypted.VerifiedBy(), "");
  AddTlsa(kGood);
  const Demand verified = DemandOf();
  EXPECT_EQ(verified.way, Way::kVerified);
  EXPECT_EQ(verified.VerifiedBy(), "DANE");
  EXPECT_NE(verified.tls, nullptr);
  EXPECT_NE(verified.Scope("mx.a.test"), encrypted.Scope("mx.a.test"));
  EXPECT_NE(verified.Scope("mx.a.test"), verified.Scope("mx.b.test"));
}

TEST_F(PoliciesTest, AHostWhoseRecordsCannotBeLookedUpGetsNoMail) {
  bed_.dns.Fail(kRecords, net::kTlsaType);
  const Demand demand = DemandOf(Sts(StsPolicy::Mode::kEnforce, "mx.a.test"));
  EXPECT_EQ(demand.way, Way::kNever);
  EXPECT_THAT(demand.why, HasSubstr("DANE: the TLSA records of mx.a.test could not be looked up"));
}

TEST_F(PoliciesTest, MtaStsCountsWhereDaneDoesNot) {
  const Demand enforced = DemandOf(Sts(StsPolicy::Mode::kEnforce, "*.a.test"));
  EXPECT_EQ(enforced.way, Way::kVerified);
  EXPECT_EQ(enforced.VerifiedBy(), "MTA-STS");
  EXPECT_TRUE(enforced.is_binding);
  EXPECT_FALSE(DemandOf(Sts(StsPolicy::Mode::kTesting, "*.a.test")).is_binding);
  const Demand other = DemandOf(Sts(StsPolicy::Mode::kEnforce, "mail.a.test"));
  EXPECT_EQ(other.way, Way::kNever);
  EXPECT_EQ(other.why, "MTA-STS: the policy of a.test does not name its mail host mx.a.test");
  EXPECT_EQ(DemandOf(Sts(StsPolicy::Mode::kTesting, "mail.a.test")).way, Way::kAsBefore);
  AddTlsa(kGood);
  EXPECT_EQ(DemandOf(Sts(StsPolicy::Mode::kEnforce, "mail.a.test")).VerifiedBy(), "DANE");
}

TEST_F(PoliciesTest, RecordsThatCannotBeUsedTakeNothingFromMtaSts) {
  AddTlsa(kUnusable);
  EXPECT_EQ(DemandOf(Sts(StsPolicy::Mode::kEnforce, "mx.a.test")).VerifiedBy(), "MTA-STS");
  EXPECT_EQ(DemandOf(Sts(StsPolicy::Mode::kEnforce, "mail.a.test")).way, Way::kNever);
  EXPECT_EQ(DemandOf(Sts(StsPolicy::Mode::kTesting, "mx.a.test")).way, Way::kEncrypted);
}

TEST_F(PoliciesTest, WhatIsSwitchedOffAsksNothing) {
  AddTlsa(kGood);
  policies_.SetOptions({.dane = false, .mta_sts = false});
  EXPECT_EQ(DemandOf().way, Way::kAsBefore);
  EXPECT_EQ(bed_.Run(policies_.FindSts("a.test")).policy, nullptr);
  EXPECT_THAT(bed_.resolver.asked(), IsEmpty());
}

TEST_F(PoliciesTest, APolicyThatDefersMailIsFetchedAgain) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  policies_.sts()->Load("a.test 1 " + std::to_string(base::MicrosOf(bed_.clock.WallNow())) + "\n" +
                        Sts(StsPolicy::Mode::kEnforce, "mx.old.test").policy->ToString());
  bed_.clock.Advance(std::chrono::minutes(1));
  const Demand demand = DemandOf(bed_.Run(policies_.FindSts("a.test")));
  ASSERT_EQ(demand.way, Way::kNever);
  EXPECT_EQ(bed_.counters.unfetched.value(), 0u);
  policies_.Note(host_, demand, TlsEnd::kFailed);
  bed_.Run(policies_.FindSts("a.test"));
  EXPECT_EQ(bed_.counters.unfetched.value(), 1u) << "a fetch was tried; this world has no web server";
}

TEST_F(PoliciesTest, ConnectionsAreCountedAndReported) {
  AddTlsa(kGood);
  const Demand dane = DemandOf();
  policies_.Note(host_, dane, TlsEnd::kSecured);
  policies_.Note(host_, dane, TlsEnd::kFailed);
  policies_.Note(host_, {}, TlsEnd::kPlain);
  EXPECT_EQ(bed_.counters.dane_verified.value(), 1u);
  EXPECT_EQ(bed_.counters.dane_failed.value(), 1u);
  const auto reports = policies_.reports()->Take({.organization = "us.test", .contact = "a@us.test"}, {}, {});
  ASSERT_EQ(reports.size(), 1u);
  EXPECT_THAT(reports[0].json, HasSubstr(R"("policy-type":"tlsa")"));
  // The server did not even begin a handshake.
  EXPECT_THAT(reports[0].json, HasSubstr(R"("result-type":"starttls-not-supported")"));
  EXPECT_THAT(reports[0].json, HasSubstr(R"("policy-type":"no-policy-found")"));
}

}  // namespace
}  // namespace deliver::tls_policy
