#include "store/sharing/rights.h"

namespace store {
namespace {

// In the order of the bits.
constexpr std::string_view kRightLetters = "lrswipkxtea";
constexpr Rights kObsoleteDelete = right::kDeleteMailbox | right::kDeleteMessage | right::kExpunge;

}  // namespace

base::Result<Rights> ParseRights(std::string_view letters) {
  Rights rights = 0;
  for (const char letter : letters) {
    if (const std::size_t bit = kRightLetters.find(letter); bit != std::string_view::npos) {
      rights |= 1u << bit;
    } else if (letter == 'c' || letter == 'd') {
      rights |= letter == 'c' ? right::kCreate : kObsoleteDelete;
    } else {
      return base::Error(base::Errc::kInvalid, "rights are written with the letters " + std::string(kRightLetters));
    }
  }
  return rights;
}

std::string FormatRights(Rights rights) {
  std::string letters;
  for (std::size_t bit = 0; bit < kRightLetters.size(); ++bit) {
    if ((rights & (1u << bit)) != 0) letters += kRightLetters[bit];
  }
  return letters;
}

std::string FormatRightsForImap(Rights rights) {
  std::string letters = FormatRights(rights);
  if ((rights & right::kCreate) != 0) letters += 'c';
  if ((rights & kObsoleteDelete) != 0) letters += 'd';
  return letters;
}

}  // namespace store
