#include "smtp/intake/filter_changes.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "mail/ascii.h"

namespace smtp {
namespace {

void ChangeSender(const std::string& sender, Transaction* transaction) {
  const auto address = mail::Address::Parse(sender, mail::kStoredAddress);
  if (sender.empty() || address) return transaction->set_sender(sender.empty() ? sender : address->ToString());
  base::LogWarning("milter_sender_ignored", {{"id", transaction->id()},
                                             {"sender", sender},
                                             {"reason", address.error().message()},
                                             {"do", "look at the milter that changes senders"}});
}

// False: there is no such recipient.
async::Task<base::Result<bool>> AddMilterRecipient(std::string address, const Transaction* transaction,
                                                   MailSource* source) {
  std::string reason = "this is no address";
  if (auto recipient = mail::Address::Parse(address, mail::kStoredAddress)) {
    const std::optional<Refusal> refusal = co_await source->AddRecipient(*std::move(recipient));
    if (!refusal) co_return true;
    reason = fmt::format("{} {}", refusal->code, refusal->text);
    if (refusal->code < 500) {
      co_return base::Error(base::Errc::kBusy, fmt::format("a milter adds {}: {}", address, reason));
    }
  }
  base::LogWarning("milter_recipient_ignored", {{"id", transaction->id()},
                                                {"to", address},
                                                {"reason", reason},
                                                {"do", "look at the milter that adds recipients"}});
  co_return false;
}

}  // namespace

async::Task<base::Result<>> ChangeEnvelope(const filter::Judgement* judgement, Transaction* transaction,
                                           MailSource* source) {
  const filter::guests::Changes& changes = judgement->changes;
  if (changes.sender) ChangeSender(*changes.sender, transaction);
  bool is_any_added = false;
  for (const std::string& address : changes.added) {
    ASSIGN_OR_CO_RETURN(const bool is_added, co_await AddMilterRecipient(address, transaction, source));
    is_any_added = is_any_added || is_added;
  }
  const auto is_removed = [&changes](const Accepted& accepted) {
    return std::ranges::any_of(changes.removed, [&accepted](const std::string& address) {
      return mail::EqualsIgnoreCase(address, accepted.recipient.address);
    });
  };
  // No accepted mail may disappear (promise 2), not even if a filter redirects it to addresses that do not exist.
  const bool is_redirected_to_nobody = !changes.added.empty() && !is_any_added && !changes.removed.empty();
  const auto is_left = [&is_removed](const Accepted& one) { return !one.is_archive && !is_removed(one); };
  if (is_redirected_to_nobody || std::ranges::none_of(transaction->recipients(), is_left)) {
    transaction->set_cls(mail::Class::kHeld);
    transaction->set_verdict_fields(judgement->fields_if_left);
    transaction->set_copy_verdicts({});
  } else {
    transaction->RemoveRecipients(is_removed);
  }
  co_return base::Result<>();
}

std::vector<mail::Splice> SplicesOf(filter::guests::Changes changes, std::uint64_t size_bytes) {
  std::vector<mail::Splice> splices;
  if (changes.header) splices.push_back({0, changes.header_bytes, *std::move(changes.header)});
  if (changes.body)
    splices.push_back({changes.header_bytes, size_bytes - changes.header_bytes, *std::move(changes.body)});
  return splices;
}

}  // namespace smtp
