// SigningKey: the private key by which a domain signs its mail, as a file and as the DNS record that goes with it.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/sender/dkim/signature_digest.h"
#include "filter/sender/keys/key_type.h"

namespace filter::sender {

// A value; copies share the key, which never changes.
//
// Thread: any, also several at once. Sign() takes about a millisecond with RSA, so a shard leaves it to a worker.
class SigningKey {
 public:
  // A new one. RSA: of 2,048 bits, which takes some 100 ms to find.
  static SigningKey Make(KeyType type);
  // A private key as OpenSSL, opendkim-genkey and others write it, not encrypted. Errors: kInvalid, with a sentence for
  // the operator. RSA keys under 1,024 bits are refused, as every verifier does (RFC 8301 §3.2).
  static base::Result<SigningKey> FromPem(std::string_view pem);
  // The same in DER: PKCS #8 or PKCS #1.
  static base::Result<SigningKey> FromDer(std::string_view der);

  // PKCS #8. Whoever reads it can sign in the name of the domain: the file belongs to the node alone (mode 0600).
  std::string ToPem() const;
  KeyType type() const { return type_; }
  // "v=DKIM1; k=rsa; p=...": the text of the TXT record at SELECTOR._domainkey.DOMAIN.
  std::string RecordText() const;

  // Of a digest: RSASSA-PKCS1-v1_5 (RFC 8017 §8.2), or Ed25519 over the digest's bytes (RFC 8463 §3).
  std::string Sign(const Sha256Value& digest) const;

 private:
  struct Key;
  SigningKey(KeyType type, std::shared_ptr<const Key> key);
  // Refuses a key that no verifier would accept.
  static base::Result<SigningKey> IfUsable(std::shared_ptr<const Key> key);

  KeyType type_;
  std::shared_ptr<const Key> key_;
};

// A text as the strings of a TXT record, which hold 255 bytes each (RFC 1035 §3.3) ...
std::vector<std::string_view> TxtStrings(std::string_view text);
// ... and as a zone file has them: "\"v=DKIM1; ...\" \"...\"".
std::string ZoneText(std::string_view text);

}  // namespace filter::sender
