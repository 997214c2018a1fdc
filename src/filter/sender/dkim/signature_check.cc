#include "filter/sender/dkim/signature_check.h"

#include <utility>

#include <fmt/format.h>

#include "mail/ascii.h"

namespace filter::sender {
namespace {

using State = DkimResult::State;

// RFC 8301 §3.2.
constexpr int kRsaBitsMin = 1024;

bool IsExpired(const SignatureField& field, base::WallTime now) {
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
  return field.expires.has_value() && seconds > 0 && *field.expires < static_cast<std::uint64_t>(seconds);
}

}  // namespace

SignatureCheck SignatureCheck::OfMessage(SignatureKind kind, std::size_t index, SignedMail* mail) {
  SignatureCheck check;
  SignatureField& field = check.field_;
  const mail::HeaderField& own = mail->header.fields()[index];
  check.fault_ = field.Read(kind, own.body);
  if (!check.fault_.has_value()) {
    mail->digest.Begin();
    mail->header.Digest(field.names, field.header_form, index, &mail->digest);
    mail->digest.Update(OwnFieldText(own.raw, field.whole_signature, field.header_form));
    check.digest_ = mail->digest.Finish();
    check.body_ = mail->bodies.Want(field.body_form, field.body_bytes);
  }
  field.ForgetViews();
  return check;
}

SignatureCheck SignatureCheck::OfSeal(SignatureField field, const Sha256Value& digest) {
  SignatureCheck check;
  check.field_ = std::move(field);
  check.field_.ForgetViews();
  check.digest_ = digest;
  return check;
}

void SignatureCheck::JudgeBody(const SignedBodies& bodies, base::WallTime now) {
  if (fault_.has_value()) return;
  if (IsExpired(field_, now)) return SetFault(State::kPolicy, "the signature has expired");
  const std::uint64_t body_bytes = bodies.bytes(field_.body_form);
  const std::uint64_t signed_bytes = field_.body_bytes.value_or(body_bytes);
  if (signed_bytes > body_bytes) return SetFault(State::kFail, "the body is shorter than when it was signed");
  unsigned_body_bytes_ = body_bytes - signed_bytes;
  if (bodies.value(body_) != field_.body_digest) SetFault(State::kFail, "the body was changed after it was signed");
}

void SignatureCheck::JudgeKey(const KeyAnswer& answer, KeyCache* keys) {
  fault_ = answer.fault;
  for (const std::string& record : answer.records) {
    std::optional<SignatureFault> fault = Verify(record, keys);
    if (!fault.has_value()) {
      fault_.reset();
      break;
    }
    // Other texts at the name, which are no keys, hide nothing.
    if (!fault_.has_value() || fault_->state == State::kPermError) fault_ = std::move(fault);
  }
  // RFC 6376 §8.2: whoever adds to such a mail says what he likes in the name of the signer.
  if (!fault_.has_value() && unsigned_body_bytes_ > 0) {
    SetFault(State::kPolicy, fmt::format("the last {} bytes of the body are not signed", unsigned_body_bytes_));
  }
}

void SignatureCheck::SetFault(State state, std::string detail) {
  fault_ = {state, std::move(detail)};
}

std::optional<SignatureFault> SignatureCheck::Verify(std::string_view record, KeyCache* keys) const {
  const auto found = keys->Find(record);
  if (!found.has_value()) return SignatureFault{State::kPermError, found.error().message()};
  KeyCache::Key& key = **found;
  if (key.record.type != field_.key_type) {
    return SignatureFault{State::kPermError, "the key is of another kind than the signature"};
  }
  if (key.record.is_strict && !field_.identity.empty() &&
      !mail::EqualsIgnoreCase(field_.identity.substr(field_.identity.rfind('@') + 1), field_.domain)) {
    return SignatureFault{State::kPermError, "the key is not for i= in a subdomain"};
  }
  if (field_.key_type == KeyType::kRsa && key.key.bits() < kRsaBitsMin) {
    return SignatureFault{State::kPolicy, fmt::format("the key has {} bits and needs {}", key.key.bits(), kRsaBitsMin)};
  }
  if (key.key.Verify(digest_, field_.signature)) return std::nullopt;
  // RFC 6376 §3.6.1: as if the mail were not signed.
  if (key.record.is_testing) return SignatureFault{State::kNeutral, "the signature is wrong, and its key is for tests"};
  return SignatureFault{State::kFail, "the signature is wrong: the header was changed, or the key"};
}

}  // namespace filter::sender
