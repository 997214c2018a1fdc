#include "deliver/local/warned_filing.h"

#include <algorithm>

#include <fmt/format.h>

#include "mail/ascii.h"
#include "mail/outside_mark.h"
#include "mailboxes/ensure_folder.h"

namespace deliver {
namespace {

void AddKeyword(std::string_view keyword, std::vector<store::Filing::Copy>* copies) {
  const auto is_it = [keyword](const std::string& other) { return mail::EqualsIgnoreCase(other, keyword); };
  for (store::Filing::Copy& copy : *copies) {
    if (std::ranges::none_of(copy.flags.keywords, is_it)) copy.flags.keywords.emplace_back(keyword);
  }
}

}  // namespace

WarnedFiling::WarnedFiling(std::string_view fields, bool is_marked_as_outside)
    : warnings_(mail::FindWarnings(fields)), is_marked_as_outside_(is_marked_as_outside) {
  const auto is_flood = [](const mail::Warning& warning) { return warning.reason == mail::kFloodReason; };
  is_of_flood_ = std::erase_if(warnings_, is_flood) > 0;
}

async::Task<base::Result<>> WarnedFiling::Apply(gateway::Client* client, store::AccountId account,
                                                std::vector<store::Filing::Copy>* copies) {
  AddKeywords(copies);
  if (!is_of_flood_ || std::ranges::count(*copies, store::MailboxId(), &store::Filing::Copy::mailbox) == 0)
    co_return base::Result<>();
  const auto folder = co_await mailboxes::EnsureFolder(client, account, std::string(mail::kFloodFolder));
  // An account that may have no further folder gets the mail in its INBOX.
  if (!folder) co_return folder.error().code() == base::Errc::kLimit ? base::Result<>() : base::Error(folder.error());
  for (store::Filing::Copy& copy : *copies) {
    if (copy.mailbox == store::MailboxId()) copy.mailbox = folder->mailbox.id;
  }
  is_set_aside_ = true;
  co_return base::Result<>();
}

void WarnedFiling::AddKeywords(std::vector<store::Filing::Copy>* copies) const {
  if (!warnings_.empty()) AddKeyword(mail::kImpersonationKeyword, copies);
  if (is_marked_as_outside_) AddKeyword(mail::kOutsideKeyword, copies);
}

void WarnedFiling::Explain(queue::RecipientOutcome* outcome) const {
  const auto warn = [outcome](std::string_view reason, std::string detail) {
    outcome->actions.push_back(
        {.kind = queue::ActionKind::kWarning, .target = std::string(reason), .detail = std::move(detail)});
  };
  if (is_set_aside_) {
    if (outcome->filing == queue::Filing::kInbox) {
      outcome->filing = queue::Filing::kByActions;
      outcome->answer = "2.0.0 delivered";
    }
    warn(mail::kFloodReason, fmt::format("set aside in the folder \"{}\"", mail::kFloodFolder));
  }
  for (const mail::Warning& warning : warnings_) warn(warning.reason, warning.detail);
  if (is_marked_as_outside_) warn("outside_mark", "marked as mail from outside");
}

}  // namespace deliver
