#include "app/sendmail/local_smtp.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include <arpa/inet.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#include "app/sendmail/sendmail_options.h"
#include "base/write_all.h"
#include "mail/ascii.h"
#include "node/sessions/listeners.h"
#include "smtp/proto/capabilities.h"
#include "smtp/proto/dot_stuffer.h"

namespace app {
namespace {

constexpr std::size_t kReplyBytesMax = 64u << 10;
constexpr int kWaitSeconds = 300;  // RFC 5321 §4.5.3.2.
constexpr std::size_t kPieceBytes = 64u << 10;
constexpr std::string_view kConnection = "the connection";

NotTaken NoNode(std::string_view why) {
  return {kExTempFail, fmt::format("the node is not accepting mail ({}); try again later", why)};
}

// RFC 5321 §4.5.3.1.10: those who have no place in this mail come in another transaction.
bool MeansTooMany(const smtp::ServerReply& reply) {
  return reply.code == 452 && reply.status == "4.5.3";
}

// Passes on what is there. False: that side has ended.
bool Pass(int from, int to) {
  char buffer[16u << 10];
  const ssize_t size = ::read(from, buffer, sizeof buffer);
  return size > 0 && base::WriteAll(to, {buffer, static_cast<std::size_t>(size)}) == 0;
}

}  // namespace

int ExitCodeOf(const smtp::ServerReply& reply, std::string_view refused) {
  const std::string_view status = reply.status;
  if (!reply.is_permanent()) return kExTempFail;
  if (status.starts_with("5.7.")) return kExNoPerm;
  if (status == "5.2.2" || refused.starts_with(kConnection)) return kExUnavailable;
  // RFC 3463: too large for the mailbox, or nothing that can be brought there.
  const bool is_about_mail = status == "5.2.3" || status.starts_with("5.6.");
  return refused.starts_with("the recipient") && !is_about_mail ? kExNoUser : kExDataErr;
}

std::optional<NotTaken> LocalSmtp::Connect(const net::ListenAddress& address) {
  sockaddr_storage raw{};
  auto& v4 = reinterpret_cast<sockaddr_in&>(raw);
  auto& v6 = reinterpret_cast<sockaddr_in6&>(raw);
  const bool is_v4 = ::inet_pton(AF_INET, address.ip.c_str(), &v4.sin_addr) == 1;
  if (!is_v4 && ::inet_pton(AF_INET6, address.ip.c_str(), &v6.sin6_addr) != 1) {
    return NotTaken{kExConfig, "smtp.listen: \"" + address.ip + "\" is not a numeric address"};
  }
  raw.ss_family = is_v4 ? AF_INET : AF_INET6;
  (is_v4 ? v4.sin_port : v6.sin6_port) = htons(address.port);
  const socklen_t size = is_v4 ? sizeof v4 : sizeof v6;
  descriptor_ = base::Descriptor(::socket(raw.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  SetWait(kGreetingSeconds);
  if (descriptor_.get() < 0 || ::connect(descriptor_.get(), reinterpret_cast<const sockaddr*>(&raw), size) != 0) {
    return NoNode(fmt::format("{}:{}: {}", address.ip, address.port, std::strerror(errno)));
  }
  auto refused = Ask("", 220, kConnection);
  has_greeted_ = true;
  SetWait(kWaitSeconds);
  return refused;
}

Submission LocalSmtp::Submit(const mail::LocalMail& mail, std::string_view trace) {
  Submission submission = SubmitOnce(mail, trace);
  const std::vector<std::string> next = std::exchange(submission.next, {});
  for (std::span<const std::string> rest = next; !rest.empty();) {
    rest = rest.subspan(SubmitTo(rest, mail, trace, &submission));
  }
  Quit();
  return submission;
}

Submission LocalSmtp::SubmitOnce(const mail::LocalMail& mail, std::string_view trace) {
  Submission submission;
  const std::span<const std::string> everybody = mail.recipients;
  if (const auto refused = Ask("EHLO localhost\r\n", 250, kConnection)) {
    Settle(everybody, *refused, &submission);
    return submission;
  }
  has_dsn_ = smtp::ReadCapabilities(last_.lines).dsn;
  const std::span<const std::string> next = everybody.subspan(SubmitTo(everybody, mail, trace, &submission));
  submission.next.assign(next.begin(), next.end());
  return submission;
}

std::size_t LocalSmtp::SubmitTo(std::span<const std::string> recipients, const mail::LocalMail& mail,
                                std::string_view trace, Submission* submission) {
  if (const auto refused = SendEnvelope(mail)) {
    Settle(recipients, *refused, submission);
    return recipients.size();
  }
  std::vector<std::string> taken;
  std::size_t settled = 0;
  for (; settled < recipients.size(); ++settled) {
    const std::string& recipient = recipients[settled];
    std::string to = "RCPT TO:<" + recipient + ">";
    if (has_dsn_ && !mail.notify.empty()) to += " NOTIFY=" + mail.notify;
    const auto refused = Ask(to + "\r\n", 250, "the recipient <" + recipient + ">");
    if (!refused) {
      taken.push_back(recipient);
      continue;
    }
    if (!is_broken_ && !taken.empty() && MeansTooMany(last_)) break;
    Settle({&recipient, 1}, *refused, submission);
  }
  if (taken.empty()) {
    (void)Ask("RSET\r\n", 250, kConnection);
  } else if (const auto refused = SendData(trace, mail.message)) {
    Settle(taken, *refused, submission);
  } else {
    submission->taken += taken.size();
    const std::string text = last_.Text();
    submission->id = text.substr(text.rfind(' ') + 1);  // "2.0.0 Ok: ID".
  }
  return settled;
}

std::optional<NotTaken> LocalSmtp::SendEnvelope(const mail::LocalMail& mail) {
  const bool is_utf8 = !mail::IsAscii(mail.sender) ||
                       !std::ranges::all_of(mail.recipients, [](const std::string& to) { return mail::IsAscii(to); });
  std::string from = fmt::format("MAIL FROM:<{}> SIZE={}", mail.sender, mail.message.size());
  if (!mail::IsAscii(mail.message)) from += " BODY=8BITMIME";
  if (is_utf8) from += " SMTPUTF8";
  // Programs keep no copy of what they send.
  if (has_dsn_) from += " RET=" + (mail.dsn_return.empty() ? "FULL" : mail.dsn_return);
  if (has_dsn_ && !mail.envelope_id.empty()) from += " ENVID=" + mail.envelope_id;
  return Ask(from + "\r\n", 250, "the mail from <" + mail.sender + ">");
}

std::optional<NotTaken> LocalSmtp::SendData(std::string_view trace, std::string_view message) {
  if (auto refused = Ask("DATA\r\n", 354, "the mail")) return refused;
  smtp::DotStuffer stuffer;
  std::string piece;
  stuffer.Append(trace, piece);
  for (std::size_t at = 0; at < message.size(); at += kPieceBytes) {
    stuffer.Append(message.substr(at, kPieceBytes), piece);
    if (!Send(piece)) {
      is_broken_ = true;  // Nobody knows how much of it has left.
      return NoNode(std::strerror(errno));
    }
    piece.clear();
  }
  stuffer.Finish(piece);
  return Ask(piece, 250, "the mail");
}

void LocalSmtp::Settle(std::span<const std::string> recipients, const NotTaken& why, Submission* submission) const {
  // A node that takes no connection says nothing of the mail.
  const bool is_final = !is_broken_ && last_.is_permanent() && !why.sentence.starts_with(kConnection);
  if (submission->why.exit_code == 0 || (is_final && submission->refused.empty())) submission->why = why;
  for (const std::string& recipient : recipients) {
    if (is_final) {
      submission->refused.push_back({recipient, fmt::format("{} {}", last_.code, last_.Text())});
    } else {
      submission->left.push_back(recipient);
    }
  }
}

std::optional<NotTaken> LocalSmtp::Relay(int in, int out) {
  if (base::WriteAll(out, greeting_) != 0) return std::nullopt;
  bool in_is_open = true;
  for (;;) {
    pollfd ends[] = {{.fd = descriptor_.get(), .events = POLLIN, .revents = 0},
                     {.fd = in_is_open ? in : -1, .events = POLLIN, .revents = 0}};
    if (::poll(ends, 2, kWaitSeconds * 1000) <= 0) return NoNode("it does not respond");
    if (ends[0].revents != 0 && !Pass(descriptor_.get(), out)) return std::nullopt;
    if (ends[1].revents != 0 && !Pass(in, descriptor_.get())) {
      in_is_open = false;
      ::shutdown(descriptor_.get(), SHUT_WR);
    }
  }
}

std::optional<NotTaken> LocalSmtp::Ask(std::string_view command, int wanted, std::string_view what) {
  if (is_broken_) return NoNode("the connection broke");
  is_broken_ = true;  // Until there is an answer.
  if (!Send(command)) return NoNode(std::strerror(errno));
  auto reply = ReadReply();
  if (!reply) return NoNode("the connection broke, or it did not answer in time");
  is_broken_ = false;
  last_ = *std::move(reply);
  if (last_.code == wanted) return std::nullopt;
  return NotTaken{ExitCodeOf(last_, what), fmt::format("{} was refused: {} {}", what, last_.code, last_.Text())};
}

void LocalSmtp::SetWait(int seconds) const {
  const timeval wait{.tv_sec = seconds, .tv_usec = 0};
  ::setsockopt(descriptor_.get(), SOL_SOCKET, SO_RCVTIMEO, &wait, sizeof wait);
  ::setsockopt(descriptor_.get(), SOL_SOCKET, SO_SNDTIMEO, &wait, sizeof wait);
}

bool LocalSmtp::Send(std::string_view bytes) const {
  while (!bytes.empty()) {
    const ssize_t sent = ::send(descriptor_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

std::optional<smtp::ServerReply> LocalSmtp::ReadReply() {
  smtp::ReplyParser parser;
  for (;;) {
    const auto line = ReadLine();
    if (!line) return std::nullopt;
    const auto state = parser.AddLine(*line);
    if (state == smtp::ReplyParser::State::kMalformed) return std::nullopt;
    if (state == smtp::ReplyParser::State::kDone) return parser.Take();
  }
}

std::optional<std::string> LocalSmtp::ReadLine() {
  for (;;) {
    const std::size_t end = buffered_.find('\n');
    if (end != std::string::npos) {
      std::string line = buffered_.substr(0, end);
      if (!has_greeted_) greeting_ += line + "\n";
      if (line.ends_with('\r')) line.pop_back();
      buffered_.erase(0, end + 1);
      return line;
    }
    char bytes[4096];
    const ssize_t size = ::recv(descriptor_.get(), bytes, sizeof bytes, 0);
    if (size < 0 && errno == EINTR) continue;
    if (size <= 0 || buffered_.size() > kReplyBytesMax) return std::nullopt;
    buffered_.append(bytes, static_cast<std::size_t>(size));
  }
}

}  // namespace app
