// MailIntake on a real store and queue, without an SMTP session and without a connection.
#include "smtp/intake/mail_intake.h"

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/task_group.h"
#include "gateway/testing.h"
#include "queue/testing.h"
#include "smtp/intake/open_answers.h"
#include "store/inbox_testing.h"

namespace smtp {
namespace {

using base::Errc;
using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using ::testing::StartsWith;

constexpr const char* kAlice = "alice@example.test";
constexpr const char* kBob = "bob@example.test";      // In another partition than alice.
constexpr const char* kCarol = "carol@example.test";  // In alice's.
constexpr std::size_t kSmallMail = 100;
constexpr std::size_t kMailInParts = 2 * replog::BodyWriter::kPartBytes + 100;

std::string TextOf(std::string_view subject, std::size_t size_bytes = kSmallMail) {
  std::string text = fmt::format("Subject: {}\r\n\r\n", subject);
  while (text.size() < size_bytes) text += fmt::format("{:>70}\r\n", text.size());
  return text;
}

class ScriptedFilter final : public filter::Judge {
 public:
  mail::Class AtEnvelope(const filter::Arrival& /*arrival*/) override { return mail::Class::kNormal; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival& /*arrival*/) override {
    return std::make_unique<Scripted>(this);
  }

  filter::Judgement judgement{.verdict = {.cls = mail::Class::kNormal}};
  int verdicts = 0;

 private:
  class Scripted final : public filter::Inspection {
   public:
    explicit Scripted(ScriptedFilter* owner) : owner_(owner) {}
    void Add(std::string_view /*bytes*/) override {}
    async::Task<filter::Judgement> End() override {
      owner_->verdicts += 1;
      co_return owner_->judgement;
    }

   private:
    ScriptedFilter* owner_;
  };
};

// The fixture is the protocol. Alice's partition is led by another node once MoveAlice() has been called. Nobody
// serves the queue, so queued mail stays there.
class MailIntakeTest : public ::testing::Test, public MailSource {
 protected:
  struct Letter {
    std::vector<std::string> to{kAlice};
    std::string text = TextOf("hello");
    std::uint8_t notify = 0;
    std::uint32_t received_fields = 0;
    bool loses_reply = false;
    bool is_for_list = false;
  };

  MailIntakeTest() {
    for (const char* const address : {kAlice, kBob, kCarol}) node_.AddAccount(address);
    services_.judge = &filter_;
    services_.clock = &node_.clock();
    Start();
  }
  ~MailIntakeTest() override { Stop(); }

  void Start() {
    local_.emplace(gateway::Client::Engine{node_.executor(), &node_.log(), &node_.store(), queue_});
    answers_.emplace(&*local_, &node_.clock());
    node_.Do(answers_->Load());
    services_.mail = &*local_;
  }
  void Stop() {
    node_.Run(answers_->GiveUp());
    far_.reset();
  }
  void MoveAlice() {
    far_.emplace(&node_, queue_, kAlice);
    services_.mail = far_->client();
    node_.Do(far_->client()->FindAccount(kAlice));
  }
  // Until the leader's refusals are forgotten, and the next mail is tried directly again.
  void ForgetRefusals() {
    far_->refusal.reset();
    node_.clock().Advance(base::slow::kPartitionSlowFor);
    node_.Do(far_->client()->FindAccount(kAlice));
  }

  std::unique_ptr<Answer> BeginAnswer(MailMark mark) override { return answers_->BeginFar(std::move(mark), {}); }
  async::Task<std::optional<Refusal>> AddRecipient(mail::Address address) override {
    if (address.domain != "added.test") co_return Refusal{550, "5.1.1 No such user here"};
    receiving_->Add({.recipient = {.address = address.ToString()}, .account = {}, .partition = std::nullopt});
    co_return std::nullopt;
  }
  std::optional<Refusal> CheckPermission() override { return before_storing_(); }

