#include "jmap/submission/sending_world.h"

#include <utility>

#include <fmt/format.h>

#include "smtp/proto/reply_parser.h"
#include "smtp/submission/submission.h"

namespace jmap {

smtp::SubmissionContext SendingWorld::ContextOf(std::string_view account, std::string_view client_ip) const {
  smtp::SubmissionContext context = submission();
  context.account = account;
  context.client_ip = client_ip;
  return context;
}

async::Task<std::optional<smtp::Refusal>> SendingWorld::CheckRight(std::string user, std::string address) const {
  base::Result<mail::Address> parsed = mail::Address::Parse(address, {.utf8 = true, .underscores = true});
  if (!parsed) co_return smtp::Refusal{553, "5.1.7 " + parsed.error().message()};
  smtp::MailFrom from;
  from.sender = *std::move(parsed);
  smtp::Submission trial(ContextOf(user, {}), std::move(from));
  co_return co_await trial.CheckSender(/*needs_right=*/true);
}

std::string ReplyOf(const smtp::Refusal& refusal) {
  constexpr std::size_t kRefusalBytesMax = 400;
  return fmt::format("{} {}", refusal.code, smtp::ToOneLine(refusal.text, kRefusalBytesMax));
}

}  // namespace jmap
