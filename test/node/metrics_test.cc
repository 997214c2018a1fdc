// The page of metrics of the complete node.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/client.h"
#include "node/node_rig.h"

namespace node {
namespace {

class NodeMetrics : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(rig_.start_error(), ""); }
  double Read(std::string_view name) { return ReadMetric(rig_.port("http"), name).value_or(-1); }

  Folder folder_;
  NodeRig rig_{{.image = FormattedImage(48u << 20), .folder = folder_.path()}};
};

TEST_F(NodeMetrics, CountWhatImapAndPop3ClientsDo) {
  rig_.AddAccount("alice@example.test");
  Client imap(rig_.port("imap"));
  ASSERT_TRUE(BeginImap(&imap, "alice@example.test"));
  const double commands = Read("posthorn_imap_commands_total");
  for (int i = 0; i < 3; ++i) ASSERT_TRUE(AskImap(&imap, AppendCommand("INBOX", {}, "Subject: a\r\n\r\nb\r\n")).ok());
  EXPECT_TRUE(AskImap(&imap, "NOOP").ok());
  EXPECT_EQ(Read("posthorn_imap_mails_appended_total"), 3);
  EXPECT_GT(Read("posthorn_imap_commands_total"), commands);

  Client pop3(rig_.port("pop3"));
  ASSERT_TRUE(BeginPop3(&pop3, "alice@example.test"));
  EXPECT_TRUE(AskPop3(&pop3, "RETR 1").starts_with("+OK"));
  for (std::optional<std::string> line = pop3.ReadLine(); line != "."; line = pop3.ReadLine()) ASSERT_TRUE(line);
  EXPECT_EQ(Read("posthorn_pop3_mails_retrieved_total"), 1);
  for (const char* const line : {"DELE 1", "DELE 2"}) EXPECT_TRUE(AskPop3(&pop3, line).starts_with("+OK"));
  EXPECT_EQ(Read("posthorn_pop3_mails_deleted_total"), 0) << "they go at QUIT";
  EXPECT_TRUE(AskPop3(&pop3, "QUIT").starts_with("+OK"));
  EXPECT_EQ(Read("posthorn_pop3_mails_deleted_total"), 2);
}

}  // namespace
}  // namespace node
