// Pop3Visit: a mail program that looks for new mail by POP3, and leaves the mail where it is.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "imap_load_common.h"

namespace imap_load {

// A connection of its own each time, with kCommands commands: log in, see what there is, fetch two mails, leave.
class Pop3Visit final : public Poller::Reader {
 public:
  static constexpr int kCommands = 9;

  Pop3Visit(const Task* task, int number, Poller* poller, Random* random, Statistics* statistics)
      : task_(task), number_(number), poller_(poller), random_(random), statistics_(statistics) {}

  // `done` is called when the server has closed the connection.
  void Begin(std::function<void()> done);
  void Readable() override;

 private:
  // The command after the greeting is the first.
  enum class Step : std::uint8_t { kGreeting, kUser, kPass, kStat, kList, kUidl, kTop, kRetr, kRetrAgain, kQuit, kEnd };

  bool IsAnswered() const;
  void TakeAnswer();
  void Say(Step step);
  std::string CommandOf(Step step);
  void End();

  const Task* task_;
  int number_;
  Poller* poller_;
  Random* random_;
  Statistics* statistics_;
  std::function<void()> done_;
  int socket_ = -1;
  Step step_ = Step::kGreeting;
  Clock::time_point said_;
  std::string received_;
  std::uint64_t mails_ = 0;
};

}  // namespace imap_load
