#include "base/markup.h"

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(EscapeMarkup, LeavesNothingThatHtmlOrXmlWouldInterpretOrReject) {
  const struct {
    const char* label;
    std::string_view text;
    std::string_view escaped;
  } rows[] = {
      {"nothing", "", ""},
      {"letters of any script", "Grüße, שלום, 你好 🙂", "Grüße, שלום, 你好 🙂"},
      {"markup", "<a b=\"c\" d='e'>&amp;", "&lt;a b=&quot;c&quot; d=&#39;e&#39;&gt;&amp;amp;"},
      {"the end of a CDATA section", "]]>", "]]&gt;"},
      {"C0 controls and DEL", {"x\0\t\r\n\x1b\x7fy", 8}, "x??????y"},
      {"a C1 control", "x\xc2\x9by", "x?y"},
      {"a bidi override", "x\xe2\x80\xaey", "x?y"},
      {"invalid UTF-8 before a quote", "\xe2\x80\"", "??&quot;"},
      {"an overlong <", "\xc0\xbc", "??"},
      {"a surrogate", "\xed\xa0\x80", "???"},
      {"U+FFFE and U+FFFF", "\xef\xbf\xbex\xef\xbf\xbf", "?x?"},
  };
  for (const auto& row : rows) EXPECT_EQ(EscapeMarkup(row.text, "?"), row.escaped) << row.label;
  EXPECT_EQ(EscapeMarkup("\x01"), kReplacementCharacter);
}

}  // namespace
}  // namespace base
