#include "smtp/intake/answer_table.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/bytes.h"
#include "base/check.h"
#include "base/checked_clock.h"
#include "queue/ticket.h"

namespace smtp {

namespace {

// Of an entry, which takes 256 KiB.
constexpr std::size_t kChangedBytesMax = 64u << 10;
// Mails from the logs have the numbers below it: they are older than a mail that was waiting while they were loaded.
constexpr std::uint64_t kFirstNumberOfSessions = std::uint64_t{1} << 63;

using Recipients = std::vector<std::uint32_t>;  // Ascending, none twice.

Recipients Common(const Recipients& some, const Recipients& others) {
  Recipients common;
  std::ranges::set_intersection(some, others, std::back_inserter(common));
  return common;
}

bool Overlap(const Recipients& some, const Recipients& others) {
  return std::ranges::any_of(some, [&others](std::uint32_t one) { return std::ranges::binary_search(others, one); });
}

void Remove(const Recipients& some, Recipients* from) {
  Recipients left;
  std::ranges::set_difference(*from, some, std::back_inserter(left));
  *from = std::move(left);
}

void AddTo(const Recipients& some, Recipients* to) {
  Recipients all;
  std::ranges::set_union(*to, some, std::back_inserter(all));
  *to = std::move(all);
}

bool AreSame(const AnswerTable::Client& one, const AnswerTable::Client& other) {
  return one.connection == other.connection && one.far.node == other.far.node &&
         one.far.connection == other.far.connection;
}

}  // namespace

struct AnswerTable::Mail {
  enum class State : std::uint8_t {
    kComing,  // Not stored yet.
    kStored,  // Its client may or may not know.
    kLost,    // Its client has left without the answer, or a restart lay between, or it is in doubt.
    kOver,    // Nobody can send it again.
  };

  MailMark mark;        // Without the recipients that a repeat has taken.
  Recipients repeated;  // That this one has taken from older ones.
  std::uint64_t number = 0;
  State state = State::kComing;
  std::uint32_t repeats = 0;          // Answers that have taken recipients of it.
  std::optional<Client> client;       // While its session has it.
  std::optional<StoreAttempt> doubt;  // While nobody knows whether it is stored.
  net::Receipt receipt;               // As its client was asked last.
  replog::PartitionId partition;
  replog::Index entry;
  std::optional<base::WallTime> date;
  bool is_superseded = false;
  base::WallTime accepted;
  base::SteadyTime stored_at;
  base::SteadyTime kept_until;  // Once it is lost.
  std::list<Mail>* list = nullptr;
  std::list<Mail>::iterator self;

