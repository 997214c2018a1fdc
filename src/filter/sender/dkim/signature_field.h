// SignatureField: what a DKIM-Signature, an ARC-Message-Signature or an ARC-Seal says (RFC 6376 §3.5, RFC 8617 §4.1).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dkim/signature_canonical.h"
#include "filter/sender/dkim/signature_digest.h"
#include "filter/sender/keys/key_type.h"

namespace filter::sender {

enum class SignatureKind : std::uint8_t {
  kDkim,
  kArcMessage,  // As kDkim, with an instance instead of a version and an identity.
  kArcSeal,     // Signs ARC's own fields alone: it has neither h= nor bh=.
};

// Why a signature does not pass.
struct SignatureFault {
  DkimResult::State state = DkimResult::State::kNeutral;
  std::string detail;
};

struct SignatureField {
  KeyType key_type = KeyType::kRsa;  // a=
  std::string domain;                // d=, in lower case.
  std::string selector;              // s=
  std::string signature;             // b=, decoded.
  std::uint32_t instance = 0;        // i= of ARC's.

  // Not of a kArcSeal:
  std::string identity;  // i= of a kDkim, or "@" and the domain.
  Canonical header_form = Canonical::kSimple;
  Canonical body_form = Canonical::kSimple;
  Sha256Value body_digest{};                // bh=
  std::optional<std::uint64_t> body_bytes;  // l=: so many bytes of the canonical body are signed.
  std::optional<std::uint64_t> expires;     // x=, in seconds since 1970.

  // Views into what was read.
  std::vector<std::string_view> names;  // h=
  std::string_view chain;               // cv= of a kArcSeal.
  std::string_view whole_signature;     // All that stands behind "b=", which no digest covers.

  // Reads the body of such a field; borrows it for the views. On a fault, what had been read until then is filled in,
  // domain, selector and identity first.
  std::optional<SignatureFault> Read(SignatureKind kind, std::string_view body);
  // Before what was read goes.
  void ForgetViews();
};

// The instance of a field of an ARC set: 1 to 50 (RFC 8617 §4.2.1). 0: it has none.
std::uint32_t ParseInstance(std::string_view value);

}  // namespace filter::sender
