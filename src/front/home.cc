#include "front/home.h"

#include <algorithm>
#include <chrono>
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

namespace {

constexpr milliseconds kLoadToldEvery{100};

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
  const auto front = fronts_.insert(fronts_.end(), {.talk = std::make_shared<Talk>(world_.parts.executor, session)});
  async::TaskGroup beside(world_.parts.executor, "a front");
  beside.Spawn(front->talk->KeepWriting());
  Result<> taken = co_await TellAll(&*front);
  if (taken) beside.Spawn(KeepTellingLoad(front->talk.get()));
  while (taken) {
    const std::optional<Talk::Heard> heard = co_await front->talk->Next();
    if (!heard) break;
    taken = Take(&*front, *heard, &beside);
  }
  if (!taken) base::LogWarning("cluster_front_trouble", {{"why", taken.error().message()}});
  front->talk->Close();
  co_await beside.Stop();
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
  // A node that has ceased to serve refuses all mail, which the fronts must not take over.
  for (std::string told; world_.serves();) {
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
  if (fronts_.empty()) return;
  const std::string bytes = Encode(word);
  const bool may_wait = MayWaitForBatch(word);
  for (const Served& front : fronts_) {
    if (&front != source && front.knows_all) front.talk->Put(bytes, may_wait);
  }
}

// ---- What fronts say ----

Result<> Home::Take(Served* front, const Talk::Heard& heard, async::TaskGroup* beside) {
  const Word& word = heard.word;
  if (const auto* const asked = std::get_if<word::AskOfAddress>(&word)) {
    beside->Spawn(TellOfAddress(front->talk.get(), *asked, heard.question));
  } else if (const auto* const counts = std::get_if<word::DmarcCounts>(&word)) {
    return TakeCounts(*counts);
  } else if (std::holds_alternative<word::Fact>(word)) {
    return TakeFact(front, word);
  } else if (TakeNews(world_.parts, word)) {
    TellBut(front, word);
  } else if (!TakeLabel(word)) {
    return gateway::wire::Unreadable();
  }
  return {};
}

bool Home::TakeLabel(const Word& word) const {
  filter::ImplicitLabels* const labels = world_.parts.labels;
  if (const auto* const labelled = std::get_if<word::Labelled>(&word)) {
    if (labels != nullptr) labels->Add(labelled->mails);
    return true;
  }
  const auto* const offer = std::get_if<word::Implicit>(&word);
  // Each front has a budget of its own; this one is that of the site.
  if (offer != nullptr && labels != nullptr && labels->AdmitFromCorrespondent(offer->lesson.account)) {
    labels->AddFromCorrespondent(offer->lesson);
  }
  return offer != nullptr;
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

Task<void> Home::TellOfAddress(Talk* talk, word::AskOfAddress asked, std::uint64_t question) const {
  const Word said = word::AddressSaid{co_await Explain(std::move(asked))};
  talk->Say(said, question);
}

Task<Result<std::optional<std::string>>> Home::Explain(word::AskOfAddress asked) const {
  ASSIGN_OR_CO_RETURN(const mail::Address address, mail::Address::Parse(asked.address, mail::kStoredAddress));
  if (asked.is_release) {
    CO_RETURN_IF_ERROR(co_await world_.check_release(address));
    co_return std::nullopt;
  }
  const std::optional<Result<mail::Address>> original = world_.original_sender(address);
  if (!original) co_return std::nullopt;
  CO_RETURN_IF_ERROR(*original);
  co_return (*original)->ToString();
}

// ---- The end ----

void Home::Dismiss() {
  for (const Served& front : fronts_) front.talk->Close();
}

Task<void> Home::Stop() {
  is_stopping_ = true;
  Dismiss();
  while (!fronts_.empty()) co_await left_.Wait();
}

}  // namespace front
