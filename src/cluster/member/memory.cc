#include "cluster/member/memory.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/bytes.h"
#include "raft/wire.h"

namespace cluster::member {

using base::Decoder;
using base::Encoder;
using base::Errc;
using base::Error;
using base::Result;

raft::OpenGroup MapCopy::ToOpen() const {
  raft::OpenGroup open{.group = kMapGroup,
                       .member = member,
                       .state = state,
                       .snapshot = snapshot,
                       .runs = {},
                       .last = last(),
                       .special = {}};
  raft::Term term = snapshot.term;
  for (raft::Index index = snapshot.index.Next(); index <= open.last; index = index.Next()) {
    const raft::Entry& entry = Find(index)->entry;
    if (entry.term != term) open.runs.push_back({index, term = entry.term});
    if (entry.kind != raft::Entry::Kind::kPlain) open.special.emplace_back(index, entry);
  }
  return open;
}

// --- What records do ---

namespace {

struct AddTo {
  Memory& memory;

  Result<> operator()(Identity identity) {
    memory.identity = std::move(identity);
    return {};
  }
  Result<> operator()(const raft::Start& start) {
    memory.starts.push_back(start);
    if (memory.starts.size() > raft::StartList::kStartsMax) memory.starts.erase(memory.starts.begin());
    return {};
  }
  Result<> operator()(const NotedVolume& noted) {
    memory.noted[noted.volume] = noted.note;
    return {};
  }
  Result<> operator()(MapCopy copy) {
    memory.copy = std::move(copy);
    return {};
  }
  Result<> operator()(const HeldState& held) {
    memory.copy.state = held.state;
    return {};
  }
  Result<> operator()(AddedEntries added) {
    MapCopy& copy = memory.copy;
    if (added.first <= copy.snapshot.index || added.first > copy.last().Next()) {
      return Error(Errc::kCorrupt, "entries of the cluster map are missing");
    }
    copy.entries.resize(added.first.value() - copy.snapshot.index.value() - 1);
    std::ranges::move(added.entries, std::back_inserter(copy.entries));
    return {};
  }
};

}  // namespace

Result<> Memory::Add(Record record) {
  return std::visit([this](auto& any) { return AddTo{*this}(std::move(any)); }, record);
}

std::vector<Record> Memory::ToRecords() const {
  std::vector<Record> records{identity};
  records.insert(records.end(), starts.begin(), starts.end());
  for (const auto& [volume, note] : noted) records.emplace_back(NotedVolume{volume, note});
  records.emplace_back(copy);
  return records;
}

// --- Their bytes: docs/format/cluster-memory.md ---

namespace {

// Members, terms and changes are written as Raft's own messages are (docs/format/raft.md): one codec for all of them.
raft::Message Carrier(const raft::HardState& state) {
  return {.type = raft::Message::Type::kAppend, .from = state.vote, .term = state.term, .commit = state.commit};
}
raft::Message Carrier(raft::Index first, const std::vector<raft::Entry>& entries) {
  return {.type = raft::Message::Type::kAppend, .index = first, .entries = entries};
}
raft::Message Carrier(const raft::Snapshot& snapshot) {
  return {.type = raft::Message::Type::kSnapshot, .snapshot = snapshot};
}

struct PutRecord {
  std::string& out;
  Encoder encoder{out};

  void operator()(const Identity& identity) {
    encoder.U64(identity.cluster);
    encoder.Varint(identity.node.value());
    encoder.Text(identity.keys.certificate);
    encoder.Text(identity.keys.key);
    encoder.Text(identity.keys.authority);
    encoder.U64(identity.volume.value());
  }
  void operator()(const raft::Start& start) {
    encoder.Varint(start.number);
    encoder.U64(start.random);
    encoder.Varint(start.recovered);
  }
  void operator()(const NotedVolume& noted) {
    encoder.U64(noted.volume.value());
    (*this)(noted.note.start);
    encoder.Varint(noted.note.written);
  }
  void operator()(const MapCopy& copy) {
    encoder.Varint(copy.member.value());
    (*this)(HeldState{copy.state});
    raft::Encode(Carrier(copy.snapshot), out);
    encoder.Text(copy.map);
    (*this)(AddedEntries{copy.snapshot.index.Next(), {copy.entries.begin(), copy.entries.end()}});
  }
  void operator()(const HeldState& held) { raft::Encode(Carrier(held.state), out); }
  // A message has room for so many entries: as many messages as it takes, the last one with none.
  void operator()(const AddedEntries& added) {
    std::size_t at = 0;
    for (;;) {
      std::vector<raft::Entry> some;
      const std::size_t end = std::min<std::size_t>(added.entries.size(), at + raft::WireLimits::kEntriesMax);
      for (std::size_t i = at; i < end; ++i) some.push_back(added.entries[i].entry);
      raft::Encode(Carrier(raft::Index(added.first.value() + at), some), out);
      for (; at < end; ++at) encoder.Text(added.entries[at].text);
      if (some.empty()) return;
    }
  }
};

class Reader {
 public:
  explicit Reader(std::string_view in) : in_(in) {}

