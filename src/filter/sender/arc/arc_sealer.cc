#include "filter/sender/arc/arc_sealer.h"

#include <utility>

#include <fmt/format.h>

#include "filter/sender/arc/arc_chain.h"
#include "filter/sender/dkim/signature_message.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

constexpr std::uint32_t kSetsMax = 50;  // RFC 8617 §4.2.1.

// Whether the newest handler has found the chain broken. Then nobody adds to it (RFC 8617 §5.1).
bool IsGivenUp(const SignedHeader& header) {
  std::uint32_t newest = 0;
  bool is_given_up = false;
  for (const std::size_t place : header.Find(kArcSeal)) {
    SignatureField seal;
    if (seal.Read(SignatureKind::kArcSeal, header.fields()[place].body).has_value() || seal.instance < newest) continue;
    newest = seal.instance;
    is_given_up = seal.chain == "fail";
  }
  return is_given_up;
}

// A line for each method's result: "; " is where they part.
std::string ResultsField(std::uint32_t instance, std::string_view results) {
  std::string field = fmt::format("{}: i={}; {}", kArcAuthenticationResults, instance, mail::Unfold(results));
  constexpr std::string_view kBetween = "; ";
  constexpr std::string_view kFold = ";\r\n ";
  // The one behind i= stays.
  std::size_t at = field.find(kBetween, field.find(kBetween) + 1);
  for (; at != std::string::npos; at = field.find(kBetween, at + kFold.size())) {
    field.replace(at, kBetween.size(), kFold);
  }
  return field + "\r\n";
}

void DigestSets(const ArcFieldSets& found, const SignedHeader& header, Sha256* digest) {
  std::string canonical;
  for (const ArcFields& set : found.sets) {
    for (const std::size_t place : {set.results, set.message, set.seal}) {
      AppendField(Canonical::kRelaxed, header.fields()[place].raw, &canonical);
    }
  }
  digest->Update(canonical);
}

}  // namespace

ArcSealer::ArcSealer(DkimSigner signer) : signer_(std::move(signer)) {}

base::Result<ArcSealer> ArcSealer::Make(DkimSigner signer) {
  if (signer.key().type() == KeyType::kRsa) return ArcSealer(std::move(signer));
  return base::Error(base::Errc::kInvalid, "ARC needs an RSA key: few servers can check a seal of another");
}

std::string ArcSealer::Seal(std::string_view header, const BodyDigest& body, const Findings& findings,
                            base::WallTime now) const {
  SignedHeader fields;
  fields.Read(header);
  const ArcFieldSets found = FindArcFields(fields);
  const bool is_first = found.sets.empty() && found.fault.empty();
  if (findings.chain == ArcResult::State::kTempError || IsGivenUp(fields) || found.instances >= kSetsMax) return {};
  // Not checked: nothing true can be said of it.
  if (!is_first && findings.chain == ArcResult::State::kNone) return {};
  const bool passes = is_first || (findings.chain == ArcResult::State::kPass && found.fault.empty());
  const std::string instance = std::to_string(found.instances + 1);

  const std::string results = ResultsField(found.instances + 1, findings.results);
  SignatureText message(kArcMessageSignature);
  message.Add("i", instance);
  AddSigner(signer_, now, &message);
  const std::string signature = SignMessage(signer_, SignatureKind::kArcMessage, &fields, body, std::move(message));

  SignatureText seal(kArcSeal);
  seal.Add("i", instance);
  AddSigner(signer_, now, &seal);
  seal.Add("cv", is_first ? "none" : (passes ? "pass" : "fail"));
  Sha256 digest;
  // RFC 8617 §5.1.2: of a broken chain, the last seal covers its own set alone.
  if (passes) DigestSets(found, fields, &digest);
  std::string canonical;
  AppendField(Canonical::kRelaxed, results, &canonical);
  AppendField(Canonical::kRelaxed, signature, &canonical);
  digest.Update(canonical);
  return FinishField(signer_, &digest, std::move(seal)) + signature + results;
}

}  // namespace filter::sender
