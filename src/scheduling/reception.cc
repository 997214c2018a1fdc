#include "scheduling/reception.h"

#include <algorithm>
#include <set>
#include <utility>

#include "accounts/lifecycle/tombstone.h"
#include "accounts/profile.h"
#include "accounts/tenure.h"
#include "base/random.h"
#include "filter/reputation/known_identity.h"
#include "gateway/send_as.h"
#include "gateway/sharing.h"
#include "mail/header/trace.h"
#include "mail/mime/calendar_part.h"
#include "scheduling/former_addresses.h"
#include "scheduling/memory.h"
#include "scheduling/room_domains.h"
#include "scheduling/room_privacy.h"
#include "scheduling/sending.h"

namespace scheduling {

namespace itip = vobject::itip;
using async::Task;
using base::Errc;
using base::Result;
using State = itip::Applied::State;

namespace {

Task<Result<>> RemoveMailedObject(const World* world, collections::Collection calendar, std::string name) {
  ASSIGN_OR_CO_RETURN(collections::IndexPtr index, co_await world->collections->Open(std::move(calendar)));
  if (index->Find(name) == nullptr) co_return Result<>();
  collections::Transaction transaction{.edits = {{.index = std::move(index), .deletes = {std::move(name)}}}};
  co_return co_await world->collections->Commit(std::move(transaction));
}

}  // namespace

// For one recipient. It has either a provenance or a click.
class Reception::Attempt {
 public:
  Attempt(Reception* mail, store::Account owner, const Provenance* provenance, const Click* click)
      : mail_(mail),
        world_(mail->world_),
        message_(mail->message_),
        roster_(mail->roster_),
        owner_(std::move(owner)),
        provenance_(provenance),
        click_(click) {}

  Task<Result<Receipt>> Run() {
    CO_RETURN_IF_ERROR(co_await Load());
    ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfMeeting(world_->mail(), owner_.id, message_.uid,
                                                                        itip::AddressOf(message_.meeting.organizer())));
    applied_ = message_.meeting.parts().empty()
                   ? itip::Applied::Of(at_.object != nullptr ? itip::Effect::kKnown : itip::Effect::kAbsent)
                   : Apply(message_, stored_, MakeContext(memory));
    if (at_.object == nullptr && (applied_.calendar || applied_.floor)) {
      ASSIGN_OR_CO_RETURN(const bool is_welcome, co_await CheckAuthor());
      if (!is_welcome) co_return Receipt{.note = "the sender is a stranger, so the recipient has to add it"};
    }
    std::string name = at_.object != nullptr ? at_.object->name : "";
    if (applied_.state == State::kRefused || Asks(Click::Action::kShow)) co_return MakeReceipt(stored_, name);
    if (applied_.floor) {
      std::vector changes{memory.Remember(*applied_.floor)};
      CO_RETURN_IF_ERROR(co_await world_->mail()->ChangeValues(owner_.id, std::move(changes)));
    }
    if (at_.object == nullptr && applied_.calendar) CO_RETURN_IF_ERROR(co_await RestorePrivacy());
    if (is_room_ && applied_.calendar && !IsFromAttendee()) MaskIfPrivate(&*applied_.calendar);
    ASSIGN_OR_CO_RETURN(const bool is_from_room, co_await IsReplyOfRoom());
    CO_RETURN_IF_ERROR(React(is_from_room));
    if (!applied_.calendar) co_return MakeReceipt(stored_, name);
    NoteFormerAddresses(*world_, roster_, &*applied_.calendar);
    Receipt receipt = MakeReceipt(itip::Meeting(*applied_.calendar), name);
    ASSIGN_OR_CO_RETURN(receipt.name, co_await Store(&*applied_.calendar));
    if (is_room_ && message_.method == "REQUEST")
      receipt.note += ", and the room has " + mail::LowerAscii(receipt.answer);
    co_return receipt;
  }

