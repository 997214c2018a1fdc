#include "mailboxes/search/message_search.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/mime/file_name.h"
#include "mail/text/search_text.h"
#include "search/message_text.h"
#include "search/words.h"

namespace mailboxes {
namespace {

using base::Result;

constexpr std::size_t kCharacterBytesMax = 4;

void CollectParts(const mail::MimePart& part, std::vector<const mail::MimePart*>& out) {
  out.push_back(&part);
  for (const mail::MimePart& child : part.children) CollectParts(child, out);
}

bool AllFound(const std::vector<bool>& found) {
  return std::ranges::all_of(found, std::identity());
}

}  // namespace

MessageSearch::MessageSearch(const imap::SearchKey& key, async::Turn* turn,
                             std::string (*normalize_field)(std::string_view))
    : turn_(turn), normalize_field_(normalize_field) {
  for (const imap::HeaderText& header : HeaderTexts(key)) {
    headers_.push_back({.text = mail::TextSearch(header.text),
                        .whole_words = header.is_whole_words ? mail::FoldForSearch(header.text) : "",
                        .field = mail::LowerAscii(header.field),
                        .of_addresses = header.of_addresses});
  }
  for (const imap::ContentText& text : ContentTexts(key)) {
    texts_.push_back({.text = mail::TextSearch(text.text),
                      .whole_words = text.is_whole_words ? mail::FoldForSearch(text.text) : "",
                      .field = {},
                      .in_header = text.in_header,
                      .of_shown_fields = text.of_shown_fields,
                      .of_file_names = text.of_file_names});
    const std::size_t neighbours_bytes = text.is_whole_words ? 2 * kCharacterBytesMax : 0;
    overlap_bytes_ = std::max(overlap_bytes_, texts_.back().text.size_bytes() + neighbours_bytes);
  }
  if (overlap_bytes_ > 0) --overlap_bytes_;
}

async::Task<Result<imap::HeaderFacts>> MessageSearch::Header(MessageReader* reader) const {
  ASSIGN_OR_CO_RETURN(const std::string_view header, co_await reader->Header());
  imap::HeaderFacts facts;
  facts.found.assign(headers_.size(), false);
  bool has_date = false;
  mail::HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    const std::string name = mail::LowerAscii(field->name);
    if (name.empty()) continue;
    if (name == "date" && !std::exchange(has_date, true)) {
      if (const auto date = mail::ParseDate(field->body)) facts.sent_on = std::chrono::sys_days(date->LocalDay());
    }
    std::optional<std::string> folded_field;
    std::optional<std::string> folded_addresses;
    for (std::size_t i = 0; i < headers_.size(); ++i) {
      if (facts.found[i] || headers_[i].field != name) continue;
      std::optional<std::string>& folded = headers_[i].of_addresses ? folded_addresses : folded_field;
      if (!folded) {
        const std::string text =
            headers_[i].of_addresses ? search::DecodeAddressText(field->body) : mail::DecodeHeaderText(field->body);
        folded = normalize_field_ == nullptr ? mail::FoldForSearch(text) : mail::FoldForSearch(normalize_field_(text));
      }
      facts.found[i] = headers_[i].IsIn({*folded});
      if (turn_->IsOver()) co_await turn_->Pass();
    }
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  co_return facts;
}

async::Task<Result<std::vector<bool>>> MessageSearch::Content(MessageReader* reader, std::vector<bool> found) const {
  found.resize(texts_.size());
  ASSIGN_OR_CO_RETURN(const mail::MimePart* root, co_await reader->UnpackedStructureInTurn());
  std::vector<const mail::MimePart*> parts;
  CollectParts(*root, parts);
  const bool needs_names = std::ranges::any_of(texts_, &Sought::of_file_names);
  const bool needs_only_names = std::ranges::all_of(texts_, &Sought::of_file_names);
  for (const mail::MimePart* part : parts) {
    if (AllFound(found)) break;
    if (needs_names) co_await Look({mail::FoldForSearch(mail::DecodeFileName(*part))}, Place::kFileName, &found);
    if (needs_only_names) continue;
    CO_RETURN_IF_ERROR(co_await ContentOfHeader(part, part == root, reader, &found));
    if (!mail::HasSearchText(*part)) continue;
    CO_RETURN_IF_ERROR(co_await ContentOfBody(part, reader, &found));
  }
  co_return found;
}

// The header of the message is searched for TEXT only; those of its parts and of enclosed messages belong to its body.
async::Task<Result<>> MessageSearch::ContentOfHeader(const mail::MimePart* part, bool is_root, MessageReader* reader,
                                                     std::vector<bool>* found) const {
  if (is_root && std::ranges::none_of(texts_, &Sought::in_header)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const std::string header, co_await reader->Bytes(part->header));
  const auto is_sought_in = [this](Place place) {
    return std::ranges::any_of(texts_, [place](const Sought& sought) { return sought.IsSoughtIn(place); });
  };
  const Place place = is_root ? Place::kField : Place::kBody;
  const bool needs_fields = is_sought_in(place);
  const bool needs_shown_fields = is_root && is_sought_in(Place::kShownFieldBody);
  mail::HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    if (needs_fields) co_await Look({mail::FoldForSearch(mail::DecodeFieldText(*field))}, place, found);
    if (needs_shown_fields && search::IsShownField(field->name))
      co_await Look({mail::FoldForSearch(mail::DecodeHeaderText(field->body))}, Place::kShownFieldBody, found);
    if (turn_->IsOver()) co_await turn_->Pass();
  }
  co_return Result<>();
}

async::Task<Result<>> MessageSearch::ContentOfBody(const mail::MimePart* part, MessageReader* reader,
                                                   std::vector<bool>* found) const {
  mail::PartSearchText folded(*part);
  std::string window;  // Folded text: the end of what was looked at, and what comes next.
  bool has_start = true;
  for (std::uint64_t at = 0; at < part->body.size && !AllFound(*found);) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await reader->Piece(part->body.offset + at, part->body.size - at));
    at += piece.size();
    window += folded.Add(piece);
    if (at >= part->body.size) window += folded.Finish();
    co_await Look({.folded = window, .has_start = has_start, .has_end = at >= part->body.size}, Place::kBody, found);
    has_start = has_start && window.size() <= overlap_bytes_;
    window.erase(0, window.size() - std::min(window.size(), overlap_bytes_));
  }
  co_return Result<>();
}

async::Task<void> MessageSearch::Look(Window window, Place place, std::vector<bool>* found) const {
  for (std::size_t i = 0; i < texts_.size(); ++i) {
    if ((*found)[i] || !texts_[i].IsSoughtIn(place)) continue;
    (*found)[i] = texts_[i].IsIn(window);
    if (turn_->IsOver()) co_await turn_->Pass();
  }
}

bool MessageSearch::Sought::IsSoughtIn(Place place) const {
  if (of_file_names || place == Place::kFileName) return of_file_names && place == Place::kFileName;
  return place == Place::kBody || (in_header && of_shown_fields == (place == Place::kShownFieldBody));
}

// Whole words at the edge of a window are judged in the window before or after it, which has their neighbour.
bool MessageSearch::Sought::IsIn(const Window& window) const {
  if (whole_words.empty()) return text.MatchesFolded(window.folded);
  const std::size_t at = search::FindWholeWords(window.folded, whole_words, window.has_start ? 0 : kCharacterBytesMax);
  return at != std::string_view::npos && (window.has_end || at + whole_words.size() < window.folded.size());
}

}  // namespace mailboxes
