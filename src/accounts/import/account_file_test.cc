#include "accounts/import/account_file.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "auth/foreign_hash.h"
#include "auth/password_mistakes.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace accounts {
namespace {

std::vector<std::string> SampleAccountFiles() {
  std::vector<std::string> samples;
  for (const auto& entry : std::filesystem::directory_iterator("test/corpus/account_file")) {
    std::ifstream file(entry.path(), std::ios::binary);
    samples.emplace_back(std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>());
  }
  std::ranges::sort(samples);
  return samples;
}

TEST(AccountFile, NoBeginningOfAGoodFileIsRefused) {
  for (const std::string& sample : SampleAccountFiles()) {
    ASSERT_TRUE(ParseAccountFile(sample, {.domain = "example.test"})) << sample;
    for (std::size_t size = 0; size <= sample.size(); ++size)
      ASSERT_TRUE(CheckAccountFileStart(sample.substr(0, size))) << size << " bytes of " << sample;
  }
}

TEST(AccountFile, ExcelsWindows1252GivesNamesButOnlyPasswordsInAscii) {
  const AccountFile file = ParseAccountFile(
                               "address;name;password\r\n"
                               "zoe@example.test;Zo\xeb O\x92Neil \x80;plain word\r\n"
                               "joe@example.test;Joe;s\xfc\xdf word\r\n",
                               {})
                               .value();
  ASSERT_EQ(file.accounts.size(), 1u);
  EXPECT_EQ(file.accounts[0].name, "Zoë O’Neil €");
  EXPECT_EQ(file.accounts[0].password, "plain word");
  EXPECT_THAT(file.errors, testing::ElementsAre(testing::Pair(3u, testing::HasSubstr("save it as \"CSV UTF-8\""))));
}

TEST(AccountFile, APasswordInUnicodeIsTaken) {
  const std::string text = "address,password\nzoe@example.test,s";
  std::string wide = "\xff\xfe";
  for (const char c : text + "\xfc\xdf word") wide += {c, '\0'};
  for (const std::string& bytes : {text + "üß word", "\ufeff" + text + "üß word", wide})
    EXPECT_EQ(ParseAccountFile(bytes, {}).value().accounts.at(0).password, "süß word");
}

TEST(AccountFile, ADamagedFileGivesOnlyPasswordsAndHashesThatTheNodeTakes) {
  constexpr std::string_view kMarks = ",;\t\"\n:|{}[]$*&!-@\\ #";
  base::Random random(base::SeedOfTest());
  for (const std::string& sample : SampleAccountFiles()) {
    for (int round = 0; round < 300; ++round) {
      std::string text = sample;
      text.replace(random.Below(text.size()), random.Below(8), 1, kMarks[random.Below(kMarks.size())]);
      const AccountFile file = ParseAccountFile(text, {}).value_or(AccountFile());
      for (const AccountLine& account : file.accounts) {
        ASSERT_TRUE(auth::CheckIsPassword(account.password)) << text;
        ASSERT_TRUE(account.password_hash.empty() || auth::ParseForeignPassword(account.password_hash)) << text;
      }
    }
  }
}

TEST(AccountFile, ReadsTheDetailsForFooters) {
  const std::pair<std::string, std::map<std::string, std::string>> rows[] = {
      {"userPrincipalName,jobTitle,department,companyName,telephoneNumber,mobilePhone\na@x.test,CFO,R&D,Acme,1,2\n",
       {{"title", "CFO"}, {"department", "R&D"}, {"company", "Acme"}, {"phone", "1"}, {"mobile", "2"}}},
      {"Email Address [Required],Recovery Phone,Work Phone,Home Phone,Employee Title\na@x.test,1,'+2,3, CFO\n",
       {{"title", "CFO"}, {"phone", "+2"}}},
      {"address,Title,Job title,Office phone,Phone,Mobile\na@x.test,Dr,CFO,,1\n", {{"title", "CFO"}, {"phone", "1"}}},
      {"address,title\na@x.test," + std::string(300, 'x'), {{"title", std::string(256, 'x')}}},
      {"username,active,phone\na@x.test,1,123\n", {}},
  };
  for (const auto& [text, details] : rows)
    EXPECT_EQ(ParseAccountFile(text, {}).value_or(AccountFile()).accounts.at(0).details, details) << text;
}

TEST(AccountFile, WhatIsNotUnderstoodIsAnError) {
  const std::pair<std::string, const char*> rows[] = {
      {"user:\n- email: a@x.test\n  enabled: perhaps\n", "a@x.test: enabled must be yes or no"},
      {"user:\n- email: a@x.test\n  enabled: false\n  enabled: true\n", "line 4: this is not the form"},
      {"user:\n- email: a@x.test\n  enabled: *anchor\n", "line 3: this is not the form"},
      {"user:\n- tokens: " + std::string(100, '[') + std::string(100, ']'), "line 2: this is not the form"},
      {"user: []\n---\nuser: []\n", "line 2: this is not the form"},
      {"User principal name,Block credential\na@x.test,Wahr\n", "Block credential must be yes or no"},
      {"address,password\na@x.test,$2y$05$cutoff\n", "the hash is cut off"},
      {"a@x.test|{PLAIN}one\nb@x.test\n", "it is not user|password"},
      {"address\n" + std::string(20'000, ','), "line 2 has more than 16384 cells"},
  };
  for (const auto& [text, problem] : rows) {
    const base::Result<AccountFile> file = ParseAccountFile(text, {});
    EXPECT_THAT(file ? file->errors.at(0).second : file.error().message(), testing::HasSubstr(problem));
  }
}

TEST(AccountFile, AnX500ProxyAddressIsNoAlias) {
  const std::string proxies = "X500:/o=Org/ou=Some Group (FYD)/cn=Recipients/cn=1f-a@x.test+smtp:b@x.test";
  const AccountFile file = ParseAccountFile("mail,proxyAddresses\na@x.test," + proxies + "\n", {}).value();
  EXPECT_THAT(file.errors, testing::IsEmpty());
  EXPECT_THAT(file.aliases, testing::ElementsAre(testing::Field(&AliasLine::address, "b@x.test")));
}

TEST(AccountFile, AnAliasNeverTakesTheAddressOfAnotherAccount) {
  const AccountFile file =
      ParseAccountFile("mail,proxyAddresses\na@x.test,smtp:b@x.test;smtp:c@x.test\nb@x.test,\n", {}).value();
  EXPECT_THAT(file.aliases, testing::ElementsAre(testing::Field(&AliasLine::address, "c@x.test")));
  EXPECT_THAT(file.notes, testing::ElementsAre(testing::EndsWith(": b@x.test")));
}

}  // namespace
}  // namespace accounts
