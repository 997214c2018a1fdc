#include "filter/training/learn_labels.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "filter/training/sender_decision.h"
#include "mail/ascii.h"

namespace filter {
namespace {

// The first of each are registered with IANA; the others were there before, and are still written.
constexpr std::array<std::string_view, 2> kSpamKeywords = {"$Junk", "Junk"};
constexpr std::array<std::string_view, 3> kNotSpamKeywords = {"$NotJunk", "NotJunk", "NonJunk"};

bool HasOneOf(const store::Flags& flags, std::span<const std::string_view> keywords) {
  return std::ranges::any_of(keywords, [&flags](std::string_view wanted) {
    return std::ranges::any_of(flags.keywords,
                               [wanted](const std::string& has) { return mail::EqualsIgnoreCase(has, wanted); });
  });
}

}  // namespace

std::optional<Label> LabelOfMove(FolderRole from, FolderRole to) {
  if (to == FolderRole::kJunk && from != FolderRole::kJunk) return Label::kSpam;
  // Spam also leaves Junk when it is deleted, or filed as checked.
  if (to != FolderRole::kOrdinary) return std::nullopt;
  if (from == FolderRole::kJunk || from == FolderRole::kNearJunk) return Label::kGood;
  if (from == FolderRole::kOrdinary) return Label::kRead;
  return std::nullopt;
}

std::optional<Label> LabelOfFlags(const store::Flags& flags, FolderRole in) {
  const bool is_spam = HasOneOf(flags, kSpamKeywords);
  const bool is_not = HasOneOf(flags, kNotSpamKeywords);
  if (!is_spam && in == FolderRole::kOrdinary && HasConfirmingKeyword(flags)) return Label::kGood;
  // Both together mean neither.
  if (is_spam != is_not) return is_spam ? Label::kSpam : Label::kNotSpam;
  // Some answer spam, to be rid of it.
  const bool is_others = in == FolderRole::kOrdinary || in == FolderRole::kTrash;
  if ((flags.system & store::Flags::kAnswered) != 0 && is_others) return Label::kGood;
  return std::nullopt;
}

bool IsUnwanted(const store::Flags& flags) {
  return (flags.system & (store::Flags::kDeleted | store::Flags::kDraft)) != 0 || HasOneOf(flags, kSpamKeywords);
}

bool IsRead(const store::Flags& flags) {
  return (flags.system & store::Flags::kSeen) != 0 && !IsUnwanted(flags);
}

}  // namespace filter
