#include "routing/existing_accounts.h"

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "async/testing.h"
#include "routing/book_testing.h"
#include "routing/list_limit.h"

namespace routing {
namespace {

constexpr const char* kMaiden = "maiden@example.test";
constexpr const char* kMarried = "married@example.test";

struct ManagedEntries final : LiveEntries {
  std::optional<LiveDomain> FindDomain(std::string_view) const override { return std::nullopt; }
  SharedEntry FindManaged(std::string_view key) const override {
    const auto found = entries.find(key);
    return found == entries.end() ? nullptr : found->second;
  }
  bool HasDirectory(std::string_view) const override { return false; }
  SharedEntry FindCached(std::string_view) const override { return nullptr; }
  async::Task<base::Result<SharedEntry>> AskDirectory(std::string) const override {
    co_return base::Error(base::Errc::kBusy, "there is no directory");
  }
  void Add(const LiveEntry& entry) { entries[entry.key] = std::make_shared<LiveEntry>(entry); }

  std::map<std::string, SharedEntry, std::less<>> entries;
};

class RenamedAccount : public Book {
 protected:
  RenamedAccount() {
    live_->Add({.kind = LiveEntry::Kind::kFallback, .key = kMaiden, .targets = {kMarried}, .is_of_rename = true});
    live_->Add({.kind = LiveEntry::Kind::kFallback, .key = kMarried, .targets = {kMaiden}, .is_of_rename = true});
    live_->Add({.key = "sales@example.test", .targets = {kMaiden}});
    live_->Add({.key = "@example.test", .targets = {kMaiden}});
  }

  // The account gets its new address after that many lookups.
  std::string Find(const std::string& name, int renamed_after) {
    lookups_before_rename_ = renamed_after;
    return Describe(
        async::RunTask(context_, ReplaceMissingAccounts(book_, book_->Resolve(Parse(name + "@example.test")),
                                                        std::bind_front(&RenamedAccount::Exists, this)))
            .value());
  }
  async::Task<base::Result<bool>> Exists(std::string account) {
    co_return account == (lookups_before_rename_-- > 0 ? kMaiden : kMarried) && !is_removed_;
  }

  const std::shared_ptr<ManagedEntries> live_ = std::make_shared<ManagedEntries>();
  const std::shared_ptr<const AddressBook> book_ =
      Load({.domains = {"example.test"}, .postmaster = kMaiden, .live = live_});
  asio::io_context context_;
  int lookups_before_rename_ = 0;
  bool is_removed_ = false;
};

TEST_F(RenamedAccount, IsFoundByEachOfItsNamesWheneverTheRenameHappens) {
  for (const std::string name : {"maiden", "married", "sales", "anybody", "postmaster"}) {
    for (int renamed_after = 0; renamed_after < 4; ++renamed_after) {
      const std::string found = Find(name, renamed_after);
      EXPECT_TRUE(found == kMaiden || found == kMarried) << name << " after " << renamed_after << ": " << found;
    }
  }
}

TEST_F(RenamedAccount, KeepsTheSubaddress) {
  EXPECT_EQ(Find("maiden+lists", 0), "married+lists@example.test of married@example.test");
}

TEST_F(RenamedAccount, StaysThePostmaster) {
  live_->entries.clear();
  live_->Add({.key = kMaiden, .targets = {kMarried}, .is_of_rename = true});
  EXPECT_EQ(Find("postmaster", 0), kMarried);
}

TEST_F(RenamedAccount, IsMissingIfItWasRemovedHalfway) {
  is_removed_ = true;
  EXPECT_EQ(Find("maiden", 0), " without maiden@example.test");
}

using LargeList = Book;

TEST_F(LargeList, ReachesAllMembersUpToTheLimitAndNobodyBeyondIt) {
  const auto live = std::make_shared<ManagedEntries>();
  const auto book = Load({.domains = {"example.test"}, .live = live});
  LiveEntry list{.kind = LiveEntry::Kind::kList, .key = "all@example.test"};
  while (list.targets.size() < kListMembersMax)
    list.targets.push_back("user" + std::to_string(list.targets.size()) + "@example.test");
  live->Add(list);
  EXPECT_EQ(book->Resolve(Parse(list.key)).destinations.size(), kListMembersMax);
  list.targets.emplace_back("one-more@example.test");
  live->Add(list);
  const Expansion refused = book->Resolve(Parse(list.key));
  EXPECT_EQ(refused.outcome, Outcome::kTableError);
  EXPECT_TRUE(refused.destinations.empty());
}

TEST_F(RenamedAccount, AClosedListBehindAMissingTargetRefusesOnlyItsOwnCopy) {
  live_->Add({.kind = LiveEntry::Kind::kList,
              .key = "board@example.test",
              .targets = {kMarried},
              .is_for_members_only = true});
  live_->Add({.key = "@example.test", .targets = {"board@example.test"}});
  live_->Add({.key = "all@example.test", .targets = {kMarried, "nobody@example.test"}});
  const AccountLookup exists = [this](std::string account) { return Exists(std::move(account)); };
  const auto replace = [&](const std::string& address) {
    return async::RunTask(context_, ReplaceMissingAccounts(book_, book_->Resolve(Parse(address)), exists)).value();
  };
  const Expansion of_target = replace("all@example.test");
  EXPECT_EQ(Describe(of_target), "married@example.test, ->board@example.test");
  EXPECT_TRUE(of_target.restrictions.empty());
  EXPECT_TRUE(of_target.has_deferred_restriction);
  EXPECT_EQ(replace("nobody@example.test").restrictions.size(), 1U);
}

}  // namespace
}  // namespace routing
