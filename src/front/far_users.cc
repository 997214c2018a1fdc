#include "front/far_users.h"

#include "async/deadline.h"
#include "async/hop.h"

namespace front {

using async::Task;
using base::Result;
using std::chrono::milliseconds;
using Lock = pop3::MaildropLocks::Lock;

Task<std::optional<Result<milliseconds>>> FarUsers::Reserve(auth::Attempt attempt) {
  std::optional<word::Turn> turn = co_await AskIn<word::Turn>(talk_, word::AskTurn{std::move(attempt)});
  if (!turn) co_return std::nullopt;
  if (!turn->wait_ms) co_return Result<milliseconds>(std::move(turn->wait_ms).error());
  co_return milliseconds(*turn->wait_ms);
}

Task<std::uint32_t> FarUsers::FirstRecent(store::MailboxId mailbox, std::optional<std::uint32_t> claimed_below) {
  // No command waits long for a flag that may be given twice (RFC 3501 §2.3.2).
  constexpr milliseconds kPatience{250};
  const auto recent =
      co_await async::WithDeadline(AskIn<word::Recent>(talk_, word::AskRecent{mailbox, claimed_below}), kPatience);
  co_return recent && *recent ? (*recent)->first : 0;
}

Task<Result<std::optional<Lock>>> FarUsers::TryLock(store::AccountId account) {
  // Not the next talk: in that another session may have the lock.
  const std::weak_ptr<Talk> talk = talk_;
  const std::optional<word::Maildrop> maildrop = co_await AskIn<word::Maildrop>(talk_, word::AskMaildrop{account});
  if (!maildrop) co_return HomeHasGone();
  if (!maildrop->is_given) co_return std::nullopt;
  co_return Lock([executor = executor_, talk, account] {
    async::PostTo(executor, [talk, account] {
      if (const std::shared_ptr<Talk> still = talk.lock()) still->Say(word::MaildropLeft{account});
    });
  });
}

}  // namespace front
