#include "retention/folder_rules.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "base/checked_clock.h"
#include "base/text.h"
#include "mail/ascii.h"
#include "store/mail_store.h"
#include "store/names.h"

namespace retention {

base::Result<FolderRule> ParseFolderRule(std::string_view text) {
  const std::size_t equals = text.rfind('=');
  const std::string_view number = equals == std::string_view::npos ? "" : mail::Trim(text.substr(equals + 1));
  const std::uint64_t days = base::ParseNumber<std::uint64_t>(number).value_or(UINT64_MAX);
  if (days > kDaysMax) {
    return base::Error(
        base::Errc::kInvalid,
        fmt::format(R"("{}" must be a folder and 0 to {} days, as in "Lists/Announcements=90")", text, kDaysMax));
  }
  const std::string_view folder = mail::Trim(text.substr(0, equals));
  if (folder.find_first_of("*%") != std::string_view::npos) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format(R"("{}" has a wildcard; a rule for a folder covers the folders below it)", text));
  }
  ASSIGN_OR_RETURN(std::string name,
                   store::CanonicalMailboxName(folder, store::MailStoreOptions().mailbox_name_bytes_max));
  return FolderRule{.folder = std::move(name), .days = std::chrono::days(days)};
}

std::optional<FolderRule> FolderRules::RuleFor(std::string_view name,
                                               const std::vector<store::Mailbox>& mailboxes) const {
  std::vector<FolderRule> all = named;
  for (const store::Mailbox& mailbox : mailboxes) {
    if (mailbox.use == store::SpecialUse::kTrash && trash.count() > 0) all.push_back({mailbox.name, trash});
    if (mailbox.use == store::SpecialUse::kJunk && junk.count() > 0) all.push_back({mailbox.name, junk});
  }
  std::vector<std::string_view> levels = store::ParentNames(name);
  levels.push_back(name);
  for (const std::string_view level : std::views::reverse(levels)) {
    const auto rule = std::ranges::find(all, level, &FolderRule::folder);
    if (rule != all.end()) return rule->days.count() > 0 ? std::optional(*rule) : std::nullopt;
  }
  return std::nullopt;
}

std::uint32_t FolderAges::Advance(const base::Clock& clock, std::uint32_t uid_next, const FolderRule& by) {
  using Duration = base::WallTime::duration;
  if (std::exchange(rule, by.folder) != by.folder) samples.clear();
  const base::WallTime now = clock.WallNow();
  Duration counted = std::clamp<Duration>(base::AgeOf(clock, noted_at), Duration(0), base::kUnmeasuredTimeMax);
  if (const Duration gap = now - noted_at; samples.empty() || gap < Duration(0) || gap >= std::chrono::days(1)) {
    const Duration uncounted = gap - std::exchange(counted, Duration(0));
    for (auto& [time, uid] : samples) time += uncounted;
    if (samples.empty() || uid_next > samples.back().second) samples.emplace_back(now, uid_next);
    noted_at = now;
  }
  const auto young =
      std::ranges::find_if(samples, [&](const auto& sample) { return sample.first + by.days > noted_at + counted; });
  if (young == samples.begin()) return 0;
  samples.erase(samples.begin(), young - 1);
  return samples.front().second;
}

}  // namespace retention
