// DkimVerifier: checks all signatures of a mail in one pass over it: DKIM (RFC 6376, RFC 8463) and ARC (RFC 8617).
//
//   DkimVerifier verifier(&keys);
//   verifier.Header(header);
//   verifier.Body(piece);  // As often as there are pieces, while they come.
//   const MailSignatures signatures = co_await verifier.Finish(&resolver, clock->WallNow());
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "filter/sender/arc/arc_result.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/keys/key_cache.h"
#include "net/resolver.h"

namespace filter::sender {

struct MailSignatures {
  std::vector<DkimResult> dkim;  // From the top of the header; empty: the mail is not signed.
  ArcResult arc;
};

struct DkimLimits {
  std::size_t signatures_max = 10;           // DKIM signatures that are checked, from the top; others don't count.
  std::size_t header_bytes_max = 256 << 10;  // Of a longer header, no signature is checked.
  std::chrono::milliseconds time_max{
      10'000};  // For all keys together; after it none is asked for, which is kTempError.
};

// Thread: one shard, that of `keys`. Nothing of the mail is kept but digests, so the views may go after each call.
// A mail without signatures costs a look at its header. One object serves for one mail after the other.
class DkimVerifier {
 public:
  // `keys` is borrowed: one for each shard, shared by its sessions.
  explicit DkimVerifier(KeyCache* keys, DkimLimits limits = {});
  ~DkimVerifier();
  DkimVerifier(DkimVerifier&&) noexcept;
  DkimVerifier& operator=(DkimVerifier&&) noexcept;

  // Begins a mail, with its whole header: as it came over the wire, with or without the empty line.
  void Header(std::string_view header);
  // Whether it has any signature, of DKIM or ARC.
  bool is_signed() const;
  // The next bytes of the body, however they are cut. The body begins after the empty line.
  void Body(std::string_view piece);
  // Once a mail, at its end. Errors are results; none throws but cancellation, which is safe at any moment.
  async::Task<MailSignatures> Finish(net::Resolver* resolver, base::WallTime now);
  // For who cannot wait for Finish(), or does not call it: a signature whose key has not come is kTempError.
  MailSignatures ResultsSoFar() const;

 private:
  struct Mail;
  std::unique_ptr<Mail> mail_;
};

}  // namespace filter::sender
