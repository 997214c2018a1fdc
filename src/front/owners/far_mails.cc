#include "front/owners/far_mails.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

namespace front {
namespace {

async::Task<net::Receipt> AskFront(std::shared_ptr<Talk> talk, std::uint64_t mail) {
  using Peer = net::Receipt::Peer;
  const std::optional<word::Receipt> said = co_await talk->Ask<word::Receipt>(word::AskReceipt{mail});
  if (!said || said->is_gone) co_return net::Receipt{.has_all = false, .peer = Peer::kGone};
  co_return net::Receipt{.has_all = said->has_all, .peer = said->is_leaving ? Peer::kLeaving : Peer::kThere};
}

}  // namespace

FarMails::FarMails(std::shared_ptr<Talk> talk, smtp::OpenAnswers* answers, const OwnerList* list)
    : talk_(std::move(talk)), answers_(answers), list_(list), finding_(answers->executor(), "mails of a node") {}

bool FarMails::Take(const Talk::Heard& heard) {
  if (const auto* const begin = std::get_if<word::Begin>(&heard.word)) {
    std::optional<smtp::MailMark> mark = smtp::MailMark::Decode(begin->mark);
    if (!mark || mails_.contains(begin->mail)) return false;
    Answer({.number = heard.question,
            .mail = begin->mail,
            .connection = begin->connection,
            .mark = *std::move(mark),
            .asked_at = std::chrono::steady_clock::now()});
  } else if (const auto* const state = std::get_if<word::MailState>(&heard.word)) {
    Apply(*state, std::chrono::steady_clock::now());
  } else if (const auto* const withdrawn = std::get_if<word::Withdrawn>(&heard.word)) {
    Withdraw(withdrawn->mail);
  } else {
    return false;
  }
  return true;
}

void FarMails::TakeWaitingStates() {
  for (auto& [mail, waiting] : std::exchange(waiting_states_, {})) Apply(std::move(waiting.state), waiting.at);
}

void FarMails::TakeWaitingQuestions() {
  constexpr std::chrono::seconds kLoadAwaitedMax{15};  // A load waits up to 10 s for leaders.
  for (auto& [mail, question] : std::exchange(waiting_questions_, {})) {
    if (std::chrono::steady_clock::now() < question.asked_at + kLoadAwaitedMax) {
      Answer(std::move(question));
    } else {
      Refuse(question, {base::Errc::kBusy, "the deduplication table is still being loaded"});
    }
  }
}

smtp::AnswerTable::FarClient FarMails::ClientOf(std::uint64_t mail, std::uint64_t connection) const {
  return {.node = talk_.get(), .connection = connection, .ask = [talk = talk_, mail] { return AskFront(talk, mail); }};
}

// ---- A new mail ----

void FarMails::Answer(Question question) {
  const smtp::MailMark::Digest digest = question.mark.digest;
  if (!list_->IsMine(digest)) return Refuse(question, {base::Errc::kNotFound, "another node is the owner"});
  if (list_->AwaitsLoad(digest)) {
    const std::uint64_t mail = question.mail;
    waiting_questions_.insert_or_assign(mail, std::move(question));
    return;
  }
  const std::shared_ptr<smtp::Answer> answer =
      answers_->BeginFar(std::move(question.mark), ClientOf(question.mail, question.connection));
  mails_[question.mail] = {.answer = answer, .digest = digest};
  if (answer->IsFirst()) {
    talk_->Say(word::Begun{.date = *answer->date(), .repeated = {}}, question.number);
  } else {
    finding_.Spawn(FindRepeated(answer, question.number));
  }
}

void FarMails::Refuse(const Question& question, base::Error why) {
  talk_->Say(word::Begun{.date = {}, .repeated = std::move(why)}, question.number);
}

async::Task<void> FarMails::FindRepeated(std::shared_ptr<smtp::Answer> answer, std::uint64_t question) {
  auto repeated = co_await answer->TakeRepeated();
  talk_->Say(
      word::Begun{.date = *answer->date(), .repeated = std::move(repeated), .repeated_dates = answer->RepeatedDates()},
      question);
}

// ---- What becomes of it ----

// A load may bring as lost the mail's answer, or those that it repeats. The state then replaces them, so it has to come
// after the load. That holds too if the other node has heard before this one that the mail moves here.
void FarMails::Apply(word::MailState state, std::chrono::steady_clock::time_point told_at) {
  constexpr std::chrono::seconds kListAwaitedMax{15};
  const std::uint64_t number = state.mail;
  const bool awaits_list = !mails_.contains(number) && !list_->IsMine(state.digest) &&
                           std::chrono::steady_clock::now() < told_at + kListAwaitedMax;
  if (awaits_list || list_->AwaitsLoad(state.digest)) {
    waiting_states_.insert_or_assign(number, WaitingState{.state = std::move(state), .at = told_at});
    return;
  }
  Mail& mail = mails_[number];
  if (mail.answer == nullptr) {
    mail.digest = state.digest;
    mail.answer = answers_->Resume({.digest = state.digest, .recipients = std::move(state.recipients)},
                                   std::move(state.repetition), state.date, ClientOf(number, state.connection));
  }
  if (state.stage != word::MailState::Stage::kComing && !std::exchange(mail.is_told, true)) {
    if (state.stage == word::MailState::Stage::kStored) mail.answer->Stored(state.partition, state.entry);
    if (state.stage == word::MailState::Stage::kInDoubt)
      mail.answer->MayBeStored({.partition = state.partition, .date = state.date});
  }
  if (state.has_arrived && !std::exchange(mail.has_arrived, true)) mail.answer->Arrived();
  if (state.has_ended) mails_.erase(number);
}

void FarMails::Withdraw(std::uint64_t mail) {
  waiting_states_.erase(mail);
  waiting_questions_.erase(mail);
  if (const auto taken = mails_.extract(mail))
    answers_->Supersede(taken.mapped().digest, *taken.mapped().answer->date());
}

// ---- The end ----

async::Task<void> FarMails::End(bool looks_up) {
  waiting_states_.clear();
  waiting_questions_.clear();
  co_await finding_.Stop();
  std::erase_if(mails_, [](const auto& row) { return row.second.is_told; });
  if (mails_.empty()) co_return;
  if (!looks_up || !co_await LookUpUntold()) {
    for (const auto& [number, mail] : mails_) {
      mail.answer->MayBeStored({.partition = smtp::StoreAttempt::kAnyPartition, .date = *mail.answer->date()});
    }
  }
  mails_.clear();
}

// One search for all of them, because each search writes an entry to every partition.
async::Task<bool> FarMails::LookUpUntold() {
  std::vector<std::shared_ptr<smtp::Answer>> untold;
  std::vector<smtp::OpenAnswers::EntryKey> keys;
  for (const auto& [number, mail] : mails_) {
    untold.push_back(mail.answer);
    keys.push_back({.date = *mail.answer->date(), .mark = mail.answer->EncodedMark()});
  }
  const auto found = co_await answers_->FindStored(smtp::StoreAttempt::kAnyPartition, std::move(keys));
  if (!found) co_return false;
  for (std::size_t i = 0; i < untold.size(); ++i) {
    if (const auto& entry = (*found)[i]) untold[i]->Stored(entry->partition, entry->index);
  }
  co_return true;
}

}  // namespace front
