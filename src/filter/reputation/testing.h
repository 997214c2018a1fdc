// For tests: what KnownSenders makes of a mail for one reader.
#pragma once

#include "filter/reputation/known_senders.h"
#include "filter/step.h"

namespace filter {

struct SenderFindings : Findings {
  bool is_sender_known = false;
  bool is_sender_trusted = false;
};

// The reader is the last of the mail's accounts, or else a stranger.
inline SenderFindings SenderFindingsOf(const KnownSenders& senders, const Mail& mail) {
  SenderFindings findings;
  senders.LookAt(mail, &findings);
  const Acquaintance& known = findings.acquaintances.back();
  AddSenderReasons(findings.senders.value_or(SenderFacts()), known, mail.suspect_from, &findings.reasons);
  findings.is_sender_known = known.is_known();
  findings.is_sender_trusted = known.is_trusted;
  return findings;
}

}  // namespace filter
