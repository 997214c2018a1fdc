#include "admin/queue/queue_selection.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::RecipientStatus;

namespace {

constexpr std::string_view kNullSender = "<>";

bool MatchesSender(std::string_view pattern, std::string_view sender) {
  if (pattern.empty()) return true;
  if (pattern == kNullSender) return sender.empty();
  return MatchesPattern(pattern, sender);
}

// "mx:x.test" also goes by "x.test": the kind of the next hop may be left out. So does whatever next hop the domain
// x.test has a route to, since who names a domain means its mail.
bool MatchesDestination(std::string_view pattern, const RecipientStatus& recipient) {
  const std::string_view destination = recipient.destination;
  if (MatchesPattern(pattern, destination)) return true;
  const std::size_t colon = destination.find(':');
  if (colon != std::string_view::npos && MatchesPattern(pattern, destination.substr(colon + 1))) return true;
  const std::string_view address = recipient.address;
  return MatchesPattern(pattern, mail::DomainOf(address));
}

}  // namespace

Result<QueueSelection> QueueSelection::Parse(const Arguments& arguments) {
  ASSIGN_OR_RETURN(const op::Criteria criteria, op::Parse<op::Criteria>(arguments));
  return Of(criteria);
}

Result<QueueSelection> QueueSelection::Of(const op::Criteria& request) {
  QueueSelection selection;
  selection.sender = request.sender.text();
  selection.account = request.account.text();
  selection.recipient = request.recipient.text();
  selection.destination = mail::Trim(request.destination);
  if (selection.destination.empty() && !request.destination.empty()) {
    return Error(Errc::kInvalid, "the argument \"destination\" has no name");
  }
  if (!request.state.empty()) {
    selection.state = queue::ParseRecipientState(request.state);
    if (!selection.state.has_value() || IsOver(*selection.state)) {
      return Error(Errc::kInvalid, fmt::format("a recipient's state is one of {}", fmt::join(StateNames(), ", ")));
    }
  }
  selection.hold = queue::ParseHold(request.hold);
  if (!request.hold.empty() && !selection.hold.has_value())
    return Error(Errc::kInvalid, fmt::format("the reason of a hold is one of {}", fmt::join(queue::kHoldNames, ", ")));
  if (!request.cls.empty()) {
    selection.cls = mail::ParseClass(request.cls);
    if (!selection.cls.has_value()) {
      return Error(Errc::kInvalid, fmt::format("a class is one of {}", fmt::join(ClassNames(), ", ")));
    }
  }
  if (request.older_than_seconds) selection.older_than = std::chrono::seconds(*request.older_than_seconds);
  if (request.newer_than_seconds) selection.newer_than = std::chrono::seconds(*request.newer_than_seconds);
  return selection;
}

bool QueueSelection::IsEverything() const {
  return sender.empty() && account.empty() && recipient.empty() && destination.empty() && !state.has_value() &&
         !hold.has_value() && !cls.has_value() && !older_than.has_value() && !newer_than.has_value();
}

bool QueueSelection::Matches(const QueuedMail& mail, base::WallTime now) const {
  if (older_than.has_value() && now - mail.queued_at <= *older_than) return false;
  if (newer_than.has_value() && now - mail.queued_at >= *newer_than) return false;
  if (!MatchesSender(sender, mail.envelope.sender)) return false;
  if (!account.empty() && !mail::EqualsIgnoreCase(account, mail.envelope.auth_account)) return false;
  return std::ranges::any_of(mail.recipients, [&](const RecipientStatus& r) { return MatchesRecipient(mail, r); });
}

bool QueueSelection::MatchesRecipient(const QueuedMail& mail, const RecipientStatus& status) const {
  if (IsOver(status.state) || !MatchesHold(mail, status)) return false;
  if (state.has_value() && status.state != *state) return false;
  if (!recipient.empty() && !MatchesPattern(recipient, status.address)) return false;
  return destination.empty() || MatchesDestination(destination, status);
}

bool QueueSelection::MatchesHold(const QueuedMail& mail, const RecipientStatus& status) const {
  if (hold.has_value() && status.last.hold != hold) return false;
  return !cls.has_value() || mail.cls == cls || (cls == mail::Class::kHeld && status.last.hold == queue::Hold::kFilter);
}

bool QueueSelection::MatchesAllRecipients(const QueuedMail& mail) const {
  return std::ranges::all_of(mail.recipients,
                             [&](const RecipientStatus& r) { return IsOver(r.state) || MatchesRecipient(mail, r); });
}

std::string QueueSelection::ToText() const {
  if (IsEverything()) return "all";
  std::string text;
  const auto add = [&text](std::string_view name, std::string_view value) {
    if (!value.empty()) text += fmt::format("{}{}={}", text.empty() ? "" : " ", name, value);
  };
  add("sender", sender);
  add("account", account);
  add("recipient", recipient);
  add("destination", destination);
  if (state.has_value()) add("state", ToString(*state));
  if (hold.has_value()) add("hold", ToString(*hold));
  if (cls.has_value()) add("class", ToString(*cls));
  if (older_than.has_value()) add("older_than", fmt::format("{}s", older_than->count()));
  if (newer_than.has_value()) add("newer_than", fmt::format("{}s", newer_than->count()));
  return text;
}

// Greedy, with one place to come back to: the last asterisk. Later ones make earlier choices moot, so the time is
// bounded by the product of the two sizes.
bool MatchesPattern(std::string_view pattern, std::string_view text) {
  std::string of_domain;
  if (pattern.starts_with('@')) {
    of_domain = fmt::format("*{}", pattern);
    pattern = of_domain;
  }
  std::size_t at = 0;
  std::size_t in_text = 0;
  std::size_t star = std::string_view::npos;
  std::size_t after_star = 0;
  while (in_text < text.size()) {
    if (at < pattern.size() && pattern[at] == '*') {
      star = at++;
      after_star = in_text;
    } else if (at < pattern.size() && mail::LowerAscii(pattern[at]) == mail::LowerAscii(text[in_text])) {
      ++at;
      ++in_text;
    } else if (star != std::string_view::npos) {
      at = star + 1;
      in_text = ++after_star;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

std::vector<std::string> StateNames() {
  std::vector<std::string> names;
  for (const auto& [state, name] : queue::kRecipientStates) {
    if (!IsOver(state)) names.emplace_back(name);
  }
  return names;
}

std::vector<std::string> ClassNames() {
  std::vector<std::string> names;
  for (const mail::ClassRule& rule : mail::kClassRules) names.emplace_back(rule.name);
  return names;
}

}  // namespace admin
