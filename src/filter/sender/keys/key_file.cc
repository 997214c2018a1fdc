#include "filter/sender/keys/key_file.h"

#include <optional>
#include <string_view>
#include <utility>

#include "base/base64.h"
#include "mail/text/typed_text.h"

namespace filter::sender {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kEd25519SeedBytes = 32;

// A key in DER is a SEQUENCE that contains an INTEGER, whose tag is a byte that no text has.
bool LooksLikeDer(std::string_view bytes) {
  return bytes.starts_with('\x30') && bytes.contains('\x02');
}

// What stands between the BEGIN and END lines of the first private key.
std::optional<std::string_view> PrivatePemBody(std::string_view text) {
  constexpr std::string_view kLabelEnd = "PRIVATE KEY-----";
  const std::size_t label = text.find(kLabelEnd);
  if (label == std::string_view::npos) return std::nullopt;
  text.remove_prefix(label + kLabelEnd.size());
  return text.substr(0, text.find("-----END"));
}

Result<SigningKey> FromRawEd25519(std::string_view raw) {
  // RFC 8410 §7: what precedes the seed in PKCS #8.
  constexpr std::string_view kPkcs8Head("\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20", 16);
  ASSIGN_OR_RETURN(SigningKey key, SigningKey::FromDer(std::string(kPkcs8Head).append(raw, 0, kEd25519SeedBytes)));
  const std::string_view public_key = raw.substr(kEd25519SeedBytes);
  if (public_key.empty() || key.RecordText().ends_with(base::EncodeBase64(public_key))) return key;
  return Error(Errc::kInvalid, "the Ed25519 key is damaged: its private and public parts do not match");
}

}  // namespace

Result<SigningKey> ParseKeyFile(std::string bytes) {
  if (LooksLikeDer(bytes)) return SigningKey::FromDer(bytes);
  const std::string text = mail::AsSeen(mail::TextOfFile(std::move(bytes)));
  if (text.contains("ENCRYPTED PRIVATE KEY") || text.contains(",ENCRYPTED")) {
    return Error(Errc::kInvalid, "the key has a passphrase; `openssl pkey -in FILE -out NEW` writes it without one");
  }
  const std::optional<std::string_view> pem_body = PrivatePemBody(text);
  if (!pem_body && (text.contains("PUBLIC KEY") || text.contains("v=DKIM1"))) {
    return Error(Errc::kInvalid, "the file holds a public key; name the file with the private key");
  }
  std::string base64(pem_body.value_or(text));
  std::erase_if(base64, [](char c) { return c == ' ' || c == '\t' || c == '\n'; });
  const auto decoded = base::DecodeBase64(base64);
  if (!decoded) return Error(Errc::kInvalid, "the file holds no complete private key in PEM, DER or base64");
  const bool is_raw = !pem_body && (decoded->size() == kEd25519SeedBytes || decoded->size() == 2 * kEd25519SeedBytes);
  return is_raw ? FromRawEd25519(*decoded) : SigningKey::FromDer(*decoded);
}

}  // namespace filter::sender
