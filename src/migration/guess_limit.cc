#include "migration/guess_limit.h"

#include <string>
#include <string_view>
#include <utility>

namespace migration {

GuessLimit::Verdict GuessLimit::Judge(std::string_view account, const std::string& digest, base::SteadyTime now) {
  if (auto* const wrong = wrong_.Find(account)) {
    std::erase_if(*wrong, [now](const auto& guess) { return now - guess.second >= kRememberedFor; });
    if (wrong->contains(digest)) return Verdict::kIsWrong;
    if (wrong->size() >= kWrongPerAccountMax) return Verdict::kTryLater;
  }
  return now < all_.earliest() ? Verdict::kTryLater : Verdict::kMayTry;
}

void GuessLimit::NoteWrong(std::string_view account, std::string digest, base::SteadyTime now) {
  wrong_.Touch(account).emplace(std::move(digest), now);
  all_.Went(now);
}

}  // namespace migration
