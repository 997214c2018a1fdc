// SignatureCheck: one signature of a mail on its way to a result: read with the header, compared with the body,
// verified with the key.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "filter/sender/dkim/signature_bodies.h"
#include "filter/sender/dkim/signature_field.h"
#include "filter/sender/dkim/signature_header.h"
#include "filter/sender/keys/key_cache.h"
#include "filter/sender/keys/key_lookup.h"

namespace filter::sender {

// What is fed with the mail and serves all its signatures.
struct SignedMail {
  SignedHeader header;
  SignedBodies bodies;
  Sha256 digest;  // For whoever needs one now.
};

// A value; keeps no view of the mail. Thread: one shard.
class SignatureCheck {
 public:
  // Of the field `index` of the header, a DKIM-Signature or an ARC-Message-Signature: digests what it signs of the
  // header, and asks for the digest of the body.
  static SignatureCheck OfMessage(SignatureKind kind, std::size_t index, SignedMail* mail);
  // Of an ARC-Seal, which the caller has read and digested.
  static SignatureCheck OfSeal(SignatureField field, const Sha256Value& digest);

  // After the body: finds what can be found without a key.
  void JudgeBody(const SignedBodies& bodies, base::WallTime now);
  // The last step, when nothing has been found before.
  void JudgeKey(const KeyAnswer& answer, KeyCache* keys);

  // Without views.
  const SignatureField& field() const { return field_; }
  // Why it does not pass; nothing after the last step: it does.
  const std::optional<SignatureFault>& fault() const { return fault_; }

 private:
  void SetFault(DkimResult::State state, std::string detail);
  std::optional<SignatureFault> Verify(std::string_view record, KeyCache* keys) const;

  SignatureField field_;
  std::optional<SignatureFault> fault_;
  Sha256Value digest_{};
  std::size_t body_ = 0;                   // Its number in SignedBodies.
  std::uint64_t unsigned_body_bytes_ = 0;  // Behind what l= covers.
};

}  // namespace filter::sender
