// For tests: a node that serves and two fronts, which share one store and queue. Each has its own filter.
#pragma once

#include <array>
#include <chrono>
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
#include "gateway/router.h"
#include "smtp/server/testing.h"

namespace front {

// What each of the three has.
struct TestNode {
  TestNode(smtp::TestBed* bed, async::WorkerPool* worker, std::uint64_t seed)
      : router({bed->node().executor(), &bed->node().log(), &bed->node().store(), &bed->node().clock(), nullptr,
                &bed->queue()}),
        mail({bed->node().executor(), &bed->node().log(), &bed->node().store(), &bed->queue(), &router}),
        authenticator(&directory, &bed->node().clock(), {.wait = std::bind_front(Wait, this)}),
        clock(&bed->node().clock()),
        classifier(filter::learn::Classifier(seed)),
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
        labels({.executor = mail.home(),
                .clock = clock,
                .teacher = &teacher,
                .metrics = filter::AddImplicitMetrics(&metrics)}) {
    senders.SetEcho([this](std::string fact) { tell(word::Fact{std::move(fact)}); });
    tally.SetOn(true);
    authenticator.SetOtherNodes(
        {.reserve = std::bind_front(Reserve, this),
         .tell = [this](const auth::Attempt& attempt, bool is_right) { tell(word::Login{attempt, is_right}); },
         .forget = [this](const std::string& address) { tell(word::NewCredentials{address}); }});
    submissions.SetEcho([this](std::string_view account, std::uint64_t recipients, const auto& rates) {
      tell(word::Submitted{std::string(account), recipients, rates});
    });
  }
  Parts parts() {
    return {mail.home(), &mail, &router, &teacher, &labels, &senders, &tally, &authenticator, &submissions, clock};
  }
  static async::Task<void> Wait(TestNode* node, std::chrono::milliseconds time) {
    node->waits.push_back(time);
    co_return;
  }
  static async::Task<std::optional<base::Result<std::chrono::milliseconds>>> Reserve(TestNode* node,
                                                                                     auth::Attempt attempt) {
    if (!node->front) co_return std::nullopt;
    co_return co_await node->front->users().Reserve(std::move(attempt));
  }

  gateway::Router router;
  gateway::Client mail;
  auth::MapDirectory directory;
  auth::Authenticator authenticator;
  std::vector<std::chrono::milliseconds> waits;  // Of logins.
  smtp::SubmissionLimit submissions;
  const base::Clock* clock;
  filter::SharedClassifier classifier;
  filter::KnownSenders senders;
  filter::Trainer teacher;
  base::MetricsRegistry metrics;
  filter::ImplicitLabels labels;
  filter::sender::DmarcTally tally;
  std::function<void(const Word&)> tell;
  // Of fronts.
  std::optional<Front> front;
  cluster::member::Pipe* pipe = nullptr;  // The last one. The node that serves has side 1.
  bool is_fit = true;
  std::vector<std::chrono::milliseconds> graces;  // With which its sessions were ended.
  std::function<void()> on_sessions_ended;
  int readers_ended = 0;
  std::string kept_secret;
};

class TestCluster {
 public:
  static constexpr std::size_t kHome = 0;
  static constexpr std::chrono::milliseconds kReadersStay{1000};

  explicit TestCluster(smtp::TestBedOptions options = {}) : bed_(std::move(options)) {
    for (std::uint64_t seed = 1; seed <= 3; ++seed) nodes_.push_back(std::make_unique<TestNode>(&bed_, &worker_, seed));
    answers_.emplace(&node(kHome).mail, node(kHome).clock,
                     smtp::OpenAnswersOptions{.written_after = std::chrono::milliseconds(2)});
    bed_.services().answers = &answers();
    home_.emplace(Home::World{.parts = node(kHome).parts(),
                              .serves = [this] { return serves; },
                              .answers = &answers(),
                              .recent = &recent,
                              .maildrops = &maildrops,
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
                       .end_sessions = std::bind_front(EndSessions, one),
                       .end_readers = std::bind_front(EndReaders, one),
                       .keep_scram_secret = [one](std::string secret) { one->kept_secret = std::move(secret); },
                       .pause = std::chrono::milliseconds(1),
                       .readers_stay = kReadersStay});
      one->tell = [one](const Word& word) { one->front->Tell(word); };
    }
  }
  ~TestCluster() {
    bed_.Stop();
    for (const std::size_t n : {1U, 2U}) Run(node(n).front->Stop());
    Run(home_->Stop());
    Run(serving_.Stop());
    Run(answers_->Stop());
    for (const auto& one : nodes_) {
      Run(one->labels.Stop());
      Run(one->teacher.Stop());
      Run(one->router.Stop());
    }
  }

  smtp::TestBed& bed() { return bed_; }
  smtp::OpenAnswers& answers() { return *answers_; }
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
    if (n == kHome || front(n).follows()) return;
    if (node(n).pipe == nullptr) front(n).Start();
    CHECK(Until([&] { return front(n).takes_clients(); }));
  }
  // A client at that node.
  smtp::TestClient& Connect(std::size_t n) {
    Follow(n);
    bed_.services().far_answers = [this, n] { return n == kHome ? nullptr : front(n).answers(); };
    return bed_.Connect();
  }

  QueueLoad queue_load;
  std::vector<std::string> stopped;
  bool serves = true;
  imap::RecentTracker recent;
  pop3::MaildropLocks maildrops;

 private:
  static base::Result<> CheckRelease(const mail::Address& address) {
    if (address.local == "right") return {};
    return base::Error(base::Errc::kDenied, "it releases nothing");
  }
  static std::optional<base::Result<mail::Address>> OriginalSender(const mail::Address& address) {
    if (address.local == "SRS-right") return mail::Address::Parse("first@remote.test", mail::kStoredAddress);
    if (address.local != "SRS-forged") return std::nullopt;
    return base::Result<mail::Address>(base::Error(base::Errc::kDenied, "not made here"));
  }
  static async::Task<void> Nothing() { co_return; }
  static async::Task<void> EndSessions(TestNode* one, std::chrono::milliseconds grace) {
    one->graces.push_back(grace);
    if (one->on_sessions_ended) one->on_sessions_ended();
    co_return;
  }
  static async::Task<void> EndReaders(TestNode* one) {
    one->readers_ended += 1;
    co_return;
  }
  async::Task<base::Result<cluster::member::Reached>> Reach(TestNode* one) {
    using cluster::member::PipeEnd;
    one->pipe = &pipes_.emplace_back(bed_.node().executor(), 1u << 20);
    serving_.Spawn(home_->Serve(std::make_shared<PipeEnd>(one->pipe, 1)));
    co_return cluster::member::Reached{.session = std::make_shared<PipeEnd>(one->pipe, 0), .said = {}};
  }

  smtp::TestBed bed_;
  async::WorkerPool worker_{{.name = "test-fronts"}};
  std::list<cluster::member::Pipe> pipes_;
  std::vector<std::unique_ptr<TestNode>> nodes_;
  std::optional<smtp::OpenAnswers> answers_;
  std::optional<Home> home_;
  async::TaskGroup serving_{bed_.node().executor(), "test"};
};

}  // namespace front
