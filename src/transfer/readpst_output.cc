#include "transfer/readpst_output.h"

#include <algorithm>
#include <cstdint>
#include <ranges>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/header/header.h"
#include "mail/text/charset.h"
#include "store/special_use.h"

namespace transfer {
namespace {

constexpr std::string_view kReadpstBoundary = "boundary-LibPST-iamunique-";
// clang-format off
constexpr std::string_view kOutlookInboxes[] = {
    "inbox", "posteingang", "boîte de réception", "bandeja de entrada", "posta in arrivo", "caixa de entrada",
    "postvak in", "inkorgen", "indbakke", "innboks", "saapuneet", "skrzynka odbiorcza", "doručená pošta",
    "beérkezett üzenetek", "gelen kutusu", "входящие", "受信トレイ", "收件箱", "收件匣", "받은 편지함"};
// clang-format on

bool IsOutlookInbox(std::string_view level) {
  return std::ranges::count(kOutlookInboxes, mail::LowerUtf8(level)) > 0;
}

std::string WithoutNumbersBetween(std::string_view text, std::string_view before, std::string_view after) {
  std::string out;
  for (std::size_t at = text.find(before); at != std::string_view::npos; at = text.find(before)) {
    out += text.substr(0, at + before.size());
    text.remove_prefix(at + before.size());
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    if (text.substr(digits).starts_with(after)) text.remove_prefix(digits);
  }
  out += text;
  return out;
}

// readpst composes the calendar of a meeting request anew, with the time of its run.
std::string WithoutCalendarStamps(std::string text) {
  constexpr std::string_view kProduct = "\nPRODID:LibPST ";
  constexpr std::string_view kStamp = "\nDTSTAMP:";
  constexpr std::size_t kTimeBytes = std::string_view("20231114T221320Z").size();
  for (std::size_t at = text.find(kProduct); at != std::string::npos; at = text.find(kProduct, at)) {
    at = text.find(kStamp, at);
    if (at == std::string::npos) break;
    std::ranges::fill(text | std::views::drop(at + kStamp.size()) | std::views::take(kTimeBytes), '0');
  }
  return text;
}

}  // namespace

bool IsFromReadpst(std::string_view beginning) {
  // It quotes the whole sender, and others at most the local part.
  if (base::TakePrefix(&beginning, "From \"")) return base::TakeUntil(&beginning, '\n').contains("\" ");
  if (beginning.starts_with("From ")) return false;
  return mail::FindHeader(beginning, "Content-Type").value_or("").contains(kReadpstBoundary);
}

std::string WithoutReadpstNumbers(std::string_view mail) {
  return WithoutCalendarStamps(
      WithoutNumbersBetween(WithoutNumbersBetween(mail, kReadpstBoundary, "_-_-"), "name=\"i", ".ics\""));
}

void NameOutlookFolders(const std::vector<FolderLevels*>& folders, bool has_store) {
  const auto has_same_top = [&folders](const FolderLevels* levels) {
    return !levels->empty() && levels->front() == folders.front()->front() && !IsOutlookInbox(levels->front());
  };
  const auto is_usual_below = [](const FolderLevels* levels) {
    return levels->size() > 1 &&
           (IsOutlookInbox((*levels)[1]) || store::UseOfUsualName((*levels)[1]) != store::SpecialUse::kNone);
  };
  has_store = has_store || (std::ranges::all_of(folders, has_same_top) && std::ranges::any_of(folders, is_usual_below));
  for (FolderLevels* const levels : folders) {
    // Mail that lies in the store itself has no other name.
    if (has_store && levels->size() > 1) levels->erase(levels->begin());
    if (!levels->empty() && IsOutlookInbox(levels->front())) levels->front() = "INBOX";
  }
}

// The lines are: <tab>"Inbox" - 12 items done, 3 items skipped.
std::vector<std::string> SkippedByReadpst(std::string_view output) {
  constexpr std::string_view kDone = " items done, ";
  std::vector<std::string> sentences;
  while (!output.empty()) {
    std::string_view line = base::TakeUntil(&output, '\n');
    const std::size_t done = line.rfind(kDone);
    if (!line.starts_with("\t\"") || done == std::string_view::npos) continue;
    const std::string_view folder = line.substr(1, line.rfind('"'));
    line.remove_prefix(done + kDone.size());
    const std::uint64_t items = base::ParseNumber<std::uint64_t>(base::TakeUntil(&line, ' ')).value_or(0);
    if (items == 0) continue;
    sentences.push_back(
        fmt::format("readpst has left out {} items of the folder {}: they are tasks, notes or settings, or are damaged",
                    items, folder));
  }
  return sentences;
}

}  // namespace transfer
