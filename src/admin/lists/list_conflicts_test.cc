#include "admin/lists/list_conflicts.h"

#include <optional>
#include <string>
#include <vector>

#include <gtest/gtest.h>

namespace admin {
namespace {

using enum accounts::MailingList::Moderation;

struct ConflictCase {
  const char* refusal;  // Empty: it is accepted.
  ListSettings list;
};

std::vector<ConflictCase> ConflictCases() {
  const std::vector<std::string> bob{"bob@x.test"};
  const std::vector<std::string> itself{"all@x.test"};
  std::vector<ConflictCase> cases{
      {"cannot also wait",
       {.row = {.targets = bob, .is_for_members_only = true, .moderation = kNonMembers}, .has_unlocked_owner = true}},
      {"",
       {.row = {.targets = bob, .is_for_members_only = true, .moderation = kEverybody}, .has_unlocked_owner = true}},
      {"needs an owner", {.row = {.targets = bob, .moderation = kEverybody}}},
      {"needs an owner", {.row = {.targets = bob, .owners = bob, .moderation = kNonMembers}}},
      {"its own only member", {.row = {.targets = itself}}},
      {"", {.row = {.targets = itself}, .has_account = true}},
      {"has none", {.row = {.is_for_members_only = true}}},
      {"", {.row = {.is_for_members_only = true}, .has_unlocked_owner = true}},
      {"", {.row = {.is_for_members_only = true}, .is_provisioned = true}},
      {"", {}},
      {"has no effect", {.row = {.targets = bob, .senders = bob}}},
      {"", {.row = {.targets = bob, .is_for_members_only = true, .senders = bob}}},
      {"", {.row = {.targets = bob, .senders = bob, .moderation = kNonMembers}, .has_unlocked_owner = true}},
  };
  for (ConflictCase& one : cases) one.list.address = itself.front();
  return cases;
}

TEST(ListConflicts, AreRefusedInANewListAndInOneThatHadNone) {
  for (const auto& [refusal, list] : ConflictCases()) {
    for (const auto& before : {std::optional<ListSettings>(), std::optional(ListSettings{.address = list.address})}) {
      const base::Result<> checked = CheckNoNewConflict(before, list);
      const std::string said = checked ? "" : std::string(checked.error().message());
      EXPECT_EQ(said.empty(), *refusal == '\0') << refusal << said;
      EXPECT_TRUE(said.contains(refusal)) << refusal << ": " << said;
    }
  }
}

TEST(ListConflicts, ThatAreStoredDoNotBlockOtherChanges) {
  for (const auto& [refusal, list] : ConflictCases()) {
    ListSettings renamed = list;
    renamed.row.name = "All staff";
    EXPECT_TRUE(CheckNoNewConflict(list, renamed)) << refusal;
  }
}

TEST(ListConflicts, DoNotKeepAListWithSendersFromBeingOpened) {
  const ListSettings closed{.row = {.targets = {"bob@x.test"}, .is_for_members_only = true, .senders = {"@y.test"}}};
  ListSettings opened = closed;
  opened.row.is_for_members_only = false;
  EXPECT_TRUE(CheckNoNewConflict(closed, opened));
}

}  // namespace
}  // namespace admin
