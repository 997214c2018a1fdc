#include "filter/learn/earned_threshold.h"

#include <algorithm>

namespace filter::learn {
namespace {

constexpr std::uint32_t kGoodPerGoodInJunk = 200;
// A step down must catch so much more of the reported spam.
constexpr std::uint32_t kSpamGainedMin = 5;
constexpr std::uint8_t kSpamBit = 0x80;

constexpr std::uint8_t StepsOf(double points) {
  return static_cast<std::uint8_t>((points > 0 ? std::min(points, EarnedThreshold::kUsual) : 0) /
                                   EarnedThreshold::kStep);
}

bool SparesGoodMail(const EarnedThreshold::Evidence& evidence) {
  return evidence.good >= EarnedThreshold::kGoodMin && evidence.good_in_junk * kGoodPerGoodInJunk <= evidence.good;
}

}  // namespace

EarnedThreshold::Evidence EarnedThreshold::EvidenceFor(double threshold) const {
  Evidence evidence;
  for (const Label& label : labels_) {
    evidence.good += label.is_spam ? 0 : 1;
    if (label.steps >= StepsOf(threshold)) ++(label.is_spam ? evidence.spam_gained : evidence.good_in_junk);
  }
  return evidence;
}

void EarnedThreshold::Count(StrangerVerdict verdict, bool is_spam) {
  if (!is_spam && verdict.is_by_earned_threshold) {
    *this = {};
    return;
  }
  const bool depends_on_threshold = verdict.score >= kLowest && verdict.score < kUsual;
  if (is_spam && !depends_on_threshold) return;
  if (labels_.size() == kLabelsMax) labels_.erase(labels_.begin());
  labels_.push_back({.steps = StepsOf(verdict.score), .is_spam = is_spam});
  RaiseTo(kLowest);
}

void EarnedThreshold::Earn(double lowest) {
  RaiseTo(lowest);
  for (int steps = StepsOf(points_.value_or(kUsual)) - 1; steps * kStep >= std::max(lowest, kLowest); --steps) {
    const Evidence evidence = EvidenceFor(steps * kStep);
    if (!SparesGoodMail(evidence)) return;
    if (evidence.spam_gained >= EvidenceFor(points_.value_or(kUsual)).spam_gained + kSpamGainedMin) {
      points_ = steps * kStep;
    }
  }
}

// Keeping a threshold takes no spam, because nobody reports the spam that the threshold catches.
void EarnedThreshold::RaiseTo(double lowest) {
  while (points_ && (*points_ < lowest || !SparesGoodMail(EvidenceFor(*points_)))) {
    *points_ += kStep;
    if (*points_ >= kUsual) points_.reset();
  }
}

void EarnedThreshold::Write(base::Encoder* out) const {
  out->U8(StepsOf(points_.value_or(kUsual)));
  out->Varint(labels_.size());
  for (const Label& label : labels_) out->U8(static_cast<std::uint8_t>(label.steps | (label.is_spam ? kSpamBit : 0)));
}

std::optional<EarnedThreshold> EarnedThreshold::Read(base::Decoder* in) {
  EarnedThreshold read;
  const double points = in->U8() * kStep;
  const std::uint64_t count = in->Varint();
  if (points < kLowest || points > kUsual || count > kLabelsMax) return std::nullopt;
  if (points < kUsual) read.points_ = points;
  for (std::uint64_t i = 0; i < count; ++i) {
    const std::uint8_t byte = in->U8();
    read.labels_.push_back({.steps = static_cast<std::uint8_t>(byte & ~kSpamBit), .is_spam = (byte & kSpamBit) != 0});
  }
  return in->ok() ? std::optional(read) : std::nullopt;
}

}  // namespace filter::learn
