// Session: one ManageSieve connection, from the greeting to LOGOUT (RFC 5804).
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "auth/session_registry.h"
#include "base/line_buffer.h"
#include "base/result.h"
#include "budget/command_lease.h"
#include "managesieve/proto/request_reader.h"
#include "managesieve/server/settings.h"
#include "net/connection.h"

namespace managesieve {

// Logins are PLAIN and SCRAM-SHA-256, after STARTTLS.
//
// Thread: any one shard, which is the connection's. Owns the connection; borrows settings and services.
// Durability: a change is committed before its OK. Errors of ours are NO (TRYLATER).
class Session {
 public:
  Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services);

  // The whole dialogue.
  async::Task<void> Run();

 private:
  async::Task<base::Result<Request>> NextRequest();
  async::Task<base::Result<>> Flush();
  async::Task<void> Handle(Request request);
  async::Task<void> Handle(Command command);
  async::Task<void> StartTls();
  async::Task<void> WorkOnScripts(Command command);
  void SayCapabilities();
  void Respond(std::string_view status, std::string_view code, std::string_view text);
  void RefuseBadCommand(std::string_view code, std::string_view text);
  // Says BYE. `end` is for the log.
  void Dismiss(std::string_view end, std::string_view text);

  async::Task<void> Authenticate(Command command);
  // Both without base64. Errors: kInvalid (cancelled, or malformed), kClosed (the session has ended).
  async::Task<base::Result<std::string>> Challenge(std::string challenge);
  async::Task<base::Result<>> OpenAccount(std::string address);
  void RefuseLogin(std::string_view name, const base::Error& error);
  bool may_log_in() const;
  bool offers_tls() const;

  std::unique_ptr<net::Connection> connection_;
  const Settings* settings_;
  const Services* services_;
  base::LineBuffer input_;
  RequestReader reader_;
  std::string out_;
  budget::CommandLease memory_;  // Of one request, until its response has been sent.
  std::uint32_t bad_commands_ = 0;
  std::uint32_t login_failures_ = 0;
  std::optional<store::Account> account_;  // Since the login.
  auth::UserSession login_;
  std::string_view end_;  // How the session has ended, for its log line; empty: it goes on.
};

}  // namespace managesieve
