// The complete node with sessions on threads of their own: many clients at once, each on a thread too.
#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <map>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "node/client.h"
#include "node/load.h"
#include "node/node_rig.h"

namespace node {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

// Of several mailbox partitions, so that a mail to two of them goes through the queue.
const std::vector<std::string> kAddresses = {"alice@example.test", "bob@example.test", "carol@example.test",
                                             "dave@example.test"};
// Clients that send the very same mail mean as many mails, whichever threads they come to.
constexpr std::string_view kSame = "Message-ID: <same@example.org>\r\nX-Token: same\r\n\r\nThe same.\r\n";
constexpr std::size_t kLargeBytes = 700'000;  // More than two parts.

// How many mails with a token each address must have.
using Expected = std::map<std::pair<std::string, std::string>, std::uint64_t>;

// One client that sends, with a new connection now and then. What went wrong is in `problems`.
struct Sender {
  std::uint16_t port = 0;
  std::size_t number = 0;
  base::Random random{0};
  Expected accepted{};
  std::vector<std::string> problems{};

  void Run() {
    for (int connection = 0; connection < 4; ++connection) {
      Client client(port);
      if (!BeginSmtp(&client)) return problems.push_back("no greeting");
      for (int mail = 0; mail < 6; ++mail) SendOne(&client, fmt::format("{}-{}-{}", number, connection, mail));
      if (random.OneIn(2)) AskSmtp(&client, "QUIT");
    }
  }

 private:
  void SendOne(Client* client, std::string token) {
    std::vector<std::string> recipients = {kAddresses[random.Below(kAddresses.size())]};
    const std::string& other = kAddresses[random.Below(kAddresses.size())];
    if (random.OneIn(3) && other != recipients.front()) recipients.push_back(other);
    std::string text;
    if (random.OneIn(4)) {
      token = "same";
      text = kSame;
    } else {
      text = MakeMail(&random, token, random.OneIn(8) ? kLargeBytes : 300 + random.Below(8'000));
    }
    const std::string reply = SendMail(client, recipients, text);
    if (!reply.starts_with("250")) return problems.push_back(token + ": " + reply);
    for (const std::string& recipient : recipients) accepted[{recipient, token}] += 1;
  }
};

// Reads mailboxes and changes flags until it is told to end.
void ReadOverImap(std::uint16_t port, const std::string& address, const std::atomic<bool>* is_over,
                  std::atomic<int>* wrong) {
  while (!*is_over) {
    Client client(port);
    if (!BeginImap(&client, address) || !AskImap(&client, "SELECT INBOX").ok()) *wrong += 1;
    for (const std::string_view command :
         {"FETCH 1:* (FLAGS ENVELOPE)", "STORE 1:* +FLAGS (\\Seen)", "SEARCH SUBJECT x", "NOOP",
          "UID FETCH 1:5 BODY.PEEK[]", "STATUS Trash (MESSAGES)"}) {
      if (!AskImap(&client, command).ok()) *wrong += 1;
    }
    if (!AskImap(&client, AppendCommand("Drafts", {}, kSame)).ok()) *wrong += 1;
  }
}

void ReadOverPop3(std::uint16_t port, const std::string& address, const std::atomic<bool>* is_over,
                  std::atomic<int>* wrong) {
  while (!*is_over) {
    Client client(port);
    // The session before may not have closed the maildrop yet.
    if (!BeginPop3(&client, address)) continue;
    if (!AskPop3(&client, "RETR 1").starts_with("+OK")) *wrong += 1;
    while (client.ReadLine().value_or(".") != ".") {
    }
    if (!AskPop3(&client, "QUIT").starts_with("+OK")) *wrong += 1;
  }
}

class NodeSessionThreads : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_EQ(rig_.start_error(), "");
    for (const std::string& address : kAddresses) rig_.AddAccount(address);
  }

  void SendSame(const std::vector<std::string>& recipients) {
    Client smtp(rig_.port("smtp"));
    ASSERT_TRUE(BeginSmtp(&smtp));
    ASSERT_THAT(SendMail(&smtp, recipients, kSame), StartsWith("250"));
  }