  // Of one with the same digest. Senders of newsletters bring the same mail over many connections, each for others.
  bool MayComeAgainAs(const Mail& newer) const {
    return number < newer.number &&
           (Overlap(mark.recipients, newer.mark.recipients) || Overlap(repeated, newer.mark.recipients));
  }
};

std::size_t AnswerTable::DigestHash::operator()(const MailMark::Digest& digest) const {
  return base::LoadLe<std::uint64_t>(digest.data());
}

AnswerTable::AnswerTable(const base::Clock* clock, Limits limits) : clock_(clock), limits_(limits) {}

AnswerTable::~AnswerTable() {
  CHECK(open_.empty());
}

// ---- A session's mail ----

AnswerTable::Mail* AnswerTable::Begin(MailMark mark, Client client, std::optional<base::WallTime> date) {
  Mail* const mail = Add(std::move(mark));
  mail->client = std::move(client);
  mail->date = date;
  return mail;
}

AnswerTable::Mail* AnswerTable::Add(MailMark mark) {
  Mail& mail = open_.emplace_back();
  mail.list = &open_;
  mail.self = std::prev(open_.end());
  mail.mark = std::move(mark);
  mail.number = kFirstNumberOfSessions + ++last_number_;
  by_digest_.emplace(mail.mark.digest, &mail);
  return &mail;
}

AnswerTable::Mail* AnswerTable::Find(const MailMark::Digest& digest, std::uint64_t number) const {
  const auto [begin, end] = by_digest_.equal_range(digest);
  const auto found = std::find_if(begin, end, [number](const auto& named) { return named.second->number == number; });
  return found == end ? nullptr : found->second;
}

bool AnswerTable::IsFirst(const Mail& mail) const {
  const auto [begin, end] = by_digest_.equal_range(mail.mark.digest);
  return std::none_of(begin, end, [&mail](const auto& named) { return named.second->MayComeAgainAs(mail); });
}

std::string AnswerTable::EncodedMark(const Mail& mail) {
  return mail.mark.Encode();
}

void AnswerTable::Stored(Mail* mail, replog::PartitionId partition, replog::Index entry) {
  mail->state = Mail::State::kStored;
  mail->partition = partition;
  mail->entry = entry;
  mail->accepted = clock_->WallNow();
  mail->stored_at = clock_->SteadyNow();
}

void AnswerTable::MayBeStored(Mail* mail, StoreAttempt attempt) {
  if (mail->state == Mail::State::kComing) mail->doubt = attempt;
}

void AnswerTable::Arrived(Mail* mail, std::vector<Repeat>* repeats) {
  for (Repeat& repeat : *repeats) {
    repeat.recipients.clear();
    if (!repeat.of->mark.recipients.empty()) Change(*repeat.of);
  }
  if (mail->state == Mail::State::kStored) CloseStored(mail);
}

void AnswerTable::CloseStored(Mail* mail) {
  mail->state = Mail::State::kOver;
  Close(*mail);
}

void AnswerTable::End(Mail* mail, const std::vector<Repeat>& repeats) {
  for (const Repeat& repeat : repeats) {
    // Those who were not told may send it once more.
    AddTo(repeat.recipients, &repeat.of->mark.recipients);
    repeat.of->repeats -= 1;
    ForgetIfDone(repeat.of);
  }
  mail->client.reset();
  if (!mail->is_superseded && (mail->state == Mail::State::kStored || mail->doubt.has_value())) {
    Lose(mail);
  } else {
    mail->state = Mail::State::kOver;
  }
  ForgetIfDone(mail);
  ForgetOld();
}

// ---- A mail that began elsewhere ----

void AnswerTable::Supersede(const MailMark::Digest& digest, base::WallTime date) {
  std::vector<Mail*> lost;
  const auto [begin, end] = by_digest_.equal_range(digest);
  for (auto it = begin; it != end; ++it) {
    Mail* const mail = it->second;
    if (mail->date != date) continue;
    mail->is_superseded = true;
    if (mail->state == Mail::State::kLost && mail->repeats == 0) lost.push_back(mail);
  }
  for (Mail* const mail : lost) Erase(mail);
}

void AnswerTable::ResumeRepeat(Mail* mail, Repetition repetition, std::vector<Repeat>* repeats) {
  const auto [begin, end] = by_digest_.equal_range(mail->mark.digest);
  for (auto it = begin; it != end; ++it) {
    Mail* const older = it->second;
    const bool is_open = older->state == Mail::State::kStored || (older->state == Mail::State::kLost && !older->doubt);
    if (!is_open || !older->date || std::ranges::count(repetition.dates, *older->date) == 0) continue;
    Recipients common = Common(older->mark.recipients, repetition.recipients);
    Remove(common, &older->mark.recipients);
    older->repeats += 1;
    repeats->push_back({.of = older, .recipients = std::move(common)});
  }
  mail->repeated = std::move(repetition.recipients);
}

std::vector<base::WallTime> AnswerTable::DatesOf(const std::vector<Repeat>& repeats) {
  std::vector<base::WallTime> dates;
  for (const Repeat& repeat : repeats) {
    if (repeat.of->date) dates.push_back(*repeat.of->date);
  }
  return dates;
}

// ---- What comes again ----

std::vector<AnswerTable::Present> AnswerTable::ClientsToAsk(const Mail& newer) const {
  std::vector<Present> clients;
  const auto [begin, end] = by_digest_.equal_range(newer.mark.digest);
  for (auto it = begin; it != end; ++it) {
    const Mail& older = *it->second;
    if (!older.MayComeAgainAs(newer) || !older.client.has_value()) continue;
    clients.push_back(
        {.digest = older.mark.digest, .number = older.number, .home = older.client->home, .far = older.client->far});
  }
  return clients;
}

void AnswerTable::NoteReceipt(const Present& asked, std::optional<net::Receipt> said) {
  Mail* const mail = Find(asked.digest, asked.number);
  if (mail == nullptr || !mail->client.has_value()) return;
  mail->receipt = said ? *said : mail->client->connection->ReceiptOfWritten();
}

std::optional<Recipients> AnswerTable::TakeRepeated(Mail* mail, std::vector<Repeat>* repeats) {
  bool is_clear = true;
  const auto [begin, end] = by_digest_.equal_range(mail->mark.digest);
  // An earlier attempt that finds the recipients taken would store the mail for them, though its client has left.
  const auto has_its_turn = [&](const auto& named) {
    const Mail& older = *named.second;
    return older.state == Mail::State::kComing && older.MayComeAgainAs(*mail) &&
           StandingOf(older, *mail) == Standing::kUnclear;
  };
  if (std::any_of(begin, end, has_its_turn)) return std::nullopt;
  for (auto it = begin; it != end; ++it) {
    Mail* const older = it->second;
    if (!older->MayComeAgainAs(*mail)) continue;
    Recipients common = Common(older->mark.recipients, mail->mark.recipients);
    const Standing standing = StandingOf(*older, *mail);
    if (standing == Standing::kUnclear) is_clear = false;
    if (standing != Standing::kRepeated || common.empty()) continue;
    Remove(common, &older->mark.recipients);
    Remove(common, &mail->mark.recipients);
    AddTo(common, &mail->repeated);
    older->repeats += 1;
    repeats->push_back({.of = older, .recipients = std::move(common)});
  }
  if (is_clear || mail->mark.recipients.empty()) return mail->repeated;
  return std::nullopt;
}

std::optional<AnswerTable::Doubt> AnswerTable::FindDoubt(const Mail& newer) const {
  const auto [begin, end] = by_digest_.equal_range(newer.mark.digest);
  for (auto it = begin; it != end; ++it) {
    const Mail& older = *it->second;
    if (older.state == Mail::State::kLost && older.doubt.has_value() && older.MayComeAgainAs(newer)) {
      return Doubt{.mark = older.mark, .number = older.number, .attempt = *older.doubt};
    }
  }
  return std::nullopt;
}

void AnswerTable::Resolve(const Doubt& doubt, const std::optional<replog::OpenAnswer>& found) {
  Mail* const mail = Find(doubt.mark.digest, doubt.number);
  if (mail == nullptr || !mail->doubt.has_value()) return;
  // One entry must not stand for two mails: the second that looks like it would be nowhere.
  const auto [begin, end] = by_digest_.equal_range(doubt.mark.digest);
  const auto has_it = [&found](const auto& named) {
    return named.second->partition == found->partition && named.second->entry == found->index;
  };
  if (!found.has_value() || std::any_of(begin, end, has_it)) {
    mail->mark.recipients.clear();
    return ForgetIfDone(mail);
  }
  mail->doubt.reset();
  mail->partition = found->partition;
  mail->entry = found->index;
  mail->accepted = found->accepted;
}

// Two equal mails are two, unless the client of the older one may not know that it was accepted.
AnswerTable::Standing AnswerTable::StandingOf(const Mail& mail, const Mail& newer) const {
  const bool has_same_client =
      mail.client.has_value() && newer.client.has_value() && AreSame(*mail.client, *newer.client);
  if (has_same_client || mail.state == Mail::State::kOver) return Standing::kOther;
  const base::SteadyTime now = clock_->SteadyNow();
  if (mail.state == Mail::State::kLost) {
    if (now >= mail.kept_until) return Standing::kOther;
    return mail.doubt.has_value() ? Standing::kUnclear : Standing::kRepeated;
  }
  const bool has_left = mail.receipt.peer != net::Receipt::Peer::kThere;
  if (mail.state == Mail::State::kComing) return has_left ? Standing::kUnclear : Standing::kOther;
  // Its session is about to find out. That it has all says nothing: the 250 may not be written yet.
  if (has_left) return Standing::kUnclear;
  if (mail.receipt.has_all) return Standing::kOther;
  return now - mail.stored_at < limits_.silence_max ? Standing::kOther : Standing::kRepeated;
}

// ---- Lost answers ----

void AnswerTable::Lose(Mail* mail) {
  mail->state = Mail::State::kLost;
  mail->kept_until = clock_->SteadyNow() + limits_.kept;
  lost_.splice(lost_.end(), open_, mail->self);
  mail->list = &lost_;
}

void AnswerTable::ForgetOld() {
  const base::SteadyTime now = clock_->SteadyNow();
  while (!lost_.empty() && (lost_.size() > limits_.lost_max || lost_.front().kept_until <= now)) {
    Mail& oldest = lost_.front();
    if (oldest.repeats > 0) return;  // Its client is here again; the next loss sees to it.
    oldest.mark.recipients.clear();
    ForgetIfDone(&oldest);
  }
}

// A lost mail is done when all its recipients' parts in it are.
void AnswerTable::ForgetIfDone(Mail* mail) {
  if (mail->repeats > 0 || mail->client.has_value()) return;
  if (mail->state == Mail::State::kLost) {
    if (!mail->mark.recipients.empty()) return;
    if (!mail->doubt.has_value()) Close(*mail);
  }
  Erase(mail);
}

void AnswerTable::Erase(Mail* mail) {
  const auto [begin, end] = by_digest_.equal_range(mail->mark.digest);
  by_digest_.erase(std::find_if(begin, end, [mail](const auto& named) { return named.second == mail; }));
  mail->list->erase(mail->self);
}

// ---- Over restarts ----

void AnswerTable::Restore(std::span<const replog::OpenAnswer> answers, const Digests& is_wanted) {
  for (auto mail = lost_.begin(); mail != lost_.end();) {
    Mail& lost = *mail++;
    if (lost.repeats == 0 && is_wanted(lost.mark.digest)) Erase(&lost);  // Else its client is here again.
  }
  for (const replog::OpenAnswer& answer : answers) {
    std::optional<MailMark> mark = MailMark::Decode(answer.mark);
    if (!mark.has_value()) {
      const std::optional<queue::TicketMark> ticket = queue::TicketMark::Decode(answer.mark);
      const bool may_be_needed = ticket && (ticket->kind == queue::TicketMark::Kind::kMail ||
                                            base::AgeOf(*clock_, answer.accepted) < queue::kTicketsKept);
      if (!may_be_needed) news_[answer.partition].closed.push_back(answer.index);
    } else if (is_wanted(mark->digest) && !Knows(mark->digest, answer)) {
      RestoreOne(answer, *std::move(mark));
    }
  }
}

// Its session is still there, or its answer is about to be closed.
bool AnswerTable::Knows(const MailMark::Digest& digest, const replog::OpenAnswer& answer) const {
  const auto [begin, end] = by_digest_.equal_range(digest);
  const auto is_it = [&answer](const auto& named) {
    const Mail& mail = *named.second;
    if (mail.state == Mail::State::kLost) return mail.partition == answer.partition && mail.entry == answer.index;
    return mail.date == answer.accepted;
  };
  if (std::any_of(begin, end, is_it)) return true;
  const auto news = news_.find(answer.partition);
  return news != news_.end() && std::ranges::count(news->second.closed, answer.index) > 0;
}

void AnswerTable::RestoreOne(const replog::OpenAnswer& answer, MailMark mark) {
  const base::WallTime now = clock_->WallNow();
  // A clock that was ahead, or is behind now, must not keep them for years.
  const auto age = std::chrono::abs(base::AgeOf(*clock_, answer.accepted));
  if (age >= limits_.kept) {
    news_[answer.partition].closed.push_back(answer.index);
    return;
  }
  Mail* const mail = Add(std::move(mark));
  mail->number -= kFirstNumberOfSessions;
  mail->partition = answer.partition;
  mail->entry = answer.index;
  mail->accepted = answer.accepted;
  mail->date = answer.accepted;
  Lose(mail);
  mail->kept_until -= answer.accepted < now ? age : base::WallTime::duration(0);
}

void AnswerTable::Close(const Mail& mail) {
  Changes& changes = news_[mail.partition];
  changes.changed.erase(mail.entry);
  changes.closed.push_back(mail.entry);
}

// Some of its recipients' answers have arrived, with a repeat.
void AnswerTable::Change(const Mail& mail) {
  news_[mail.partition].changed.insert_or_assign(mail.entry,
                                                 replog::OpenAnswer{.partition = {},
                                                                    .index = mail.entry,
                                                                    .accepted = mail.date.value_or(mail.accepted),
                                                                    .mark = mail.mark.Encode()});
}

std::optional<AnswerTable::News> AnswerTable::TakeNews(const std::multiset<replog::PartitionId>& passed_over) {
  const auto may_go = [&passed_over](const auto& row) { return !passed_over.contains(row.first); };
  auto at = std::find_if(news_.upper_bound(last_written_), news_.end(), may_go);
  if (at == news_.end()) at = std::ranges::find_if(news_, may_go);
  if (at == news_.end()) return std::nullopt;
  last_written_ = at->first;
  Changes& changes = at->second;
  News news{.partition = at->first, .closed = {}};
  const std::size_t count = std::min<std::size_t>(changes.closed.size(), replog::ClosedAnswers::kCountMax);
  news.closed.indexes.assign(changes.closed.end() - static_cast<std::ptrdiff_t>(count), changes.closed.end());
  std::ranges::sort(news.closed.indexes);
  // A front may report an arrival twice.
  news.closed.indexes.erase(std::ranges::unique(news.closed.indexes).begin(), news.closed.indexes.end());
  changes.closed.resize(changes.closed.size() - count);
  for (std::size_t bytes = 0; !changes.changed.empty() && bytes < kChangedBytesMax;) {
    replog::OpenAnswer& answer = news.closed.changed.emplace_back(std::move(changes.changed.begin()->second));
    changes.changed.erase(changes.changed.begin());
    bytes += answer.mark.size();
  }
  if (changes.closed.empty() && changes.changed.empty()) news_.erase(at);
  return news;
}

void AnswerTable::PutBack(const News& news) {
  std::vector<replog::Index>& again = news_[news.partition].closed;
  if (again.size() < replog::ClosedAnswers::kCountMax) {
    again.insert(again.end(), news.closed.indexes.begin(), news.closed.indexes.end());
  }
}

}  // namespace smtp
