// What a member asks other nodes about copies of partitions, and what it answers.
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "cluster/member/member.h"

namespace cluster::member {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using raft::NodeId;

namespace {

constexpr std::chrono::seconds kShortAnswerMax{2};
constexpr std::chrono::seconds kLateEntryMax{5};

std::string AsAnswer(std::uint64_t number) {
  std::string answer;
  base::Encoder(answer).Varint(number);
  return answer;
}

}  // namespace

Task<Result<std::string>> Member::AnswerOfCopies(Word word, std::string question) {
  if (word == Word::kCountCopies) co_return Encode(CountCopiesHere());
  if (word == Word::kLateEntry) {
    ASSIGN_OR_CO_RETURN(replica::LateEntry entry, DecodeLateEntry(question));
    ASSIGN_OR_CO_RETURN(const replog::Index index, co_await world_.hosting.replicas->ProposeLate(std::move(entry)));
    co_return AsAnswer(index.value());
  }
  base::Decoder decoder(question);
  const replog::PartitionId partition(decoder.U32());
  const std::uint64_t number = decoder.Varint();
  if (!decoder.AtEnd()) co_return Error(Errc::kCorrupt, "the question cannot be read");
  if (word == Word::kAttempt) co_return AsAnswer(world_.hosting.attempts(partition, replog::Index(number)) ? 1 : 0);
  ASSIGN_OR_CO_RETURN(const std::uint32_t life, co_await copies_->Open(partition, static_cast<std::uint32_t>(number)));
  co_return AsAnswer(life);
}

// --- Who has which copy ---

std::vector<Host> Member::Hosts() const {
  std::vector<member::Host> hosts;
  for (const auto& [id, node] : map_->map().nodes) {
    const auto heard = heard_.find(id);
    const base::SteadyTime last = heard == heard_.end() ? started_at_ : heard->second.at;
    const bool is_there = id == self() || (links_->IsOpen(id) && heard != heard_.end() && heard->second.pulse.hosts);
    hosts.push_back({.id = id,
                     .state = node.state,
                     .zone = node.zone,
                     .is_there = is_there,
                     .is_lost = !is_there && world_.clock->SteadyNow() - last >= world_.lost_after,
                     .clock_ahead = heard == heard_.end() ? std::chrono::milliseconds(0) : heard->second.clock_ahead});
  }
  return hosts;
}

CopyCounts Member::CountCopiesHere() const {
  CopyCounts counts = copies_->Count();
  counts.map_applied = map_->applied();
  return counts;
}

Task<CopyCounts> Member::CountCopies() {
  const NodeId home = Home().value_or(NodeId());
  if (home == NodeId()) co_return CountCopiesHere();
  const Result<std::string> answer = co_await links_->Ask(home, Begin(Word::kCountCopies), kShortAnswerMax);
  Result<CopyCounts> counts = answer ? DecodeCounts(*answer) : Error(answer.error());
  co_return counts ? *std::move(counts) : CountCopiesHere();
}

Task<Result<std::uint32_t>> Member::Invite(raft::MemberId guest, replog::PartitionId partition) {
  std::string question = Begin(Word::kOpenCopy);
  base::Encoder out(question);
  out.U32(partition.value());
  out.Varint(guest.life);
  ASSIGN_OR_CO_RETURN(const std::string answer, co_await links_->Ask(guest.node, std::move(question)));
  base::Decoder in(answer);
  const auto life = static_cast<std::uint32_t>(in.Varint());
  if (!in.AtEnd() || life == 0) co_return Error(Errc::kCorrupt, "the other node's answer cannot be read");
  co_return life;
}

// --- What a predecessor had begun ---

Task<Result<replog::Index>> Member::GiveToSuccessor(replica::LateEntry entry) {
  const std::optional<NodeId> home = Home();
  if (!home) co_return co_await world_.hosting.replicas->ProposeLate(std::move(entry));
  if (*home == NodeId()) co_return Error(Errc::kBusy, "no node of the cluster serves now");
  ASSIGN_OR_CO_RETURN(const std::string answer,
                      co_await links_->Ask(*home, Begin(Word::kLateEntry) + Encode(entry), kLateEntryMax));
  co_return replog::Index(base::Decoder(answer).Varint());
}

Task<bool> Member::IsAttemptedElsewhere(replog::PartitionId partition, replog::Index mail) {
  std::vector<NodeId> senders;
  for (const auto& [node, heard] : heard_) {
    if (heard.pulse.attempts > 0 && links_->IsOpen(node)) senders.push_back(node);
  }
  for (const NodeId node : senders) {
    std::string question = Begin(Word::kAttempt);
    base::Encoder out(question);
    out.U32(partition.value());
    out.Varint(mail.value());
    const Result<std::string> answer = co_await links_->Ask(node, std::move(question), kShortAnswerMax);
    if (answer && *answer == AsAnswer(1)) co_return true;
  }
  co_return false;
}

}  // namespace cluster::member
