#include "filter/learn/reference_mail.h"

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {
namespace {

TEST(ReferenceMailTest, HasHundredsOfDifferentWholeMessagesManyOfThemHtml) {
  const std::vector<std::string> messages = ReferenceMail();
  EXPECT_GE(messages.size(), 300u);
  std::set<std::string> texts;
  std::size_t html_count = 0;
  for (const std::string& message : messages) {
    EXPECT_TRUE(message.starts_with("Received: ") && message.ends_with("\r\n")) << message;
    const MailText mail = ReadMail(message);
    EXPECT_FALSE(mail.text.empty()) << message;
    texts.insert(mail.text);
    if (mail.has_html()) ++html_count;
  }
  EXPECT_EQ(texts.size(), messages.size());
  EXPECT_GT(html_count, messages.size() / 3);
}

}  // namespace
}  // namespace filter::learn
