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
  static constexpr int kBits = 20;
  static constexpr std::size_t kCells = std::size_t{1} << kBits;
  static std::size_t CellOf(std::uint32_t hash) { return hash >> (32 - kBits); }

  struct Cell {
    float weight = 0;
    std::uint16_t good = 0;
    std::uint16_t spam = 0;
  };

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