  // What is in the INBOXes, once the queue is empty.
  Expected Found() {
    EXPECT_TRUE(rig_.AwaitEmptyQueue());
    Expected found;
    for (const std::string& address : kAddresses) {
      Client imap(rig_.port("imap"));
      EXPECT_TRUE(BeginImap(&imap, address));
      const auto box = FetchBox(&imap, "INBOX");
      EXPECT_TRUE(box.has_value());
      if (!box.has_value()) continue;
      for (const auto& [uid, mail] : box->mails) {
        constexpr std::string_view kField = "X-Token: ";
        const std::size_t at = mail.text.find(kField) + kField.size();
        found[{address, mail.text.substr(at, mail.text.find("\r\n", at) - at)}] += 1;
      }
    }
    return found;
  }

  Folder folder_;
  NodeRig rig_{{.image = FormattedImage(128u << 20), .folder = folder_.path(), .session_threads = "4"}};
};

TEST_F(NodeSessionThreads, ANoopWaitsForABusyEngineToTellOfAcknowledgedMail) {
  Client poller(rig_.port("imap"));
  Client saver(rig_.port("imap"));
  ASSERT_TRUE(BeginImap(&poller, kAddresses[0]) && AskImap(&poller, "SELECT INBOX").ok());
  ASSERT_TRUE(BeginImap(&saver, kAddresses[0]) && AskImap(&saver, AppendCommand("INBOX", {}, kSame)).ok());
  rig_.OnShard([&poller] {
    poller.Send("t NOOP\r\n");
    std::this_thread::sleep_for(std::chrono::milliseconds(200));  // The engine's thread gets no CPU.
  });
  EXPECT_THAT(ReadImapAnswer(&poller, "t").untagged, testing::Contains(testing::HasSubstr("1 EXISTS")));
}

TEST_F(NodeSessionThreads, ANoopTellsOfAppliedMailWhileLaterMailWaitsForTheIndex) {
  Client poller(rig_.port("imap"));
  Client saver(rig_.port("imap"));
  ASSERT_TRUE(BeginImap(&poller, kAddresses[0]) && AskImap(&poller, "SELECT INBOX").ok());
  SendSame({kAddresses[0]});
  ASSERT_TRUE(BeginImap(&saver, kAddresses[0]) && AskImap(&saver, "STATUS INBOX (MESSAGES)").ok());
  rig_.OnShard([this] { rig_.store().HoldWorkers(true); });
  Client smtp(rig_.port("smtp"));
  EXPECT_TRUE(BeginSmtp(&smtp));
  EXPECT_THAT(SendMail(&smtp, {kAddresses[0]}, "Subject: later\r\n\r\nText.\r\n"), StartsWith("250"));
  const ImapAnswer answer = AskImap(&poller, "NOOP");
  rig_.OnShard([this] { rig_.store().HoldWorkers(false); });
  EXPECT_THAT(answer.untagged, testing::Contains(testing::HasSubstr("1 EXISTS")));
}

TEST_F(NodeSessionThreads, EachMailOfAMixedLoadIsThereOnce) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("replay: POSTHORN_SEED={}", seed));
  base::Random random(seed);
  std::vector<Sender> senders(6);
  for (std::size_t i = 0; i < senders.size(); ++i) {
    senders[i].port = rig_.port("smtp");
    senders[i].number = i;
    senders[i].random = base::Random(random.Next());
  }
  Expected expected;
  for (const std::string& address : kAddresses) {
    SendSame({address});  // So that there is something to read.
    expected[{address, "same"}] = 1;
  }
  std::atomic<bool> is_over = false;
  std::atomic<int> wrong = 0;
  std::vector<std::thread> readers;
  for (const std::size_t i : {0u, 0u, 1u}) {
    readers.emplace_back([&, i] { ReadOverImap(rig_.port("imap"), kAddresses[i], &is_over, &wrong); });
  }
  readers.emplace_back([&] { ReadOverPop3(rig_.port("pop3"), kAddresses[2], &is_over, &wrong); });

  std::vector<std::thread> sending;
  for (Sender& sender : senders) sending.emplace_back([&sender] { sender.Run(); });
  for (std::thread& thread : sending) thread.join();
  is_over = true;
  for (std::thread& thread : readers) thread.join();

  for (const Sender& sender : senders) {
    EXPECT_THAT(sender.problems, ::testing::IsEmpty());
    for (const auto& [where, count] : sender.accepted) expected[where] += count;
  }
  EXPECT_EQ(wrong, 0);
  EXPECT_EQ(Found(), expected);
  const base::Result<> stopped = rig_.Stop();
  EXPECT_TRUE(stopped.has_value()) << stopped.error().message();
}

