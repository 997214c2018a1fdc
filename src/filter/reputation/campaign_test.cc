// The points of campaigns in a verdict, and the memory of recent copies.
#include <memory>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "filter/filter.h"
#include "filter/reputation/campaign_copies.h"
#include "filter/reputation/campaign_points.h"
#include "filter/steps/learn_step.h"
#include "filter/testing.h"
#include "mail/address/spam_trap.h"

namespace filter {
namespace {

// Made up by a model.
std::string ParcelCopy(int number, const std::string& fields = "") {
  return OrderlyMail(fields,
                     "Dear customer, the parcel with your new garden chairs waits at our depot since Monday because "
                     "nobody has paid the small customs fee yet. Please confirm address and card within two days, "
                     "otherwise we return everything to the sender. Number " +
                         std::to_string(number) + "\r\n")
      .text;
}

// For a stranger and for alice.
std::vector<Acquaintance> OfTrustedSender() {
  return {2, Acquaintance{.is_trusted = true}};
}

class FindingsStep final : public Step {
 public:
  explicit FindingsStep(Findings findings) : findings_(std::move(findings)) {}
  std::string_view name() const override { return "header"; }
  Phase phase() const override { return Phase::kContent; }
  async::Task<void> Look(const Mail*, net::Resolver*, Findings* findings) const override {
    *findings = findings_;
    co_return;
  }

 private:
  Findings findings_;
};

class CampaignVerdict : public ::testing::Test {
 protected:
  void Report(std::string_view user) {
    classifier_->With([&](learn::Classifier& taught) { taught.Teach({.message = ParcelCopy(1), .user = user}, true); });
  }
  mail::Verdict Judge(const Findings& found, const std::string& text = ParcelCopy(2)) {
    rules_.steps = {std::make_shared<FindingsStep>(found), std::make_shared<LearnStep>(classifier_)};
    Filter filter({.executor = context_.get_executor(), .clock = &clock_, .senders = &senders_, .copies = &copies_},
                  rules_);
    const auto inspection = filter.Inspect(arrival_);
    inspection->Add(text);
    mail::Verdict verdict = async::RunTask(context_, inspection->End()).verdict;
    async::RunTask(context_, filter.Stop());
    return verdict;
  }

  asio::io_context context_{1};
  base::SimClock clock_;
  KnownSenders senders_{&clock_};
  RecentCopies copies_;
  Rules rules_;
  Arrival arrival_{.client_ip = "203.0.113.9",
                   .sender = "ann@remote.test",
                   .recipients = {"alice@example.test"},
                   .accounts = {"alice@example.test"}};
  std::shared_ptr<SharedClassifier> classifier_ =
      std::make_shared<SharedClassifier>(learn::Classifier(1, learn::Classifier::Start::kEmpty));
};

TEST_F(CampaignVerdict, IsSuspectUnlessTheOperatorHasChosenOtherwise) {
  Report(mail::kSpamTrapAccount);
  const struct {
    Findings found;
    mail::Class expected;
  } rows[] = {
      {{}, mail::Class::kSuspect},
      {{.reasons = {{"looks_good", -4, ""}, {"good_reputation", -2, ""}, {"rspamd", -9, ""}}}, mail::Class::kSuspect},
      {{.reasons = {{"program_attached", 18, ""}}}, mail::Class::kSuspect},
      {{.reasons = {{"program_attached", 21, ""}}}, mail::Class::kHeld},
      {{.reasons = {{"our_printer", -10, ""}}, .points_of_rules = -10}, mail::Class::kNormal},
      {{.reasons = {{"dns_list", -5, ""}}}, mail::Class::kNormal},
      {{.acquaintances = OfTrustedSender()}, mail::Class::kNormal},
  };
  for (const auto& row : rows) {
    const mail::Verdict verdict = Judge(row.found);
    EXPECT_EQ(verdict.cls, row.expected) << Names(row.found);
    double sum = 0;
    for (const mail::Reason& reason : verdict.reasons) sum += reason.weight;
    EXPECT_NEAR(sum, verdict.score, 1e-9) << Names(row.found);
  }
}

TEST_F(CampaignVerdict, IsSuspectAndNeverHeldWhereverTheThresholdsAre) {
  Report(mail::kSpamTrapAccount);
  for (const double threshold : {2, 6, 15}) {
    rules_.suspect_from = rules_.held_from = threshold;
    EXPECT_EQ(Judge({.reasons = {{"no_date", 1, ""}}}).cls, mail::Class::kSuspect) << threshold;
  }
}

TEST_F(CampaignVerdict, DoesNotCountAgainstALoggedInUserOrABounce) {
  Report("");
  arrival_.sender = "";
  EXPECT_EQ(Judge({}).cls, mail::Class::kSuspect) << "an empty sender alone is no way around";
  EXPECT_EQ(PointsOfReason(Judge({}, ParcelCopy(2, "Content-Type: multipart/report\r\n")), kReportedReason), 0);
  arrival_ = {.account = "bob@example.test", .sender = "bob@example.test", .recipients = {}};
  EXPECT_EQ(PointsOfReason(Judge({}), kReportedReason), 0);
}

TEST_F(CampaignVerdict, OfTheRecipientsOwnReportCountsAgainstATrustedSender) {
  Report("alice@example.test");
  EXPECT_EQ(Judge({.reasons = {{"good_reputation", -2, ""}}, .acquaintances = OfTrustedSender()}).cls,
            mail::Class::kSuspect);
}

TEST_F(CampaignVerdict, GivesTheClientNoBadReputation) {
  Report(mail::kSpamTrapAccount);
  for (int i = 0; i < 20; ++i) Judge({});
  EXPECT_EQ(senders_.PointsOf(arrival_.client_ip), 0);
}

TEST_F(CampaignVerdict, IsRememberedOnlyWhereACampaignWouldChangeIt) {
  Judge({.acquaintances = OfTrustedSender()});
  Judge({.reasons = {{"our_printer", -10, ""}}, .points_of_rules = -10});
  Judge({.reasons = {{"program_attached", 7, ""}}});
  arrival_.is_trial = true;
  Judge({});
  EXPECT_TRUE(copies_.empty());
  arrival_.is_trial = false;
  Judge({});
  EXPECT_EQ(copies_.FindLike(classifier_->ForTeacher().SketchOf(ParcelCopy(3)), clock_.WallNow()).size(), 1u);
}

TEST(RecentCopies, ForgetTheOldestBeyondTheirLimits) {
  using std::chrono::hours;
  RecentCopies copies({.bytes_max = 10'000, .age_max = hours(72)});
  RecentCopy copy{.mail_id = "0123456789abcdef", .accounts = {"alice@example.test"}};
  copy.sketch.fill(1);
  for (int i = 0; i < 1000; ++i) copies.Add(copy);
  const std::vector<RecentCopies::Number> found = copies.FindLike(copy.sketch, copy.received);
  ASSERT_THAT(found.size(), testing::AllOf(testing::Ge(10u), testing::Le(10'000 / sizeof(RecentCopy))));
  EXPECT_EQ(found.back(), 999u);
  EXPECT_FALSE(copies.Get(0).has_value());
  copies.SetAccounts(999, {});
  EXPECT_EQ(copies.FindLike(copy.sketch, copy.received).back(), 998u);
  EXPECT_TRUE(copies.FindLike(copy.sketch, copy.received + hours(73)).empty());
  copy.received += hours(73);
  copies.Add(copy);
  EXPECT_FALSE(copies.Get(999).has_value());
  EXPECT_TRUE(copies.Get(1000).has_value());
}

}  // namespace
}  // namespace filter
