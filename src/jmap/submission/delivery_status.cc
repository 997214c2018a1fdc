#include "jmap/submission/delivery_status.h"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "queue/old_answer.h"
#include "smtp/proto/reply_parser.h"

namespace jmap {

using accounts::SubmittedMail;
using accounts::SubmittedRecipient;

namespace {

using DeliveryState = SubmittedRecipient::Status;

// A record must fit into an account value, whatever other servers answer.
constexpr std::size_t kAllRepliesBytesMax = 24u << 10;
constexpr std::size_t kOneReplyBytesMax = 500;

std::string TextOfTrace(const json::value& row, std::string_view name) {
  const json::value* const member = row.is_object() ? row.get_object().if_contains(name) : nullptr;
  return member != nullptr && member->is_string() ? std::string(member->get_string()) : std::string();
}

json::array RowsOfTrace(const json::object& object, std::string_view name) {
  const json::value* const member = object.if_contains(name);
  return member != nullptr && member->is_array() ? member->get_array() : json::array();
}

// Reads what a reply needs. A row has no values while the cluster has a node of an older release.
queue::Attempt AttemptOfTrace(const json::value& row) {
  const json::value* const outcome = row.as_object().if_contains("outcome");
  if (outcome == nullptr) return SeenBy(queue::ReadOldTraceAnswer(TextOfTrace(row, "answer")), queue::Reader::kSender);
  return {.status = TextOfTrace(*outcome, "status"),
          .answer = TextOfTrace(*outcome, "text"),
          .is_remote = outcome->as_object().contains("remote")};
}

// The answer of a mailbox here tells of its owner's folders, scripts and filter, so the sender gets a fixed text.
std::string ReplyOfMailbox(const QueuedFate& fate) {
  if (fate.kind == QueuedFate::Kind::kDelivered) return "250 2.0.0 Delivered to the mailbox";
  // RFC 3463 §3.3.
  const bool is_full = fate.last.status == "4.2.2" || fate.last.status == "5.2.2";
  if (fate.kind == QueuedFate::Kind::kWaits) return is_full ? "452 4.2.2 The mailbox is full" : "";
  return is_full ? "552 5.2.2 The mailbox is full" : "550 5.0.0 The mail could not be delivered";
}

// The queue has the other server's reply, or its own words behind an enhanced status code.
std::string ReplyOfRelay(const QueuedFate& fate) {
  const queue::Attempt& last = fate.last;
  if (last.is_remote) return last.answer;
  // A mail that was given up has the status of a delay.
  const bool is_given_up = fate.kind == QueuedFate::Kind::kFailed && last.status.starts_with('4');
  if (!last.status.empty() && !is_given_up)
    return fmt::format("{} {}", last.status[0] == '2' ? 250 : last.status[0] == '4' ? 451 : 550, last.answer);
  if (fate.kind == QueuedFate::Kind::kWaits) return {};
  return fate.kind == QueuedFate::Kind::kDelivered ? "250 2.0.0 Relayed" : "550 5.0.0 The mail could not be delivered";
}

DeliveryState DeliveryStateOf(QueuedFate::Kind kind, bool is_local) {
  if (kind == QueuedFate::Kind::kWaits) return DeliveryState::kQueued;
  if (kind == QueuedFate::Kind::kFailed) return DeliveryState::kFailed;
  // RFC 8621 §7: a relay says nothing about the final mail store.
  return is_local ? DeliveryState::kDelivered : DeliveryState::kUnknown;
}

// For the recipients that have no reply of their own.
std::string ReplyOfState(const SubmittedMail& mail) {
  using State = SubmittedMail::State;
  if (mail.state == State::kCanceled) return "550 5.0.0 Canceled";
  if (mail.state == State::kHeld) return "451 4.7.0 Held until it is released, because " + mail.DescribeHold();
  if (mail.state == State::kQueued) return "250 2.0.0 Queued";
  return mail.refusal.empty() ? "250 2.0.0 Waiting to be sent" : mail.refusal;
}

}  // namespace

void AppendFates(const queue::QueuedMail& mail, std::vector<QueuedFate>* fates) {
  for (const queue::RecipientStatus& recipient : mail.recipients) {
    QueuedFate fate{.address = recipient.address, .last = SeenBy(recipient.last, queue::Reader::kSender)};
    if (recipient.state == queue::RecipientState::kDelivered) fate.kind = QueuedFate::Kind::kDelivered;
    if (recipient.state == queue::RecipientState::kBounced) fate.kind = QueuedFate::Kind::kFailed;
    fates->push_back(std::move(fate));
  }
}

void AppendFates(const json::object& trace, queue::QueueId id, std::vector<QueuedFate>* fates) {
  for (const json::value& mail : RowsOfTrace(trace, "mails")) {
    if (TextOfTrace(mail, "queue_id") != id.ToString()) continue;
    for (const json::value& row : RowsOfTrace(mail.get_object(), "recipients")) {
      const std::string now = TextOfTrace(row, "now");
      // What a script has discarded looks delivered, as in a DSN.
      const bool is_delivered = now == "delivered" || now == "discarded";
      if (!is_delivered && now != "bounced" && now != "removed") continue;
      fates->push_back({.address = TextOfTrace(row, "address"),
                        .kind = is_delivered ? QueuedFate::Kind::kDelivered : QueuedFate::Kind::kFailed,
                        .last = now == "removed"
                                    ? queue::Attempt{.status = "5.0.0", .answer = "5.0.0 It was removed from the queue"}
                                    : AttemptOfTrace(row)});
    }
  }
}

void NoteDestinations(const mail::Address& named, const std::vector<routing::Destination>& destinations,
                      SubmittedRecipient* recipient) {
  const bool is_single = destinations.size() == 1;
  recipient->is_local = is_single && destinations.front().is_local();
  const bool is_followed = recipient->is_local || (is_single && destinations.front().address == named);
  recipient->target = is_followed ? destinations.front().address.ToString() : std::string();
}

bool ApplyFates(const std::vector<QueuedFate>& fates, SubmittedMail* mail) {
  // A team's Sent copy has the address of the team, and comes after the recipients.
  std::map<std::string_view, const QueuedFate*> by_address;
  for (const QueuedFate& fate : fates) by_address.emplace(fate.address, &fate);
  const std::size_t bytes_max = std::min(kOneReplyBytesMax, kAllRepliesBytesMax / mail->recipients.size());
  bool has_all = true;
  for (SubmittedRecipient& recipient : mail->recipients) {
    if (recipient.status != DeliveryState::kQueued) continue;
    const auto found = by_address.find(recipient.target);
    if (recipient.target.empty()) {
      recipient.status = DeliveryState::kUnknown;
    } else if (found == by_address.end()) {
      has_all = false;
    } else {
      const QueuedFate& fate = *found->second;
      recipient.status = DeliveryStateOf(fate.kind, recipient.is_local);
      recipient.reply = smtp::ToOneLine(recipient.is_local ? ReplyOfMailbox(fate) : ReplyOfRelay(fate), bytes_max);
    }
  }
  return has_all;
}

void StopFollowing(SubmittedMail* mail) {
  for (SubmittedRecipient& recipient : mail->recipients) {
    if (recipient.status == DeliveryState::kQueued) recipient.status = DeliveryState::kUnknown;
  }
}

json::object DeliveryStatusOf(const SubmittedMail& mail) {
  constexpr std::array<std::string_view, 4> kNames{"queued", "yes", "no", "unknown"};
  const std::string usual = ReplyOfState(mail);
  const bool is_canceled = mail.state == SubmittedMail::State::kCanceled;
  const DeliveryState of_canceled = mail.entries.empty() ? DeliveryState::kFailed : DeliveryState::kUnknown;
  json::object statuses;
  for (const SubmittedRecipient& recipient : mail.recipients) {
    statuses[recipient.address.email] = {
        {"smtpReply", recipient.reply.empty() ? usual : recipient.reply},
        {"delivered", kNames.at(std::to_underlying(is_canceled ? of_canceled : recipient.status))},
        {"displayed", "unknown"}};
  }
  return statuses;
}

std::string_view UndoStatusOf(const SubmittedMail& mail) {
  if (mail.state == SubmittedMail::State::kQueued || !mail.entries.empty()) return "final";
  return mail.state == SubmittedMail::State::kCanceled ? "canceled" : "pending";
}

}  // namespace jmap
