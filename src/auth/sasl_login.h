// SaslLogin: a SASL exchange (RFC 4422) as a session of any protocol runs it, message by message.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "auth/authenticator.h"
#include "auth/scram_exchange.h"
#include "base/result.h"

namespace auth {

// The session asks for the first message if the client did not send it along. It gives each message to Step(), and
// sends the answer as a challenge until is_done().
//
// Thread: the session's. Borrows the authenticator.
class SaslLogin {
 public:
  // Most protocols can send no data with their success. There the server's last message is one more challenge, which
  // the client answers with nothing (RFC 4422 §5).
  enum class LastMessage : std::uint8_t { kAsChallenge, kWithSuccess };

  // Those that are offered now, in upper case, PLAIN first.
  static std::vector<std::string_view> Mechanisms(const Authenticator& authenticator);
  // `mechanism` may be in any case.
  static bool IsOffered(const Authenticator& authenticator, std::string_view mechanism);

  // The mechanism must be offered.
  SaslLogin(Authenticator* authenticator, std::string_view mechanism, LoginClient client,
            LastMessage last = LastMessage::kAsChallenge);

  // Takes what the client said, and returns what to say, both without base64. After an error the exchange is over.
  // Errors: kInvalid (malformed), kDenied (wrong); any other means that the client should try again later.
  async::Task<base::Result<std::string>> Step(std::string message);
  bool is_done() const { return !account_.empty() && !awaits_answer_; }

  // What the client called itself; empty before its first message was understood.
  const std::string& username() const { return username_; }
  // The account's canonical address, once it is done.
  const std::string& account() const { return account_; }

 private:
  async::Task<base::Result<std::string>> StepOfPlain(std::string message);
  async::Task<base::Result<std::string>> StepOfScram(std::string message);
  async::Task<base::Result<std::string>> StepOfToken(std::string message);

  Authenticator* authenticator_;
  std::string mechanism_;  // In lower case.
  LoginClient client_;
  LastMessage last_;
  std::optional<ScramExchange> scram_;
  std::optional<base::Error> refusal_;  // Told when the client has answered the challenge that explains it.
  bool awaits_answer_ = false;
  std::string username_;
  std::string account_;
};

}  // namespace auth
