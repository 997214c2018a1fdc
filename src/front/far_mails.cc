#include "front/far_mails.h"

#include <optional>
#include <string>
#include <utility>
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

FarMails::FarMails(std::shared_ptr<Talk> talk, smtp::OpenAnswers* answers)
    : talk_(std::move(talk)), answers_(answers), finding_(answers->executor(), "mails of a front") {}

bool FarMails::Take(const word::Begin& begin, std::uint64_t question) {
  std::optional<smtp::MailMark> mark = smtp::MailMark::Decode(begin.mark);
  if (!mark || mails_.contains(begin.mail)) return false;
  const auto ask = [talk = talk_, mail = begin.mail] { return AskFront(talk, mail); };
  const std::shared_ptr<smtp::Answer> answer =
      answers_->BeginFar(*std::move(mark), {.node = talk_.get(), .connection = begin.connection, .ask = ask});
  mails_[begin.mail].answer = answer;
  if (answer->IsFirst()) {
    talk_->Say(word::Begun{.date = *answer->date(), .repeated = {}}, question);
  } else {
    finding_.Spawn(FindRepeated(answer, question));
  }
  return true;
}

async::Task<void> FarMails::FindRepeated(std::shared_ptr<smtp::Answer> answer, std::uint64_t question) {
  auto repeated = co_await answer->TakeRepeated();
  talk_->Say(word::Begun{.date = *answer->date(), .repeated = std::move(repeated)}, question);
}

// A number that is not known is of a mail that began with the node that served before.
void FarMails::Take(const word::Stored& stored) {
  const auto found = mails_.find(stored.mail);
  if (found == mails_.end()) return;
  found->second.answer->Stored(stored.partition, stored.entry);
  found->second.is_told = true;
}

void FarMails::Take(const word::MayBeStored& doubt) {
  const auto found = mails_.find(doubt.mail);
  if (found == mails_.end()) return;
  smtp::Answer& answer = *found->second.answer;
  answer.MayBeStored({.partition = doubt.partition, .date = *answer.date()});
  found->second.is_told = true;
}

void FarMails::Take(const word::Arrived& arrived) {
  if (const auto found = mails_.find(arrived.mail); found != mails_.end()) found->second.answer->Arrived();
}

async::Task<void> FarMails::End(bool looks_up) {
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
