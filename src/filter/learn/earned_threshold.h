// EarnedThreshold: a lower spam threshold for strangers, and the record of labels that justifies it.
// docs/design/filter.md, "A threshold for strangers". Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/bytes.h"

namespace filter::learn {

// The verdict that a stranger's message got when it arrived.
struct StrangerVerdict {
  double score = 0;
  bool is_by_earned_threshold = false;  // Without that threshold the message would have gone to the INBOX.
};

class EarnedThreshold {
 public:
  // In points. Thresholds are multiples of kStep, from kLowest to below kUsual.
  static constexpr double kUsual = 6;
  static constexpr double kLowest = 5;
  static constexpr double kStep = 0.5;
  static constexpr std::uint32_t kGoodMin = 200;  // Messages in the record.

  // What the record says of one threshold.
  struct Evidence {
    std::uint32_t good = 0;
    std::uint32_t good_in_junk = 0;  // The good messages that reach the threshold.
    std::uint32_t spam_gained = 0;   // Reported spam that reaches it, and not the usual one.
  };

  // Empty: the site has earned none.
  std::optional<double> points() const { return points_; }
  Evidence EvidenceFor(double threshold) const;

  // Adds a label to the record. The threshold rises at once if the record no longer supports it. The rescue of a
  // message that the threshold has put into Junk ends the threshold, and empties the record.
  void Count(StrangerVerdict verdict, bool is_spam);
  // Lowers the threshold as far as the record supports, or raises it, so that it is at least `lowest`.
  void Earn(double lowest);

  // docs/format/model.md, "The earned threshold". Read() returns nothing if the bytes make no sense.
  void Write(base::Encoder* out) const;
  static std::optional<EarnedThreshold> Read(base::Decoder* in);

 private:
  static constexpr std::size_t kLabelsMax = 2000;

  struct Label {
    std::uint8_t steps = 0;  // The score in whole steps, between 0 and kUsual.
    bool is_spam = false;
  };

  void RaiseTo(double lowest);

  std::optional<double> points_;
  std::vector<Label> labels_;  // The oldest first.
};

}  // namespace filter::learn
