#include "store/snapshot/piece_cutter.h"

#include "base/bytes.h"
#include "store/index/keys.h"

namespace store {
namespace {

bool ComesBefore(std::string_view key, std::string_view other) {
  const bool is_first = IsAmongFirstRows(key);
  return is_first == IsAmongFirstRows(other) ? key < other : is_first;
}

}  // namespace

bool IsAmongFirstRows(std::string_view key) {
  constexpr std::size_t kAt = kMailboxKindOffset - kKindOffset;
  if (key.size() <= kAt || key[0] != static_cast<char>(RowKind::kMailbox)) return false;
  const auto kind = static_cast<MailboxRowKind>(key[kAt]);
  return kind == MailboxRowKind::kMessage || kind == MailboxRowKind::kKeywords;
}

PieceCutter::PieceCutter(const PieceMarks* before)
    : before_(before), changed_(before->empty() ? kSnapshotPieceBytes : kChangedPieceBytes) {}

void PieceCutter::Add(std::string_view key, std::string_view value) {
  const auto has_begun = [&] { return next_ < before_->size() && !ComesBefore(key, (*before_)[next_].first_key); };
  if (has_begun()) {
    EndStretch();
    while (has_begun()) ++next_;  // Those between have lost all their rows.
    may_be_same_ = (*before_)[next_ - 1].bytes >= kKeptBytesMin;
  }
  if (!may_be_same_) return AddChanged(key, value);
  stretch_.Add(key, value);
  if (stretch_.size() <= (*before_)[next_ - 1].bytes) return;
  may_be_same_ = false;
  AddAllChanged(stretch_.Take());
}

void PieceCutter::End() {
  EndStretch();
  EndPiece();
}

CutPiece PieceCutter::Take() {
  CutPiece piece = std::move(ready_.front());
  ready_.pop_front();
  return piece;
}

void PieceCutter::EndStretch() {
  if (!std::exchange(may_be_same_, false)) return;
  const std::string text = stretch_.Take();
  const PieceMark& mark = (*before_)[next_ - 1];
  if (text.size() != mark.bytes || DigestOf(text) != mark.digest) return AddAllChanged(text);
  EndPiece();
  marks_.push_back(mark);
  ready_.push_back({.text = {}, .number = next_ - 1});
}

void PieceCutter::AddAllChanged(std::string_view stretch) {
  base::Decoder in(stretch);
  in.U8();
  while (in.ok() && in.remaining() > 0) {
    const std::string_view key = in.Text();
    AddChanged(key, in.Text());
  }
}

void PieceCutter::AddChanged(std::string_view key, std::string_view value) {
  if (!changed_.empty() && changed_.Add(key, value)) return;
  EndPiece();
  changed_key_ = key;
  changed_.Add(key, value);
}

void PieceCutter::EndPiece() {
  if (changed_.empty()) return;
  std::string text = changed_.Take();
  marks_.push_back({.first_key = std::move(changed_key_),
                    .bytes = static_cast<std::uint32_t>(text.size()),
                    .digest = DigestOf(text)});
  ready_.push_back({.text = std::move(text)});
}

std::array<std::uint8_t, 16> PieceCutter::DigestOf(std::string_view text) {
  digest_.Begin();
  digest_.Update(text);
  return digest_.Finish();
}

}  // namespace store
