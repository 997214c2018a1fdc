#include "filter/sender/dmarc/dmarc_record.h"

#include <array>
#include <string>

#include <gtest/gtest.h>

namespace filter::sender {
namespace {

using Policy = Dmarc::Policy;
using PublicSuffix = DmarcRecord::PublicSuffix;

TEST(DmarcRecord, BeginsWithItsVersion) {
  for (const std::string_view text : {"v=DMARC1", "v=DMARC1;", " V = DMARC1 ; p=none", "v=DMARC1;p=none"}) {
    EXPECT_TRUE(ParseDmarcRecord(text).has_value()) << text;
  }
  for (const std::string_view text :
       {"", "v=dmarc1; p=none", "v=DMARC1 p=none", "v=DMARC10", "p=none; v=DMARC1", "v=spf1 -all", ";", "DMARC1"}) {
    EXPECT_FALSE(ParseDmarcRecord(text).has_value()) << text;
  }
  EXPECT_FALSE(ParseDmarcRecord("v=DMARC1;" + std::string(kDmarcRecordBytesMax, ' ')).has_value());
}

TEST(DmarcRecord, HasTagsAndDefaults) {
  const std::pair<std::string_view, DmarcRecord> cases[] = {
      {"v=DMARC1", {}},
      {"v=DMARC1; p=reject", {.policy = Policy::kReject}},
      {"v=DMARC1;P=Quarantine ; sp=none;np=reject;;",
       {.policy = Policy::kQuarantine, .below = Policy::kNone, .below_missing = Policy::kReject}},
      {"v=DMARC1; p=reject; psd=y; t=y; aspf=s; adkim=s",
       {.policy = Policy::kReject,
        .public_suffix = PublicSuffix::kYes,
        .is_test = true,
        .is_spf_strict = true,
        .is_dkim_strict = true}},
      {"v=DMARC1; psd=n; t=n; aspf=r; adkim=x; fo=1; ri=3600; rf=afrf; zz=1", {.public_suffix = PublicSuffix::kNo}},
      // Of RFC 7489.
      {"v=DMARC1; p=reject; pct=0", {.policy = Policy::kReject, .is_test = true}},
      {"v=DMARC1; p=reject; pct=50", {.policy = Policy::kReject}},
      {"v=DMARC1; p=reject; pct=0; t=n", {.policy = Policy::kReject}},
      {"v=DMARC1; p=reject; p=none", {.policy = Policy::kReject}},
  };
  for (const auto& [text, record] : cases) EXPECT_EQ(ParseDmarcRecord(text), record) << text;
}

TEST(DmarcRecord, WithAWrongPolicyCountsOnlyForReports) {
  for (const std::string wrong : {"p=rejct", "p=", "p=reject; sp=bad", "p=reject; np=bad"}) {
    EXPECT_EQ(ParseDmarcRecord("v=DMARC1; " + wrong), DmarcRecord{.is_void = true}) << wrong;
    EXPECT_EQ(ParseDmarcRecord("v=DMARC1; " + wrong + "; rua=,x, mailto:a@x.test"),
              DmarcRecord{.reports_to = ",x, mailto:a@x.test"})
        << wrong;
    EXPECT_EQ(ParseDmarcRecord("v=DMARC1; " + wrong + "; rua=a@x.test"), DmarcRecord{.is_void = true}) << wrong;
  }
}

TEST(DmarcRecord, AsksByWhereTheDomainStands) {
  const std::pair<std::string_view, std::array<Policy, 3>> cases[] = {
      {"p=reject", {Policy::kReject, Policy::kReject, Policy::kReject}},
      {"p=reject; sp=none", {Policy::kReject, Policy::kNone, Policy::kNone}},
      {"p=none; np=reject", {Policy::kNone, Policy::kNone, Policy::kReject}},
      {"p=none; sp=quarantine; np=reject", {Policy::kNone, Policy::kQuarantine, Policy::kReject}},
      {"p=reject; sp=quarantine; np=none; t=y", {Policy::kQuarantine, Policy::kNone, Policy::kNone}},
  };
  for (const auto& [tags, policies] : cases) {
    const DmarcRecord record = *ParseDmarcRecord("v=DMARC1; " + std::string(tags));
    EXPECT_EQ(PolicyFor(record, Place::kSame), policies[0]) << tags;
    EXPECT_EQ(PolicyFor(record, Place::kBelow), policies[1]) << tags;
    EXPECT_EQ(PolicyFor(record, Place::kBelowMissing), policies[2]) << tags;
  }
}

}  // namespace
}  // namespace filter::sender
