#include "vobject/itip/invitation_mail.h"

#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "mail/ascii.h"

namespace vobject::itip {
namespace {

constexpr std::size_t kTitleBytesMax = 150;

struct Wording {
  std::string_view subject;
  std::string_view deed;
};

Wording WordingOf(const Outgoing& message, const Component& part) {
  if (message.calendar.Has("METHOD", "CANCEL")) return {"Cancelled", "has cancelled this, or your invitation to it"};
  if (message.calendar.Has("METHOD", "REQUEST"))
    return message.is_update ? Wording{"Updated invitation", "has updated this invitation"}
                             : Wording{"Invitation", "invites you"};
  if (message.calendar.Has("METHOD", "COUNTER")) return {"New time proposed", "proposes another time"};
  if (message.calendar.Has("METHOD", "DECLINECOUNTER"))
    return {"New time declined", "has declined your proposal, so the time stays"};
  const std::string answer = AnswerOf(*part.Find("ATTENDEE"));
  if (answer == kAccepted) return {"Accepted", "has accepted"};
  if (answer == kDeclined) return {"Declined", "has declined"};
  return answer == kTentative ? Wording{"Tentative", "has tentatively accepted"} : Wording{"Reply", "has replied"};
}

// Returns "2027-01-04 09:30", or the first half for a date.
std::string TextOfTime(LocalTime time, bool is_date) {
  const std::string digits = FormatLocal(time);
  const std::string day = fmt::format("{}-{}-{}", digits.substr(0, 4), digits.substr(4, 2), digits.substr(6, 2));
  return is_date ? day : fmt::format("{} {}:{}", day, digits.substr(9, 2), digits.substr(11, 2));
}

// The times are in the zone of the event, since the reader's is unknown.
std::string TextOfTimes(const Meeting& meeting, const Component& part) {
  const Property* const property = part.Find(part.Find("DTSTART") != nullptr ? "DTSTART" : "DUE");
  const std::optional<DateTime> start = meeting.zones().Read(property);
  if (!start) return {};
  const Times times = meeting.TimesOf(part);
  const LocalTime end = start->zone.value_or(Zone()).ToLocal(*times.end) - std::chrono::days(start->is_date ? 1 : 0);
  std::string text = TextOfTime(start->local, start->is_date);
  if (end > start->local) {
    const std::string until = TextOfTime(end, start->is_date);
    text += " to " + (FormatDate(end) == FormatDate(start->local) ? until.substr(until.find(' ') + 1) : until);
  }
  const std::string_view zone = property->ParameterValue("TZID");
  if (start->zone) text += fmt::format(" ({})", zone.empty() ? "UTC" : zone);
  if (part.Find("RRULE") != nullptr) text += ", repeating";
  if (part.Find("RECURRENCE-ID") != nullptr) text += ", one instance of a series";
  return text;
}

}  // namespace

// Outlook shows an invitation as one only if it is the last alternative, and has its method in Content-Type too.
InvitationMail ComposeInvitation(const Outgoing& message, std::string_view writer) {
  const Meeting meeting(message.calendar);
  const Component& part = meeting.parts().begin()->second;
  const std::string_view method = message.calendar.Value("METHOD");
  const Property* const sender = part.Find(method == "REPLY" || method == "COUNTER" ? "ATTENDEE" : "ORGANIZER");
  const std::string name(AddressOf(sender) == message.from ? sender->ParameterValue("CN") : "");
  const std::string title(base::CutText(part.Text("SUMMARY"), kTitleBytesMax));
  const Wording wording = WordingOf(message, part);

  std::string text = fmt::format("{} {}:\n\n", name.empty() ? message.from : name, wording.deed);
  const auto add_line = [&text](std::string_view label, std::string_view value) {
    if (!value.empty()) text += fmt::format("{:<11}{}\n", label, value);
  };
  add_line("What:", title);
  for (const auto& [key, one] : meeting.parts()) {
    add_line("When:", TextOfTimes(meeting, one));
    if (key == kSeries) break;
  }
  add_line("Where:", part.Text("LOCATION"));
  for (const Property* const attendee : part.FindAll("ATTENDEE")) {
    if (method != "REQUEST" || !attendee->HasParameter("CUTYPE", "ROOM") || AnswerOf(*attendee) != kDeclined) continue;
    const std::string room(attendee->ParameterValue("CN"));
    add_line("Room:", (room.empty() ? AddressOf(attendee) : room) + " has declined, and is not booked");
  }
  if (method == "COUNTER") add_line("Answer:", mail::LowerAscii(AnswerOf(*sender)));
  if (method != "REQUEST" && method != "CANCEL") add_line("Comment:", part.Text("COMMENT"));
  add_line("Organizer:", AddressOf(meeting.organizer()));
  add_line("Sent by:", writer);
  if (const std::string description = part.Text("DESCRIPTION"); !description.empty()) text += "\n" + description + "\n";

  return {.header = {.from = {name, message.from}, .subject = fmt::format("{}: {}", wording.subject, title)},
          .body = {.type = "multipart/alternative",
                   .parts = {{.content = std::move(text), .encoding = mail::PartEncoding::kQuotedPrintable},
                             {.type = fmt::format("text/calendar; charset=utf-8; method={}", method),
                              .content = Write(message.calendar),
                              .encoding = mail::PartEncoding::kBase64}}}};
}

}  // namespace vobject::itip
