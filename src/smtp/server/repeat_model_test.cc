// A year of a node in small: clients send few mails that look the same, lose answers and send again, the node stops,
// crashes and loses its index. In the end each recipient has each mail as often as clients meant to send it.
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/sample_testing.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

using ::testing::StartsWith;

constexpr std::array<std::string_view, 3> kAddresses = {kAlice, kBob, kCarol};

// A mail whose client has no answer yet, and will send it until it has one.
struct Unanswered {
  std::uint32_t text = 0;
  std::vector<std::string_view> recipients;
};

class Model {
 public:
  explicit Model(std::uint64_t seed) : random_(seed) {}

  void Step() {
    const std::uint64_t kind = random_.Below(20);
    bed_.settings().path = random_.OneIn(3) ? Path::kQueue : Path::kAuto;
    if (kind < 3) {
      Interrupt();
    } else if (kind < 10 && !unanswered_.empty()) {
      SendAgain();
    } else {
      SendNew();
    }
  }

  void ExpectAll() {
    while (!unanswered_.empty()) SendAgain();
    std::map<std::pair<std::uint32_t, std::string_view>, std::size_t> there;
    for (const std::string_view address : kAddresses) {
      for (const std::string& mail : bed_.Mails(address)) there[{TextOf(mail, "Return-Path: <s"), address}] += 1;
    }
    for (const queue::QueuedMail& mail : bed_.Queued()) {
      for (const mail::Recipient& recipient : mail.envelope.recipients) {
        const auto address = std::ranges::find(kAddresses, recipient.address);
        there[{TextOf(mail.envelope.sender, "s"), *address}] += 1;
      }
    }
    EXPECT_EQ(there, meant_);
  }

 private:
  static std::uint32_t TextOf(std::string_view from, std::string_view before) {
    return static_cast<std::uint32_t>(std::stoul(std::string(from.substr(from.find(before) + before.size()))));
  }

  void SendNew() {
    const auto text = static_cast<std::uint32_t>(first_text_ + random_.Below(3));
    // What a client has yet to send again, another mail cannot be told from.
    const auto waits = [text](const Unanswered& mail) { return mail.text == text; };
    if (std::ranges::any_of(unanswered_, waits)) return;
    std::vector<std::string_view> recipients;
    const std::uint64_t chosen = 1 + random_.Below(7);
    for (std::size_t i = 0; i < kAddresses.size(); ++i) {
      if ((chosen >> i & 1) != 0) recipients.push_back(kAddresses[i]);
    }
    for (const std::string_view address : recipients) meant_[{text, address}] += 1;
    Send(text, std::move(recipients));
  }

  // Some clients send it to each recipient alone then.
  void SendAgain() {
    const std::size_t which = random_.Below(unanswered_.size());
    Unanswered mail = std::move(unanswered_[which]);
    unanswered_.erase(unanswered_.begin() + static_cast<std::ptrdiff_t>(which));
    if (!random_.OneIn(4)) return Send(mail.text, std::move(mail.recipients));
    for (const std::string_view address : mail.recipients) Send(mail.text, {address});
  }

  void Send(std::uint32_t text, std::vector<std::string_view> recipients) {
    TestClient& client = bed_.Connect();
    client.BeginData(recipients, fmt::format("s{}@remote.test", text));
    client.Send(fmt::format("{}Subject: {}\r\n\r\n.\r\n", text % 2 == 0 ? "Message-ID: <1@camera>\r\n" : "", text));
    const bool is_lost = random_.OneIn(3);
    if (!is_lost) {
      EXPECT_THAT(client.ReadReply(), StartsWith("250"));
      if (random_.OneIn(2)) EXPECT_THAT(client.Ask("QUIT"), StartsWith("221"));
    }
    client.HangUp();
    bed_.Join();
    if (is_lost) unanswered_.push_back({text, std::move(recipients)});
  }

  void Interrupt() {
    const auto index =
        std::array{store::TestIndex::kKept, store::TestIndex::kDeleted, store::TestIndex::kFlushed}[random_.Below(3)];
    if (random_.OneIn(2)) return bed_.Restart(index == store::TestIndex::kFlushed ? store::TestIndex::kKept : index);
    if (random_.OneIn(2)) {
      bed_.WriteAnswers();
    } else {
      first_text_ += 3;  // The answers of the last moment are in doubt: the next mails are others.
    }
    bed_.Crash(random_.Next(), index);
  }

  base::Random random_;
  TestBed bed_;
  std::uint32_t first_text_ = 1;
  std::vector<Unanswered> unanswered_;
  std::map<std::pair<std::uint32_t, std::string_view>, std::size_t> meant_;  // By text and recipient.
};

TEST(RepeatModel, NothingIsMissingAndNothingIsDoubled) {
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(8u, 25u); ++seed) {
    SCOPED_TRACE(fmt::format("seed={}", seed));
    Model model(seed);
    for (int step = 0; step < 40; ++step) model.Step();
    model.ExpectAll();
    if (::testing::Test::HasFailure()) return;
  }
}

}  // namespace
}  // namespace smtp
