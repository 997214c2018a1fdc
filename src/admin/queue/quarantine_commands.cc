#include "admin/queue/quarantine_commands.h"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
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

}  // namespace

void QuarantineCommands::AddTo(CommandTable* table) {
  table->Add("quarantine.list", {.effect = Effect::kReads,
                                 .arguments = {"address", "domains", "text", "after", "limit"},
                                 .handler = std::bind_front(&QuarantineCommands::List, this)});
  table->Add("quarantine.show", {.effect = Effect::kReads,
                                 .arguments = {"id", "address"},
                                 .handler = std::bind_front(&QuarantineCommands::Show, this)});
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
  ASSIGN_OR_CO_RETURN(const std::string text, SearchTextIn(arguments));
  QueueWalk walk(queues_, after);
  std::vector<std::pair<queue::QueueId, json::object>> found;
  bool is_end = false;
  while (found.size() < limit && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(limit - found.size());
    is_end = mails.empty();
    for (const queue::QueuedMail& mail : mails) {
      for (const auto& [account, recipients] : releases_->RecipientsOf(mail)) {
        const bool has_text = account.contains(text) || mail::LowerAscii(mail.envelope.sender).contains(text);
        if (has_text && wanted.Matches(account) && (address.empty() || account == address))
          found.emplace_back(mail.id, QuarantinedJson(mail, account));
      }
    }
  }
  json::array rows;
  for (auto& [id, row] : found) {
    const std::string header = (co_await queues_.ReadBody(id, 0, kQuarantinedHeaderBytes)).value_or("");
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

QuarantineCommands::Answer QuarantineCommands::Show(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, QueueIdOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(text));
  ASSIGN_OR_CO_RETURN(const std::optional<queue::QueuedMail> mail, co_await queues_.Show(id));
  if (!mail || !releases_->RecipientsOf(*mail).contains(address))
    co_return base::Error(base::Errc::kNotFound, "that mail is not in quarantine for " + address);
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await queues_.ReadBody(id, 0, kPreviewedBytes));
  const console::MailPreview preview = console::PreviewOf(bytes);
  co_return json::object{{"from", preview.from},
                         {"to", preview.to},
                         {"subject", preview.subject},
                         {"text", preview.text},
                         {"links", JsonTexts(preview.links)},
                         {"attachments", JsonTexts(preview.attachments)}};
}

QuarantineCommands::Answer QuarantineCommands::Release(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, QueueIdOf(arguments));
  ASSIGN_OR_CO_RETURN(const std::string text, arguments.Text("address", kArgumentBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(text));
  CO_RETURN_IF_ERROR(co_await releases_->ReleaseFor(id, address));
  co_return json::object{{"id", id.ToString()}, {"address", JsonText(address)}};
}

}  // namespace admin
