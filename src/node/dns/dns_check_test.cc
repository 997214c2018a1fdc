#include "node/dns/dns_check.h"

#include <functional>
#include <span>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/hex.h"
#include "filter/sender/keys/key_signing.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"
#include "net/self_signed.h"
#include "net/tlsa_record.h"
#include "routing/testing.h"

namespace node {
namespace {

using net::DnsType;
using testing::HasSubstr;
using Purpose = DnsRecord::Purpose;
using State = DnsFinding::State;

template <class Record>
struct Zone {
  std::vector<Record> records;
  State state;
  std::string advice{};  // A part of it; empty: there is none.
};

async::Task<base::Result<std::string>> ServedPolicy(const std::string* text, std::string) {
  if (text->empty()) co_return base::Error(base::Errc::kClosed, "connection refused");
  co_return *text;
}

class DnsCheckTest : public testing::Test {
 protected:
  DnsCheckTest() {
    config_.hostname = "mx.a.test";
    config_.domains = {"a.test"};
    dns_.AddIp("mx.a.test", "192.0.2.1");
    dns_.AddIp("mail.a.test", "192.0.2.1");
    dns_.AddIp("mx.old.test", "198.51.100.1");
  }

  DnsFinding Check(const DnsRecord& needed, const net::DnsTable& dns) {
    net::ScriptedResolver resolver(context_.get_executor(), &dns);
    return async::RunTask(context_, CheckDnsRecord(&resolver, &server_, needed, dns.Find(needed.name, needed.type)));
  }

  template <class Record, class Encode>
  void Expect(const DnsRecord& needed, Encode encode, const std::vector<Zone<Record>>& zones) {
    for (const Zone<Record>& zone : zones) {
      net::DnsTable dns = dns_;
      for (const Record& record : zone.records) dns.Add(needed.name, needed.type, encode(record));
      const DnsFinding finding = Check(needed, dns);
      SCOPED_TRACE(finding.found);
      EXPECT_EQ(finding.state, zone.state);
      EXPECT_THAT(finding.advice, HasSubstr(zone.advice));
      EXPECT_EQ(finding.advice.empty(), zone.advice.empty()) << finding.advice;
    }
  }
  void ExpectSpf(const std::vector<Zone<std::string>>& zones) {
    Expect({Purpose::kSpf, "a.test", DnsType::kTxt, "v=spf1 mx -all"}, net::EncodeTxt, zones);
  }
  void ExpectMx(const std::vector<Zone<net::MxRecord>>& zones) {
    Expect({Purpose::kMx, "a.test", DnsType::kMx, "10 mx.a.test."}, net::EncodeMx, zones);
  }

