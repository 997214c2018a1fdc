// ImapSession: a logged-in connection to another IMAP server (RFC 3501), which outlasts drops, expired tokens and
// throttling. docs/reference/migration.md
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "net/client_socket.h"
#include "transfer/imap_reader.h"
#include "transfer/imap_refusal.h"

namespace oauth {
class TokenClient;
}

namespace transfer {

// "imap://user@host:port" or "imaps://...": the user may be percent-encoded.
struct ImapUrl {
  std::string user;
  std::string host;
  std::uint16_t port = 0;
  bool is_tls = false;
};
// Errors: kInvalid.
base::Result<ImapUrl> ParseImapUrl(std::string_view text);

// How the right to read a user's mail is proved.
struct ImapCredentials {
  std::string password{};  // The master user's, if there is one.
  std::string master_user{};
  std::string master_separator{};  // Empty: the user is named as SASL PLAIN's authorisation identity (RFC 4616).
  // Not null: XOAUTH2, and no password. Owners: the sessions, and whoever has read the configuration.
  std::shared_ptr<oauth::TokenClient> tokens{};
};

struct ImapSessionOptions {
  ImapUrl url{};
  ImapCredentials credentials{};
  bool verifies_tls = true;
  std::string ca_file{};
  bool allows_plaintext = false;       // To a host that is not this one, if it offers no TLS.
  std::chrono::seconds wait_max{120};  // For the connection, and for each read and write.
  // Not null: for a node. Even a server on this machine must have TLS, and advice names keys in place of options.
  net::SocketBreaker* breaker = nullptr;
  // Called when the server throttles the account. True: the pause is over, and the command is sent again.
  std::function<bool(std::chrono::milliseconds pause, const std::string& reply)> wait{};
};

struct ImapMailbox {
  std::string name{};                           // As the server lists it. Empty: a command needs none.
  std::optional<std::uint32_t> uid_validity{};  // That it must still have.
};

// Mailboxes are opened with EXAMINE, so nothing changes at the server. Thread: one; calls block.
class ImapSession {
 public:
  using Visit = std::function<void(ImapResponse&)>;

  explicit ImapSession(ImapSessionOptions options);

  // Connects, encrypts and logs in. Errors: kDenied (the credentials are refused, and nothing else), kUnsupported (no
  // such login is possible at this server), kBusy (any other failure).
  base::Result<> Open();
  // Only connects, and tells whether the server offers a login with such credentials. Errors: as of Open().
  base::Result<> Probe();

  bool Can(std::string_view capability) const;

  // Runs a command, and hands `visit` each untagged response; more than once if the command has to be repeated. After
  // an error for which IsOfConnection() holds nothing else will work. Any other error concerns this command alone, even
  // if the server has dropped the connection at it, and is kBusy if the server calls it temporary.
  base::Result<> Run(const ImapMailbox& mailbox, const std::string& command, const Visit& visit);
  // Sends a command ahead, if its mailbox is open, so that the server works while the caller does. The next Run() takes
  // the responses if it has the same command, and discards them otherwise.
  void Start(const ImapMailbox& mailbox, const std::string& command);
  // Opens the mailbox anew, and returns the number of its messages. Errors: as of Run().
  base::Result<std::uint32_t> Count(const ImapMailbox& mailbox);

  const ImapSessionOptions& options() const { return options_; }
  std::uint64_t received_bytes() const { return received_bytes_; }

 private:
  base::Result<> Connect();
  base::Result<> ReadCapabilities();
  base::Result<> CheckLoginIsOffered() const;
  base::Result<> ConnectAndLogIn();
  // The lines of the command; each after the first is sent when the server asks for it.
  base::Result<std::vector<std::string>> LoginLines();
  base::Result<> LogIn(const std::vector<std::string>& lines);
  bool WaitOut(const base::Error& throttled, int attempt);

  base::Result<> Attempt(const ImapMailbox& mailbox, const std::string& command, const Visit& visit);
  base::Result<> Examine(const ImapMailbox& mailbox);
  base::Result<> Exchange(const std::string& command, const Visit& visit);
  base::Result<> Send(const std::string& command);
  base::Result<> AwaitCompletion(const Visit& visit);
  base::Result<ImapResponse> Receive();

  ImapSessionOptions options_;
  std::unique_ptr<net::ClientSocket> socket_;  // Null: the next command connects again.
  ImapReader reader_;
  std::string piece_;
  std::vector<std::string> capabilities_;
  std::uint64_t commands_ = 0;  // The number in the last tag.
  std::string started_;         // The command that Start() has sent.
  std::string selected_;
  std::uint32_t exists_ = 0;  // When `selected_` was opened.
  std::uint64_t received_bytes_ = 0;
};

}  // namespace transfer
