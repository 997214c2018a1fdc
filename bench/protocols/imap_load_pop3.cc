#include "imap_load_pop3.h"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

namespace imap_load {

void Pop3Visit::Begin(std::function<void()> done) {
  done_ = std::move(done);
  received_.clear();
  step_ = Step::kGreeting;
  said_ = Clock::now();
  socket_ = ConnectTo(task_->ip, task_->pop3_port);
  poller_->Watch(socket_, this);
}

void Pop3Visit::Readable() {
  if (socket_ < 0) return;
  std::array<char, 64 << 10> piece{};
  const ssize_t size = ::recv(socket_, piece.data(), piece.size(), MSG_DONTWAIT);
  if (size < 0 && (errno == EAGAIN || errno == EINTR)) return;
  if (size <= 0) return End();
  received_.append(piece.data(), static_cast<std::size_t>(size));
  if (IsAnswered()) TakeAnswer();
}

// One command is under way at a time, so an answer ends what has come.
bool Pop3Visit::IsAnswered() const {
  const bool has_lines = step_ == Step::kList || step_ == Step::kUidl || step_ == Step::kTop || step_ == Step::kRetr ||
                         step_ == Step::kRetrAgain;
  return received_.ends_with(has_lines && received_.starts_with('+') ? "\r\n.\r\n" : "\r\n");
}

void Pop3Visit::TakeAnswer() {
  const std::string kind = step_ <= Step::kPass ? "pop3 login" : "pop3";
  if (!received_.starts_with('+')) statistics_->Fault(kind, received_.substr(0, received_.find('\r')));
  if (step_ != Step::kGreeting) statistics_->Took(kind, said_);
  if (step_ == Step::kStat && received_.starts_with("+OK ")) mails_ = std::strtoull(received_.data() + 4, nullptr, 10);
  received_.clear();
  if (step_ != Step::kQuit) return Say(static_cast<Step>(std::to_underlying(step_) + 1));
  step_ = Step::kEnd;
}

void Pop3Visit::Say(Step step) {
  step_ = step;
  said_ = Clock::now();
  Send(socket_, CommandOf(step) + "\r\n");
}

std::string Pop3Visit::CommandOf(Step step) {
  const std::uint64_t any = mails_ == 0 ? 1 : 1 + (*random_)() % mails_;
  switch (step) {
    case Step::kUser:
      return "USER " + task_->UserOf(number_);
    case Step::kPass:
      return "PASS " + task_->password;
    case Step::kStat:
      return "STAT";
    case Step::kList:
      return "LIST";
    case Step::kUidl:
      return "UIDL";
    case Step::kTop:
      return fmt::format("TOP {} 0", any);
    case Step::kRetr:
    case Step::kRetrAgain:
      return fmt::format("RETR {}", any);
    default:
      return "QUIT";
  }
}

void Pop3Visit::End() {
  if (step_ != Step::kEnd) statistics_->Fault("pop3", "the server closed the connection");
  ::close(std::exchange(socket_, -1));
  std::exchange(done_, nullptr)();
}

}  // namespace imap_load
