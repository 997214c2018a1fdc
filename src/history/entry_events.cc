#include "history/entry_events.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "queue/entry.h"
#include "store/log/entries.h"

namespace history {
namespace {

// The value of a field that DeliveryPrefix has made: one line, nothing encoded.
std::string_view FieldIn(std::string_view prefix, std::string_view name) {
  const std::size_t at = prefix.find(name);
  if (at == std::string_view::npos) return {};
  prefix.remove_prefix(at + name.size());
  return prefix.substr(0, prefix.find("\r\n"));
}

std::string FooterOutcomeIn(std::string_view fields) {
  if (!fields.contains(mail::kFooterField)) return {};
  return mail::Unfold(mail::FindHeader(fields, mail::kFooterField).value_or("")).substr(0, Headline::kFooterBytesMax);
}

// "<alice@example.test>" without the brackets.
std::string_view WithoutBrackets(std::string_view path) {
  if (path.starts_with('<')) path.remove_prefix(1);
  if (path.ends_with('>')) path.remove_suffix(1);
  return path;
}

// As an ORCPT, for the address under which a recipient was reached. Empty: it is the recipient's own.
std::string OriginalOfSentTo(std::string_view sent_to) {
  std::string original = sent_to.empty() ? "" : "rfc822;";
  for (const char c : sent_to) original += c == '+' ? std::string("+2B") : std::string(1, c);
  return original;
}

bool HasRecordOfEnvelope(const store::DeliverEntry::Target& target) {
  return target.prefix.contains("\nX-Envelope-From: ");
}

// The trace is read by the administrators of all recipients, so it names nothing that holds for only some of them.
std::string VerdictOfTargets(std::span<const store::DeliverEntry::Target> targets) {
  std::vector<std::string> lines;
  for (const store::DeliverEntry::Target& target : targets) {
    if (mail::RoleOfDirectTarget(lines.empty(), HasRecordOfEnvelope(target)) != mail::Role::kArchive)
      lines.push_back(mail::FindVerdict(target.prefix));
  }
  return mail::SharedVerdictOf(lines);
}

// A redirect keeps the envelope of its cause, but its recipients are the choice and the secret of the rule's owner.
void AttributeToRule(mail::Envelope* envelope) {
  envelope->auth_account = envelope->owner.address;
  envelope->protocol.clear();
  for (mail::Recipient& recipient : envelope->recipients) recipient.original.clear();
}

Event EventAt(const replog::EntryView& entry, base::WallTime time) {
  return {.partition = entry.partition, .index = entry.index, .time = time, .what = {}};
}

Event OutcomeAt(const replog::EntryView& entry, queue::OutcomeEntry&& outcome) {
  Event event = EventAt(entry, outcome.attempted_at);
  auto& what = event.what.emplace<Outcome>();
  what.mail = outcome.mail;
  what.form = outcome.form;
  for (queue::OutcomeEntry::Recipient& recipient : outcome.recipients) {
    if (recipient.told) what.notice = entry.index;
    what.recipients.push_back({.recipient = recipient.recipient,
                               .state = recipient.state,
                               .told = recipient.told,
                               .next_attempt = recipient.next_attempt,
                               .relay = std::move(recipient.relay),
                               .cipher = std::move(recipient.cipher),
                               .attempt = std::move(recipient.attempt)});
  }
  return event;
}

Event ArrivalAt(const replog::EntryView& entry, queue::EnqueueEntry&& enqueue, replog::Index about) {
  Event event = EventAt(entry, enqueue.queued_at);
  mail::Envelope& envelope = enqueue.envelope;
  if (mail::IsSentByRule(envelope)) AttributeToRule(&envelope);
  auto& arrival = event.what.emplace<Arrival>(Arrival{.queued = true,
                                                      .cls = entry.cls,
                                                      .size_bytes = entry.body.size_bytes,
                                                      .mail_id = std::move(envelope.id),
                                                      .sender = std::move(envelope.sender),
                                                      .client_ip = std::move(envelope.client_ip),
                                                      .helo = std::move(envelope.helo),
                                                      .auth_account = std::move(envelope.auth_account),
                                                      .protocol = std::move(envelope.protocol),
                                                      .about = about,
                                                      .recipients = {},
                                                      .aliases = std::move(envelope.aliases),
                                                      .verdict = mail::FindVerdict(envelope.fields),
                                                      .headline = {.footer = FooterOutcomeIn(envelope.fields)},
                                                      .is_of_rule = mail::IsSentByRule(envelope),
                                                      .form = envelope.form});
  for (mail::Recipient& recipient : envelope.recipients) {
    if (recipient.original.empty()) recipient.original = OriginalOfSentTo(recipient.sent_to);
    arrival.recipients.push_back({std::move(recipient.address), std::move(recipient.original), recipient.role});
  }
  return event;
}

}  // namespace

std::optional<Event> EventOfMailboxEntry(const replog::EntryView& entry, mail::Form of_all_nodes) {
  if (static_cast<store::EntryType>(entry.type) != store::EntryType::kDeliverDirect) return std::nullopt;
  store::DeliverDirectEntry direct;
  if (!store::DecodeEntry(entry.meta, direct) || direct.delivery.targets.empty()) return std::nullopt;
  Event event = EventAt(entry, base::WallTime(std::chrono::microseconds(direct.delivery.date_us)));
  auto& arrival = event.what.emplace<Arrival>(
      Arrival{.queued = false,
              .cls = entry.cls,
              .size_bytes = entry.body.size_bytes,
              .mail_id = std::string(direct.mail_id),
              .sender = std::string(WithoutBrackets(FieldIn(direct.delivery.targets.front().prefix, "Return-Path: "))),
              .client_ip = std::string(direct.client_ip),
              .helo = std::string(direct.helo),
              .auth_account = std::string(direct.auth_account),
              .protocol = std::string(direct.protocol),
              .about = {},
              .recipients = {},
              .aliases = {direct.aliases.begin(), direct.aliases.end()},
              .verdict = VerdictOfTargets(direct.delivery.targets),
              .headline = {.footer = FooterOutcomeIn(direct.delivery.targets.front().prefix)}});
  // An older node gives an archive's copy no record, so the roles of its deliveries are not known.
  if (std::ranges::none_of(direct.delivery.targets, HasRecordOfEnvelope)) arrival.form = of_all_nodes;
  for (const store::DeliverEntry::Target& target : direct.delivery.targets) {
    const mail::Role role = mail::RoleOfDirectTarget(arrival.recipients.empty(), HasRecordOfEnvelope(target));
    arrival.recipients.push_back({std::string(WithoutBrackets(FieldIn(target.prefix, "Delivered-To: "))),
                                  OriginalOfSentTo(FieldIn(target.prefix, "\nX-Original-To: ")), role});
  }
  return event;
}

std::optional<Event> EventOfQueueEntry(const replog::EntryView& entry) {
  switch (static_cast<queue::EntryType>(entry.type)) {
    case queue::EntryType::kEnqueue:
    case queue::EntryType::kDigest:
    case queue::EntryType::kFollowUp:
      return ArrivalOfQueueEntry(entry);
    case queue::EntryType::kOutcome: {
      auto outcome = queue::OutcomeEntry::Decode(entry.meta);
      if (!outcome.has_value()) return std::nullopt;
      return OutcomeAt(entry, *std::move(outcome));
    }
    case queue::EntryType::kOutcomeWithNotice: {
      auto both = queue::OutcomeWithNoticeEntry::Decode(entry.meta);
      if (!both.has_value()) return std::nullopt;
      return OutcomeAt(entry, std::move(both->outcome));
    }
    case queue::EntryType::kControl: {
      const auto control = queue::ControlEntry::Decode(entry.meta);
      if (!control.has_value()) return std::nullopt;
      Event event = EventAt(entry, control->now);
      event.what = Control{.mail = control->mail,
                           .operation = control->operation,
                           .cls = control->cls,
                           .verdict = mail::FindVerdict(control->fields),
                           .copies = control->archive.empty() ? std::vector<std::uint32_t>() : control->recipients,
                           .archive = control->archive};
      return event;
    }
    case queue::EntryType::kCloseAnswers:
      break;  // Nothing becomes of a mail by it.
  }
  return std::nullopt;
}

std::optional<Event> ArrivalOfQueueEntry(const replog::EntryView& entry) {
  const auto type = static_cast<queue::EntryType>(entry.type);
  if (queue::BringsMail(entry.type) && type != queue::EntryType::kOutcomeWithNotice) {
    auto enqueue = queue::DecodeNewMail(entry.type, entry.meta);
    if (!enqueue.has_value()) return std::nullopt;
    return ArrivalAt(entry, *std::move(enqueue), {});
  }
  if (type != queue::EntryType::kOutcomeWithNotice) return std::nullopt;
  auto both = queue::OutcomeWithNoticeEntry::Decode(entry.meta);
  if (!both.has_value()) return std::nullopt;
  return ArrivalAt(entry, std::move(both->notice), both->outcome.mail);
}

}  // namespace history
