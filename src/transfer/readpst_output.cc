#include "transfer/readpst_output.h"

#include <algorithm>
#include <cstdint>
#include <ranges>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/thread_fields.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"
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

// Only letters and digits of ASCII count, since readpst may have garbled the others.
std::string FirstLettersOf(std::string text) {
  constexpr std::size_t kLettersMax = 2000;
  std::erase_if(text, [](char c) { return !mail::IsAsciiAlnum(c); });
  return text.substr(0, kLettersMax);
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

std::vector<Origin> KeysOfOutlookMail(std::string_view beginning) {
  const auto field = [beginning](std::string_view name) { return mail::FindHeader(beginning, name).value_or(""); };
  const std::string name =
      fmt::format("<{}> {}", mail::OwnMessageIdIn(beginning), FirstLettersOf(mail::DecodeHeaderText(field("Subject"))));
  std::vector<Origin> keys;
  if (const auto date = mail::ParseDate(field("Date")))
    keys.push_back(mail::DigestOf(fmt::format("{} of {}", name, base::SecondsOf(date->time))));
  const mail::MimePart whole = mail::ScanMime(beginning);
  const mail::MimePart* first = &whole;
  while (first->IsMultipart()) first = &first->children.front();
  const bool is_body = first->type == "text" && first->disposition != "attachment";
  const std::string text = is_body ? FirstLettersOf(mail::DecodePartText(beginning, *first)) : "";
  keys.push_back(mail::DigestOf(fmt::format("{} with {}", name, text)));
  return keys;
}

}  // namespace transfer
