// SignedBody: the digest of a body that goes out, as our own signatures have it.
#pragma once

#include <string>
#include <string_view>

#include "filter/sender/dkim/signature_canonical.h"
#include "filter/sender/dkim/signature_digest.h"

namespace filter::sender {

// Of a whole body in relaxed form (RFC 6376 §3.4.4).
struct BodyDigest {
  Sha256Value value{};
};

// Thread: one at a time. Reusable: Finish() begins anew. Memory: a buffer of a few KiB.
class SignedBody {
 public:
  // The next bytes, however they are cut; the body begins after the empty line behind the header.
  void Add(std::string_view piece);
  BodyDigest Finish();

 private:
  RelaxedBody canonical_;
  std::string buffer_;
  Sha256 digest_;
};

}  // namespace filter::sender
