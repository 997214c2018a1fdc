// For tests: a coordinator and two fronts, which share one store and queue. Each has its own filter and its own share
// of the deduplication table. Node n has the number n + 1 in the cluster.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/worker_pool.h"
#include "auth/testing.h"
#include "cluster/member/testing.h"
#include "front/front.h"
#include "front/home.h"
#include "front/owners/peers.h"
#include "gateway/router.h"
#include "smtp/server/testing.h"

namespace front {

// The simulated clock stands still, so without a skew two owners would give equal mails the same timestamp.
class SkewedClock final : public base::Clock {
 public:
  SkewedClock(const base::Clock* clock, std::chrono::milliseconds skew) : clock_(clock), skew_(skew) {}
  base::SteadyTime SteadyNow() const override { return clock_->SteadyNow(); }
  base::WallTime WallNow() const override { return clock_->WallNow() + skew_; }

 private:
  const base::Clock* clock_;
  std::chrono::milliseconds skew_;
};

// What each of the three has.
struct TestNode {
  TestNode(smtp::TestBed* bed, async::WorkerPool* worker, std::uint32_t its_number, gateway::Send send)
      : number(its_number),
        router({bed->node().executor(), &bed->node().log(), &bed->node().store(), &bed->node().clock(), std::move(send),
                &bed->queue()}),
        mail({bed->node().executor(), &bed->node().log(), &bed->node().store(), &bed->queue(), &router}),
        authenticator(&directory, &bed->node().clock(), {.wait = std::bind_front(Wait, this)}),
        clock(&bed->node().clock()),
        clock_of_answers(clock, std::chrono::milliseconds(10) * number),
        answers(&mail, &clock_of_answers, {.written_after = std::chrono::milliseconds(2)}),
        classifier(filter::learn::Classifier(number)),
        senders(&bed->node().clock()),
        teacher({.executor = mail.home(),
                 .store = &bed->node().store(),
                 .read = nullptr,
                 .clock = &bed->node().clock(),
                 .worker = worker,
                 .classifier = &classifier,
                 .on_lesson =
                     [this](std::string_view text, bool is_spam, const std::string& account) {
                       tell(word::Lesson{std::string(text), is_spam, account});
                     },
                 .on_implicit = [this](const filter::ImplicitLesson& lesson) { tell(word::Implicit{lesson}); }}),
        labels({.clock = clock, .teacher = &teacher, .metrics = filter::AddImplicitMetrics(&metrics)}) {
    senders.SetEcho([this](std::string fact) { tell(word::Fact{std::move(fact)}); });
    tally.SetOn(true);
    authenticator.SetOtherNodes(
        {.reserve = [this](auth::Attempt attempt) { return peers->users().Reserve(std::move(attempt)); },
         .tell =
             [this](const auth::Attempt& attempt, bool is_right, bool is_news) {
               const word::Login login = peers->users().TellLeader(attempt, is_right);
               if (is_news) tell(login);
             },
         .forget = [this](const std::string& address) { tell(word::NewCredentials{address}); }});
    submissions.SetAskLeader([this](std::string account, std::uint64_t recipients, smtp::SubmissionLimit::Rates rates) {
      return peers->users().TakeAllowance({std::move(account), recipients, rates});
    });
  }
  Parts parts() {
    return {mail.home(),    &mail,        &router, &teacher,   &labels, &senders, &tally,
            &authenticator, &submissions, &recent, &maildrops, clock,   {},       [this] { return number; }};
  }
  static async::Task<void> Wait(TestNode* node, std::chrono::milliseconds time) {
    node->waits.push_back(time);
    co_return;
  }

  const std::uint32_t number;
  gateway::Router router;
  gateway::Client mail;
  auth::MapDirectory directory;
  auth::Authenticator authenticator;
  std::vector<std::chrono::milliseconds> waits;  // Of logins.
  smtp::SubmissionLimit submissions;
  const base::Clock* clock;
  SkewedClock clock_of_answers;
  smtp::OpenAnswers answers;
  gateway::RecentTracker recent;
  pop3::MaildropLocks maildrops;
  filter::SharedClassifier classifier;
  filter::KnownSenders senders;
  filter::Trainer teacher;
  base::MetricsRegistry metrics;
  filter::ImplicitLabels labels;
  filter::sender::DmarcTally tally;
  std::function<void(const Word&)> tell;
  std::optional<Peers> peers;
  std::array<cluster::member::Pipe*, 3> links{};  // The last one that it has opened to each node, which has side 1.
  bool may_own = true;
  bool is_isolated = false;
  // Of fronts.
  std::optional<Front> front;
  cluster::member::Pipe* pipe = nullptr;  // The last one. The node that serves has side 1.
  bool is_fit = true;
  int sessions_ended = 0;
  std::function<void()> on_sessions_ended;
  int readers_ended = 0;
  std::string kept_secret;
};

class TestCluster {
 public:
  static constexpr std::size_t kHome = 0;
  static constexpr std::chrono::milliseconds kSessionsStay{1000};

