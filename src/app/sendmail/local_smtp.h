// LocalSmtp: how `sendmail` hands a mail to the node of this machine: SMTP over loopback, one mail a connection.
// Blocks.
#pragma once

#include <expected>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.h"
#include "mail/envelope/spool_file.h"
#include "net/listen_socket.h"
#include "node/config/config.h"
#include "smtp/proto/reply_parser.h"

namespace app {

// Why a mail was not taken.
struct NotTaken {
  int exit_code = 0;  // Of sysexits.h.
  std::string sentence;
};

// What sysexits.h has for a refusal. `refused` is "the connection", "the recipient ..." or "the mail ...".
int ExitCodeOf(const smtp::ServerReply& reply, std::string_view refused);

// What became of a mail.
struct Submission {
  struct Refused {
    std::string recipient;
    std::string answer;  // "550 5.1.1 ..."
  };
  std::size_t taken = 0;          // So many recipients have it.
  std::string id;                 // What the node calls it; empty: nobody has it.
  std::vector<Refused> refused;   // For good.
  std::vector<std::string> left;  // To be tried again.
  std::vector<std::string> next;  // Not offered yet: they had no place in the transaction.
  NotTaken why;                   // Of the first who was refused, else of the first who is left.
};

// One connection. Every wait has a deadline.
class LocalSmtp {
 public:
  // How long a node may take to greet: one that starts has its ports already, and answers when it has read its volume.
  static constexpr int kGreetingSeconds = 10;

  // Connects, and waits for the greeting.
  std::optional<NotTaken> Connect(const net::ListenAddress& address);
  // Hands the mail over to all whom the node takes, in several transactions where they are too many for one, or in the
  // first of these alone. After Connect(), once.
  //
  // A node that crashes knows a mail again that it has answered, as long as its client has said nothing since: whoever
  // keeps the mail until it is taken lets it go between SubmitOnce() and Quit().
  Submission Submit(const mail::LocalMail& mail, std::string_view trace);
  Submission SubmitOnce(const mail::LocalMail& mail, std::string_view trace);
  // The node has the mail, whatever becomes of the connection.
  void Quit() const { (void)Send("QUIT\r\n"); }
  // Passes bytes between `in` and `out` and the node until it ends the connection (sendmail -bs).
  std::optional<NotTaken> Relay(int in, int out);

 private:
  // Sends one command and reads its answer. Nothing: it was `wanted`. Else `what` was refused.
  std::optional<NotTaken> Ask(std::string_view command, int wanted, std::string_view what);
  // One transaction. Returns for how many of the recipients, from the first on, it is settled: one at least.
  std::size_t SubmitTo(std::span<const std::string> recipients, const mail::LocalMail& mail, std::string_view trace,
                       Submission* submission);
  std::optional<NotTaken> SendEnvelope(const mail::LocalMail& mail);
  std::optional<NotTaken> SendData(std::string_view trace, std::string_view message);
  // Notes who does not have the mail.
  void Settle(std::span<const std::string> recipients, const NotTaken& why, Submission* submission) const;
  bool Send(std::string_view bytes) const;
  std::optional<smtp::ServerReply> ReadReply();
  std::optional<std::string> ReadLine();
  void SetWait(int seconds) const;

  base::Descriptor descriptor_{-1};
  std::string buffered_;
  std::string greeting_;  // As it came, for Relay().
  bool has_greeted_ = false;
  smtp::ServerReply last_;
  bool is_broken_ = false;
  bool has_dsn_ = false;  // The node offers it.
};

}  // namespace app
