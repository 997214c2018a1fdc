#include "admin/findings/finding_news.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "base/printable.h"

namespace admin {
namespace {

std::string HeadingOfFinding(service::FindingCode code, const std::string& subject) {
  const service::FindingKind& kind = service::KindOf(code);
  const std::string about = subject.empty() ? "" : fmt::format(" ({})", base::ReplaceUnprintable(subject, "?"));
  return fmt::format("{}{}: {}\n", kind.name, about, kind.meaning);
}

bool IsKnownToBeOver(const FindingId& id, const FindingList& list, bool has_all_nodes) {
  const auto is_it = [&id](const FindingList::Entry& entry) {
    return entry.code == id.first && entry.subject == id.second;
  };
  const bool may_be_hidden = list.Count(service::FindingCode::kChecksLate) > 0 ||
                             (!has_all_nodes && service::KindOf(id.first).scope == service::FindingScope::kNode);
  return !may_be_hidden && std::ranges::none_of(list.entries(), is_it);
}

}  // namespace

FindingNews::Round FindingNews::Advance(const FindingList& list, bool has_all_nodes, const MailedFindings& mailed) {
  Round round;
  auto previous = std::exchange(rounds_, {});
  const auto has_lasted = [&](const FindingId& id, bool is_present) {
    const std::pair key(id, is_present);
    rounds_[key] = std::min(previous[key] + 1, kRounds);
    return rounds_[key] == kRounds;
  };
  for (const auto& row : mailed.open) {
    // A code of a newer release waits for a coordinator that knows it.
    const std::optional<service::FindingCode> code = service::FindingCodeNamed(row.first);
    if (code && IsKnownToBeOver({*code, row.second}, list, has_all_nodes) && has_lasted({*code, row.second}, false)) {
      round.ended.emplace_back(*code, row.second);
    } else {
      round.mailed.open.push_back(row);
    }
  }
  for (const FindingList::Entry& entry : list.entries()) {
    const service::FindingKind& kind = service::KindOf(entry.code);
    std::pair row(std::string(kind.name), entry.subject);
    if (kind.mail == service::FindingMail::kNever || std::ranges::count(mailed.open, row) > 0) continue;
    const bool is_due = kind.mail == service::FindingMail::kAtOnce || has_lasted({entry.code, entry.subject}, true);
    if (!is_due || round.mailed.open.size() >= MailedFindings::kOpenMax) continue;
    round.mailed.open.push_back(std::move(row));
    round.begun.push_back(entry);
  }
  return round;
}

std::string FindingNews::Round::Subject(std::string_view host) const {
  const bool is_end = begun.empty();
  const std::size_t more = (is_end ? ended.size() : begun.size()) - 1;
  return fmt::format("Posthorn at {}: {}{} {}", host,
                     service::KindOf(is_end ? ended.front().first : begun.front().code).name,
                     more == 0 ? "" : fmt::format(" and {} more", more), is_end ? "resolved" : "found");
}

std::string FindingNews::Round::Text() const {
  std::string text = begun.empty() ? "" : "This needs attention:\n\n";
  for (const FindingList::Entry& entry : begun) {
    text += HeadingOfFinding(entry.code, entry.subject);
    for (const FindingList::Detail& detail : entry.details)
      text += fmt::format("  - {}\n", base::ReplaceUnprintable(TextWithNodes(detail), "?"));
    text += fmt::format("{}\n\n", service::KindOf(entry.code).remedy);
  }
  if (!ended.empty()) text += "This is no longer so:\n\n";
  for (const auto& [code, subject] : ended) text += HeadingOfFinding(code, subject) + "\n";
  text += "`posthorn status` and the console show all findings.\n";
  if (!begun.empty()) text += "You get one more mail when a finding has ended.\n";
  return text;
}

}  // namespace admin
