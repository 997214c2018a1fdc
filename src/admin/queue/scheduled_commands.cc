#include "admin/queue/scheduled_commands.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/outbox.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/scheduled.h"
#include "gateway/blob_access.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::Outbox;
using accounts::OutboxEntry;
using accounts::SubmittedMail;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::array<std::string_view, 7> kHoldReasonNames{"",         "locked",  "removed",      "sender",
                                                           "restored", "refused", "administrator"};
constexpr std::size_t kScheduledRecipientsShown = 3;

json::object JsonOfScheduled(const store::Account& account, const OutboxEntry& entry) {
  const SubmittedMail& mail = entry.mail;
  const bool is_held = mail.state == SubmittedMail::State::kHeld;
  json::array first;
  for (const accounts::SubmittedRecipient& recipient : mail.recipients) {
    if (first.size() < kScheduledRecipientsShown) first.push_back(JsonText(recipient.address.email));
  }
  const std::string_view unheld = mail.is_waiting() ? "scheduled" : "sending";
  json::object row{{"id", entry.id},
                   {"account", JsonText(account.address)},
                   {"sender", JsonText(mail.sender.email)},
                   {"subject", JsonText(mail.subject)},
                   {"created", JsonTime(mail.created)},
                   {"send_at", JsonTime(mail.send_at)},
                   {"state", is_held ? "held" : unheld},
                   {"reason", JsonText(is_held ? mail.DescribeHold() : mail.refusal)},
                   {"first_recipients", std::move(first)},
                   {"recipients", mail.recipients.size()},
                   {"bytes", mail.size_bytes}};
  if (is_held) row["hold"] = kHoldReasonNames.at(std::to_underlying(mail.hold));
  return row;
}

Task<Result<>> AppendScheduled(const NodeParts* parts, store::Account account, bool only_held, json::array* rows) {
  const Outbox outbox(parts->mail, parts->clock, account.id);
  ASSIGN_OR_CO_RETURN(const std::vector<OutboxEntry> entries, co_await outbox.List());
  for (const OutboxEntry& entry : entries) {
    if (only_held ? entry.mail.state == SubmittedMail::State::kHeld : !entry.mail.is_final())
      rows->push_back(JsonOfScheduled(account, entry));
  }
  co_return Result<>();
}

Answer ListScheduled(const NodeParts* parts, op::ScheduledList request) {
  json::object answer;
  json::array rows;
  if (!request.address.text().empty()) {
    ASSIGN_OR_CO_RETURN(store::Account account, co_await parts->users->FindNamedAccount(request.address));
    CO_RETURN_IF_ERROR(co_await AppendScheduled(parts, std::move(account), /*only_held=*/false, &rows));
  } else {
    ASSIGN_OR_CO_RETURN(const auto ids, co_await accounts::ListAccountsWithHeldMail(parts->mail));
    for (const store::AccountId id : ids) {
      if (accounts::KeyOf(id) <= request.after) continue;
      const Result<store::Account> account = co_await parts->mail->FindAccount(id);
      if (accounts::IsNotFound(account)) continue;
      CO_RETURN_IF_ERROR(account);
      CO_RETURN_IF_ERROR(co_await AppendScheduled(parts, *account, /*only_held=*/true, &rows));
      if (rows.size() < request.limit || id == ids.back()) continue;
      answer["next"] = accounts::KeyOf(id);
      break;
    }
  }
  answer["mails"] = std::move(rows);
  co_return answer;
}

// Errors: kNotFound.
Task<Result<store::Account>> FindAccountOfHeld(const NodeParts* parts, std::string id) {
  ASSIGN_OR_CO_RETURN(const auto owners, co_await accounts::ListAccountsWithHeldMail(parts->mail));
  for (const store::AccountId owner : owners) {
    const Outbox outbox(parts->mail, parts->clock, owner);
    const Result<std::optional<OutboxEntry>> entry = co_await outbox.Find(id);
    if (accounts::IsNotFound(entry)) continue;
    CO_RETURN_IF_ERROR(entry);
    if (entry->has_value()) co_return co_await parts->mail->FindAccount(owner);
  }
  co_return Error(Errc::kNotFound, "no held mail has this id; see `posthorn scheduled list`, or name its account too");
}

Task<Result<store::Account>> FindAccountOfScheduled(const NodeParts* parts, const op::OfScheduledMail* request) {
  if (request->address.text().empty()) return FindAccountOfHeld(parts, request->id);
  return parts->users->FindNamedAccount(request->address);
}

