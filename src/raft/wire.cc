#include "raft/wire.h"

#include <limits>

#include "base/check.h"

namespace raft {
namespace {

using base::Decoder;
using base::Encoder;
using base::Errc;
using base::Error;
using base::Result;

// Numbers of the orders and reports: the other end is src/raft/engine/node.go and group.go.
enum class OrderCode : std::uint8_t {
  kOpen = 1,
  kClose,
  kTick,
  kStep,
  kPropose,
  kWritten,
  kChange,
  kRead,
  kTransfer,
  kCampaign,
  kExpire,
  kRelease,
  kPassOver
};
enum class ReportCode : std::uint8_t {
  kWrite = 1,
  kSend,
  kCommitted,
  kMembers,
  kRole,
  kReadable,
  kProposed,
  kIdle,
  kClosed,
  kStale
};

// --- Writing ---

void PutMembers(const std::vector<MemberId>& members, Encoder& out) {
  out.Varint(members.size());
  for (const MemberId member : members) out.Varint(member.value());
}

void Put(const Members& members, Encoder& out) {
  PutMembers(members.voters, out);
  PutMembers(members.learners, out);
  PutMembers(members.outgoing, out);
  PutMembers(members.learners_next, out);
}

void Put(const Snapshot& snapshot, Encoder& out) {
  out.Varint(snapshot.index.value());
  out.Varint(snapshot.term.value());
  Put(snapshot.members, out);
}

void Put(const std::vector<MemberChange>& changes, Encoder& out) {
  out.Varint(changes.size());
  for (const MemberChange& change : changes) {
    out.U8(static_cast<std::uint8_t>(change.kind));
    out.Varint(change.member.value());
  }
}

void Put(const Entry& entry, Encoder& out) {
  out.U8(static_cast<std::uint8_t>(entry.kind));
  out.Varint(entry.term.value());
  if (entry.kind == Entry::Kind::kMembers) Put(entry.changes, out);
}

void Put(const Message& message, Encoder& out) {
  out.U8(static_cast<std::uint8_t>(message.type));
  out.U8(message.is_refusal ? 1 : 0);
  out.Varint(message.from.value());
  out.Varint(message.to.value());
  out.Varint(message.term.value());
  out.Varint(message.log_term.value());
  out.Varint(message.index.value());
  out.Varint(message.commit.value());
  out.Varint(message.hint.value());
  out.Varint(message.context.size());
  for (const std::uint8_t byte : message.context) out.U8(byte);
  out.Varint(message.entries.size());
  for (const Entry& entry : message.entries) Put(entry, out);
  CHECK(message.snapshot.has_value() == (message.type == Message::Type::kSnapshot));
  if (message.snapshot) Put(*message.snapshot, out);
}

// The fields behind an order's code and group.
struct OrderFields {
  Encoder& out;

  void operator()(const OpenGroup& order) {
    out.Varint(order.member.value());
    out.Varint(order.state.term.value());
    out.Varint(order.state.vote.value());
    out.Varint(order.state.commit.value());
    Put(order.snapshot, out);
    out.Varint(order.last.value());
    out.Varint(order.runs.size());
    for (const TermRun& run : order.runs) {
      out.Varint(run.first.value());
      out.Varint(run.term.value());
    }
    out.Varint(order.special.size());
    for (const auto& [index, entry] : order.special) {
      out.Varint(index.value());
      Put(entry, out);
    }
  }
  void operator()(const CloseGroup&) {}
  void operator()(const TickGroup& order) { out.U8(order.may_stand ? 1 : 0); }
  void operator()(const StepMessage& order) { Put(order.message, out); }
  void operator()(const ProposeEntries& order) { out.Varint(order.count); }
  void operator()(const PassOverIndexes& order) { out.Varint(order.count); }
  void operator()(const ConfirmWrite&) {}
  void operator()(const ChangeMembers& order) { Put(order.changes, out); }
  void operator()(const RequestRead& order) { out.Varint(order.round); }
  void operator()(const TransferLead& order) { out.Varint(order.to.value()); }
  void operator()(const StandNow&) {}
  void operator()(const ExpireLead&) {}
  void operator()(const ReleaseLog& order) {
    out.Varint(order.upto.value());
    Put(order.snapshot, out);
  }
};

// --- Reading ---

// Reads what may be hostile: a message of another node. After the first thing that cannot be, ok() is false.
class Reader {
 public:
  explicit Reader(Decoder& in) : in_(in) {}
  bool ok() const { return ok_ && in_.ok(); }
  std::uint8_t Below(std::uint8_t end) {
    const std::uint8_t value = in_.U8();
    ok_ = ok_ && value < end;
    return ok_ ? value : 0;
  }
  bool Flag() { return Below(2) != 0; }
  // How many of something follow.
  std::uint64_t Count(std::uint64_t max) {
    const std::uint64_t count = in_.Varint();
    ok_ = ok_ && count <= max;
    return ok() ? count : 0;
  }
  template <class Number>
  Number Get() {
    const std::uint64_t value = in_.Varint();
    ok_ = ok_ && value <= std::numeric_limits<typename Number::rep>::max();
    return Number(static_cast<typename Number::rep>(value));
  }
  MemberId Member() { return MemberId::FromValue(in_.Varint()); }