  Transaction TransactionOf(const Letter& letter) {
    Transaction transaction(MailFrom{.sender = *mail::Address::Parse("sender@remote.test", mail::kStoredAddress)},
                            fmt::format("{:016x}", ++mails_));
    for (const std::string& address : letter.to) {
      transaction.Add({.recipient = {.address = address, .notify = letter.notify},
                       .account = address,
                       .partition = node_.store().PartitionOf(address),
                       .is_list_member = letter.is_for_list});
    }
    return transaction;
  }
  async::Task<void> Receive(Letter letter) {
    Transaction transaction = TransactionOf(letter);
    receiving_ = &transaction;
    const ClientFacts client{
        .ip = "192.0.2.7", .helo = "client.test", .is_trusted = is_trusted_, .era = services_.mail->era()};
    MailIntake intake({&settings_, &services_, &transaction, client}, this);
    mail::Digest digest;
    digest.Update(letter.text);
    replog::BodyWriter writer = intake.NewBody();
    if (const base::Result<> written = co_await writer.Write(letter.text); !written) {
      outcome_ = IntakeOutcome{.refusal = RefusalOf(written.error())};
      co_return;
    }
    ReceivedMail received{.writer = std::move(writer), .received_fields = letter.received_fields, .digest = &digest};
    IntakeOutcome outcome = co_await intake.Accept(std::move(received));
    for (const std::unique_ptr<Answer>& answer : std::exchange(outcome.answers, {})) {
      if (!letter.loses_reply) answer->Arrived();
    }
    outcome_ = std::move(outcome);
  }
  Disposition Send(Letter letter) {
    node_.Run(Receive(std::move(letter)));
    return outcome_->disposition;
  }
  std::string Reply() const { return fmt::format("{} {}", outcome_->refusal.code, outcome_->refusal.text); }

  std::vector<std::string> Inbox(const char* address) {
    return store::MailsOfInbox(node_, node_.Do(node_.store().FindAccount(address)).id);
  }
  std::vector<std::string> Queued() {
    std::vector<std::string> texts;
    for (const queue::QueuedMail& mail : queue_->List({}, 1000)) {
      texts.push_back(node_.Do(queue_->ReadBody(mail.id, 0, mail.size_bytes)));
    }
    return texts;
  }
  // In alice's mailbox and in the queue together.
  std::ptrdiff_t CopiesOf(const std::string& text) {
    const auto is_it = [&text](const std::string& stored) { return stored.ends_with(text); };
    return std::ranges::count_if(Inbox(kAlice), is_it) + std::ranges::count_if(Queued(), is_it);
  }

