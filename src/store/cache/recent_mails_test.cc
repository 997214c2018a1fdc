#include "store/cache/recent_mails.h"

#include <gtest/gtest.h>

namespace store {
namespace {

TEST(RecentMails, ForgetsWhatWasNotReadForLongest) {
  const MailboxId mailbox(1);
  const std::string mail(1000, 'x');
  RecentMails mails(2500);
  mails.Keep(mailbox, 1, mail);
  mails.Keep(mailbox, 2, mail);
  EXPECT_NE(mails.Find(mailbox, 1), nullptr);
  mails.Keep(mailbox, 3, mail);
  EXPECT_NE(mails.Find(mailbox, 1), nullptr);
  EXPECT_EQ(mails.Find(mailbox, 2), nullptr);
  EXPECT_EQ(*mails.Find(mailbox, 3), mail);
  EXPECT_EQ(mails.Find(MailboxId(2), 3), nullptr);
  EXPECT_LE(mails.bytes(), 2500u);
  mails.Keep(mailbox, 4, std::string(3000, 'y'));
  EXPECT_EQ(mails.Find(mailbox, 4), nullptr);
  EXPECT_NE(mails.Find(mailbox, 3), nullptr);
}

}  // namespace
}  // namespace store
