#include "filter/training/learn_implicit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/given.h"
#include "filter/training/learn_sample.h"
#include "mail/address/spam_trap.h"
#include "mail/header/verdict_fields.h"
#include "service/runner.h"
#include "store/testing.h"

namespace filter {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr char kReader[] = "alice@example.test";
constexpr store::MailboxId kFolder(7);

std::string DeliveredMail(std::string_view subject, std::optional<mail::Class> cls = mail::Class::kNormal) {
  return (cls ? mail::MakeVerdictFields({.cls = *cls}, 6) : "") +
         "Received: from shop.test (shop.test [192.0.2.1]) by mx.example.test; Thu, 24 Dec 2026 06:00:00 +0000\r\n"
         "From: news@shop.test\r\nSubject: " +
         std::string(subject) +
         "\r\n\r\nDear customer, the parcel with your new garden chairs waits at our depot since Monday because nobody "
         "has paid the small customs fee yet. Please confirm address and card within two days.\r\n";
}

class ImplicitLabelsTest : public ::testing::Test {
 protected:
  ImplicitLabelsTest() {
    runner_.Add(service::Phase::kDelivery, &labels_);
    runner_.Start();
  }
  ~ImplicitLabelsTest() override {
    node_.Run(runner_.Stop());
    node_.Run(teacher_.Stop());
  }

  void Read(std::vector<std::uint32_t> uids, std::string account = kReader) {
    labels_.Add({.account = std::move(account), .mailbox = kFolder, .uids = std::move(uids), .label = Label::kRead});
  }
  // Moves the clock, and returns when so many mails are still waiting.
  void Pass(std::chrono::seconds time, std::size_t waiting = 0) {
    clock_.Advance(time);
    labels_.SetSettings(settings_);  // Wakes it.
    const auto end = std::chrono::steady_clock::now() + 1min;
    do {
      node_.Run(async::Sleep(1ms));
    } while (labels_.waiting() != waiting && std::chrono::steady_clock::now() < end);
    ASSERT_EQ(labels_.waiting(), waiting);
  }
  learn::Opinion OpinionOf(const std::string& delivered, std::string_view user = kReader) const {
    return classifier_.Judge({.message = ReadKeptMail(delivered).text, .user = user});
  }
  double ScoreOf(const std::string& delivered) const {
    return classifier_.ForTeacher().Score({.message = ReadKeptMail(delivered).text, .user = kReader});
  }
  async::Task<std::optional<std::string>> Find(const ImplicitLabels::ReadMail& mail) const {
    const auto found = folder_.find(mail.uid);
    return async::Given(found == folder_.end() ? std::nullopt : std::optional(found->second));
  }