 private:
  bool Asks(Click::Action action) const { return click_ != nullptr && click_->action == action; }
  bool IsFromAttendee() const { return message_.method == "REPLY" || message_.method == "COUNTER"; }

  Task<Result<>> Load() {
    ASSIGN_OR_CO_RETURN(calendars_,
                        co_await OwnCalendars::Open(world_, owner_.id, click_ != nullptr ? click_->calendar : nullptr));
    at_ = calendars_->FindByUid(message_.uid);
    if (click_ != nullptr && at_.object != nullptr && at_.calendar != click_->calendar)
      co_return base::Error(Errc::kExists, "the meeting has just moved to another calendar");
    ASSIGN_OR_CO_RETURN(stored_, co_await ReadMeeting(world_, at_));
    ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(world_->mail(), owner_));
    is_room_ = profile.is_room;
    const Parties parties{.owner = owner_.id, .author = roster_.IdOfOwner(mail_->author_)};
    CO_RETURN_IF_ERROR(co_await UpdateAddresses(world_, &roster_, parties, &stored_));
    co_return co_await roster_.Add(std::vector(1, owner_.address));
  }

  // A meeting that was private when its guest deleted it returns as a private one.
  Task<Result<>> RestorePrivacy() {
    ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfPrivacy(world_->mail(), owner_.id, message_.uid));
    if (!memory.floor() || !applied_.calendar) co_return Result<>();
    for (vobject::Component& part : applied_.calendar->components) {
      if (vobject::IsEventOrTask(part) && !vobject::HasPrivateClass(part)) part.Set("CLASS", "PRIVATE");
    }
    co_return Result<>();
  }

  // The sender may be outside, or may have reached the room through a list.
  void MaskIfPrivate(vobject::Component* calendar) const {
    const auto object = vobject::ReadCalendarObject(vobject::Write(*calendar));
    if (object && object->summary.is_private) *calendar = MaskMeeting(*calendar, roster_.Reaches(owner_.address));
  }

  itip::IncomingContext MakeContext(const Memory& memory) const {
    const std::string account(roster_.OwnerOf(mail_->author_));
    const std::optional<store::AccountId> author = roster_.IdOfOwner(mail_->author_);
    const std::optional<store::AccountId> organizer = roster_.IdOfOwner(itip::AddressOf(message_.meeting.organizer()));
    return {.owner = owner_.address,
            .is_own = roster_.IsOf(owner_.address),
            .reaches_owner = roster_.Reaches(owner_.address),
            .is_authors = std::bind_front(&Attempt::IsAuthors, this),
            .reaches_author = roster_.Reaches(account),
            .author = author ? mail_->author_ + " " + accounts::KeyOf(*author) : mail_->author_,
            .is_author_here = author.has_value(),
            .organizer_account = organizer ? accounts::KeyOf(*organizer) : "",
            .floor = is_room_ ? itip::FloorOfRoom(memory.floor(), message_.meeting, roster_.IsOf(owner_.address))
                              : memory.floor(),
            .consent = FindConsent(),
            .is_room = is_room_};
  }

  itip::Consent FindConsent() const {
    if (click_ == nullptr) return itip::Consent::kNone;
    if (click_->names_author) return itip::Consent::kNamed;
    return Asks(Click::Action::kApply) ? itip::Consent::kApply : itip::Consent::kClick;
  }

  // Returns the instances that the click is about. Without a mail, that is all that the calendar has.
  std::set<itip::InstanceKey> FindKeys() const {
    if (click_ != nullptr && !click_->answer.keys.empty()) return click_->answer.keys;
    std::set<itip::InstanceKey> keys;
    for (const auto& [key, part] : (message_.meeting.parts().empty() ? stored_ : message_.meeting).parts())
      keys.insert(key);
    return keys;
  }

  Receipt MakeReceipt(const itip::Meeting& meeting, const std::string& name) const {
    Receipt receipt{.state = applied_.state,
                    .code = applied_.code,
                    .note = applied_.note,
                    .doubt = applied_.doubt,
                    .proposal = applied_.proposal,
                    .name = name,
                    .organizer = itip::AddressOf(meeting.organizer())};
    if (!meeting.parts().empty())
      receipt.answer = FindAnswer(meeting, *FindKeys().begin(), roster_.IsOf(owner_.address));
    for (const itip::Outgoing& message : sending_.messages)
      receipt.sent.push_back({std::string(message.calendar.Value("METHOD")), message.to});
    return receipt;
  }

  Task<Result<bool>> IsReplyOfRoom() {
    const std::optional<store::AccountId> author = roster_.IdOfOwner(mail_->author_);
    if (message_.method != "REPLY" || !applied_.calendar || !author) co_return false;
    ASSIGN_OR_CO_RETURN(const auto profile, co_await gateway::ReadRecord<accounts::Profile>(world_->mail(), *author));
    co_return profile && profile->is_room;
  }

  // The next owner of an address gets the replies to its former owner, and so learns the UIDs of those meetings.
  bool IsAuthors(std::string_view address) const {
    const std::optional<store::AccountId> author = roster_.IdOfOwner(mail_->author_);
    if (!author) return !address.empty() && address == mail_->author_;
    if (roster_.IdOfOwner(address) != author) return false;
    if (address != itip::AddressOf(stored_.organizer())) return true;
    // An imported copy may have the id of an account at another site, so only a former owner's id counts.
    const store::SiteTable& table = world_->mail()->site_table();
    const store::AccountId known = accounts::AccountOfKey(stored_.organizer()->ParameterValue(itip::kAccountParameter));
    const accounts::Tenures tenures =
        accounts::FindRow<accounts::Tenures>(table, address).value_or(accounts::Tenures());
    return known == store::AccountId() || std::ranges::count(tenures.ended, known, &accounts::Tenure::account) == 0 ||
           accounts::LatestIdOf(table, known) == *author;
  }

  // Says whether the author may add to the calendar. A click allows that from now on.
  Task<Result<bool>> CheckAuthor() {
    const std::string_view account = roster_.OwnerOf(mail_->author_);
    if (!account.empty()) {
      ASSIGN_OR_CO_RETURN(const bool is_colleague,
                          co_await ServesDomain(world_->mail(), owner_, std::string(mail::DomainOf(account))));
      if (is_colleague) co_return true;
    }
    if (click_ == nullptr && provenance_->is_author_known && !is_room_) co_return true;
    ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfOrganizer(world_->mail(), owner_.id, mail_->author_));
    if (click_ == nullptr) co_return memory.floor().has_value();
    if (!memory.floor()) transaction_.values.push_back(memory.Remember());
    co_return true;
  }

  // Adds what follows from the message or the click, and its mail.
  Result<> React(bool is_from_room) {
    const itip::ChangeContext context = roster_.ContextOf(owner_.address);
    const itip::Meeting meeting = applied_.calendar ? itip::Meeting(*applied_.calendar) : stored_;
    if (Asks(Click::Action::kTakeProposal) || Asks(Click::Action::kRefuseProposal)) return Decide(meeting, context);
    if (is_from_room) {
      // The room's answer counts even if the notice is beyond the limits.
      const itip::AddressTest is_room = roster_.IsOf(std::string(roster_.OwnerOf(mail_->author_)));
      Follow(PlanRoomNotice(stored_, meeting, is_room, context).value_or(itip::Plan()));
    } else if (is_room_) {
      return AnswerAsRoom(meeting, context);
    } else if (Asks(Click::Action::kAnswer)) {
      itip::Answer answer = click_->answer;
      answer.keys = FindKeys();
      answer.attendee = owner_.address;
      itip::Plan plan = PlanAnswer(meeting, answer, context);
      if (answer.proposal && !plan.calendar) applied_ = itip::Applied::Of(itip::Effect::kNoProposal);
      Follow(std::move(plan));
    }
    return {};
  }

  Result<> AnswerAsRoom(const itip::Meeting& before, itip::ChangeContext context) {
    if (!applied_.calendar || context.is_own(itip::AddressOf(before.organizer()))) return {};
    const itip::Room room = calendars_->AsRoom(message_.uid, context.is_own);
    // Even a CANCEL can cause a clash, because the instances that it takes out of a RANGE return to their old time.
    if (message_.method != "REQUEST" && BookAsAnswered(before, room)) return {};
    applied_.calendar = Book(before, room);
    context.is_by_server = true;
    ASSIGN_OR_RETURN(itip::Plan plan, PlanChange(before, itip::Meeting(*applied_.calendar), context));
    Follow(std::move(plan));
    return {};
  }

  // A click that is repeated sends nothing again. A room's own meeting does not move, because it might clash.
  Result<> Decide(const itip::Meeting& meeting, const itip::ChangeContext& context) {
    using ProposalState = itip::Proposal::State;
    const bool takes = Asks(Click::Action::kTakeProposal);
    const ProposalState wanted = takes ? ProposalState::kTaken : ProposalState::kRefused;
    std::optional<itip::Proposal> proposal = applied_.proposal;
    if (proposal && proposal->state == wanted) return {};
    if (!proposal || proposal->state != ProposalState::kOpen || (takes && (proposal->is_for_series || is_room_))) {
      applied_ = itip::Applied::Of(itip::Effect::kNoProposal);
    } else {
      ASSIGN_OR_RETURN(itip::Plan plan, takes ? PlanTaking(meeting, *proposal, context)
                                              : PlanRefusal(meeting, *proposal, click_->answer.comment, context));
      applied_ = itip::Applied::Of(takes ? itip::Effect::kProposalTaken : itip::Effect::kProposalRefused);
      Follow(std::move(plan));
      proposal->state = wanted;
    }
    applied_.proposal = std::move(proposal);
    return {};
  }

  void Follow(itip::Plan plan) {
    if (plan.calendar) applied_.calendar = std::move(plan.calendar);
    sending_.messages = std::move(plan.messages);
  }

  // Returns the name of the object.
  Task<Result<std::string>> Store(const vobject::Component* calendar) {
    collections::IndexPtr index = click_ != nullptr ? click_->calendar : at_.calendar;
    if (index == nullptr) {
      ASSIGN_OR_CO_RETURN(index, co_await calendars_->FindDefault());
    }
    std::string name = at_.object != nullptr ? at_.object->name : NameOfMailedObject(mail_->mail_id_);
    const bool is_usable = !mail_->mail_id_.empty() && collections::CheckName(name) && index->Find(name) == nullptr;
    if (at_.object == nullptr && !is_usable) name = NameOfMailedObject(base::RandomHex(16));
    ASSIGN_OR_CO_RETURN(collections::NewObject object, MakeObject(name, *calendar));
    // RFC 6638 §3.2.10: a reply must not make the organizer's next write fail.
    if (IsFromAttendee() && !Asks(Click::Action::kTakeProposal)) object.schedule_tag = at_.object->schedule_tag;
    transaction_.edits.push_back({.index = std::move(index), .puts = {std::move(object)}});
    if (at_.object == nullptr || is_room_) calendars_->Guard(&transaction_);
    if (click_ != nullptr) {
      sending_.client_ip = click_->client_ip;
      if (click_->user != owner_.address) sending_.writer = click_->user;
    }
    CO_RETURN_IF_ERROR(co_await CommitAndSend(world_, std::move(transaction_), std::move(sending_)));
    co_return name;
  }

  const Reception* mail_;
  const World* world_;
  const itip::Incoming& message_;
  Roster& roster_;
  const store::Account owner_;
  const Provenance* provenance_;
  const Click* click_;
  std::optional<OwnCalendars> calendars_;
  Located at_;
  itip::Meeting stored_;
  bool is_room_ = false;
  itip::Applied applied_;
  collections::Transaction transaction_;
  Sending sending_;
};

