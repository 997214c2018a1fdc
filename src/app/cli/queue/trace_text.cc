#include "app/cli/queue/trace_text.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/trace/attempt_json.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "mail/delivery_status.h"
#include "mail/envelope/role.h"

namespace app {

namespace json = boost::json;

namespace {

std::string Line(const json::object& event, const std::string& text) {
  return fmt::format("  {}  {}\n", LocalTimeOf(event, "time", "%Y-%m-%d %H:%M:%S"), Printable(text));
}

std::string AcceptedText(const json::object& mail) {
  std::string text = "accepted";
  const std::string client = TextOf(mail, "client_ip");
  if (!client.empty()) text += fmt::format(" from {} ({})", client, TextOf(mail, "helo"));
  if (const std::string protocol = TextOf(mail, "protocol"); !protocol.empty()) text += " with " + protocol;
  const std::string aliases = fmt::format("{}", fmt::join(TextsOf(mail, "aliases"), ", "));
  if (!aliases.empty()) text += " for " + aliases;
  if (const std::string account = TextOf(mail, "account"); !account.empty()) text += ", logged in as " + account;
  if (const std::string owner = TextOf(mail, "rule_of"); !owner.empty()) text = "sent by a rule of " + owner;
  if (const std::string about = TextOf(mail, "notice_about"); !about.empty())
    text = "generated: a bounce or other DSN about " + about;
  text += fmt::format("; class {}, {}", TextOf(mail, "class"), ReadableBytes(NumberOf(mail, "bytes")));
  return text + (TextOf(mail, "path") == "direct" ? ", delivered at once" : ", queued");
}

// Returns words only for the copies that the site has added.
std::string RoleText(std::string_view name) {
  const mail::Role role = mail::RoleNamed(name).value_or(mail::Role::kAddressee);
  if (role == mail::Role::kArchive) return " (archive)";
  return mail::IsCopyOfSentMail(role) ? " (copy of sent mail)" : "";
}

}  // namespace

std::string VerdictText(const json::object& mail) {
  const json::value* const value = mail.if_contains("verdict");
  if (value == nullptr || !value->is_object()) return {};
  const json::object& verdict = value->get_object();
  const auto points = [](const json::object& object, std::string_view name) {
    const json::value* const number = object.if_contains(name);
    return number != nullptr && number->is_number() ? number->to_number<double>() : 0.0;
  };
  std::string text = fmt::format("{:.1f}, {}", points(verdict, "score"), TextOf(verdict, "class"));
  std::string_view before = ": ";
  for (const json::object& reason : RowsOf(verdict, "reasons")) {
    const std::string detail = TextOf(reason, "detail");
    text += fmt::format("{}{} {:.1f}{}", before, TextOf(reason, "name"), points(reason, "weight"),
                        detail.empty() ? "" : " (" + detail + ")");
    before = ", ";
  }
  return text;
}

namespace {

// Returns the answer without its status, with `words` in place of its own if there are any.
std::string WithoutStatus(queue::Attempt attempt, std::string words = {}) {
  if (words.empty() && !attempt.status.empty() && attempt.answer.size() > attempt.status.size())
    words = attempt.answer.substr(attempt.status.size() + 1);
  attempt.answer = std::move(words);
  return Render(attempt, queue::Reader::kAdministrator);
}

// Returns "discarded by the alias noreply@example.org", or the like.
std::string DiscardText(const json::object& recipient) {
  const std::string text = WithoutStatus(admin::AttemptIn(recipient));
  return text.empty() ? "discarded" : text;
}

// Returns "delivered to the Junk folder of ann@example.org", or an empty text if no mailbox of ours has the mail.
std::string LocalDeliveryText(const json::object& recipient) {
  const queue::Attempt attempt = admin::AttemptIn(recipient);
  if (attempt.filing == queue::Filing::kByActions) return WithoutStatus(attempt);
  if (attempt.filing != queue::Filing::kInbox && attempt.filing != queue::Filing::kJunk) return {};
  const std::string_view folder = attempt.filing == queue::Filing::kJunk ? "Junk folder" : "mailbox INBOX";
  return WithoutStatus(
      attempt, fmt::format("delivered to the {}{}{}", folder, attempt.account.empty() ? "" : " of ", attempt.account));
}

std::string HeldText(const json::object& recipient) {
  const std::optional<queue::Hold> hold = admin::AttemptIn(recipient).hold;
  std::string answer = TextOf(recipient, "answer");
  if (hold == queue::Hold::kModerator) return answer;
  return fmt::format("held, until an operator releases or removes it{}{}{}",
                     hold ? fmt::format(" ({})", ToString(*hold)) : "", answer.empty() ? "" : ": ", answer);
}

std::string AttemptText(const json::object& recipient) {
  const std::string state = TextOf(recipient, "state");
  if (state == "discarded") return TextOf(recipient, "address") + ": " + DiscardText(recipient);
  const std::string relay = TextOf(recipient, "relay");
  const std::string local = LocalDeliveryText(recipient);
  const std::string tls = TextOf(recipient, "tls");
  std::string text = TextOf(recipient, "address") + ": ";
  text += !local.empty() ? local : state == "waiting" ? "deferred" : state;
  if (!relay.empty() && relay != "local") text += (state == "delivered" ? " to " : " at ") + relay;
  if (!tls.empty()) text += fmt::format(" ({})", tls);
  if (const std::string answer = TextOf(recipient, "answer"); !answer.empty() && local.empty()) text += ": " + answer;
  if (state == "waiting") text += fmt::format("; next attempt in {}", DurationOf(recipient, "next_in_seconds"));
  if (FlagOf(recipient, "sender_told")) text += "; its sender is notified";
  return text;
}

std::string EventLines(const json::object& event) {
  const std::string what = TextOf(event, "event");
  if (what == "release_by_user") return Line(event, "released by its recipient, or passed on to a list");
  if (what == "expire")
    return Line(event, "removed: it was quarantined for filter.held_days, or a recipient deleted it");
  if (what == "approved" || what == "rejected")
    return Line(event,
                fmt::format("{}: {} by {}", fmt::join(TextsOf(event, "accounts"), ", "), what, TextOf(event, "by")));
  if (what == "moved_to_junk") {
    return Line(event, fmt::format("{}: moved to Junk, still unread: {}", fmt::join(TextsOf(event, "accounts"), ", "),
                                   TextOf(event, "reason")));
  }
  if (what == "withdrawn" || what == "withdrawal_undone") {
    return Line(event, fmt::format("{}: {} (withdrawal {})", fmt::join(TextsOf(event, "accounts"), ", "),
                                   what == "withdrawn" ? "withdrawn by an administrator" : "put back",
                                   TextOf(event, "withdrawal")));
  }
  if (what == "judged") {
    const std::string verdict = VerdictText(event);
    return Line(event, verdict.empty() ? "not scanned: the filter is off" : "verdict " + verdict);
  }
  if (what != "attempt") {
    const std::string cls = TextOf(event, "class");
    return Line(event, "operator: " + what + (cls.empty() ? "" : " to class " + cls));
  }
  std::string lines;
  for (const json::object& recipient : RowsOf(event, "recipients")) lines += Line(event, AttemptText(recipient));
  if (const std::string notice = TextOf(event, "notice"); !notice.empty()) {
    lines += Line(event, "DSN " + notice + " queued");
  }
  return lines;
}

std::string WaitText(const json::object& recipient) {
  const bool is_due = NumberOf(recipient, "next_in_seconds") == 0;
  std::string text = "waits, " + (is_due ? "due now" : "next attempt in " + DurationOf(recipient, "next_in_seconds"));
  const std::string destination = TextOf(recipient, "destination");
  if (!destination.empty()) text += " for " + destination;
  if (recipient.contains("paused_seconds")) {
    return text + fmt::format("; that destination is paused for {}: {}", DurationOf(recipient, "paused_seconds"),
                              TextOf(recipient, "pause_reason"));
  }
  const std::string answer = TextOf(recipient, "answer");
  return answer.empty() ? text : text + ", because: " + answer;
}

// Where it is while the queue has it, else how it ended: what its reader did with it since is not known.
std::string FateText(const json::object& recipient, bool is_direct) {
  const std::string now = TextOf(recipient, "now");
  const std::string answer = TextOf(recipient, "answer");
  const std::string because = answer.empty() ? "" : ": " + answer;
  const std::string ended = LocalTimeOf(recipient, "ended", "%Y-%m-%d %H:%M:%S");
  const std::string at = ended.empty() ? "" : " at " + ended;
  if (now == "delivered" && is_direct && answer.empty()) return "delivered to the mailbox INBOX" + at;
  if (const std::string local = LocalDeliveryText(recipient); now == "delivered" && !local.empty()) return local + at;
  if (now == "delivered") return "delivered" + at + because;
  if (now == "discarded") return DiscardText(recipient) + at;
  if (now == "waiting") return WaitText(recipient);
  if (now == "claimed") return "is being delivered now";
  if (FlagOf(recipient, "rejected")) return answer + at;
  if (now == "held") return HeldText(recipient);
  if (now == "bounced") return "bounced" + at + because;
  if (now == "expired") return answer + "," + at + "; `posthorn undelete` can bring it back for a while";
  if (now == "removed") return "removed by an operator" + at;
  return "not in the queue any more; how it ended is not in the history";
}

bool IsStillWithdrawn(const json::object& mail, const std::string& address) {
  std::set<std::string> in_force;
  for (const json::object& event : RowsOf(mail, "events")) {
    if (std::ranges::count(TextsOf(event, "accounts"), address) == 0) continue;
    const std::string what = TextOf(event, "event");
    if (what == "withdrawn") in_force.insert(TextOf(event, "withdrawal"));
    if (what == "withdrawal_undone") in_force.erase(TextOf(event, "withdrawal"));
  }
  return !in_force.empty();
}

std::string FooterOutcomeText(const std::string& outcome) {
  constexpr std::pair<std::string_view, std::string_view> kReasons[] = {
      {"present", "the mail has it already"},      {"signed", "the mail is signed or encrypted"},
      {"invitation", "the mail is an invitation"}, {"report", "the mail is a receipt or a report"},
      {"resent", "the mail is redirected"},        {"no_text", "the mail has no text"},
      {"too_large", "the text is too large"},      {"malformed", "the text is malformed"}};
  for (const auto& [name, reason] : kReasons) {
    if (name == outcome) return fmt::format("no footer added: {}", reason);
  }
  if (outcome == "restyled") return "has the footer, but the mail's own styles may hide it";
  return "footer " + Printable(outcome);
}

}  // namespace

std::string TracedMailText(const json::object& mail) {
  const std::string mail_id = TextOf(mail, "mail_id");
  const std::string queue_id = TextOf(mail, "queue_id");
  std::string text = fmt::format("{}{}{}{}", mail_id.empty() ? "mail" : mail_id, queue_id.empty() ? "" : " (queue id ",
                                 queue_id, queue_id.empty() ? "" : ")");
  const bool is_known = mail.contains("sender");
  if (is_known) text += fmt::format("  from <{}>", Printable(TextOf(mail, "sender")));
  text += "\n";
  if (mail.contains("header_from")) text += fmt::format("  From: {}\n", Printable(TextOf(mail, "header_from")));
  if (mail.contains("subject")) text += fmt::format("  Subject: {}\n", Printable(TextOf(mail, "subject")));
  if (!is_known) text += "  it was accepted before the history begins\n";
  if (is_known && TextOf(mail, "path") != "retention") text += Line(mail, AcceptedText(mail));
  if (mail.contains("footer")) text += Line(mail, FooterOutcomeText(TextOf(mail, "footer")));
  if (const std::string verdict = VerdictText(mail); !verdict.empty()) text += Line(mail, "verdict " + verdict);
  for (const json::object& event : RowsOf(mail, "events")) text += EventLines(event);
  if (FlagOf(mail, "more_events")) text += "  (and more)\n";
  for (const json::object& recipient : RowsOf(mail, "recipients")) {
    const std::string original = TextOf(recipient, "original");
    const std::string address = TextOf(recipient, "address");
    const std::string plain = mail::FromXtext(original.substr(original.find(';') + 1));
    const std::string for_whom = plain.empty() ? RoleText(TextOf(recipient, "role")) : fmt::format(" (for {})", plain);
    const bool is_direct = TextOf(mail, "path") == "direct";
    const bool is_local = is_direct || !LocalDeliveryText(recipient).empty();
    std::string fate = FateText(recipient, is_direct);
    if (is_local && IsStillWithdrawn(mail, address)) fate += "; withdrawn since";
    if (recipient.contains("replaced_by")) fate += "; the archive was replaced by " + TextOf(recipient, "replaced_by");
    text += fmt::format("  {}: {}{}: {}\n", recipient.contains("ended") ? "end" : "now", Printable(address),
                        Printable(for_whom), Printable(fate));
  }
  return text;
}

}  // namespace app