  asio::io_context context_;
  net::DnsTable dns_;
  NodeConfig config_;
  CheckedServer server_{.config = &config_, .addresses = {"192.0.2.1"}};
};

TEST_F(DnsCheckTest, EvaluatesSpfAsAReceiverDoes) {
  dns_.AddMx("a.test", 10, "mx.a.test");
  dns_.Add("hoster.test", DnsType::kTxt, net::EncodeTxt("v=spf1 ip4:192.0.2.0/24 -all"));
  dns_.Fail("down.test", DnsType::kTxt);
  ExpectSpf({{{"site=1", "v=SPF1 MX ~all"}, State::kOk},
             {{"v=spf1 ip4:192.0.2.1 -all"}, State::kOk},
             {{"v=spf1 a:mx.a.test ~all"}, State::kOk},
             {{"v=spf1 include:hoster.test -all"}, State::kOk},
             {{"v=spf1 mx include:gone.test -all"}, State::kOk, "other senders get permerror"},
             {{"v=spf1 +all"}, State::kOk, "anybody"},
             {{"v=spf10 mx"}, State::kMissing, "add \"v=spf1 mx -all\""},
             {{"v=spf1 include:gone.test mx -all"}, State::kOther, "gone.test, which is included, has no record"},
             {{"v=spf1 mx ip:192.0.2.9 -all"}, State::kOther, "permerror"},
             {{"v=spf1 -all mx"}, State::kOther, "add ip4:192.0.2.1"},
             {{"v=spf1 a:mx.old.test ~all"}, State::kOther, "softfail"},
             {{"v=spf1 mx", "v=spf1 a"}, State::kOther, "several records"},
             {{"v=spf1 include:down.test mx -all"}, State::kUnknown}});
}

TEST_F(DnsCheckTest, WantsSpfToPassForEachAddress) {
  server_.addresses.emplace_back("2001:db8::1");
  ExpectSpf({{{"v=spf1 ip4:192.0.2.1 -all"}, State::kOther, "add ip6:2001:db8::1"}});
}

TEST_F(DnsCheckTest, OnlyValidatesSpfWhereASmarthostSends) {
  config_.routes = {"* smtp:relay.test:587"};
  ExpectSpf({{{"v=spf1 ip4:203.0.113.0/24 -all"}, State::kUnknown, "smtp:relay.test:587"},
             {{"v=spf1 include:gone.test -all"}, State::kOther, "permerror"}});
}

TEST_F(DnsCheckTest, EvaluatesDmarcAsAReceiverDoes) {
  dns_.Add("a.test._report._dmarc.agreed.test", DnsType::kTxt, net::EncodeTxt("v=DMARC1"));
  Expect<std::string>({Purpose::kDmarc, "_dmarc.a.test", DnsType::kTxt, "v=DMARC1; p=none"}, net::EncodeTxt,
                      {{{"v=DMARC1; p=reject; rua=mailto:r@a.test", "site=1"}, State::kOk},
                       {{"v=DMARC1; p=none; rua=mailto:r@agreed.test"}, State::kOk},
                       {{"v=DMARC1; p=none; rua=mailto:r@other.test"}, State::kOk, "gets no reports"},
                       {{"site=1"}, State::kMissing, "add \"v=DMARC1; p=none\""},
                       {{"v=DMARC1; p=none", "v=DMARC1; p=reject"}, State::kOther, "keep only one"},
                       {{"v=DMARC1 p=reject"}, State::kOther, "receivers ignore it"},
                       {{"v=DMARC1; p=rejekt; rua=mailto:r@a.test"}, State::kOther, "no policy"},
                       {{"v=DMARC1; p=reject; sp=all"}, State::kOther, "no policy"},
                       {{"v=DMARC1; policy=reject"}, State::kOther, "no policy"}});
}

TEST_F(DnsCheckTest, LetsASubdomainInheritDmarc) {
  dns_.Add("_dmarc.a.test", DnsType::kTxt, net::EncodeTxt("v=DMARC1; p=reject; sp=quarantine"));
  const DnsFinding finding = Check({Purpose::kDmarc, "_dmarc.sub.a.test", DnsType::kTxt, "v=DMARC1; p=none"}, dns_);
  EXPECT_EQ(finding.state, State::kOk);
  EXPECT_EQ(finding.found, "the policy of a.test applies: quarantine");
  EXPECT_EQ(finding.dmarc.value_or(AppliedDmarc()).policy, filter::sender::Dmarc::Policy::kQuarantine);
}

TEST_F(DnsCheckTest, TakesADmarcPolicyInTestModeForTheMilderOne) {
  dns_.Add("_dmarc.a.test", DnsType::kTxt, net::EncodeTxt("v=DMARC1; p=reject; t=y"));
  const DnsFinding finding = Check({Purpose::kDmarc, "_dmarc.a.test", DnsType::kTxt, "v=DMARC1; p=none"}, dns_);
  const AppliedDmarc applied = finding.dmarc.value_or(AppliedDmarc());
  EXPECT_EQ(applied.policy, filter::sender::Dmarc::Policy::kQuarantine);
  EXPECT_EQ(applied.record, "v=DMARC1; p=reject; t=y");
}

TEST_F(DnsCheckTest, WantsOurDkimKeyAndNoOtherRecord) {
  const std::string key = filter::sender::SigningKey::Make(filter::sender::KeyType::kEd25519).RecordText();
  Expect<std::string>({Purpose::kDkim, "s._domainkey.a.test", DnsType::kTxt, key}, net::EncodeTxt,
                      {{{key + "; s=email"}, State::kOk},
                       {{}, State::kMissing, "dkim check"},
                       {{key.substr(0, 40)}, State::kOther, "dkim check"},
                       {{key, key.substr(0, 40)}, State::kOther, "keep only one"}});
}

TEST_F(DnsCheckTest, WantsSendersToTryThisServerFirst) {
  ExpectMx({{{{5, "mx.a.test"}}, State::kOk},
            {{{10, "mail.a.test"}}, State::kOk},
            {{{20, "mx.old.test"}, {10, "mx.a.test"}}, State::kOk, "while this server is down"},
            {{}, State::kMissing, "add 10 mx.a.test."},
            {{{10, "mx.old.test"}}, State::kOther, "mail goes there"},
            {{{10, "mx.a.test"}, {5, "mx.old.test"}}, State::kOther, "mx.old.test gets all the mail"},
            {{{10, "mx.a.test"}, {10, "mx.old.test"}}, State::kOther, "a part of the mail"},
            {{{0, ""}, {10, "mx.a.test"}}, State::kOther, "null MX"}});
}

TEST_F(DnsCheckTest, LetsThisServerBeTheBackupMxOfARelayDomain) {
  config_.relay_domains = std::exchange(config_.domains, {});
  ExpectMx({{{{10, "mx.a.test"}, {5, "mx.old.test"}}, State::kOk}});
}

TEST_F(DnsCheckTest, LetsTheNodesOfAClusterShareTheMail) {
  server_.cluster_hosts = {"mx.a.test", "MX2.a.test"};
  ExpectMx({{{{10, "mx2.a.test"}, {10, "mx.a.test"}}, State::kOk}});
}

TEST_F(DnsCheckTest, DoesNotCallAnMxWrongThatMayBeARelayInFront) {
  config_.filter_relays_in_front = {"10.0.0.1"};
  ExpectMx({{{{10, "mx.old.test"}}, State::kUnknown, "inbound gateway"}});
}

TEST_F(DnsCheckTest, VerifiesTheCertificateAgainstTlsaRecords) {
  const routing::TableFolder folder;
  config_.tls_certificate = net::MakeSelfSigned(folder.Path("."), "mx.a.test").value().certificate;
  const DnsRecord needed = DaneRecord(config_);
  const net::TlsaRecord stale{.usage = 3, .selector = 1, .matching = 1, .data = std::string(32, 'x')};
  net::TlsaRecord current = stale;
  ASSERT_TRUE(base::FromHex(needed.value.substr(6), std::as_writable_bytes(std::span(current.data))));
  net::TlsaRecord for_the_web = current;
  for_the_web.usage = 1;
  Expect<net::TlsaRecord>(needed, net::EncodeTlsa,
                          {{{current}, State::kOk},
                           {{stale, current}, State::kOk},
                           {{}, State::kMissing},
                           {{stale}, State::kOther, "deliver no mail: publish _25._tcp.mx.a.test. TLSA 3 1 1"},
                           {{for_the_web}, State::kOther, "no TLSA record is usable"}});
  config_.dns_validate = true;
  Expect<net::TlsaRecord>(needed, net::EncodeTlsa, {{{current}, State::kOk, "DNSSEC"}});
  config_.tls_certificate += ".gone";
  Expect<net::TlsaRecord>(needed, net::EncodeTlsa, {{{current}, State::kUnknown}});
}

TEST_F(DnsCheckTest, FindsAPublicNameByItsAliasOrByItsAddresses) {
  const auto check = [this](const std::string& name) {
    return Check({Purpose::kPublicName, name, DnsType::kCname, "mx.a.test."}, dns_).state;
  };
  EXPECT_EQ(check("mail.a.test"), State::kOk);
  EXPECT_EQ(check("autoconfig.a.test"), State::kMissing);
  EXPECT_EQ(check("mx.old.test"), State::kUnknown);
}

class StsCheckTest : public DnsCheckTest {
 protected:
  StsCheckTest() {
    config_.public_listen_tls = {"[::]:443"};
    config_.tls_certificate = net::MakeSelfSigned(folder_.Path("."), "mx.a.test").value().certificate;
    server_.fetch_sts_policy = std::bind_front(ServedPolicy, &served_);
    dns_.AddMx("a.test", 10, "mx.a.test");
    Serve("enforce");
  }

