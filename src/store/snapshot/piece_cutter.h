// PieceCutter: cuts the rows of a partition into the pieces of a snapshot, so that the pieces of the one before that
// still say the same are kept and not written again.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "mail/digest.h"
#include "store/snapshot/piece_packer.h"

namespace store {

// By this the next snapshot finds out whether a piece still says what it should. Memory: some 80 bytes a piece.
struct PieceMark {
  std::string first_key;  // Of its rows, without the partition.
  std::uint32_t bytes = 0;
  std::array<std::uint8_t, 16> digest{};
};
// In the order of their rows.
using PieceMarks = std::vector<PieceMark>;

// The next piece of a snapshot.
struct CutPiece {
  std::string text;        // Empty: it is a piece of the snapshot before,
  std::size_t number = 0;  // this one.
};

// Snapshots have the rows of messages first, with those of the keywords that they name, then all others; each run in
// the order of its keys. A mail that comes and goes changes a few small rows of its mailbox, which would else lie in a
// piece with hundreds of messages. `key` is without the partition.
bool IsAmongFirstRows(std::string_view key);

// Thread: one. Pure: rows go in by Add() in that order, pieces come out by Take(). Borrows `before`.
//
// Where a piece of the snapshot before began, a new one begins: so a change stays within its own piece, and costs what
// lies between two of these places and not the whole state. Memory: two pieces.
class PieceCutter {
 public:
  // Smaller ones are written anew, with their neighbours, so that their number stays near what the state needs.
  static constexpr std::uint32_t kKeptBytesMin = 16u << 10;
  // What is written because it has changed: next time most of it has not.
  static constexpr std::size_t kChangedPieceBytes = 64u << 10;

  // `before` has the marks of the snapshot in force; empty: all is written, in the largest pieces.
  explicit PieceCutter(const PieceMarks* before);

  void Add(std::string_view key, std::string_view value);
  // After the last row.
  void End();

  bool has_piece() const { return !ready_.empty(); }
  CutPiece Take();
  // Of the new snapshot, when all was taken.
  PieceMarks TakeMarks() { return std::move(marks_); }

 private:
  void EndStretch();
  void AddAllChanged(std::string_view stretch);
  void AddChanged(std::string_view key, std::string_view value);
  void EndPiece();
  std::array<std::uint8_t, 16> DigestOf(std::string_view text);

  const PieceMarks* before_;
  std::size_t next_ = 0;      // The first piece of `before` whose rows have not begun.
  bool may_be_same_ = false;  // The rows since piece next_ - 1 began are in stretch_: they may be that piece.
  PiecePacker stretch_{SIZE_MAX};
  PiecePacker changed_;  // A piece that is being made.
  std::string changed_key_;
  std::deque<CutPiece> ready_;
  PieceMarks marks_;
  mail::Digest digest_;
};

}  // namespace store
