#include "budget/request_budget.h"

#include <algorithm>
#include <deque>
#include <optional>
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/task_group.h"
#include "async/testing.h"
#include "base/check.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "budget/held_response.h"

namespace budget {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kMiB = 1u << 20;

async::Task<void> HoldInto(Lease* lease, std::uint64_t bytes, std::optional<bool>* outcome) {
  *outcome = (co_await lease->Hold(bytes)).has_value();
}

// Requests have 64 MiB.
class RequestBudgetTest : public ::testing::Test {
 protected:
  void TearDown() override {
    async::RunTask(context_, tasks_.Stop());
    leases_.clear();
    EXPECT_EQ(budget_.held_bytes(), 0u);
    EXPECT_EQ(pool_.used_bytes(), 0u);
  }

  bool Takes(Lease* lease, std::uint64_t bytes) {
    return async::RunTask(context_, lease->Hold(bytes, Taking::kAtOnce)).has_value();
  }
  // A request that has grown to `bytes`. Null: that is not possible now.
  Lease* Begin(const std::string& user, std::uint64_t bytes = Lease::kRequestBytes) {
    Lease* const lease = &leases_.emplace_back(&budget_, user);
    if (Takes(lease, Lease::kRequestBytes) && Takes(lease, bytes)) return lease;
    leases_.pop_back();
    return nullptr;
  }
  // Returns where the outcome will be.
  const std::optional<bool>* Await(Lease* lease, std::uint64_t bytes) {
    tasks_.Spawn(HoldInto(lease, bytes, &outcomes_.emplace_back()));
    RunReady();
    return &outcomes_.back();
  }
  void RunReady() {
    context_.restart();
    context_.poll();
  }

