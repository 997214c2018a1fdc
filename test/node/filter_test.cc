// The filter in the complete node: what it takes for spam is in Junk, once, whatever crashes; and nothing that the DNS
// does keeps a client waiting.
#include <algorithm>
#include <memory>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "deliver/dispatcher.h"
#include "node/client.h"
#include "node/node_rig.h"

namespace node {
namespace {

// A script, in a mail without any field that programs of people write.
constexpr std::string_view kSpam =
    "Subject: letter\r\nMIME-Version: 1.0\r\nContent-Type: application/pdf; name=\"letter.pdf.js\"\r\n\r\nrun()\r\n";

class NodeFilter : public testing::Test {
 protected:
  void Start(mffs::SimImage image) {
    rig_ = std::make_unique<NodeRig>(
        RigOptions{.image = std::move(image), .folder = folder_.path(), .filter_after_commit = after_commit_});
    ASSERT_EQ(rig_->start_error(), "");
  }
  void SetUp() override {
    Start(FormattedImage(48u << 20));
    for (const std::string& account : accounts_) rig_->AddAccount(account);
  }
  void Send(std::string_view text) {
    Client smtp(rig_->port("smtp"));
    ASSERT_TRUE(BeginSmtp(&smtp));
    ASSERT_EQ(SendMail(&smtp, accounts_, text).substr(0, 3), "250");
  }
  void AwaitEmptyQueue() { ASSERT_TRUE(rig_->AwaitEmptyQueue()); }
  std::size_t MailsIn(const std::string& account, std::string_view mailbox) {
    Client imap(rig_->port("imap"));
    EXPECT_TRUE(BeginImap(&imap, account));
    const auto box = FetchBox(&imap, mailbox);
    return box.has_value() ? box->mails.size() : 0;
  }

  // Until all is delivered, or the power was cut.
  bool AwaitDeliveryOrCut() {
    bool was_cut = false;
    EXPECT_TRUE(Until([&] {
      was_cut = rig_->OnShard([this] { return rig_->device().PowerWasCut(); });
      return was_cut || rig_->QueuedMails() == 0;
    })) << "the mail is not delivered";
    return !was_cut;
  }
  void Restart(std::uint64_t seed) {
    Wreck wreck = rig_->TakeWreck(seed, IndexFate::kDeleted);
    rig_.reset();
    Start(std::move(wreck.image));
  }
  std::size_t ExpectJunkOnceWhereverThePowerIsCut(const std::vector<std::string>& recipients);

