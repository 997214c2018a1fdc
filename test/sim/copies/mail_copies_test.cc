// Whoever dies, the next one has all that was acknowledged, as it was, and goes on with what the other had begun.
#include "mail_copies.h"

namespace cluster::replica {
namespace {

TEST_F(MailCopies, ASuccessorHasEachMailWithItsUidAndFlags) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 2, 3});
  const std::uint32_t first = Serve();
  Do(StoreOf(first).CreateAccount(kAlice, {.password_hash = "*"}));
  for (std::uint8_t n = 1; n <= 3; ++n) Do(DeliverText(&StoreOf(first), kAlice, MailText(n, n * 1'000u), n));
  Do(StoreOf(first).StoreFlags(Inbox(first).id, {2}, store::FlagsChange::kAdd,
                               {.system = store::Flags::kSeen, .keywords = {}}));
  Do(StoreOf(first).Expunge(Inbox(first).id, {1}, false));
  const store::Mailbox before = Inbox(first);

  rig().CutPower(first);
  const std::uint32_t second = Serve();
  ASSERT_NE(second, first);
  const store::Mailbox after = Inbox(second);
  EXPECT_EQ(after.uid_validity, before.uid_validity);
  EXPECT_EQ(after.uid_next, before.uid_next);
  EXPECT_EQ(after.highest_modseq, before.highest_modseq);
  const std::vector<store::Message> messages = Messages(second);
  ASSERT_EQ(messages.size(), 2u);
  EXPECT_EQ(messages[0].uid, 2u);
  EXPECT_EQ(messages[0].flags.system, store::Flags::kSeen);
  EXPECT_EQ(messages[1].uid, 3u);
  EXPECT_EQ(Do(StoreOf(second).ReadMessage(after.id, 3, 0, 10'000)), MailText(3, 3'000));
  // What the client sends again, since its answer was lost, is there once.
  Do(DeliverText(&StoreOf(second), kAlice, MailText(3, 3'000), 3));
  Do(DeliverText(&StoreOf(second), kAlice, "new", 4));
  EXPECT_EQ(Messages(second).back().uid, before.uid_next);

  rig().Start(first);
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  ExpectEqualStates();
}

TEST_F(MailCopies, OnlyTheNodeThatServesGivesClaimsAndTheNextOneGoesOnWithThem) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 2, 3});
  const std::uint32_t first = Serve();
  mail::Envelope envelope;
  envelope.sender = "sender@example.test";
  envelope.recipients.push_back({.address = "bob@example.org"});
  const queue::QueueId id = Do(queue::EnqueueText(&QueueOf(first), envelope, "to be sent"));
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  async::TaskGroup workers(rig().executor(), "workers");
  std::array<std::optional<queue::Claim>, 3> claims;
  for (std::uint32_t node = 1; node <= 3; ++node) {
    EXPECT_EQ(QueueOf(node).Status().mails, 1u);
    EXPECT_EQ(QueueOf(node).IsReadOnly(), node != first);
    workers.Spawn(Take(&QueueOf(node), &claims[node - 1]));
  }
  ASSERT_TRUE(Await([&] { return claims[first - 1].has_value(); }));
  for (int step = 0; step < 20; ++step) rig().Step();
  for (std::uint32_t node = 1; node <= 3; ++node) EXPECT_EQ(claims[node - 1].has_value(), node == first);

  rig().Run(workers.Stop());
  rig().CutPower(first);  // Before it could say what became of the mail.
  const std::uint32_t second = Serve();
  async::TaskGroup next(rig().executor(), "next worker");
  std::optional<queue::Claim> again;
  next.Spawn(Take(&QueueOf(second), &again));
  ASSERT_TRUE(Await([&] { return again.has_value(); }));
  EXPECT_EQ(again->id, id);
  Do(QueueOf(second).Record(*again, {{.recipient = 0, .outcome = queue::Outcome::kDelivered}}));
  EXPECT_EQ(QueueOf(second).Status().mails, 0u);
  rig().Run(next.Stop());
}

TEST_F(MailCopies, ADeletedMailboxIsEmptiedByWhoeverLeads) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 2, 3});
  const std::uint32_t first = Serve();
  const store::Account account = Do(StoreOf(first).CreateAccount(kAlice, {.password_hash = "*"}));
  Do(StoreOf(first).CreateMailbox(account.id, "Old"));
  const store::MailboxId old = Do(StoreOf(first).FindMailbox(account.id, "Old")).id;
  Do(AppendText(&StoreOf(first), old, MailText(7, 700'000)));
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  std::array<replog::BodyRef, 3> bodies;
  for (std::uint32_t node = 1; node <= 3; ++node) bodies[node - 1] = Do(StoreOf(node).FindMessage(old, 1)).body;
  const auto has_mail = [&](std::uint32_t node) { return rig().at(node).log->replicas().HasMail(bodies[node - 1]); };
  // The node has given the answer, and dies before it has removed the mail.
  rig().Run(StoreOf(first).Stop());
  Do(StoreOf(first).DeleteMailbox(account.id, "Old"));
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  for (int step = 0; step < 10; ++step) rig().Step();
  for (std::uint32_t node = 1; node <= 3; ++node) EXPECT_TRUE(has_mail(node)) << "node " << node;
  rig().CutPower(first);
  const std::uint32_t second = Serve();
  const std::uint32_t third = 6 - first - second;
  EXPECT_TRUE(Await([&] { return !has_mail(second) && !has_mail(third); }));
}

TEST_F(MailCopies, ANodeThatMissedMoreThanWasKeptGetsTheStateAndRemembersNothingOfItsOwn) {
  constexpr const char* kBob = "bob@example.test";
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1, 2, 3});
  const std::uint32_t away = Serve();
  for (const char* const name : {kAlice, kBob}) Do(StoreOf(away).CreateAccount(name, {.password_hash = "*"}));
  const store::AccountId bob_before = Do(StoreOf(away).FindAccount(kBob)).id;
  const std::string large = MailText(9, 700'000);
  Do(DeliverText(&StoreOf(away), kAlice, large, 1));
  Do(DeliverText(&StoreOf(away), kAlice, "goes", 2));
  mail::Envelope envelope;
  envelope.sender = "sender@example.test";
  envelope.recipients.push_back({.address = "bob@example.org"});
  const queue::QueueId stays = Do(queue::EnqueueText(&QueueOf(away), envelope, "stays"));
  const queue::QueueId goes = Do(queue::EnqueueText(&QueueOf(away), envelope, "goes"));
  const store::MailboxId inbox = Inbox(away).id;
  Do(StoreOf(away).FindMailboxWithUids(Do(StoreOf(away).FindAccount(kAlice)).id, "INBOX"));
  async::TaskGroup workers(rig().executor(), "workers");
  std::optional<queue::Claim> claim;
  workers.Spawn(Take(&QueueOf(away), &claim));
  ASSERT_TRUE(Await([&] { return claim.has_value() && HaveAllApplied(); }));
  rig().Run(workers.Stop());

  const std::array others{away % 3 + 1, (away + 1) % 3 + 1};
  for (const std::uint32_t other : others) rig().Cut(away, other);
  rig().at(away).replicas->SetServes(false);
  ASSERT_TRUE(Await([&] {
    return std::ranges::none_of(AllPartitions(),
                                [&](PartitionId one) { return rig().at(away).replicas->LeadOf(one).is_ours; });
  }));
  const std::uint32_t home = Serve();
  Do(StoreOf(home).RemoveAccount(kBob));
  Do(StoreOf(home).Expunge(inbox, {2}, false));
  Do(DeliverText(&StoreOf(home), kAlice, "new", 3));
  Do(QueueOf(home).Remove(claim->id == stays ? goes : stays));
  // Mail comes and goes until its room is wanted.
  const auto is_cut = [&](PartitionId partition) {
    const auto log = [&](std::uint32_t node) { return rig().at(node).log->replicas().Of(partition); };
    return log(home)->in_force.reached > log(away)->applied;
  };
  const std::string brief = MailText(1, 200'000);
  for (const char* const name : {kAlice, kBob}) {
    if (name == kBob) Do(StoreOf(home).CreateAccount(kBob, {.password_hash = "*"}));
    const store::MailboxId mailbox = Do(StoreOf(home).FindMailbox(Do(StoreOf(home).FindAccount(name)).id, "INBOX")).id;
    for (int n = 0; n < 20 && !is_cut(StoreOf(home).PartitionOf(name)); ++n) {
      Do(AppendText(&StoreOf(home), mailbox, brief));
      Do(StoreOf(home).Expunge(mailbox, {Do(StoreOf(home).ListMessages(mailbox, 1, UINT32_MAX, 100)).back().uid},
                               false));
    }
    ASSERT_TRUE(is_cut(StoreOf(home).PartitionOf(name)));
  }
  for (int n = 0; n < 20 && !is_cut(stays.partition); ++n) {
    Do(QueueOf(home).Remove(Do(queue::EnqueueText(&QueueOf(home), envelope, brief))));
  }
  ASSERT_TRUE(is_cut(stays.partition));

  for (const std::uint32_t other : others) rig().Mend(away, other);
  const auto is_in_step = [&](PartitionId partition) {
    const raft::MemberId member = rig().at(away).replicas->SelfOf(partition);
    return rig().at(home).replicas->HealthOf(partition, member) == Health::kInStep &&
           rig().at(away).replicas->LeadOf(partition).leader.node == NodeId(home);
  };
  ASSERT_TRUE(Await([&] { return HaveAllApplied() && std::ranges::all_of(AllPartitions(), is_in_step); }));
  ExpectEqualStates();
  QueueOf(away).GiveBack(*claim);
  EXPECT_EQ(QueueOf(away).Status().mails, 1u);
  EXPECT_EQ(QueueOf(away).Status().recipients_waiting, 1u);
  EXPECT_EQ(Do(QueueOf(away).ReadBody(claim->id, 0, 100)), claim->id == stays ? "stays" : "goes");
  EXPECT_EQ(Do(StoreOf(away).ReadMessage(inbox, 1, 0, 1u << 20)), large);
  EXPECT_EQ(Inbox(away).uid_next, Inbox(home).uid_next);
  ASSERT_EQ(Messages(away).size(), 2u);
  EXPECT_EQ(Messages(away).back().uid, 3u);
  EXPECT_NE(StoreOf(away).FindCachedAccount(kBob).value_or(store::AccountId()), bob_before);
}

TEST_F(MailCopies, ANodeThatComesLaterGetsMailboxesAndQueueAsTheyAre) {
  for (const PartitionId partition : AllPartitions()) rig().Found(partition, {1});
  const std::uint32_t first = Serve();
  Do(StoreOf(first).CreateAccount(kAlice, {.password_hash = "*"}));
  const std::string large = MailText(9, 700'000);
  Do(DeliverText(&StoreOf(first), kAlice, large, 1));
  Do(DeliverText(&StoreOf(first), kAlice, "small", 2));
  mail::Envelope envelope;
  envelope.sender = "sender@example.test";
  envelope.recipients.push_back({.address = "bob@example.org"});
  Do(queue::EnqueueText(&QueueOf(first), envelope, "to be sent"));
  // What lies before the log goes as a state.
  for (const PartitionId partition : AllPartitions()) Do(rig().at(1).log->SnapshotNow(partition));
  for (const PartitionId partition : AllPartitions()) {
    for (std::uint32_t node = 2; node <= 3; ++node) {
      const raft::MemberId guest{NodeId(node), 5};
      Do(rig().at(node).replicas->Join(partition, guest));
      Do(rig().at(1).replicas->Change(partition, {{raft::MemberChange::Kind::kLearner, guest}}));
    }
  }
  ASSERT_TRUE(Await([this] { return HaveAllApplied(); }));
  ExpectEqualStates();
  for (std::uint32_t node = 1; node <= 3; ++node) {
    EXPECT_EQ(Do(StoreOf(node).ReadMessage(Inbox(node).id, 1, 0, 1u << 20)), large);
    EXPECT_EQ(Do(StoreOf(node).ReadMessage(Inbox(node).id, 2, 0, 1u << 20)), "small");
    const std::vector<queue::QueuedMail> queued = QueueOf(node).List({}, 10);
    ASSERT_EQ(queued.size(), 1u);
    EXPECT_EQ(Do(QueueOf(node).ReadBody(queued[0].id, 0, 100)), "to be sent");
  }
}

}  // namespace
}  // namespace cluster::replica
