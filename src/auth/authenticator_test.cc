#include "auth/authenticator.h"

#include <ctime>
#include <filesystem>

#include <gtest/gtest.h>
#include <unistd.h>

#include "auth/login_testing.h"
#include "auth/password_hash.h"
#include "base/check.h"

namespace auth {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;
using async::RunTask;
using async::Task;
using base::Errc;

// For co_spawn: what a task counts says that it has ended.
void Ended(const std::exception_ptr& error) {
  CHECK(!error);
}

// The CPU time of all threads but this one. Here those do nothing but hash passwords.
std::chrono::nanoseconds HashingTime() {
  const auto read = [](clockid_t clock) {
    timespec used{};
    CHECK(::clock_gettime(clock, &used) == 0);
    return std::chrono::seconds(used.tv_sec) + std::chrono::nanoseconds(used.tv_nsec);
  };
  return read(CLOCK_PROCESS_CPUTIME_ID) - read(CLOCK_THREAD_CPUTIME_ID);
}

class AuthenticatorTest : public LoginTest {
 protected:
  AuthenticatorTest() : LoginTest({.hashing_jobs_per_network_max = 64}) {}

  Task<void> Guess(std::string account, int* done, int* refused = nullptr) {
    const auto result = co_await authenticator_->Verify(std::move(account), "guess", {.ip = "192.0.2.1"});
    *done += 1;
    if (refused != nullptr && result.error().code() == Errc::kBusy) *refused += 1;
  }
  // alice, from a network that did nothing wrong. `guesses` is noted as it was when she got in.
  Task<void> LogIn(std::string* account, const int* guesses, int* guesses_before) {
    auto result = co_await authenticator_->Verify("alice@example.test", "secret", {.ip = "198.51.100.1"});
    *guesses_before = *guesses;
    *account = result.has_value() ? *std::move(result) : result.error().message();
  }
};

TEST_F(AuthenticatorTest, TakesTheRightPasswordOnlyAndReturnsTheCanonicalAddress) {
  EXPECT_EQ(Verify("Alice@Example.TEST", "secret"), "alice@example.test");
  EXPECT_EQ(Verify("alice@example.test", "Secret"), "denied");
  EXPECT_EQ(Verify("bob@example.test", "secret"), "denied");
  EXPECT_EQ(Verify("alice@example.test", "secret\0x"s), "denied");
  EXPECT_EQ(Verify("alice@example.test", ""), "denied");
  EXPECT_EQ(Verify("", ""), "denied");
}

TEST_F(AuthenticatorTest, OnlyTheNameOfAnAccountIsFitForTheLog) {
  for (const char* typed : {"tr0ub4dor-and-3", "p@ss.word", "secret@example.test"}) {
    EXPECT_EQ(Verify(typed, "alice@example.test"), "denied");
    EXPECT_EQ(authenticator_->NameForLog(typed), "unknown");
  }
  EXPECT_EQ(Verify("Alice@Example.TEST", "wrong"), "denied");
  EXPECT_EQ(authenticator_->NameForLog("Alice@Example.TEST"), "alice@example.test");
}

TEST_F(AuthenticatorTest, TakesAPasswordInEitherFormOfItsAccents) {
  const std::string composed = "Gr\u00fc\u00dfe";
  const std::string decomposed = "Gru\u0308\u00dfe";
  for (const std::string& set : {composed, decomposed}) {
    directory_.accounts["alice@example.test"] = authenticator_->MakeCredentials(set).value();
    EXPECT_EQ(Verify("alice@example.test", composed), "alice@example.test");
    EXPECT_EQ(Verify("alice@example.test", decomposed), "alice@example.test");
    EXPECT_EQ(Verify("alice@example.test", "Gru\u00dfe"), "denied");
  }
  // Of another server, or an older version: it is that of the bytes.
  directory_.Add("alice@example.test", decomposed);
  EXPECT_EQ(Verify("alice@example.test", decomposed), "alice@example.test");
  directory_.Add("alice@example.test", "Gr\xfc\xdf");
  EXPECT_EQ(Verify("alice@example.test", "Gr\xfc\xdf"), "alice@example.test");
}

TEST_F(AuthenticatorTest, TheCachedPasswordStopsToCountWhenTheHashChanges) {
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  directory_.Add("alice@example.test", "other", true);
  EXPECT_EQ(Verify("alice@example.test", "secret"), "denied");
  EXPECT_EQ(Verify("alice@example.test", "other"), "alice@example.test");
  directory_.accounts.clear();
  EXPECT_EQ(Verify("alice@example.test", "other"), "denied");
}

TEST_F(AuthenticatorTest, TheCacheSparesTheHashing) {
  // With no room in the queue of jobs, only what is cached can be answered.
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  Authenticator closed(&directory_, &clock_, {.hashing_jobs_max = 0});
  const auto busy = RunTask(context_, closed.Verify("alice@example.test", "secret", {.ip = "192.0.2.1"}));
  EXPECT_EQ(busy.error().code(), Errc::kBusy);
  clock_.Advance(599s);
  const auto start = HashingTime();
  for (int i = 0; i < 200; ++i) ASSERT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  const auto cached = HashingTime() - start;
  clock_.Advance(1s);
  const auto restart = HashingTime();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_GT(HashingTime() - restart, std::max<std::chrono::nanoseconds>(2 * cached, 1ms));
}

TEST_F(AuthenticatorTest, GuessingIsSlowedAndTheCacheIsNoWayAround) {
  for (int i = 0; i < 5; ++i) EXPECT_EQ(Verify("alice@example.test", "guess" + std::to_string(i)), "denied");
  EXPECT_EQ(waits_, (std::vector<std::chrono::milliseconds>{500ms, 1'500ms}));
  waits_.clear();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_EQ(waits_.size(), 1u);
  // Known here now.
  waits_.clear();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_TRUE(waits_.empty());
}

// A device that has the old password tries it for days.
TEST_F(AuthenticatorTest, TheSameWrongPasswordAgainDelaysNobodyAndCostsNoHash) {
  for (int i = 0; i < 100; ++i) {
    ASSERT_EQ(Verify("alice@example.test", "old"), "denied");
    ASSERT_EQ(Verify("nobody@example.test", "old"), "denied");
    clock_.Advance(60s);
  }
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  directory_.Add("bob@example.test", "bobs");
  EXPECT_EQ(Verify("bob@example.test", "bobs", "192.0.2.7"), "bob@example.test");
  EXPECT_TRUE(waits_.empty());
  const auto begin = HashingTime();
  Verify("alice@example.test", "first");
  const auto hashed = HashingTime();
  for (int i = 0; i < 20; ++i) Verify("alice@example.test", "first");
  EXPECT_LT(HashingTime() - hashed, (hashed - begin) / 2) << "none of the twenty is hashed";
}

TEST_F(AuthenticatorTest, APasswordThatWasWrongIsLetInOnceItIsRight) {
  EXPECT_EQ(Verify("alice@example.test", "next"), "denied");
  EXPECT_EQ(Verify("alice@example.test", "next"), "denied");
  directory_.Add("alice@example.test", "next", true);
  EXPECT_EQ(Verify("alice@example.test", "next"), "alice@example.test");
}

TEST_F(AuthenticatorTest, ADeviceThatTriesOnSeveralConnectionsAtOnceFailsOnce) {
  int done = 0;
  for (int i = 0; i < 8; ++i) asio::co_spawn(context_, Guess("alice@example.test", &done), Ended);
  while (done < 8) context_.run_one();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_TRUE(waits_.empty());
}

TEST_F(AuthenticatorTest, ANameWithoutADomainIsOfTheFirstOne) {
  EXPECT_EQ(Verify("alice", "secret"), "denied");
  authenticator_->SetRules({.domain = "example.test"});
  EXPECT_EQ(Verify("alice", "secret"), "alice@example.test");
  EXPECT_EQ(Verify("Alice", "secret"), "alice@example.test");
  EXPECT_EQ(Verify("alice@other.test", "secret"), "denied");
  EXPECT_EQ(Verify("", "secret"), "denied");
}

TEST_F(AuthenticatorTest, KnowsItsClientsAfterARestart) {
  const std::string file = testing::TempDir() + "/known-clients-" + std::to_string(::getpid());
  std::filesystem::remove(file);
  Open({.known_clients_file = file});
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  authenticator_.reset();  // Its file is whole then.
  Open({.known_clients_file = file});
  for (int i = 0; i < 9; ++i) Verify("victim" + std::to_string(i), "guess");
  waits_.clear();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_TRUE(waits_.empty());
  directory_.Add("bob@example.test", "bobs");
  EXPECT_EQ(Verify("bob@example.test", "bobs"), "bob@example.test");
  EXPECT_EQ(waits_.size(), 1u) << "a stranger from a network that guesses";
  authenticator_.reset();
  std::filesystem::remove(file);
}

TEST_F(AuthenticatorTest, AFirstLoginFromAGuessingNetworkGetsInAfterTheLongestDelay) {
  for (int i = 0; i < 12; ++i) EXPECT_EQ(Verify("victim" + std::to_string(i), "guess"), "denied");
  waits_.clear();
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  ASSERT_EQ(waits_.size(), 1u);
  EXPECT_LE(waits_.front(), 15s);
}

// How many hashes it waits for is counted by HashingQueueTest; here the worker runs on while the test is held up.
TEST_F(AuthenticatorTest, AFloodFromOneNetworkDoesNotHoldUpAFirstLoginFromAnother) {
  int guesses = 0, guesses_before = -1;
  std::string account;
  for (int i = 0; i < 40; ++i) asio::co_spawn(context_, Guess("name" + std::to_string(i), &guesses), Ended);
  while (guesses == 0) context_.run_one();
  asio::co_spawn(context_, LogIn(&account, &guesses, &guesses_before), Ended);
  while (account.empty()) context_.run_one();
  EXPECT_EQ(account, "alice@example.test");
  EXPECT_LT(guesses_before, 20);
  while (guesses < 40) context_.run_one();
}

TEST_F(AuthenticatorTest, OneNetworkFillsItsOwnRoomForHashesOnly) {
  int guesses = 0, refused = 0;
  for (int i = 0; i < 80; ++i) {
    asio::co_spawn(context_, Guess("name" + std::to_string(i), &guesses, &refused), Ended);
  }
  // Directory and limit answer at once: all are refused or wait for a hash when the first of them is done.
  while (guesses == 0) context_.run_one();
  EXPECT_EQ(Verify("alice@example.test", "secret", "198.51.100.1"), "alice@example.test");
  while (guesses < 80) context_.run_one();
  EXPECT_GT(refused, 0);
  EXPECT_LE(refused, 80 - 64);
}

TEST_F(AuthenticatorTest, UnknownAccountsAreSlowedLikeKnownOnes) {
  for (int i = 0; i < 4; ++i) EXPECT_EQ(Verify("nobody@example.test", "guess" + std::to_string(i)), "denied");
  EXPECT_EQ(waits_, (std::vector<std::chrono::milliseconds>{500ms}));
}

TEST_F(AuthenticatorTest, AFailingDirectoryIsATemporaryFailureAndNotAWrongPassword) {
  directory_.failure = Errc::kIo;
  for (int i = 0; i < 10; ++i) EXPECT_EQ(Verify("alice@example.test", "secret"), "io");
  directory_.failure = Errc::kBusy;
  EXPECT_EQ(Verify("alice@example.test", "secret"), "busy");
  EXPECT_TRUE(waits_.empty());
}

TEST_F(AuthenticatorTest, ForgetMakesTheNextVerificationAFreshOne) {
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  for (int i = 0; i < 3; ++i) Verify("alice@example.test", "guess", "192.0.2.1");
  authenticator_->Forget("Alice@example.test");
  EXPECT_EQ(Verify("alice@example.test", "secret"), "alice@example.test");
  EXPECT_TRUE(waits_.empty());
}

TEST_F(AuthenticatorTest, AnUnknownAccountTakesAsLongAsAWrongPassword) {
  std::chrono::nanoseconds wrong = std::chrono::nanoseconds::max(), unknown = std::chrono::nanoseconds::max();
  for (int i = 0; i < 5; ++i) {
    const std::string ip = "10.0." + std::to_string(i) + ".1";
    const auto start = HashingTime();
    EXPECT_EQ(Verify("alice@example.test", "guess", ip), "denied");
    const auto middle = HashingTime();
    EXPECT_EQ(Verify("nobody@example.test", "guess", ip), "denied");
    wrong = std::min(wrong, middle - start);
    unknown = std::min(unknown, HashingTime() - middle);
  }
  EXPECT_LT(unknown, 2 * wrong);
  EXPECT_LT(wrong, 2 * unknown);
}

TEST(PasswordHash, IsYescryptWithItsOwnSalt) {
  const std::string hash = HashPassword("secret").value();
  EXPECT_TRUE(hash.starts_with("$y$"));
  EXPECT_NE(hash, HashPassword("secret").value());
  EXPECT_TRUE(MatchesHash("secret", hash));
  EXPECT_FALSE(MatchesHash("secret ", hash));
  for (const std::string& bad : {""s, "with\0nul"s, std::string(512, 'x')}) EXPECT_FALSE(HashPassword(bad).has_value());
  EXPECT_TRUE(HashPassword(std::string(511, 'x')).has_value());
}

TEST(PasswordHash, TakesTheHashesOfOtherSystems) {
  const struct {
    const char* label;
    const char* hash;
    bool matches;
  } rows[] = {
      {"SHA-512", "$6$saltsalt$TVLlQcbpFVof5W3Yz4DTP6gRstiNuHwwTt6GLc1E5n0U0aDehy0S5knV8wiOQSpT0Y77vwPZN.Pq.H91p5hVO1",
       true},
      {"bcrypt", "$2b$05$abcdefghijklmnopqrstuuOQiyCxlgf/oeuTqixKmWdcYUh4Hjl0a", true},
      {"locked", "!", false},
      {"empty", "", false},
      {"unknown method", "$zz$salt$hash", false},
  };
  for (const auto& row : rows) EXPECT_EQ(MatchesHash("secret", row.hash), row.matches) << row.label;
}

}  // namespace
}  // namespace auth
