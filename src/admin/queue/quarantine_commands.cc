#include "admin/queue/quarantine_commands.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/legal_hold.h"
#include "admin/accounts/parts.h"
#include "admin/api/mail_viewer.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_walk.h"
#include "base/log.h"
#include "console/mail_preview.h"
#include "deliver/quarantine/reasons.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/text/text.h"

namespace admin {
namespace {

namespace json = boost::json;

constexpr std::uint64_t kQuarantinedHeaderBytes = 64u << 10;
constexpr std::size_t kHeadersSearchedMax = 1000;  // By one request.
constexpr std::uint64_t kPreviewedBytes = 256u << 10;

json::object QuarantinedJson(const queue::QueuedMail& mail, const std::string& account) {
  const auto verdict = mail::StoredVerdicts(mail.envelope.fields, mail.envelope.id).ShownTo(account);
  return {{"id", mail.id.ToString()},
          {"address", JsonText(account)},
          {"sender", JsonText(mail.envelope.sender)},
          {"queued_at", JsonTime(mail.queued_at)},
          {"bytes", mail.size_bytes},
          {"why", verdict ? deliver::held::WhyHeld(*verdict) : std::string()},
          {"reasons", ReasonsAgainst(verdict.value_or(mail::Verdict()))},
          {"may_release", deliver::held::IsForUsers(mail)}};
}

// One page of quarantine.list. It ends with a whole mail, so it may have more rows than `limit`; and it may be empty
// although more follow. Mail that the caller may not see never ends it.
class QuarantinePage {
 public:
  QuarantinePage(const accounts::Site* site, const deliver::held::Releases* releases, const op::QuarantineList& request,
                 std::string address)
      : queues_(site->mail->queues()),
        releases_(releases),
        viewer_(site, {}, request.viewer),
        address_(std::move(address)),
        text_(SearchText(request.text)),
        limit_(request.limit) {
    domains_.domains = request.domains;
  }

  Answer Read(queue::QueueId after) {
    QueueWalk walk(queues_, after);
    // The cursor is the id of the last mail that was listed or searched, since that of a hidden one would tell of it.
    std::optional<queue::QueueId> next;
    for (bool is_end = false; !is_end && !next;) {
      const auto mails = co_await walk.Next(kExaminedMax);
      is_end = mails.empty();
      for (std::size_t i = 0; i < mails.size() && !next; ++i) {
        CO_RETURN_IF_ERROR(co_await Add(&mails[i]));
        if (rows_.size() >= limit_ || headers_read_ == kHeadersSearchedMax) next = mails[i].id;
      }
    }
    json::object answer{{"mails", std::move(rows_)}};
    if (next) answer["next"] = next->ToString();
    AddMissing(walk.missing(), &answer);
    co_return answer;
  }

 private:
  // The API has checked the caller's right to an account that is asked for by its address.
  async::Task<base::Result<std::vector<std::string>>> FindListedAccounts(const queue::QueuedMail* mail) {
    ASSIGN_OR_CO_RETURN(const auto held, co_await releases_->RecipientsOf(mail));
    std::vector<std::string> listed;
    for (const auto& [account, recipients] : held) {
      if (!domains_.Matches(account)) continue;
      base::Result<bool> is_listed = account == address_;
      if (address_.empty()) is_listed = co_await viewer_.SeesAccount(account);
      CO_RETURN_IF_ERROR(is_listed);
      if (*is_listed) listed.push_back(account);
    }
    co_return listed;
  }

  async::Task<base::Result<>> Add(const queue::QueuedMail* mail) {
    ASSIGN_OR_CO_RETURN(const std::vector<std::string> listed, co_await FindListedAccounts(mail));
    if (listed.empty()) co_return base::Result<>();
    const std::string header = (co_await queues_.ReadBody(mail->id, 0, kQuarantinedHeaderBytes)).value_or("");
    headers_read_ += 1;
    const std::string from = console::ReadableField(header, "from");
    const std::string subject = console::ReadableField(header, "subject");
    const bool has_text =
        text_.empty() || mail::ContainsText(mail->envelope.sender + "\n" + from + "\n" + subject, text_);
    for (const std::string& account : listed) {
      if (!has_text && (!address_.empty() || !account.contains(text_))) continue;
      json::object row = QuarantinedJson(*mail, account);
      if (!from.empty()) row["from"] = from;
      if (!subject.empty()) row["subject"] = subject;
      rows_.push_back(std::move(row));
    }
    co_return base::Result<>();
  }

