#include "filter/steps/sender_steps.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>

#include "filter/client_address.h"
#include "filter/sender/dmarc/dmarc.h"
#include "filter/sender/dns_name.h"
#include "filter/sender/spf/spf.h"
#include "filter/signals/signals.h"
#include "mail/address/registrable_domain.h"

namespace filter {
namespace {

using sender::Dmarc;
using sender::Spf;

// What speaks against mail of our domains as long as it is not known better.
constexpr std::string_view kOwnDomain = "own_domain";
// The same, and what speaks against forwarded mail: nothing, when somebody vouches for the author.
constexpr std::array<std::string_view, 3> kOverruled = {"spf_fail", "spf_softfail", kOwnDomain};

double WeightOf(std::string_view reason, const Findings& known) {
  const auto found = std::ranges::find(known.reasons, reason, &mail::Reason::name);
  return found == known.reasons.end() ? 0 : found->weight;
}

double WeightOf(Dmarc::Policy policy) {
  switch (policy) {
    case Dmarc::Policy::kNone:
      return 0.5;
    case Dmarc::Policy::kQuarantine:
      return 4;
    case Dmarc::Policy::kReject:
      return 5;
  }
  return 0;
}

// A result that is missing leaves open whether its own domain vouches for the author, and no more: else slow name
// servers of any domain would hide a forgery.
sender::DmarcQuestion QuestionOf(const Mail& mail) {
  const Findings& known = mail.known;
  sender::DmarcQuestion question{.authors = sender::FindAuthors(mail.header()),
                                 .spf = known.spf ? *known.spf : sender::UnknownSpf(mail.sender, mail.helo)};
  // What is found of some must be there in time, though the name servers of another one hang.
  if (question.authors.domains.size() > 1) question.deadline = mail.dmarc_wait * 3 / 4;
  if (known.signatures) {
    question.dkim = known.signatures->dkim;
  } else if (mail.signatures != nullptr) {
    question.dkim = mail.signatures->ResultsSoFar().dkim;
  }
  return question;
}

// The From domain that the public DNS ought to have. Empty: none, or another reason has already counted against it.
std::string DomainThatMustExist(const Mail& mail, const Dmarc& dmarc) {
  if (dmarc.state != Dmarc::State::kNone || signals::IsNameInPrivateNetwork(dmarc.domain)) return {};
  if (WeightOf("from_no_domain", mail.known) > 0 || WeightOf(kOwnDomain, mail.known) > 0) return {};
  // Firms send from host names that are not in the public DNS, so only the registrable domain has to exist.
  return IsUnauthenticated(mail, dmarc) ? mail::RegistrableDomain(dmarc.domain) : "";
}

// Says what takes their weight back.
void AddPass(const Dmarc& dmarc, const Findings& known, Findings* findings) {
  double overruled = 0;
  for (const std::string_view reason : kOverruled) overruled += WeightOf(reason, known);
  if (overruled > 0) findings->Add("dmarc_pass", -overruled, "it does come from " + dmarc.domain);
}

// A signature that fails says no more than none: lists change what they pass on.
void AddSignatures(sender::MailSignatures signatures, Findings* findings) {
  // A chain is worth what its sealers are, and anybody can seal. So it has no points; the classifier learns what it
  // says.
  if (signatures.arc.state == sender::ArcResult::State::kPass) {
    findings->Add("arc_pass", 0, "relayed by " + signatures.arc.sets.back().domain);
  }
  findings->signatures = std::move(signatures);
}

}  // namespace

// Of a client in our own network the sender's domain knows nothing.
bool SpfStep::MayWait(const Mail& mail) const {
  return IsPublicAddress(mail.client_ip);
}

async::Task<void> SpfStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  if (!MayWait(*mail)) co_return;
  Spf spf = co_await sender::CheckSpf(resolver, {.client_ip = mail->client_ip,
                                                 .helo = mail->helo,
                                                 .sender = mail->sender,
                                                 .receiver = hostname_,
                                                 .now = mail->received});
  const auto what = [&] { return fmt::format("{} does not allow {}", spf.domain, mail->client_ip); };
  if (spf.state == Spf::State::kFail) findings->Add("spf_fail", 3, what());
  if (spf.state == Spf::State::kSoftFail) findings->Add("spf_softfail", 1, what());
  if (spf.state == Spf::State::kPermError) findings->Add("spf_broken", 0.5, spf.detail);
  findings->spf = std::move(spf);
}

void SpfStep::OnTimeout(const Mail& mail, Findings* findings) const {
  findings->spf = sender::UnknownSpf(mail.sender, mail.helo);
}

bool DkimStep::MayWait(const Mail& mail) const {
  return mail.signatures != nullptr && mail.signatures->is_signed();
}

async::Task<void> DkimStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  if (mail->signatures == nullptr) co_return;
  AddSignatures(co_await mail->signatures->Finish(resolver, mail->received), findings);
}

void DkimStep::OnTimeout(const Mail& mail, Findings* findings) const {
  if (mail.signatures != nullptr) AddSignatures(mail.signatures->ResultsSoFar(), findings);
}

bool DmarcStep::MayWait(const Mail& mail) const {
  return IsPublicAddress(mail.client_ip);
}

async::Task<void> DmarcStep::Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const {
  if (!MayWait(*mail)) co_return;
  const Findings& known = mail->known;
  Dmarc dmarc = co_await sender::CheckDmarc(resolver, QuestionOf(*mail));
  if (dmarc.state == Dmarc::State::kPass) AddPass(dmarc, known, findings);
  if (dmarc.state == Dmarc::State::kFail) {
    // Both together would make mail suspect that our users have sent to lists.
    findings->Add("dmarc_fail", WeightOf(dmarc.policy) - WeightOf(kOwnDomain, known),
                  fmt::format("neither SPF nor DKIM authenticates {}, whose policy is \"{}\"", dmarc.domain,
                              ToString(dmarc.policy)));
  }
  // The one that is forged may be among those that nobody has checked.
  if (dmarc.state == Dmarc::State::kPermError) findings->Add("too_many_authors", 6, dmarc.detail);
  const std::string domain = DomainThatMustExist(*mail, dmarc);
  findings->dmarc = std::move(dmarc);
  if (domain.empty()) co_return;
  const auto answer = co_await resolver->LookUp(domain, net::DnsType::kMx);
  if (answer.has_value() && answer->kind == net::DnsAnswer::Kind::kNoName) {
    findings->Add("from_domain_missing", 2, domain + " does not exist");
  }
}

void DmarcStep::OnTimeout(const Mail& mail, Findings* findings) const {
  const sender::Authors authors = sender::FindAuthors(mail.header());
  if (findings->dmarc || authors.domains.empty()) return;
  findings->dmarc = Dmarc{.state = Dmarc::State::kTempError, .domain = authors.domains.front()};
}

bool IsUnauthenticated(const Mail& mail, const Dmarc& dmarc) {
  if (dmarc.state != Dmarc::State::kNone) return dmarc.state == Dmarc::State::kFail;
  // Without a record there is no tree walk to tell the organisation, so the list of public suffixes does.
  const std::string owner = mail::RegistrableDomain(dmarc.domain);
  const auto may_vouch = [&owner]<class Check>(const Check& check) {
    return (check.state == Check::State::kPass || check.state == Check::State::kTempError) &&
           mail::RegistrableDomain(sender::CanonicalName(check.domain)) == owner;
  };
  const sender::DmarcQuestion question = QuestionOf(mail);
  return owner.empty() || (!may_vouch(question.spf) && std::ranges::none_of(question.dkim, may_vouch));
}

}  // namespace filter
