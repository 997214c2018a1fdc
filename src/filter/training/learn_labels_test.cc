#include "filter/training/learn_labels.h"

#include <gtest/gtest.h>

namespace filter {
namespace {

using enum FolderRole;

TEST(Labels, OfAMoveAreByJunk) {
  const struct {
    FolderRole from;
    FolderRole to;
    std::optional<Label> expected;
  } rows[] = {
      {kOrdinary, kJunk, Label::kSpam},     {kTrash, kJunk, Label::kSpam},        {kNearJunk, kJunk, Label::kSpam},
      {kJunk, kOrdinary, Label::kGood},     {kNearJunk, kOrdinary, Label::kGood}, {kJunk, kTrash, std::nullopt},
      {kJunk, kJunk, std::nullopt},         {kJunk, kNearJunk, std::nullopt},     {kJunk, kOutgoing, std::nullopt},
      {kOrdinary, kNearJunk, std::nullopt}, {kOrdinary, kTrash, std::nullopt},    {kOutgoing, kOrdinary, std::nullopt},
      {kOrdinary, kOrdinary, Label::kRead}};
  for (const auto& row : rows) {
    EXPECT_EQ(LabelOfMove(row.from, row.to), row.expected)
        << static_cast<int>(row.from) << " to " << static_cast<int>(row.to);
  }
}

TEST(Labels, OfFlagsAreByTheWordsOfMailPrograms) {
  const struct {
    store::Flags flags;
    FolderRole in;
    std::optional<Label> expected;
  } rows[] = {{{0, {"$Junk"}}, kOrdinary, Label::kSpam},
              {{0, {"$Forwarded", "junk"}}, kOrdinary, Label::kSpam},
              {{0, {"$NotJunk"}}, kJunk, Label::kNotSpam},
              {{0, {"NonJunk"}}, kOrdinary, Label::kNotSpam},
              {{0, {"NotJunk"}}, kOrdinary, Label::kNotSpam},
              {{0, {"$Junk", "$NotJunk"}}, kOrdinary, std::nullopt},
              {{store::Flags::kAnswered, {}}, kOrdinary, Label::kGood},
              {{store::Flags::kAnswered, {}}, kJunk, std::nullopt},
              {{store::Flags::kSeen, {"$Work"}}, kOrdinary, std::nullopt}};
  for (const auto& row : rows) {
    EXPECT_EQ(LabelOfFlags(row.flags, row.in), row.expected) << testing::PrintToString(row.flags.keywords);
  }
}

}  // namespace
}  // namespace filter
