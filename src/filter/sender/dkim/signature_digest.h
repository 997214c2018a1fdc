// Sha256: the digest of header and body that signatures of mail are made of (RFC 6376 §3.3).
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <string_view>

using EVP_MD = struct evp_md_st;  // As <openssl/types.h> has it.

namespace filter::sender {

using Sha256Value = std::array<char, 32>;

// Thread: one at a time. Reusable without an allocation: Finish() begins anew.
class Sha256 {
 public:
  Sha256();
  ~Sha256();
  Sha256(Sha256&&) noexcept;
  Sha256& operator=(Sha256&&) noexcept;

  void Update(std::string_view bytes);
  // Of all bytes since the last Finish().
  Sha256Value Finish();
  // Of all bytes so far and `rest` behind them; only the former stay counted.
  Sha256Value PeekWith(std::string_view rest);
  // Forgets what was added.
  void Begin();

 private:
  struct Context;
  std::unique_ptr<Context> context_;
};

// The algorithm, for calls of OpenSSL that ask for it. To find it by its name takes OpenSSL 3 longer than to digest a
// short text, so it is found once.
const EVP_MD* Sha256Algorithm();

}  // namespace filter::sender