  const gateway::Queues queues_;
  const deliver::held::Releases* releases_;
  api::MailViewer viewer_;
  const std::string address_;
  const std::string text_;
  const std::size_t limit_;
  store::AccountQuery domains_;
  std::size_t headers_read_ = 0;
  json::array rows_;
};

Answer ListQuarantined(const accounts::Site* site, deliver::held::Releases* releases, op::QuarantineList request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, PlaceIn(request.after));
  std::string address = request.address.text();
  ASSIGN_OR_CO_RETURN(address, address.empty() ? address : CanonicalAddress(address));
  QuarantinePage page(site, releases, request, std::move(address));
  co_return co_await page.Read(after);
}

Answer ShowQuarantined(gateway::Queues queues, deliver::held::Releases* releases, op::QuarantineShow request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(const std::optional<queue::QueuedMail> mail, co_await queues.Show(id));
  deliver::held::Releases::Recipients held;
  if (mail) {
    ASSIGN_OR_CO_RETURN(held, co_await releases->RecipientsOf(&*mail));
  }
  if (!held.contains(address))
    co_return base::Error(base::Errc::kNotFound, "that mail is not in quarantine for " + address);
  co_return co_await PreviewQueued(queues, id);
}

Answer ReleaseQuarantined(deliver::held::Releases* releases, op::QuarantineRelease request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  CO_RETURN_IF_ERROR(co_await releases->ReleaseFor(id, address));
  co_return json::object{{"id", id.ToString()}, {"address", JsonText(address)}};
}

Answer DeleteQuarantined(const accounts::Site* site, deliver::held::Releases* releases, op::QuarantineDelete request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  ASSIGN_OR_CO_RETURN(std::vector<std::uint32_t> recipients, co_await releases->FindDeletable(id, address));
  const base::Result<> is_free = co_await accounts::CheckAddressNotHeld(site->mail, address);
  // Only administrators may know of a legal hold.
  if (!is_free && is_free.error().code() == base::Errc::kDenied && request.viewer.level < op::kAdmin)
    co_return base::Error(base::Errc::kDenied, "this mail cannot be deleted; it stays in quarantine");
  CO_RETURN_IF_ERROR(is_free);
  CO_RETURN_IF_ERROR(co_await site->mail->queues().Drop(id, std::move(recipients)));
  base::LogInfo("held_mail_deleted", {{"queue_id", id.ToString()}, {"to", address}});
  co_return json::object{{"id", id.ToString()}, {"address", JsonText(address)}};
}

}  // namespace

void AddQuarantineCommands(const accounts::Site* site, deliver::held::Releases* releases, CommandTable* table) {
  table->Add<op::QuarantineList>(ListQuarantined, site, releases);
  table->Add<op::QuarantineShow>(ShowQuarantined, site->mail->queues(), releases);
  table->Add<op::QuarantineRelease>(ReleaseQuarantined, releases);
  table->Add<op::QuarantineDelete>(DeleteQuarantined, site, releases);
}

Answer PreviewQueued(gateway::Queues queues, queue::QueueId id) {
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await queues.ReadBody(id, 0, kPreviewedBytes));
  const console::MailPreview preview = console::PreviewOf(bytes);
  co_return json::object{{"from", preview.from},
                         {"to", preview.to},
                         {"subject", preview.subject},
                         {"text", preview.text},
                         {"links", JsonTexts(preview.links)},
                         {"attachments", JsonTexts(preview.attachments)}};
}

}  // namespace admin
