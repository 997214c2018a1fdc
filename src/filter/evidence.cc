#include "filter/evidence.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "filter/reputation/known_identity.h"
#include "filter/steps/signals_step.h"
#include "mail/ascii.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/header.h"

namespace filter {
namespace {

constexpr std::uint8_t kEvidenceVersion = 1;
constexpr std::size_t kKeptDetailBytesMax = 121;  // One more than a verdict shows, so that it still marks the cut.
constexpr std::size_t kEvidenceBytesMax = 3u << 10;

// The bounces of one mail server all read the same, whether they answer spam in our name or a user's own mail.
bool IsBounce(const Mail& mail) {
  if (!mail.sender.empty()) return false;
  const std::string type = mail::LowerAscii(mail::FindHeader(mail.header(), "Content-Type").value_or(""));
  const std::string from = mail::LowerAscii(mail::FindHeader(mail.header(), "From").value_or(""));
  return type.contains("multipart/report") || from.contains("mailer-daemon") || from.contains("postmaster@");
}

sender::SenderChecks ChecksFoundIn(const Mail& mail) {
  const Findings& known = mail.known;
  sender::SenderChecks checks;
  if (known.spf) Add(*known.spf, mail.sender, &checks);
  if (known.signatures) Add(known.signatures->dkim, &checks);
  if (known.dmarc) Add(*known.dmarc, &checks);
  return checks;
}

std::string RejectingDomainOf(const Findings& known) {
  const bool is_rejected = known.dmarc && known.dmarc->state == sender::Dmarc::State::kFail &&
                           known.dmarc->policy == sender::Dmarc::Policy::kReject;
  return is_rejected && !known.IsSealed() ? known.dmarc->domain : std::string();
}

std::string EncodeWithDetails(Evidence* evidence, std::size_t detail_bytes_max) {
  const auto cut = [detail_bytes_max](std::string* text) { text->resize(std::min(text->size(), detail_bytes_max)); };
  for (mail::Reason& reason : evidence->reasons) cut(&reason.detail);
  for (mail::Reason& reason : evidence->of_guests) cut(&reason.detail);
  for (Floor& floor : evidence->floors) cut(&floor.fact);
  constexpr std::size_t kUsualBytes = 512;
  std::string bytes;
  bytes.reserve(kUsualBytes);
  base::FieldWriter out(bytes);
  out.Put(kEvidenceVersion);
  out.Put(*evidence);
  return bytes;
}

}  // namespace

Evidence TakeEvidence(Mail* mail) {
  const bool is_marked_by_operator = mail->IsMarkedByOperator();
  WithdrawCreditOfUnprovenSender(mail);
  Findings& known = mail->known;
  std::vector<Floor> floors = known.is_of_user ? std::vector<Floor>() : FloorsOf(*mail);
  return {.reasons = std::move(known.reasons),
          .points_of_rules = known.points_of_rules,
          .sender = known.senders ? *known.senders : SenderFacts{.senders = SendersOf(*mail)},
          .content = known.content,
          .floors = std::move(floors),
          .checks = ChecksFoundIn(*mail),
          .refused_by = known.refused_by,
          .rejecting_domain = RejectingDomainOf(known),
          .is_bulk = known.is_bulk,
          .has_null_sender = mail->sender.empty(),
          .is_bounce = IsBounce(*mail),
          .is_for_spam_trap = mail->is_for_spam_trap,
          .is_marked_by_operator = is_marked_by_operator,
          .is_of_user = known.is_of_user};
}

std::string EncodeEvidence(Evidence evidence) {
  std::string bytes = EncodeWithDetails(&evidence, kKeptDetailBytesMax);
  if (bytes.size() > kEvidenceBytesMax) bytes = EncodeWithDetails(&evidence, 0);
  return bytes;
}

std::optional<Evidence> DecodeEvidence(std::string_view bytes) {
  base::FieldReader in(bytes);
  in.Require(in.UpTo(kEvidenceVersion) == kEvidenceVersion);
  Evidence evidence;
  in.Get(evidence);
  if (!in.AtEnd()) return std::nullopt;
  return evidence;
}

sender::SenderChecks ChecksOf(std::string_view evidence, std::string_view fields) {
  std::optional<Evidence> stored = DecodeEvidence(evidence);
  return stored ? std::move(stored->checks) : sender::TranslateResults(fields);
}

sender::SenderChecks ChecksOf(const mail::Envelope& envelope) {
  return ChecksOf(mail::StoredVerdicts(envelope.fields, envelope.id).Evidence(), envelope.fields);
}

}  // namespace filter
