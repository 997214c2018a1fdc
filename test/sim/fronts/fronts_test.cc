// Clients send each mail until they have its 250, to whichever node takes it, under faults by seed. In the end each
// recipient has it once. The index has a thread and timers are real, so a seed gives the same faults at other moments.
#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "async/side_by_side.h"
#include "base/sample_testing.h"
#include "base/seed_testing.h"
#include "sim/fronts/site.h"

namespace sim {
namespace {

using async::Task;

constexpr std::uint64_t kSeeds = 40;
constexpr int kClients = 4;
constexpr int kMailsOfAClient = 10;
constexpr int kAll = -1;  // Instead of a text.

// Of equal mails nobody can tell which is sent again once a node has lost the word that an answer has arrived. So they
// meet only faults that lose no word.
enum class Kind : std::uint8_t { kEqualMails, kBreaks };

struct Counts {
  std::uint64_t mails = 0;
  std::uint64_t attempts = 0;
  std::uint64_t faults = 0;
};

class Story {
 public:
  Story(std::uint64_t seed, Kind kind, Counts* counts) : random_(seed), kind_(kind), counts_(counts) {}

  void Run() {
    std::vector<Task<void>> all;
    all.push_back(MakeFaults(base::Random(random_.Next())));
    for (int n = 0; n < kClients; ++n) all.push_back(SendMails(base::Random(random_.Next())));
    site_.bed().node().Run(async::SideBySide(std::move(all)));
    ASSERT_TRUE(site_.AwaitCalm());
    ExpectEachOnce();
    // No answer is left open that is known to have arrived: it would swallow these.
    is_calm_ = true;
    for (const int text : std::exchange(sure_, {})) site_.bed().node().Run(Send(text, base::Random(random_.Next())));
    if (!testing::Test::HasFailure()) ExpectEachOnce();
  }

 private:
  // Odd ones are for two partitions, and so for the queue.
  static bool IsQueued(int text) { return text % 2 == 1; }

  // From no time at all to several turns of all nodes.
  Task<void> Pause(base::Random* random) {
    if (random->OneIn(4)) co_await async::Sleep(std::chrono::milliseconds(1));
    for (std::uint64_t turns = random->Below(12); turns > 0; --turns) {
      co_await asio::post(site_.bed().node().executor(), async::use_task);
    }
  }

  Task<void> SendMails(base::Random random) {
    for (int n = 0; n < kMailsOfAClient; ++n) {
      const int text = kind_ == Kind::kEqualMails ? static_cast<int>(random.Below(3)) : ++last_text_;
      const std::uint64_t crashes = crashes_;
      const int attempts = co_await Send(text, base::Random(random.Next()));
      if (kind_ == Kind::kEqualMails || (attempts == 1 && crashes == crashes_)) sure_.push_back(text);
    }
    clients_done_ += 1;
  }

  // How often the whole mail was sent.
  Task<int> Send(int text, base::Random random) {
    int attempts = 0;
    int at_unlisted_nodes = 0;
    for (bool is_taken = false; !is_taken;) {
      co_await Pause(&random);
      const std::size_t node = random.Below(Site::kNodes);
      if (!site_.TakesClients(node)) continue;
      if (site_.HaveOwners()) may_be_unlisted_ = {};
      const bool was_unlisted = may_be_unlisted_.at(node);
      const int breaks = breaks_.at(node);
      const auto connection = site_.Connect(node);
      const bool is_sent = co_await SayAll(connection.get(), text);
      if (is_sent) {
        attempts += 1;
        Note(text, fmt::format("is sent to node {}", node));
        const bool waits = is_calm_ || !random.OneIn(3);
        is_taken = waits && co_await Hears(connection.get(), "250");
        Note(text, is_taken ? "has its 250" : "has no 250");
        co_await Pause(&random);
        if (is_taken && random.OneIn(2)) co_await Asks(connection.get(), "QUIT\r\n", "221");
      }
      connection->Close();
      if (!is_taken) co_await site_.AwaitEnd(node, connection);
      if (is_sent && (was_unlisted || breaks != breaks_.at(node))) at_unlisted_nodes += 1;
    }
    excused_[text] += std::min(at_unlisted_nodes, attempts - 1);
    sent_[text] += 1;
    counts_->mails += 1;
    counts_->attempts += static_cast<std::uint64_t>(attempts);
    co_return attempts;
  }

  static Task<bool> SayAll(net::Connection* server, int text) {
    std::vector<std::string> lines{"HELO client.test\r\n", fmt::format("MAIL FROM:<{}@remote.test>\r\n", text),
                                   fmt::format("RCPT TO:<{}>\r\n", smtp::kAlice)};
    if (IsQueued(text)) lines.push_back(fmt::format("RCPT TO:<{}>\r\n", smtp::kBob));
    if (!co_await Hears(server, "220")) co_return false;
    for (const std::string& line : lines) {
      if (!co_await Asks(server, line, "250")) co_return false;
    }
    if (!co_await Asks(server, "DATA\r\n", "354")) co_return false;
    co_return (co_await server->Write("Subject: Motion\r\n\r\nMotion at the door.\r\n.\r\n")).has_value();
  }
  static Task<bool> Asks(net::Connection* server, std::string line, std::string_view code) {
    if (!co_await server->Write(line)) co_return false;
    co_return co_await Hears(server, code);
  }
  static Task<bool> Hears(net::Connection* server, std::string_view code) {
    std::array<char, 512> reply{};
    const auto size = co_await server->Read(reply);
    co_return size.has_value() && std::string_view(reply.data(), *size).starts_with(code);
  }