  asio::io_context context_;
  base::SimClock clock_;
  mffs::BufferPool pool_{context_.get_executor(), {.budget_bytes = 128 * kMiB}};
  RequestBudget budget_{&pool_, &clock_, {.wait_max = 1h}};
  std::deque<Lease> leases_;
  std::deque<std::optional<bool>> outcomes_;
  async::TaskGroup tasks_{context_.get_executor(), "requests"};
};

TEST_F(RequestBudgetTest, TakesItsMemoryFromTheMailBuffers) {
  Lease* const lease = Begin("ann", 10 * kMiB);
  EXPECT_EQ(pool_.used_bytes(), 10 * kMiB);
  lease->ShrinkTo(kMiB);
  EXPECT_EQ(pool_.used_bytes(), kMiB);
  EXPECT_EQ(budget_.TakePeakBytes(), 10 * kMiB);
  EXPECT_EQ(budget_.TakePeakBytes(), kMiB);
}

TEST_F(RequestBudgetTest, DoesNotTakeBuffersTwice) {
  Lease* const lease = Begin("ann");
  const std::uint64_t before = pool_.used_bytes();
  EXPECT_TRUE(async::RunTask(context_, lease->Hold(kMiB, Taking::kAsBuffers)));
  EXPECT_EQ(std::pair(budget_.held_bytes(), pool_.used_bytes()), std::pair(kMiB, before));
}

TEST_F(RequestBudgetTest, LetsOneRequestAtATimeExceedIt) {
  Lease* const first = Begin("ann", 200 * kMiB);
  ASSERT_NE(first, nullptr);
  const std::optional<bool>* const second = Await(Begin("bob"), 200 * kMiB);
  EXPECT_EQ(*second, std::nullopt);
  first->ShrinkTo(kMiB);
  RunReady();
  EXPECT_EQ(*second, true);
}

TEST_F(RequestBudgetTest, LeavesRoomBesideOneUserWhoTakesAll) {
  while (Begin("ann", kMiB) != nullptr) {
  }
  EXPECT_NE(Begin("bob", 20 * kMiB - kMiB), nullptr);
}

TEST_F(RequestBudgetTest, LeavesRoomForSmallRequestsAndMailBesideFiftyUsersWhoTakeAll) {
  for (const std::uint64_t bytes : {8 * kMiB, kMiB, Lease::kRequestBytes}) {
    for (int attempt = 0; attempt < 50 * 44; ++attempt) Begin(std::to_string(attempt % 50), bytes);
  }
  EXPECT_NE(Begin("ann", kMiB / 4), nullptr);
  EXPECT_LE(pool_.used_bytes(), 64 * kMiB);
}

TEST_F(RequestBudgetTest, ServesFirstTheUserWhoHoldsLeast) {
  Lease* const first = Begin("ann", 100 * kMiB);
  const std::optional<bool>* const older = Await(Begin("bob", 10 * kMiB), 100 * kMiB);
  const std::optional<bool>* const modest = Await(Begin("cat"), 100 * kMiB);
  first->ShrinkTo(0);
  RunReady();
  EXPECT_EQ(*older, std::nullopt);
  EXPECT_EQ(*modest, true);
}

TEST_F(RequestBudgetTest, LetsSeveralTasksOfARequestWaitForItsLease) {
  Lease* const first = Begin("ann", 100 * kMiB);
  Lease* const shared = Begin("bob");
  for (const std::uint64_t bytes : {50 * kMiB, 70 * kMiB, 30 * kMiB}) Await(shared, bytes);
  ASSERT_EQ(budget_.waiting(), 1u);
  first->ShrinkTo(0);
  RunReady();
  EXPECT_EQ(std::ranges::count(outcomes_, std::optional(true)), 3);
  EXPECT_EQ(budget_.held_bytes(), 70 * kMiB);
}

TEST_F(RequestBudgetTest, RefusesAfterTheWaitAndKeepsWhatWasHeld) {
  RequestBudget impatient(&pool_, &clock_, {.wait_max = 1ms});
  Lease first(&impatient, "ann");
  Lease second(&impatient, "bob");
  ASSERT_TRUE(Takes(&first, kMiB) && Takes(&first, 100 * kMiB) && Takes(&second, kMiB));
  EXPECT_EQ(async::RunTask(context_, second.Hold(100 * kMiB)).error().code(), base::Errc::kBusy);
  EXPECT_EQ(impatient.held_bytes(), 101 * kMiB);
  EXPECT_EQ(impatient.waiting(), 0u);
}

TEST_F(RequestBudgetTest, ForgetsAWaitThatIsCancelled) {
  Begin("ann", 100 * kMiB);
  Await(Begin("bob"), 100 * kMiB);
  EXPECT_EQ(budget_.waiting(), 1u);
  async::RunTask(context_, tasks_.Stop());
  EXPECT_EQ(budget_.waiting(), 0u);
  EXPECT_NE(Begin("bob"), nullptr);
}

TEST_F(RequestBudgetTest, EndsASlowResponseOnlyForAUserWhoAsksForLess) {
  auto memory = std::make_unique<Lease>(&budget_, "ann");
  ASSERT_TRUE(Takes(memory.get(), kMiB) && Takes(memory.get(), 60 * kMiB));
  net::http::Response response{.body = std::string(kMiB, 'x')};
  HoldUntilSent(std::move(memory), nullptr, &response);
  const Lease* const modest = Begin("cat", kMiB);
  EXPECT_EQ(Begin("bob", 30 * kMiB), nullptr);
  EXPECT_TRUE(async::RunTask(context_, response.body_stream->Read()));
  clock_.Advance(61s);
  EXPECT_EQ(Begin("ann", 30 * kMiB), nullptr);
  EXPECT_TRUE(async::RunTask(context_, response.body_stream->Read()));
  EXPECT_EQ(Begin("bob", 30 * kMiB), nullptr);
  EXPECT_FALSE(async::RunTask(context_, response.body_stream->Read()));
  EXPECT_TRUE(modest->CheckInTime());
}

async::Task<void> GrowInSteps(RequestBudget* budget, base::Random* random, int* finished) {
  Lease lease(budget, std::to_string(random->Next() % 20));
  CHECK((co_await lease.Hold(Lease::kRequestBytes)).has_value());
  for (std::uint64_t steps = random->Next() % 20; steps > 0; --steps) {
    CHECK((co_await lease.Hold(lease.bytes() + random->Next() % (3 * kMiB))).has_value());
    if (random->Next() % 10 == 0) lease.ShrinkTo(lease.bytes() / 2 + 1);
    co_await async::Sleep(0s);
  }
  *finished += 1;
}

TEST_F(RequestBudgetTest, FinishesAllRequestsThatGrowAtOnce) {
  base::Random random(base::SeedOfTest());
  int finished = 0;
  for (int request = 0; request < 300; ++request) tasks_.Spawn(GrowInSteps(&budget_, &random, &finished));
  EXPECT_TRUE(async::RunTask(context_, async::WithDeadline(tasks_.Join(), 60s)));
  EXPECT_EQ(finished, 300);
  EXPECT_LE(budget_.TakePeakBytes(), (64 + 60) * kMiB);
}

}  // namespace
}  // namespace budget