  Result<std::vector<Record>> All() {
    std::vector<Record> records;
    while (!in_.AtEnd()) {
      ASSIGN_OR_RETURN(Record record, Next());
      if (!in_.ok()) return Error(Errc::kCorrupt, "a record ends too early");
      records.push_back(std::move(record));
    }
    return records;
  }

 private:
  Result<Record> Next() {
    switch (in_.U8()) {
      case 1:
        return GetIdentity();
      case 2:
        return GetStart();
      case 3:
        return GetNoted();
      case 4:
        return GetCopy();
      case 5: {
        ASSIGN_OR_RETURN(const raft::HardState state, GetState());
        return HeldState{state};
      }
      case 6:
        return GetEntries();
      default:
        return Error(Errc::kUnsupported, "it has a record that this version of Posthorn does not know");
    }
  }

  std::uint32_t Number() { return static_cast<std::uint32_t>(in_.Varint()); }
  std::string Text() { return std::string(in_.Text()); }

  Identity GetIdentity() {
    Identity identity;
    identity.cluster = in_.U64();
    identity.node = raft::NodeId(Number());
    identity.keys.certificate = Text();
    identity.keys.key = Text();
    identity.keys.authority = Text();
    identity.volume = raft::VolumeId(in_.U64());
    return identity;
  }
  raft::Start GetStart() {
    const std::uint32_t number = Number();
    const std::uint64_t random = in_.U64();
    return {.number = number, .random = random, .recovered = in_.Varint()};
  }
  NotedVolume GetNoted() {
    const raft::VolumeId volume(in_.U64());
    const raft::Start start = GetStart();
    return {.volume = volume, .note = {.start = start, .written = in_.Varint()}};
  }
  Result<MapCopy> GetCopy() {
    MapCopy copy;
    copy.member = raft::MemberId::FromValue(in_.Varint());
    ASSIGN_OR_RETURN(copy.state, GetState());
    ASSIGN_OR_RETURN(const raft::Message carrier, raft::DecodeMessage(in_));
    if (!carrier.snapshot) return Error(Errc::kCorrupt, "a snapshot of the cluster map is missing");
    copy.snapshot = *carrier.snapshot;
    copy.map = Text();
    ASSIGN_OR_RETURN(AddedEntries added, GetEntries());
    if (added.first != copy.snapshot.index.Next())
      return Error(Errc::kCorrupt, "entries of the cluster map are missing");
    std::ranges::move(added.entries, std::back_inserter(copy.entries));
    return copy;
  }
  Result<raft::HardState> GetState() {
    ASSIGN_OR_RETURN(const raft::Message carrier, raft::DecodeMessage(in_));
    return raft::HardState{.term = carrier.term, .vote = carrier.from, .commit = carrier.commit};
  }
  Result<AddedEntries> GetEntries() {
    AddedEntries added;
    for (;;) {
      ASSIGN_OR_RETURN(raft::Message carrier, raft::DecodeMessage(in_));
      if (added.entries.empty()) added.first = carrier.index;
      if (carrier.entries.empty()) return added;
      for (raft::Entry& entry : carrier.entries) added.entries.push_back({std::move(entry), Text()});
    }
  }

  Decoder in_;
};

}  // namespace

void Encode(const Record& record, std::string& out) {
  out.push_back(static_cast<char>(record.index() + 1));
  std::visit(PutRecord{out}, record);
}

Result<std::vector<Record>> DecodeRecords(std::string_view in) {
  return Reader(in).All();
}

}  // namespace cluster::member
