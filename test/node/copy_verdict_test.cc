// A copy's folder, keywords and verdict depend on its own account alone, however it travels. Accounts get random lists,
// correspondents and reports, and the same message then reaches each of them in every way. An outside
// member of the lists has the verdict of a stranger.
#include <fstream>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "filter/sender/dkim/signature_testing.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/verdict_fields.h"
#include "net/dns_rdata_testing.h"
#include "net/dns_server_testing.h"
#include "node/accounts/account_service.h"
#include "node/client.h"
#include "node/filter/recipient_checks.h"
#include "node/mail_taker.h"
#include "node/node_rig.h"
#include "sieve/account/account_scripts.h"

namespace node {
namespace {

using filter::known::Opinion;
using Addresses = std::vector<std::string>;
using Fates = std::map<std::string, std::string>;  // By account: the folder, the keywords and the verdict.

constexpr int kVerdictRounds = 12;
constexpr std::string_view kSendersDomain = "far.test";
const Addresses kReaders{"ann@example.test", "ben@example.test", "cora@example.test", "dirk@example.test"};
const std::string kOutsider = "out@away.test";
const std::string kAliasOfOutsider = "alias.out@example.test";

// With the alias of the outsider.
Addresses ReadersWith(std::string_view prefix) {
  Addresses addresses{kAliasOfOutsider};
  for (const std::string& reader : kReaders) addresses.push_back(std::string(prefix) + reader);
  return addresses;
}

class NodeCopyVerdict : public testing::Test {
 protected:
  void SetUp() override {
    dns_.Add(fmt::format("s._domainkey.{}", kSendersDomain), net::DnsType::kTxt,
             net::EncodeTxt(filter::sender::TestEd25519Key().RecordText()));
    dns_thread_ = std::jthread([this] { dns_context_.run(); });
    const std::string rules = (folder_.path() / "rules").string();
    std::ofstream(rules) << "prize 25 Subject: ^prize-\n";
    rig_ = std::make_unique<NodeRig>(RigOptions{.image = FormattedImage(96u << 20),
                                                .folder = folder_.path(),
                                                .dns_servers = {dns_server_.address()},
                                                .routes = {taker_.route()},
                                                .filter_rules = rules});
    ASSERT_EQ(rig_->start_error(), "");
    for (const std::string& reader : kReaders) {
      rig_->AddAccount(reader);
      Command("alias.add", {{"address", "alias." + reader}, {"targets", boost::json::array{reader}}});
      AddRedirector("via." + reader, reader);
    }
    Command("alias.add", {{"address", kAliasOfOutsider}, {"targets", boost::json::array{kOutsider}}});
    boost::json::array members(kReaders.begin(), kReaders.end());
    members.emplace_back(kOutsider);
    Command("list.add", {{"address", "plain@example.test"}, {"members", members}});
    Command("list.add", {{"address", "talk@example.test"}, {"members", members}, {"list_fields", true}});
    AddRedirector("via.plain@example.test", "plain@example.test");
    AddRedirector("via.talk@example.test", "talk@example.test");
  }
  void TearDown() override {
    rig_.reset();
    dns_context_.stop();
  }

  void Command(std::string name, boost::json::object arguments) {
    const auto answer = rig_->Run(rig_->parts().commands->table()->Run(std::move(name), std::move(arguments), {}));
    ASSERT_TRUE(answer) << answer.error().message();
  }
  void List(const std::string& account, std::string sender, Opinion opinion) {
    const auto put = rig_->Run(rig_->parts().accounts->listed_senders()->Put({account, std::move(sender), opinion}));
    ASSERT_TRUE(put) << put.error().message();
  }
  // It allows all senders, which must not count for the reader.
  void AddRedirector(const std::string& address, const std::string& reader) {
    rig_->AddAccount(address);
    gateway::Client* const client = rig_->parts().mail.get();
    const sieve::AccountScripts scripts(client, rig_->Run(client->FindAccount(address))->id);
    ASSERT_TRUE(rig_->Run(scripts.Put("main", fmt::format("redirect \"{}\";", reader), true)));
    List(address, std::string(kSendersDomain), Opinion::kGood);
  }
  void WriteTo(const std::string& account, const std::string& name, const std::string& address) {
    rig_->parts().known_senders->LearnSent({.account = account, .recipients = {address}}, 0, true);
    const std::string header = fmt::format("From: {}\r\nTo: {} <{}>\r\n\r\n", account, name, address);
    rig_->Run(rig_->parts().recipient_checks->judge()->LearnSent(account, header, {address}));
  }

