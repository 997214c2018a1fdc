// Reports: what people have said of mails lately, so that the next mail of a campaign is known again: at once for who
// said it, for others when a second user says the same or a spam trap gets it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/bytes.h"
#include "filter/learn/cell_marks.h"
#include "filter/learn/classifier.h"
#include "filter/learn/sketch.h"

namespace filter::learn {

// A mail, and whose it is.
struct ReportedMail {
  // Users are odd numbers.
  static constexpr std::uint32_t kOperator = 0;  // Speaks for all. Of a mail that is judged: it is nobody's alone.
  static constexpr std::uint32_t kSpamTrap = 0xffff'fffe;

  Sketch sketch = {};
  // Of all words as they are written, hidden ones included. It is not saved, and finds the reports of older
  // versions, which have such a sketch.
  Sketch raw_sketch = {};
  std::uint32_t user = kOperator;
  std::uint32_t mail = 0;  // A digest of its bytes; 0: it was never reported.
};

// What was said of a mail and of mails like it. Sums over users, each with his newest word; a mail that is less like it
// counts less.
struct Echo {
  static constexpr double kSure = 0.5;  // From this Spam() on the mail belongs to a campaign.

  std::optional<bool> same_mail;  // By this user of this very mail: whether it is spam.
  std::optional<bool> own;        // By this user of mail like it.
  double own_likeness = 0;        // 0 to 1.
  double others_spam = 0;
  double others_good = 0;
  bool has_hit_spam_trap = false;

  // 0 to 1: how surely it is to be taken for spam by what was said. The user's own word goes before that of others, and
  // of others there must be two.
  double Spam() const;
  // Whose word Spam() goes by.
  Reporter reporter() const;
};

// Holds the newest kMax, of which spam traps have half at most. Memory: 156 bytes each. Pure: no clock.
class Reports {
 public:
  static constexpr std::size_t kMax = 4096;

  // Returns the places of all reports that may be like the mail, the newest first. Takes about 1 ns a report.
  std::vector<std::size_t> FindNear(const ReportedMail& mail) const;
  // `near` is the result of FindNear(), which is the same for all users.
  Echo Hear(const ReportedMail& asked, std::span<const std::size_t> near) const;
  Echo Hear(const ReportedMail& asked) const { return Hear(asked, FindNear(asked)); }
  // How much the user's word that a mail is spam, or good, counts for others (0 to 1), by what they said of like mail
  // and, where they said nothing, by how often they agreed with him before.
  double TrustIn(const ReportedMail& mail, bool is_spam, const Echo& echo) const;
  // `echo`: what was heard of the mail before.
  void Add(const ReportedMail& mail, bool is_spam, const Echo& echo);

  std::size_t size() const { return reports_.size(); }

  // docs/format/model.md, "Reports".
  void Write(base::Encoder* out, Written which) const;
  bool Read(base::Decoder* in);
  void ForgetChanges() { changed_.Clear(); }

 private:
  // Whether most of those who spoke of like mail said the same.
  enum class Standing : std::uint8_t { kAlone, kAgreed, kContradicted };
  struct Report {
    ReportedMail of;
    bool is_spam = false;
    Standing standing = Standing::kAlone;
  };

  // The place of a report of the spam traps that has to make room for this mail, if they have their share.
  std::optional<std::size_t> FindDisplaced(const ReportedMail& mail) const;
  // Over one, or behind the last.
  void Put(std::size_t at, const Report& report);

  std::vector<Report> reports_;    // A ring, once it is full.
  std::vector<Outline> outlines_;  // Of each.
  std::size_t next_ = 0;           // Where the next one goes.
  CellMarks changed_{kMax};
};

}  // namespace filter::learn
