#include "deliver/copy_delivery.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/testing.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/verdict_fields.h"

namespace deliver {
namespace {

// Boss has a verdict of his own, and Ann has the common one. An account is what stands before '+' or '@'.
class CopiesOfOneAccount : public testing::Test, public Courier {
 protected:
  using Part = std::pair<mail::Class, std::vector<std::uint32_t>>;

  // Returns the claims that the courier gets of a mail to Ann (0), Boss (1) and `copy` (2).
  std::vector<Part> PartsWith(mail::Recipient copy, mail::Class of_boss) {
    queue::Claim claim;
    claim.envelope.id = "m1";
    claim.envelope.recipients = {{.address = "ann@a.test"}, {.address = "boss+x@a.test"}, std::move(copy)};
    claim.recipients = {0, 1, 2};
    const mail::Verdict own{.score = 1, .cls = of_boss, .reasons = {}};
    const mail::CopyVerdicts verdicts{
        .spam_from = 5,
        .groups = {{{}, mail::MakeVerdictFields({}, 5), {"ann"}}, {own, mail::MakeVerdictFields(own, 5), {"boss"}}},
        .evidence = "some"};
    const std::vector<mail::CopyReader> readers{{"ann"}, {"boss"}};
    claim.envelope.fields =
        mail::FieldsForQueue(mail::MakeVerdictFields({}, 5), claim.envelope.id, verdicts, readers, claim.cls);
    const QueuedJudging judging{
        .account_of = [](const std::string& address) { return address.substr(0, address.find_first_of("+@")); }};
    asio::io_context context;
    async::RunTask(context, DeliverByVerdict(&judging, this, std::move(claim), &outcomes_));
    return std::exchange(parts_, {});
  }

  async::Task<void> Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* /*outcomes*/) override {
    std::erase(claim.recipients, 0U);  // Ann only makes the verdicts differ.
    if (!claim.recipients.empty()) parts_.emplace_back(claim.cls, std::move(claim.recipients));
    co_return;
  }

  std::vector<Part> parts_;
  std::vector<queue::RecipientOutcome> outcomes_;
};

TEST_F(CopiesOfOneAccount, GoTogetherWithTheCommonVerdictIfOneIsForTheSite) {
  for (const mail::Role role : {mail::Role::kArchive, mail::Role::kPolicyCopy}) {
    for (const mail::Class own : {mail::Class::kNormal, mail::Class::kSuspect, mail::Class::kHeld}) {
      EXPECT_THAT(PartsWith({.address = "boss@a.test", .role = role}, own),
                  testing::ElementsAre(Part(mail::Class::kNormal, {1, 2})));
    }
  }
  EXPECT_TRUE(outcomes_.empty());
}

TEST_F(CopiesOfOneAccount, KeepTheirVerdictIfTheSitesCopyGoesElsewhere) {
  const std::vector<mail::Recipient> copies{{.address = "vault@a.test", .role = mail::Role::kArchive},
                                            {.address = "boss@a.test", .role = mail::Role::kArchive, .shard = "s@a"},
                                            {.address = "boss@a.test", .role = mail::Role::kTeamSentCopy}};
  for (const mail::Recipient& copy : copies) {
    EXPECT_THAT(PartsWith(copy, mail::Class::kSuspect),
                testing::UnorderedElementsAre(Part(mail::Class::kSuspect, {1}), Part(mail::Class::kNormal, {2})));
  }
}

}  // namespace
}  // namespace deliver
