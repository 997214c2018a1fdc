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
#include "mail/html/html.h"
#include "mail/mime/file_name.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"
#include "mail/wrappers/rtf.h"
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

// All that is not ASCII counts as letters.
std::string LettersOf(std::string text) {
  std::erase_if(text, [](char c) { return !mail::IsAsciiAlnum(c) && !mail::IsHighByte(c); });
  return text;
}

std::string AsciiOf(std::string text) {
  std::erase_if(text, [](char c) { return mail::IsHighByte(c); });
  return text;
}

// readpst writes "Ann; b@c.test" for "Ann <a@c.test>, <b@c.test>".
std::string LettersOfNames(std::string_view list) {
  std::string letters;
  while (!list.empty()) {
    const std::string name = LettersOf(mail::DecodeHeaderText(base::TakeUntil(&list, '<')));
    const std::string_view address = base::TakeUntil(&list, '>');
    letters += name.empty() ? LettersOf(std::string(address)) : name;
  }
  return letters;
}

// Markup is left out, since Word begins all its HTML in the same way.
std::string ShownTextOf(std::string body, bool is_html) {
  struct Shown final : mail::HtmlVisitor {
    void OnStart(const mail::HtmlElement& /*element*/) override {}
    void OnEnd(std::string_view /*name*/) override {}
    void OnText(std::string_view piece, bool is_visible) override { text += is_visible ? piece : ""; }
    std::string text;
  } shown;
  if (!is_html) return body;
  mail::ReadHtml(body, &shown);
  return std::move(shown.text);
}

// readpst attaches a body that is only RTF.
std::string FirstTextOf(std::string_view beginning) {
  const mail::MimePart whole = mail::ScanMime(beginning);
  const mail::MimePart* first = &whole;
  while (first->IsMultipart()) first = &first->children.front();
  if (first->type == "text" && first->disposition != "attachment")
    return ShownTextOf(mail::DecodePartText(beginning, *first), mail::IsHtml(*first));
  if (mail::DecodeFileName(*first) != kRtfBodyName) return "";
  const mail::RtfText rtf = mail::ReadRtf(mail::DecodePartBytes(beginning, *first));
  return ShownTextOf(rtf.text, rtf.is_html);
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

OutlookMailTraits TraitsOfOutlookMail(std::string_view beginning) {
  constexpr std::size_t kLettersMax = 2000;
  const auto field = [beginning](std::string_view name) { return mail::FindHeader(beginning, name).value_or(""); };
  const std::string id(mail::OwnMessageIdIn(beginning));
  const auto date = mail::ParseDate(field("Date"));
  const std::string subject = LettersOf(mail::DecodeHeaderText(field("Subject")));
  const std::string heading = fmt::format("{} to {}", subject, LettersOfNames(field("To")));
  const std::string text = LettersOf(FirstTextOf(beginning));
  const std::string ascii_text = AsciiOf(text);
  return {.name = mail::DigestOf(fmt::format("<{}> {}", id, AsciiOf(subject))),
          .second = date ? std::optional(base::SecondsOf(date->time)) : std::nullopt,
          .heading = mail::DigestOf(heading),
          .text = mail::DigestOf(text.substr(0, kLettersMax)),
          .ascii = mail::DigestOf(fmt::format("{} with {}", AsciiOf(heading), ascii_text.substr(0, kLettersMax))),
          .has_id = !id.empty(),
          .has_subject = !subject.empty(),
          .has_text = !text.empty(),
          .is_mostly_ascii = 2 * ascii_text.size() > text.size()};
}

Likeness CompareOutlookMails(const OutlookMailTraits& of_readpst, const OutlookMailTraits& ours) {
  const bool has_date = of_readpst.second.has_value();
  if (of_readpst.name != ours.name || (has_date && of_readpst.second != ours.second)) return Likeness::kOther;
  const bool has_same_ascii = of_readpst.ascii == ours.ascii;
  const bool has_same_heading = of_readpst.heading == ours.heading;
  if (ours.has_id && (has_date || has_same_ascii)) return Likeness::kSame;
  if (has_same_heading && ours.has_text && of_readpst.text == ours.text) return Likeness::kSame;
  const bool is_garbled = has_same_ascii && ours.is_mostly_ascii;
  const bool is_without_text = has_same_heading && ours.has_subject && !of_readpst.has_text;
  return has_date && (is_garbled || is_without_text) ? Likeness::kLikely : Likeness::kOther;
}

}  // namespace transfer
