#include "deliver/tls_policy/sts_cache.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/tls_policy/policy_testing.h"

namespace deliver::tls_policy {
namespace {

using base::Errc;
using base::Error;
using Mode = StsPolicy::Mode;
using std::chrono::hours;
using std::chrono::seconds;
using testing::ElementsAre;

std::string PolicyText(const std::string& mode, int max_age = 604'800) {
  return "version: STSv1\nmode: " + mode + "\nmx: mx.a.test\nmax_age: " + std::to_string(max_age) + "\n";
}

class StsCacheTest : public testing::Test {
 protected:
  ~StsCacheTest() override { bed_.Run(cache_.Stop()); }

  static async::Task<base::Result<std::string>> Give(base::Result<std::string> text) { co_return text; }
  StsCache::World World() {
    return {.executor = bed_.context.get_executor(),
            .resolver = &bed_.resolver,
            .clock = &bed_.clock,
            .fetch =
                [this](std::string domain) {
                  fetched_.push_back(std::move(domain));
                  return Give(web_);
                },
            .metrics = bed_.counters.metrics().sts_policies};
  }
  // Of a.test: "enforce", "testing", "none", or why there is none.
  std::string Find(StsCache* cache) {
    const StsAnswer answer = bed_.Run(cache->Find("a.test"));
    if (answer.policy == nullptr) return answer.failure.empty() ? "none" : std::string(answer.failure);
    return answer.policy->mode == Mode::kEnforce ? "enforce" : "testing";
  }
  std::string Find() { return Find(&cache_); }
  // What was begun in the background ends.
  void Settle() {
    bed_.context.restart();
    bed_.context.poll();
  }

  PolicyBed bed_;
  base::Result<std::string> web_ = PolicyText("enforce");
  std::vector<std::string> fetched_;
  StsCache cache_{World(), {}};
};

TEST_F(StsCacheTest, ADomainWithoutARecordCostsOneQuestion) {
  EXPECT_EQ(Find(), "none");
  EXPECT_EQ(Find(), "none");
  EXPECT_THAT(bed_.resolver.asked(), ElementsAre("TXT _mta-sts.a.test", "TXT _mta-sts.a.test"));
  EXPECT_TRUE(fetched_.empty());
}

TEST_F(StsCacheTest, FetchesOnceAndAgainWhenTheIdChanges) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  EXPECT_EQ(Find(), "enforce");
  EXPECT_EQ(Find(), "enforce");
  EXPECT_THAT(fetched_, ElementsAre("a.test"));
  bed_.dns = {};
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=2");
  web_ = PolicyText("testing");
  EXPECT_EQ(Find(), "testing");
  EXPECT_EQ(fetched_.size(), 2u);
  EXPECT_EQ(bed_.counters.fetched.value(), 2u);
}

TEST_F(StsCacheTest, FetchesASuspectPolicyAgainUnderTheSameId) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  EXPECT_EQ(Find(), "enforce");
  web_ = PolicyText("testing");
  cache_.Suspect("a.test");
  EXPECT_EQ(Find(), "enforce") << "not for each mail";
  bed_.clock.Advance(seconds(10));
  EXPECT_EQ(Find(), "testing");
  bed_.clock.Advance(seconds(10));
  EXPECT_EQ(Find(), "testing");
  EXPECT_EQ(fetched_.size(), 2u);
}

TEST_F(StsCacheTest, KeepsASuspectPolicyThatCannotBeFetched) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  EXPECT_EQ(Find(), "enforce");
  web_ = Error(Errc::kIo, "connection refused");
  cache_.Suspect("a.test");
  bed_.clock.Advance(seconds(10));
  EXPECT_EQ(Find(), "enforce");
  EXPECT_EQ(fetched_.size(), 2u);
}

TEST_F(StsCacheTest, WhoSuppressesAnswersCannotTakeAPolicyAway) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  EXPECT_EQ(Find(), "enforce");
  bed_.dns = {};
  EXPECT_EQ(Find(), "enforce") << "no record any more";
  bed_.dns.Fail("_mta-sts.a.test", net::DnsType::kTxt);
  EXPECT_EQ(Find(), "enforce") << "no answer";
  bed_.dns = {};
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=2");
  web_ = Error(Errc::kIo, "nobody there");
  EXPECT_EQ(Find(), "enforce") << "no web server";
  bed_.clock.Advance(hours(24 * 7));
  EXPECT_EQ(Find(), "sts-policy-fetch-error") << "its time is over";
}

TEST_F(StsCacheTest, APolicyInUseIsRenewedBeforeItEnds) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  for (int day = 0; day < 30; ++day) {
    EXPECT_EQ(Find(), "enforce");
    Settle();
    bed_.clock.Advance(hours(25));
  }
  EXPECT_EQ(fetched_.size(), 30u);
}

TEST_F(StsCacheTest, AFailureIsToldByItsKindAndNotTriedWithEachMail) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  const struct {
    base::Result<std::string> web;
    std::string told;
  } rows[] = {{Error(Errc::kNotFound, "404"), "sts-policy-fetch-error"},
              {Error(Errc::kDenied, "expired"), "sts-webpki-invalid"},
              {"<html></html>", "sts-policy-invalid"}};
  for (const auto& row : rows) {
    fetched_.clear();
    web_ = row.web;
    EXPECT_EQ(Find(), row.told);
    EXPECT_EQ(Find(), row.told);
    EXPECT_EQ(fetched_.size(), 1u);
    bed_.clock.Advance(seconds(301));
  }
  web_ = PolicyText("enforce");
  EXPECT_EQ(Find(), "enforce");
}

TEST_F(StsCacheTest, APolicyOfNoneIsNoneAndRemembered) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  web_ = PolicyText("none");
  EXPECT_EQ(Find(), "none");
  EXPECT_EQ(Find(), "none");
  EXPECT_EQ(fetched_.size(), 1u);
}

TEST_F(StsCacheTest, KeepsPoliciesOverARestart) {
  bed_.AddTxt("_mta-sts.a.test", "v=STSv1; id=1");
  EXPECT_EQ(Find(), "enforce");
  const std::string saved = cache_.Save();
  bed_.dns = {};
  StsCache after(World(), {});
  after.Load("rubbish\n\nb.test 1\nmore\n\n" + saved);
  EXPECT_EQ(Find(&after), "enforce");
  EXPECT_EQ(after.Save(), saved);
  bed_.clock.Advance(hours(24 * 7));
  StsCache much_later(World(), {});
  much_later.Load(saved);
  EXPECT_EQ(Find(&much_later), "none");
  bed_.Run(after.Stop());
  bed_.Run(much_later.Stop());
}

}  // namespace
}  // namespace deliver::tls_policy
