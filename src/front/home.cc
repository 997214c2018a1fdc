#include "front/home.h"

#include <algorithm>
#include <cstdint>
#include <variant>

#include "async/deadline.h"
#include "async/task_group.h"
#include "base/log.h"
#include "filter/sender/dmarc/dmarc_counts.h"
#include "gateway/wire.h"

namespace front {

using async::Task;
using base::Result;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr milliseconds kLoadToldEvery{100};
constexpr milliseconds kBeyondGrace{150};  // For a front's last words.

std::uint32_t Bounded(double number) {
  return static_cast<std::uint32_t>(std::clamp<double>(number, 0, UINT32_MAX));
}

}  // namespace

Home::Home(World world)
    : world_(std::move(world)),
      sessions_([this] { return Talks(); }, world_.other_nodes),
      left_(world_.parts.executor) {}

Task<void> Home::Serve(std::shared_ptr<cluster::member::PeerSession> session) {
  // The service may have ended since the front was let in, and nobody would dismiss it.
  if (is_stopping_ || !world_.serves()) co_return session->Close();
  // It ends with its talk, and has to wait for its tasks then.
  co_await asio::this_coro::reset_cancellation_state(asio::disable_cancellation());
  const auto front = fronts_.emplace(fronts_.end(), std::make_shared<Talk>(world_.parts.executor, session), world_);
  async::TaskGroup beside(world_.parts.executor, "a front");
  beside.Spawn(front->talk->KeepWriting());
  Result<> taken = co_await TellAll(&*front);
  if (taken) beside.Spawn(KeepTellingLoad(front->talk.get()));
  while (taken) {
    const std::optional<Talk::Heard> heard = co_await front->talk->Next();
    if (!heard) break;
    taken = Take(&*front, *heard);
  }
  if (!taken) base::LogWarning("cluster_front_trouble", {{"why", taken.error().message()}});
  front->talk->Close();
  co_await beside.Stop();
  // Who serves next reads all open answers anyway.
  co_await front->mails.End(!front->is_dismissed);
  fronts_.erase(front);
  left_.NotifyAll();
}

// ---- What fronts are told ----

Task<Result<>> Home::TellAll(Served* front) {
  const Parts& parts = world_.parts;
  front->talk->Say(word::Site{parts.authenticator->scram_secret(), parts.uidl_format});
  if (parts.teacher != nullptr) {
    ASSIGN_OR_CO_RETURN(std::string model, co_await parts.teacher->Copy());
    front->talk->Say(word::Model{std::move(model)});
    for (std::string& fact : parts.senders->AllFacts()) front->talk->Say(word::Fact{std::move(fact)});
  }
  front->knows_all = true;
  co_return Result<>();
}

Task<void> Home::KeepTellingLoad(Talk* talk) {
  for (std::string told;;) {
    const QueueLoad queue = world_.queue_load();
    const Word load =
        word::Load{.admissions = world_.parts.mail->OwnAdmissions(),
                   .backlog_ms = Bounded(std::chrono::duration<double, std::milli>(queue.backlog).count()),
                   .parked_wait_permille = Bounded(1000 * queue.parked_wait)};
    if (const std::string now = Encode(load); std::exchange(told, now) != now) talk->Say(load);
    co_await async::Sleep(kLoadToldEvery);
  }
}

FrontSessions::Talks Home::Talks() const {
  FrontSessions::Talks talks;
  for (const Served& front : fronts_) talks.push_back(front.talk);
  return talks;
}

void Home::TellBut(const Served* source, const Word& word) {
  for (const Served& front : fronts_) {
    if (&front != source && front.knows_all) front.talk->Say(word);
  }
}

// ---- What fronts say ----

Result<> Home::Take(Served* front, const Talk::Heard& heard) {
  const Word& word = heard.word;
  if (const auto* const begin = std::get_if<word::Begin>(&word)) {
    if (!front->mails.Take(*begin, heard.question)) return gateway::wire::Unreadable();
  } else if (const auto* const stored = std::get_if<word::Stored>(&word)) {
    front->mails.Take(*stored);
  } else if (const auto* const doubt = std::get_if<word::MayBeStored>(&word)) {
    front->mails.Take(*doubt);
  } else if (const auto* const arrived = std::get_if<word::Arrived>(&word)) {
    front->mails.Take(*arrived);
  } else if (const auto* const end = std::get_if<word::End>(&word)) {
    front->mails.Take(*end);
  } else if (const auto* const earlier = std::get_if<word::HadArrived>(&word)) {
    world_.answers->HadArrived(earlier->digest, earlier->partition, earlier->entry);
  } else if (const auto* const asked = std::get_if<word::AskOfAddress>(&word)) {
    front->talk->Say(Explain(*asked), heard.question);
  } else if (const auto* const counts = std::get_if<word::DmarcCounts>(&word)) {
    return TakeCounts(*counts);
  } else if (std::holds_alternative<word::Fact>(word)) {
    return TakeFact(front, word);
  } else if (TakeNews(world_.parts, word)) {
    TellBut(front, word);
  } else if (!front->users.Take(heard)) {
    return gateway::wire::Unreadable();
  }
  return {};
}

Result<> Home::TakeFact(const Served* front, const Word& word) {
  if (world_.parts.senders == nullptr) return {};
  ASSIGN_OR_RETURN(const auto stopped, world_.parts.senders->Repeat(std::get<word::Fact>(word).bytes));
  if (stopped) world_.on_stopped(*stopped);
  TellBut(front, word);
  return {};
}

Result<> Home::TakeCounts(const word::DmarcCounts& counts) const {
  base::Decoder in(counts.bytes);
  const filter::sender::DmarcDomains domains = filter::sender::DecodeCounts(&in);
  if (!in.AtEnd()) return gateway::wire::Unreadable();
  world_.parts.tally->Load(domains);
  return {};
}

word::AddressSaid Home::Explain(const word::AskOfAddress& asked) const {
  const auto explain = [&]() -> Result<std::optional<std::string>> {
    ASSIGN_OR_RETURN(const mail::Address address, mail::Address::Parse(asked.address, mail::kStoredAddress));
    if (asked.is_release) {
      RETURN_IF_ERROR(world_.check_release(address));
      return std::nullopt;
    }
    const std::optional<Result<mail::Address>> original = world_.original_sender(address);
    if (!original) return std::nullopt;
    RETURN_IF_ERROR(*original);
    return (*original)->ToString();
  };
  return {explain()};
}

// ---- The end ----

Task<void> Home::Dismiss(milliseconds grace) {
  for (Served& front : fronts_) {
    front.is_dismissed = true;
    front.talk->Say(word::Leave{static_cast<std::uint32_t>(grace.count())});
  }
  const auto end = steady_clock::now() + grace + kBeyondGrace;
  while (std::ranges::any_of(fronts_, &Served::is_dismissed) && steady_clock::now() < end) {
    co_await left_.WaitFor(end - steady_clock::now());
  }
  for (const Served& front : fronts_) {
    if (front.is_dismissed) front.talk->Close();
  }
}

Task<void> Home::Stop() {
  is_stopping_ = true;
  co_await Dismiss({});
  while (!fronts_.empty()) co_await left_.Wait();
}

}  // namespace front
