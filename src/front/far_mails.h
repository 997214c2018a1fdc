// FarMails: at the node that serves, the open answers to the mails of one front.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "async/asio.h"
#include "async/task_group.h"
#include "front/talk.h"
#include "smtp/intake/open_answers.h"

namespace front {

// They stand in one list with those of this node's own sessions and of all other fronts: so a mail that comes again is
// known at whichever node it comes.
//
// Thread: the engine's. Borrows `answers`. End() before destruction.
class FarMails {
 public:
  FarMails(std::shared_ptr<Talk> talk, smtp::OpenAnswers* answers);

  // False: it is no such word.
  bool Take(const word::Begin& begin, std::uint64_t question);
  void Take(const word::Stored& stored);
  void Take(const word::MayBeStored& doubt);
  void Take(const word::Arrived& arrived);
  void Take(const word::End& end) { mails_.erase(end.mail); }

  // The front has gone, and all that is open is lost. `looks_up`: what it may have stored without a word is looked for
  // in the partitions; the same mail, sent again, waits for that. Else, or if that fails, it is in doubt.
  async::Task<void> End(bool looks_up);

 private:
  struct Mail {
    std::shared_ptr<smtp::Answer> answer;  // Also of the task that finds out whether it comes again.
    bool is_told = false;                  // What has become of it.
  };

  async::Task<void> FindRepeated(std::shared_ptr<smtp::Answer> answer, std::uint64_t question);
  // False: the partitions cannot tell now.
  async::Task<bool> LookUpUntold();

  const std::shared_ptr<Talk> talk_;
  smtp::OpenAnswers* const answers_;
  std::map<std::uint64_t, Mail> mails_;
  async::TaskGroup finding_;
};

}  // namespace front
