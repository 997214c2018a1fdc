#include "gateway/client.h"

#include <future>
#include <optional>
#include <string>

#include <boost/asio/use_future.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "async/shard.h"
#include "queue/testing.h"
#include "store/testing.h"

namespace gateway {
namespace {

using async::Task;
using base::Result;
using ::testing::StartsWith;

constexpr std::string_view kAlice = "alice@example.test";
constexpr std::uint64_t kLargeBytes = 3 * replog::BodyWriter::kPartBytes + 1000;

std::string TextOf(std::uint64_t bytes) {
  std::string text = "Subject: s\r\n\r\n";
  while (text.size() < bytes) text += std::to_string(text.size()) + "\r\n";
  return text;
}

// The engine runs on the test's thread, the session's tasks on a shard of their own.
class GatewayClient : public testing::Test {
 protected:
  GatewayClient()
      : client_({.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = queue_}) {
    account_ = node_.AddAccount(std::string(kAlice)).id;
    inbox_ = node_.Do(node_.store().FindMailbox(account_, "INBOX")).id;
    session_.Start();
  }
  ~GatewayClient() override { session_.Join(); }

  template <class T>
  T OnSession(Task<T> task) {
    return node_.Run(session_.Run(std::move(task)));
  }

  // The engine's thread, which is the test's, does nothing meanwhile.
  template <class T>
  T OnSessionAlone(Task<T> task) {
    std::future<T> answer = asio::co_spawn(session_.executor(), std::move(task), asio::use_future);
    const auto is_there = [&answer](std::chrono::milliseconds wait) {
      return answer.wait_for(wait) == std::future_status::ready;
    };
    EXPECT_TRUE(is_there(std::chrono::seconds(20))) << "the engine was asked";
    while (!is_there({})) node_.Run(async::Sleep(std::chrono::milliseconds(1)));
    return answer.get();
  }

  static store::TestNodeOptions WithQueue(queue::MailQueue** queue) {
    store::TestNodeOptions options;
    options.make_queue = queue::MakeQueueInto(queue);
    return options;
  }

