#include "console/mail_headers.h"

#include <cstdint>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "console/mail_headers.h"
#include "mail/header/header.h"
#include "store/testing.h"

namespace console {
namespace {

TEST(ReadHeaders, AlsoGivesThoseThatReadManyLeavesOut) {
  store::TestNode node;
  gateway::Client client({.executor = node.executor(), .log = &node.log(), .store = &node.store()});
  const store::AccountId account = node.AddAccount("ann@example.test").id;
  const store::MailboxId inbox = node.Do(node.store().FindMailboxWithUids(account, "INBOX")).mailbox.id;
  std::string fields;
  while (fields.size() < 600'000) fields += "X-Filler: " + std::string(90, 'x') + "\r\n";
  node.Deliver("ann@example.test", "Subject: short\r\n\r\nText.\r\n");
  node.Deliver("ann@example.test", "Subject: long\r\n" + fields + "\r\nText.\r\n");
  const std::vector<std::uint32_t> uids{1, 2, 3};
  ASSERT_FALSE(node.Do(client.ReadMany(inbox, uids, store::MailPart::kHeader)).at(1).has_value());

  const std::vector<std::string> headers = node.Do(ReadHeaders(&client, inbox, uids, store::MailPart::kHeader));
  EXPECT_EQ(mail::FindHeader(headers.at(0), "Subject"), " short");
  EXPECT_EQ(mail::FindHeader(headers.at(1), "Subject"), " long");
  EXPECT_EQ(headers.at(2), "");
}

}  // namespace
}  // namespace console
