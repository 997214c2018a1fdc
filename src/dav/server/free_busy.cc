#include "dav/server/free_busy.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "dav/server/listing.h"
#include "mail/address/address_domain.h"
#include "scheduling/busy_time.h"
#include "scheduling/room_domains.h"
#include "scheduling/roster.h"
#include "vobject/itip/meeting.h"

namespace dav {
namespace {

using async::Task;
using vobject::Component;
using BusyPeriods = std::vector<vobject::BusyPeriod>;

// Returns the VFREEBUSY of the request, and its range.
Outcome<std::pair<Component, vobject::Period>> ParseFreeBusyRequest(std::string_view body) {
  base::Result<Component> calendar = vobject::Parse(body);
  if (!calendar) return Violates("C:valid-calendar-data", calendar.error().message());
  const auto request = std::ranges::find(calendar->components, "VFREEBUSY", &Component::name);
  if (!calendar->Has("METHOD", "REQUEST") || request == calendar->components.end()) {
    return Violates("C:valid-scheduling-message", "The outbox takes only requests for free/busy.");
  }
  const std::optional<vobject::Time> start = vobject::ParseUtc(request->Value("DTSTART"));
  const std::optional<vobject::Time> end = vobject::ParseUtc(request->Value("DTEND"));
  if (!start || !end || *start >= *end || request->Find("ATTENDEE") == nullptr) {
    return Violates("C:valid-scheduling-message", "The request needs an attendee, and a start and a later end in UTC.");
  }
  if (request->FindAll("ATTENDEE").size() > vobject::kAttendeesMax) {
    return Violates("C:max-attendees-per-instance", "The request has too many attendees.");
  }
  return std::pair(std::move(*request), vobject::Period{*start, *end});
}

// Errors: kNotFound, kDenied, kLimit, and temporary ones.
Task<base::Result<BusyPeriods>> FindBusyTimeOf(const Call* call, std::string address, vobject::Query* query,
                                               std::string masked_uid) {
  const scheduling::World* const world = call->services->world;
  scheduling::Roster roster(world);
  CO_RETURN_IF_ERROR(co_await roster.Add({address}));
  const std::string owner(roster.OwnerOf(address));
  if (owner.empty()) co_return base::Error(base::Errc::kNotFound, "no account has this address");
  ASSIGN_OR_CO_RETURN(store::Account account, co_await world->mail()->FindAccount(owner));
  std::string domain(mail::DomainOf(call->user().address));
  ASSIGN_OR_CO_RETURN(const bool is_colleague,
                      co_await scheduling::ServesDomain(world->mail(), account, std::move(domain)));
  const bool sees_as_colleague = is_colleague && call->services->colleagues_see_each_other();
  ASSIGN_OR_CO_RETURN(std::vector<collections::Collection> calendars,
                      co_await call->access.ListBusyCalendars(std::move(account), sees_as_colleague));
  co_return co_await scheduling::FindBusyTime(world, std::move(calendars), query,
                                              {std::move(masked_uid), call->user().account});
}

// RFC 5546 §3.6.
std::string_view RequestStatusOf(const base::Result<BusyPeriods>& periods) {
  if (periods) return "2.0;Success";
  if (periods.error().code() == base::Errc::kNotFound) return "3.7;Invalid calendar user";
  return periods.error().code() == base::Errc::kDenied ? "3.8;No authority" : "5.1;Service unavailable";
}

// RFC 5546 §3.3.3. The organizer is only repeated, since the rights are those of the user who has logged in.
std::string WriteFreeBusyReply(const Component& request, const vobject::Property& attendee, Component busy) {
  for (const std::string_view name : {"UID", "ORGANIZER"}) {
    if (const vobject::Property* const property = request.Find(name)) busy.Set(*property);
  }
  busy.Set(attendee);
  Component calendar = vobject::NewCalendar();
  calendar.Add("METHOD", "REPLY");
  calendar.components.push_back(std::move(busy));
  return vobject::Write(calendar);
}

}  // namespace

Task<Reply> RunFreeBusyQuery(Call* call, const Report* report) {
  const scheduling::World* const world = call->services->world;
  const vobject::Period range = std::get<FreeBusyReport>(report->details).range;
  vobject::Query query{.range = range, .floating = {}};
  collections::Collection asked = call->target.view->collection;
  asked.properties.is_transparent = false;  // That property concerns only its owner's free/busy (RFC 6638 §9.1).
  ASSIGN_OR_CO_RETURN(BusyPeriods periods, co_await scheduling::FindBusyTime(world, {std::move(asked)}, &query));
  Component calendar = vobject::NewCalendar();
  calendar.components.push_back(vobject::MakeFreeBusy(std::move(periods), range, world->Now()));
  net::http::Response response{.headers = {{"Content-Type", "text/calendar; charset=utf-8"}},
                               .body = vobject::Write(calendar)};
  CO_RETURN_IF_ERROR(co_await call->Hold(response.body.size()));
  co_return std::move(response);
}

Task<Reply> PostToOutbox(Call* call) {
  ASSIGN_OR_CO_RETURN(const auto parsed, ParseFreeBusyRequest(call->request.body));
  const auto& [request, range] = parsed;
  vobject::Query query{.range = range, .floating = {}};
  // Apple's extension: a meeting that is being moved does not keep its own attendees busy.
  const std::string masked_uid(request.Value("X-CALENDARSERVER-MASK-UID"));
  Listing listing(call, {}, "C:schedule-response");
  for (const vobject::Property* const attendee : request.FindAll("ATTENDEE")) {
    base::Result<BusyPeriods> periods =
        co_await FindBusyTimeOf(call, vobject::itip::AddressOf(attendee), &query, masked_uid);
    if (!periods && FailureOf(periods.error()).cause) co_return periods.error();
    std::string xml =
        Element("C:recipient", Href(attendee->value)) + Element("C:request-status", RequestStatusOf(periods));
    if (periods) {
      Component busy = vobject::MakeFreeBusy(*std::move(periods), range, call->services->world->Now());
      xml += Element("C:calendar-data", EscapeXml(WriteFreeBusyReply(request, *attendee, std::move(busy))));
    }
    CO_RETURN_IF_ERROR(co_await listing.AddXml(Element("C:response", xml)));
  }
  co_return listing.Finish(200);
}

}  // namespace dav
