#include "auth/password_mistakes.h"

#include <algorithm>
#include <array>

#include "mail/ascii.h"

namespace auth {
namespace {

// "{SHA512-CRYPT}", "{SSHA256.hex}", "{PLAIN}": the names of all usual schemes contain one of these.
bool HasSchemePrefix(std::string_view text) {
  constexpr std::array<std::string_view, 11> kParts = {"crypt", "sha",   "md4",  "md5",    "argon2", "pbkdf2",
                                                       "plain", "clear", "ntlm", "lanman", "scram"};
  const std::size_t end = text.find('}');
  if (!text.starts_with('{') || end == std::string_view::npos || end + 1 == text.size()) return false;
  const std::string scheme = mail::LowerAscii(text.substr(1, end - 1));
  if (scheme.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-._") != std::string::npos) return false;
  return std::ranges::any_of(kParts, [&scheme](std::string_view part) { return scheme.contains(part); });
}

// "$6$salt$digest". A "!" before it marks a locked account.
bool IsCryptHash(std::string_view text) {
  constexpr std::array<std::string_view, 14> kMethods = {"$1$",    "$2a$",    "$2b$",    "$2x$",  "$2y$",
                                                         "$5$",    "$6$",     "$7$",     "$y$",   "$gy$",
                                                         "$apr1$", "$argon2", "$pbkdf2", "$sha1$"};
  constexpr std::size_t kDigestMin = 22;  // That of MD5, the shortest.
  text.remove_prefix(std::min(text.find_first_not_of('!'), text.size()));
  const auto is_method = [text](std::string_view method) { return text.starts_with(method); };
  return std::ranges::any_of(kMethods, is_method) && std::ranges::count(text, '$') >= 3 &&
         text.size() - text.rfind('$') > kDigestMin;
}

bool IsHashField(std::string_view text) {
  const std::string_view field = text.substr(0, text.find(':'));
  return HasSchemePrefix(field) || IsCryptHash(field);
}

}  // namespace

base::Result<> CheckIsNoHash(std::string_view password) {
  const std::string_view text = mail::Trim(password);
  const std::size_t colon = text.find(':');
  if (!IsHashField(text) && (colon == std::string_view::npos || !IsHashField(text.substr(colon + 1)))) return {};
  return base::Error(base::Errc::kInvalid,
                     "this looks like a password hash or an entry of a passwd file, and its text would become the "
                     "password; hashes cannot be imported, so give the password itself or a new one");
}

std::string_view WarningOfBlanks(std::string_view password) {
  constexpr std::array<std::string_view, 3> kBlanks = {" ", "\t", "\u00a0"};
  const auto is_at_an_end = [password](std::string_view blank) {
    return password.starts_with(blank) || password.ends_with(blank);
  };
  if (std::ranges::none_of(kBlanks, is_at_an_end)) return {};
  return "the password begins or ends with white space, which is part of it and must be typed at each login";
}

}  // namespace auth