// Reads and changes one mailbox with others. What it was told is in each later answer, whoever gives it.
void ShareMailbox(std::uint16_t port, int number, std::atomic<int>* wrong) {
  Client client(port);
  if (!BeginImap(&client, kAddresses[0]) || !AskImap(&client, "SELECT INBOX").ok()) *wrong += 1;
  unsigned long known = 0;
  for (int round = 0; round < 12; ++round) {
    if (!AskImap(&client, AppendCommand("INBOX", {}, kSame)).ok()) *wrong += 1;
    known += 1;
    for (int i = 0; i < 3; ++i) {
      const ImapAnswer status = AskImap(&client, "STATUS INBOX (MESSAGES)");
      constexpr std::string_view kCount = "(MESSAGES ";
      const std::string& line = status.untagged.empty() ? status.status : status.untagged.front();
      const std::size_t at = line.find(kCount);
      const unsigned long messages = at == std::string::npos ? 0 : std::stoul(line.substr(at + kCount.size()));
      if (messages < known) *wrong += 1;
      known = messages;
    }
    const std::string keyword = fmt::format("k{}-{}", number, round);
    if (!AskImap(&client, fmt::format("STORE 1 +FLAGS ({})", keyword)).ok()) *wrong += 1;
    for (const std::string_view command : {"FETCH 1 (FLAGS)", "FETCH 1:* (FLAGS)", "UID FETCH 1 (FLAGS ENVELOPE)"}) {
      const ImapAnswer flags = AskImap(&client, command);
      const bool is_there = std::ranges::any_of(flags.untagged, [&keyword](const std::string& line) {
        return line.contains("FETCH") && line.contains(keyword);
      });
      if (!is_there) *wrong += 1;
    }
  }
}

TEST_F(NodeSessionThreads, WhoSharesAMailboxReadsWhatHeWasToldOf) {
  std::atomic<int> wrong = 0;
  std::vector<std::thread> clients;
  for (int i = 0; i < 8; ++i) clients.emplace_back([&, i] { ShareMailbox(rig_.port("imap"), i, &wrong); });
  for (std::thread& client : clients) client.join();
  EXPECT_EQ(wrong, 0);
}

TEST_F(NodeSessionThreads, NewsReachThoseWhoIdleOnEachThread) {
  std::vector<Client> idling;
  for (int i = 0; i < 12; ++i) {
    Client& client = idling.emplace_back(rig_.port("imap"));
    ASSERT_TRUE(BeginImap(&client, kAddresses[0]));
    ASSERT_TRUE(AskImap(&client, "SELECT INBOX").ok());
    client.Send("i IDLE\r\n");
    ASSERT_THAT(client.ReadLine().value_or(""), StartsWith("+ "));
  }
  SendSame({kAddresses[0]});
  for (Client& client : idling) {
    std::string heard;
    while (!heard.starts_with("* 1 EXISTS")) {
      const auto line = client.ReadLine();
      ASSERT_TRUE(line.has_value()) << "no news after: " << heard;
      heard = *line;
    }
    client.Send("DONE\r\n");
    EXPECT_TRUE(ReadImapAnswer(&client, "i").ok());
  }
}

TEST_F(NodeSessionThreads, AReloadIsInForceOnAllOfThem) {
  NodeConfig next = rig_.OnShard([this] { return rig_.parts().config; });
  next.mail_size_max = 1'000;
  ASSERT_TRUE(rig_.Run(rig_.parts().reloader.Run(next)).has_value());
  rig_.Run(rig_.parts().session_threads.Update());
  for (int i = 0; i < 12; ++i) {
    Client client(rig_.port("smtp"));
    ASSERT_TRUE(BeginSmtp(&client));
    EXPECT_THAT(AskSmtp(&client, "MAIL FROM:<a@example.org> SIZE=2000"), StartsWith("552"));
  }
}

// A script, in a mail without any field that programs of people write.
std::string ScriptInAMail(int number) {
  return fmt::format("Subject: letter {}\r\nContent-Type: application/pdf; name=\"letter.pdf.js\"\r\n\r\nrun()\r\n",
                     number);
}

std::size_t CountMailsIn(NodeRig* rig, const std::string& address, std::string_view mailbox) {
  Client imap(rig->port("imap"));
  EXPECT_TRUE(BeginImap(&imap, address));
  const auto box = FetchBox(&imap, mailbox);
  return box.has_value() ? box->mails.size() : 0;
}

