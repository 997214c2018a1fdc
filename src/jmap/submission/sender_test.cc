// The way from the outbox to the queue, on a real store and queue whose disk is simulated.
#include "jmap/submission/sender.h"

#include <gtest/gtest.h>

#include "gateway/blob_access.h"
#include "jmap/submission/hand_over.h"
#include "queue/testing.h"
#include "store/blobs/blobs.h"
#include "store/testing.h"

namespace jmap {
namespace {

using accounts::HoldReason;
using accounts::Outbox;
using accounts::OutboxEntry;
using async::Task;
using base::Result;
using State = accounts::SubmittedMail::State;

constexpr std::string_view kDraft = "From: ann@a.test\r\nBcc: secret@b.test\r\nSubject: s\r\n\r\nhello\r\n";

class RefusingJudge final : public filter::Judge {
 public:
  // An empty text lets all mail pass.
  void Refuse(std::string text, bool is_deferred) {
    judgement_.verdict.cls = mail::Class::kNormal;
    judgement_.refusal = std::move(text);
    judgement_.is_deferred = is_deferred;
  }

  mail::Class AtEnvelope(const filter::Arrival& /*arrival*/) override { return mail::Class::kNormal; }
  std::unique_ptr<filter::Inspection> Inspect(const filter::Arrival& /*arrival*/) override {
    return judgement_.refusal.empty() ? nullptr : std::make_unique<Refusing>(judgement_);
  }

 private:
  class Refusing final : public filter::Inspection {
   public:
    explicit Refusing(filter::Judgement judgement) : judgement_(std::move(judgement)) {}
    void Add(std::string_view /*bytes*/) override {}
    Task<filter::Judgement> End() override { co_return judgement_; }

   private:
    filter::Judgement judgement_;
  };

  filter::Judgement judgement_;
};

// Nobody serves its queue, so what is queued stays.
class SendingNode {
 public:
  explicit SendingNode(const queue::MailQueueOptions& options = {})
      : node_({.device_bytes = 32u << 20,
               .mailbox_partitions = 1,
               .make_queue = queue::MakeQueueInto(&queue_, queue::RouteByDomain, options)}) {
    account_ = node_.AddAccount("ann@a.test").id;
    services_.addresses = *routing::AddressBook::Load({.domains = {"a.test"}, .limits = {}});
    services_.judge = &judge_;
    services_.submission_limit = &submission_limit_;
    services_.log_limit = &log_limit_;
    services_.clock = &node_.clock();
    services_.random = &random_;
    world_.clock = &node_.clock();
    world_.submission = [this] { return smtp::SubmissionContext{&settings_, &services_, {}, {}}; };
    world_.session_thread = [this] { return node_.executor(); };
    world_.notify = [](store::AccountId, const auto&...) { return Succeed(); };
    world_.trace = [](const std::string& /*mail_id*/) { return FindNoHistory(); };
    Connect();
  }

  store::TestNode* operator->() { return &node_; }
  gateway::Client* client() { return &*client_; }
  queue::MailQueue* queue() { return queue_; }
  RefusingJudge* judge() { return &judge_; }
  smtp::SubmissionSettings* settings() { return &settings_; }
  Outbox outbox() { return {client(), &node_.clock(), account_}; }
  std::size_t CountQueued() { return queue_->List({}, 100).size(); }
  std::uint64_t CountBlobBytes() { return node_.Do(node_.store().blobs()->CountBytes(store::PartitionOf(account_))); }

  Task<Result<std::string>> Add(std::chrono::seconds delay = {}) {
    const base::WallTime now = node_.clock().WallNow();
    replog::BodyWriter writer = gateway::BlobAccess(client(), account_, store::BlobUse::kOutgoing).NewBody();
    CO_RETURN_IF_ERROR(co_await writer.Write(kDraft));
    ASSIGN_OR_CO_RETURN(replog::Body bytes, co_await writer.Finish());
    const accounts::SubmittedMail mail{.author = "ann@a.test",
                                       .sender = {"ann@a.test"},
                                       .recipients = {{{"bea@b.test"}}},
                                       .size_bytes = kDraft.size(),
                                       .created = now,
                                       .send_at = now + delay};
    const Outbox box = outbox();
    co_return co_await box.Add(mail, std::move(bytes));
  }

