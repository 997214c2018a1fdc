#include "filter/sender/arc/arc_chain.h"

#include <algorithm>
#include <array>
#include <optional>
#include <ranges>
#include <utility>

#include <fmt/format.h>

#include "filter/sender/dkim/signature_tags.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;

// "i=1; mx.example.org; spf=pass ..." is no list of tags behind the first ";".
std::uint32_t InstanceOfResults(std::string_view body) {
  const std::string_view first = body.substr(0, body.find(';'));
  const std::size_t equals = first.find('=');
  if (equals == std::string_view::npos || mail::Trim(first.substr(0, equals)) != "i") return 0;
  return ParseInstance(mail::Trim(first.substr(equals + 1)));
}

std::uint32_t InstanceOfTags(std::string_view body) {
  const auto tags = TagList::Parse(body);
  return tags.has_value() ? ParseInstance(tags->Find("i").value_or("")) : 0;
}

std::string ResultsText(std::string_view body) {
  const std::size_t end = body.find(';');
  return end == std::string_view::npos ? "" : mail::Unfold(body.substr(end + 1));
}

}  // namespace

ArcFieldSets FindArcFields(const SignedHeader& header) {
  struct Part {
    std::string_view name;
    std::uint32_t (*instance)(std::string_view body);
    std::size_t ArcFields::* place;
  };
  static constexpr std::array<Part, 3> kParts = {{{kArcAuthenticationResults, InstanceOfResults, &ArcFields::results},
                                                  {kArcMessageSignature, InstanceOfTags, &ArcFields::message},
                                                  {kArcSeal, InstanceOfTags, &ArcFields::seal}}};
  ArcFieldSets found;
  found.sets.resize(header.Count(kArcSeal));
  for (const Part& part : kParts) {
    const std::vector<std::size_t> places = header.Find(part.name);
    if (places.size() != found.sets.size()) found.fault = "the sets of ARC fields are not whole";
    std::vector<bool> has(found.sets.size() + 1);
    for (const std::size_t place : places) {
      const std::uint32_t instance = part.instance(header.fields()[place].body);
      found.instances = std::max(found.instances, instance);
      if (instance == 0 || instance >= has.size() || has[instance]) {
        found.fault = "the sets of ARC fields are not numbered from 1 on";
        continue;
      }
      has[instance] = true;
      found.sets[instance - 1].*part.place = place;
    }
  }
  return found;
}

ArcChain ArcChain::Of(SignedMail* mail) {
  ArcChain chain;
  ArcFieldSets found = FindArcFields(mail->header);
  chain.fault_ = std::move(found.fault);
  if (found.sets.empty() || !chain.fault_.empty()) return chain;
  chain.checks_.push_back(SignatureCheck::OfMessage(SignatureKind::kArcMessage, found.sets.back().message, mail));
  mail->digest.Begin();
  for (std::size_t i = 0; i < found.sets.size() && chain.fault_.empty(); ++i) {
    chain.fault_ = chain.ReadSet(static_cast<std::uint32_t>(i + 1), found.sets[i], mail);
  }
  return chain;
}

void ArcChain::JudgeBody(const SignedBodies& bodies, base::WallTime now) {
  if (!checks_.empty()) checks_.front().JudgeBody(bodies, now);
}

std::vector<SignatureCheck*> ArcChain::OpenChecks() {
  std::vector<SignatureCheck*> open;
  if (checks_.empty() || !fault_.empty() || checks_.front().fault().has_value()) return open;
  open.push_back(&checks_.front());
  for (SignatureCheck& seal : checks_ | std::views::drop(1) | std::views::reverse) open.push_back(&seal);
  return open;
}

ArcResult ArcChain::Result() const {
  if (!fault_.empty()) return {.state = ArcResult::State::kFail, .sets = {}, .detail = fault_};
  if (checks_.empty()) return {};
  ArcResult result{.state = ArcResult::State::kPass, .sets = {}, .detail = {}};
  for (const SignatureCheck& check : checks_) {
    const std::optional<SignatureFault>& fault = check.fault();
    if (!fault.has_value()) continue;
    const bool passes_by = fault->state == State::kTempError;
    // One that is wrong for good counts more than one that is not known.
    if (result.state == ArcResult::State::kTempError && passes_by) continue;
    result.state = passes_by ? ArcResult::State::kTempError : ArcResult::State::kFail;
    result.detail = fmt::format("{} of {} (i={}): {}", &check == &checks_.front() ? "the signature" : "the seal",
                                check.field().domain, check.field().instance, fault->detail);
    if (!passes_by) break;
  }
  if (result.state == ArcResult::State::kPass) result.sets = sets_;
  return result;
}

// Each seal covers the sets before it, and its own (RFC 8617 §5.1.1), so one digest grows along the chain. Returns the
// fault.
std::string ArcChain::ReadSet(std::uint32_t instance, const ArcFields& fields, SignedMail* mail) {
  const std::vector<mail::HeaderField>& header = mail->header.fields();
  const mail::HeaderField& own = header[fields.seal];
  SignatureField seal;
  if (const auto fault = seal.Read(SignatureKind::kArcSeal, own.body)) {
    return fmt::format("the seal i={}: {}", instance, fault->detail);
  }
  if (seal.chain != (instance == 1 ? "none" : "pass")) {
    return seal.chain == "fail" ? fmt::format("{} found the chain broken", seal.domain)
                                : fmt::format("the seal i={} has a wrong cv=", instance);
  }
  std::string canonical;
  AppendField(Canonical::kRelaxed, header[fields.results].raw, &canonical);
  AppendField(Canonical::kRelaxed, header[fields.message].raw, &canonical);
  mail->digest.Update(canonical);
  const Sha256Value digest = mail->digest.PeekWith(OwnFieldText(own.raw, seal.whole_signature, Canonical::kRelaxed));
  canonical.clear();
  AppendField(Canonical::kRelaxed, own.raw, &canonical);
  mail->digest.Update(canonical);
  sets_.push_back({.domain = seal.domain, .results = ResultsText(header[fields.results].body)});
  checks_.push_back(SignatureCheck::OfSeal(std::move(seal), digest));
  return {};
}

}  // namespace filter::sender
