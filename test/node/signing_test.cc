// Mail of our own on its way out: signed with a key that lies in the volume, found right by whoever verifies it, and
// after each way of ending the node again.
#include <thread>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "deliver/signing/key_ring_testing.h"
#include "filter/sender/dkim/signature_testing.h"
#include "net/dns_rdata_testing.h"
#include "net/dns_server_testing.h"
#include "node/client.h"
#include "node/mail_taker.h"
#include "node/node_rig.h"
#include "queue/testing.h"

namespace node {
namespace {

class LateClock final : public base::Clock {
 public:
  base::SteadyTime SteadyNow() const override { return base::SystemClock().SteadyNow(); }
  base::WallTime WallNow() const override { return base::SystemClock().WallNow() - late_by; }
  std::chrono::days late_by{0};  // Changed while no node runs.
};

class NodeSigning : public testing::Test {
 protected:
  void Start(mffs::SimImage image) {
    rig_ = std::make_unique<NodeRig>(RigOptions{.image = std::move(image),
                                                .folder = folder_.path(),
                                                .dns_servers = {dns_server_.address()},
                                                .routes = {taker_.route()},
                                                .tls_reports = true,
                                                .clock = &clock_});
    ASSERT_EQ(rig_->start_error(), "");
  }
  void Restart(std::chrono::days late_by = {}) {
    Wreck wreck = rig_->TakeWreck(1, IndexFate::kKept);
    rig_.reset();
    clock_.late_by = late_by;
    Start(std::move(wreck.image));
  }
  void AddKey() {
    const auto key =
        rig_->Run(deliver::AddKey(rig_->parts().signing_keys.get(), {.domain = "example.test", .signs_now = true}));
    ASSERT_TRUE(key) << key.error().message();
    signatures_.AddRecord((*key)->key.selector, "example.test", (*key)->key.key.RecordText());
  }
  void TearDown() override {
    rig_.reset();
    dns_context_.stop();
  }
  void SetUp() override {
    dns_.Add("_smtp._tls.far.test", net::DnsType::kTxt, net::EncodeTxt("v=TLSRPTv1; rua=mailto:tls@far.test"));
    dns_thread_ = std::jthread([this] { dns_context_.run(); });
    Start(FormattedImage(48u << 20));
    rig_->AddAccount("alice@example.test");
  }
  // As alice, to somebody elsewhere.
  void Send(std::string_view text) {
    Client smtp(rig_->port("smtp"));
    ASSERT_TRUE(BeginSmtp(&smtp));
    ASSERT_EQ(AskSmtp(&smtp, "AUTH PLAIN AGFsaWNlQGV4YW1wbGUudGVzdABwb3N0aG9ybg==").substr(0, 3), "235");
    ASSERT_EQ(SendMail(&smtp, {"carol@far.test"}, text, "alice@example.test").substr(0, 3), "250");
  }
  std::vector<filter::sender::DkimResult> Verify(const std::string& mail) {
    signatures_.now = base::SystemClock().WallNow();
    return signatures_.Verify(mail).dkim;
  }
  void ExpectSigned(std::string_view text, const char* when) {
    SCOPED_TRACE(when);
    Send(text);
    ExpectSignedAndWith("Subject: ");
  }
  void ExpectSignedAndWith(std::string_view words) {
    const std::string mail = taker_.Next();
    EXPECT_TRUE(mail.contains(words)) << mail.substr(0, 2000);
    const auto results = Verify(mail);
    ASSERT_EQ(results.size(), 1u) << mail.substr(0, 2000);
    EXPECT_EQ(results[0].state, filter::sender::DkimResult::State::kPass) << results[0].detail;
    EXPECT_EQ(results[0].domain, "example.test");
  }

  Folder folder_;
  MailTaker taker_;
  LateClock clock_;
  asio::io_context dns_context_{1};
  net::DnsTable dns_;
  net::DnsTestServer dns_server_{&dns_context_, &dns_};
  std::jthread dns_thread_;
  filter::sender::SignatureRig signatures_;
  std::unique_ptr<NodeRig> rig_;
};

TEST_F(NodeSigning, ArrivesAndVerifiesAlsoAfterRestartsAndAPowerCut) {
  const std::string text = "From: alice@example.test\r\nSubject: signed\r\n\r\nhello\r\n.dot\r\n\r\n";
  Send(text);
  EXPECT_TRUE(Verify(taker_.Next()).empty()) << "there is no key yet";
  AddKey();
  ExpectSigned(text, "at once");
  // What is converted on its way is signed as it leaves; in parts, it is read from the disk.
  std::string long_lines = "From: alice@example.test\r\nSubject: long\r\n\r\n";
  while (long_lines.size() < 400'000)
    long_lines += std::string(3000, 'x') +
                  " gr\xc3\xbc\xc3\x9f"
                  "e\r\n";
  ExpectSigned(long_lines, "converted");
  Restart();
  ExpectSigned(text, "after a restart");
  rig_->OnShard([this] { rig_->device().CutPowerNow(); });
  Wreck wreck = rig_->TakeWreck(7, IndexFate::kDeleted, Unflushed::kLost);
  rig_.reset();
  Start(std::move(wreck.image));
  // Right after a crash an equal mail would count as one that was sent again.
  ExpectSigned("X-Mail: another\r\n" + text, "after a power cut, without the index");
}

TEST_F(NodeSigning, ANoticeIsSigned) {
  AddKey();
  mail::Envelope envelope;
  envelope.id = "lost";
  envelope.received = clock_.WallNow();
  envelope.recipients.push_back({.address = "nobody@far.test"});
  envelope.sender = "ann@home.test";
  ASSERT_TRUE(rig_->Run(queue::EnqueueText(rig_->parts().queue.get(), std::move(envelope), "Subject: lost\r\n\r\n")));
  ExpectSignedAndWith("Subject: Your mail could not be delivered");
}

// RFC 8460 §3.
TEST_F(NodeSigning, AReportOfTlsLeavesSignedAfterItsDay) {
  AddKey();
  Restart(std::chrono::days(2));
  ExpectSigned("From: alice@example.test\r\nSubject: it runs\r\n\r\n", "on that day");
  rig_->OnShard([this] {
    rig_->parts().outgoing->tls_policies()->Note({.domain = "far.test", .host = "mx.far.test", .ip = "192.0.2.1"}, {},
                                                 deliver::tls_policy::TlsEnd::kSecured);
  });
  Restart(std::chrono::days(1));  // It is due within hours.
  Restart();
  ExpectSignedAndWith("TLS-Report-Domain: far.test");
}

}  // namespace
}  // namespace node
