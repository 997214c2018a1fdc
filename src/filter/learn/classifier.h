// Classifier: how likely a mail is spam, learned from mails that people have judged.
//
// It learns at once, from one mail at a time, for the site and for each user. What it knows has a fixed size, whatever
// it is taught. Reports and a user's own labels count at once. What the site has learned counts only as a model that
// has passed the proof (proof.h), and is added to the points of the general model that is part of the program.
//
// Thread: none of its own, no I/O, no clock. Judge() may run on several threads while nobody learns.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "filter/learn/sketch.h"

namespace filter::learn {

class GeneralModel;
struct Echo;
struct MailText;
struct ProvenModels;
struct Reference;
struct Training;

// A mail to judge or to learn from. All views are needed only during the call.
struct Sample {
  std::string_view message;  // Its bytes as they came, header first. What lies behind the first 64 KiB does not count.
  std::string_view user;     // Whose mail it is, by a name that stays the same; empty: nobody's in particular.
  // What other steps found out, as fixed words: "spf_fail", "known_sender". Learned like everything else.
  std::span<const std::string_view> facts = {};
  const MailText* text = nullptr;  // Of `message`, if it has been parsed already.
  double signal_points = 0;        // Of a mail to learn from: the part of its built-in score that is found elsewhere.
};

enum class Reporter : std::uint8_t { kRecipient, kOthers, kSpamTrap };

struct Opinion {
  // What its content counts for in a verdict, and the same without what others than its user have taught against it.
  double points = 0;
  double points_if_trusted = 0;
  bool is_by_site = false;  // The points come from labels of this site, more than from the general model.
  // 0 to 1: how surely it is a mail like one that people have called spam lately: the user himself, or several others.
  // Not part of the score.
  double reported = 0;
  Reporter reporter = Reporter::kOthers;
  Sketch sketch = {};
  // The threshold that the site has earned for strangers. Empty: none, or the site's ham lacks the mail's language.
  std::optional<double> earned_threshold{};
};

// The points of a mail's content by the models that all users share.
struct CommonPoints {
  double general = 0;
  double of_site = 0;

  friend auto Fields(base::Of<CommonPoints> auto& v) { return std::tie(v.general, v.of_site); }
};

struct Opinions {
  CommonPoints common;
  std::vector<Opinion> of_users;
};

// What came of a label.
struct Lesson {
  bool is_new = true;       // False: the same had been said of this mail; nothing was learned again.
  double trust = 1;         // How much it counted for others.
  double score_before = 0;  // The points of its content, by the models in use.
};

class Classifier {
 public:
  enum class Start : std::uint8_t {
    kGeneral,  // With the general model that is part of the program.
    kEmpty,    // Knowing nothing.
  };

  // `seed` decides where features lie in the tables. A secret one (base::SecureRandom64) keeps strangers from making
  // words that collide with others. The same seed and the same mails give the same classifier.
  explicit Classifier(std::uint64_t seed, Start start = Start::kGeneral);
  // With another general model, which is borrowed.
  Classifier(std::uint64_t seed, const GeneralModel* general_model);
  ~Classifier();
  Classifier(Classifier&&) noexcept;
  Classifier& operator=(Classifier&&) noexcept;

  Opinion Judge(const Sample& sample) const;
  // Reads the mail once, and returns an opinion for each of `users`, which take the place of Sample::user. `earlier`
  // are the common points from an earlier call for the same mail, whose header may have changed since.
  Opinions JudgeFor(std::span<const std::string> users, const Sample& sample,
                    std::optional<CommonPoints> earlier = std::nullopt) const;
  // By all that was learned, proven or not: the natural logarithm of the odds that the mail is spam. 0 is even, and 4.6
  // is 99 %. No verdict depends on it.
  double Score(const Sample& sample) const;

  // Learns that the mail is spam, or is good. `trust` (0 to 1) says how much it counts for others; for the user's own
  // mail it counts fully. To take a wrong label back, learn the right one. Returns the mail's Score() before.
  double Learn(const Sample& sample, bool is_spam, double trust = 1);

  // Learns that the mail is good from a sign that is no report: its user has read and kept it, or knows its sender.
  // False: somebody has reported such mail as spam, and nothing was learned.
  bool LearnKept(const Sample& sample);

  // Learns what a user says of his mail, or an operator (no user) of anybody's, and remembers who said it: so the next
  // mail of a campaign is known again, the same said twice is learned once, and how much it counts for others follows
  // from what they have said. To take a label back, teach the other one.
  Lesson Teach(const Sample& sample, bool is_spam);
  // What Teach() was told of this very mail by this user, as far as is remembered: whether it is spam.
  std::optional<bool> TaughtOf(const Sample& sample) const;

  // What was reported of mail like the one with this sketch (reports.h), for that user or for nobody in particular.
  Sketch SketchOf(std::string_view message) const;
  Echo ReportsOn(const Sketch& sketch, std::string_view user) const;

  // How many mails it was taught.
  std::uint64_t spam_count() const;
  std::uint64_t good_count() const;

  // For the proof, which needs kLabelsMin labels of each kind.
  bool HasEnoughLabels() const;
  Training training() const;
  std::uint64_t seed() const;
  const ProvenModels& proven() const;
  void Use(ProvenModels proven);

  // All that it has learned, seed included: docs/format/model.md. At most kFileBytesMax.
  std::string Write() const;
  // The same with the proven models, for another node.
  std::string WriteCopy() const;
  // What has changed since ForgetChanges(), or since it was made: a few KiB a mail.
  std::string WriteChanges() const;
  void ForgetChanges();
  // Errors: kCorrupt (the bytes are damaged, or no model), kUnsupported (a newer program wrote them).
  static base::Result<Classifier> Read(std::string_view file, Start start = Start::kGeneral);
  // Brings the state up to that of a WriteChanges(). Those before it must have been read. Errors: the same; after one
  // it is not to be used any more.
  base::Result<> ReadChanges(std::string_view file);

  static constexpr std::size_t kFileBytesMax = 16u << 20;

 private:
  struct State;
  explicit Classifier(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

}  // namespace filter::learn