  bool OneIn(unsigned count) { return random_() % count == 0; }
  std::string Word() {
    std::string word(7, 'a');
    for (char& letter : word) letter = static_cast<char>('a' + random_() % 26);
    return word;
  }

  // A prize is quarantined for a stranger. It is signed, so that an allowlist lets it through.
  std::string DrawMessage(const std::string& name, const std::string& sender, bool is_prize) {
    std::string words;
    for (int i = 1; i <= 40; ++i) words += Word() + (i % 8 == 0 ? "\r\n" : " ");
    std::string text = fmt::format("From: {} <{}>\r\nTo: friends@example.test\r\nSubject: {}{}\r\n", name, sender,
                                   is_prize ? "prize-" : "", Word());
    if (!OneIn(3))
      text += fmt::format("Date: Thu, 24 Dec 2026 06:00:00 +0000\r\nMessage-ID: <{}@far.test>\r\n", Word());
    text += "MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\n" + words;
    if (OneIn(3)) text += "--b\r\nContent-Type: application/octet-stream; name=\"tool.exe\"\r\n\r\nMZ\r\n";
    text += "--b--\r\n";
    if (!is_prize && OneIn(4)) return text;
    return filter::sender::Signed(
        *filter::sender::DkimSigner::Make(filter::sender::TestEd25519Key(), kSendersDomain, "s"), text);
  }

  struct Drawn {
    bool blocks = false;
    bool has_written = false;
  };
  Drawn DrawKnowledge(const std::string& reader, const std::string& name, const std::string& sender,
                      const std::string& text) {
    const Drawn drawn{.blocks = OneIn(4), .has_written = OneIn(4)};
    if (drawn.blocks || OneIn(4)) List(reader, sender, drawn.blocks ? Opinion::kBad : Opinion::kGood);
    if (drawn.has_written) WriteTo(reader, name, sender);
    if (OneIn(4)) WriteTo(reader, name, Word() + "@elsewhere.test");
    if (OneIn(4))
      rig_->Run(rig_->parts().teacher->Learn(text, OneIn(3) ? filter::Label::kGood : filter::Label::kSpam, reader));
    return drawn;
  }

  // Each message meets the same reputation, which the one before it has changed.
  void Send(const Addresses& recipients, const std::string& sender, const std::string& text) {
    ASSERT_TRUE(rig_->parts().known_senders->Read(filter::KnownSenders::Part::kReputation, reputation_));
    Client smtp(rig_->port("smtp"));
    ASSERT_TRUE(BeginSmtp(&smtp));
    ASSERT_THAT(SendMail(&smtp, recipients, text, sender), testing::StartsWith("250"));
    AskSmtp(&smtp, "QUIT");
    smtp.ReadToEnd();
  }

  // Waits until every copy is delivered or held, and every post has left the quarantine of its list, and returns the
  // mails that are left.
  std::vector<queue::QueuedMail> AwaitQueue() {
    const auto is_settled = [](const queue::QueuedMail& mail) {
      for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
        const queue::RecipientStatus& one = mail.recipients[i];
        const bool is_moved_on =
            mail.envelope.recipients[i].role == mail::Role::kListPost && one.last.hold == queue::Hold::kFilter;
        if (is_moved_on || !(queue::IsOver(one.state) || one.state == queue::RecipientState::kHeld)) return false;
      }
      return true;
    };
    std::vector<queue::QueuedMail> mails;
    EXPECT_TRUE(Until([&] {
      mails = rig_->OnShard([this] { return rig_->queue().List({}, 100); });
      return std::ranges::all_of(mails, is_settled);
    })) << "the queue does not settle";
    return mails;
  }