  void Serve(const std::string& mode) {
    config_.mta_sts_mode = mode;
    served_ = "version: STSv1\nmode: " + mode + "\nmx: mx.a.test\nmax_age: 604800\n";
  }
  DnsRecord Needed() const { return PublicDnsRecords(config_).back(); }
  void ExpectPublished(State state, const std::string& advice) {
    Expect<std::string>(Needed(), net::EncodeTxt, {{{Needed().value}, state, advice}});
  }

  const routing::TableFolder folder_;
  std::string served_;  // Empty: the policy host cannot be reached.
};

TEST_F(StsCheckTest, WantsOneRecordWithTheIdOfThePolicy) {
  Expect<std::string>(Needed(), net::EncodeTxt,
                      {{{Needed().value}, State::kOk},
                       {{}, State::kMissing, Needed().value},
                       {{"v=spf1 -all"}, State::kMissing, Needed().value},
                       {{"v=STSv1; id=1"}, State::kOther, "cached policy"},
                       {{"v=STSv1"}, State::kOther, "senders ignore it"},
                       {{Needed().value, "v=STSv1; id=1"}, State::kOther, "exactly one"}});
}

TEST_F(StsCheckTest, ReportsAnMxThatThePolicyLeavesOut) {
  dns_.AddMx("a.test", 20, "mx2.a.test");
  ExpectPublished(State::kOther,
                  "senders refuse to deliver: the policy allows mx.a.test, but not the MX host mx2.a.test");
  Serve("testing");
  ExpectPublished(State::kOk, "before you enforce it");
  Serve("none");
  ExpectPublished(State::kOk, "");
}

TEST_F(StsCheckTest, ReportsAnMxThatOurCertificateDoesNotCover) {
  config_.tls_certificate.clear();
  ExpectPublished(State::kOther, "no certificate from a public authority for the MX host mx.a.test");
}

TEST_F(StsCheckTest, ReportsThePolicyOfAnEarlierProviderAlsoIfWeServeNone) {
  served_ = "version: STSv1\nmode: enforce\nmx: *.old.test\nmax_age: 86400\n";
  for (const char* mode : {"testing", "off"}) {
    config_.mta_sts_mode = mode;
    Expect<std::string>(Needed(), net::EncodeTxt, {{{"v=STSv1; id=7"}, State::kOther, "allows *.old.test, but not"}});
  }
}

TEST_F(StsCheckTest, JudgesTheConfiguredPolicyIfNoneCanBeFetched) {
  served_.clear();
  ExpectPublished(State::kUnknown, "connection refused");
  config_.mta_sts_mx = {"typo.a.test"};
  ExpectPublished(State::kOther, "senders refuse to deliver");
}

}  // namespace
}  // namespace node