  queue::MailQueue* queue_ = nullptr;
  store::TestNode node_{{.make_queue = queue::MakeQueueInto(&queue_)}};
  std::optional<gateway::Client> local_;
  std::optional<gateway::FarPartition> far_;
  std::optional<OpenAnswers> answers_;
  ScriptedFilter filter_;
  IntakeSettings settings_;
  IntakeServices services_;
  bool is_trusted_ = false;
  std::function<std::optional<Refusal>()> before_storing_ = [] { return std::nullopt; };
  std::uint64_t mails_ = 0;
  Transaction* receiving_ = nullptr;
  std::optional<IntakeOutcome> outcome_;
};

// ---- The route ----

TEST_F(MailIntakeTest, DeliversDirectlyToRecipientsOfOnePartition) {
  EXPECT_EQ(Send({.to = {kAlice, kCarol}}), Disposition::kDelivered);
  for (const char* const address : {kAlice, kCarol}) {
    EXPECT_THAT(Inbox(address), ElementsAre(fmt::format("Return-Path: <sender@remote.test>\r\nDelivered-To: {}\r\n{}",
                                                        address, TextOf("hello"))));
  }
  EXPECT_THAT(Queued(), IsEmpty());
}

TEST_F(MailIntakeTest, QueuesWhatOneEntryOfAMailboxPartitionCannotDo) {
  EXPECT_EQ(Send({.to = {kAlice, kBob}}), Disposition::kQueued);
  EXPECT_EQ(Send({.notify = mail::kNotifySuccess}), Disposition::kQueued);
  for (const mail::Class cls : {mail::Class::kHeld, mail::Class::kUnjudged}) {
    filter_.judgement.verdict.cls = cls;
    EXPECT_EQ(Send({}), Disposition::kQueued) << ToString(cls);
  }
  filter_.judgement.verdict.cls = mail::Class::kNormal;
  settings_.path = Path::kQueue;
  EXPECT_EQ(Send({}), Disposition::kQueued);
  EXPECT_THAT(Queued(), SizeIs(5));
  EXPECT_THAT(Inbox(kAlice), IsEmpty());
}

TEST_F(MailIntakeTest, RecipientsOfAMilterThatDoNotFitGetAPartOfTheirOwn) {
  for (int i = 0; i < 200; ++i) filter_.judgement.changes.added.push_back(fmt::format("copy{}@added.test", i));
  for (const int members : {1000, 1500}) {
    Letter letter{.to = {}, .text = TextOf(std::to_string(members)), .is_for_list = true};
    for (int i = 0; i < members; ++i) letter.to.push_back(fmt::format("member{}@example.test", i));
    EXPECT_EQ(Send(letter), Disposition::kQueued) << Reply();
    EXPECT_EQ(CopiesOf(letter.text), members == 1000 ? 2 : 3);
  }
}

// ---- The steps and their order ----

TEST_F(MailIntakeTest, EachStepRefusesBeforeTheNextOne) {
  Admission admission(&node_.clock());
  admission.Tick({.parked_wait = 1});
  services_.admission = &admission;
  node_.Do(node_.store().SetQuota(kAlice, {.bytes = 10}));
  node_.Do(node_.store().FindAccount(kAlice));
  filter_.judgement = {.verdict = {.cls = mail::Class::kSuspect}, .refusal = "a virus"};
  before_storing_ = [] { return Refusal{451, "4.7.0 The login was revoked"}; };
  const auto reply_to = [this](Letter letter) {
    EXPECT_EQ(Send(std::move(letter)), Disposition::kRefused);
    return Reply();
  };
  EXPECT_THAT(reply_to({.received_fields = settings_.hops_max}), StartsWith("554 5.4.6"));
  EXPECT_EQ(reply_to({}), "550 5.7.1 a virus");
  filter_.judgement.refusal.clear();
  EXPECT_THAT(reply_to({}), StartsWith("552 5.2.3"));
  EXPECT_THAT(reply_to({.to = {kAlice, kBob}}), StartsWith("451 4.3.2"));
  admission.Tick({});
  EXPECT_EQ(reply_to({.to = {kAlice, kBob}}), "451 4.7.0 The login was revoked");
  EXPECT_EQ(CopiesOf(TextOf("hello")), 0);
}

TEST_F(MailIntakeTest, ADuplicateIsAcceptedWithoutFilterAndQuota) {
  ASSERT_EQ(Send({.loses_reply = true}), Disposition::kDelivered);
  filter_.judgement.refusal = "a virus";
  node_.Do(node_.store().SetQuota(kAlice, {.mails = 1}));
  EXPECT_EQ(Send({}), Disposition::kDuplicate);
  EXPECT_EQ(filter_.verdicts, 1);
  EXPECT_THAT(Inbox(kAlice), SizeIs(1));
}

TEST_F(MailIntakeTest, AFullMailboxRefusesOnlyMailFromOutsideForItAlone) {
  ASSERT_EQ(Send({}), Disposition::kDelivered);
  node_.Do(node_.store().SetQuota(kAlice, {.mails = 1}));
  node_.Do(node_.store().FindAccount(kAlice));
  EXPECT_EQ(Send({}), Disposition::kRefused);
  EXPECT_THAT(Reply(), StartsWith("452 4.2.2"));
  EXPECT_EQ(outcome_->refusal.store_error, Errc::kOverQuota);
  settings_.when_full = store::WhenFull::kReject;
  EXPECT_EQ(Send({}), Disposition::kRefused);
  EXPECT_THAT(Reply(), StartsWith("552 5.2.2"));
  EXPECT_EQ(Send({.to = {kAlice, kCarol}}), Disposition::kQueued);
  is_trusted_ = true;
  EXPECT_EQ(Send({}), Disposition::kQueued);
}

TEST_F(MailIntakeTest, AFilterRewritesAMailThatIsHeldInMemory) {
  Admission admission(&node_.clock(), {}, [] { return false; });
  ASSERT_FALSE(admission.BeginStoring({.cls = mail::Class::kSuspect, .bytes = 100'000}).has_value());
  ASSERT_TRUE(admission.is_busy());
  services_.admission = &admission;
  const std::string text = TextOf("old", kMailInParts);
  const std::size_t header_bytes = TextOf("old", 0).size();
  filter_.judgement.changes = {.header = TextOf("new", 0), .header_bytes = header_bytes};
  const std::uint64_t written_before = node_.volume().Status().bytes_written;
  ASSERT_EQ(Send({.text = text}), Disposition::kDelivered);
  EXPECT_EQ(CopiesOf(TextOf("new", kMailInParts)), 1);
  EXPECT_LT(node_.volume().Status().bytes_written - written_before, 2 * kMailInParts) << "it is written once";
}

// ---- A direct delivery that cannot be made ----

TEST_F(MailIntakeTest, AMailThatTheLeaderRefusesIsQueuedWhole) {
  MoveAlice();
  // A leader of the first release says kLimit for a mailbox that may be full.
  for (const Errc code : {Errc::kBusy, Errc::kLimit, Errc::kNotFound, Errc::kNoSpace}) {
    for (const std::size_t size_bytes : {kSmallMail, kMailInParts}) {
      const std::string text = TextOf(base::ToString(code), size_bytes);
      ForgetRefusals();
      far_->refusal.emplace(code, "refused");
      EXPECT_EQ(Send({.text = text}), Disposition::kQueued) << base::ToString(code) << size_bytes;
      EXPECT_EQ(CopiesOf(text), 1) << base::ToString(code) << size_bytes;
    }
  }
  EXPECT_THAT(Inbox(kAlice), IsEmpty());
}

TEST_F(MailIntakeTest, AMailThatWasUploadedToALeaderWhoseMailboxHasFilledUpIsQueued) {
  MoveAlice();
  node_.Do(node_.store().SetQuota(kAlice, {.bytes = 10}));  // Behind the back of the node that has the session.
  const std::string text = TextOf("large", kMailInParts);
  EXPECT_EQ(Send({.text = text}), Disposition::kQueued);
  node_.Run(answers_->Flush(std::chrono::seconds(5)));
  Stop();
  node_.Restart();
  Start();
  EXPECT_TRUE(Queued() == std::vector{text});
  EXPECT_THAT(Inbox(kAlice), IsEmpty());
}

TEST_F(MailIntakeTest, AMailIsQueuedIfItsPartitionLosesItsLeaderAfterTheRouteWasChosen) {
  MoveAlice();
  before_storing_ = [this] {
    far_->SetLeader(gateway::kNobody);
    return std::nullopt;
  };
  EXPECT_EQ(Send({}), Disposition::kQueued);
  EXPECT_EQ(CopiesOf(TextOf("hello")), 1);
}

TEST_F(MailIntakeTest, AMailIsQueuedIfTheQuotaShrinksAfterTheRouteWasChosen) {
  for (const std::size_t size_bytes : {kSmallMail, kMailInParts}) {
    node_.store().SetQuotaRule({});
    before_storing_ = [this] {
      store::QuotaRule rule;
      rule.limits.bytes = 10;
      node_.store().SetQuotaRule(rule);
      return std::nullopt;
    };
    const std::string text = TextOf("hello", size_bytes);
    EXPECT_EQ(Send({.text = text}), Disposition::kQueued);
    EXPECT_EQ(CopiesOf(text), 1);
  }
}

TEST_F(MailIntakeTest, AMailIsQueuedIfItsAccountWasRemoved) {
  MoveAlice();
  node_.Do(node_.store().RemoveAccount(kAlice));  // Behind the back of the node that has the session.
  EXPECT_EQ(Send({}), Disposition::kQueued);
  EXPECT_THAT(Queued(), ElementsAre(TextOf("hello")));
}

TEST_F(MailIntakeTest, AMailIsQueuedIfTheIndexIsOverloaded) {
  Stop();
  node_.options().store.jobs_max = 1;
  node_.Restart();
  Start();
  node_.Do(node_.store().FindAccount(kAlice));
  ASSERT_TRUE(local_->TakesDirectly(kAlice, 1000));
  filter_.judgement.verdict.cls = mail::Class::kSuspect;  // The store has to look for the Junk folder.
  node_.store().HoldWorkers(true);
  async::TaskGroup beside(node_.executor(), "test");
  const auto occupy_index = [](store::MailStore* store) -> async::Task<void> {
    base::Ignore(co_await store->FindAccount("nobody@example.test"));
  };
  beside.Spawn(occupy_index(&node_.store()));
  node_.Run(async::Sleep(std::chrono::milliseconds(1)));
  EXPECT_EQ(Send({}), Disposition::kQueued);
  node_.store().HoldWorkers(false);
  node_.Run(beside.Join());
  EXPECT_EQ(CopiesOf(TextOf("hello")), 1);
}

TEST_F(MailIntakeTest, AQueuedFallbackIsADuplicateWhenItComesAgain) {
  MoveAlice();
  far_->refusal.emplace(Errc::kBusy, "refused");
  ASSERT_EQ(Send({.loses_reply = true}), Disposition::kQueued);
  ForgetRefusals();
  EXPECT_EQ(Send({}), Disposition::kDuplicate);
  EXPECT_EQ(Send({}), Disposition::kDelivered) << "an equal mail is another one";
  EXPECT_EQ(CopiesOf(TextOf("hello")), 2);
}

// ---- When the queue must not take it ----

TEST_F(MailIntakeTest, AMailIsNotQueuedAfterAnErrorThatLeavesTheOutcomeOpen) {
  MoveAlice();
  for (const Errc code : {Errc::kTimeout, Errc::kClosed, Errc::kReadOnly, Errc::kIo, Errc::kUnsupported}) {
    ForgetRefusals();
    far_->refusal.emplace(code, "failed");
    EXPECT_EQ(Send({.text = TextOf(base::ToString(code))}), Disposition::kRefused) << base::ToString(code);
    EXPECT_THAT(Reply(), StartsWith("451 4.3.0"));
  }
  EXPECT_THAT(Queued(), IsEmpty());
}

TEST_F(MailIntakeTest, AMailWhoseLeaderDiesIsDeferredAndIsThereOnceAfterTheRetry) {
  using Death = gateway::FarPartition::Death;
  for (const Death death : {Death::kBeforeItAnswers, Death::kBeforeItActs}) {
    const bool was_stored = death == Death::kBeforeItAnswers;
    const std::string text = TextOf(was_stored ? "stored" : "lost");
    Stop();
    Start();
    MoveAlice();
    far_->death = death;
    EXPECT_EQ(Send({.text = text}), Disposition::kRefused);
    EXPECT_THAT(Reply(), StartsWith("451"));
    EXPECT_EQ(CopiesOf(text), was_stored ? 1 : 0);
    EXPECT_EQ(Send({.text = text}), was_stored ? Disposition::kDuplicate : Disposition::kQueued);
    EXPECT_EQ(CopiesOf(text), 1);
  }
}

TEST_F(MailIntakeTest, AMailIsNotQueuedIfTheCoordinatorChangesDuringTheDirectAttempt) {
  MoveAlice();
  far_->SetStalls(true);
  async::TaskGroup beside(node_.executor(), "test");
  beside.Spawn(Receive({}));
  far_->AwaitStalled(1);
  far_->EndEra();
  far_->refusal.emplace(Errc::kBusy, "refused");
  far_->SetStalls(false);
  node_.Run(beside.Join());
  EXPECT_THAT(Reply(), StartsWith("451 4.3.2"));
  EXPECT_EQ(CopiesOf(TextOf("hello")), 0);
}

TEST_F(MailIntakeTest, ASharedBodyIsInTheLogOnlyOnceAnEntryWasWrittenWithIt) {
  const replog::Body body = node_.MakeBody("text");
  for (const char* const address : {"nobody@example.test", kAlice}) {
    store::Delivery delivery;
    delivery.targets.push_back({.address = address, .delivery_id = {}, .prefix = {}});
    delivery.body = body.Share();
    const bool is_delivered = node_.Run(node_.store().DeliverDirectly(std::move(delivery), {})).has_value();
    EXPECT_EQ(body.is_in_log(), is_delivered) << address;
  }
  EXPECT_THAT(Inbox(kAlice), ElementsAre(EndsWith("text")));
}

// ---- Power cuts ----

class FallbackPowerCut : public MailIntakeTest, public ::testing::WithParamInterface<std::size_t> {
 protected:
  // Sends a mail that the leader receives in full and then refuses, and cuts the power after so many operations of the
  // disk or else after the reply. Returns whether the mail was accepted before the cut.
  bool SendAndCutPower(const std::string& text, std::uint64_t operations) {
    node_.Do(node_.store().SetQuota(kAlice, {.bytes = 1u << 30}));
    MoveAlice();
    node_.Do(node_.store().SetQuota(kAlice, {.bytes = 10}));
    mffs::SimDevice& device = node_.device();
    device.CutPowerAfter(operations);
    outcome_.reset();
    async::TaskGroup beside(node_.executor(), "test");
    beside.Spawn(Receive({.text = text, .loses_reply = true}));
    while (!outcome_ && !device.PowerWasCut()) node_.Run(async::Sleep(std::chrono::milliseconds(1)));
    const bool is_accepted = outcome_.has_value();
    if (is_accepted) EXPECT_EQ(outcome_->disposition, Disposition::kQueued);
    device.CutPowerNow();
    mffs::SimImage image = device.ImageAfter(operations);
    device.FailWhatWasCut();
    node_.Run(beside.Join());
    Stop();
    node_.RestartOn(std::move(image));
    Start();
    node_.Do(node_.store().SetQuota(kAlice, {.bytes = 1u << 30}));
    return is_accepted;
  }
};

TEST_P(FallbackPowerCut, AnAcceptedMailSurvivesAndARetryNeverDoublesIt) {
  bool is_accepted = false;
  std::uint64_t operations = 0;
  for (; !is_accepted && !HasFailure(); ++operations) {
    SCOPED_TRACE(fmt::format("cut after {} operations, which is also the seed", operations));
    const std::string text = TextOf(std::to_string(operations), GetParam());
    is_accepted = SendAndCutPower(text, operations);
    if (is_accepted) EXPECT_EQ(CopiesOf(text), 1);
    EXPECT_NE(Send({.text = text}), Disposition::kRefused);
    EXPECT_EQ(CopiesOf(text), 1);
  }
  EXPECT_GT(operations, 1U);
}

INSTANTIATE_TEST_SUITE_P(SmallAndInParts, FallbackPowerCut, ::testing::Values(kSmallMail, kMailInParts));

}  // namespace
}  // namespace smtp
