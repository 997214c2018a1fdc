#include "acme/dns_command.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include "acme/crypto.h"
#include "async/testing.h"
#include "base/base64_url.h"
#include "base/descriptor.h"

namespace acme {
namespace {

// What it says of the command; "done" if that succeeds.
std::string OutcomeOf(std::vector<std::string> words, std::chrono::milliseconds timeout = std::chrono::seconds(30)) {
  asio::io_context context;
  async::WorkerPool worker({.name = "test"});
  const base::Result<> done = async::RunTask(
      context, RunDnsCommand(&worker, {std::move(words), timeout}, "present", {"dns-01", "$(id).test", "t", "t.k"}));
  return done ? "done" : done.error().message();
}

TEST(AcmeDnsCommand, GetsItsArgumentsAsTheyAreAndItsOutputIsTold) {
  EXPECT_EQ(OutcomeOf({"/bin/sh", "-c", "printf '%s|' \"$@\" >&2; exit 3", "sh", "a b"}),
            "acme.dns_command exited with 3: a b|present|_acme-challenge.$(id).test.|" +
                base::EncodeBase64Url(Sha256Of("t.k")) + "|");
}

TEST(AcmeDnsCommand, InheritsNoDescriptor) {
  const base::Descriptor open(::dup2(STDERR_FILENO, 200));
  EXPECT_EQ(OutcomeOf({"/bin/sh", "-c", "test ! -e /proc/self/fd/200"}), "done");
}

TEST(AcmeDnsCommand, IsKilledAtTheTimeoutEvenIfItPrintsWithoutEnd) {
  const std::string outcome = OutcomeOf({"/bin/sh", "-c", "trap '' TERM; yes"}, std::chrono::milliseconds(200));
  EXPECT_THAT(outcome, testing::StartsWith("acme.dns_command did not end within"));
  EXPECT_LT(outcome.size(), 500u);
}

TEST(AcmeDnsCommand, SaysThatItIsMissing) {
  EXPECT_THAT(OutcomeOf({"/nonexistent"}), testing::HasSubstr("run acme.dns_command /nonexistent"));
  EXPECT_THAT(OutcomeOf({}), testing::HasSubstr("is not set"));
}

}  // namespace
}  // namespace acme
