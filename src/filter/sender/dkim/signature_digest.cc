#include "filter/sender/dkim/signature_digest.h"

#include <algorithm>
#include <utility>

#include <openssl/evp.h>

#include "base/check.h"

namespace filter::sender {
namespace {

// A call of OpenSSL costs about as much as to digest 50 bytes; smaller pieces are gathered here first.
constexpr std::size_t kGatheredBytesMax = 1024;

}  // namespace

struct Sha256::Context {
  EVP_MD_CTX* evp = EVP_MD_CTX_new();
  EVP_MD_CTX* copy = nullptr;  // Of PeekWith(), made when it is first needed.
  std::array<char, kGatheredBytesMax> gathered;
  std::size_t gathered_bytes = 0;
  bool has_begun = false;

  Context() = default;
  ~Context() {
    EVP_MD_CTX_free(evp);
    EVP_MD_CTX_free(copy);
  }
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  // Begins OpenSSL's digest only now: that takes as long as to digest a header, and most objects serve once.
  void Take(std::string_view bytes) {
    if (!std::exchange(has_begun, true))
      CHECK(evp != nullptr && EVP_DigestInit_ex2(evp, Sha256Algorithm(), nullptr) == 1);
    if (!bytes.empty()) CHECK(EVP_DigestUpdate(evp, bytes.data(), bytes.size()) == 1);
  }
  void Flush() {
    Take({gathered.data(), gathered_bytes});
    gathered_bytes = 0;
  }
};

Sha256::Sha256() : context_(std::make_unique_for_overwrite<Context>()) {}
Sha256::~Sha256() = default;
Sha256::Sha256(Sha256&&) noexcept = default;
Sha256& Sha256::operator=(Sha256&&) noexcept = default;

void Sha256::Update(std::string_view bytes) {
  Context& context = *context_;
  if (context.gathered_bytes + bytes.size() > kGatheredBytesMax) context.Flush();
  if (bytes.size() > kGatheredBytesMax) {
    context.Take(bytes);
    return;
  }
  std::ranges::copy(bytes, context.gathered.begin() + static_cast<std::ptrdiff_t>(context.gathered_bytes));
  context.gathered_bytes += bytes.size();
}

Sha256Value Sha256::Finish() {
  context_->Flush();
  Sha256Value value{};
  CHECK(EVP_DigestFinal_ex(context_->evp, reinterpret_cast<unsigned char*>(value.data()), nullptr) == 1);
  Begin();
  return value;
}

Sha256Value Sha256::PeekWith(std::string_view rest) {
  context_->Flush();
  if (context_->copy == nullptr) context_->copy = EVP_MD_CTX_new();
  CHECK(context_->copy != nullptr && EVP_MD_CTX_copy_ex(context_->copy, context_->evp) == 1);
  CHECK(EVP_DigestUpdate(context_->copy, rest.data(), rest.size()) == 1);
  Sha256Value value{};
  CHECK(EVP_DigestFinal_ex(context_->copy, reinterpret_cast<unsigned char*>(value.data()), nullptr) == 1);
  return value;
}

void Sha256::Begin() {
  context_->gathered_bytes = 0;
  context_->has_begun = false;
}

const EVP_MD* Sha256Algorithm() {
  static const EVP_MD* const algorithm = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  CHECK(algorithm != nullptr);
  return algorithm;
}

}  // namespace filter::sender
