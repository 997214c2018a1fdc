// FarMails: at their owner, the open answers to the mails of one node's sessions. The other end of FarAnswers.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/result.h"
#include "front/owners/owner_list.h"
#include "front/talk.h"
#include "smtp/intake/open_answers.h"

namespace front {

// They stand in one table with those of all other nodes, so a mail that comes again is known at whichever node it
// comes. Words about a mail wait here until the open answers of its digest are loaded.
//
// Thread: the engine's. Borrows `answers` and `list`. End() before destruction.
class FarMails {
 public:
  FarMails(std::shared_ptr<Talk> talk, smtp::OpenAnswers* answers, const OwnerList* list);

  // False: it is no such word, or a wrong one.
  bool Take(const Talk::Heard& heard);

  // After a load or a change of the list: first the one for all nodes, since a new mail may repeat any older one.
  void TakeWaitingStates();
  // It also refuses those that have waited for too long.
  void TakeWaitingQuestions();

  // The node has gone, and all that is open is lost. `looks_up`: what it may have stored without a word is looked for
  // in the partitions; the same mail, sent again, waits for that. Else, or if that fails, it is in doubt.
  async::Task<void> End(bool looks_up);

 private:
  struct Mail {
    std::shared_ptr<smtp::Answer> answer;  // Also of the task that finds out whether it comes again.
    smtp::MailMark::Digest digest{};
    bool is_told = false;  // What has become of it.
    bool has_arrived = false;
  };
  struct WaitingState {
    word::MailState state;
    std::chrono::steady_clock::time_point at;
  };
  struct Question {
    std::uint64_t number = 0;
    std::uint64_t mail = 0;
    std::uint64_t connection = 0;
    smtp::MailMark mark;
    std::chrono::steady_clock::time_point asked_at;
  };

  void Answer(Question question);
  void Refuse(const Question& question, base::Error why);
  async::Task<void> FindRepeated(std::shared_ptr<smtp::Answer> answer, std::uint64_t question);
  void Apply(word::MailState state, std::chrono::steady_clock::time_point told_at);
  void Withdraw(std::uint64_t mail);
  smtp::AnswerTable::FarClient ClientOf(std::uint64_t mail, std::uint64_t connection) const;
  // False: the partitions cannot tell now.
  async::Task<bool> LookUpUntold();

  const std::shared_ptr<Talk> talk_;
  smtp::OpenAnswers* const answers_;
  const OwnerList* const list_;
  // All by the numbers of the mails.
  std::map<std::uint64_t, Mail> mails_;
  std::map<std::uint64_t, WaitingState> waiting_states_;
  std::map<std::uint64_t, Question> waiting_questions_;
  async::TaskGroup finding_;
};

}  // namespace front