  queue::MailQueue* queue_ = nullptr;
  store::TestNode node_{WithQueue(&queue_)};
  Client client_;
  store::AccountId account_;
  store::MailboxId inbox_;
  async::Shard session_{"session"};
};

Task<Result<replog::Body>> WriteBody(replog::BodyWriter writer, std::string text) {
  CO_RETURN_IF_ERROR(co_await writer.Write(text));
  co_return co_await writer.Finish();
}

Task<Result<std::string>> ReadAll(Client* client, store::MailboxId mailbox, std::uint32_t uid) {
  std::string text;
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await client->ReadMessage(mailbox, uid, text.size(), 100'000));
    if (piece.empty()) co_return text;
    text += piece;
  }
}

Task<Result<std::string>> AppendAndRead(Client* client, store::MailboxId mailbox, std::string text) {
  replog::BodyWriter writer = client->NewBody(mffs::Need::kNew, client->StreamOf(mailbox));
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await WriteBody(std::move(writer), std::move(text)));
  ASSIGN_OR_CO_RETURN(const store::Appended appended,
                      co_await client->Append(mailbox, {}, base::WallTime(), std::move(body)));
  co_return co_await ReadAll(client, mailbox, appended.uid);
}

TEST_F(GatewayClient, StoresAndReadsMailOfAnySizeFromAnotherShard) {
  for (const std::uint64_t bytes : {std::uint64_t{100}, std::uint64_t{70'000}, kLargeBytes}) {
    const std::string text = TextOf(bytes);
    const auto read = OnSession(AppendAndRead(&client_, inbox_, text));
    ASSERT_TRUE(read.has_value()) << read.error().message();
    EXPECT_EQ(*read, text);
  }
}

Task<Result<>> WriteAndDrop(Client* client, std::string text, bool finishes) {
  replog::BodyWriter writer = client->NewQueuedBody(mail::Class::kNormal);
  CO_RETURN_IF_ERROR(co_await writer.Write(text));
  if (finishes) CO_RETURN_IF_ERROR(co_await writer.Finish());
  co_return Result<>();
}

TEST_F(GatewayClient, GivesBackWhatADroppedMailHasTaken) {
  const std::uint64_t live = node_.volume().Status().space.live_bytes;
  for (const bool finishes : {false, true}) {
    ASSERT_TRUE(OnSession(WriteAndDrop(&client_, TextOf(kLargeBytes), finishes)).has_value());
  }
  // Parts that were on their way are released when they are there.
  for (int i = 0; i < 1'000 && node_.volume().Status().space.live_bytes > live; ++i) {
    node_.Run(async::Sleep(std::chrono::milliseconds(1)));
  }
  EXPECT_EQ(node_.volume().Status().space.live_bytes, live);
  EXPECT_EQ(node_.pool().used_bytes(), 0u);
}

Task<Result<std::string>> ReadBeforeItIsStored(Client* client, std::string text) {
  ASSIGN_OR_CO_RETURN(const replog::Body body,
                      co_await WriteBody(client->NewQueuedBody(mail::Class::kNormal), std::move(text)));
  co_return co_await client->ReadParts(&body, replog::BodyWriter::kPartBytes - 5, 10);
}

TEST_F(GatewayClient, ReadsAMailInPartsThatNothingNamesYet) {
  const std::string text = TextOf(kLargeBytes);
  const auto read = OnSession(ReadBeforeItIsStored(&client_, text));
  ASSERT_TRUE(read.has_value()) << read.error().message();
  EXPECT_EQ(*read, text.substr(replog::BodyWriter::kPartBytes - 5, 10));
}

Task<Result<store::Changes>> ChangesSince(Client* client, store::MailboxId mailbox, std::uint64_t modseq) {
  co_return co_await client->ChangesSince(mailbox, modseq);
}

// Mail programs ask all day, and mostly there is nothing.
TEST_F(GatewayClient, KnowsOnEveryShardWhetherAnOpenMailboxHasNews) {
  const auto ask = [this](std::uint64_t modseq) { return OnSession(client_.ChangesAtHand(inbox_, modseq)); };
  std::uint64_t seen = node_.Do(node_.store().FindMailboxWithUids(account_, "INBOX")).mailbox.highest_modseq;
  ASSERT_TRUE(ask(seen).has_value());
  EXPECT_TRUE(ask(seen)->changed.empty());
  node_.Deliver(std::string(kAlice), "Subject: s\r\n\r\nx\r\n");
  const auto changes = OnSession(ChangesSince(&client_, inbox_, seen));
  ASSERT_TRUE(changes.has_value());
  EXPECT_EQ(changes->changed.size(), 1u);
  EXPECT_FALSE(ask(seen).has_value());
  seen = changes->highest_modseq;
  ASSERT_TRUE(ask(seen).has_value());
  EXPECT_EQ(ask(seen)->uid_next, 2u);
  // Acknowledged, and still to be applied.
  node_.store().HoldWorkers(true);
  node_.Deliver(std::string(kAlice), "Subject: s\r\n\r\nx\r\n");
  EXPECT_FALSE(ask(seen).has_value());
  node_.store().HoldWorkers(false);
  EXPECT_EQ(OnSession(ChangesSince(&client_, inbox_, seen))->changed.size(), 1u);
  node_.Do(node_.store().CreateMailbox(account_, "Other"));
  const store::MailboxListing other = node_.Do(node_.store().FindMailboxWithUids(account_, "Other"));
  node_.Do(node_.store().DeleteMailbox(account_, "Other"));
  EXPECT_FALSE(OnSession(client_.ChangesAtHand(other.mailbox.id, other.mailbox.highest_modseq)).has_value());
}

Task<Result<std::string>> ReadAllCalls(Client* client, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const store::MailboxListing listing, co_await client->FindMailboxWithUids(account, "inbox"));
  const store::MailboxId id = listing.mailbox.id;
  const std::vector<std::uint32_t> uids = listing.uids.All();
  std::string text = fmt::format("{} uids {} unseen {}", listing.mailbox.name, uids, listing.first_unseen.value_or(0));
  ASSIGN_OR_CO_RETURN(const store::Mailbox mailbox, co_await client->FindMailbox(account, "INBOX"));
  ASSIGN_OR_CO_RETURN(const store::Usage deleted, co_await client->DeletedUsage(id));
  ASSIGN_OR_CO_RETURN(const std::uint32_t count, co_await client->CountFrom(id, 2));
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint32_t> listed, co_await client->ListUids(id));
  text += fmt::format(", has {}, deleted {}, from 2 on {}, {}", mailbox.messages, deleted.mails, count, listed);
  ASSIGN_OR_CO_RETURN(const auto states, co_await client->ListStates(id, 1, UINT32_MAX, 100));
  for (const store::MessageState& message : states) {
    ASSIGN_OR_CO_RETURN(const std::string mail, co_await client->ReadMessage(id, message.uid, 0, 100'000));
    text += fmt::format("; {} flags {} {}", message.uid, message.flags.system, mail);
  }
  ASSIGN_OR_CO_RETURN(const auto headers, co_await client->ReadMany(id, uids, store::MailPart::kHeader));
  for (const auto& header : headers) text += header.value_or("?");
  ASSIGN_OR_CO_RETURN(const store::Changes changes, co_await client->ChangesSince(id, mailbox.highest_modseq));
  co_return text + fmt::format("; {} changes", changes.changed.size());
}

// All that can be read of an INBOX, in words.
Task<std::string> ReadInbox(Client* client, store::AccountId account) {
  const auto text = co_await ReadAllCalls(client, account);
  co_return text ? *text : text.error().message();
}

TEST_F(GatewayClient, ReadsAnOpenMailboxWhileTheEngineStandsStill) {
  const auto deliver = [this] { node_.Deliver(std::string(kAlice), "Subject: s\r\n\r\nx\r\n"); };
  deliver();
  deliver();
  const std::string first = OnSession(ReadInbox(&client_, account_));
  EXPECT_THAT(first, StartsWith("INBOX uids [1, 2] unseen 1, has 2, deleted 0, from 2 on 1, [1, 2]; 1 flags 0 "));
  EXPECT_EQ(OnSessionAlone(ReadInbox(&client_, account_)), first);
  // A change is seen at once, and the first to see it brings it to all.
  node_.Do(node_.store().StoreFlags(inbox_, {1}, store::FlagsChange::kAdd,
                                    {.system = store::Flags::kSeen | store::Flags::kDeleted, .keywords = {}}));
  deliver();
  const std::string second = OnSession(ReadInbox(&client_, account_));
  EXPECT_THAT(second, StartsWith("INBOX uids [1, 2, 3] unseen 2, has 3, deleted 1, from 2 on 2, [1, 2, 3]; 1 flags "));
  EXPECT_EQ(OnSessionAlone(ReadInbox(&client_, account_)), second);
}

Task<Result<std::size_t>> CountStates(Client* client, store::MailboxId mailbox) {
  ASSIGN_OR_CO_RETURN(const auto states, co_await client->ListStates(mailbox, 1, UINT32_MAX, 1000));
  co_return states.size();
}

TEST_F(GatewayClient, NothingThatWasAcknowledgedIsMissingFromWhatAnotherShardReads) {
  OnSession(ReadInbox(&client_, account_));
  for (std::size_t count = 1; count <= 40; ++count) {
    node_.Deliver(std::string(kAlice), "x\r\n");  // Acknowledged when it is committed, before its apply.
    EXPECT_EQ(OnSession(CountStates(&client_, inbox_)), count);
    EXPECT_EQ(OnSessionAlone(CountStates(&client_, inbox_)), count);
  }
}

Task<std::optional<store::MailboxId>> FindId(Client* client, store::AccountId account, std::string name) {
  const auto found = co_await client->FindMailbox(account, std::move(name));
  co_return found ? std::optional(found->id) : std::nullopt;
}

TEST_F(GatewayClient, KnowsOnEveryShardWhatAMailboxIsCalledNow) {
  const auto find = [this](std::string name) { return OnSession(FindId(&client_, account_, std::move(name))); };
  node_.Do(node_.store().CreateMailbox(account_, "Old"));
  const store::MailboxId id = node_.Do(node_.store().FindMailboxWithUids(account_, "Old")).mailbox.id;
  EXPECT_EQ(find("Old"), id);
  EXPECT_EQ(OnSessionAlone(FindId(&client_, account_, "Old")), id);
  node_.Do(node_.store().RenameMailbox(account_, "Old", "New"));
  EXPECT_EQ(find("Old"), std::nullopt);
  EXPECT_EQ(find("New"), id);
  node_.Do(node_.store().DeleteMailbox(account_, "New"));
  EXPECT_EQ(find("New"), std::nullopt);
  EXPECT_FALSE(OnSession(CountStates(&client_, id)).has_value());
}

Task<std::optional<base::Errc>> Admitted(Client* client) {
  const Result<> admitted = client->Admit(mffs::Stream::kTransit, 0);
  co_return admitted ? std::nullopt : std::optional(admitted.error().code());
}

TEST_F(GatewayClient, TellsOtherShardsThatTheVolumeTakesNoMoreMail) {
  client_.Start();
  EXPECT_EQ(OnSession(Admitted(&client_)), std::nullopt);
  node_.device().Plant({.kind = mffs::PlantedFault::Kind::kFail, .times = 2});
  EXPECT_FALSE(node_.Run(node_.store().CreateMailbox(account_, "New")).has_value());
  std::optional<base::Errc> refused;
  for (int i = 0; i < 1'000 && !refused.has_value(); ++i) {
    node_.Run(async::Sleep(std::chrono::milliseconds(1)));
    refused = OnSession(Admitted(&client_));
  }
  EXPECT_EQ(refused, base::Errc::kReadOnly);
  node_.Run(client_.Stop());
}

}  // namespace
}  // namespace gateway
