// Mail that was accepted unjudged, and its verdict.
#include <set>

#include <gtest/gtest.h>

#include "queue/entry.h"
#include "queue/mail_queue.h"
#include "queue/queue_rig.h"
#include "queue/testing.h"

namespace queue {
namespace {

const std::string kFields = "X-Posthorn-Verdict: suspect; score 7.5; no_date 7.5\r\n";

class UnjudgedMail : public ::testing::Test {
 protected:
  UnjudgedMail() { Start(std::nullopt); }
  ~UnjudgedMail() override { node_->Shut(false); }
  void Start(std::optional<mffs::SimImage> image) {
    node_ = std::make_unique<QueueRig>(&clock_, std::move(image), MailQueueOptions{});
  }
  void Crash() { Start(node_->Shut(true)); }
  MailQueue& queue() { return *node_->queue; }
  template <class T>
  T Run(async::Task<T> task) {
    return async::RunTask(node_->context, std::move(task));
  }
  QueueId Add(const std::string& recipient) {
    return *Run(EnqueueText(&queue(), EnvelopeTo({recipient}, mail::Class::kUnjudged), "text"));
  }
  void Judge(QueueId id, mail::Class cls) { ASSERT_TRUE(Run(queue().Judge(id, cls, kFields)).has_value()); }

  base::SimClock clock_;
  std::unique_ptr<QueueRig> node_;
};

TEST_F(UnjudgedMail, HasItsVerdictAfterACrashAndComesAgainAsWhatItIs) {
  const QueueId first = Add("a@x.test");
  const QueueId second = Add("b@y.test");
  const Claim claim = Run(queue().NextClaim());
  EXPECT_EQ(claim.cls, mail::Class::kUnjudged);
  queue().PutAside(claim);
  Judge(claim.id, mail::Class::kSuspect);
  const QueueId other = claim.id == first ? second : first;
  for (int life = 0; life < 2; ++life) {
    SCOPED_TRACE(life);
    const QueuedMail mail = *queue().Show(claim.id);
    EXPECT_EQ(mail.cls, mail::Class::kSuspect);
    EXPECT_EQ(mail.envelope.fields, kFields);
    EXPECT_EQ(mail.recipients[0].state, RecipientState::kWaiting);
    EXPECT_EQ(mail.recipients[0].attempts, 0u);
    EXPECT_EQ(*Run(queue().ReadBody(claim.id, 0, 100)), "text");
    EXPECT_EQ(queue().Show(other)->cls, mail::Class::kUnjudged);
    EXPECT_EQ(queue().Show(other)->envelope.fields, "");
    if (life == 0) Crash();
  }
  EXPECT_EQ(Run(queue().NextClaim()).id, other);  // Suspect mail goes last.
  EXPECT_EQ(Run(queue().NextClaim()).envelope.fields, kFields);
}

TEST_F(UnjudgedMail, ThatIsJudgedToBeHeldWaitsForARelease) {
  const QueueId id = Add("a@x.test");
  const Claim claim = Run(queue().NextClaim());
  Judge(id, mail::Class::kHeld);
  queue().GiveBack(claim);
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kHeld);
  EXPECT_EQ(queue().Status().recipients_held, 1u);
  ASSERT_TRUE(Run(queue().Release(id)).has_value());
  EXPECT_EQ(Run(queue().NextClaim()).envelope.fields, kFields);
}

// So it keeps nobody waiting. After a crash somebody has to judge it anew.
TEST_F(UnjudgedMail, ThatIsPutAsideComesWhenItIsJudgedOrAfterARestart) {
  const QueueId first = Add("a@x.test");
  const QueueId second = Add("b@x.test");
  const Claim aside = Run(queue().NextClaim());
  queue().PutAside(aside);
  const Claim other = Run(queue().NextClaim());
  EXPECT_NE(other.id, aside.id);
  queue().PutAside(other);
  EXPECT_EQ(queue().Status().recipients_waiting, 2u);
  Judge(first, mail::Class::kNormal);
  EXPECT_EQ(Run(queue().NextClaim()).id, first);
  Crash();
  const std::set<QueueId> due{Run(queue().NextClaim()).id, Run(queue().NextClaim()).id};
  EXPECT_EQ(due, (std::set<QueueId>{first, second}));
}

TEST_F(UnjudgedMail, KeepsACopyInQuarantineWhenItIsJudgedAnewForAnother) {
  const QueueId id = *Run(EnqueueText(&queue(), EnvelopeTo({"a@x.test", "b@x.test"}, mail::Class::kHeld), "text"));
  ASSERT_TRUE(Run(queue().Release(id, {0}, mail::Class::kUnjudged)).has_value());
  Judge(id, mail::Class::kKnown);
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kWaiting);
  EXPECT_EQ(queue().Show(id)->recipients[1].last.hold, Hold::kFilter);
}

TEST_F(UnjudgedMail, KeepsTheClassThatAnOperatorGaveItMeanwhile) {
  const QueueId id = Add("a@x.test");
  ASSERT_TRUE(Run(queue().Reclass(id, mail::Class::kBulk)).has_value());
  Judge(id, mail::Class::kHeld);
  EXPECT_EQ(queue().Show(id)->cls, mail::Class::kBulk);
  EXPECT_EQ(queue().Show(id)->recipients[0].state, RecipientState::kWaiting);
  EXPECT_EQ(queue().Show(id)->envelope.fields, "");
}

TEST(QueueEntries, OfAVerdictAreReadBackAndCutsFail) {
  const ControlEntry control{.mail = replog::Index(5),
                             .operation = Operation::kJudge,
                             .cls = mail::Class::kSuspect,
                             .now = base::WallTime(std::chrono::seconds(1'800'000'000)),
                             .fields = kFields};
  const std::string bytes = control.Encode();
  const auto read = ControlEntry::Decode(bytes);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->operation, Operation::kJudge);
  EXPECT_EQ(read->cls, control.cls);
  EXPECT_EQ(read->fields, kFields);
  EXPECT_FALSE(read->RemovesMail());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(ControlEntry::Decode(bytes.substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace queue
