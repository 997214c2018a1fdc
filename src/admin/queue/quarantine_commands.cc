#include "admin/queue/quarantine_commands.h"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_walk.h"
#include "console/mail_preview.h"
#include "deliver/quarantine/reasons.h"
#include "mail/ascii.h"
#include "mail/verdict_fields.h"

namespace admin {
namespace {

namespace json = boost::json;

constexpr std::uint64_t kQuarantinedHeaderBytes = 64u << 10;
constexpr std::uint64_t kPreviewedBytes = 256u << 10;

json::object QuarantinedJson(const queue::QueuedMail& mail, const std::string& account) {
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(mail.envelope.fields));
  return {{"id", mail.id.ToString()},
          {"address", JsonText(account)},
          {"sender", JsonText(mail.envelope.sender)},
          {"queued_at", JsonTime(mail.queued_at)},
          {"bytes", mail.size_bytes},
          {"why", verdict ? deliver::held::WhyHeld(*verdict) : std::string()},
          {"reasons", ReasonsAgainst(verdict.value_or(mail::Verdict()))},
          {"may_release", deliver::held::IsForUsers(mail)}};
}

// A page ends with a whole mail, so it may have more rows than `limit`; and it may be empty although more follow.
Answer ListQuarantined(gateway::Queues queues, deliver::held::Releases* releases, op::QuarantineList request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(request.after));
  std::string address = request.address.text();
  ASSIGN_OR_CO_RETURN(address, address.empty() ? address : CanonicalAddress(address));
  store::AccountQuery wanted;
  wanted.domains = request.domains;
  const std::string text = SearchText(request.text);
  QueueWalk walk(queues, after);
  std::vector<std::pair<queue::QueueId, json::object>> found;
  bool is_end = false;
  while (found.size() < request.limit && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(request.limit - found.size());
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      for (const auto& [account, recipients] : releases->RecipientsOf(mail)) {
        const bool has_text = account.contains(text) || mail::LowerAscii(mail.envelope.sender).contains(text);
        if (has_text && wanted.Matches(account) && (address.empty() || account == address))
          found.emplace_back(mail.id, QuarantinedJson(mail, account));
      }
    }
  }
  json::array rows;
  for (auto& [id, row] : found) {
    const std::string header = (co_await queues.ReadBody(id, 0, kQuarantinedHeaderBytes)).value_or("");
    for (const std::string_view name : {"from", "subject"}) {
      if (std::string field = console::ReadableField(header, name); !field.empty()) row[name] = field;
    }
    rows.push_back(std::move(row));
  }
  json::object answer{{"mails", std::move(rows)}};
  if (!is_end) answer["next"] = walk.reached().ToString();
  AddMissing(walk.missing(), &answer);
  co_return answer;
}

Answer ShowQuarantined(gateway::Queues queues, deliver::held::Releases* releases, op::QuarantineShow request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(const std::optional<queue::QueuedMail> mail, co_await queues.Show(id));
  if (!mail || !releases->RecipientsOf(*mail).contains(address))
    co_return base::Error(base::Errc::kNotFound, "that mail is not in quarantine for " + address);
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await queues.ReadBody(id, 0, kPreviewedBytes));
  const console::MailPreview preview = console::PreviewOf(bytes);
  co_return json::object{{"from", preview.from},
                         {"to", preview.to},
                         {"subject", preview.subject},
                         {"text", preview.text},
                         {"links", JsonTexts(preview.links)},
                         {"attachments", JsonTexts(preview.attachments)}};
}

Answer ReleaseQuarantined(deliver::held::Releases* releases, op::QuarantineRelease request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  CO_RETURN_IF_ERROR(co_await releases->ReleaseFor(id, address));
  co_return json::object{{"id", id.ToString()}, {"address", JsonText(address)}};
}

}  // namespace

void AddQuarantineCommands(gateway::Queues queues, deliver::held::Releases* releases, CommandTable* table) {
  table->Add<op::QuarantineList>(ListQuarantined, queues, releases);
  table->Add<op::QuarantineShow>(ShowQuarantined, queues, releases);
  table->Add<op::QuarantineRelease>(ReleaseQuarantined, releases);
}

}  // namespace admin
