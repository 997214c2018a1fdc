#include "filter/learn/reports.h"

#include <algorithm>
#include <cmath>
#include <cstring>
#include <utility>

namespace filter::learn {
namespace {

// Mails are like each other from the first share of common words on, and surely so from the second.
constexpr double kLikeFrom = 0.5;
constexpr double kSurelyLikeFrom = 0.65;
static_assert(kLikeFrom >= 0.5, "Outline::MayBeLike() passes over less");
// A spam trap gets a campaign many times. A copy that is so like an earlier one has nothing new to teach.
constexpr double kRepetitionFrom = 0.85;
// As many others as an operator or the spam traps count for.
constexpr double kOperatorsVoices = 2;
// Users are heard once each; so many are enough to know.
constexpr std::size_t kUsersHeardMax = 32;

double LikenessTo(const ReportedMail& asked, const ReportedMail& reported) {
  if (asked.mail != 0 && asked.mail == reported.mail) return 1;
  return std::max(Likeness(asked.sketch, reported.sketch), Likeness(asked.raw_sketch, reported.sketch));
}

// How much the word about the reported mail counts for the other, 0 to 1.
double Weight(const ReportedMail& asked, const ReportedMail& reported) {
  return std::clamp((LikenessTo(asked, reported) - kLikeFrom) / (kSurelyLikeFrom - kLikeFrom), 0.0, 1.0);
}

// What one user says of a mail: their newest word, as strong as the likest mail that they have said it of since they
// last said the opposite.
struct Voice {
  std::uint32_t user = 0;
  bool is_spam = false;
  double weight = 0;
  bool is_final = false;
};

void AddVoice(const Voice& voice, bool is_own, Echo* echo) {
  if (is_own) {
    echo->own = voice.is_spam;
    echo->own_likeness = voice.weight;
    return;
  }
  const bool is_trap = voice.user == ReportedMail::kSpamTrap;
  const bool speaks_for_all = is_trap || voice.user == ReportedMail::kOperator;
  (voice.is_spam ? echo->others_spam : echo->others_good) += voice.weight * (speaks_for_all ? kOperatorsVoices : 1);
  if (is_trap) echo->has_hit_spam_trap = voice.is_spam;
}

// What a second user adds to the first.
double SpamByOthers(const Echo& echo) {
  return std::clamp(echo.others_spam - echo.others_good - 1, 0.0, 1.0);
}

}  // namespace

double Echo::Spam() const {
  if (own == false) return 0;
  return std::max(own_likeness, SpamByOthers(*this));
}

Reporter Echo::reporter() const {
  if (own.has_value() && own_likeness >= std::min(kSure, SpamByOthers(*this))) return Reporter::kRecipient;
  return has_hit_spam_trap ? Reporter::kSpamTrap : Reporter::kOthers;
}

Echo Reports::Hear(const ReportedMail& asked, std::span<const std::size_t> near) const {
  const bool is_nobodys = asked.user == ReportedMail::kOperator && asked.mail == 0;
  Echo echo;
  std::vector<Voice> voices;
  for (const std::size_t at : near) {
    const Report& report = reports_[at];
    const double weight = Weight(asked, report.of);
    if (weight == 0) continue;
    if (report.of.user == asked.user && !echo.same_mail.has_value()) {
      const bool is_repetition =
          asked.user == ReportedMail::kSpamTrap && LikenessTo(asked, report.of) >= kRepetitionFrom;
      if (is_repetition || report.of.mail == asked.mail) echo.same_mail = report.is_spam;
    }
    const auto voice = std::ranges::find(voices, report.of.user, &Voice::user);
    if (voice == voices.end()) {
      voices.push_back({.user = report.of.user, .is_spam = report.is_spam, .weight = weight});
      if (voices.size() == kUsersHeardMax) break;
      continue;
    }
    voice->is_final = voice->is_final || voice->is_spam != report.is_spam;
    if (!voice->is_final) voice->weight = std::max(voice->weight, weight);
  }
  for (const Voice& voice : voices) AddVoice(voice, voice.user == asked.user && !is_nobodys, &echo);
  return echo;
}

double Reports::TrustIn(const ReportedMail& mail, bool is_spam, const Echo& echo) const {
  if (mail.user == ReportedMail::kOperator) return 1;
  const double same = is_spam ? echo.others_spam : echo.others_good;
  const double other = is_spam ? echo.others_good : echo.others_spam;
  if (same + other > 0) return same > other ? 1 : 0;
  double agreed = 0;
  double contradicted = 0;
  for (const Report& report : reports_) {
    if (report.of.user != mail.user) continue;
    agreed += report.standing == Standing::kAgreed ? 1 : 0;
    contradicted += report.standing == Standing::kContradicted ? 1 : 0;
  }
  // 0.6 for who has not been confirmed yet; the classifier counts a mail only from one half on.
  return (3 + agreed) / (5 + agreed + 3 * contradicted);
}

void Reports::Add(const ReportedMail& mail, bool is_spam, const Echo& echo) {
  constexpr double kClearlyLike = 0.5;
  const double spam = echo.others_spam + (is_spam ? 1 : 0);
  const double good = echo.others_good + (is_spam ? 0 : 1);
  const auto standing_of = [&](bool says_spam) {
    return says_spam == (spam > good) ? Standing::kAgreed : Standing::kContradicted;
  };
  Report added{.of = mail, .is_spam = is_spam};
  // One against one says nothing of either.
  if (echo.others_spam + echo.others_good >= kClearlyLike && std::abs(spam - good) >= kClearlyLike) {
    added.standing = standing_of(is_spam);
    for (const std::size_t at : FindNear(mail)) {
      Report& report = reports_[at];
      const Standing standing = standing_of(report.is_spam);
      if (report.standing == standing || Weight(mail, report.of) < kClearlyLike) continue;
      report.standing = standing;
      changed_.Mark(at);
    }
  }
  const std::optional<std::size_t> displaced = FindDisplaced(mail);
  Put(displaced.value_or(next_), added);
  changed_.Mark(displaced.value_or(next_));
  if (!displaced) next_ = (next_ + 1) % kMax;
}

void Reports::Write(base::Encoder* out, Written which) const {
  std::vector<std::size_t> places;
  for (std::size_t at = 0; at < reports_.size(); ++at) {
    if (which == Written::kAll || changed_.Has(at)) places.push_back(at);
  }
  out->Varint(next_);
  out->Varint(places.size());
  for (const std::size_t at : places) {
    const Report& report = reports_[at];
    out->Varint(at);
    out->U32(report.of.user);
    out->U32(report.of.mail);
    out->U8(static_cast<std::uint8_t>(static_cast<unsigned>(report.standing) << 1 | (report.is_spam ? 1u : 0u)));
    for (const std::uint8_t byte : report.of.sketch) out->U8(byte);
  }
}

bool Reports::Read(base::Decoder* in) {
  next_ = in->Varint();
  std::size_t at_least = 0;  // They ascend.
  for (std::uint64_t left = in->Varint(); left > 0; --left) {
    const std::uint64_t at = in->Varint();
    Report report;
    report.of.user = in->U32();
    report.of.mail = in->U32();
    const std::uint8_t word = in->U8();
    const std::string_view sketch = in->Raw(kSketchBuckets);
    const bool is_one = in->ok() && at >= at_least && at < kMax && at <= reports_.size() &&
                        word >> 1 <= static_cast<unsigned>(Standing::kContradicted);
    if (!is_one) return false;
    report.is_spam = (word & 1) != 0;
    report.standing = static_cast<Standing>(word >> 1);
    std::memcpy(report.of.sketch.data(), sketch.data(), kSketchBuckets);
    Put(at, report);
    at_least = at + 1;
  }
  // Behind the last one, or, when the ring is full, anywhere.
  const bool is_full = reports_.size() == kMax;
  return in->ok() && (is_full ? next_ < kMax : next_ == reports_.size());
}

std::vector<std::size_t> Reports::FindNear(const ReportedMail& mail) const {
  const Outline outline(mail.sketch);
  const Outline raw_outline(mail.raw_sketch);
  std::vector<std::size_t> near;
  for (const auto& [begin, end] : {std::pair<std::size_t, std::size_t>(0, next_), {next_, outlines_.size()}}) {
    const Outline* const outlines = outlines_.data();
    for (std::size_t at = end; at > begin; --at) {
      if (outline.MayBeLike(outlines[at - 1]) || raw_outline.MayBeLike(outlines[at - 1])) [[unlikely]]
        near.push_back(at - 1);
    }
  }
  return near;
}

// Anybody can write to a trap, and must not push the users' reports out by that. The mail chooses the
// place, so that all nodes of a cluster choose the same.
std::optional<std::size_t> Reports::FindDisplaced(const ReportedMail& mail) const {
  if (mail.user != ReportedMail::kSpamTrap) return std::nullopt;
  std::vector<std::size_t> of_traps;
  for (std::size_t at = 0; at < reports_.size(); ++at) {
    if (reports_[at].of.user == ReportedMail::kSpamTrap) of_traps.push_back(at);
  }
  if (of_traps.size() < kMax / 2) return std::nullopt;
  return of_traps[(mail.mail >> 1) % of_traps.size()];
}

void Reports::Put(std::size_t at, const Report& report) {
  if (at == reports_.size()) {
    reports_.push_back(report);
    outlines_.emplace_back(report.of.sketch);
  } else {
    reports_[at] = report;
    outlines_[at] = Outline(report.of.sketch);
  }
}

}  // namespace filter::learn
