#include "sender.h"

#include <iterator>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/format.h"
#include "net/connector.h"
#include "smtp/client/wire.h"

namespace bench {
namespace {

using async::Task;

// From here on one write of its own costs less than copying the body behind the header.
constexpr std::size_t kJoinedBytesMax = 32u << 10;

// Clients have addresses of their own below 127.1.0.0.
std::string AddressOf(std::uint32_t client) {
  return fmt::format("127.1.{}.{}", client / 250, client % 250 + 1);
}

// The answers to envelope and DATA, in one piece. Phase::kContent: the server waits for the mail.
Task<Answer> ReadEnvelopeAnswers(smtp::Wire* wire, std::uint32_t recipients, std::chrono::seconds patience) {
  Answer answer{.phase = Phase::kEnvelope};
  for (std::uint32_t i = 0; i < recipients + 2; ++i) {
    const auto reply = co_await wire->ReadReply(patience);
    if (!reply) co_return answer;
    const bool is_data = i == recipients + 1;
    if (is_data && reply->is_intermediate()) {
      answer.phase = Phase::kContent;
    } else if (!reply->is_positive()) {
      // What was refused first is the reason for all that follows.
      if (answer.code == 0) answer.code = reply->code;
    } else if (i > 0) {
      answer.recipients += 1;
    }
  }
  co_return answer;
}

}  // namespace

Task<Answer> Sender::Send(PlannedMail mail) const {
  auto connection = co_await net::Connect(
      {.ip = "127.0.0.1", .port = options_.port, .source_ip = AddressOf(mail.client), .timeout = options_.patience},
      sweep_);
  if (!connection) co_return Answer{};
  smtp::Wire wire(*std::move(connection));
  const auto greeting = co_await wire.ReadReply(options_.patience);
  if (!greeting || !greeting->is_positive()) {
    co_return Answer{.phase = Phase::kGreeting, .code = greeting ? greeting->code : 0};
  }
  const auto hello = co_await wire.Ask("EHLO src.test\r\n", options_.patience);
  if (!hello || !hello->is_positive()) co_return Answer{.phase = Phase::kGreeting, .code = hello ? hello->code : 0};
  const std::string envelope = EnvelopeOf(mail);
  if (!co_await wire.Write(envelope, options_.patience)) co_return Answer{.phase = Phase::kEnvelope};
  Answer answer = co_await ReadEnvelopeAnswers(&wire, mail.recipients, options_.patience);
  if (answer.phase == Phase::kContent) co_await SendContent(&wire, mail, &answer);
  wire.Leave();
  co_return answer;
}

std::string Sender::EnvelopeOf(const PlannedMail& mail) const {
  std::string commands = fmt::format("MAIL FROM:<{}>\r\n", text_->SenderOf(mail));
  for (std::uint32_t i = 0; i < mail.recipients; ++i) {
    base::AppendFormat(&commands, "RCPT TO:<{}user@bench.test>\r\n",
                       options_.first_account + (mail.first_recipient + i) % options_.accounts);
  }
  return commands + "DATA\r\n";
}

Task<void> Sender::SendContent(smtp::Wire* wire, PlannedMail mail, Answer* answer) const {
  auto [first, body] = text_->ContentOf(mail);
  if (body.size() <= kJoinedBytesMax) {
    first += body;
    body = {};
  }
  if (body.empty()) first += ".\r\n";
  answer->code = 0;
  if (!co_await wire->Write(first, options_.patience)) co_return;
  if (!body.empty()) {
    if (!co_await wire->Write(body, options_.patience)) co_return;
    if (!co_await wire->Write(".\r\n", options_.patience)) co_return;
  }
  const auto reply = co_await wire->ReadReply(options_.patience);
  if (!reply) co_return;
  answer->code = reply->code;
  if (reply->is_positive()) answer->phase = Phase::kAccepted;
}

}  // namespace bench
