#include "cluster/peer/join_token.h"

#include <array>
#include <span>

#include <openssl/evp.h>

#include "base/bytes.h"
#include "base/check.h"
#include "base/crc32c.h"
#include "base/hex.h"
#include "base/random.h"
#include "cluster/peer/authority.h"

namespace cluster::peer {

using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kSecretBytes = 16;
constexpr std::size_t kDigestBytes = 32;
constexpr std::size_t kSumBytes = 4;

}  // namespace

Result<JoinToken> JoinToken::Make(const std::string& authority) {
  JoinToken token{.secret = std::string(kSecretBytes, '\0'), .authority = {}};
  ASSIGN_OR_RETURN(token.authority, Fingerprint(authority));
  base::SecureRandom(std::as_writable_bytes(std::span(token.secret)));
  return token;
}

std::string JoinToken::Text() const {
  std::string bytes = secret + authority;
  base::Encoder(bytes).U32(base::Crc32c(base::AsBytes(bytes)));
  return base::ToHex(base::AsBytes(bytes));
}

Result<JoinToken> JoinToken::Parse(std::string_view text) {
  std::string bytes(kSecretBytes + kDigestBytes + kSumBytes, '\0');
  const std::string_view content = std::string_view(bytes).substr(0, kSecretBytes + kDigestBytes);
  if (!base::FromHex(text, std::as_writable_bytes(std::span(bytes))) ||
      base::LoadLe<std::uint32_t>(bytes.data() + content.size()) != base::Crc32c(base::AsBytes(content))) {
    return Error(Errc::kInvalid, "this token is incomplete; a token has 104 hexadecimal digits");
  }
  return JoinToken{.secret = std::string(content.substr(0, kSecretBytes)),
                   .authority = std::string(content.substr(kSecretBytes))};
}

std::string JoinToken::Digest() const {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned int size = 0;
  CHECK(EVP_Digest(secret.data(), secret.size(), digest.data(), &size, EVP_sha256(), nullptr) == 1);
  return {reinterpret_cast<const char*>(digest.data()), size};
}

}  // namespace cluster::peer