  std::map<std::uint32_t, std::string> folder_;
  ImplicitLabels::ByTime read_before_start_;
  std::vector<std::string> learned_;
  int reports_ = 0;
  ImplicitLabels::Settings settings_;
  store::TestNode node_;
  base::SimClock clock_;
  async::WorkerPool worker_{{.name = "test-implicit"}};
  base::MetricsRegistry registry_;
  ImplicitMetrics metrics_ = AddImplicitMetrics(&registry_);
  SharedClassifier classifier_{learn::Classifier(1)};
  Trainer teacher_{{.executor = node_.executor(),
                    .store = &node_.store(),
                    .read = nullptr,
                    .clock = &clock_,
                    .worker = &worker_,
                    .classifier = &classifier_,
                    .on_lesson = [this](auto&&...) { reports_ += 1; }}};
  ImplicitLabels labels_{{.clock = &clock_,
                          .teacher = &teacher_,
                          .read_if_kept = [this](const ImplicitLabels::ReadMail& mail) { return Find(mail); },
                          .list_read = [this](auto, auto) { return async::Given(read_before_start_); },
                          .on_kept = [this](std::string_view bytes) { learned_.emplace_back(bytes); },
                          .metrics = metrics_}};
  service::Runner runner_{{.executor = node_.executor(), .clock = &clock_}};
};

TEST_F(ImplicitLabelsTest, AReadMailIsLearnedOnlyIfItIsStillThereAfterTheDelay) {
  folder_ = {{1, DeliveredMail("kept")}, {2, DeliveredMail("deleted")}, {3, DeliveredMail("read later")}};
  Read({1, 2});
  Pass(23h, 2);
  EXPECT_THAT(learned_, IsEmpty());
  folder_.erase(2);
  Read({1, 3});
  Pass(1h, 1);
  EXPECT_THAT(learned_, ElementsAre(folder_[1]));
  EXPECT_EQ(metrics_.not_kept->value(), 1);
  EXPECT_EQ(reports_, 0);
}

TEST_F(ImplicitLabelsTest, SuspectUnjudgedAndTrappedMailIsNotLearned) {
  folder_ = {{1, DeliveredMail("a", mail::Class::kSuspect)},
             {2, DeliveredMail("b", mail::Class::kHeld)},
             {3, DeliveredMail("c", std::nullopt)},
             {4, DeliveredMail("d")}};
  Read({1, 2, 3});
  Read({4}, std::string(mail::kSpamTrapAccount));
  Pass(24h);
  EXPECT_THAT(learned_, IsEmpty());
  EXPECT_EQ(metrics_.unsuitable->value(), 3);
}

TEST_F(ImplicitLabelsTest, AMailThatIsReadAndLaterArchivedIsLearnedOnce) {
  folder_ = {{1, DeliveredMail("a")}, {2, DeliveredMail("a")}};
  for (const std::uint32_t uid : {1U, 2U}) {
    Read({uid});
    Pass(24h);
  }
  EXPECT_EQ(learned_.size(), 1);
}

TEST_F(ImplicitLabelsTest, ALaterReportOverridesItAndKeptCopiesDoNotEndACampaign) {
  folder_ = {{1, DeliveredMail("parcel 1")}, {2, DeliveredMail("parcel 2")}};
  const std::string next = DeliveredMail("parcel 3");
  Read({1});
  Pass(24h);
  ASSERT_EQ(learned_.size(), 1);
  const double as_kept = ScoreOf(next);
  for (const char* const account : {kReader, "bob@example.test"}) {
    EXPECT_TRUE(node_.Run(teacher_.Learn(folder_[1], Label::kSpam, account)).is_new);
    EXPECT_GT(OpinionOf(next).reported, 0.9);
  }
  EXPECT_GT(ScoreOf(next), std::max(as_kept, 0.0));
  Read({2}, "carol@example.test");
  Pass(24h);
  EXPECT_EQ(learned_.size(), 1);
  EXPECT_GT(OpinionOf(next, "carol@example.test").reported, 0.9);
}

TEST_F(ImplicitLabelsTest, OfAFolderThatIsMarkedAsReadOnlyTheNewestMailsWait) {
  std::vector<std::uint32_t> all;
  for (std::uint32_t uid = 1; uid <= 5000; ++uid) all.push_back(uid);
  folder_ = {{4800, DeliveredMail("old")}, {5000, DeliveredMail("new")}};
  Read(all);
  EXPECT_LE(labels_.waiting(), 200);
  EXPECT_EQ(labels_.waiting() + metrics_.over_budget->value(), all.size());
  Pass(24h);
  EXPECT_THAT(learned_, ElementsAre(folder_[5000]));
}

TEST_F(ImplicitLabelsTest, AfterARestartReadMailWaitsFromItsArrivalAndAnHourAtLeast) {
  folder_ = {{1, DeliveredMail("a")}, {2, DeliveredMail("b")}};
  read_before_start_ = {{clock_.WallNow() - 23h - 59min, {kReader, kFolder, 1}},
                        {clock_.WallNow() - 10h, {kReader, kFolder, 2}}};
  labels_.Resume();
  Pass(59min, 2);
  Pass(1min, 1);
  EXPECT_THAT(learned_, ElementsAre(folder_[1]));
  Pass(13h);
  EXPECT_EQ(learned_.size(), 2);
}

TEST_F(ImplicitLabelsTest, CanBeSwitchedOff) {
  folder_ = {{1, DeliveredMail("a")}, {2, DeliveredMail("b")}};
  Read({1});
  EXPECT_TRUE(labels_.AdmitFromCorrespondent(kReader));
  settings_.is_on = false;
  Pass(24h);
  Read({2});
  EXPECT_EQ(labels_.waiting(), 0);
  EXPECT_FALSE(labels_.AdmitFromCorrespondent(kReader));
  EXPECT_THAT(learned_, IsEmpty());
}

}  // namespace
}  // namespace filter