  // What a leader does, for as many steps as any mail needs. Errors end it, as the death of a leader would.
  Task<Result<>> Lead() {
    for (int step = 0; step < 6; ++step) {
      ASSIGN_OR_CO_RETURN(const auto due, co_await client()->ListValues(account_, "due/send/"));
      for (const store::AccountValue& value : due.values) {
        if (store::DecodeValue<gateway::DueTime>(value)->record.TimeLeft(node_.clock()).count() > 0) continue;
        CO_RETURN_IF_ERROR(co_await sender_.Step(account_, value.name.substr(value.name.rfind('/') + 1)));
      }
    }
    co_return Result<>();
  }
  void LeadLater() {
    for (int round = 0; round < 2; ++round) {
      node_.clock().Advance(std::chrono::hours(2));
      node_.Do(Lead());
    }
  }

  // Starts the task, and returns after so many handlers, at a power cut, or when it has ended. True: it has.
  bool Begin(Task<Result<>> task, std::size_t handlers = SIZE_MAX) {
    tasks_.Spawn(Ignore(std::move(task)));
    node_.context().restart();
    for (std::size_t done = 0; done < handlers && tasks_.size() > 0 && !node_.device().PowerWasCut();)
      done += node_.context().run_one_for(std::chrono::milliseconds(1));
    return tasks_.size() == 0;
  }
  void Join() { node_.Run(tasks_.Join()); }
  void Crash(std::uint64_t seed) {
    node_.device().CutPowerNow();
    node_.device().FailWhatWasCut();
    Join();
    node_.Crash(seed, store::TestIndex::kDeleted);
    Connect();
  }

 private:
  static Task<Result<>> Succeed() { co_return Result<>(); }
  static Task<Result<json::object>> FindNoHistory() { co_return json::object(); }
  static Task<void> Ignore(Task<Result<>> task) { base::Ignore(co_await std::move(task)); }
  void Connect() {
    client_.emplace(gateway::Client::Engine{node_.executor(), &node_.log(), &node_.store(), queue_});
    services_.mail = world_.mail = client();
  }