  std::vector<MemberId> MemberList() {
    std::vector<MemberId> members(Count(WireLimits::kMembersMax));
    for (MemberId& member : members) member = Member();
    return members;
  }
  Members GetMembers() {
    Members members;
    members.voters = MemberList();
    members.learners = MemberList();
    members.outgoing = MemberList();
    members.learners_next = MemberList();
    return members;
  }
  Snapshot GetSnapshot() {
    Snapshot snapshot;
    snapshot.index = Get<Index>();
    snapshot.term = Get<Term>();
    snapshot.members = GetMembers();
    return snapshot;
  }
  Entry GetEntry() {
    Entry entry;
    entry.kind = static_cast<Entry::Kind>(Below(3));
    entry.term = Get<Term>();
    if (entry.kind != Entry::Kind::kMembers) return entry;
    entry.changes.resize(Count(WireLimits::kMembersMax));
    for (MemberChange& change : entry.changes) {
      change.kind = static_cast<MemberChange::Kind>(Below(4));
      change.member = Member();
    }
    return entry;
  }
  std::vector<Entry> Entries() {
    std::vector<Entry> entries;
    for (std::uint64_t left = Count(WireLimits::kEntriesMax); left > 0 && ok(); --left) entries.push_back(GetEntry());
    return entries;
  }
  Message GetMessage() {
    Message message;
    message.type = static_cast<Message::Type>(Below(static_cast<std::uint8_t>(Message::Type::kSleep) + 1));
    ok_ = ok_ && message.type >= Message::Type::kAppend;
    message.is_refusal = Flag();
    message.from = Member();
    message.to = Member();
    message.term = Get<Term>();
    message.log_term = Get<Term>();
    message.index = Get<Index>();
    message.commit = Get<Index>();
    message.hint = Get<Index>();
    const std::string_view context = in_.Raw(Count(WireLimits::kContextMax));
    message.context.assign(context.begin(), context.end());
    message.entries = Entries();
    if (message.type == Message::Type::kSnapshot) message.snapshot = GetSnapshot();
    return message;
  }

  Report GetReport() {
    const auto code = static_cast<ReportCode>(in_.U8());
    const auto group = Get<GroupId>();
    switch (code) {
      case ReportCode::kWrite:
        return GetWrite(group);
      case ReportCode::kSend:
        return SendMessage{group, GetMessage()};
      case ReportCode::kCommitted: {
        const auto index = Get<Index>();
        return Committed{group, index, Get<Term>()};
      }
      case ReportCode::kMembers: {
        const auto index = Get<Index>();
        return MembersChanged{group, index, GetMembers()};
      }
      case ReportCode::kRole: {
        const auto role = static_cast<RoleChanged::Role>(Below(4));
        const MemberId leader = Member();
        return RoleChanged{group, role, leader, Get<Term>()};
      }
      case ReportCode::kReadable: {
        const std::uint64_t round = in_.Varint();
        return ReadConfirmed{group, round, Get<Index>()};
      }
      case ReportCode::kProposed: {
        const auto count = static_cast<std::uint32_t>(Count(std::numeric_limits<std::uint32_t>::max()));
        const auto last = Get<Index>();
        return Proposed{group, count, last, Get<Term>()};
      }
      case ReportCode::kIdle:
        return GroupIdle{group};
      case ReportCode::kClosed:
        return GroupClosed{group, std::string(in_.Text())};
      case ReportCode::kStale:
        return SnapshotStale{group};
    }
    ok_ = false;
    return GroupIdle{group};
  }

 private:
  NeedWrite GetWrite(GroupId group) {
    NeedWrite write{.group = group, .state = {}, .first = {}, .entries = {}, .install = {}};
    write.state.term = Get<Term>();
    write.state.vote = Member();
    write.state.commit = Get<Index>();
    write.first = Get<Index>();
    // As many as a leader may have open; the limit of messages does not hold here.
    for (std::uint64_t left = Count(in_.remaining()); left > 0 && ok(); --left) write.entries.push_back(GetEntry());
    if (Flag()) write.install = GetSnapshot();
    return write;
  }

  Decoder& in_;
  bool ok_ = true;
};

}  // namespace

void Encode(const Message& message, std::string& out) {
  Encoder encoder(out);
  Put(message, encoder);
}

Result<Message> DecodeMessage(Decoder& in) {
  Reader reader(in);
  Message message = reader.GetMessage();
  if (!reader.ok()) return Error(Errc::kCorrupt, "this is no Raft message of a version that this node knows");
  return message;
}

void Encode(const Order& order, std::string& out) {
  Encoder encoder(out);
  encoder.U8(static_cast<std::uint8_t>(order.index() + 1));  // OrderCode numbers the alternatives in their order.
  static_assert(std::variant_size_v<Order> == static_cast<std::size_t>(OrderCode::kPassOver));
  encoder.Varint(std::visit([](const auto& any) { return any.group.value(); }, order));
  std::visit(OrderFields{encoder}, order);
}

Result<std::vector<Report>> DecodeReports(std::string_view in) {
  constexpr std::size_t kUsualBytes = 12;
  std::vector<Report> reports;
  reports.reserve(in.size() / kUsualBytes);
  Decoder decoder(in);
  Reader reader(decoder);
  while (decoder.remaining() > 0) {
    reports.push_back(reader.GetReport());
    if (!reader.ok()) return Error(Errc::kCorrupt, "the Raft engine gave an answer that cannot be read");
  }
  return reports;
}

}  // namespace raft