TEST_F(NodeSessionThreads, TheFilterJudgesWhileTheEngineStandsStill) {
  SendSame({kAddresses[0]});  // From now on the account is known.
  const base::Counter* const suspects = rig_.parts().filter_metrics.mails.at(mail::Class::kSuspect);
  const std::uint64_t before = suspects->value();
  Client client(rig_.port("smtp"));
  ASSERT_TRUE(BeginSmtp(&client));
  bool was_judged = false;
  rig_.OnShard([&] {
    if (BeginMail(&client, {kAddresses[0]}) != "") return;
    client.Send(ScriptInAMail(0) + ".\r\n");
    was_judged = Until([&] { return suspects->value() > before; });
  });
  EXPECT_TRUE(was_judged);
  EXPECT_THAT(client.ReadLine().value_or(""), StartsWith("250"));
}

TEST_F(NodeSessionThreads, AllOfThemJudgeWhileTheFilterLearnsAndGetsNewRules) {
  constexpr int kSenders = 6;
  constexpr int kMailsOfEach = 20;
  const auto send = [this](int first, int count) {
    for (int number = first; number < first + count; ++number) {
      Client client(rig_.port("smtp"));
      EXPECT_TRUE(BeginSmtp(&client));
      EXPECT_THAT(SendMail(&client, {kAddresses[0]}, ScriptInAMail(number)), StartsWith("250"));
    }
  };
  const auto reload = [this](bool is_on) {
    NodeConfig next = rig_.OnShard([this] { return rig_.parts().config; });
    next.filter_enabled = is_on;
    EXPECT_TRUE(rig_.Run(rig_.parts().reloader.Run(next)).has_value());
    rig_.Run(rig_.parts().session_threads.Update());
  };
  {
    std::vector<std::jthread> senders;
    for (int i = 0; i < kSenders; ++i) senders.emplace_back(send, i * kMailsOfEach, kMailsOfEach);
    for (int i = 0; i < 10; ++i) {
      rig_.Run(rig_.parts().teacher->Learn(ScriptInAMail(1000 + i), filter::Label::kSpam));
      reload(true);
    }
  }
  EXPECT_EQ(CountMailsIn(&rig_, kAddresses[0], "Junk"), std::size_t{kSenders * kMailsOfEach});
  reload(false);
  send(2000, 12);
  EXPECT_EQ(CountMailsIn(&rig_, kAddresses[0], "INBOX"), 12u);
}

TEST_F(NodeSessionThreads, AStopEndsTheirSessions) {
  std::vector<Client> clients;
  for (int i = 0; i < 12; ++i) {
    Client& imap = clients.emplace_back(rig_.port("imap"));
    ASSERT_TRUE(BeginImap(&imap, kAddresses[0]));
    ASSERT_TRUE(AskImap(&imap, "SELECT INBOX").ok());
    if (i % 2 == 0) imap.Send("i IDLE\r\n");
    Client& smtp = clients.emplace_back(rig_.port("smtp"));
    ASSERT_TRUE(BeginSmtp(&smtp));
    ASSERT_EQ(BeginMail(&smtp, {kAddresses[0]}), "");
    // Some have parts in the log already.
    smtp.Send(std::string(i % 3 == 0 ? kLargeBytes : 100, 'x'));
  }
  const base::Result<> stopped = rig_.Stop();
  EXPECT_TRUE(stopped.has_value()) << stopped.error().message();
  for (Client& client : clients) client.ReadToEnd();
}

TEST_F(NodeSessionThreads, ClientsAreTurnedAwayOnAllOfThemOnceTheVolumeIsReadOnly) {
  rig_.OnShard([this] { rig_.device().Plant({.kind = mffs::PlantedFault::Kind::kFail, .times = 2}); });
  std::string greeting;
  // The first mail finds out, and the threads hear of it a moment later.
  for (int i = 0; i < 10'000 && !greeting.starts_with("421"); ++i) {
    Client client(rig_.port("smtp"));
    greeting = ReadSmtpReply(&client);
    if (!greeting.starts_with("220")) continue;
    AskSmtp(&client, "EHLO client.example.org");
    EXPECT_THAT(SendMail(&client, {kAddresses[0]}, kSame), HasSubstr("45"));
  }
  for (int i = 0; i < 12; ++i) {
    Client client(rig_.port("smtp"));
    EXPECT_THAT(ReadSmtpReply(&client), StartsWith("421 4.3.2"));
  }
}

}  // namespace
}  // namespace node
