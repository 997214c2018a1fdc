#include "node/safety/safety_rules.h"

#include <chrono>
#include <cstddef>
#include <fstream>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

// Each test begins with a site at which nothing is open.
class SafetyRulesTest : public testing::Test {
 protected:
  using Codes = std::vector<std::string>;
  using RecordState = DnsFinding::State;
  using Source = filter::sender::ReportedSource;

  SafetyRulesTest() {
    NodeConfig config;
    config.hostname = "mx.a.test";
    for (DnsRecord& record : MailRecordsOf(config, "a.test", false)) domain_.records.push_back({std::move(record), {}});
    dmarc().dmarc = AppliedDmarc{filter::sender::Dmarc::Policy::kQuarantine, "v=DMARC1; p=quarantine"};
  }

  DnsFinding& mx() { return domain_.records.at(0).finding; }
  DnsFinding& spf() { return domain_.records.at(1).finding; }
  DnsFinding& dmarc() { return domain_.records.at(2).finding; }

  void PublishNone(std::string record = "v=DMARC1; p=none") {
    dmarc().dmarc = AppliedDmarc{.record = std::move(record)};
  }
  void Receive(std::size_t reports, std::vector<Source> sources) {
    domain_.reports.ids.resize(reports);
    domain_.reports.sources = std::move(sources);
  }

  SafetyReport Judge() const {
    return JudgeSafety({.server = server_,
                        .domains = {domain_},
                        .administrators_without_factor = administrators_,
                        .console_url = console_url_});
  }
  static Codes CodesOf(const std::vector<SafetyItem>& items) {
    Codes codes;
    for (const SafetyItem& item : items) codes.emplace_back(NameOfSafetyCode(item.code));
    return codes;
  }
  Codes OpenCodes() const { return CodesOf(Judge().open); }
  SafetyItem FirstItem() const { return Judge().open.at(0); }
  std::string ProposedValue() const { return FirstItem().record.value_or(DnsRecord()).value; }

  const Source own_{.ip = "192.0.2.1", .dkim_domain = "a.test", .is_dkim_aligned = true, .mails = 90};
  DomainFacts domain_{.name = "a.test"};
  ServerFacts server_{.machines = {{.node = 1, .hostname = "mx.a.test", .has_clamav = true}},
                      .backups = {BackupFacts::Place::kOtherMachine, true, std::chrono::days(6)}};
  std::vector<std::string> administrators_;
  std::string console_url_ = "https://mx.a.test/console/";
};

TEST_F(SafetyRulesTest, HasNothingToSayOfASafeSite) {
  EXPECT_EQ(OpenCodes(), Codes());
  EXPECT_EQ(CodesOf(Judge().notes), Codes());
}

TEST_F(SafetyRulesTest, GivesTheRecordThatIsMissing) {
  mx() = {.state = RecordState::kMissing};
  EXPECT_EQ(OpenCodes(), Codes{"dns_record_missing"});
  EXPECT_EQ(FirstItem().subject, "a.test");
  EXPECT_EQ(ProposedValue(), "10 mx.a.test.");
}

TEST_F(SafetyRulesTest, DoesNotProposeToReplaceAnSpfRecordThatNamesOtherSenders) {
  spf() = {RecordState::kOther, "v=spf1 include:shop.test -all", "add ip4:192.0.2.1 after v=spf1"};
  EXPECT_EQ(OpenCodes(), Codes{"dns_record_wrong"});
  EXPECT_FALSE(FirstItem().record.has_value());
  EXPECT_THAT(FirstItem().step, testing::HasSubstr("add ip4:192.0.2.1"));
}

TEST_F(SafetyRulesTest, TakesASilentDnsForNeitherMissingNorSafe) {
  mx() = dmarc() = DnsFinding::Unanswered("timeout");
  EXPECT_EQ(OpenCodes(), Codes{"dns_unanswered"});
  EXPECT_THAT(FirstItem().problem, testing::EndsWith("not checked: MX, DMARC."));
}

TEST_F(SafetyRulesTest, OnlyNotesARecordThatCannotBeJudged) {
  spf() = {RecordState::kUnknown, "v=spf1 include:relay.test -all", "it must list the addresses of the relay"};
  EXPECT_EQ(OpenCodes(), Codes());
  EXPECT_EQ(CodesOf(Judge().notes), Codes{"dns_record_advice"});
}

TEST_F(SafetyRulesTest, AllowsAStricterDmarcPolicyOnlyAfterEnoughReportsOfMailThatPasses) {
  PublishNone();
  EXPECT_EQ(OpenCodes(), Codes{"dmarc_none_few_reports"});
  Receive(6, {own_});
  EXPECT_EQ(OpenCodes(), Codes{"dmarc_none_few_reports"});
  Receive(7, {{.ip = "203.0.113.9", .mails = 10}});
  EXPECT_EQ(OpenCodes(), Codes{"dmarc_none_few_reports"});
  Receive(7, {own_, {.ip = "203.0.113.9", .mails = 10}});
  EXPECT_EQ(OpenCodes(), Codes{"dmarc_none_ready"});
  EXPECT_THAT(FirstItem().problem, testing::HasSubstr("90 of 100 mails pass"));
}

