// Signals: traits of sender, links and content that are much more common in spam than in good mail, or the reverse.
// Each is a named reason (docs/reference/filter.md), whose points are part of the general model.
//
// Any one of them also occurs in some good mail, so none reaches Junk alone. Pure functions of hostile bytes, linear in
// what was read of the message.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/general_model.h"
#include "filter/learn/text/mail_text.h"
#include "filter/signals/domain_lists.h"
#include "filter/signals/signal_table.h"
#include "mail/envelope/verdict.h"

namespace filter::signals {

// Those against a message have no more together, so that signals and classifier alone never quarantine it.
inline constexpr double kSignalPointsMax = 9;

struct FoundSignal {
  const Signal* signal = nullptr;
  double strength = 1;  // The share of its points that it gets; 0 if another signal with its cause has counted.
  std::string detail;
};

// In the order of kSignals.
std::vector<FoundSignal> DetectSignals(const learn::MailText& content, const DomainLists& lists);

// The same with their points.
std::vector<mail::Reason> FindSignals(const learn::MailText& content, const DomainLists& lists,
                                      const learn::GeneralModel& model = learn::GeneralModel::BuiltIn());

// Whether it ends as the names of printers and inner servers do, which the public DNS never has.
bool IsNameInPrivateNetwork(std::string_view host);

// The sum of those reasons that are signals.
double PointsOfSignals(const std::vector<mail::Reason>& reasons);

// Removes the signals that speak for a message if its sender is distrusted, or if other reasons say that the sender is
// forged or blocked. A forger can make name, text and links agree with any domain.
void WithdrawCreditOfBadSender(bool is_distrusted, std::vector<mail::Reason>* reasons);

}  // namespace filter::signals