  Folder folder_;
  std::string after_commit_ = "never";
  std::unique_ptr<NodeRig> rig_;
  const std::vector<std::string> accounts_ = {"alice@example.test", "bob@example.test", "carol@example.test"};
};

TEST_F(NodeFilter, SpamIsInTheJunkOfEachOnceAlsoAfterAPowerCutWithoutTheIndex) {
  Send(kSpam);
  AwaitEmptyQueue();
  Send("Subject: hello\r\n\r\nFirst mail.\r\n");
  AwaitEmptyQueue();
  for (int round = 0; round < 2; ++round) {
    for (const std::string& account : accounts_) {
      EXPECT_EQ(MailsIn(account, "Junk"), 1u) << account << " round " << round;
      EXPECT_EQ(MailsIn(account, "INBOX"), 1u) << account << " round " << round;
    }
    if (round == 1) break;
    rig_->OnShard([this] { rig_->device().CutPowerNow(); });
    Wreck wreck = rig_->TakeWreck(1, IndexFate::kDeleted, Unflushed::kLost);
    rig_.reset();
    Start(std::move(wreck.image));
    AwaitEmptyQueue();
  }
}

// Each round cuts the power one write or flush later. Returns how many rounds there were until none was left to be cut.
std::size_t NodeFilter::ExpectJunkOnceWhereverThePowerIsCut(const std::vector<std::string>& recipients) {
  std::size_t acknowledged = 0;
  std::size_t sent = 0;
  for (bool was_cut = true; was_cut && !HasFailure(); ++sent) {
    SCOPED_TRACE("cut after operation " + std::to_string(sent));
    rig_->OnShard([&] { rig_->device().CutPowerAfter(sent); });
    {
      Client smtp(rig_->port("smtp"));
      // Right after a crash an equal mail would count as one that was sent again.
      const std::string mail = fmt::format("X-Round: {}\r\n{}", sent, kSpam);
      if (BeginSmtp(&smtp)) acknowledged += SendMail(&smtp, recipients, mail).starts_with("250") ? 1 : 0;
    }
    was_cut = !AwaitDeliveryOrCut();
    Restart(sent);
    AwaitEmptyQueue();
    const std::size_t mails = MailsIn(recipients.front(), "Junk");
    EXPECT_GE(mails, acknowledged);
    EXPECT_LE(mails, sent + 1);
    for (const std::string& account : recipients) {
      EXPECT_EQ(MailsIn(account, "Junk"), mails) << account;
      EXPECT_EQ(MailsIn(account, "INBOX"), 0u) << account;
    }
  }
  return sent;
}

TEST_F(NodeFilter, SpamForOneGoesStraightToJunkAndIsThereOnceWhereverThePowerIsCut) {
  EXPECT_GT(ExpectJunkOnceWhereverThePowerIsCut({accounts_.front()}), 1u);
}

class NodeLateFilter : public NodeFilter {
 protected:
  NodeLateFilter() { after_commit_ = "always"; }
};

// The power is cut before the mail is acknowledged, before its verdict is written, between that and each delivery.
TEST_F(NodeLateFilter, MailThatWasAcceptedUnjudgedIsInJunkOnceWhereverThePowerIsCut) {
  EXPECT_GT(ExpectJunkOnceWhereverThePowerIsCut(accounts_), 4u);
}

TEST_F(NodeLateFilter, MailThatIsStillUnjudgedAtARestartIsJudgedByTheConfiguredRules) {
  rig_->OnShard([this] { rig_->parts().dispatcher->SetWorkers(0); });
  Send(kSpam);
  ASSERT_EQ(rig_->QueuedMails(), 1u);
  Restart(1);
  AwaitEmptyQueue();
  for (const std::string& account : accounts_) {
    EXPECT_EQ(MailsIn(account, "Junk"), 1u) << account;
    EXPECT_EQ(MailsIn(account, "INBOX"), 0u) << account;
  }
}

TEST_F(NodeLateFilter, TheVerdictIsInTheMailAndInItsTrace) {
  Send(kSpam);
  AwaitEmptyQueue();
  Client imap(rig_->port("imap"));
  ASSERT_TRUE(BeginImap(&imap, accounts_.front()));
  const auto junk = FetchBox(&imap, "Junk");
  ASSERT_TRUE(junk.has_value() && junk->mails.size() == 1);
  const std::string& text = junk->mails.begin()->second.text;
  EXPECT_NE(text.find("X-Posthorn-Verdict: suspect; "), std::string::npos) << text;
  EXPECT_NE(text.find("X-Spam-Flag: YES"), std::string::npos) << text;
  const auto found =
      rig_->Run(rig_->OnShard([this] { return rig_->parts().history->Find({.to = accounts_.front()}); }));
  ASSERT_TRUE(found.has_value() && found->mails.size() == 1);
  const history::TracedMail& mail = found->mails.front();
  EXPECT_EQ(mail.arrival->arrival()->cls, mail::Class::kUnjudged);
  const auto* const judged = std::get_if<history::Control>(&mail.events.front().what);
  ASSERT_NE(judged, nullptr);
  EXPECT_EQ(judged->cls, mail::Class::kSuspect);
  EXPECT_TRUE(judged->verdict.contains("script_attached")) << judged->verdict;
}

}  // namespace
}  // namespace node