Result<Reception> Reception::Read(const World* world, std::string_view message) {
  std::optional<std::string> text = mail::FindCalendarPart(message);
  if (!text) return base::Error(Errc::kNotFound, "the message has no calendar part");
  ASSIGN_OR_RETURN(itip::Incoming incoming, itip::ReadIncoming(*text));
  Reception reception(world, std::move(incoming));
  const std::string_view header = message.substr(0, mail::HeaderSize(message));
  reception.text_ = *std::move(text);
  reception.author_ = filter::AuthorIn(header);
  reception.mail_id_ = mail::MailIdOf(header);
  return reception;
}

Reception Reception::WithoutMail(const World* world, std::string uid) {
  return {world, {.method = {}, .uid = std::move(uid), .meeting = itip::Meeting()}};
}

Task<Result<Receipt>> Reception::Deliver(Provenance provenance, std::string account) {
  CO_RETURN_IF_ERROR(co_await LookUpAddresses());
  ASSIGN_OR_CO_RETURN(const bool is_authentic, co_await IsAuthentic(&provenance));
  if (!is_authentic) co_return Receipt{.note = "the sender is not authenticated"};
  ASSIGN_OR_CO_RETURN(const store::Account owner, co_await world_->mail()->FindAccount(std::move(account)));
  std::optional<Attempt> attempt;
  co_return co_await collections::RetryOnConflict<Receipt>(
      [&] { return attempt.emplace(this, owner, &provenance, nullptr).Run(); });
}

