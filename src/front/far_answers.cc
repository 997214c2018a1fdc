#include "front/far_answers.h"

#include <algorithm>
#include <bit>
#include <string>
#include <vector>

#include "async/hop.h"

namespace front {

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
    owner_->Say(word::End{number_});
    owner_->clients_.With([this](Clients& clients) { clients.by_mail.erase(number_); });
  }

  bool IsFirst() const override { return false; }
  async::Task<base::Result<std::vector<std::uint32_t>>> TakeRepeated() override {
    return async::WaitOn(owner_->executor_, [this] { return AskHome(); });
  }
  std::string EncodedMark() const override { return mark_.Encode(); }
  std::optional<base::WallTime> date() const override { return date_; }
  void Stored(replog::PartitionId partition, replog::Index entry) override {
    entry_ = {mark_.digest, partition, entry};
    owner_->Say(word::Stored{number_, partition, entry});
  }
  void MayBeStored(smtp::StoreAttempt attempt) override { owner_->Say(word::MayBeStored{number_, attempt.partition}); }
  void Arrived() override {
    async::PostTo(owner_->executor_,
                  [owner = owner_, mail = number_, entry = entry_] { owner->NoteArrival(mail, entry); });
  }

 private:
  async::Task<base::Result<std::vector<std::uint32_t>>> AskHome() {
    const std::shared_ptr<Talk> talk = owner_->talk_;
    std::optional<word::Begun> begun;
    if (talk != nullptr) begun = co_await talk->Ask<word::Begun>(word::Begin{number_, connection_, mark_.Encode()});
    if (!begun) co_return HomeHasGone();
    CO_RETURN_IF_ERROR(begun->repeated);
    date_ = begun->date;
    std::erase_if(mark_.recipients,
                  [&](std::uint32_t one) { return std::ranges::binary_search(*begun->repeated, one); });
    co_return std::move(begun->repeated);
  }

  FarAnswers* const owner_;
  smtp::MailMark mark_;
  const std::uint64_t connection_;
  std::uint64_t number_ = 0;
  std::optional<base::WallTime> date_;
  std::optional<word::HadArrived> entry_;
};

std::unique_ptr<smtp::Answer> FarAnswers::Begin(smtp::MailMark mark, net::Connection* client) {
  return std::make_unique<Open>(this, std::move(mark), client);
}

async::Task<word::Receipt> FarAnswers::ReceiptOf(std::uint64_t mail) {
  const std::optional<Client> client = ClientOf(mail);
  return async::RunOn(client ? client->shard : executor_, [this, mail] { return AskClient(mail); });
}

// On the client's shard, where its answer cannot end meanwhile.
async::Task<word::Receipt> FarAnswers::AskClient(std::uint64_t mail) {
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

bool FarAnswers::HasOpen() const {
  return clients_.With([](const Clients& clients) { return !clients.by_mail.empty(); });
}

void FarAnswers::NoteArrival(std::uint64_t mail, std::optional<word::HadArrived> entry) {
  constexpr std::chrono::seconds kKeptFor{10};  // Several times what a link may be silent.
  constexpr std::size_t kArrivalsMax = 100'000;
  Say(word::Arrived{mail});
  if (!entry) return;
  const auto now = std::chrono::steady_clock::now();
  arrivals_.push_back({.at = now, .word = *entry});
  while (arrivals_.size() > kArrivalsMax || arrivals_.front().at + kKeptFor < now) arrivals_.pop_front();
}

void FarAnswers::TellArrivalsAgain() {
  for (const Arrival& arrival : arrivals_) Say(arrival.word);
}

void FarAnswers::TellArrivalsTo(smtp::OpenAnswers* own) const {
  for (const auto& [at, word] : arrivals_) own->HadArrived(word.digest, word.partition, word.entry);
}

void FarAnswers::Say(Word word) {
  async::PostTo(executor_, [this, word = std::move(word)] {
    if (talk_ != nullptr) talk_->Say(word);
  });
}

}  // namespace front
