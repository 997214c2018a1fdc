#include "front/owners/far_answers.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "async/deadline.h"
#include "async/hop.h"

namespace front {

using async::Task;
using base::Result;
using std::chrono::steady_clock;

template <class Change>
void FarAnswers::Update(std::uint64_t mail, Change change) {
  async::PostTo(executor_, [this, mail, change] {
    const auto found = open_.find(mail);
    if (found == open_.end()) return;
    Mail& open = found->second;
    change(open.state);
    if (open.has_begun) Tell(&open, Retell::kAll);
    if (open.state.has_ended) Retire(std::move(open_.extract(found).mapped()));
  });
}

class FarAnswers::Open final : public smtp::Answer {
 public:
  Open(FarAnswers* owner, smtp::MailMark mark, net::Connection* connection)
      : owner_(owner), mark_(std::move(mark)), connection_(std::bit_cast<std::uintptr_t>(connection)) {
    const Client client{.connection = connection, .shard = async::ExecutorHere(owner->executor_)};
    owner_->clients_.With([&](Clients& clients) { clients.by_mail.emplace(number_ = ++clients.last_mail, client); });
  }
  Open(const Open&) = delete;
  Open& operator=(const Open&) = delete;
  // The word goes first: who finds no client any more has it on its way.
  ~Open() override {
    owner_->Update(number_, [](word::MailState& state) { state.has_ended = true; });
    owner_->clients_.With([this](Clients& clients) { clients.by_mail.erase(number_); });
  }

  bool IsFirst() const override { return false; }
  Task<Result<std::vector<std::uint32_t>>> TakeRepeated() override {
    const auto ask = [this] {
      return owner_->AskOwner(
          {.mail = number_, .connection = connection_, .digest = mark_.digest, .recipients = mark_.recipients});
    };
    ASSIGN_OR_CO_RETURN(word::Begun begun, co_await async::WaitOn(owner_->executor_, ask));
    date_ = begun.date;
    std::erase_if(mark_.recipients,
                  [&](std::uint32_t one) { return std::ranges::binary_search(*begun.repeated, one); });
    co_return std::move(begun.repeated);
  }
  std::string EncodedMark() const override { return mark_.Encode(); }
  std::optional<base::WallTime> date() const override { return date_; }
  void Stored(replog::PartitionId partition, replog::Index entry) override {
    Reach(word::MailState::Stage::kStored, partition, entry);
  }
  void MayBeStored(smtp::StoreAttempt attempt) override {
    Reach(word::MailState::Stage::kInDoubt, attempt.partition, {});
  }
  void Arrived() override {
    owner_->Update(number_, [](word::MailState& state) { state.has_arrived = true; });
  }

 private:
  void Reach(word::MailState::Stage stage, replog::PartitionId partition, replog::Index entry) {
    owner_->Update(number_, [=](word::MailState& state) {
      state.stage = stage;
      state.partition = partition;
      state.entry = entry;
    });
  }

  FarAnswers* const owner_;
  smtp::MailMark mark_;
  const std::uint64_t connection_;
  std::uint64_t number_ = 0;
  std::optional<base::WallTime> date_;
};

std::unique_ptr<smtp::Answer> FarAnswers::Begin(smtp::MailMark mark, net::Connection* client) {
  return std::make_unique<Open>(this, std::move(mark), client);
}

// ---- The owner ----

// The answer that it returns has no error.
Task<Result<word::Begun>> FarAnswers::AskOwner(word::MailState state) {
  constexpr std::chrono::seconds kOwnerAwaitedMax{10};
  constexpr std::chrono::milliseconds kBetweenQuestions{20};
  const Word question =
      word::Begin{state.mail, state.connection, smtp::MailMark{state.digest, state.recipients}.Encode()};
  Mail& mail = open_[state.mail];
  mail.state = std::move(state);
  for (const auto end = steady_clock::now() + kOwnerAwaitedMax; steady_clock::now() < end;) {
    mail.talk = talk_to_owner_(mail.state.digest);
    std::optional<word::Begun> begun = co_await AskIn<word::Begun>(mail.talk, question);
    // With kNotFound the node says that it has another list of owners.
    if (!begun || (!begun->repeated && begun->repeated.error().code() == base::Errc::kNotFound)) {
      co_await async::Sleep(kBetweenQuestions);
      continue;
    }
    // The next owner may have loaded without knowing of this mail.
    if (mail.talk != talk_to_owner_(mail.state.digest)) {
      mail.talk->Say(word::Withdrawn{mail.state.mail});
      continue;
    }
    CO_RETURN_IF_ERROR(begun->repeated);
    mail.has_begun = true;
    mail.state.date = begun->date;
    mail.state.repetition = {.recipients = *begun->repeated, .dates = begun->repeated_dates};
    std::erase_if(mail.state.recipients,
                  [&](std::uint32_t one) { return std::ranges::binary_search(*begun->repeated, one); });
    co_return *std::move(begun);
  }
  co_return base::Error(base::Errc::kBusy, "the node that checks this mail for duplicates cannot be reached");
}

void FarAnswers::Tell(Mail* mail, Retell which) {
  std::shared_ptr<Talk> talk = talk_to_owner_(mail->state.digest);
  if (talk == mail->talk && which == Retell::kMoved) return;
  if (talk != mail->talk && mail->talk != nullptr) mail->talk->Say(word::Withdrawn{mail->state.mail});
  mail->talk = std::move(talk);
  if (mail->talk != nullptr) mail->talk->Say(mail->state);
}

// Its owner may die before it has closed the answer in the log, and the next one would take that for lost. An answer
// that is lost indeed the next owner finds there by itself.
void FarAnswers::Retire(Mail mail) {
  constexpr std::chrono::seconds kKeptFor{10};  // Several times what a link may be silent.
  constexpr std::size_t kEndedMax = 100'000;
  if (!mail.has_begun && mail.talk != nullptr) mail.talk->Say(word::Withdrawn{mail.state.mail});
  if (!mail.state.has_arrived && mail.state.stage != word::MailState::Stage::kInDoubt) return;
  const auto now = mail.ended_at = steady_clock::now();
  ended_.push_back(std::move(mail));
  while (ended_.size() > kEndedMax || ended_.front().ended_at + kKeptFor < now) ended_.pop_front();
}

void FarAnswers::TellOwners(Retell which) {
  for (Mail& mail : ended_) Tell(&mail, which);
  for (auto& [number, mail] : open_) {
    if (mail.has_begun) Tell(&mail, which);
  }
}

// ---- The client ----

Task<word::Receipt> FarAnswers::ReceiptOf(std::uint64_t mail) {
  const std::optional<Client> client = ClientOf(mail);
  return async::RunOn(client ? client->shard : executor_, [this, mail] { return AskClient(mail); });
}

// On the client's shard, where its answer cannot end meanwhile.
Task<word::Receipt> FarAnswers::AskClient(std::uint64_t mail) {
  using Peer = net::Receipt::Peer;
  const std::optional<Client> client = ClientOf(mail);
  const net::Receipt receipt = client ? client->connection->ReceiptOfWritten() : net::Receipt{.peer = Peer::kGone};
  co_return word::Receipt{receipt.has_all, receipt.peer == Peer::kLeaving, receipt.peer == Peer::kGone};
}

std::optional<FarAnswers::Client> FarAnswers::ClientOf(std::uint64_t mail) const {
  return clients_.With([mail](const Clients& clients) {
    const auto found = clients.by_mail.find(mail);
    return found == clients.by_mail.end() ? std::nullopt : std::optional(found->second);
  });
}

}  // namespace front
