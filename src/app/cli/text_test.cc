#include "app/cli/text.h"

#include <gtest/gtest.h>

namespace app {
namespace {

TEST(CommandText, SizesAndDurationsAreReadable) {
  EXPECT_EQ(ReadableBytes(0), "0 B");
  EXPECT_EQ(ReadableBytes(1023), "1023 B");
  EXPECT_EQ(ReadableBytes(1024), "1.0 KiB");
  EXPECT_EQ(ReadableBytes((1u << 20) - 1), "1.0 MiB");
  EXPECT_EQ(ReadableBytes(~std::uint64_t{0}), "16.0 EiB");
  using std::chrono::seconds;
  EXPECT_EQ(ReadableDuration(seconds(-5)), "0 s");
  EXPECT_EQ(ReadableDuration(seconds(119)), "119 s");
  EXPECT_EQ(ReadableDuration(seconds(120)), "2 min");
  EXPECT_EQ(ReadableDuration(seconds(5 * 3600)), "5 h");
  EXPECT_EQ(ReadableDuration(seconds(86'400 * 40)), "40 d");
}

TEST(CommandText, NothingFromOutsideControlsTheTerminal) {
  EXPECT_EQ(Printable("a\x1b[2Jb\r\n\x7f"), "a?[2Jb???");
  EXPECT_EQ(Printable("\xc2\x9b"
                      "2J \xc2\xa0 \xc3\xa9"),
            "?2J \xc2\xa0 \xc3\xa9");
}

TEST(CommandText, WrapsWhatATerminalHasNoRoomFor) {
  const struct {
    const char* text;
    std::size_t columns;
    const char* wrapped;
  } rows[] = {
      {"one two three\n", 0, "one two three\n"},
      {"one two three\n", 13, "one two three\n"},
      {"one two three\nfour\n", 12, "one two\n    three\nfour\n"},
      {"  one two three four\n", 12, "  one two\n      three\n      four\n"},
      {"one  two\n\n", 4, "one\n    two\n\n"},
      {"one  two  \n", 8, "one  two\n"},
      {"\xc3\xa4\xc3\xb6\xc3\xbc \xc3\x9f\n", 5, "\xc3\xa4\xc3\xb6\xc3\xbc \xc3\x9f\n"},
      {"last line", 80, "last line\n"},
      {"", 80, ""},
  };
  for (const auto& row : rows) EXPECT_EQ(WrapLines(row.text, row.columns), row.wrapped) << row.text;
  EXPECT_EQ(WrapLines(" one two\n", 5, 0), " one\n two\n");
}

TEST(CommandText, KeepsWholeWhatIsThereToBeCopied) {
  EXPECT_EQ(WrapLines("see https://a.test/help\n", 12), "see\n    https://a.test/help\n");
  EXPECT_EQ(WrapLines("run `posthorn user add a` again\n", 12), "run\n    `posthorn user add a`\n    again\n");
  EXPECT_EQ(WrapLines("user `bob' is unknown\n", 14), "user `bob' is\n    unknown\n") << "no command, but a quote";
}

TEST(CommandText, WrapsHelpInItsColumns) {
  const std::string name = "  --one NAME                  ";
  ASSERT_EQ(name.size(), 30u);
  const std::string in(30, ' ');
  EXPECT_EQ(WrapHelp(name + "a b c\n", 33), name + "a b\n" + in + "c\n");
  EXPECT_EQ(WrapHelp(in + "a b c\n", 33), in + "a b\n" + in + "c\n");
  EXPECT_EQ(WrapHelp("a b c\n  posthorn serve\n", 3), "a b\nc\n  posthorn serve\n");
}

}  // namespace
}  // namespace app
