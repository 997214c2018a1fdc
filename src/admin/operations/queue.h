// The operations on the queue, the quarantine, traces and the spam filter.
#pragma once

#include "admin/operations/common.h"
#include "admin/operations/filter_model.h"
#include "admin/operations/scheduled.h"
#include "console/day_rows.h"

// clang-format off
namespace admin::op {

inline constexpr std::size_t kQueueIdBytesMax = 64;
inline constexpr std::size_t kQueueCursorBytesMax = 128;
inline constexpr std::size_t kPatternBytesMax = 400;  // The longest address (RFC 5321 §4.5.3.1.3) and some asterisks.
inline constexpr Type kHeldFor = OneOf("quarantine|outgoing|site_script|administrator|moderator|withdrawn|lost_ticket|"
    "failed_archive_copy|failed_copy|unbounceable");
inline constexpr Type kRecipientRole = OneOf("addressee|list_post|list_rest|list_member|archive|addressed_archive|"
    "policy_copy|team_sent_copy|forwarded|returned");
inline constexpr Shape kPause{"Pause", {{Optional(kInteger), {"paused_seconds"}}, {Optional(kText), {"pause_reason"}}}};
inline constexpr Shape kQueuedRecipient{"QueuedRecipient", {{kText, {"address", "destination", "last_answer"}},
    {OneOf("waiting|claimed|held|delivered|bounced"), {"state"}}, {kInteger, {"attempts"}},
    {Optional(kHeldFor), {"hold"}, "Why it is held"}, {Optional(kRecipientRole), {"role"}},
    {Optional(kText), {"next_attempt"}}, {Optional(kInteger), {"due_in_seconds"}}}, &kPause};
inline constexpr Shape kQueueEntry{"QueueEntry", {{kText, {"id", "mail_id", "queued_at", "sender"}},
    {kMailClass, {"class"}}, {kInteger, {"age_seconds", "bytes"}},
    {kInteger, {"waiting", "claimed", "held", "delivered", "bounced"}, "Recipients"},
    {List(kHeldFor), {"holds"}, "Why its recipients are held"},
    {Optional(kText), {"subject", "next_attempt"}}, {Optional(kInteger), {"due_in_seconds"}},
    {Optional(kVerdict), {"verdict"}}}};
inline constexpr Shape kQueuedMail{"QueuedMail", {{kInteger, {"recipients"}},
    {List(kQueuedRecipient), {"first_recipients"}}, {Optional(kText), {"last_answer"}}}, &kQueueEntry};
inline constexpr Shape kQueuedMailDetails{"QueuedMailDetails", {
    {kText, {"received_at", "client_ip", "helo", "account", "protocol"}},
    {Optional(kText), {"origin"}, "Such as `smtp`, `submission`, `rule` or `notice`"},
    {Optional(kText), {"owner"}, "The account that has sent it, or whose rule has"},
    {List(kQueuedRecipient), {"recipients"}}}, &kQueueEntry};
inline constexpr Shape kQueue{"Queue", {{List(kQueuedMail), {"mails"}}, {kInteger, {"examined"}}, kNext, kMissing}};
inline constexpr Shape kQueueGroup{"QueueGroup", {{kText, {"key", "last_answer"}},
    {kInteger, {"mails", "bytes", "waiting", "claimed", "held"}}, {List(kInteger), {"mails_by_age"}},
    {Optional(kText), {"oldest", "next_attempt"}},
    {Optional(kInteger), {"oldest_seconds", "due_in_seconds"}}}, &kPause};
inline constexpr Shape kQueueSummary{"QueueSummary", {{OneOf("destination|sender|class|hold"), {"by"}},
    {kTexts, {"ages"}}, {kQueueGroup, {"total"}}, {List(kQueueGroup), {"groups"}}, {kInteger, {"group_count"}},
    {Optional(kQueueGroup), {"rest"}, "Past 10,000 groups"}, kMissing}};
inline constexpr Shape kQueueChange{"QueueChange", {{Optional(kText), {"id"}},
    {Optional(kInteger), {"examined", "changed", "left", "with_others", "pauses_ended"},
     "In this batch, of a change by criteria"},
    {Optional(kInteger), {"under_hold"}, "Mails of this batch that a legal hold keeps from being removed"},
    {Optional(kInteger), {"waiting_posts"}, "Mails of this batch that are left to the owners of their lists"},
    {Optional(kInteger), {"quarantined"}, "Mails of this batch that a release leaves in quarantine"},
    {Optional(kInteger), {"kept_for_archive"}, "Mails whose copy for an archive a removal has kept"},
    kNext, kMissing}};
inline constexpr Shape kArchiveReplacement{"ArchiveReplacement", {
    {kInteger, {"examined", "changed"}, "Mails of this batch"},
    {kInteger, {"left"}, "Those for which the replacement is no archive"}, kNext, kMissing}};

struct Criteria : Request {
  ScopedAddress sender = SoughtAddress("sender", kCompared, kPatternBytesMax);
  ScopedAddress account = SoughtAddress({"account", "The account that has logged in to send it"}, kCompared);
  ScopedAddress recipient = SoughtAddress("recipient", kCompared, kPatternBytesMax);
  std::string destination = OptionalText("destination", kPatternBytesMax);
  std::string state = Word("state", "waiting|claimed|held");
  std::string hold = Word("hold", kHeldFor.choices);
  std::string cls = Word("class", kMailClass.choices);
  std::optional<std::uint32_t> older_than_seconds = IfGiven(Count("older_than_seconds", 0, UINT32_MAX));
  std::optional<std::uint32_t> newer_than_seconds = IfGiven(Count("newer_than_seconds", 0, UINT32_MAX));
};

struct OfQueuedMail : Request {
  std::string id = Text({"id", "The queue id: the first column of `posthorn queue list`", "ID"}, kQueueIdBytesMax);
};

struct QueueTargets : Criteria {
  std::optional<std::string> id = IfGiven(OptionalText({"id", "One message, in place of all other arguments"},
      kQueueIdBytesMax));
  bool all = Flag({"all", "In place of criteria"});
  std::string after = OptionalText({"after", "The `next` of the previous batch"}, kQueueIdBytesMax);
  bool dry_run = DryRun();
};

// The queue id, or the criteria.
std::string AuditTextOfQueueChange(const Arguments& given);
inline constexpr Audit kQueueAudit{.make_text = AuditTextOfQueueChange};

struct QueueList : Criteria {
  static constexpr Declaration kDeclaration{"queue.list", kReads, "List queued mail", &kQueue,
      {{"GET", "/queue", kAdmin}}};
  std::string after = OptionalText(kAfter, kQueueCursorBytesMax);
  std::uint32_t limit = Count("limit", 50, 200);
  bool subjects = Flag("subjects");
  bool oldest_first = Flag({"oldest_first", "By age within each 20,000 mails, instead of by queue id"});
};

struct QueueTally : Criteria {
  static constexpr Declaration kDeclaration{"queue.tally", kReads, "Count queued mail", &kQueueSummary,
      {{"GET", "/queue-summary", kAdmin}}};
  std::string by = Word("by", "destination|sender|class|hold");
  std::uint32_t limit = Count("limit", 100, 10'000);
};

struct QueueShow : OfQueuedMail {
  static constexpr Declaration kDeclaration{"queue.show", kReads, "Show one queued message with all its recipients",
      &kQueuedMailDetails, {{"GET", "/queue/{id}", kAdmin}}};
};

struct QueueCat : OfQueuedMail {
  static constexpr Declaration kDeclaration{"queue.cat", kReads, "Read a part of a queued mail", &kContent,
      {{"GET", "/queue/{id}/content", kAdmin}}};
  std::uint64_t offset = Number("offset");
};

struct QueueHold : QueueTargets {
  static constexpr Declaration kDeclaration{"queue.hold", kChanges, "Put messages on hold until they are released",
      &kQueueChange, {{"POST", "/queue/hold", kAdmin}}, kQueueAudit};
};

struct QueueRelease : QueueTargets {
  static constexpr Declaration kDeclaration{"queue.release", kChanges,
      "Release messages from hold, or by id from quarantine", &kQueueChange,
      {{"POST", "/queue/release", kAdmin}}, kQueueAudit};
};

struct QueueRequeue : QueueTargets {
  static constexpr Declaration kDeclaration{"queue.requeue", kChanges, "Retry deferred messages now", &kQueueChange,
      {{"POST", "/queue/requeue", kAdmin}}, kQueueAudit};
};

struct QueueRemove : QueueTargets {
  static constexpr Declaration kDeclaration{"queue.remove", kChanges,
      "Delete messages permanently without delivering them", &kQueueChange, {{"POST", "/queue/remove", kAdmin}},
      kQueueAudit};
  bool whole_mail = Flag({"whole_mail", "Also remove messages that have other, non-matching recipients left",
      "--whole-mail"});
};

struct QueueReplaceArchive : Request {
  static constexpr Declaration kDeclaration{"queue.replace_archive", kChanges,
      "Send the queued copies of an archive to the archive that has replaced it", &kArchiveReplacement,
      {{"POST", "/queue/replace-archive", kAdmin}}, {"{archive} {replacement}"}};
  ScopedAddress archive = Address({"archive", "The address that the copies are queued for", "ARCHIVE"}, kCompared);
  ScopedAddress replacement = Address({"replacement", "The archive that is set now", "REPLACEMENT"}, kCompared);
  std::string after = OptionalText({"after", "The `next` of the previous batch"}, kQueueIdBytesMax);
  bool dry_run = DryRun({"dry_run", "Only count the messages", "--dry-run"});
};

// ---- The quarantine ----

inline constexpr Shape kQuarantinedMail{"QuarantinedMail", {{kText, {"id", "sender", "queued_at", "why"}},
    {kInteger, {"bytes"}}, {kTexts, {"reasons"}}, {kBool, {"may_release"}},
    {Optional(kText), {"from", "subject"}}}, &kAddress};
inline constexpr Shape kQuarantine{"Quarantine", {{List(kQuarantinedMail), {"mails"}}, kNext, kMissing}};
inline constexpr Shape kPreview{"Preview", {{kText, {"from", "to", "subject", "text"}},
    {kTexts, {"links", "attachments"}}}};
inline constexpr Shape kReleased{"Released", {{kText, {"id"}}}, &kAddress};

struct OfQuarantined : Request {
  std::string id = Text({"id", "As `posthorn quarantine list` shows it", "ID"}, kQueueIdBytesMax);
  ScopedAddress address = Address(kAccountLabel, kAccount);
};

struct QuarantineList : Request {
  static constexpr Declaration kDeclaration{"quarantine.list", kReads,
      "List quarantined mail, once for each account that it is for", &kQuarantine,
      {{"GET", "/quarantine", kHelpDesk, kOrOwn}}};
  ScopedAddress address = OptionalAddress({"address", "Only that of this account", "[ADDRESS]"}, kAccount);
  std::vector<std::string> domains = Domains(kDomainsOption);
  std::string text = OptionalText({"text", "A part of the recipient, the sender or the subject", "--text TEXT"});
  accounts::Role viewer = CallerRole();
  std::string after = OptionalText(kAfter, kQueueIdBytesMax);
  std::uint32_t limit = Count("limit", 50, 200);
};

struct QuarantineShow : OfQuarantined {
  static constexpr Declaration kDeclaration{"quarantine.show", kReads, "Show a quarantined mail as text", &kPreview,
      {{"GET", "/quarantine/{id}", kAdmin, kOrOwn}}};
};

struct QuarantineRelease : OfQuarantined {
  static constexpr Declaration kDeclaration{"quarantine.release", kChanges,
      "Deliver a quarantined mail to one of its recipients", &kReleased,
      {{"POST", "/quarantine/{id}/release", kHelpDesk, kOrOwn}}, {"{id} {address}"}};
};

struct QuarantineDelete : OfQuarantined {
  static constexpr Declaration kDeclaration{"quarantine.delete", kChanges,
      "Delete a quarantined mail permanently for one of its recipients", &kReleased,
      {{"DELETE", "/quarantine/{id}", kDomainAdmin, kOrOwn}}, {"{id} {address}"}};
  accounts::Role viewer = CallerRole();
};

// ---- Traces ----

inline constexpr std::size_t kTracedBytesMax = 320;
inline constexpr Type kFate =
    OneOf("waiting|claimed|held|delivered|bounced|discarded|removed|expired|expanded|unknown");
inline constexpr Shape kOutcomeAction{"OutcomeAction", {
    {OneOf("keep|fileinto|redirect|discard|reject|vacation|notify|failure|text|warning|calendar"), {"kind"}},
    {Optional(kText), {"target"}, "A folder, an address, or the reason of a warning"},
    {Optional(kText), {"detail", "rule", "place", "result"}}, {Optional(kBool), {"refused", "of_site"}}}};
inline constexpr Shape kOutcome{"Outcome", {{kText, {"text"}, "The answer without the actions"},
    {Optional(kText), {"status", "account"}}, {Optional(kBool), {"remote", "cut"}}, {Optional(kHeldFor), {"hold"}},
    {Optional(OneOf("junk|discarded|inbox|actions")), {"filing"}},
    {Optional(OneOf("script_limit|forged_sender|loop|automatic|spam|unverified|non_member|moderated")), {"cause"}},
    {Optional(OneOf("archive|sent_mail")), {"failed_copy"}}, {Optional(List(kOutcomeAction)), {"actions"}},
    {Optional(kInteger), {"actions_left_out"}}}};
inline constexpr Shape kTracedRecipient{"TracedRecipient", {{kText, {"address"}}, {kInteger, {"attempts"}},
    {Optional(kFate), {"now"}}, {Optional(kText), {"original", "answer", "ended", "destination", "next_attempt"}},
    {Optional(kHeldFor), {"hold"}}, {Optional(kOutcome), {"outcome"}, "The answer as values"},
    {Optional(kBool), {"rejected"}, "A moderator has removed it"},
    {Optional(kText), {"replaced_by"}, "The archive that gets this copy instead"},
    {Optional(kRecipientRole), {"role"}},
    {Optional(kInteger), {"next_in_seconds"}}}, &kPause};
inline constexpr Shape kAttempt{"Attempt", {{kFate, {"state"}},
    {Optional(kText), {"relay", "tls", "answer", "next_attempt"}}, {Optional(kBool), {"sender_told"}},
    {Optional(kHeldFor), {"hold"}}, {Optional(kOutcome), {"outcome"}, "The answer as values"},
    {Optional(kInteger), {"next_in_seconds"}}}, &kAddress};
inline constexpr Shape kTracedEvent{"TracedEvent", {{kText, {"time"}}, {kInteger, {"time_us"}},
    {OneOf("attempt|hold|release|release_by_user|requeue|reclass|judged|expire|remove|moved_to_junk|withdrawn|"
     "withdrawal_undone|approved|rejected"), {"event"}},
    {Optional(kMailClass), {"class"}}, {Optional(kVerdict), {"verdict"}}, {Optional(List(kAttempt)), {"recipients"}},
    {Optional(kText), {"notice", "mail_id", "reason", "withdrawal", "by"}}, {Optional(kTexts), {"accounts"}}}};
inline constexpr Shape kTracedMail{"TracedMail", {
    {Optional(kText), {"time", "mail_id", "queue_id", "sender", "header_from", "subject", "client_ip", "helo",
     "account", "protocol", "notice_about"}},
    {Optional(OneOf("added|present|signed|invitation|report|resent|no_text|too_large|malformed|restyled")), {"footer"},
     "Whether it got its author's footer, or why not"},
    {Optional(kText), {"rule_of"}, "In place of `account`: whose rule has sent it"},
    {Optional(kInteger), {"time_us", "bytes"}}, {Optional(OneOf("direct|queue|retention")), {"path"}},
    {Optional(kMailClass), {"class"}}, {Optional(kTexts), {"aliases"}, "The original recipient addresses"},
    {Optional(kVerdict), {"verdict"}}, {List(kTracedRecipient), {"recipients"}}, {List(kTracedEvent), {"events"}},
    {Optional(kBool), {"more_events"}}}};
inline constexpr Shape kTrace{"Trace", {{List(kTracedMail), {"mails"}}, {kBool, {"more"}}, kNext,
    {Optional(List(kScheduledMail)), {"scheduled"}, "Not in the queue yet; found by `id` or `address`"},
    {Optional(List(kInteger)), {"silent_nodes"}, "Nodes that did not answer"}}};

struct TraceFind : Request {
  static constexpr Declaration kDeclaration{"trace.find", kReads, "Find out what has become of mail", &kTrace,
      {{"GET", "/trace", kHelpDesk, kOrOwn}}};
  static constexpr View kView = View::kTrace;
  std::string id = OptionalText("id", kTracedBytesMax);
  ScopedAddress address = SoughtAddress("address", kTraced, kTracedBytesMax);
  ScopedAddress from = SoughtAddress({"from",
      "Envelope sender or From address; x.test or @x.test is a whole domain, <> the null sender", "--from ADDRESS"},
      kTraced, kTracedBytesMax);
  ScopedAddress to = SoughtAddress({"to", "A recipient; x.test or @x.test is a whole domain", "--to ADDRESS"}, kTraced,
      kTracedBytesMax);
  std::string subject = OptionalText({"subject", "Part of the subject, case-insensitive", "--subject TEXT"},
      kTracedBytesMax);
  std::optional<std::uint64_t> since = IfGiven(Number({"since", "Unix time"}, kUnixSecondsMax));
  std::optional<std::uint64_t> until = IfGiven(Number({"until", "Unix time"}, kUnixSecondsMax));
  std::optional<std::uint64_t> before_us = IfGiven(Number({"before_us", "As `until`, in microseconds"},
      kUnixSecondsMax << 12));
  std::uint32_t limit = Count("limit", 100, 1000);
};

struct TraceQueued : Request {
  static constexpr Declaration kDeclaration{"trace.queued", kReads, "Trace the queued mail of an address or a domain",
      &kTrace, {{"GET", "/trace/queued", kHelpDesk, kOrOwn}}};
  static constexpr View kView = View::kQueuedTrace;
  ScopedAddress address = SoughtAddress("address", kTraced);
  std::string after = OptionalText(kAfter, kQueueCursorBytesMax);
  std::uint32_t limit = Count("limit", 50, 200);
};

// ---- The filter ----

inline constexpr Label kLastLesson{"last", "Make the training durable before responding"};
inline constexpr Shape kListedSender{"ListedSender", {{kText, {"sender"}}, {Optional(OneOf("good|bad")), {"opinion"}},
    {Optional(kText), {"user"}, "Absent: for all"}}};
inline constexpr Shape kSender{"Sender", {{OneOf("good|bad"), {"opinion"}}}, &kListedSender};
inline constexpr Shape kSenders{"Senders", {{List(kSender), {"senders"}}}};
inline constexpr Shape kQuarter{"Quarter", {{kText, {"time"}}, {kInteger, {"received", "sent", "judged", "spam"}},
    {Optional(kInteger), {"queue_age_seconds", "volume_permille"}}}};
inline constexpr Shape kDay{"Day", {{kHealth, {"health"}}, {List(kQuarter), {"quarters"}}}};
inline constexpr Shape kReasonCount{"ReasonCount", {
    {kInteger, {"mails", "spam", "false_positives", "false_negatives"}}}, &kName};
inline constexpr Shape kReasons{"Reasons", {{kReasonCount, {"total"}}, {List(kReasonCount), {"reasons"}}}};
inline constexpr Shape kLearned{"Learned", {{kInteger, {"learned"}},
    {kInteger, {"known"}, "They had this label already"},
    {kInteger, {"surprising"}, "They were classified the other way"},
    {Optional(kFilterModel), {"model"}, "With `last`: whether the training has taken over"}}, &kTraining};
inline constexpr Shape kLabelledMessage{"LabelledMessage", {{kText, {"id"}, "Of its folder"}, {kInteger, {"uid"}},
    {Optional(kBool), {"spam"}}}};
inline constexpr Shape kLearnedImports{"LearnedImports", {{kInteger, {"learned_spam", "learned_good"}}}, &kTraining};
inline constexpr Shape kReplayed{"Replayed", {
    {kInteger, {"examined", "judged", "to_inbox", "to_junk", "held", "reclassed"}, "In this batch"}, kNext, kMissing}};

struct OfSenders : Request {
  std::optional<ScopedAddress> address = IfGiven(OptionalAddress({"address", "Only for mail to this account"},
      kAccount));
  ScopedAddress user = OptionalAddress({"user", "Only for mail to this account (default: all accounts)",
      "--user ADDRESS"}, kPeer);
};

struct OfSender : OfSenders {
  ScopedAddress sender = Address({"sender", "An address or a whole domain", "ADDRESS"}, kCompared);
};

struct SendersList : OfSenders {
  static constexpr Declaration kDeclaration{"senders.list", kReads, "Show the allowlist (good) and the blocklist (bad)",
      &kSenders, {{"GET", "/accounts/{address}/senders", kHelpDesk, kOrOwn}, {"GET", "/senders", kAdmin}}};
  bool site_only = Flag("site_only");
};

struct SendersPut : OfSender {
  static constexpr Declaration kDeclaration{"senders.put", kChanges, "Allow or block a sender", &kSender,
      {{"PUT", "/accounts/{address}/senders", kHelpDesk, kOrOwn, &kSender}, {"PUT", "/senders", kAdmin, 0, &kSender}},
      {"{sender}"}};
  std::string opinion = Word(Required("opinion"), "good|bad");
};

struct SendersRemove : OfSender {
  static constexpr Declaration kDeclaration{"senders.remove", kChanges,
      "Remove a sender from the allowlist or blocklist", &kListedSender,
      {{"DELETE", "/accounts/{address}/senders", kHelpDesk, kOrOwn}, {"DELETE", "/senders", kAdmin}}, {"{sender}"}};
};

struct StatisticsDay : Request {
  static constexpr Declaration kDeclaration{"statistics.day", kReads, "Count the mail of the last 24 hours", &kDay,
      {{"GET", "/statistics/day", kHelpDesk}}};
  std::vector<std::string> domains = Domains();
};

struct StatisticsReasons : Request {
  static constexpr Declaration kDeclaration{"statistics.reasons", kReads,
      "Count the filter's reasons, and the users' corrections", &kReasons, {{"GET", "/statistics/reasons", kHelpDesk}}};
  std::vector<std::string> domains = Domains();
  std::uint32_t days = Count("days", 7, console::kDaysKept);
};

struct FilterCheck : Request {
  static constexpr Declaration kDeclaration{"filter.check", kReads, "Score a message", &kVerdict};
  std::string client = OptionalText("client");
  std::string helo = OptionalText("helo");
  ScopedAddress from = OptionalAddress("from", kCompared);
  ScopedAddress to = SoughtAddress("to", kCompared);
  bool dns = Flag("dns");
  std::uint64_t body_bytes = Body("The message");
};

struct FilterLearn : Request {
  static constexpr Declaration kDeclaration{"filter.learn", kChanges, "Train the filter", &kLearned, {}, {"{label}"}};
  std::string label = Word(Required("label"), "spam|good");
  boost::json::value sizes = Value(Required({"sizes", "Of at most 256 messages, 868352 bytes each"}), List(kInteger));
  bool last = Flag(kLastLesson);
  std::uint64_t body_bytes = Body("The messages, concatenated");
};

struct FilterLearnImported : Request {
  static constexpr Declaration kDeclaration{"filter.learn_imported", kChanges, "Train the filter on imported mail",
      &kLearnedImports};
  ScopedAddress address = SoughtAddress("address", kAccount);
  boost::json::value mails = Value(Required(Secret({"mails", "At most 256"})), List(kLabelledMessage));
  bool last = Flag(kLastLesson);
};

struct FilterReplay : Request {
  static constexpr Declaration kDeclaration{"filter.replay", kChanges,
      "Rescan quarantined and queued mail, and deliver what no longer scores as quarantine", &kReplayed, {}, {"queue"}};
  std::string after = OptionalText({"after", "The `next` of the previous batch"}, kQueueIdBytesMax);
  bool dry_run = DryRun({"dry_run", "Only report what would happen", "--dry-run"});
};

}  // namespace admin::op
