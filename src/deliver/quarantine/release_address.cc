#include "deliver/quarantine/release_address.h"

#include <array>
#include <charconv>

#include <fmt/format.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "base/check.h"
#include "mail/ascii.h"

namespace deliver::held {
namespace {

constexpr std::string_view kPrefix = "held-";
constexpr std::size_t kProofDigits = 26;
constexpr std::string_view kBase32 = "abcdefghijklmnopqrstuvwxyz234567";

// What stands before the proof.
std::string PlaceOf(const ReleaseName& name) {
  return fmt::format("{}{}-{}", kPrefix, name.mail.ToString(), name.recipient);
}

}  // namespace

std::string ReleaseName::ToString() const {
  return fmt::format("{}-{}", PlaceOf(*this), proof);
}

std::optional<ReleaseName> ReleaseName::Parse(std::string_view local) {
  if (!mail::StartsWithIgnoreCase(local, kPrefix)) return std::nullopt;
  const std::string text = mail::LowerAscii(local);
  const std::size_t before_proof = text.rfind('-');
  const std::size_t before_recipient = text.rfind('-', before_proof - 1);
  if (before_proof < kPrefix.size() || before_recipient < kPrefix.size()) return std::nullopt;
  const std::string_view place = std::string_view(text).substr(0, before_recipient);
  const auto mail = queue::QueueId::Parse(place.substr(kPrefix.size()));
  if (!mail) return std::nullopt;
  ReleaseName name{.mail = *mail, .recipient = 0, .proof = text.substr(before_proof + 1)};
  std::from_chars(text.data() + before_recipient + 1, text.data() + before_proof, name.recipient);
  const bool is_ours = name.proof.size() == kProofDigits &&
                       name.proof.find_first_not_of(kBase32) == std::string::npos && name.ToString() == text;
  return is_ours ? std::optional(std::move(name)) : std::nullopt;
}

std::string ProofOf(std::string_view key, const ReleaseName& name, std::string_view mail_id, std::string_view account) {
  // None of them has a line end.
  const std::string text = fmt::format("{}\n{}\n{}", PlaceOf(name), mail_id, account);
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  CHECK(::HMAC(::EVP_sha256(), key.data(), static_cast<int>(key.size()),
               reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data(), &size) != nullptr);
  CHECK(size >= kProofDigits);
  std::string proof;
  for (std::size_t i = 0; i < kProofDigits; ++i) proof.push_back(kBase32[digest[i] % kBase32.size()]);
  return proof;
}

bool IsSameProof(std::string_view a, std::string_view b) {
  return a.size() == b.size() && ::CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace deliver::held