  queue::MailQueue* queue_ = nullptr;
  store::TestNode node_;
  store::AccountId account_;
  std::optional<gateway::Client> client_;
  RefusingJudge judge_;
  smtp::SubmissionLimit submission_limit_;
  smtp::LogLimit log_limit_;
  base::Random random_{1};
  smtp::SubmissionSettings settings_;
  smtp::SubmissionServices services_;
  SendingWorld world_;
  Sender sender_{&world_};
  async::TaskGroup tasks_{node_.executor(), "leaders"};
};

Task<Result<>> AddAndSend(SendingNode* node, bool* is_acknowledged) {
  CO_RETURN_IF_ERROR(co_await node->Add());
  *is_acknowledged = true;
  co_return co_await node->Lead();
}

TEST(Sender, QueuesAMailOnceWhereverThePowerIsCut) {
  SendingNode node;
  bool has_finished = false;
  for (std::uint64_t cut = 0; !has_finished; ++cut) {
    SCOPED_TRACE(testing::Message() << "cut at operation " << cut);
    const std::size_t before = node.CountQueued();
    bool is_acknowledged = false;
    node->device().CutPowerAfter(cut);
    // The cut can end the task too, with an error.
    has_finished = node.Begin(AddAndSend(&node, &is_acknowledged)) && !node->device().PowerWasCut();
    node.Crash(cut);
    node.LeadLater();
    const Outbox outbox = node.outbox();
    const std::vector<OutboxEntry> entries = node->Do(outbox.List());
    const auto sent =
        std::ranges::count(entries, State::kQueued, [](const OutboxEntry& one) { return one.mail.state; });
    ASSERT_EQ(node.CountQueued(), static_cast<std::size_t>(sent));
    ASSERT_LE(node.CountQueued(), before + 1);
    ASSERT_GE(node.CountQueued(), before + (is_acknowledged ? 1 : 0));
    ASSERT_EQ(node.CountBlobBytes(), 0u);
  }
  // One mail for a cut before each of the hand-over's five writes, and one without a cut. Other writes add to that.
  EXPECT_GE(node.CountQueued(), 6u);
}

TEST(Sender, ACancelAtAnyMomentEitherFailsOrIsFinal) {
  SendingNode node;
  const Outbox outbox = node.outbox();
  std::size_t expected = 0;
  std::size_t canceled = 0;
  for (std::size_t moment = 0; expected < 3; ++moment) {
    const std::string id = node->Do(node.Add());
    node.Begin(node.Lead(), moment);
    const Result<> cancel = node->Run(outbox.Cancel(id, false));
    (cancel ? canceled : expected) += 1;
    node.Join();
    node.LeadLater();
    ASSERT_EQ(node.CountQueued(), expected) << "at handler " << moment;
  }
  EXPECT_GT(canceled, 3u);
}

TEST(Sender, TwoLeadersAtOnceQueueAMailOnce) {
  SendingNode node;
  bool has_finished = false;
  for (std::size_t mails = 1; !has_finished; ++mails) {
    node->Do(node.Add());
    has_finished = node.Begin(node.Lead(), mails);
    node.Begin(node.Lead());
    node.LeadLater();
    ASSERT_EQ(node.CountQueued(), mails);
  }
}

TEST(Sender, AHoldAtAnyMomentKeepsTheMailUntilItIsReleased) {
  SendingNode node;
  const Outbox outbox = node.outbox();
  for (std::size_t mails = 1, too_late = 0; too_late < 3; ++mails) {
    const std::string id = node->Do(node.Add());
    node.Begin(node.Lead(), mails);
    node->Do(outbox.HoldAll(HoldReason::kLocked));
    node.Join();
    node.LeadLater();
    if (node->Do(outbox.Find(id))->mail.state == State::kHeld) {
      ASSERT_EQ(node.CountQueued(), mails - 1);
      node->Do(outbox.Release(id));
      node.LeadLater();
    } else {
      too_late += 1;
    }
    ASSERT_EQ(node.CountQueued(), mails);
  }
}

TEST(Sender, MailThatALockHasJustHeldCountsForThatLockAndForARemoval) {
  SendingNode node;
  const Outbox outbox = node.outbox();
  const std::string id = node->Do(node.Add(std::chrono::hours(5)));
  for (const HoldReason reason : {HoldReason::kLocked, HoldReason::kLocked, HoldReason::kRemoved}) {
    EXPECT_EQ(node->Do(outbox.HoldAll(reason)), 1u);
    EXPECT_EQ(node->Do(outbox.Find(id))->mail.hold, reason);
  }
  EXPECT_EQ(node->Do(outbox.HoldAll(HoldReason::kAdministrator)), 0u);
  EXPECT_EQ(node->Do(outbox.Find(id))->mail.holds, 1u);
}

TEST(Sender, WaitsForItsTimeRemovesBccAndLeavesNoTicket) {
  SendingNode node;
  const std::string id = node->Do(node.Add(std::chrono::hours(5)));
  node.LeadLater();
  EXPECT_EQ(node.CountQueued(), 0u);
  node.LeadLater();
  const queue::QueuedMail queued = node.queue()->List({}, 2).at(0);
  EXPECT_EQ(queued.envelope.id, id);
  EXPECT_EQ(queued.envelope.auth_account, "ann@a.test");
  EXPECT_EQ(queued.envelope.origin, mail::Origin::kJmap);
  EXPECT_EQ(queued.envelope.owner.address, "ann@a.test");
  EXPECT_NE(queued.envelope.owner.id, store::AccountId());
  EXPECT_FALSE(node->Do(node.queue()->ReadBody(queued.id, 0, queued.size_bytes)).contains("secret"));
  EXPECT_TRUE(node.queue()->OpenAnswers().empty());
}

TEST(Sender, HoldsWhatTheFilterRefuses) {
  SendingNode node;
  const Outbox outbox = node.outbox();
  node.judge()->Refuse("It has a virus", /*is_deferred=*/false);
  const std::string id = node->Do(node.Add());
  node.LeadLater();
  EXPECT_EQ(node->Do(outbox.Find(id))->mail.DescribeHold(), "it was refused (550 5.7.1 It has a virus)");
  node.judge()->Refuse("", /*is_deferred=*/false);
  node.LeadLater();
  EXPECT_EQ(node.CountQueued(), 0u);
  node->Do(outbox.Release(id));
  node.LeadLater();
  EXPECT_EQ(node.CountQueued(), 1u);
}

TEST(Sender, ADeferredMailCountsOnceAgainstTheRateLimit) {
  SendingNode node;
  const Outbox outbox = node.outbox();
  node.settings()->submission_rates.mails_per_hour = 1;
  node.judge()->Refuse("The scanner is down", /*is_deferred=*/true);
  const std::string id = node->Do(node.Add());
  node->Do(node.Lead());
  EXPECT_EQ(node->Do(outbox.Find(id))->mail.refusal, "451 4.7.1 The scanner is down");
  node.judge()->Refuse("", /*is_deferred=*/false);
  node->clock().Advance(std::chrono::minutes(3));
  node->Do(node.Lead());
  EXPECT_EQ(node.CountQueued(), 1u);

  const std::string second = node->Do(node.Add());
  node->Do(node.Lead());
  EXPECT_TRUE(node->Do(outbox.Find(second))->mail.refusal.starts_with("450 4.7.1"));
  node.LeadLater();
  EXPECT_EQ(node.CountQueued(), 2u);
}

TEST(Sender, HoldsAMailThatTheQueueHasDeferredForFiveDays) {
  SendingNode node({.mails_max = 1});
  const Outbox outbox = node.outbox();
  node->Do(node.Add());
  node.LeadLater();
  const std::string id = node->Do(node.Add());
  for (int day = 0; day < 5; ++day) {
    node.LeadLater();
    const accounts::SubmittedMail mail = node->Do(outbox.Find(id))->mail;
    ASSERT_EQ(mail.state, State::kPending) << "on day " << day;
    ASSERT_TRUE(mail.refusal.starts_with("4"));
    node->clock().Advance(std::chrono::hours(20));
  }
  node.LeadLater();
  EXPECT_EQ(node->Do(outbox.Find(id))->mail.hold, HoldReason::kRefused);
  EXPECT_TRUE(node.queue()->OpenAnswers().empty());

  const queue::QueueId first = node.queue()->List({}, 1).at(0).id;
  node->Do(node.queue()->Remove(first));
  node->Do(outbox.Release(id));
  node.LeadLater();
  EXPECT_EQ(node.queue()->List({}, 1).at(0).envelope.id, id);
}

TEST(Ticket, AdmitsAMailOnceAndOnlyWhileItIsOpen) {
  using queue::TicketMark;
  SendingNode node;
  const auto change = [&node](TicketMark::Kind kind) {
    const TicketMark ticket{.kind = kind, .ticket = 77, .mail = 5};
    node->Do(node.client()->CloseAnswers(queue::kTicketPartition, ticket.ToChange(node->clock().WallNow())));
  };
  const auto enqueue = [&node](std::uint32_t recipient) {
    const TicketMark mark{.kind = TicketMark::Kind::kMail, .ticket = 77, .mail = 5, .recipients = {recipient}};
    base::Ignore(node->Run(
        node.client()->Enqueue({.recipients = {{.address = "bea@b.test"}}}, node->MakeBody("a\r\n"), mark.Encode())));
    return node.CountQueued();
  };
  EXPECT_EQ(enqueue(1), 0u);
  change(TicketMark::Kind::kOpen);
  EXPECT_EQ(enqueue(1), 1u);
  node.Crash(1);
  EXPECT_EQ(enqueue(1), 1u);
  EXPECT_EQ(enqueue(2), 2u) << "another part of a large list";
  change(TicketMark::Kind::kVoid);
  EXPECT_EQ(enqueue(3), 2u);
}

}  // namespace
}  // namespace jmap
