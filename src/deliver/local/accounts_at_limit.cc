#include "deliver/local/accounts_at_limit.h"

#include <optional>
#include <utility>

namespace deliver {

void AccountsAtLimit::Note(Waiting waiting) {
  std::erase_if(by_account_,
                [&](const auto& noted) { return noted.first == waiting.account || !StillWaits(noted.second); });
  std::string account = waiting.account;
  if (by_account_.size() < kAccountsMax) by_account_.emplace(std::move(account), std::move(waiting));
}

std::vector<AccountsAtLimit::Waiting> AccountsAtLimit::List() const {
  std::vector<Waiting> all;
  for (const auto& [account, waiting] : by_account_) {
    if (StillWaits(waiting)) all.push_back(waiting);
  }
  return all;
}

bool AccountsAtLimit::StillWaits(const Waiting& waiting) const {
  const std::optional<queue::QueuedMail> mail = queue_->Show(waiting.mail);
  if (!mail || waiting.recipient >= mail->recipients.size()) return false;
  const queue::RecipientState state = mail->recipients[waiting.recipient].state;
  return state == queue::RecipientState::kWaiting || state == queue::RecipientState::kClaimed;
}

}  // namespace deliver
