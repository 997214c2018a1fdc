#include "node/cluster/shared_config/shared_keys.h"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/config/reloader.h"
#include "node/scratch_folder.h"

namespace node {
namespace {

class SharedKeysTest : public testing::Test {
 protected:
  SharedKeysTest() { std::filesystem::create_directory(scratch_.path()); }
  std::string PathOf(const std::string& name) const { return scratch_.path() + "/" + name; }
  std::string Save(const std::string& name, const std::string& text) const {
    std::ofstream(PathOf(name), std::ios::binary) << text;
    return PathOf(name);
  }
  static std::string TextAt(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  // What a node with `own` goes by when another one has shared `theirs`.
  base::Result<NodeConfig> Take(const NodeConfig& theirs, const NodeConfig& own) const {
    ASSIGN_OR_RETURN(const SharedKeys read, ReadSharedKeys(theirs));
    ASSIGN_OR_RETURN(const SharedKeys shared, DecodeSharedKeys(Encode(read)));
    RETURN_IF_ERROR(WriteSharedFiles(shared, PathOf("taken")));
    return WithSharedKeys(own, shared, PathOf("taken"));
  }

  ScratchFolder scratch_{""};
};

TEST_F(SharedKeysTest, KeepOpportunisticTlsForARelayhostOnlyIfSomebodyHasChosenIt) {
  NodeConfig chosen;
  chosen.next_hops = {{.hop = "smtp:relay.example.org:587", .tls = "opportunistic"}};
  EXPECT_EQ(Take(chosen, {})->next_hops.at(0).tls, "opportunistic");
  const SharedKeys released{
      .items = {{"next_hop", R"(next_hop = [{hop = "smtp:relay.example.org:587", tls = "opportunistic"}])"
                             "\n"}},
      .files = {}};
  EXPECT_EQ(WithSharedKeys({}, released, "/folder")->next_hops.at(0).tls, "required");
  EXPECT_EQ(WithSharedKeys(chosen, released, "/folder")->next_hops.at(0).tls, "opportunistic");
}

TEST_F(SharedKeysTest, BringValuesAndFilesToAnotherNodeAndLeaveItWhatIsItsOwn) {
  NodeConfig theirs;
  theirs.domains = {"example.org"};
  theirs.quota_warn_at = {50};
  theirs.retry_min = std::chrono::seconds(7);
  theirs.alias_files = {Save("aliases", "info: alice\n")};
  theirs.next_hops = {{.hop = "smtp:relay.test:587", .username = "node", .password = "\"a\\#\n“ä”'"}};
  theirs.log_level = "debug";
  theirs.source_addresses = {"192.0.2.1"};
  NodeConfig own;
  own.domains = {"other.test"};
  own.relay_domains = {"relayed.test"};
  own.hostname = "two.example.org";

  const auto taken = Take(theirs, own);
  ASSERT_TRUE(taken) << taken.error().message();
  const ConfigChanges changes = CompareConfigs(own, *taken);
  EXPECT_THAT(changes.applied, testing::UnorderedElementsAre("mail.domains", "mail.relay_domains", "quota.warn_at",
                                                             "queue.retry_min", "mail.alias_files", "next_hop"));
  EXPECT_THAT(changes.need_restart, testing::IsEmpty());
  EXPECT_EQ(taken->domains, theirs.domains);
  EXPECT_EQ(taken->next_hops.at(0).password, theirs.next_hops[0].password);
  EXPECT_NE(taken->alias_files, theirs.alias_files);
  EXPECT_EQ(TextAt(taken->alias_files.at(0)), "info: alice\n");
}

TEST_F(SharedKeysTest, BringTheFilesThatAliasesIncludeAndDifferWhenOneOfThoseDoes) {
  const std::string list = Save("the list", "alice\n");
  NodeConfig theirs;
  theirs.alias_files = {Save("aliases", "all: |command,\n :include:\"" + list + "\"\nnone: :include:/no/such/file\n")};
  const SharedKeys before = *ReadSharedKeys(theirs);
  const NodeConfig taken = CompareConfigs({}, Take(theirs, {}).value()).effective;
  Save("the list", "bob\n");
  const SharedKeys after = *ReadSharedKeys(theirs);
  EXPECT_NE(after.items, before.items);
  EXPECT_EQ(after.items.at("mail.alias_files"), before.items.at("mail.alias_files"));
  ASSERT_THAT(taken.included_copies, testing::ElementsAre(testing::Key(list)));
  EXPECT_EQ(TextAt(taken.included_copies.at(list)), "alice\n");
}

TEST_F(SharedKeysTest, NewAliasesKeepTheListsThatTheyIncludeThoughTheirNodeLacksThem) {
  const std::string kept = Save("kept", "alice\n");
  NodeConfig config;
  config.alias_files = {Save("aliases", "one: :include:" + kept + "\ntwo: :include:" + Save("dropped", "bob\n"))};
  SharedKeys shared = *ReadSharedKeys(config);
  std::filesystem::remove(kept);
  Save("aliases", "one: :include:" + kept);
  shared.Take(*ReadSharedKeys(config), "mail.alias_files");
  EXPECT_THAT(WithSharedKeys({}, shared, "/folder")->included_copies, testing::ElementsAre(testing::Key(kept)));
  EXPECT_EQ(shared.files.size(), 2U);
}

TEST_F(SharedKeysTest, AreTheSameForTheSameFilesAtOtherPaths) {
  NodeConfig one;
  NodeConfig other;
  one.filter_rules = Save("one", "rules");
  other.filter_rules = Save("other", "rules");
  EXPECT_TRUE(*ReadSharedKeys(one) == *ReadSharedKeys(other));
  Save("other", "other rules");
  EXPECT_NE(ReadSharedKeys(one)->items.at("filter.rules"), ReadSharedKeys(other)->items.at("filter.rules"));
}

TEST_F(SharedKeysTest, OwnKeysAreNeitherGivenNorTaken) {
  NodeConfig theirs;
  theirs.tls_certificate = Save("certificate", "theirs");
  theirs.tls_key = Save("key", "secret");
  NodeConfig own;
  own.tls_certificate = own.tls_key = "/nowhere";
  own.cluster_own_keys = {"tls.certificate"};
  EXPECT_EQ(Take(theirs, own)->tls_key, "/nowhere");
  EXPECT_FALSE(ReadSharedKeys(own)->items.contains("tls.certificate"));
}

TEST_F(SharedKeysTest, WhatAFileWouldNotBeAllowedToSayIsRefused) {
  for (const auto& [name, lines] : {std::pair{"mail.recipient_delimiter", "mail.recipient_delimiter = \"\"\n"},
                                    {"queue.retry_min", "queue.retry_min = 99999999\n"},
                                    {":include:/list", "../../etc/passwd /list"},
                                    {"filter.rules", "filter.rules = \"../../etc/passwd\"\n"}}) {
    EXPECT_FALSE(WithSharedKeys({}, {.items = {{name, lines}}, .files = {}}, "/folder")) << name;
  }
}

TEST_F(SharedKeysTest, KeysOfANewerVersionAreLeftOut) {
  const SharedKeys shared{.items = {{"mail.domains", "mail.domains = [\"a.test\"]\n"}, {"mail.new", "mail.new = 1\n"}},
                          .files = {}};
  EXPECT_THAT(WithSharedKeys({}, shared, "/folder")->domains, testing::ElementsAre("a.test"));
}

TEST_F(SharedKeysTest, AfterCommitHasTheTextThatReleasedVersionsShare) {
  struct Row {
    std::string line;
    std::string value;
    std::string shared;
  };
  const Row rows[] = {{"", "never", "under_load"},
                      {"filter.after_commit = 'under_load'", "never", "under_load"},
                      {"filter.after_commit = 'never'", "never", "never"},
                      {"filter.after_commit = 'always'", "always", "always"}};
  for (const Row& row : rows) {
    const NodeConfig config = ParseConfig(row.line, "test").value();
    EXPECT_EQ(config.filter_after_commit, row.value) << row.line;
    EXPECT_EQ(ReadSharedKeys(config)->items.at("filter.after_commit"),
              "filter.after_commit = \"" + row.shared + "\"\n");
    EXPECT_EQ(Take(config, {})->filter_after_commit, row.value) << row.line;
  }
}

TEST_F(SharedKeysTest, AFileThatIsTooLargeIsRefusedWithTheWayOut) {
  NodeConfig config;
  config.virtual_files = {Save("virtual", std::string(4u << 20, '#'))};
  EXPECT_THAT(ReadSharedKeys(config).error().message(),
              testing::HasSubstr("name mail.virtual_files in cluster.own_keys"));
}

TEST_F(SharedKeysTest, TheGoldenOneIsRead) {
  const auto shared = DecodeSharedKeys(TextAt("test/golden/cluster-config-1"));
  ASSERT_TRUE(shared && WriteSharedFiles(*shared, PathOf("taken")));
  const auto config = WithSharedKeys({}, *shared, PathOf("taken"));
  ASSERT_TRUE(config) << config.error().message();
  EXPECT_THAT(config->domains, testing::ElementsAre("example.test", "second.test"));
  EXPECT_EQ(TextAt(config->alias_files.at(0)), "info: alice\n");
}

}  // namespace
}  // namespace node
