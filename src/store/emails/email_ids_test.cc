#include "store/emails/email_ids.h"

#include <gtest/gtest.h>

#include "store/emails/email_rows.h"

namespace store {
namespace {

TEST(EmailIds, AreReadBackFromTheirTextAndFromNoOther) {
  const EmailId email{.received = base::WallTimeOf(-5), .digest = 0xabc};
  const FolderId folder{.mailbox = MailboxId(0x700000002), .uid_validity = UINT32_MAX};
  EXPECT_EQ(FormatId(email), "Mfffffffffffffffb0000000000000abc");
  EXPECT_EQ(FormatId(ThreadId(0xabc)), "T0000000000000abc");
  EXPECT_EQ(FormatId(folder), "F0000000700000002ffffffff");
  EXPECT_EQ(ParseEmailId(FormatId(email)), email);
  EXPECT_EQ(ParseThreadId("T0000000000000abc"), ThreadId(0xabc));
  EXPECT_EQ(ParseFolderId(FormatId(folder)), folder);
  for (const char* text : {"", "T", "Tabc", "T0000000000000ABC", "t0000000000000abc", "T00000000000000abc",
                           "T-000000000000abc", "T0x00000000000abc", "M0000000000000abc"}) {
    EXPECT_FALSE(ParseThreadId(text) || ParseEmailId(text) || ParseFolderId(text)) << text;
  }
}

// Clients keep ids for years. The values are the first bytes of SHA-256, as docs/format/store.md describes them.
TEST(EmailIds, NeverChangeWithTheProgram) {
  MessageRow row;
  row.date_us = 1'800'000'000'000'000;
  row.size_bytes = 100;
  row.body = 7;
  row.prefix = "Return-Path: <>\r\n";
  EXPECT_EQ(FormatId(EmailIdOf(row)), "M00066517289880001b71759648ba1aa4");
  EXPECT_EQ(ThreadKeysOf("Subject: Re: [list] A  plan\r\nMessage-ID: <b@x>\r\nIn-Reply-To: <a@x>\r\n\r\n"),
            (std::vector<std::uint64_t>{0xc419fba5eab7d417u, 0x23ec111c12439d4bu}));
}

}  // namespace
}  // namespace store
