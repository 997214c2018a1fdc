// FindingNews: which findings the administrators get a mail about, and its text. Pure.
// docs/reference/findings.md, "Mail"
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "admin/findings/finding_list.h"
#include "base/fields.h"

namespace admin {

// The findings that the administrators know to have begun. It is a row of the site table, so a restart or a failover
// repeats no mail. docs/format/account-values.md, "`findings/`"
struct MailedFindings {
  static constexpr std::string_view kName = "findings/";
  static constexpr std::string_view kKey = "mailed";
  static constexpr std::uint8_t kRecordVersion = 1;
  // Further findings are mailed when others have ended.
  static constexpr std::size_t kOpenMax = 50;

  std::vector<std::pair<std::string, std::string>> open;  // The name of the code, and the subject.

  friend bool operator==(const MailedFindings&, const MailedFindings&) = default;
  friend auto Fields(base::Of<MailedFindings> auto& v) { return std::tie(v.open); }
};

// A beginning or an end is news once it has held in kRounds rounds in a row, so a start or a failover is none. The
// beginning of a finding with FindingMail::kAtOnce is news in its first round.
class FindingNews {
 public:
  static constexpr int kRounds = 5;

  struct Round {
    std::vector<FindingList::Entry> begun;
    std::vector<FindingId> ended;
    MailedFindings mailed;  // The record to store after the mail.

    bool has_mail() const { return !begun.empty() || !ended.empty(); }
    // Subject() and Text() may be called only if has_mail() is true.
    std::string Subject(std::string_view host) const;
    std::string Text() const;
  };

  // Takes the list of one round, and returns the same news again until `mailed` has them. Unless all nodes have
  // answered, a node's finding that is missing from the list has not ended.
  Round Advance(const FindingList& list, bool has_all_nodes, const MailedFindings& mailed);

 private:
  // For how many rounds each finding has been in the list but not in the record (true), or the reverse (false).
  std::map<std::pair<FindingId, bool>, int> rounds_;
};

}  // namespace admin
