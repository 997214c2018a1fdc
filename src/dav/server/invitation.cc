#include "dav/server/invitation.h"

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include "mail/ascii.h"
#include "mail/text/charset.h"
#include "net/http/target.h"
#include "scheduling/reception.h"

namespace dav {
namespace {

namespace itip = vobject::itip;
using async::Task;
using ClickAction = scheduling::Click::Action;

struct ClickRow {
  std::string_view name;
  ClickAction action;
};

constexpr ClickRow kClicks[] = {
    {"show", ClickAction::kShow},
    {"apply", ClickAction::kApply},
    {"accepted", ClickAction::kAnswer},
    {"tentative", ClickAction::kAnswer},
    {"declined", ClickAction::kAnswer},
    {"take", ClickAction::kTakeProposal},
    {"refuse", ClickAction::kRefuseProposal},
};

using ClickQuery = std::map<std::string, std::string, std::less<>>;

Outcome<scheduling::Click> ReadClick(ClickQuery query) {
  const auto* const row = std::ranges::find(kClicks, query["invitation"], &ClickRow::name);
  if (row == std::end(kClicks))
    return Failure{400, "The action must be show, apply, accepted, tentative, declined, take or refuse."};
  scheduling::Click click{.calendar = nullptr, .action = row->action, .names_author = query.contains("sender")};
  if (row->action == ClickAction::kAnswer) click.answer.partstat = mail::UpperAscii(row->name);
  click.answer.comment = query["comment"];
  if (!mail::IsValidUtf8(click.answer.comment)) return Failure{400, "The comment must be UTF-8."};
  if (query.contains("instance")) {
    const std::optional<itip::Slot> instance = itip::ParseSlot(query["instance"], query["instance"]);
    if (!instance) return Failure{400, "The instance must be a date, or a time in UTC."};
    click.answer.keys = {instance->start};
  }
  if (query.contains("start") || query.contains("end")) {
    click.answer.proposal = itip::ParseSlot(query["start"], query["end"]);
    if (row->action != ClickAction::kAnswer || !click.answer.proposal ||
        click.answer.proposal->start == click.answer.proposal->end)
      return Failure{400, "A proposal needs an answer, a start and a later end, both dates or both times in UTC."};
  }
  return click;
}

// Makes the calendar that has the meeting the target, because an event stays where it is.
Task<Outcome<>> FollowMeeting(Call* call, std::string uid) {
  Resource& target = call->target;
  const store::AccountId owner = target.index->account();
  ASSIGN_OR_CO_RETURN(const auto calendars,
                      co_await scheduling::OwnCalendars::Open(call->services->world, owner, target.index));
  const scheduling::Located found = calendars.FindByUid(uid);
  target.object = found.object;
  if (found.object == nullptr || found.calendar == target.index) co_return Outcome<>();
  ASSIGN_OR_CO_RETURN(std::vector<collections::View> views, co_await call->access.List());
  const auto view = std::ranges::find_if(
      views, [&](const collections::View& one) { return one.collection.mailbox.id == found.calendar->mailbox().id; });
  if (view == views.end()) co_return NeedsPrivilege(HrefOf(target.path), "D:write");
  target.path.collection = view->name;
  target.view = std::make_shared<const collections::View>(std::move(*view));
  target.index = found.calendar;
  co_return Outcome<>();
}

boost::json::value TextUnlessEmpty(std::string_view text) {
  return text.empty() ? boost::json::value() : boost::json::value(text);
}

boost::json::value DescribeProposal(const itip::Proposal& proposal) {
  constexpr std::array<std::string_view, 4> kStates{"open", "taken", "refused", "outdated"};
  const itip::Slot& slot = proposal.slot;
  return boost::json::object{{"state", kStates.at(std::to_underlying(proposal.state))},
                             {"attendee", proposal.attendee},
                             {"answer", proposal.answer},
                             {"start", slot.Format(slot.start)},
                             {"end", slot.Format(slot.end)},
                             {"instance", TextUnlessEmpty(proposal.key ? vobject::FormatUtc(*proposal.key) : "")},
                             {"is_for_series", proposal.is_for_series},
                             {"comment", TextUnlessEmpty(proposal.comment)}};
}

net::http::Response DescribeReceipt(const scheduling::Reception& reception, const scheduling::Receipt& receipt,
                                    Path path, bool is_dry_run) {
  using State = itip::Applied::State;
  constexpr std::array<std::string_view, 5> kDoubts{"", "other_sender", "new_organizer", "no_organizer", "uninvited"};
  path.object = receipt.name;
  const bool is_pending = receipt.state == State::kChanged && is_dry_run;
  const bool is_refused = receipt.state == State::kRefused;
  boost::json::array sent;
  for (const scheduling::Receipt::Sent& one : receipt.sent)
    sent.push_back(
        boost::json::object{{"method", one.method}, {"to", boost::json::array(one.to.begin(), one.to.end())}});
  const boost::json::object answer{
      {"method", TextUnlessEmpty(reception.message().method)},
      {"uid", reception.message().uid},
      {"sender", TextUnlessEmpty(reception.author())},
      {"state", is_refused   ? "refused"
                : is_pending ? "pending"
                             : "current"},
      {"effect", receipt.code},
      {"reason", receipt.note},
      {"doubt", TextUnlessEmpty(is_pending || is_refused ? kDoubts.at(std::to_underlying(receipt.doubt)) : "")},
      {"href", TextUnlessEmpty(receipt.name.empty() ? "" : HrefOf(path))},
      {"organizer", TextUnlessEmpty(receipt.organizer)},
      {"answer", TextUnlessEmpty(receipt.answer)},
      {"proposal", receipt.proposal ? DescribeProposal(*receipt.proposal) : boost::json::value()},
      {"sent", std::move(sent)},
      {"calendar", TextUnlessEmpty(reception.text())}};
  return {.headers = {{"Content-Type", "application/json"}}, .body = boost::json::serialize(answer)};
}

}  // namespace

Task<Reply> PostInvitation(Call* call) {
  constexpr std::size_t kParametersMax = 16;
  const net::http::Parameters parameters = net::http::ParseQuery(call->request.target, kParametersMax);
  const ClickQuery query(parameters.begin(), parameters.end());
  ASSIGN_OR_CO_RETURN(scheduling::Click click, ReadClick(query));
  const scheduling::World* const world = call->services->world;
  base::Result<scheduling::Reception> reception = query.contains("uid")
                                                      ? scheduling::Reception::WithoutMail(world, query.at("uid"))
                                                      : scheduling::Reception::Read(world, call->request.body);
  if (!reception) co_return Failure{422, reception.error().message()};
  if (click.names_author && (reception->author().empty() || query.at("sender") != reception->author()))
    co_return Failure{400, "The message is not from that sender."};
  const itip::Incoming& message = reception->message();
  CO_RETURN_IF_ERROR(co_await FollowMeeting(call, message.uid));
  // A message that is no valid object, as most replies are, cannot make an event private.
  const auto next = vobject::ReadCalendarObject(Write(itip::Join(vobject::NewCalendar(), message.meeting.parts())));
  CO_RETURN_IF_ERROR(call->target.view->CheckWrite(call->target.object.get(), next ? &next->summary : nullptr));
  click.calendar = call->target.index;
  click.client_ip = call->request.peer.ip;
  click.user = call->user().address;
  const bool is_dry_run = click.action == ClickAction::kShow;
  ASSIGN_OR_CO_RETURN(const scheduling::Receipt receipt, co_await reception->Take(std::move(click)));
  co_return DescribeReceipt(*reception, receipt, call->target.path, is_dry_run);
}

}  // namespace dav