  explicit TestCluster(smtp::TestBedOptions options = {}) : bed_(std::move(options)) {
    const auto send = [this](gateway::NodeNumber to, std::string question) { return Call(to, std::move(question)); };
    for (std::uint32_t number = 1; number <= 3; ++number)
      MakePeers(nodes_.emplace_back(std::make_unique<TestNode>(&bed_, &worker_, number, send)).get());
    node(kHome).peers->BeginCoordinating();
    home_.emplace(Home::World{.parts = node(kHome).parts(),
                              .serves = [this] { return serves; },
                              .queue_load = [this] { return queue_load; },
                              .on_stopped = [this](const std::string& account) { stopped.push_back(account); },
                              .check_release = CheckRelease,
                              .original_sender = OriginalSender,
                              .other_nodes = [] { return std::size_t{2}; }});
    node(kHome).tell = [this](const Word& word) { home_->Tell(word); };
    for (TestNode* const one : {&node(1), &node(2)}) {
      one->front.emplace(
          Front::World{.parts = one->parts(),
                       .reach = std::bind_front(&TestCluster::Reach, this, one),
                       .prepare = Nothing,
                       .is_fit = [one] { return one->is_fit; },
                       .serves = [] { return false; },
                       .is_cut_off = [one] { return one->is_isolated; },
                       .end_sessions = std::bind_front(EndSessions, one),
                       .end_readers = std::bind_front(EndReaders, one),
                       .keep_scram_secret = [one](std::string secret) { one->kept_secret = std::move(secret); },
                       .pause = std::chrono::milliseconds(1),
                       .sessions_stay = kSessionsStay});
      one->tell = [one](const Word& word) { one->front->Tell(word); };
    }
    AwaitOwners();
  }
  ~TestCluster() {
    bed_.Stop();
    for (const auto& one : nodes_) Isolate(one->number - 1);
    for (const auto& one : nodes_) Run(one->peers->Stop());
    for (const std::size_t n : {1U, 2U}) Run(node(n).front->Stop());
    Run(home_->Stop());
    Run(serving_.Stop());
    for (const auto& one : nodes_) Run(one->answers.Stop());
    for (const auto& one : nodes_) {
      Run(one->teacher.Stop());
      Run(one->router.Stop());
    }
  }

  smtp::TestBed& bed() { return bed_; }
  Home& home() { return *home_; }
  TestNode& node(std::size_t n) { return *nodes_.at(n); }
  Front& front(std::size_t n) { return *node(n).front; }

  template <class T>
  T Run(async::Task<T> task) {
    return bed_.node().Run(std::move(task));
  }
  // False: it has not come true in a minute.
  bool Until(const std::function<bool()>& is_so) {
    const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);
    while (!is_so() && std::chrono::steady_clock::now() < end) Run(async::Sleep(std::chrono::milliseconds(1)));
    return is_so();
  }
  void Follow(std::size_t n) {
    if (n == kHome) return;
    if (node(n).pipe == nullptr) front(n).Start();
    CHECK(Until([&] { return front(n).follows() && front(n).takes_clients(); }));
  }
  // Whether all nodes but the isolated ones have one list of owners that names them, and have loaded their shares.
  bool HaveOwners() {
    std::vector<TestNode*> living;
    for (const auto& one : nodes_) {
      if (!one->is_isolated) living.push_back(one.get());
    }
    return std::ranges::all_of(living, [&](const TestNode* one) {
      const OwnerList& list = one->peers->list();
      return list.id() == living.front()->peers->list().id() && list.nodes().size() == living.size() &&
             !list.NeedsLoad();
    });
  }
  // It lets the coordinator see a change of TestNode::may_own first.
  void AwaitOwners() {
    Run(async::Sleep(3 * kLookEvery));
    CHECK(Until([this] { return HaveOwners(); }));
  }
  // All its links end, and none opens while TestNode::is_isolated is set.
  void Isolate(std::size_t n) {
    node(n).is_isolated = true;
    for (std::size_t other = 0; other < nodes_.size(); ++other) {
      for (cluster::member::Pipe* const pipe : {node(n).links.at(other), node(other).links.at(n), node(n).pipe}) {
        if (pipe != nullptr) pipe->Break();
      }
    }
  }
  // As far as the list of owners goes.
  void MakeCoordinator(std::size_t n) {
    for (const auto& one : nodes_) one->peers->EndCoordinating();
    node(n).peers->BeginCoordinating();
  }
  // A client at that node.
  smtp::TestClient& Connect(std::size_t n) {
    bed_.services().far_answers = [this, n] { return node(n).peers->answers(); };
    return bed_.Connect();
  }

