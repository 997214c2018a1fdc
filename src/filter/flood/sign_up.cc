#include "filter/flood/sign_up.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>

#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "mail/text/confusables.h"

namespace filter {
namespace {

constexpr std::size_t kSignUpBytesRead = 240;

// Beginnings of words, in lower case. None begins with another one.
// clang-format off
constexpr auto kSignUpStems = std::to_array<std::string_view>({
    // English, and the Romance languages as far as they have the same stems
    "confirm", "verif", "vérif", "activat", "subscri", "signing up", "signed up", "sign-up", "signup",
    "welcome", "regist", "account details", "new account", "been created", "opt-in", "for joining",
    "for contacting",
    // French, Spanish, Portuguese, Italian
    "bienven", "¡bienven", "inscri", "abonn", "suscri", "bem-vind", "cadastr", "conferm", "benvenut", "iscrizion",
    // German, Dutch, the Nordic languages
    "bestätig", "anmeld", "newsletteranmeld", "willkommen", "aktivier", "bevestig", "welkom", "aanmeld", "inschrijv", "bekräft",
    "välkom", "bekræft", "bekreft", "velkom", "vahvista", "tervetuloa",
    // Polish, Czech, Hungarian, Turkish, Russian, Ukrainian, Greek
    "potwierd", "witaj", "rejestr", "potvr", "vítej", "feliratkoz", "onayla", "doğrula", "hoş geldin",
    "подтвер", "подпис", "регистрац", "добро пожаловать", "підтверд", "επιβεβα",
    // Korean, Vietnamese, Indonesian, Arabic
    "가입", "회원가입", "인증", "구독", "xác nhận", "đăng ký", "konfirmasi", "تأكيد"});
// Chinese and Japanese have no spaces.
constexpr auto kSignUpIdeographs = std::to_array<std::string_view>({
    "注册", "註冊", "验证", "驗證", "订阅", "訂閱", "激活", "登録", "ようこそ"});
// clang-format on

bool BeginsWithSignUpStem(std::string_view text) {
  static constexpr auto kSorted = [] {
    auto stems = kSignUpStems;
    std::ranges::sort(stems);
    return stems;
  }();
  const auto* const after = std::ranges::upper_bound(kSorted, text);
  return after != kSorted.begin() && text.starts_with(*(after - 1));
}

}  // namespace

bool LooksLikeSignUp(std::string_view subject, std::string_view text) {
  std::string words = " ";
  words.append(subject.substr(0, kSignUpBytesRead)).append(" ").append(mail::Trim(text).substr(0, kSignUpBytesRead));
  const bool is_ascii = mail::IsAscii(words);
  words = is_ascii ? mail::LowerAscii(words) : mail::FoldUtf8(mail::WithoutDisguise(words));
  std::ranges::replace_if(
      words, [](char c) { return c != '-' && !mail::IsAsciiAlnum(c) && !mail::IsHighByte(c); }, ' ');
  for (std::size_t at = 0; at != std::string::npos; at = words.find(' ', at + 1)) {
    if (BeginsWithSignUpStem(std::string_view(words).substr(at + 1))) return true;
  }
  return !is_ascii &&
         std::ranges::any_of(kSignUpIdeographs, [&](std::string_view word) { return words.contains(word); });
}

bool SignUpShares::Add(std::uint64_t account, bool is_sign_up) {
  constexpr int kBalanceMax = 20;
  constexpr std::uint64_t kGoldenRatio = 0x9E3779B97F4A7C15;
  std::atomic<std::int8_t>& cell = balances_.at((account * kGoldenRatio) >> 48);
  const int balance =
      std::clamp(cell.load(std::memory_order_relaxed) + (is_sign_up ? 3 : -2), -kBalanceMax, kBalanceMax);
  cell.store(static_cast<std::int8_t>(balance), std::memory_order_relaxed);
  return balance > 0;
}

}  // namespace filter
