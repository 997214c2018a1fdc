#include "node/cluster/shared_config/shared_diff.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/digest.h"

namespace node {
namespace {

SharedKeys KeysWithFile(const std::string& item, const std::string& file) {
  const std::string digest = mail::HexDigestOf(file);
  const bool is_included = item.starts_with(kIncludedItem);
  return {.items = {{item, is_included ? digest + " /etc/list" : item + " = [\"" + digest + "\"]\n"}},
          .files = {{digest, file}}};
}

SharedKeys KeysWithValue(const std::string& value) {
  return {.items = {{"key", "key = " + value + "\n"}}, .files = {}};
}

TEST(SharedDiff, AnEditOfAStaleFileMustKeepWhatOthersAddedAndRemoved) {
  const struct {
    const char* label;
    const char* edited;
    bool keeps;
  } rows[] = {
      {"lacks the added line", "info: a\nhelp: a\n", false},
      {"brings the removed line back", "info: a\nold: a\nsales: a\nhelp: a\n", false},
      {"adds to the cluster's file", "info: a\nsales: a\nhelp: a\n", true},
      {"removes another line", "sales: a\n", true},
      {"has other comments and line ends", "# Ours\r\nsales: a \r\n\r\ninfo: a", true},
  };
  for (const std::string item : {"mail.alias_files", ":include:/etc/list"}) {
    const SharedKeys base = KeysWithFile(item, "info: a\nold: a\n");
    const SharedKeys shared = KeysWithFile(item, "info: a\nsales: a\n");
    for (const auto& row : rows) {
      EXPECT_EQ(KeepsChanges(base, shared, KeysWithFile(item, row.edited), item), row.keeps) << item << row.label;
    }
  }
}

TEST(SharedDiff, ListsCompareByElementsAndOtherValuesAsAWhole) {
  const struct {
    const char* base;
    const char* shared;
    const char* edited;
    bool keeps;
    const char* description;
  } rows[] = {
      {R"(["a"])", R"(["a", "b"])", R"(["a", "c"])", false, R"(key would lose "b" and gain "c")"},
      {"[]", R"(["b"])", R"(["b", "c"])", true, R"(key would gain "c")"},
      {R"(["a"])", R"(["a", "b"])", "[]", false, R"(key would lose "a", "b")"},
      {"[]", R"(["a", "b"])", R"(["b", "a"])", true, "key would change only in order, spacing or comments"},
      {"1", "2", "3", false, R"(key would lose "2" and gain "3")"},
      {R"("x")", R"("y")", R"("z")", false, R"(key would lose "y" and gain "z")"},
  };
  for (const auto& row : rows) {
    const SharedKeys shared = KeysWithValue(row.shared);
    const SharedKeys edited = KeysWithValue(row.edited);
    EXPECT_EQ(KeepsChanges(KeysWithValue(row.base), shared, edited, "key"), row.keeps) << row.edited;
    EXPECT_EQ(DescribeChange(shared, edited, "key"), row.description);
  }
}

TEST(SharedDiff, ALongDifferenceIsCutAndHasNoControlCharacters) {
  std::string file = "\x1b[2J" + std::string(1000, 'x') + "\n";
  for (int line = 0; line < 20; ++line) file += "alias" + std::to_string(line) + ": a\n";
  const std::string text = DescribeChange(KeysWithFile("key", file), KeysWithFile("key", ""), "key");
  EXPECT_THAT(text, testing::EndsWith(", 16 more"));
  EXPECT_LT(text.size(), 250U);
  EXPECT_FALSE(text.contains('\x1b'));
}

TEST(SharedDiff, ShowsFilesButNoSecrets) {
  const ShownItem aliases = ShowItem(KeysWithFile("mail.alias_files", "info: a\n"), "mail.alias_files");
  EXPECT_EQ(aliases.text, "mail.alias_files = [\"<file 1>\"]\n");
  EXPECT_THAT(aliases.files, testing::ElementsAre("info: a\n"));

  NodeConfig config;
  config.next_hops = {{.hop = "smtp:relay.test:587", .username = "node", .password = "hun\"ter2"}};
  const SharedKeys hops = ReadSharedKeys(config).value();
  EXPECT_THAT(ShowItem(hops, "next_hop").text, testing::HasSubstr(R"(username = "node", password = "<secret>", )"));
  EXPECT_THAT(DescribeChange({}, hops, "next_hop"), testing::Not(testing::HasSubstr("ter2")));
  for (const std::string item : {"tls.certificate", "filter.dns_list_keys", "next_hop"}) {
    const ShownItem shown = ShowItem(KeysWithFile(item, "hunter2"), item);
    EXPECT_EQ(shown.text, item + " = [\"<secret>\"]\n");
    EXPECT_THAT(shown.files, testing::IsEmpty());
  }
}

}  // namespace
}  // namespace node
