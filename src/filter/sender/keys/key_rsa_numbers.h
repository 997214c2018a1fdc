// RsaNumbers: the two numbers of an RSA public key, read from its DER form (ITU-T X.690 §10). A pure function of a
// stranger's bytes.
//
// OpenSSL 3 reads the same in 20 times the time that it takes to verify a signature, since it tries all that it knows.
#pragma once

#include <optional>
#include <string_view>

namespace filter::sender {

struct RsaNumbers {
  std::string_view modulus;  // The highest byte first, and not 0.
  std::string_view exponent;

  // A SubjectPublicKeyInfo (RFC 5280 §4.1), as the examples of RFC 6376 and all senders have it, or an RSAPublicKey
  // (RFC 8017 §A.1.1), as §3.6.1 of it says.
  static std::optional<RsaNumbers> Parse(std::string_view der);
};

// Of such a number.
int BitsOf(std::string_view number);

}  // namespace filter::sender
