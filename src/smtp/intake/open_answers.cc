#include "smtp/intake/open_answers.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "async/hop.h"
#include "base/log.h"
#include "base/scoped_count.h"

namespace smtp {

OpenAnswers::OpenAnswers(gateway::Client* mail, const base::Clock* clock, OpenAnswersOptions options)
    : executor_(mail->home()),
      client_(mail),
      clock_(clock),
      options_(options),
      shared_(
          clock,
          AnswerTable::Limits{.lost_max = options.lost_max, .kept = options.kept, .silence_max = options.silence_max}),
      changed_(executor_),
      written_(executor_),
      stop_(executor_),
      writer_(executor_, "open answers"),
      writes_(executor_, "closed answers") {}

// Changes the table, and sees to what follows: those who wait for it, and the log.
template <class Use>
void OpenAnswers::Change(Use use) {
  bool is_awaited = false;
  bool must_write = false;
  shared_.With([&](Shared& shared) {
    use(shared.table);
    is_awaited = waiting_ > 0;
    must_write = shared.table.HasNews() && !shared.is_writing;
    if (must_write) shared.is_writing = true;
  });
  if (is_awaited) async::PostTo(executor_, [this] { changed_.NotifyAll(); });
  if (!must_write) return;
  async::PostTo(executor_, [this] {
    if (!is_stopping_) writer_.Spawn(WriteNews());  // Else Stop() writes it.
  });
}

// ---- A session's mail ----

class OpenAnswers::Open final : public Answer {
 public:
  Open(OpenAnswers* owner, MailMark mark, AnswerTable::Client client, std::optional<base::WallTime> date)
      : owner_(owner),
        mail_(owner->shared_.With(
            [&](Shared& shared) { return shared.table.Begin(std::move(mark), std::move(client), date); })),
        date_(date) {}
  Open(const Open&) = delete;
  Open& operator=(const Open&) = delete;
  ~Open() override {
    owner_->Change([this](AnswerTable& table) { table.End(mail_, repeats_); });
  }

  bool IsFirst() const override {
    return owner_->shared_.With([this](const Shared& shared) { return shared.table.IsFirst(*mail_); });
  }
  async::Task<base::Result<std::vector<std::uint32_t>>> TakeRepeated() override {
    return async::WaitOn(owner_->executor_, [this] { return owner_->FindRepeated(mail_, &repeats_); });
  }
  std::vector<base::WallTime> RepeatedDates() const override {
    return owner_->shared_.With([this](const Shared&) { return AnswerTable::DatesOf(repeats_); });
  }
  std::string EncodedMark() const override {
    return owner_->shared_.With([this](const Shared&) { return AnswerTable::EncodedMark(*mail_); });
  }
  std::optional<base::WallTime> date() const override { return date_; }
  void Stored(replog::PartitionId partition, replog::Index entry) override {
    owner_->Change([&](AnswerTable& table) { table.Stored(mail_, partition, entry); });
  }
  void MayBeStored(StoreAttempt attempt) override {
    owner_->shared_.With([&](const Shared&) { AnswerTable::MayBeStored(mail_, attempt); });
  }
  void Arrived() override {
    owner_->Change([this](AnswerTable& table) { table.Arrived(mail_, &repeats_); });
  }
  void ResumeRepeat(Repetition repetition) {
    owner_->shared_.With([&](Shared& shared) { shared.table.ResumeRepeat(mail_, std::move(repetition), &repeats_); });
  }