Task<Result<Receipt>> Reception::Take(Click click) {
  CO_RETURN_IF_ERROR(co_await LookUpAddresses());
  ASSIGN_OR_CO_RETURN(store::Account owner, co_await world_->mail()->FindAccount(click.calendar->account()));
  Attempt attempt(this, std::move(owner), nullptr, &click);
  co_return co_await attempt.Run();
}

Task<Result<>> Reception::LookUpAddresses() {
  if (has_addresses_) co_return Result<>();
  std::vector<std::string> addresses = message_.meeting.ListAddresses();
  addresses.push_back(author_);
  CO_RETURN_IF_ERROR(co_await roster_.Add(std::move(addresses)));
  has_addresses_ = true;
  co_return Result<>();
}

// A site may let its users write any From field, and signs it. So an address of ours needs a login that has it.
Task<Result<bool>> Reception::IsAuthentic(const Provenance* provenance) {
  if (provenance->account.empty())
    co_return provenance->is_author_proven && !world_->addresses()->IsOwnDomain(mail::DomainOf(author_));
  std::vector addresses{provenance->account};
  CO_RETURN_IF_ERROR(co_await roster_.Add(std::move(addresses)));
  const std::string owner(roster_.OwnerOf(author_));
  const std::string user(roster_.OwnerOf(provenance->account));
  if (owner.empty() || user.empty() || owner == user) co_return !owner.empty() && owner == user;
  ASSIGN_OR_CO_RETURN(const bool is_granted, co_await gateway::HasSendAsRight(world_->mail(), owner, user));
  if (is_granted) co_return true;
  co_return co_await gateway::MaySendAsTeam(world_->mail(), owner, user);
}

Task<Result<>> RemoveMeetingsOfMails(const World* world, store::AccountId account, std::vector<std::string> mail_ids) {
  ASSIGN_OR_CO_RETURN(const std::vector<collections::Collection> all, co_await world->collections->List(account));
  for (const collections::Collection& calendar : all) {
    if (calendar.key.kind != collections::Kind::kCalendar) continue;
    ASSIGN_OR_CO_RETURN(const collections::IndexPtr index, co_await world->collections->Open(calendar));
    for (const std::string& id : mail_ids) {
      const std::string name = NameOfMailedObject(id);
      if (index->Find(name) == nullptr) continue;
      CO_RETURN_IF_ERROR(
          co_await collections::RetryOnConflict<void>(std::bind_front(RemoveMailedObject, world, calendar, name)));
    }
  }
  co_return Result<>();
}

}  // namespace scheduling