  Task<void> MakeFaults(base::Random random) {
    while (clients_done_ < kClients) {
      for (std::uint64_t pauses = random.Below(12); pauses > 0; --pauses) co_await Pause(&random);
      const std::size_t from = random.Below(Site::kNodes);
      const std::size_t to = (from + 1 + random.Below(Site::kNodes - 1)) % Site::kNodes;
      const std::size_t side = random.Below(2);
      cluster::member::Pipe* const link = site_.Link(from, to);
      counts_->faults += 1;
      Note(kAll,
           fmt::format("{} from node {} to node {} are held", side == 0 ? "the replies to words" : "words", from, to));
      link->is_held.at(side) = true;
      if (random.OneIn(4)) ChangeOwners(&random);
      for (std::uint64_t pauses = random.Below(6); pauses > 0; --pauses) co_await Pause(&random);
      if (kind_ == Kind::kBreaks && random.OneIn(4)) {
        Note(kAll, "that link breaks");
        link->Break();
        breaks_.at(from) += 1;
        may_be_unlisted_.at(from) = true;
      }
      link->is_held.at(side) = false;
      link->changed.NotifyAll();
      if (kind_ == Kind::kBreaks && random.OneIn(12)) {
        Note(kAll, fmt::format("node {} is cut off", from));
        crashes_ += 1;
        sure_.clear();
        co_await site_.Crash(from);
      }
      Note(kAll, "all is well");
      // Else the owners would do nothing but load.
      if (random.OneIn(3)) co_await async::Sleep(std::chrono::milliseconds(5));
    }
  }

  void ChangeOwners(base::Random* random) {
    const std::size_t node = random->Below(Site::kNodes);
    if (random->OneIn(2)) {
      Note(kAll, fmt::format("node {} becomes the coordinator", node));
      site_.MoveCoordinator(node);
    } else {
      Note(kAll, fmt::format("node {} begins or ceases to be an owner", node));
      site_.ToggleOwner(node);
    }
  }

  void Note(int text, std::string event) { events_.emplace_back(text, std::move(event)); }

  void ExpectEachOnce() {
    std::map<int, int> stored = Stored();
    for (const auto& [text, count] : sent_) {
      std::string story;
      for (const auto& [of, event] : events_) {
        if (of == kAll || of == text) story += (of == kAll ? "" : "* it ") + event + "\n";
      }
      EXPECT_GE(stored[text], count) << "mail " << text << ":\n" << story;
      EXPECT_LE(stored[text], count + excused_[text]) << "mail " << text << ":\n" << story;
    }
  }

  // By the sender's name.
  std::map<int, int> Stored() {
    std::map<int, int> copies;
    for (const std::string& mail : site_.bed().Mails(smtp::kAlice)) {
      copies[std::stoi(mail.substr(mail.find("Return-Path: <") + std::string_view("Return-Path: <").size()))] += 1;
    }
    for (const queue::QueuedMail& mail : site_.bed().Queued()) {
      EXPECT_EQ(mail.recipients.size(), 2U);
      copies[std::stoi(mail.envelope.sender)] += 1;
    }
    return copies;
  }

  base::Random random_;
  const Kind kind_;
  Counts* const counts_;
  Site site_;
  std::map<int, int> sent_;  // How many mails of each text have their 250.
  std::vector<int> sure_;    // Texts of whose answers no word can be lost.
  // A node that has lost its link to the coordinator may go by an old list of owners, and its attempt is then not
  // matched with the others (docs/design/cluster.md, "Owners"). These count the attempts that may have met such a node.
  std::map<int, int> excused_;
  std::array<int, Site::kNodes> breaks_{};
  std::array<bool, Site::kNodes> may_be_unlisted_{};
  std::vector<std::pair<int, std::string>> events_;
  std::uint64_t crashes_ = 0;
  int last_text_ = 0;
  int clients_done_ = 0;
  bool is_calm_ = false;
};

void TellStories(Kind kind) {
  base::Seeds seeds(base::SampleOrWhole(kSeeds / 4, kSeeds));
  Counts counts;
  std::uint64_t runs = 0;
  for (std::uint64_t seed = 0; !testing::Test::HasFailure() && seeds.Next(seed); ++runs) {
    SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
    Story(seed, kind, &counts).Run();
  }
  std::puts(fmt::format("{} seeds: {} mails, sent {} times under {} faults", runs, counts.mails, counts.attempts,
                        counts.faults)
                .c_str());
}

TEST(SimulatedFronts, EqualMailsAreAsManyAsWereSentThoughAnswersAreLostAndWordsAreLate) {
  TellStories(Kind::kEqualMails);
}

TEST(SimulatedFronts, EachMailIsThereOnceThoughLinksBreakAndTheServiceMoves) {
  TellStories(Kind::kBreaks);
}

}  // namespace
}  // namespace sim
