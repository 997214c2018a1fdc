// What the courier does when a domain asks for TLS: the whole attempt, with servers that lack it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/remote/remote_testing.h"
#include "deliver/tls_policy/policy_testing.h"
#include "deliver/tls_policy/report_mail.h"
#include "net/dns_rdata_testing.h"
#include "net/tlsa_record.h"

namespace deliver {
namespace {

using queue::Outcome;
using ::testing::SizeIs;
using ::testing::StartsWith;

class RemoteTlsPolicyTest : public ::testing::Test {
 protected:
  RemoteTlsPolicyTest() { bed_.courier.SetTlsPolicies(&policies_); }
  ~RemoteTlsPolicyTest() override { bed_.Run(policies_.Stop()); }

  static RemoteCourierOptions Options() {
    RemoteCourierOptions options;
    options.client.tls_context = net::TlsContext::ForClient();
    return options;
  }

  // A host that the DNS vouches for.
  FakeServer& AddSigned(const std::string& domain, const std::string& ip) {
    FakeServer& server = bed_.AddDomain(domain, ip);
    const std::string records = "_25._tcp.mx." + domain;
    bed_.dns.Add(records, net::kTlsaType,
                 net::EncodeTlsa({.usage = 3, .selector = 1, .matching = 1, .data = std::string(32, 'x')}));
    for (const std::string& name : {domain, "mx." + domain, records}) bed_.dns.SetSecure(name);
    return server;
  }
  queue::RecipientOutcome Send(const std::string& recipient) {
    bed_.Add({recipient});
    return bed_.DeliverNext().front();
  }
  queue::RecipientOutcome SendReport(const std::string& recipient) {
    mail::Envelope envelope = queue::EnvelopeTo({recipient});
    envelope.id = "report";
    envelope.origin = mail::Origin::kTlsReport;
    EXPECT_TRUE(bed_.Run(queue::EnqueueText(bed_.rig.queue.get(), std::move(envelope), "\r\n")).has_value());
    return bed_.DeliverNext().front();
  }

  RemoteBed bed_{{.retry = {.jitter_percent = 0}}, Options()};
  tls_policy::TestCounters counters_;
  tls_policy::Policies policies_{{.executor = bed_.rig.context.get_executor(),
                                  .resolver = &bed_.resolver(),
                                  .clock = &bed_.clock,
                                  .https = {},
                                  .metrics = counters_.metrics()},
                                 {}};
};

TEST_F(RemoteTlsPolicyTest, AServerWithoutTlsNeverGetsMailThatNeedsIt) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  bed_.Add({"x@a.test"});
  for (int attempt = 0; attempt < 4; ++attempt) {
    const auto outcome = bed_.DeliverNext().front();
    EXPECT_EQ(outcome.outcome, Outcome::kRetryLater);
    EXPECT_EQ(outcome.answer, "4.7.5 DANE: mx.a.test[192.0.2.1]:25: the server does not offer STARTTLS");
    bed_.Pass(std::chrono::hours(1));
  }
  EXPECT_THAT(server.mails, SizeIs(0));
  EXPECT_EQ(counters_.dane_failed.value(), 4u);
}

TEST_F(RemoteTlsPolicyTest, AServerWithTlsGetsItAndTheTraceSaysByWhat) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  server.extensions = "250-mx.test\r\n250 STARTTLS";
  const auto outcome = Send("x@a.test");
  EXPECT_EQ(outcome.outcome, Outcome::kDelivered) << outcome.answer;
  EXPECT_EQ(outcome.cipher, "TLSv1.3 MEMORY, DANE");
  EXPECT_EQ(counters_.dane_verified.value(), 1u);
}

TEST_F(RemoteTlsPolicyTest, ConnectionsMadeForOthersDoNotServeADomainThatAsksForMore) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  server.extensions = "250-mx.test\r\n250 STARTTLS";
  bed_.dns.AddMx("plain.test", 10, "mx.a.test");  // Not signed: as before.
  EXPECT_EQ(Send("x@plain.test").outcome, Outcome::kDelivered);
  EXPECT_EQ(Send("x@a.test").cipher, "TLSv1.3 MEMORY, DANE");
  EXPECT_EQ(server.connections, 2);
  EXPECT_EQ(Send("y@a.test").cipher, "TLSv1.3 MEMORY, DANE");
  EXPECT_EQ(server.connections, 2);
}

TEST_F(RemoteTlsPolicyTest, AHostWhoseRecordsAreSuppressedIsPassedOver) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  bed_.dns.Fail("_25._tcp.mx.a.test", net::kTlsaType);
  const auto outcome = Send("x@a.test");
  EXPECT_EQ(outcome.outcome, Outcome::kRetryLater);
  EXPECT_THAT(outcome.answer, StartsWith("4.7.5 DANE: the TLSA records of mx.a.test could not be looked up"));
  EXPECT_EQ(server.connections, 0);
}

TEST_F(RemoteTlsPolicyTest, AServerOfTheConfigurationIsAskedForNothing) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  const NextHop hop = NextHop::Parse("mx:a.test").value();
  bed_.table.SetSettings(hop, {.tls = smtp::ClientTls::kNever});
  EXPECT_EQ(Send("x@a.test").outcome, Outcome::kDelivered);
  EXPECT_THAT(server.mails, SizeIs(1));
}

TEST_F(RemoteTlsPolicyTest, AReportOfWhatIsWrongArrivesAllTheSame) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  EXPECT_EQ(SendReport("tls@a.test").outcome, Outcome::kDelivered);
  EXPECT_THAT(server.mails, SizeIs(1));
  // Nobody else gets that connection.
  EXPECT_EQ(Send("x@a.test").outcome, Outcome::kRetryLater);
  EXPECT_THAT(server.mails, SizeIs(1));
}

TEST_F(RemoteTlsPolicyTest, AReportHandsNoConnectionOfOthersOnToItsDomain) {
  FakeServer& server = AddSigned("a.test", "192.0.2.1");
  bed_.dns.AddMx("plain.test", 10, "mx.a.test");
  EXPECT_EQ(Send("x@plain.test").outcome, Outcome::kDelivered);
  EXPECT_EQ(SendReport("tls@a.test").outcome, Outcome::kDelivered);
  EXPECT_EQ(Send("x@a.test").outcome, Outcome::kRetryLater);
  EXPECT_THAT(server.mails, SizeIs(2));
}

TEST_F(RemoteTlsPolicyTest, RecordsCountThatStandWhereAnAliasLeads) {
  FakeServer& server = AddSigned("hoster.test", "192.0.2.1");
  bed_.dns.AddAlias("a.test", "mx.hoster.test");
  bed_.dns.SetSecure("a.test");
  EXPECT_THAT(Send("x@a.test").answer, StartsWith("4.7.5 DANE: "));
  EXPECT_THAT(server.mails, SizeIs(0));
}

}  // namespace
}  // namespace deliver
