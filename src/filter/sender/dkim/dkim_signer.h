// DkimSigner: signs the mail of a domain (RFC 6376 §5, RFC 8463).
//
//   SignedBody body;
//   body.Add(piece);  // As often as there are pieces.
//   mail = signer.Sign(header, body.Finish(), now) + mail;
//
// What is signed has to be what goes out: the last change of header and body comes before.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/result.h"
#include "filter/sender/dkim/signature_body.h"
#include "filter/sender/keys/key_signing.h"

namespace filter::sender {

// Immutable. Thread: any, also several at once; Sign() takes as long as SigningKey::Sign().
class DkimSigner {
 public:
  // `domain` is the one that answers for the mail (d=): that of From, or one above it, or DMARC does not count the
  // signature. Errors: kInvalid (domain or selector is no name).
  static base::Result<DkimSigner> Make(SigningKey key, std::string_view domain, std::string_view selector);

  // The field "DKIM-Signature: ...", folded, with its line end: to be put before the first field. `header` is that of
  // the mail, with or without its empty line. `body` serves for several keys.
  std::string Sign(std::string_view header, const BodyDigest& body, base::WallTime now) const;

  const SigningKey& key() const { return key_; }
  const std::string& domain() const { return domain_; }
  const std::string& selector() const { return selector_; }

 private:
  DkimSigner(SigningKey key, std::string domain, std::string selector);

  SigningKey key_;
  std::string domain_;
  std::string selector_;
};

}  // namespace filter::sender
