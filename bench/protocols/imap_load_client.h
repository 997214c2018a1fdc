// Client: a mail program that speaks IMAP, and now and then looks in by POP3 too.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <utility>

#include "imap_load_common.h"
#include "imap_load_pop3.h"

namespace imap_load {

// A command, its answer, the next command. Task::habit says which: `mailbox`, `day`, `reads` or `fill`.
class Client final : public Poller::Reader {
 public:
  Client(const Task* task, int number, Poller* poller, Random* random, Statistics* statistics);

  bool is_ready() const { return is_ready_; }  // It has logged in.
  bool is_done() const { return task_->habit == "fill" && appended_ >= task_->amount; }

  void Readable() override;

 private:
  std::uint64_t Below(std::uint64_t bound) { return (*random_)() % bound; }
  bool Chance(int percent) { return Below(100) < static_cast<std::uint64_t>(percent); }
  std::uint64_t AnyMessage() { return 1 + Below(exists_); }

  void Connect();
  void TakeLines();
  void TakeLine(std::string_view line);
  void Say(std::string kind, const std::string& command);
  void SayNext();

  void Plan(const char* kind, std::string command, int times = 1);
  void PlanRound();
  void PlanAppend();
  void PlanMailbox();
  void PlanReads(int noops);
  void PlanDay();

  const Task* task_;
  int number_;
  Poller* poller_;
  Random* random_;
  Statistics* statistics_;
  Pop3Visit pop3_;
  int socket_ = -1;
  std::string received_;
  std::size_t skipped_ = 0;  // Of a literal, still to come.
  bool continues_ = false;   // The line after a literal belongs to the one before it.
  std::string kind_;
  std::string tag_;
  Clock::time_point said_;
  std::deque<std::pair<std::string, std::string>> next_;  // Kind, command.
  std::uint64_t exists_ = 0;
  std::uint64_t commands_ = 0;
  int appended_ = 0;
  bool has_selected_ = false;
  bool is_ready_ = false;
};

}  // namespace imap_load
