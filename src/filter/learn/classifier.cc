#include "filter/learn/classifier.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>
#include <utility>

#include "base/bytes.h"
#include "filter/learn/general_model.h"
#include "filter/learn/hash.h"
#include "filter/learn/own_learner.h"
#include "filter/learn/packed_model.h"
#include "filter/learn/proof.h"
#include "filter/learn/reports.h"
#include "filter/learn/site_learner.h"
#include "filter/learn/text/excerpt.h"
#include "filter/learn/text/features.h"
#include "filter/learn/text/mail_sketch.h"
#include "filter/learn/text/mail_text.h"
#include "mail/address/spam_trap.h"

namespace filter::learn {
namespace {

using base::Errc;
using base::Error;

// Mails of the rarer sort after which the site's learner is heard with seven tenths of its voice.
constexpr double kMailsToBeHeard = 2;
// What is known before the site's learner is heard is how often mail is spam here; that alone never makes a mail
// suspect.
constexpr double kBaseRateMax = 1;
// As much as in the report of a user whom nobody has confirmed yet.
constexpr double kTrustInKept = 0.6;
constexpr double kPointsPerOwnScore = 1.3;
// A user who reports only spam teaches that all common words speak for spam. So the user's own score counts against a
// mail only beyond what these reach, and is never enough for Junk.
constexpr double kOwnScoreOfCommonWords = 2.5;
constexpr double kOwnPointsMax = 3;
// With the signals at their most, this stays below the threshold of the quarantine.
constexpr double kPointsMax = 10;
constexpr double kPointsMin = -4;

// What the general model adds to the learner's log-odds. It knows kinds of good mail that a site has not had yet, so
// its word for a mail weighs more than its word against one.
double GeneralShare(double general_score) {
  return std::clamp(general_score, -3.0, 3.0) * (general_score < 0 ? 1.3 : 0.5);
}

double OwnPoints(double score) {
  if (score < 0) return kPointsPerOwnScore * score;
  return std::clamp(kPointsPerOwnScore * (score - kOwnScoreOfCommonWords), 0.0, kOwnPointsMax);
}

std::uint32_t ReporterNumber(std::string_view user, std::uint64_t seed) {
  if (user.empty()) return ReportedMail::kOperator;
  return user == mail::kSpamTrapAccount ? ReportedMail::kSpamTrap : UpperHalf(HashText(user, seed)) | 1;
}

}  // namespace

struct Classifier::State {
  explicit State(std::uint64_t its_seed) : seed(its_seed) {}

  struct Mail {
    FoundFeatures features;
    std::vector<std::uint32_t> own;  // The words, hashed for its user. Empty: the user teaches nothing.
    GeneralFeatures general;
    ReportedMail reported;
    double signal_points = 0;
  };
  // What is looked for in a mail: all that can be learned from, or only that of which something has been learned.
  enum class Purpose : std::uint8_t { kLearn, kJudge };
  Mail Look(const Sample& sample, Purpose purpose) const;
  // The same for who asks what was said of it.
  Mail LookClosely(const Sample& sample) const;
  void SetUser(std::string_view user, Purpose purpose, Mail* mail) const;
  // `near`: the reports that may be like the mail.
  Opinion Judge(const Mail& mail, CommonPoints common, std::span<const std::size_t> near) const;
  double Learn(const Mail& mail, bool is_spam, double trust);
  double Score(const Mail& mail) const { return ScoreForAll(mail) + own.Score(mail.own); }
  // Log-odds, without what its user alone has taught.
  double ScoreForAll(const Mail& mail) const;
  double GeneralPoints(const Mail& mail) const {
    return general_model == nullptr ? 0 : general_model->Points(mail.general);
  }
  double SitePoints(const Mail& mail) const {
    return proven.in_use == nullptr ? 0 : proven.in_use->Points(mail.features.all);
  }
  CommonPoints CommonPointsOf(const Mail& mail) const { return {GeneralPoints(mail), SitePoints(mail)}; }
  std::optional<double> EarnedThresholdFor(const Mail& mail) const {
    if (!proven.earned.points() || proven.in_use == nullptr) return std::nullopt;
    const SiteModel& model = *proven.in_use;
    return model.thresholds.IsNearSpam(model.ScoreOf(mail.features.all)) ? proven.earned.points() : std::nullopt;
  }
  // Without what was reported.
  Opinion OpinionOf(const Mail& mail, CommonPoints common) const;
  // 0 to 1: how much the site's learner is heard.
  double SiteVoice() const;
  // The log-odds that a label says spam.
  double LabelOdds() const;

