// ArcSealer: says what this node found in a mail that it sends on, so that the next one can believe it although the
// mail comes from elsewhere (RFC 8617 §5.1).
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "filter/sender/arc/arc_result.h"
#include "filter/sender/dkim/dkim_signer.h"

namespace filter::sender {

// Immutable. Thread: any, also several at once; Seal() signs twice, so it takes twice as long as SigningKey::Sign().
class ArcSealer {
 public:
  // By the key, domain and selector of a signer. Errors: kInvalid (no RSA key: one seal that a verifier does not know
  // breaks the chain for it, and few know Ed25519).
  static base::Result<ArcSealer> Make(DkimSigner signer);

  struct Findings {
    std::string_view results;  // As in Authentication-Results: "mx.example.org; spf=pass smtp.mailfrom=...; dkim=...".
    ArcResult::State chain = ArcResult::State::kNone;  // Of the mail as it came.
  };
  // The three fields, folded, with their line ends: to be put before the first field. `header` and `body` are what goes
  // out, after the last change, DKIM-Signature included. Empty when nothing may be added: an earlier handler has
  // declared the chain broken, it has 50 sets, or the keys for it could not be fetched.
  std::string Seal(std::string_view header, const BodyDigest& body, const Findings& findings, base::WallTime now) const;

 private:
  explicit ArcSealer(DkimSigner signer);

  DkimSigner signer_;
};

}  // namespace filter::sender
