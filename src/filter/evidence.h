// Evidence: all that the steps have found in a message. It uses no account's data, and travels with the queued message,
// so that a list's member or the target of a redirect is judged by the same facts. Pure.
// Format: docs/format/envelope.md, "Evidence"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "filter/floor.h"
#include "filter/learn/classifier.h"
#include "filter/reputation/sender_facts.h"
#include "filter/sender/sender_checks.h"
#include "filter/step.h"
#include "mail/envelope/envelope.h"
#include "mail/envelope/verdict.h"

namespace filter {

struct Evidence {
  std::vector<mail::Reason> reasons{};
  std::vector<mail::Reason> of_guests{};  // The reasons of external filters.
  double points_of_rules = 0;             // The part of `reasons` that comes from the operator's rules.
  SenderFacts sender{};
  std::optional<learn::CommonPoints> content{};  // Empty: the classifier has not run.
  std::vector<Floor> floors{};
  sender::SenderChecks checks{};
  std::string refused_by{};        // The operator's rule that refuses the mail. Empty: none does.
  std::string rejecting_domain{};  // The author's, if the mail fails DMARC and the policy is to reject it.
  bool is_bulk = false;
  bool has_null_sender = false;
  bool is_bounce = false;
  bool is_for_spam_trap = false;
  bool is_marked_by_operator = false;  // See Mail::IsMarkedByOperator().
  bool is_held_by_guest = false;
  bool is_of_user = false;  // The mail's client has logged in.

  friend auto Fields(base::Of<Evidence> auto& v) {
    return std::tie(v.reasons, v.of_guests, v.points_of_rules, v.sender, v.content, v.floors, v.checks, v.refused_by,
                    v.rejecting_domain, v.is_bulk, v.has_null_sender, v.is_bounce, v.is_for_spam_trap,
                    v.is_marked_by_operator, v.is_held_by_guest, v.is_of_user);
  }
};

// Collects the evidence when all steps have run, and moves the reasons out of the mail's findings.
Evidence TakeEvidence(Mail* mail);

// Cuts details that are longer than a verdict shows them, and drops all details if they make the result too large.
std::string EncodeEvidence(Evidence evidence);
// Returns nothing if the bytes are damaged, or of a newer version.
std::optional<Evidence> DecodeEvidence(std::string_view bytes);

// Returns the checks in the encoded evidence. For a mail without evidence, such as one that an earlier release has
// queued, they are translated from `fields`, which the filter has put before it.
sender::SenderChecks ChecksOf(std::string_view evidence, std::string_view fields);
sender::SenderChecks ChecksOf(const mail::Envelope& envelope);

}  // namespace filter