  std::string Write(Written which) const;
  bool Read(const PackedModel& model);

  std::uint64_t seed;
  const GeneralModel* general_model = nullptr;  // Null: it starts from nothing.
  std::uint64_t good_count = 0;
  std::uint64_t spam_count = 0;
  SiteLearner site;
  HeldOutLabels held_out;
  ProvenModels proven;
  OwnLearner own;
  Reports reports;
};

Classifier::Classifier(std::uint64_t seed, Start start)
    : Classifier(seed, start == Start::kGeneral ? &GeneralModel::BuiltIn() : nullptr) {}
Classifier::Classifier(std::uint64_t seed, const GeneralModel* general_model) : state_(std::make_unique<State>(seed)) {
  state_->general_model = general_model;
}
Classifier::Classifier(std::unique_ptr<State> state) : state_(std::move(state)) {}
Classifier::~Classifier() = default;
Classifier::Classifier(Classifier&&) noexcept = default;
Classifier& Classifier::operator=(Classifier&&) noexcept = default;

Opinion Classifier::Judge(const Sample& sample) const {
  const std::string user(sample.user);
  return JudgeFor({&user, 1}, sample).of_users.front();
}

Opinions Classifier::JudgeFor(std::span<const std::string> users, const Sample& sample,
                              std::optional<CommonPoints> earlier) const {
  State::Mail mail = state_->Look(sample, State::Purpose::kJudge);
  const std::vector<std::size_t> near = state_->reports.FindNear(mail.reported);
  Opinions opinions{.common = earlier ? *earlier : state_->CommonPointsOf(mail), .of_users = {}};
  const std::optional<double> earned_threshold = state_->EarnedThresholdFor(mail);
  opinions.of_users.reserve(users.size());
  for (const std::string& user : users) {
    state_->SetUser(user, State::Purpose::kJudge, &mail);
    opinions.of_users.push_back(state_->Judge(mail, opinions.common, near));
    opinions.of_users.back().earned_threshold = earned_threshold;
  }
  return opinions;
}

double Classifier::Score(const Sample& sample) const {
  return state_->Score(state_->Look(sample, State::Purpose::kLearn));
}

double Classifier::Learn(const Sample& sample, bool is_spam, double trust) {
  return state_->Learn(state_->Look(sample, State::Purpose::kLearn), is_spam, trust);
}

bool Classifier::LearnKept(const Sample& sample) {
  State::Mail mail = state_->LookClosely(sample);
  // Many leave spam in their inbox; whoever reports it has looked at it.
  const Echo echo = state_->reports.Hear(mail.reported);
  if (echo.own.value_or(echo.others_spam > echo.others_good)) return false;
  mail.own.clear();
  state_->Learn(mail, false, kTrustInKept);
  return true;
}

Lesson Classifier::Teach(const Sample& sample, bool is_spam) {
  const State::Mail mail = state_->LookClosely(sample);
  const Echo echo = state_->reports.Hear(mail.reported);
  const double points = state_->OpinionOf(mail, state_->CommonPointsOf(mail)).points;
  if (echo.same_mail == is_spam) return {.is_new = false, .trust = 0, .score_before = points};
  const Lesson lesson{.trust = state_->reports.TrustIn(mail.reported, is_spam, echo), .score_before = points};
  state_->Learn(mail, is_spam, lesson.trust);
  state_->reports.Add(mail.reported, is_spam, echo);
  return lesson;
}

std::optional<bool> Classifier::TaughtOf(const Sample& sample) const {
  return state_->reports.Hear(state_->LookClosely(sample).reported).same_mail;
}

Sketch Classifier::SketchOf(std::string_view message) const {
  return SketchOfMail(ReadExcerpt(message), state_->seed);
}

Echo Classifier::ReportsOn(const Sketch& sketch, std::string_view user) const {
  return state_->reports.Hear({.sketch = sketch, .user = ReporterNumber(user, state_->seed)});
}

std::uint64_t Classifier::spam_count() const {
  return state_->spam_count;
}
std::uint64_t Classifier::good_count() const {
  return state_->good_count;
}

bool Classifier::HasEnoughLabels() const {
  return std::min(state_->good_count, state_->spam_count) >= kLabelsMin;
}

Training Classifier::training() const {
  return {.learner = &state_->site,
          .labels = &state_->held_out,
          .good_count = state_->good_count,
          .spam_count = state_->spam_count};
}

std::uint64_t Classifier::seed() const {
  return state_->seed;
}

const ProvenModels& Classifier::proven() const {
  return state_->proven;
}

void Classifier::Use(ProvenModels proven) {
  state_->proven = std::move(proven);
}

std::string Classifier::Write() const {
  return Pack({.kind = PackedModel::Kind::kWhole, .content = state_->Write(Written::kAll)});
}

std::string Classifier::WriteCopy() const {
  return Pack({.kind = PackedModel::Kind::kWhole,
               .content = state_->Write(Written::kAll),
               .appendix = std::string(kProvenMark) + state_->proven.Write(state_->seed)});
}

std::string Classifier::WriteChanges() const {
  return Pack({.kind = PackedModel::Kind::kChanges, .content = state_->Write(Written::kChanges)});
}

void Classifier::ForgetChanges() {
  state_->site.ForgetChanges();
  state_->own.ForgetChanges();
  state_->reports.ForgetChanges();
}

base::Result<Classifier> Classifier::Read(std::string_view file, Start start) {
  ASSIGN_OR_RETURN(const PackedModel model, Unpack(file));
  Classifier read(0, start);
  if (model.kind != PackedModel::Kind::kWhole || !read.state_->Read(model)) {
    return Error(Errc::kCorrupt, "the classifier's training data is invalid");
  }
  if (model.appendix.starts_with(kProvenMark)) {
    const std::string_view proven = std::string_view(model.appendix).substr(kProvenMark.size());
    ASSIGN_OR_RETURN(read.state_->proven, ProvenModels::Read(proven, read.seed()));
  }
  return read;
}

base::Result<> Classifier::ReadChanges(std::string_view file) {
  ASSIGN_OR_RETURN(const PackedModel model, Unpack(file));
  const std::uint64_t seed = state_->seed;
  if (model.kind != PackedModel::Kind::kChanges || !state_->Read(model) || state_->seed != seed) {
    return Error(Errc::kCorrupt, "the classifier's latest training data does not match the earlier data");
  }
  return {};
}

std::string Classifier::State::Write(Written which) const {
  std::string content;
  base::Encoder out(content);
  out.U64(seed);
  out.U64(good_count);
  out.U64(spam_count);
  site.Write(&out, which);
  own.Write(&out, which);
  reports.Write(&out, which);
  return content;
}

bool Classifier::State::Read(const PackedModel& model) {
  base::Decoder in(model.content);
  seed = in.U64();
  good_count = in.U64();
  spam_count = in.U64();
  return site.Read(&in, model.version) && own.Read(&in) && reports.Read(&in) && in.AtEnd();
}

Classifier::State::Mail Classifier::State::Look(const Sample& sample, Purpose purpose) const {
  std::optional<MailText> parsed;
  const MailText& text = sample.text != nullptr ? *sample.text : parsed.emplace(ReadExcerpt(sample.message));
  const bool learns = purpose == Purpose::kLearn;

  Mail mail{};
  mail.signal_points = sample.signal_points;
  mail.reported.sketch = SketchOfMail(text, seed);
  if (learns || proven.in_use != nullptr || own.is_taught() || reports.size() > 0) {
    mail.features = FindFeatures(text, seed);
    mail.reported.raw_sketch = learn::SketchOf(mail.features.all.Of(kTextWords));
    AddFacts(sample.facts, seed, &mail.features.all);
  }
  if (general_model != nullptr) mail.general = FindGeneralFeatures(text);
  SetUser(sample.user, purpose, &mail);
  return mail;
}

void Classifier::State::SetUser(std::string_view user, Purpose purpose, Mail* mail) const {
  const bool is_personal =
      (purpose == Purpose::kLearn || own.is_taught()) && !user.empty() && user != mail::kSpamTrapAccount;
  mail->own = is_personal ? OwnFeaturesOf(mail->features.words, user, seed) : std::vector<std::uint32_t>();
  mail->reported.user = ReporterNumber(user, seed);
}

Classifier::State::Mail Classifier::State::LookClosely(const Sample& sample) const {
  Mail mail = Look(sample, Purpose::kLearn);
  mail.reported.mail = UpperHalf(HashText(sample.message.substr(0, kExcerptHeadBytes), seed)) | 1;
  return mail;
}

Opinion Classifier::State::Judge(const Mail& mail, CommonPoints common, std::span<const std::size_t> near) const {
  Opinion opinion = OpinionOf(mail, common);
  opinion.sketch = mail.reported.sketch;
  if (reports.size() == 0) return opinion;
  const Echo echo = reports.Hear(mail.reported, near);
  opinion.reported = echo.Spam();
  // "Not spam" must work at once, also before a model that has learned it is in use.
  const double cleared =
      echo.own ? (*echo.own ? 0 : echo.own_likeness) : std::clamp(echo.others_good - echo.others_spam - 1, 0.0, 1.0);
  // Somebody else's label may be a slip. Where the site's other labels contradict it, it cancels the points of the
  // content, but does not outweigh the signals as well.
  const double doubt = cleared > 0 && !echo.own ? std::clamp(common.of_site, 0.0, -kPointsMin) : 0;
  opinion.points = std::lerp(opinion.points, kPointsMin + doubt, cleared);
  opinion.points_if_trusted = std::lerp(opinion.points_if_trusted, kPointsMin, cleared);
  opinion.is_by_site = opinion.is_by_site || cleared > 0;
  opinion.reporter = echo.reporter();
  return opinion;
}

double Classifier::State::Learn(const Mail& mail, bool is_spam, double trust) {
  const double before = Score(mail);
  if (trust > 0) {
    auto example = site.Learn(mail.features.all, {.is_spam = is_spam, .trust = std::min(trust, 1.0)}, SiteVoice());
    if (trust >= SiteLearner::kTrustToCount) {
      ++(is_spam ? spam_count : good_count);
      held_out.Add(std::move(example), mail.signal_points + GeneralPoints(mail));
    } else {
      held_out.Remove(mail.features.all);
    }
  }
  if (!mail.own.empty()) own.Learn(mail.own, ScoreForAll(mail), is_spam);
  return before;
}

double Classifier::State::ScoreForAll(const Mail& mail) const {
  const double general = general_model == nullptr ? 0 : general_model->Score(mail.general);
  const double base_rate = std::clamp(LabelOdds(), -kBaseRateMax, kBaseRateMax);
  const double heard = SiteVoice();
  const double learned = heard == 0 ? 0 : site.Judge(mail.features.all, LabelOdds());
  return std::lerp(base_rate + general, learned + GeneralShare(general), heard);
}

Opinion Classifier::State::OpinionOf(const Mail& mail, CommonPoints common) const {
  const double general = common.general;
  const double of_site = common.of_site;
  const double of_user = OwnPoints(own.Score(mail.own));
  const auto with = [&](double added) {
    return std::clamp(general + added + of_user, std::min(general, kPointsMin), std::max(general, kPointsMax));
  };
  return {.points = with(of_site),
          .points_if_trusted = with(std::min(0.0, of_site)),
          .is_by_site = std::abs(with(of_site) - general) > std::abs(general)};
}

double Classifier::State::SiteVoice() const {
  const auto rarer = static_cast<double>(std::min(good_count, spam_count));
  return std::sqrt(rarer / (rarer + kMailsToBeHeard));
}

double Classifier::State::LabelOdds() const {
  return std::log(static_cast<double>(spam_count + 1) / static_cast<double>(good_count + 1));
}

}  // namespace filter::learn
