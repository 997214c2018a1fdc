#include "imap_load_client.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

namespace imap_load {
namespace {

constexpr const char* kPop3 = "pop3";  // In place of a command.

}  // namespace

Client::Client(const Task* task, int number, Poller* poller, Random* random, Statistics* statistics)
    : task_(task),
      number_(number),
      poller_(poller),
      random_(random),
      statistics_(statistics),
      pop3_(task, number, poller, random, statistics) {
  Connect();
}

void Client::Readable() {
  std::array<char, 64 << 10> piece{};
  const ssize_t size = ::recv(socket_, piece.data(), piece.size(), MSG_DONTWAIT);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
  if (size <= 0) {
    if (kind_ != "logout") statistics_->Fault(kind_, "the server closed the connection");
    ::close(socket_);
    return Connect();
  }
  received_.append(piece.data(), static_cast<std::size_t>(size));
  TakeLines();
}

void Client::Connect() {
  socket_ = ConnectTo(task_->ip, task_->port);
  poller_->Watch(socket_, this);
  received_.clear();
  next_.clear();
  skipped_ = 0;
  is_ready_ = false;
  kind_ = "greeting";
  tag_ = "*";
}

// Lines, without the bytes of literals.
void Client::TakeLines() {
  std::size_t at = 0;
  for (;;) {
    const std::size_t literal = std::min(skipped_, received_.size() - at);
    skipped_ -= literal;
    at += literal;
    const std::size_t end = received_.find('\n', at);
    if (skipped_ > 0 || end == std::string::npos) break;
    const std::string_view line = std::string_view(received_).substr(at, end - at - 1);  // Without CR.
    at = end + 1;
    const bool begins = !std::exchange(continues_, false);
    if (line.ends_with('}')) {
      skipped_ = std::strtoull(line.data() + line.rfind('{') + 1, nullptr, 10);
      continues_ = true;
    }
    if (begins) TakeLine(line);
  }
  received_.erase(0, at);
}

void Client::TakeLine(std::string_view line) {
  if (kind_ == "greeting") {
    return Say("login", fmt::format("LOGIN {} {}", task_->UserOf(number_), task_->password));
  }
  if (line.starts_with("* ")) {
    const std::uint64_t number = std::strtoull(line.data() + 2, nullptr, 10);
    if (line.ends_with(" EXISTS")) exists_ = number;
    if (line.ends_with(" EXPUNGE") && exists_ > 0) exists_ -= 1;
    return;
  }
  if (!line.starts_with(tag_)) return;
  const std::string_view answer = line.substr(tag_.size());
  // NO: another client was quicker.
  const bool may_fail = kind_ == "fetch" || kind_ == "store";
  if (!answer.starts_with(" OK") && !(may_fail && answer.starts_with(" NO"))) {
    statistics_->Fault(kind_, std::string(line));
  }
  if (is_ready_) statistics_->Took(kind_, said_);
  if (kind_ == "login") is_ready_ = true;
  if (kind_ == "append") appended_ += 1;
  if (kind_ == "logout" || is_done()) return;
  SayNext();
}

void Client::Say(std::string kind, const std::string& command) {
  kind_ = std::move(kind);
  tag_ = fmt::format("a{}", ++commands_);
  said_ = Clock::now();
  Send(socket_, fmt::format("{} {}\r\n", tag_, command));
}

void Client::SayNext() {
  while (next_.empty()) PlanRound();
  auto [kind, command] = std::move(next_.front());
  next_.pop_front();
  if (kind == kPop3) return pop3_.Begin([this] { SayNext(); });
  // Messages are named when the command is said: others come and go.
  while (command.contains('#')) {
    if (exists_ == 0) return SayNext();
    command.replace(command.find('#'), 1, std::to_string(AnyMessage()));
  }
  if (command.contains("1:*") && exists_ == 0) return SayNext();
  Say(std::move(kind), command);
}

// ---- What comes next ----

void Client::Plan(const char* kind, std::string command, int times) {
  for (int i = 0; i < times; ++i) next_.emplace_back(kind, command);
}

void Client::PlanRound() {
  if (task_->habit == "fill") return PlanAppend();
  if (task_->habit == "mailbox") return PlanMailbox();
  if (!std::exchange(has_selected_, true)) return Plan("select", "SELECT INBOX");
  if (task_->habit == "day") {
    PlanAppend();
    PlanDay();
  } else {
    PlanReads(14);
  }
  std::ranges::shuffle(next_, *random_);
}

void Client::PlanAppend() {
  const std::string mail = fmt::format(
      "Date: Tue, 1 Dec 2026 10:00:00 +0000\r\nFrom: Ann <ann@src.test>\r\nTo: user@bench.test\r\nSubject: mail "
      "{}\r\nMessage-ID: <{}.{}@src.test>\r\nContent-Type: text/plain\r\n\r\n{}\r\n",
      Below(1000), (*random_)(), number_, std::string(1000 + Below(4000), 'x'));
  Plan("append", fmt::format("APPEND INBOX {{{}+}}\r\n{}", mail.size(), mail));
}

void Client::PlanMailbox() {
  constexpr std::array kItems = {"1:* FLAGS", "1:* (UID FLAGS INTERNALDATE RFC822.SIZE ENVELOPE)", "# BODYSTRUCTURE",
                                 "# BODY.PEEK[]"};
  constexpr std::array kFlags = {"+FLAGS (\\Seen)", "-FLAGS (\\Seen)", "+FLAGS (\\Flagged)", "+FLAGS (\\Deleted)"};
  constexpr std::array kSearches = {"UNSEEN", "SUBJECT \"mail 1\"", "SINCE 1-Jan-2020 LARGER 2000", "FROM ann"};
  Plan("select", "SELECT INBOX");
  Plan("fetch", fmt::format("FETCH {}", kItems[Below(kItems.size())]));
  if (Chance(50)) Plan("store", fmt::format("STORE # {}", kFlags[Below(kFlags.size())]));
  if (Chance(50)) Plan("noop", "NOOP");
  if (Chance(30)) Plan("search", fmt::format("SEARCH {}", kSearches[Below(kSearches.size())]));
  if (Chance(30)) Plan("expunge", "EXPUNGE");
  if (exists_ < 30 && Chance(50)) PlanAppend();
  if (Chance(1)) Plan("logout", "LOGOUT");
}

// Nothing of the mails themselves: 20 commands, and the NOOPs.
void Client::PlanReads(int noops) {
  Plan("noop", "NOOP", noops);
  Plan("status", "STATUS INBOX (MESSAGES UNSEEN UIDNEXT)", 8);
  Plan("select", "SELECT INBOX", 2);
  Plan("fetch", "UID FETCH 1:* (FLAGS)", 3);
  Plan("fetch", "FETCH # (UID FLAGS INTERNALDATE RFC822.SIZE)", 4);
  Plan("search", "SEARCH UNSEEN", 3);
}

// 50 commands to a new mail, those by POP3 included.
void Client::PlanDay() {
  Plan("fetch", "FETCH # (UID ENVELOPE)", 2);
  Plan("fetch", "FETCH # (BODY.PEEK[HEADER.FIELDS (From To Cc Subject Date Message-ID References Content-Type)])", 4);
  Plan("fetch", "FETCH # BODYSTRUCTURE", 3);
  Plan("fetch", "FETCH # BODY.PEEK[]", 4);
  Plan("store", "STORE # +FLAGS (\\Seen)", 2);
  Plan("list", "LIST \"\" \"*\"", 1);
  const bool has_pop3 = task_->pop3_port != 0;
  if (has_pop3) Plan(kPop3, "");
  PlanReads(has_pop3 ? 14 - Pop3Visit::kCommands : 14);
}

}  // namespace imap_load