Answer HoldScheduled(const NodeParts* parts, op::ScheduledHold request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  const Outbox outbox(parts->mail, parts->clock, account.id);
  ASSIGN_OR_CO_RETURN(const std::vector<OutboxEntry> entries, co_await outbox.List());
  auto held = static_cast<std::uint64_t>(
      std::ranges::count_if(entries, [](const OutboxEntry& entry) { return entry.mail.may_be_held(); }));
  if (!request.dry_run) {
    ASSIGN_OR_CO_RETURN(held, co_await outbox.HoldAll(accounts::HoldReason::kAdministrator));
  }
  co_return json::object{{"address", JsonText(account.address)}, {"held", held}};
}

Answer ReleaseScheduled(const NodeParts* parts, op::ScheduledRelease request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindAccountOfScheduled(parts, &request));
  ASSIGN_OR_CO_RETURN(const accounts::HoldReason hold, co_await accounts::FindHoldOfAccount(parts->mail, account));
  if (hold == accounts::HoldReason::kRemoved)
    co_return Error(Errc::kDenied, "its account is removed; undelete it first");
  if (hold == accounts::HoldReason::kLocked)
    co_return Error(Errc::kDenied, fmt::format("{} is locked; unlock it first", account.address));
  const Outbox outbox(parts->mail, parts->clock, account.id);
  CO_RETURN_IF_ERROR(co_await outbox.Release(request.id));
  co_return json::object{{"id", JsonText(request.id)}, {"account", JsonText(account.address)}};
}

Answer CancelScheduled(const NodeParts* parts, op::ScheduledCancel request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await FindAccountOfScheduled(parts, &request));
  const Outbox outbox(parts->mail, parts->clock, account.id);
  CO_RETURN_IF_ERROR(co_await outbox.Cancel(request.id, /*may_be_partly_queued=*/true));
  co_return json::object{{"id", JsonText(request.id)}, {"account", JsonText(account.address)}};
}

// The record follows as an account value. Its era is that of the backup, so the mail is held.
Answer RestoreScheduled(const NodeParts* parts, op::ScheduledRestore request) {
  constexpr std::uint64_t kPieceBytes = 64u << 10;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  const OutboxEntry entry{.id = request.id};
  if (fmt::format("{:016x}", entry.number()) != entry.id)
    co_return Error(Errc::kInvalid, "that is not the id of a mail");
  const gateway::BlobAccess blobs(parts->mail, account.id, store::BlobUse::kOutgoing);
  replog::BodyWriter writer = blobs.NewBody();
  for (std::uint64_t offset = 0; offset < request.body_bytes; offset += kPieceBytes) {
    ASSIGN_OR_CO_RETURN(
        const std::string piece,
        co_await ReadFromBody(request.given().body(), std::min(kPieceBytes, request.body_bytes - offset)));
    CO_RETURN_IF_ERROR(co_await writer.Write(piece));
  }
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  CO_RETURN_IF_ERROR(co_await blobs.Put(entry.number(), std::move(body)));
  co_return json::object();
}

}  // namespace

Task<Result<json::array>> FindScheduledMail(const NodeParts* parts, std::string id, std::string address) {
  json::array rows;
  const Result<std::string> canonical = CanonicalAddress(address);
  if (id.empty() && !canonical) co_return rows;
  const Result<store::Account> account =
      co_await (id.empty() ? parts->mail->FindAccount(*canonical) : FindAccountOfHeld(parts, id));
  if (accounts::IsNotFound(account)) co_return rows;
  CO_RETURN_IF_ERROR(account);
  CO_RETURN_IF_ERROR(co_await AppendScheduled(parts, *account, /*only_held=*/false, &rows));
  const auto is_other = [&id](const json::value& row) { return !id.empty() && StringIn(row.as_object(), "id") != id; };
  rows.erase(std::remove_if(rows.begin(), rows.end(), is_other), rows.end());
  co_return rows;
}

void AddScheduledCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::ScheduledList>(ListScheduled, parts);
  table->Add<op::ScheduledHold>(HoldScheduled, parts);
  table->Add<op::ScheduledRelease>(ReleaseScheduled, parts);
  table->Add<op::ScheduledCancel>(CancelScheduled, parts);
  table->Add<op::ScheduledRestore>(RestoreScheduled, parts);
}

}  // namespace admin
