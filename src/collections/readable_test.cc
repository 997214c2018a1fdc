#include "collections/readable.h"

#include <gtest/gtest.h>

#include "collections/collections_testing.h"
#include "mail/header/header.h"

namespace collections {
namespace {

TEST(ReadableMail, HasThePartiesAndTheWordsThatFoldingHasCut) {
  const std::string bytes = TestEvent("a", "Budget",
                                      "ORGANIZER;CN=Ann:MAILTO:ann@example.test\r\nATTENDEE:mailto:bob@example.test\r\n"
                                      "DESCRIPTION:confi\r\n dential\\, please\r\n");
  const std::string header = HeaderOfObject({.name = "a.ics", .etag = EtagOf(bytes), .summary = {}}, bytes);
  const base::Result<std::string> mail = ToReadableMail(header + bytes, {});
  ASSERT_TRUE(mail.has_value());
  EXPECT_TRUE(mail->starts_with("From: Ann <ann@example.test>\r\nTo: ")) << *mail;
  EXPECT_TRUE(mail::FindHeader(*mail, "To").value_or("").contains("bob@example.test"));
  EXPECT_TRUE(mail->contains("\r\nSubject: Budget\r\n"));
  EXPECT_TRUE(mail->contains("\r\nDESCRIPTION: confidential, please\r\n"));
}

TEST(ReadableMail, ATombstoneHasNone) {
  EXPECT_EQ(ToReadableMail(HeaderOfTombstone("a.ics", 0), {}).value_or("failed"), "");
}

}  // namespace
}  // namespace collections
