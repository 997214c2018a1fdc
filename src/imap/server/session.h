// Session: one IMAP connection, from the greeting to LOGOUT (RFC 3501). A thin shell: imap/proto parses and formats,
// Run() of the command's file does what it asks for, this moves the bytes and keeps the order.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "auth/session_registry.h"
#include "base/result.h"
#include "imap/proto/command.h"
#include "imap/server/client_input.h"
#include "imap/server/conversation.h"
#include "imap/server/notifications.h"
#include "imap/server/reply.h"
#include "imap/server/settings.h"
#include "net/connection.h"
#include "replog/body.h"

namespace imap {

class AppendTarget;

// Extensions: those of kExtensions, with APPENDLIMIT, STARTTLS and AUTH= for each SASL mechanism.
//
// Thread: any one shard, which is the connection's. Owns the connection; borrows settings and services.
// Durability: OK to a command that changes something is sent when the change is committed, never before.
// Errors of the store are NO with a response code; the session goes on. Cancelling Run() ends it at once.
class Session {
 public:
  Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services);

  // The whole dialogue. Once.
  async::Task<void> Run();

 private:
  // What runs while the client idles, or is silent after NOTIFY; only the session's own task writes.
  struct Idling {
    explicit Idling(async::Executor executor) : tasks(executor, "imap idle"), wake(executor), taken(executor) {}
    async::TaskGroup tasks;
    async::Notifier wake;   // `line` or `changed` was set, or the notifications have changed.
    async::Notifier taken;  // `changed` was cleared.
    bool changed = false;
    std::optional<base::Result<ReadEvent>> line;  // What the client sent to end it.
  };

  // ---- session.cc: the dialogue ----
  async::Task<void> Converse();
  async::Task<base::Result<ReadEvent>> ReadNext();
  async::Task<void> Handle(ReadEvent event);
  async::Task<void> HandleCommand(TaggedCommand command);
  async::Task<void> Finish(std::string tag, Reply reply);
  async::Task<Reply> Execute(Command command);
  void SayRefused(const Refused& refused);
  void SayBye(std::string_view text);
  void Lost(const base::Error& error);
  void Disconnect();
  void EndWhenGone();
  async::Task<void> Leave();
  std::string Capabilities() const;
  bool may_log_in() const;

  async::Task<Reply> Do(Capability);
  async::Task<Reply> Do(Compress);
  async::Task<Reply> Do(Logout);
  async::Task<Reply> Do(ClientId id);

  // ---- session_login.cc ----
  async::Task<Reply> Do(StartTls);
  async::Task<Reply> Do(Authenticate authenticate);
  async::Task<Reply> Do(Login login);
  async::Task<std::expected<std::string, Reply>> AskForAnswer(std::string challenge);
  async::Task<Reply> RunSasl(std::string mechanism, std::string message);
  async::Task<Reply> OpenAccount(std::string address);
  Reply RefuseLogin(const std::string& address, const base::Error& error);
  async::Task<void> UpgradeToTls();

  // ---- session_append.cc ----
  async::Task<Reply> Do(Append);
  async::Task<void> HandleAppend(AppendBegins begins);
  async::Task<std::optional<Reply>> AppendOne(AppendTarget* target, Append* append,
                                              std::optional<AppendBegins>* literal);
  async::Task<base::Result<replog::Body>> ReceiveMessage(replog::BodyWriter writer, std::uint64_t size_bytes,
                                                         AppendEnds* end);

  // ---- session_idle.cc ----
  async::Task<Reply> Do(Idle);
  async::Task<Reply> Do(Notify notify);
  // Tells the client of changes until it sends something. Nothing: the client or the selected mailbox is gone.
  async::Task<std::optional<base::Result<ReadEvent>>> TellUntilInput(MailboxView::Expunges expunges);
  async::Task<void> TellNotifications();
  async::Task<void> StopNotifications();
  async::Task<void> ReadIdleLine();
  async::Task<void> WatchMailbox();
  async::Task<void> StopIdling();

  std::unique_ptr<net::Connection> connection_;
  const Settings* settings_;
  const Services* services_;
  Conversation conversation_;
  ClientInput input_;
  std::optional<Idling> idling_;
  std::unique_ptr<Notifications> notifications_;  // Null unless NOTIFY is about more than the selected mailbox.
  budget::CommandLease notify_memory_;            // Of the NOTIFY command that is in force.
  auth::UserSession user_;

  bool is_between_responses_ = false;  // It waits, and has sent no part of a response.
  bool closing_ = false;               // The dialogue ends after what is being said.
  bool lost_ = false;                  // The connection is of no use any more.
  bool starting_tls_ = false;          // TLS follows the OK to STARTTLS.
  bool starting_compression_ = false;  // Likewise for COMPRESS.
  bool client_named_ = false;          // Its ID was logged.
  std::string end_reason_ = "logout";
  std::uint32_t bad_commands_ = 0;
  std::uint32_t login_failures_ = 0;
  std::uint64_t commands_ = 0;
};

}  // namespace imap
