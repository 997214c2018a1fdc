#include "filter/training/learn_sample.h"

#include <algorithm>
#include <optional>

#include "filter/copy_verdict.h"
#include "filter/floor.h"
#include "filter/learn/text/excerpt.h"
#include "filter/reputation/known_senders.h"
#include "filter/saved_mail.h"
#include "filter/steps/learn_step.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"

namespace filter {
namespace {

constexpr std::string_view kSpfPass = "spf_pass";
constexpr std::string_view kDmarcPass = "dmarc_pass";

// What the classifier itself has said is no news to it. What is known of the sender is found beside it, so it never
// sees that when it judges. Nor does it see the floors, which come after it.
void AddReasons(const std::vector<mail::Reason>& reasons, std::vector<std::string>* facts) {
  for (const mail::Reason& reason : reasons) {
    const bool is_floor = reason.name == kFloorReason || reason.name == kEarnedThresholdReason ||
                          reason.name == mail::kUnverifiedOwnDomainReason ||
                          reason.name == mail::kUncheckedSenderReason;
    if (!IsOfClassifier(reason.name) && !IsOfKnownSenders(reason.name) && !is_floor) facts->push_back(reason.name);
  }
}

}  // namespace

KeptMail ReadKeptMail(std::string_view bytes) {
  KeptMail kept{.excerpt = ReadSavedMail(bytes).text};
  const std::string_view ours = bytes.substr(0, bytes.size() - kept.excerpt.size());
  kept.text = kept.excerpt.substr(0, learn::kExcerptHeadBytes);
  if (const auto verdict = mail::ReadVerdict(mail::FindVerdict(ours))) {
    AddReasons(verdict->reasons, &kept.facts);
    kept.was_judged = true;
    kept.of_stranger = AsStrangerVerdict(*verdict);
    kept.was_suspect = verdict->cls == mail::Class::kSuspect || verdict->cls == mail::Class::kHeld;
  }
  if (const auto results = mail::FindHeader(ours, "Authentication-Results")) {
    if (results->contains("spf=pass")) kept.facts.emplace_back(kSpfPass);
    if (results->contains("dmarc=pass")) kept.facts.emplace_back(kDmarcPass);
  }
  return kept;
}

bool IsTaggedAsSpam(std::string_view bytes) {
  mail::HeaderReader reader(bytes);
  while (const auto field = reader.Next()) {
    const std::string_view body = mail::Trim(field->body);
    if (mail::IsVerdictField(field->name) && mail::StartsWithIgnoreCase(body, "yes")) return true;
    if (!mail::EqualsIgnoreCase(field->name, "Subject")) continue;
    // "*** SPAM ***", "***SPAM***", "[SPAM]"
    const std::size_t word = std::min(body.find_first_not_of("*[ "), body.size());
    if (word > 0 && body.substr(word).starts_with("SPAM")) return true;
  }
  return false;
}

std::vector<std::string> FactsOf(const Findings& known) {
  std::vector<std::string> facts;
  AddReasons(known.reasons, &facts);
  if (known.spf && known.spf->state == sender::Spf::State::kPass) facts.emplace_back(kSpfPass);
  if (known.dmarc && known.dmarc->state == sender::Dmarc::State::kPass) facts.emplace_back(kDmarcPass);
  return facts;
}

}  // namespace filter
