#include "deliver/reports/bounce_recipients.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/testing.h"
#include "routing/testing.h"

namespace deliver {
namespace {

class NoticeRecipientsTest : public ::testing::Test {
 protected:
  std::string Find(std::string address) {
    std::vector<std::string> found;
    for (const mail::Recipient& recipient :
         bed_.node().Run(FindNoticeRecipients(book_, bed_.mailboxes(), std::move(address)))) {
      found.push_back(recipient.address);
    }
    return fmt::format("{}", fmt::join(found, ", "));
  }
  void Load(std::string_view aliases, std::string_view virtual_users = "") {
    auto book = routing::AddressBook::Load({.domains = {"example.test", "caught.test"},
                                            .domain_aliases = {"alias.test = example.test"},
                                            .alias_files = {folder_.Write("aliases", aliases)},
                                            .virtual_files = {folder_.Write("virtual", virtual_users)},
                                            .limits = {}});
    ASSERT_TRUE(book.has_value()) << book.error().message();
    book_ = *std::move(book);
  }

  routing::TableFolder folder_;
  TestBed bed_;
  std::shared_ptr<const routing::AddressBook> book_;
};

TEST_F(NoticeRecipientsTest, AreThoseThatRcptWouldLeadTo) {
  Load(
      "sales: alice\n"
      "owner-list: bob, carol, x@far.test\n"
      "postmaster: bob\n"
      "half: gone, alice\n"
      "ring: ring2\n"
      "ring2: ring\n"
      "nobody: gone\n",
      "info@caught.test alice@example.test\n"
      "@caught.test carol@example.test, gone@caught.test\n");
  const struct {
    std::string_view label;
    std::string address;
    std::string_view expected;
  } rows[] = {
      {"an account", "alice+x@example.test", "alice+x@example.test"},
      {"an alias", "sales@example.test", "alice@example.test"},
      {"an alias of several", "owner-list@example.test", "bob@example.test, carol@example.test, x@far.test"},
      {"a postmaster without an account", "postmaster@example.test", "bob@example.test"},
      {"an account in a domain alias", "alice@alias.test", "alice@example.test"},
      {"an alias in a domain alias", "sales@alias.test", "alice@example.test"},
      {"a virtual user", "info@caught.test", "alice@example.test"},
      {"a catch-all", "bounces+17@caught.test", "carol@example.test"},
      {"somebody elsewhere", "x@far.test", "x@far.test"},
      {"an alias that reaches some", "half@example.test", "alice@example.test"},
      {"an alias that reaches nobody", "nobody@example.test", "nobody@example.test"},
      {"an account that is gone", "gone@example.test", "gone@example.test"},
      {"a circle", "ring@example.test", "ring@example.test"},
      {"no address", "who knows", "who knows"},
  };
  for (const auto& row : rows) EXPECT_EQ(Find(row.address), row.expected) << row.label;
}

TEST_F(NoticeRecipientsTest, AreNotMoreThanAnEntryOfTheLogTakes) {
  std::string aliases = "staff: x0@far.test";
  for (int i = 1; i < 900; ++i) aliases += fmt::format(", x{}@far.test", i);
  Load(aliases + "\n");
  EXPECT_EQ(std::ranges::count(Find("staff@example.test"), '@'), kNoticeRecipientsMax);
}

}  // namespace
}  // namespace deliver
