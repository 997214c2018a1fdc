// OwnLearner: what each user thinks otherwise than the site. Logistic regression over the words of his mail, hashed
// with his name, so that all users share one table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "base/bytes.h"
#include "filter/learn/cell_marks.h"
#include "filter/learn/table.h"

namespace filter::learn {

class OwnLearner {
 public:
  // False: it has learned nothing yet, and says nothing of any mail.
  bool is_taught() const { return is_taught_; }
  // Log-odds, to be added to those of all others.
  double Score(std::span<const std::uint32_t> words) const;
  // Learns until the mail is judged as its user says, if all others say `others` log-odds.
  void Learn(std::span<const std::uint32_t> words, double others, bool is_spam);

  // docs/format/model.md, "Own labels". What was written is read over what is there.
  void Write(base::Encoder* out, Written which) const;
  bool Read(base::Decoder* in);
  void ForgetChanges() { changed_.Clear(); }

 private:
  static constexpr int kBits = 18;
  static constexpr std::size_t kCells = std::size_t{1} << kBits;

  void Fade();

  Table<float> weights_ = Table<float>(kCells);
  CellMarks changed_{kCells};
  std::size_t next_to_fade_ = 0;
  bool is_taught_ = false;
};

}  // namespace filter::learn