  QueueLoad queue_load;
  std::vector<std::string> stopped;
  bool serves = true;

 private:
  static constexpr std::chrono::milliseconds kLookEvery{1};

  void MakePeers(TestNode* one) {
    const auto other_nodes = [this, one] {
      std::vector<gateway::NodeNumber> others;
      for (const auto& other : nodes_) {
        if (other.get() != one) others.emplace_back(other->number);
      }
      return others;
    };
    one->peers.emplace(Peers::World{.parts = one->parts(),
                                    .answers = &one->answers,
                                    .other_nodes = other_nodes,
                                    .reach = std::bind_front(&TestCluster::ReachPeer, this, one),
                                    .may_own = [this](std::uint32_t number) { return node(number - 1).may_own; },
                                    .on_lost_link =
                                        [one] {
                                          if (one->front) one->front->NoteLostLink();
                                        },
                                    .look_every = kLookEvery});
    one->peers->Start();
  }
  async::Task<base::Result<cluster::member::Reached>> ReachPeer(TestNode* one, gateway::NodeNumber to) {
    using cluster::member::PipeEnd;
    TestNode& other = node(to.value() - 1);
    if (one->is_isolated || other.is_isolated) co_return base::Error(base::Errc::kClosed, "no link");
    cluster::member::Pipe* const pipe = one->links.at(to.value() - 1) =
        &pipes_.emplace_back(bed_.node().executor(), 1u << 20);
    serving_.Spawn(other.peers->Serve(std::make_shared<PipeEnd>(pipe, 1)));
    co_return cluster::member::Reached{.session = std::make_shared<PipeEnd>(pipe, 0), .said = {}};
  }
  async::Task<base::Result<std::string>> Call(gateway::NodeNumber to, std::string question) {
    co_return co_await node(to.value() - 1).router.server().Answer(std::move(question));
  }
  static async::Task<base::Result<>> CheckRelease(mail::Address address) {
    if (address.local == "right") co_return base::Result<>();
    co_return base::Error(base::Errc::kDenied, "it releases nothing");
  }
  static std::optional<base::Result<mail::Address>> OriginalSender(const mail::Address& address) {
    if (address.local == "SRS-right") return mail::Address::Parse("first@remote.test", mail::kStoredAddress);
    if (address.local != "SRS-forged") return std::nullopt;
    return base::Result<mail::Address>(base::Error(base::Errc::kDenied, "not made here"));
  }
  static async::Task<void> Nothing() { co_return; }
  static async::Task<void> EndSessions(TestNode* one) {
    one->sessions_ended += 1;
    if (one->on_sessions_ended) one->on_sessions_ended();
    co_return;
  }
  static async::Task<void> EndReaders(TestNode* one) {
    one->readers_ended += 1;
    co_return;
  }
  async::Task<base::Result<cluster::member::Reached>> Reach(TestNode* one) {
    using cluster::member::PipeEnd;
    if (one->is_isolated) co_return base::Error(base::Errc::kBusy, "no link");
    one->pipe = &pipes_.emplace_back(bed_.node().executor(), 1u << 20);
    serving_.Spawn(home_->Serve(std::make_shared<PipeEnd>(one->pipe, 1)));
    co_return cluster::member::Reached{.session = std::make_shared<PipeEnd>(one->pipe, 0), .said = {}};
  }

  smtp::TestBed bed_;
  async::WorkerPool worker_{{.name = "test-fronts"}};
  std::list<cluster::member::Pipe> pipes_;
  std::vector<std::unique_ptr<TestNode>> nodes_;
  std::optional<Home> home_;
  async::TaskGroup serving_{bed_.node().executor(), "test"};
};

}  // namespace front
