#include "filter/sender/dkim/dkim_verifier.h"

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "async/turn.h"
#include "filter/sender/arc/arc_chain.h"
#include "filter/sender/dkim/signature_check.h"
#include "filter/sender/keys/key_lookup.h"

namespace filter::sender {
namespace {

constexpr std::string_view kDkimSignature = "DKIM-Signature";
constexpr std::size_t kChecksInARow = 8;  // Few mails have more signatures, and these take less than a turn.

DkimResult ResultOf(const SignatureCheck& check) {
  const SignatureField& field = check.field();
  DkimResult result{.state = DkimResult::State::kPass,
                    .domain = field.domain,
                    .selector = field.selector,
                    .identity = field.identity,
                    .detail = {}};
  if (check.fault().has_value()) {
    result.state = check.fault()->state;
    result.detail = check.fault()->detail;
  }
  return result;
}

}  // namespace

struct DkimVerifier::Mail {
  KeyCache* keys;
  DkimLimits limits;
  SignedMail mail;
  std::vector<SignatureCheck> checks;
  ArcChain chain;
  bool is_signed = false;
  std::vector<std::string> key_names;  // Each once: signatures and seals of one handler have the same key.
  std::vector<std::optional<KeyAnswer>> key_answers;  // In their order.

  // Those that the body has not settled.
  std::vector<SignatureCheck*> OpenChecks(base::WallTime now);
  MailSignatures Results() const;
};

DkimVerifier::DkimVerifier(KeyCache* keys, DkimLimits limits) : mail_(std::make_unique<Mail>()) {
  mail_->keys = keys;
  mail_->limits = limits;
}
DkimVerifier::~DkimVerifier() = default;
DkimVerifier::DkimVerifier(DkimVerifier&&) noexcept = default;
DkimVerifier& DkimVerifier::operator=(DkimVerifier&&) noexcept = default;

void DkimVerifier::Header(std::string_view header) {
  Mail& mail = *mail_;
  mail.checks.clear();
  mail.chain = {};
  mail.is_signed = false;
  mail.key_names.clear();
  mail.mail.bodies.Begin();
  if (header.size() > mail.limits.header_bytes_max) return;
  mail.mail.header.Read(header);
  for (const std::size_t index : mail.mail.header.Find(kDkimSignature)) {
    if (mail.checks.size() == mail.limits.signatures_max) break;
    mail.checks.push_back(SignatureCheck::OfMessage(SignatureKind::kDkim, index, &mail.mail));
  }
  mail.chain = ArcChain::Of(&mail.mail);
  mail.is_signed = !mail.checks.empty() || mail.mail.header.Count(kArcSeal) > 0;
  mail.mail.header.Read({});  // It borrowed what may go now.
}

bool DkimVerifier::is_signed() const {
  return mail_->is_signed;
}

void DkimVerifier::Body(std::string_view piece) {
  mail_->mail.bodies.Add(piece);
}

async::Task<MailSignatures> DkimVerifier::Finish(net::Resolver* resolver, base::WallTime now) {
  Mail& mail = *mail_;
  mail.mail.bodies.Finish();
  const std::vector<SignatureCheck*> open = mail.OpenChecks(now);
  if (open.empty()) co_return mail.Results();
  std::vector<std::string>& names = mail.key_names;
  std::vector<std::size_t> name_of;
  for (const SignatureCheck* const check : open) {
    std::string name = KeyRecordName(check->field().selector, check->field().domain);
    const auto known = std::ranges::find(names, name);
    name_of.push_back(static_cast<std::size_t>(known - names.begin()));
    if (known == names.end()) names.push_back(std::move(name));
  }
  co_await LookUpKeys(resolver, &names, mail.limits.time_max, &mail.key_answers);
  async::Turn turn;
  for (std::size_t i = 0; i < open.size(); ++i) {
    open[i]->JudgeKey(*mail.key_answers[name_of[i]], mail.keys);
    if (i % kChecksInARow == kChecksInARow - 1 && turn.IsOver()) co_await turn.Pass();
  }
  co_return mail.Results();
}

MailSignatures DkimVerifier::ResultsSoFar() const {
  const Mail& mail = *mail_;
  const KeyAnswer missing{.records = {},
                          .fault = SignatureFault{DkimResult::State::kTempError, "the key has not come"}};
  const auto judge = [&](SignatureCheck* check) {
    const auto name = std::ranges::find(mail.key_names, KeyRecordName(check->field().selector, check->field().domain));
    const auto index = static_cast<std::size_t>(name - mail.key_names.begin());
    check->JudgeKey(name == mail.key_names.end() ? missing : mail.key_answers[index].value_or(missing), mail.keys);
  };
  // Finish() may still be running, so this works on copies.
  MailSignatures signatures;
  for (SignatureCheck check : mail.checks) {
    if (!check.fault().has_value()) judge(&check);
    signatures.dkim.push_back(ResultOf(check));
  }
  ArcChain chain = mail.chain;
  std::ranges::for_each(chain.OpenChecks(), judge);
  signatures.arc = chain.Result();
  return signatures;
}

std::vector<SignatureCheck*> DkimVerifier::Mail::OpenChecks(base::WallTime now) {
  std::vector<SignatureCheck*> open;
  for (SignatureCheck& check : checks) {
    check.JudgeBody(mail.bodies, now);
    if (!check.fault().has_value()) open.push_back(&check);
  }
  chain.JudgeBody(mail.bodies, now);
  std::ranges::copy(chain.OpenChecks(), std::back_inserter(open));
  return open;
}

MailSignatures DkimVerifier::Mail::Results() const {
  MailSignatures signatures;
  for (const SignatureCheck& check : checks) signatures.dkim.push_back(ResultOf(check));
  signatures.arc = chain.Result();
  return signatures;
}

}  // namespace filter::sender
