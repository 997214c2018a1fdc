#include "admin/queue/quarantine_commands.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_subject.h"
#include "admin/queue/queue_walk.h"
#include "deliver/quarantine/reasons.h"
#include "mail/verdict_fields.h"

namespace admin {
namespace {

namespace json = boost::json;

json::object QuarantinedJson(const queue::QueuedMail& mail, const std::string& account) {
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(mail.envelope.fields));
  return {{"id", mail.id.ToString()},
          {"address", JsonText(account)},
          {"sender", JsonText(mail.envelope.sender)},
          {"queued_at", JsonTime(mail.queued_at)},
          {"bytes", mail.size_bytes},
          {"why", verdict ? deliver::held::WhyHeld(*verdict) : std::string()},
          {"may_release", deliver::held::IsForUsers(mail)}};
}

}  // namespace

void QuarantineCommands::AddTo(CommandTable* table) {
  table->Add("quarantine.list", {.effect = Effect::kReads,
                                 .arguments = {"address", "domains", "after", "limit"},
                                 .handler = std::bind_front(&QuarantineCommands::List, this)});
  table->Add("quarantine.release", {.effect = Effect::kChanges,
                                    .arguments = {"id", "address"},
                                    .handler = std::bind_front(&QuarantineCommands::Release, this),
                                    .target = TargetFrom({"id", "address"})});
}

// A page ends with a whole mail, so it may have more rows than `limit`; and it may be empty although more follow.
QuarantineCommands::Answer QuarantineCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(arguments));
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit, arguments.Count("limit", 50, 200));
  ASSIGN_OR_CO_RETURN(std::string address, arguments.OptionalText("address", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(address, address.empty() ? address : CanonicalAddress(address));
  store::AccountQuery wanted;
  ASSIGN_OR_CO_RETURN(wanted.domains, DomainsIn(arguments));
  QueueWalk walk(queues_, after);
  std::vector<std::pair<queue::QueueId, json::object>> found;
  bool is_end = false;
  while (found.size() < limit && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(limit - found.size());
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      for (const auto& [account, recipients] : releases_->RecipientsOf(mail)) {
        if (wanted.Matches(account) && (address.empty() || account == address))
          found.emplace_back(mail.id, QuarantinedJson(mail, account));
      }
    }
  }
  json::array rows;
  for (auto& [id, row] : found) {
    co_await AddSubject(queues_, id, &row);
    rows.push_back(std::move(row));
  }
  json::object answer{{"mails", std::move(rows)}};
  if (!is_end) answer["next"] = walk.reached().ToString();
  co_return answer;
}

QuarantineCommands::Answer QuarantineCommands::Release(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, QueueIdOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(text));
  CO_RETURN_IF_ERROR(co_await releases_->ReleaseFor(id, address));
  co_return json::object{{"id", id.ToString()}, {"address", JsonText(address)}};
}

}  // namespace admin
