// ArcChain: the sets of fields by which handlers say what they found in a mail, on their way to a result (RFC 8617
// §5.2).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "filter/sender/arc/arc_result.h"
#include "filter/sender/dkim/signature_check.h"

namespace filter::sender {

inline constexpr std::string_view kArcSeal = "ARC-Seal";
inline constexpr std::string_view kArcMessageSignature = "ARC-Message-Signature";
inline constexpr std::string_view kArcAuthenticationResults = "ARC-Authentication-Results";

// The fields of a handler's set, as places in the header.
struct ArcFields {
  std::size_t results = 0;
  std::size_t message = 0;
  std::size_t seal = 0;
};

// The sets of a header, the first handler's first.
struct ArcFieldSets {
  std::vector<ArcFields> sets;
  std::string fault;            // Why they are no chain; empty: they are one, or there are none.
  std::uint32_t instances = 0;  // The highest instance that any of the fields has.
};
ArcFieldSets FindArcFields(const SignedHeader& header);

// A value; keeps no view of the mail. Thread: one shard.
class ArcChain {
 public:
  // Reads and digests the sets of the header, and asks for the digest of the body.
  static ArcChain Of(SignedMail* mail);

  void JudgeBody(const SignedBodies& bodies, base::WallTime now);
  // Those that need a key: the newest signature of the mail, and each seal, the newest first. None when the result does
  // not depend on them.
  std::vector<SignatureCheck*> OpenChecks();
  // When each of them has its key.
  ArcResult Result() const;

 private:
  std::string ReadSet(std::uint32_t instance, const ArcFields& fields, SignedMail* mail);

  std::vector<ArcSet> sets_;
  std::vector<SignatureCheck> checks_;  // The signature of the mail, then the seals from the first on.
  std::string fault_;
};

}  // namespace filter::sender
