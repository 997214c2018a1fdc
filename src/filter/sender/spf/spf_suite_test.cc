// The test suite of RFC 7208, all of it: test/spf/cases.txt, which tools/test/spf_cases.py makes of
// test/spf/rfc7208-tests.yml.
#include <algorithm>
#include <charconv>
#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "filter/sender/spf/spf.h"
#include "net/dns_rdata_testing.h"
#include "net/resolver_testing.h"

namespace filter::sender {
namespace {

constexpr int kCases = 203;

// The fields of a line, "\xNN" undone.
std::vector<std::string> FieldsOf(const std::string& line) {
  std::vector<std::string> fields(1);
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\t') {
      fields.emplace_back();
    } else if (line[i] == '\\') {
      int byte = 0;
      std::from_chars(&line[i + 2], &line[i + 4], byte, 16);
      fields.back().push_back(static_cast<char>(byte));
      i += 3;
    } else {
      fields.back().push_back(line[i]);
    }
  }
  return fields;
}

net::DnsType TypeOf(const std::string& word) {
  for (const auto type : {net::DnsType::kA, net::DnsType::kAaaa, net::DnsType::kMx, net::DnsType::kPtr}) {
    if (net::ToString(type) == word) return type;
  }
  return net::DnsType::kTxt;
}

// `fields`: "record", name, type, data.
void AddRecord(const std::vector<std::string>& fields, net::DnsTable* zone) {
  const std::string& name = fields[1];
  std::string rdata;
  switch (const net::DnsType type = TypeOf(fields[2])) {
    case net::DnsType::kMx:
      return zone->AddMx(name, static_cast<std::uint16_t>(std::stoi(fields[3])), fields[4]);
    case net::DnsType::kPtr:
      return zone->Add(name, type, net::EncodePtr(fields[3]));
    case net::DnsType::kTxt:
      for (std::size_t i = 3; i < fields.size(); ++i) rdata += net::EncodeTxt(fields[i]);
      return zone->Add(name, type, rdata);
    default:
      return zone->AddIp(name, fields[3]);
  }
}

struct Case {
  std::string name;
  SpfQuestion question;
  std::vector<std::string> results;
  std::string explanation;  // Empty: not checked.
};

void Check(const Case& test, const net::DnsTable& zone) {
  SCOPED_TRACE(test.name);
  asio::io_context context;
  net::ScriptedResolver resolver(context.get_executor(), &zone);
  const Spf spf = async::RunTask(context, CheckSpf(&resolver, test.question));
  const std::string result(ToString(spf.state));
  EXPECT_TRUE(std::ranges::count(test.results, result) == 1) << result << ": " << spf.detail;
  EXPECT_FALSE(spf.detail.empty());
  if (!test.explanation.empty()) EXPECT_EQ(spf.explanation, test.explanation == "DEFAULT" ? "" : test.explanation);
}

TEST(SpfSuite, EachCaseHasItsResult) {
  std::ifstream file("test/spf/cases.txt");
  ASSERT_TRUE(file.is_open()) << "run this from the top of the checkout";
  std::string scenario;
  net::DnsTable zone;
  Case test;
  int cases = 0;
  const auto end_case = [&] {
    if (!test.name.empty()) Check(test, zone), ++cases;
    test = {};
  };
  for (std::string line; std::getline(file, line);) {
    const std::vector<std::string> fields = FieldsOf(line);
    const std::string& word = fields[0];
    if (word == "scenario") {
      end_case();
      scenario = fields.at(1);
      zone = {};
    } else if (word == "record") {
      AddRecord(fields, &zone);
    } else if (word == "alias") {
      zone.AddAlias(fields.at(1), fields.at(2));
    } else if (word == "fail") {
      zone.Fail(fields.at(1), TypeOf(fields.at(2)));
    } else if (word == "case") {
      end_case();
      test.name = scenario + ": " + fields.at(1);
    } else if (word == "client") {
      test.question.client_ip = fields.at(1);
    } else if (word == "helo") {
      test.question.helo = fields.at(1);
    } else if (word == "sender") {
      test.question.sender = fields.at(1);
    } else if (word == "result") {
      test.results.assign(fields.begin() + 1, fields.end());
    } else {
      ASSERT_EQ(word, "explanation");
      test.explanation = fields.at(1);
    }
  }
  end_case();
  EXPECT_EQ(cases, kCases);
}

}  // namespace
}  // namespace filter::sender
