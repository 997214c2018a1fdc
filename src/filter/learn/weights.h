// Weights: what a site has learned of each feature. A weight, and in how many mails of each sort the feature was.
//
// The counts give a feature its emphasis: more if it is rare, and more if it keeps to one sort of mail. Its weight
// counts that many times, and so a lesson goes mostly to the features that tell the sorts apart.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/bytes.h"
#include "filter/learn/cell_marks.h"
#include "filter/learn/table.h"

namespace filter::learn {

class Weights {
 public:
  using Hashes = std::span<const std::uint32_t>;

  static constexpr int kBits = 20;
  static constexpr std::size_t kCells = std::size_t{1} << kBits;
  static std::size_t CellOf(std::uint32_t hash) { return hash >> (32 - kBits); }
  // The emphasis of a feature that was never seen. It has no weight, but makes the mail longer: what is new is judged
  // with care.
  static constexpr float kUnseen = 5;

  struct Cell {
    float weight = 0;
    std::uint16_t good = 0;
    std::uint16_t spam = 0;
  };
  Cell At(std::size_t cell) const { return cells_[cell]; }
  // Of a feature that was seen.
  float EmphasisOf(Cell cell) const;
  // The shares of the counted good mail and spam that had the feature.
  float ShareOfGood(Cell cell) const { return static_cast<float>(cell.good / (good_mails_ + 1)); }
  float ShareOfSpam(Cell cell) const { return static_cast<float>(cell.spam / (spam_mails_ + 1)); }

  struct Sum {
    double weight = 0;  // Each times its emphasis.
    double emphasis = 0;
    double unseen = 0;  // The emphasis of features that no counted mail has had.
  };
  // The table is larger than the processor's near caches: ask for the cells of a whole mail before summing them.
  void Prefetch(Hashes hashes) const;
  Sum SumOf(Hashes hashes) const;

  void Add(Hashes hashes, double change);
  // All features of one mail. It also lets some cells fade, so that what is never seen again makes room in the end.
  void Count(Hashes hashes, bool is_spam);

  // docs/format/model.md, "Weights". What was written is read over what is there.
  void Write(base::Encoder* out, Written which) const;
  bool Read(base::Decoder* in);
  // The same page, "Version 2".
  bool ReadVersion2(base::Decoder* in);
  void ForgetChanges();

 private:
  void Fade();
  bool ReadWeights(base::Decoder* in, float factor);
  bool ReadCounts(base::Decoder* in);

  Table<Cell> cells_ = Table<Cell>(kCells);
  double good_mails_ = 0;  // That were counted; they fade as the counts do.
  double spam_mails_ = 0;
  std::size_t next_to_fade_ = 0;
  CellMarks changed_weights_{kCells};
  CellMarks changed_counts_{kCells};
};

}  // namespace filter::learn