  // Returns what has become of the copies since the last call.
  Fates TakeFates() {
    Fates fates;
    for (const queue::QueuedMail& mail : AwaitQueue()) {
      for (const queue::RecipientStatus& one : mail.recipients) {
        if (one.last.hold) fates[one.address] += ToString(*one.last.hold);
      }
      EXPECT_TRUE(rig_->Run(rig_->queue().Remove(mail.id)));
    }
    for (const std::string& reader : kReaders) {
      Client imap(rig_->port("imap"));
      EXPECT_TRUE(BeginImap(&imap, reader));
      for (const char* const folder : {"INBOX", "Junk"}) {
        std::uint32_t& seen = last_uids_[reader + folder];
        for (const auto& [uid, copy] : FetchBox(&imap, folder).value_or(FetchedBox()).mails) {
          if (uid <= seen) continue;
          seen = uid;
          EXPECT_FALSE(copy.text.contains(mail::kPersonalField));
          fates[reader] += fmt::format("{} {}: {}", folder, copy.flags, mail::FindVerdict(copy.text));
        }
      }
    }
    return fates;
  }

  void CheckRound(bool is_prize) {
    const std::string name = fmt::format("P{} H{}", Word(), Word());
    const std::string sender = fmt::format("{}@{}", Word(), kSendersDomain);
    const std::string text = DrawMessage(name, sender, is_prize);
    std::map<std::string, Drawn> drawn;
    for (const std::string& reader : kReaders) drawn[reader] = DrawKnowledge(reader, name, sender, text);
    const std::string& winner = kReaders[random_() % kReaders.size()];
    if (is_prize) {
      List(winner, sender, Opinion::kGood);
      drawn[winner].blocks = false;
    }

    for (const std::string& reader : kReaders) Send({reader}, sender, text);
    Send({kAliasOfOutsider}, sender, text);
    Fates alone = TakeFates();
    ASSERT_EQ(alone.size(), kReaders.size() + (is_prize ? 1 : 0));
    if (is_prize) ASSERT_EQ(alone[kOutsider], "quarantine");
    if (is_prize) EXPECT_NE(alone[winner], "quarantine");
    for (const auto& [reader, knows] : drawn) {
      if (alone[reader] == "quarantine") {
        EXPECT_TRUE(knows.blocks || is_prize);
      } else {
        EXPECT_EQ(alone[reader].contains("bad_sender"), knows.blocks) << alone[reader];
      }
      EXPECT_TRUE(knows.has_written || !alone[reader].contains("; correspondent")) << alone[reader];
    }
    const std::pair<std::string_view, Addresses> ways[] = {
        {"with others", ReadersWith("")},
        {"by aliases", ReadersWith("alias.")},
        {"by a plain list", {"plain@example.test"}},
        {"by a list with fields", {"talk@example.test"}},
        {"by redirects", ReadersWith("via.")},
        {"by a redirect to a plain list", {"via.plain@example.test"}},
        {"by a redirect to a list with fields", {"via.talk@example.test"}}};
    for (const auto& [way, recipients] : ways) {
      Send(recipients, sender, text);
      EXPECT_EQ(TakeFates(), alone) << way << "\n" << text;
    }
  }

  Folder folder_;
  MailTaker taker_;
  asio::io_context dns_context_{1};
  net::DnsTable dns_;
  net::DnsTestServer dns_server_{&dns_context_, &dns_};
  std::jthread dns_thread_;
  std::unique_ptr<NodeRig> rig_;
  std::mt19937_64 random_{base::SeedOfTest()};
  std::string reputation_;
  std::map<std::string, std::uint32_t> last_uids_;
};

TEST_F(NodeCopyVerdict, IsTheSameAloneWithOthersByAnAliasByAListAndByARedirect) {
  reputation_ = rig_->parts().known_senders->Write(filter::KnownSenders::Part::kReputation);
  for (int round = 0; round < kVerdictRounds && !HasFailure(); ++round) CheckRound(/*is_prize=*/round % 3 == 1);
}

}  // namespace
}  // namespace node
