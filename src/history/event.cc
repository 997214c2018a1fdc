#include "history/event.h"

#include <algorithm>
#include <array>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/envelope/old_form.h"
#include "queue/old_answer.h"

namespace history {
namespace {

enum class EventKind : std::uint8_t {
  kDelivered = 1,
  kQueued = 2,
  kOutcome = 3,
  kControl = 4,
  // With a verdict; else as 1 and 2.
  kJudgedDelivered = 5,
  kJudgedQueued = 6,
  kJudgement = 7,  // As 4, with the verdict.
  kMove = 8,
  kHeadline = 9,
  kRemoval = 10,       // As 5, with the reason in place of the verdict.
  kTypedOutcome = 11,  // As 3, with typed attempts.
  kTypedArrival = 12,  // As 1, 2, 5 or 6, with a byte of flags and the roles.
};

constexpr std::uint8_t kTold = 0x80;        // As in docs/format/queue.md.
constexpr std::uint8_t kHasAliases = 0x80;  // Beside an arrival's class.
// The flags of a typed arrival.
constexpr std::uint8_t kIsQueued = 1;
constexpr std::uint8_t kIsJudged = 2;
constexpr std::uint8_t kIsOfRule = 4;

std::int64_t Micros(base::WallTime time) {
  return time.time_since_epoch().count();
}

base::WallTime TimeOf(std::int64_t micros) {
  return base::WallTime(std::chrono::microseconds(micros));
}

base::Error Damaged() {
  return base::Error(base::Errc::kCorrupt, "an event of the history cannot be read");
}

// A removal has one plain recipient, and so needs no roles.
bool IsTyped(const Arrival& arrival) {
  return arrival.form == mail::Form::kTyped && arrival.removal.empty();
}

void Encode(const Arrival& arrival, base::Encoder& out) {
  const bool is_typed = IsTyped(arrival);
  if (is_typed) {
    out.U8(static_cast<std::uint8_t>((arrival.queued ? kIsQueued : 0U) | (arrival.verdict.empty() ? 0U : kIsJudged) |
                                     (arrival.is_of_rule ? kIsOfRule : 0U)));
  }
  out.U8(static_cast<std::uint8_t>(static_cast<unsigned>(arrival.cls) | (arrival.aliases.empty() ? 0u : kHasAliases)));
  out.Varint(arrival.size_bytes);
  for (const std::string* text :
       {&arrival.mail_id, &arrival.sender, &arrival.client_ip, &arrival.helo, &arrival.auth_account}) {
    out.Text(*text);
  }
  out.Text(arrival.is_of_rule && !is_typed ? mail::kRuleMark : std::string_view(arrival.protocol));
  out.Varint(arrival.about.value());
  out.Varint(arrival.recipients.size());
  for (const Arrival::Recipient& recipient : arrival.recipients) {
    out.Text(recipient.address);
    out.Text(is_typed ? recipient.original : mail::MarkedOriginal(recipient.role, recipient.original));
    if (is_typed) out.U8(std::to_underlying(recipient.role));
  }
  if (!arrival.aliases.empty()) out.Varint(arrival.aliases.size());
  for (const std::string& alias : arrival.aliases) out.Text(alias);
  if (const std::string& last = arrival.removal.empty() ? arrival.verdict : arrival.removal; !last.empty())
    out.Text(last);
}

bool Read(base::Decoder& in, Arrival* arrival, bool is_judged) {
  const std::uint8_t bits = in.U8();
  const std::uint8_t cls = bits & ~kHasAliases;
  arrival->cls = static_cast<mail::Class>(cls);
  arrival->size_bytes = in.Varint();
  for (std::string* text : {&arrival->mail_id, &arrival->sender, &arrival->client_ip, &arrival->helo,
                            &arrival->auth_account, &arrival->protocol}) {
    *text = in.Text();
  }
  const bool is_typed = arrival->form == mail::Form::kTyped;
  if (!is_typed && arrival->protocol == mail::kRuleMark) {
    arrival->is_of_rule = true;
    arrival->protocol.clear();
  }
  arrival->about = replog::Index(in.Varint());
  const std::uint64_t count = in.Varint();
  if (!mail::IsClass(cls) || count > in.remaining() / 2) return false;
  for (std::uint64_t i = 0; i < count && in.ok(); ++i) {
    Arrival::Recipient& recipient = arrival->recipients.emplace_back();
    recipient.address = in.Text();
    recipient.original = in.Text();
    recipient.role = is_typed ? static_cast<mail::Role>(in.U8()) : mail::TakeMarkedRole(&recipient.original);
    if (recipient.role > mail::kLastRole) return false;
  }
  const std::uint64_t aliases = (bits & kHasAliases) != 0 ? in.Varint() : 0;
  for (std::uint64_t i = 0; i < aliases && in.ok(); ++i) arrival->aliases.emplace_back(in.Text());
  if (is_judged) arrival->verdict = in.Text();
  return in.AtEnd() && is_judged == !arrival->verdict.empty();
}

bool ReadTyped(base::Decoder& in, Arrival* arrival) {
  const std::uint8_t flags = in.U8();
  arrival->queued = (flags & kIsQueued) != 0;
  arrival->is_of_rule = (flags & kIsOfRule) != 0;
  return flags <= (kIsQueued | kIsJudged | kIsOfRule) && Read(in, arrival, (flags & kIsJudged) != 0);
}

void Encode(const Outcome& outcome, base::Encoder& out) {
  out.Varint(outcome.mail.value());
  out.Varint(outcome.notice.value());
  out.Varint(outcome.recipients.size());
  for (const Outcome::Recipient& recipient : outcome.recipients) {
    out.Varint(recipient.recipient);
    out.U8(static_cast<std::uint8_t>(static_cast<unsigned>(recipient.state) | (recipient.told ? kTold : 0u)));
    out.I64(Micros(recipient.next_attempt));
    out.Text(recipient.relay);
    out.Text(recipient.cipher);
    out.Text(queue::WriteAttempt(recipient.attempt, recipient.state, outcome.form));
  }
}

bool Read(base::Decoder& in, Outcome* outcome) {
  constexpr std::size_t kRecipientBytesMin = 1 + 1 + 8 + 3;
  outcome->mail = replog::Index(in.Varint());
  outcome->notice = replog::Index(in.Varint());
  const std::uint64_t count = in.Varint();
  if (count > in.remaining() / kRecipientBytesMin) return false;
  for (std::uint64_t i = 0; i < count && in.ok(); ++i) {
    Outcome::Recipient& recipient = outcome->recipients.emplace_back();
    const std::uint64_t number = in.Varint();
    const std::uint8_t bits = in.U8();
    const std::uint8_t state = bits & ~kTold;
    recipient.recipient = static_cast<std::uint32_t>(number);
    recipient.state = static_cast<queue::RecipientState>(state);
    recipient.told = (bits & kTold) != 0;
    recipient.next_attempt = TimeOf(in.I64());
    recipient.relay = in.Text();
    recipient.cipher = in.Text();
    auto attempt = queue::ReadAttempt(in.Text(), {.state = recipient.state, .is_outcome = true});
    if (number > UINT32_MAX || !queue::IsRecipientState(state) || !attempt.has_value()) return false;
    recipient.attempt = *std::move(attempt);
  }
  return in.AtEnd();
}

void Encode(const Control& control, base::Encoder& out) {
  out.Varint(control.mail.value());
  out.U8(static_cast<std::uint8_t>(control.operation));
  out.U8(static_cast<std::uint8_t>(control.cls));
  if (control.operation == queue::Operation::kJudge) out.Text(control.verdict);
  if (control.operation != queue::Operation::kReplaceArchive) return;
  out.Text(control.archive);
  out.Varint(control.copies.size());
  for (const std::uint32_t copy : control.copies) out.Varint(copy);
}

bool Read(base::Decoder& in, Control* control, bool is_judgement) {
  control->mail = replog::Index(in.Varint());
  control->operation = static_cast<queue::Operation>(in.U8());
  const std::uint8_t cls = in.U8();
  control->cls = static_cast<mail::Class>(cls);
  if (is_judgement) control->verdict = in.Text();
  if (!is_judgement && control->operation == queue::Operation::kReplaceArchive) {
    control->archive = in.Text();
    for (std::uint64_t left = in.Varint(); left > 0 && in.ok(); --left)
      control->copies.push_back(static_cast<std::uint32_t>(in.Varint()));
    return in.AtEnd() && mail::IsClass(cls);
  }
  const bool is_known =
      is_judgement ? control->operation == queue::Operation::kJudge
                   : control->operation >= queue::Operation::kHold && control->operation <= queue::Operation::kRemove;
  return in.AtEnd() && is_known && mail::IsClass(cls);
}

void Encode(const Move& move, base::Encoder& out) {
  out.Text(move.mail_id);
  out.Text(move.reason);
  out.Varint(move.accounts.size());
  for (const std::string& account : move.accounts) out.Text(account);
}

bool Read(base::Decoder& in, Move* move) {
  move->mail_id = in.Text();
  move->reason = in.Text();
  for (std::uint64_t left = in.Varint(); left > 0 && in.ok(); --left) move->accounts.emplace_back(in.Text());
  return in.AtEnd();
}

void EncodeStart(EventKind kind, const Event& event, base::Encoder& out) {
  out.U8(static_cast<std::uint8_t>(kind));
  out.U32(event.partition.value());
  out.Varint(event.index.value());
  out.I64(Micros(event.time));
}

// Empty unless `in` is the headline of this arrival.
Headline ReadHeadline(std::string_view in, const Event& event) {
  base::Decoder d(in);
  const bool is_its_own = d.U8() == static_cast<std::uint8_t>(EventKind::kHeadline) &&
                          d.U32() == event.partition.value() && d.Varint() == event.index.value() &&
                          d.I64() == Micros(event.time);
  if (!is_its_own) return {};
  Headline headline{.from = std::string(d.Text()), .subject = std::string(d.Text())};
  if (d.remaining() > 0) headline.footer = d.Text();
  return d.AtEnd() ? headline : Headline();
}

EventKind KindOf(const Event& event) {
  if (std::holds_alternative<Move>(event.what)) return EventKind::kMove;
  if (const Arrival* const arrival = event.arrival(); arrival != nullptr) {
    if (!arrival->removal.empty()) return EventKind::kRemoval;
    if (IsTyped(*arrival)) return EventKind::kTypedArrival;
    if (!arrival->verdict.empty()) return arrival->queued ? EventKind::kJudgedQueued : EventKind::kJudgedDelivered;
    return arrival->queued ? EventKind::kQueued : EventKind::kDelivered;
  }
  const auto* const control = std::get_if<Control>(&event.what);
  if (control == nullptr)
    return std::get<Outcome>(event.what).form == queue::Form::kOld ? EventKind::kOutcome : EventKind::kTypedOutcome;
  return control->operation == queue::Operation::kJudge ? EventKind::kJudgement : EventKind::kControl;
}

}  // namespace

std::optional<queue::QueueId> Event::QueueIdOf() const {
  if (const Arrival* const came = arrival(); came != nullptr) {
    return came->queued ? std::optional(queue::QueueId{partition, index}) : std::nullopt;
  }
  if (std::holds_alternative<Move>(what)) return std::nullopt;
  const auto* const outcome = std::get_if<Outcome>(&what);
  return queue::QueueId{partition, outcome != nullptr ? outcome->mail : std::get<Control>(what).mail};
}

void Event::EncodeTo(std::string& out) const {
  base::Encoder e(out);
  EncodeStart(KindOf(*this), *this, e);
  std::visit([&e](const auto& fields) { Encode(fields, e); }, what);
}

base::Result<Event> Event::Decode(std::string_view in) {
  base::Decoder d(in);
  const std::uint8_t kind = d.U8();
  Event event;
  event.partition = replog::PartitionId(d.U32());
  event.index = replog::Index(d.Varint());
  event.time = TimeOf(d.I64());
  if (!d.ok()) return Damaged();
  bool is_good = false;
  switch (static_cast<EventKind>(kind)) {
    case EventKind::kDelivered:
    case EventKind::kQueued:
    case EventKind::kJudgedDelivered:
    case EventKind::kJudgedQueued: {
      const auto known = static_cast<EventKind>(kind);
      auto& arrival = event.what.emplace<Arrival>();
      arrival.form = mail::Form::kOld;
      arrival.queued = known == EventKind::kQueued || known == EventKind::kJudgedQueued;
      is_good = Read(d, &arrival, known == EventKind::kJudgedDelivered || known == EventKind::kJudgedQueued);
      break;
    }
    case EventKind::kTypedArrival:
      is_good = ReadTyped(d, &event.what.emplace<Arrival>());
      break;
    case EventKind::kRemoval: {
      auto& removed = event.what.emplace<Arrival>();
      removed.form = mail::Form::kOld;
      is_good = Read(d, &removed, true);
      removed.form = mail::Form::kTyped;
      removed.removal.swap(removed.verdict);
      break;
    }
    case EventKind::kOutcome:
    case EventKind::kTypedOutcome: {
      auto& outcome = event.what.emplace<Outcome>();
      if (static_cast<EventKind>(kind) == EventKind::kOutcome) outcome.form = queue::Form::kOld;
      is_good = Read(d, &outcome);
      break;
    }
    case EventKind::kControl:
    case EventKind::kJudgement:
      is_good = Read(d, &event.what.emplace<Control>(), static_cast<EventKind>(kind) == EventKind::kJudgement);
      break;
    case EventKind::kMove:
      is_good = Read(d, &event.what.emplace<Move>());
      break;
    default:
      return base::Error(base::Errc::kUnsupported, "an event of the history is of a kind that a newer Posthorn wrote");
  }
  if (!is_good) return Damaged();
  return event;
}

void AppendEvent(const Event& event, std::string* scratch, std::string* events) {
  scratch->clear();
  event.EncodeTo(*scratch);
  base::Encoder(*events).Text(*scratch);
  const Arrival* const arrival = event.arrival();
  if (arrival == nullptr || arrival->headline == Headline()) return;
  scratch->clear();
  base::Encoder e(*scratch);
  EncodeStart(EventKind::kHeadline, event, e);
  e.Text(arrival->headline.from);
  e.Text(arrival->headline.subject);
  if (!arrival->headline.footer.empty()) e.Text(arrival->headline.footer);
  base::Encoder(*events).Text(*scratch);
}

base::Result<Event> DecodeFirstEvent(std::string_view events) {
  base::Decoder in(events);
  ASSIGN_OR_RETURN(Event event, Event::Decode(in.Text()));
  if (auto* const arrival = std::get_if<Arrival>(&event.what)) arrival->headline = ReadHeadline(in.Text(), event);
  return event;
}

std::uint32_t HashOf(KeyKind kind, std::string_view text) {
  std::array<char, 320> lower;  // An address is at most 254 bytes; of more the rest does not count.
  const std::size_t size = std::min(text.size(), lower.size());
  for (std::size_t i = 0; i < size; ++i) lower[i] = mail::LowerAscii(text[i]);
  return base::Crc32c(base::AsBytes({lower.data(), size}), static_cast<std::uint32_t>(kind));
}

std::uint32_t HashOf(queue::QueueId id) {
  return static_cast<std::uint32_t>(id.index.value() << 2 | (id.partition.value() & 3));
}

std::string WithoutPlusDetail(std::string_view address) {
  const std::size_t plus = address.find('+');
  const std::size_t at = address.rfind('@');
  if (at == std::string_view::npos || plus > at) return {};
  return std::string(address.substr(0, plus)).append(address.substr(at));
}

std::string_view WithoutType(std::string_view original) {
  const std::size_t semicolon = original.find(';');
  return semicolon == std::string_view::npos ? original : original.substr(semicolon + 1);
}

void AddHashes(const Event& event, std::vector<std::uint32_t>* hashes) {
  if (const auto id = event.QueueIdOf(); id.has_value()) hashes->push_back(HashOf(*id));
  if (const auto* const move = std::get_if<Move>(&event.what)) {
    hashes->push_back(HashOf(KeyKind::kMoved, {}));
    hashes->push_back(HashOf(KeyKind::kMoved, move->mail_id));
  }
  const Arrival* const arrival = event.arrival();
  if (arrival == nullptr) return;
  hashes->push_back(HashOf(KeyKind::kMailId, arrival->mail_id));
  const std::size_t first = hashes->size();
  hashes->push_back(HashOf(KeyKind::kSender, arrival->sender));
  hashes->push_back(HashOf(KeyKind::kSenderDomain, mail::DomainOf(arrival->sender)));
  if (const std::string& from = arrival->headline.from; !from.empty()) {
    hashes->push_back(HashOf(KeyKind::kSender, from));
    hashes->push_back(HashOf(KeyKind::kSenderDomain, mail::DomainOf(from)));
  }
  if (!arrival->auth_account.empty()) hashes->push_back(HashOf(KeyKind::kSender, arrival->auth_account));
  const auto add_recipient = [hashes](std::string_view address) {
    if (address.empty()) return;
    hashes->push_back(HashOf(KeyKind::kRecipient, address));
    hashes->push_back(HashOf(KeyKind::kRecipientDomain, mail::DomainOf(address)));
  };
  for (const Arrival::Recipient& recipient : arrival->recipients) {
    add_recipient(recipient.address);
    add_recipient(WithoutPlusDetail(recipient.address));
    add_recipient(WithoutType(recipient.original));
  }
  for (const std::string& alias : arrival->aliases) add_recipient(alias);
  // A mail to a hundred people of one domain has that once.
  const auto begin = hashes->begin() + static_cast<std::ptrdiff_t>(first);
  std::sort(begin, hashes->end());
  hashes->erase(std::unique(begin, hashes->end()), hashes->end());
}

}  // namespace history