 private:
  OpenAnswers* const owner_;
  AnswerTable::Mail* const mail_;
  const std::optional<base::WallTime> date_;
  std::vector<AnswerTable::Repeat> repeats_;
};

std::unique_ptr<Answer> OpenAnswers::Begin(MailMark mark, net::Connection* client) {
  return std::make_unique<Open>(this, std::move(mark),
                                AnswerTable::Client{.connection = client, .home = async::ExecutorHere(executor_)},
                                client_->MayBeInCluster() ? std::optional(NextDate()) : std::nullopt);
}

std::unique_ptr<Answer> OpenAnswers::BeginFar(MailMark mark, AnswerTable::FarClient client) {
  return std::make_unique<Open>(this, std::move(mark),
                                AnswerTable::Client{.connection = nullptr, .home = executor_, .far = std::move(client)},
                                NextDate());
}

base::WallTime OpenAnswers::NextDate() {
  const base::WallTime now = clock_->WallNow();
  return shared_.With([now](Shared& shared) {
    // A clock that was set back is followed.
    const bool is_taken = now <= shared.last_date && shared.last_date < now + std::chrono::seconds(1);
    return shared.last_date = is_taken ? shared.last_date + std::chrono::microseconds(1) : now;
  });
}

std::unique_ptr<Answer> OpenAnswers::Resume(MailMark mark, Repetition repetition, base::WallTime date,
                                            AnswerTable::FarClient client) {
  Supersede(mark.digest, date);
  auto open = std::make_unique<Open>(
      this, std::move(mark), AnswerTable::Client{.connection = nullptr, .home = executor_, .far = std::move(client)},
      date);
  open->ResumeRepeat(std::move(repetition));
  return open;
}

void OpenAnswers::Supersede(const MailMark::Digest& digest, base::WallTime date) {
  Change([&](AnswerTable& table) { table.Supersede(digest, date); });
}

std::size_t OpenAnswers::lost() const {
  return shared_.With([](const Shared& shared) { return shared.table.lost(); });
}

// ---- What comes again ----

// On the shard of the notifier: between a look at the table and the wait for its next change nothing is missed.
async::Task<base::Result<std::vector<std::uint32_t>>> OpenAnswers::FindRepeated(
    AnswerTable::Mail* mail, std::vector<AnswerTable::Repeat>* repeats) {
  const base::ScopedCount waiting(&waiting_);
  const auto end = std::chrono::steady_clock::now() + options_.wait_max;
  for (;;) {
    const auto clients = shared_.With([&](const Shared& s) { return s.table.ClientsToAsk(*mail); });
    for (const AnswerTable::Present& client : clients) {
      co_await async::RunOn(client.home, [this, client] { return AskClient(client); });
    }
    auto repeated = shared_.With([&](Shared& s) { return s.table.TakeRepeated(mail, repeats); });
    if (repeated.has_value()) co_return *std::move(repeated);
    if (auto doubt = shared_.With([&](const Shared& s) { return s.table.FindDoubt(*mail); })) {
      CO_RETURN_IF_ERROR(co_await Resolve(*std::move(doubt)));
    } else if (const auto left = end - std::chrono::steady_clock::now(); left > left.zero()) {
      co_await changed_.WaitFor(left);
    } else {
      co_return base::Error(base::Errc::kBusy, "an equal mail is still being stored");
    }
  }
}

async::Task<base::Result<>> OpenAnswers::Resolve(AnswerTable::Doubt doubt) {
  std::vector<EntryKey> keys{{.date = doubt.attempt.date, .mark = doubt.mark.Encode()}};
  ASSIGN_OR_CO_RETURN(const auto found, co_await FindStored(doubt.attempt.partition, std::move(keys)));
  Change([&](AnswerTable& table) { table.Resolve(doubt, found.front()); });
  co_return base::Result<>();
}

async::Task<base::Result<std::vector<std::optional<replog::OpenAnswer>>>> OpenAnswers::FindStored(
    replog::PartitionId partition, std::vector<EntryKey> keys) {
  auto open = co_await (partition == StoreAttempt::kAnyPartition ? client_->SettledOpenAnswers()
                                                                 : client_->SettledOpenAnswersOf(partition));
  if (!open) co_return base::Error(base::Errc::kBusy, open.error().message());
  // In a cluster of two nodes, an entry may be on this node only. While new mail is refused for that reason, the
  // entry must not count as stored either.
  CO_RETURN_IF_ERROR(client_->Admit(mffs::Stream::kTransit, 0));
  std::ranges::sort(*open, {}, &replog::OpenAnswer::accepted);
  std::vector<std::optional<replog::OpenAnswer>> found;
  for (const EntryKey& key : keys) {
    const auto of_that_date = std::ranges::equal_range(*open, key.date, {}, &replog::OpenAnswer::accepted);
    const replog::OpenAnswer* const answer = replog::FindAnswer(of_that_date, key.date, key.mark);
    found.push_back(answer == nullptr ? std::nullopt : std::optional(*answer));
  }
  co_return found;
}

async::Task<void> OpenAnswers::AskClient(AnswerTable::Present client) {
  std::optional<net::Receipt> said;
  if (client.far.ask) said = co_await client.far.ask();
  shared_.With([&](Shared& shared) { shared.table.NoteReceipt(client, said); });
}

// ---- Over restarts ----

async::Task<base::Result<>> OpenAnswers::Load() {
  CO_RETURN_IF_ERROR(co_await LoadSome([](const MailMark::Digest&) { return true; }));
  LogLost();
  co_return base::Result<>();
}

async::Task<base::Result<>> OpenAnswers::LoadSome(AnswerTable::Digests is_wanted) {
  ASSIGN_OR_CO_RETURN(std::vector<replog::OpenAnswer> answers, co_await client_->OpenAnswers());
  std::ranges::sort(answers, {}, &replog::OpenAnswer::accepted);
  Change([&](AnswerTable& table) { table.Restore(answers, is_wanted); });
  co_return base::Result<>();
}

void OpenAnswers::LogLost() const {
  if (const std::size_t in_doubt = lost(); in_doubt > 0) {
    base::LogInfo(
        "answers_in_doubt",
        {{"mails", in_doubt}, {"note", "a client that resends one of them gets 250, and no duplicate is stored"}});
  }
}

async::Task<void> OpenAnswers::WriteNews() {
  const auto goes_on = [](Shared& shared) { return shared.is_writing = shared.table.HasNews(); };
  while (shared_.With(goes_on)) {
    if (!is_stopping_) co_await stop_.WaitFor(options_.written_after);
    if (is_stopping_) co_await writes_.Join();
    // A partition that is held up keeps no other waiting.
    BeginWrites(is_stopping_ ? SIZE_MAX : options_.partitions_at_once, std::multiset(under_way_));
  }
}

void OpenAnswers::BeginWrites(std::size_t count_max, const std::multiset<replog::PartitionId>& passed_over) {
  // All are taken first: a write that fails at once puts its news back.
  std::vector<AnswerTable::News> taken;
  while (taken.size() < count_max) {
    auto news = shared_.With([&passed_over](Shared& shared) { return shared.table.TakeNews(passed_over); });
    if (!news.has_value()) break;
    under_way_.insert(news->partition);
    taken.push_back(*std::move(news));
  }
  for (AnswerTable::News& news : taken) writes_.Spawn(WriteNewsOf(std::move(news)));
}

async::Task<void> OpenAnswers::Flush(std::chrono::milliseconds most) {
  if (is_stopping_) co_return;
  const auto end = std::chrono::steady_clock::now() + most;
  BeginWrites(SIZE_MAX, {});
  while (!under_way_.empty() && std::chrono::steady_clock::now() < end) {
    co_await written_.WaitFor(end - std::chrono::steady_clock::now());
  }
}

// What cannot be written is in doubt after a restart: then a mail that looks the same may be taken for it, once.
async::Task<void> OpenAnswers::WriteNewsOf(AnswerTable::News news) {
  using base::Errc;
  const base::Result<> written = co_await client_->CloseAnswers(news.partition, news.closed);
  under_way_.erase(under_way_.find(news.partition));
  written_.NotifyAll();
  if (written.has_value() || is_stopping_) co_return;
  // To close one twice does no harm.
  const Errc code = written.error().code();
  if (code != Errc::kBusy && code != Errc::kNoSpace && code != Errc::kTimeout) co_return;
  Change([&news](AnswerTable& table) { table.PutBack(news); });
}

async::Task<void> OpenAnswers::Stop() {
  is_stopping_ = true;
  stop_.NotifyAll();
  co_await writer_.Join();
  co_await WriteNews();
  co_await writes_.Join();
  co_await GiveUp();
}

async::Task<void> OpenAnswers::GiveUp() {
  is_stopping_ = true;
  co_await writer_.Stop();
  co_await writes_.Stop();
  under_way_.clear();
}

}  // namespace smtp
