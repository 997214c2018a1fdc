#include "mailboxes/emails/state.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <memory>
#include <span>

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/evp.h>

#include "base/bytes.h"
#include "base/check.h"
#include "base/hex.h"

namespace mailboxes {
namespace {

// The text is padded to one of these, because its length would tell the size of the numbers.
constexpr std::size_t kPaddedBytes = 40;
constexpr std::size_t kPaddedBytesWithProgress = 72;
constexpr std::size_t kWrapOverheadBytes = 8;

// AES key wrap (RFC 3394) is deterministic and authenticated. Returns an empty text if `input` cannot be decrypted.
std::string RunKeyWrap(bool encrypts, const StateKey::value_type& key, std::string_view input) {
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> cipher(EVP_CIPHER_CTX_new(),
                                                                               EVP_CIPHER_CTX_free);
  CHECK(EVP_CipherInit_ex(cipher.get(), EVP_aes_128_wrap(), nullptr, key.data(), nullptr, encrypts) == 1);
  std::string output(input.size() + kWrapOverheadBytes, '\0');
  int size = 0;
  if (EVP_CipherUpdate(cipher.get(), reinterpret_cast<unsigned char*>(output.data()), &size,
                       reinterpret_cast<const unsigned char*>(input.data()), static_cast<int>(input.size())) != 1) {
    ERR_clear_error();
    return {};
  }
  output.resize(static_cast<std::size_t>(std::max(size, 0)));
  return output;
}

std::string DecryptState(const StateKey::value_type& key, std::string_view text) {
  const std::size_t size = text.size() / 2;
  if (size != kPaddedBytes + kWrapOverheadBytes && size != kPaddedBytesWithProgress + kWrapOverheadBytes) return {};
  std::string bytes(size, '\0');
  return base::FromHex(text, std::as_writable_bytes(std::span(bytes))) ? RunKeyWrap(false, key, bytes) : "";
}

}  // namespace

std::string FormatState(const State& state, const StateKey& key) {
  std::string text = fmt::format("{:x}-{:x}", std::uint64_t{state.details} << 32 | state.scope, state.number);
  if (const auto& progress = state.progress)
    text += fmt::format("-{:x}-{:x}-{:d}", progress->from, progress->position, progress->updates_all);
  if (!key) return text;
  text.resize(state.progress ? kPaddedBytesWithProgress : kPaddedBytes, ' ');
  return base::ToHex(base::AsBytes(RunKeyWrap(true, *key, text)));
}

std::optional<State> ParseState(std::string_view text, const StateKey& key) {
  const std::string plain = key ? DecryptState(*key, text) : std::string(text);
  std::array<std::uint64_t, 5> fields{};
  std::size_t count = 0;
  for (std::string_view rest = plain; !rest.empty() && count < fields.size(); ++count) {
    const std::string_view field = rest.substr(0, rest.find('-'));
    std::from_chars(field.data(), field.data() + field.size(), fields[count], 16);
    rest.remove_prefix(std::min(field.size() + 1, rest.size()));
  }
  State state{static_cast<std::uint32_t>(fields[0]), static_cast<std::uint32_t>(fields[0] >> 32), fields[1]};
  if (count == fields.size()) state.progress = {fields[2], fields[3], fields[4] != 0};
  if (FormatState(state, key) != text) return std::nullopt;
  return state;
}

}  // namespace mailboxes
