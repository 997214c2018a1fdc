#include "app/cli/queue/trace_text.h"

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace app {
namespace {

using ::testing::HasSubstr;

// RFC 3461 §4: an ORCPT is xtext, which people need not read.
TEST(TracedMailText, NamesTheOriginalRecipientInPlainText) {
  const struct {
    std::string_view original;
    std::string_view text;
  } rows[] = {{"rfc822;Orig+2Bx@far.test", "end: a@x.test (for Orig+x@far.test): delivered"},
              {"rfc822;b+1B[2J@far.test", "end: a@x.test (for b?[2J@far.test): delivered"},
              {"", "end: a@x.test: delivered"}};
  for (const auto& row : rows) {
    const boost::json::object recipient{
        {"address", "a@x.test"}, {"original", row.original}, {"now", "delivered"}, {"ended", "2026-12-01T10:00:00Z"}};
    const std::string text = TracedMailText({{"mail_id", "1"}, {"recipients", boost::json::array{recipient}}});
    EXPECT_THAT(text, HasSubstr(row.text));
  }
}

TEST(TracedMailText, TellsInWhichMailboxAMailIsThatDidNotWaitInTheQueue) {
  boost::json::object recipient{{"address", "a@x.test"}, {"now", "delivered"}, {"ended", "2026-12-01T10:00:00Z"}};
  const auto text = [&recipient] {
    return TracedMailText({{"mail_id", "1"}, {"path", "direct"}, {"recipients", boost::json::array{recipient}}});
  };
  EXPECT_THAT(text(), HasSubstr("end: a@x.test: delivered to the mailbox INBOX at 2026-"));
  recipient["answer"] = "2.0.0 delivered to the mailbox for junk";
  EXPECT_THAT(text(), HasSubstr("end: a@x.test: delivered to the Junk folder at 2026-"));
  EXPECT_THAT(text(), ::testing::Not(HasSubstr("INBOX")));
}

TEST(TracedMailText, NamesTheAliasThatDiscardedTheMail) {
  const boost::json::object recipient{{"address", "/dev/null"},
                                      {"original", "rfc822;noreply@x.test"},
                                      {"now", "discarded"},
                                      {"answer", "2.0.0 discarded by the alias noreply@x.test"},
                                      {"ended", "2026-12-01T10:00:00Z"}};
  const std::string text = TracedMailText({{"mail_id", "1"}, {"recipients", boost::json::array{recipient}}});
  EXPECT_THAT(text, HasSubstr("end: /dev/null (for noreply@x.test): discarded by the alias noreply@x.test at 2026-"));
}

TEST(TracedMailText, NamesTheFolderOfADeliveryFromTheQueue) {
  const auto text = [](std::string_view state, std::string_view answer) {
    const boost::json::object recipient{
        {"address", "a@x.test"}, {"state", state}, {"relay", "local"}, {"answer", answer}};
    const boost::json::object event{{"event", "attempt"}, {"recipients", boost::json::array{recipient}}};
    return TracedMailText({{"mail_id", "1"}, {"events", boost::json::array{event}}});
  };
  EXPECT_THAT(text("delivered", "2.0.0 delivered to the mailbox"),
              HasSubstr("a@x.test: delivered to the mailbox INBOX\n"));
  EXPECT_THAT(text("delivered", "2.0.0 delivered to the mailbox for junk of b@x.test"),
              HasSubstr("a@x.test: delivered to the Junk folder of b@x.test\n"));
  EXPECT_THAT(text("waiting", "4.2.2 the mailbox is full"), HasSubstr("a@x.test: deferred: 4.2.2 the mailbox is full"));
}

}  // namespace
}  // namespace app
