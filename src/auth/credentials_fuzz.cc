// The messages of PLAIN, OAUTHBEARER and XOAUTH2, and password hashes of other systems.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "auth/app_password.h"
#include "auth/foreign_hash.h"
#include "auth/sasl_messages.h"
#include "base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  if (const auto plain = auth::ParsePlain(input)) CHECK(!plain->address.empty() && !plain->password.empty());
  for (const auto& bearer : {auth::ParseOauthBearer(input), auth::ParseXoauth2(input)}) {
    CHECK(!bearer || (!bearer->token.empty() && input.contains(bearer->token)));
  }
  for (const std::string_view scheme : {"", "CRYPT", "SHA256"}) {
    const auto password = auth::ParseForeignPassword(input, scheme);
    if (!password || password->is_plaintext) continue;
    const auto again = auth::ParseForeignPassword(password->text, "CRYPT");
    CHECK(again && again->text == password->text);
  }
  CHECK(!auth::DigestOfAppPassword(input) || size >= 24);
  return 0;
}