TEST_F(SafetyRulesTest, NamesEachSenderThatAStricterDmarcPolicyWouldStop) {
  PublishNone();
  Receive(30, {own_,
               {.ip = "198.51.100.1", .spf_domain = "news.test", .mails = 5},
               {.ip = "198.51.100.2", .spf_domain = "news.test", .mails = 4},
               {.ip = "198.51.100.3", .dkim_domain = "shop.test", .mails = 1}});
  EXPECT_EQ(OpenCodes(), Codes{"dmarc_none_senders_fail"});
  EXPECT_THAT(FirstItem().problem, testing::HasSubstr("through news.test, shop.test fails"));
}

TEST_F(SafetyRulesTest, ProposesNoStricterDmarcPolicyWithoutSpfAndDkim) {
  PublishNone();
  Receive(30, {own_});
  spf() = DnsFinding::Unanswered("timeout");
  EXPECT_EQ(OpenCodes(), (Codes{"dns_unanswered", "dmarc_none_records_first"}));
  spf() = {};
  domain_.lacks_dkim_key = true;
  EXPECT_EQ(OpenCodes(), (Codes{"no_dkim_key", "dmarc_none_records_first"}));
  EXPECT_FALSE(Judge().open.back().record.has_value());
}

TEST_F(SafetyRulesTest, KeepsTheOperatorsTagsInTheStricterDmarcRecord) {
  const std::pair<const char*, const char*> records[] = {
      {"v=DMARC1; p=none; sp=reject; rua=mailto:r@b.test;", "v=DMARC1; p=quarantine; sp=reject; rua=mailto:r@b.test"},
      {"v=DMARC1;P = none;pct=0", "v=DMARC1; p=quarantine"},
      {"v=DMARC1; p=quarantine; t=y", "v=DMARC1; p=quarantine"},
      {"", "v=DMARC1; p=quarantine; rua=mailto:postmaster@a.test"}};
  for (const auto& [published, proposed] : records) {
    PublishNone(published);
    EXPECT_EQ(ProposedValue(), proposed);
  }
}

TEST_F(SafetyRulesTest, SendsAnAdministratorToTheConsoleOrOpensItFirst) {
  administrators_ = {"ann@a.test"};
  EXPECT_EQ(OpenCodes(), Codes{"no_second_factor"});
  EXPECT_THAT(FirstItem().step, testing::EndsWith("https://mx.a.test/console/#/security"));
  EXPECT_TRUE(FirstItem().commands.empty());
  console_url_.clear();
  EXPECT_THAT(FirstItem().commands, testing::ElementsAre(testing::StartsWith("posthorn setup")));
}

TEST_F(SafetyRulesTest, WantsACurrentBackupOnAnotherMachineAndARecentDrill) {
  using enum BackupFacts::Place;
  const std::pair<BackupFacts, Codes> cases[] = {{{kNowhere}, {"no_offsite_backup"}},
                                                 {{kOwnMachine, true, std::chrono::days(1)}, {"no_offsite_backup"}},
                                                 {{kOtherMachine, false}, {"no_current_backup", "no_drill"}},
                                                 {{kOtherMachine, true, std::chrono::days(31)}, {}},
                                                 {{kOtherMachine, true, std::chrono::days(32)}, {"no_drill"}}};
  for (const auto& [backups, codes] : cases) {
    server_.backups = backups;
    EXPECT_EQ(OpenCodes(), codes);
  }
}

TEST_F(SafetyRulesTest, WantsAVirusScannerAtEachMachine) {
  server_.machines.push_back({.node = 2, .hostname = "mx2.a.test"});
  EXPECT_EQ(OpenCodes(), Codes{"no_virus_scanner"});
  EXPECT_EQ(FirstItem().subject, "mx2.a.test");
  server_.machines.back().has_other_filter = true;
  EXPECT_EQ(OpenCodes(), Codes());
  EXPECT_EQ(CodesOf(Judge().notes), Codes{"no_virus_scanner"});
}

TEST_F(SafetyRulesTest, DoesNotCountTheScannerOfAFilterThatIsOff) {
  server_.is_filter_on = false;
  EXPECT_EQ(OpenCodes(), Codes{"filter_off"});
  EXPECT_THAT(FirstItem().commands, testing::ElementsAre("posthorn setup --set filter.enabled=true"));
}

TEST_F(SafetyRulesTest, ListsMissingDnsListsAndSilentNodes) {
  server_.lacks_dns_lists = true;
  server_.silent_nodes = {3};
  EXPECT_EQ(OpenCodes(), (Codes{"node_unanswered", "no_dns_lists"}));
  EXPECT_EQ(FirstItem().subject, "node 3");
}

TEST(SafetyCodes, EachIsInTheManualAndHasATitleInTheConsole) {
  const auto text_of = [](const char* path) {
    std::ifstream file(path);
    return std::string(std::istreambuf_iterator<char>{file}, {});
  };
  const std::string manual = text_of("docs/reference/cli.md");
  const std::string titles = text_of("web/texts/en.json");
  for (const SafetyKind& kind : kSafetyKinds) {
    const std::string name(kind.name);
    EXPECT_TRUE(manual.contains("`" + name + "`")) << name;
    EXPECT_TRUE(titles.contains("\"safety.item." + name + "\"")) << name;
  }
}

}  // namespace
}  // namespace node
