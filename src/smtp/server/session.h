// Session: one SMTP or LMTP connection, from the greeting to QUIT (RFC 5321, 2033). A thin shell: smtp/proto parses,
// this moves bytes, and Submission decides what becomes of a mail.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "auth/session_registry.h"
#include "base/line_buffer.h"
#include "base/result.h"
#include "net/connection.h"
#include "smtp/proto/command.h"
#include "smtp/server/incoming_body.h"
#include "smtp/server/patience.h"
#include "smtp/server/settings.h"
#include "smtp/submission/submission.h"

namespace smtp {

// Extensions: PIPELINING, SIZE, 8BITMIME, SMTPUTF8, CHUNKING, ENHANCEDSTATUSCODES, STARTTLS, AUTH.
//
// Thread: any one shard, which is the connection's. Owns the connection; borrows settings and services.
// Durability: 250 after the last byte of a mail is sent when the mail is committed (promise 1), never before.
// Errors of ours are 4xx (promise 2); past the time-outs of RFC 5321 §4.5.3.2 the client gets 421.
class Session final : private MailSource {
 public:
  Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services);
  ~Session() override;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // The whole dialogue.
  async::Task<void> Run();

 private:
  // What has to be awaited after a command line was handled.
  enum class Next : std::uint8_t { kNothing, kCheckSender, kAskOfAddress, kData, kBdat, kAuth, kStartTls, kClose };

  // ---- session.cc: the dialogue ----
  async::Task<bool> HandleBufferedLines();
  async::Task<base::Result<>> Fill();
  bool TryFlush();
  async::Task<base::Result<>> Flush();
  Next HandleLine(std::string_view line);
  async::Task<bool> Await(Next next);
  async::Task<void> SayGoodbye(base::Error error);
  Next Handle(Helo&& helo);
  Next Handle(MailFrom&& from);
  async::Task<void> CheckSender();
  void AnswerMail(std::optional<Refusal> refusal);
  Next Handle(RcptTo&& rcpt);
  Next Handle(Data&&);
  Next Handle(Bdat&& bdat);
  Next Handle(Rset&&);
  Next Handle(Noop&&);
  Next Handle(Quit&&);
  Next Handle(Vrfy&&);
  Next Handle(Expn&&);
  Next Handle(Help&&);
  Next Handle(StartTls&&);
  Next Handle(Auth&& auth);
  Next Handle(BadCommand&& bad);
  bool MustShowOut();
  bool MustTurnAway();
  void Reply(int code, std::string_view text);
  void ResetTransaction();
  bool may_authenticate() const;
  SubmissionContext context() const { return {settings_, services_, account_, connection_->peer().ip}; }
  bool is_trusted() const { return context().is_trusted(); }
  bool MayLog() const { return context().MayLog(); }
  const Transaction& transaction() const { return submission_->transaction(); }
  const SessionMetrics& metrics() const { return settings_->lmtp ? services_->lmtp_metrics : services_->metrics; }
  void CountRefusal(int code) const;
  void CountStoreRefusal(const Refusal& refusal) const;
  void RefuseMail(const Refusal& refusal);
  void RefuseSender(const MailFrom& from, int code, std::string_view text);

  // ---- session_recipient.cc: RCPT ----
  async::Task<void> AskOfAddress();
  void AnswerRcpt(const RcptTo& rcpt, const Recipients::Added& added);
  async::Task<std::optional<Refusal>> AddRecipient(mail::Address address) override;
  void RefuseRecipient(const RcptTo& rcpt, const Refusal& refusal);
  void ReportRefusal(const RcptTo& rcpt, const Refusal& refusal) const;

  // ---- session_data.cc: DATA and BDAT ----
  async::Task<base::Result<>> ReceiveData();
  async::Task<base::Result<>> ReceiveChunk();
  async::Task<void> BeginBody(DataScanner::Framing framing);
  bool MendsLineEnds(DataScanner::Framing framing) const;
  filter::SpamFields SpamFieldsOfClient() const;
  async::Task<base::Result<std::size_t>> ReadInto(std::span<char> space);
  async::Task<void> Complete();
  void ReplyAccepted(IntakeOutcome outcome, base::SteadyTime began);
  void ReplyRefused(const Refusal& refusal, std::string_view head);
  void ReplyOk();
  void ReplyToEachRcpt(const std::optional<Refusal>& of_mail);
  ClientFacts DescribeClient() const;
  std::string TraceHeader() const;

  // ---- session_admission.cc: whether the node has time for it ----
  bool IsRefusedAtGreeting();
  bool IsRefusedAtStartTls();
  void TurnAway();
  bool IsWithinRateLimit(bool is_connection) const;
  bool IsPutOff();
  std::chrono::seconds PatienceFor(std::chrono::seconds usual) const;
  async::Task<base::Result<std::size_t>> ReadPatiently(std::span<char> into, std::chrono::seconds usual);
  bool KeepBuffers();
  std::span<char> SpaceForMail();
  bool BatchesReplies() const;

  // ---- session_answers.cc: whether clients know that we have their mail ----
  static Answers* AnswersOf(const Services& services);
  std::unique_ptr<Answer> BeginAnswer(MailMark mark) override;
  void NoteArrival();
  async::Task<void> AwaitArrival();

  // ---- session_auth.cc: STARTTLS and AUTH ----
  async::Task<bool> UpgradeToTls();
  async::Task<base::Result<>> Authenticate();
  async::Task<base::Result<std::optional<std::string>>> AskClient(std::string challenge);
  // "PLAIN LOGIN"; clients take the best that they know, in whatever order.
  std::string Mechanisms() const;
  bool OffersMechanism(std::string_view mechanism) const;
  async::Task<base::Result<std::optional<std::string>>> InitialResponse(std::string challenge);
  async::Task<base::Result<>> AuthenticateLogin();
  async::Task<base::Result<>> RunSasl();
  async::Task<void> LoggedIn(std::string account);
  std::optional<Refusal> CheckPermission() override;
  void Disconnect();
  void ReplyEnded();
  void RefuseLogin(std::string_view name, const base::Error& error);
  std::string_view protocol() const;

  std::unique_ptr<net::Connection> connection_;
  const Settings* settings_;
  const Services* services_;
  const std::uint32_t era_;
  Answers* const open_answers_;
  base::LineBuffer input_;
  std::string out_;
  std::uint32_t bad_commands_ = 0;
  Patience patience_;

  std::string helo_;  // Empty: the client has not said who it is.
  bool extended_ = false;
  bool has_begun_mail_ = false;  // A MAIL command has been admitted on this connection.
  std::string account_;          // Authenticated as; empty: not.
  store::AccountId account_id_;
  Auth auth_;  // The exchange that was asked for.
  auth::UserSession user_;
  Bdat chunk_;

  std::optional<RcptTo> pending_recipient_;  // Whose lookup has to wait for something.
  std::optional<mail::Digest> digest_;       // Since the first mail.
  std::optional<Admission::Reservation> receiving_;
  std::optional<RecipientReplies> replies_;  // Of LMTP, like the submission.
  std::optional<Submission> submission_;     // From MAIL on.
  std::optional<IncomingBody> body_;         // From DATA or the first BDAT on.
  // Answers use the connection, so these and the submission are destroyed before it.
  std::vector<std::unique_ptr<Answer>> answers_;  // Given, and perhaps not yet with the client.
};

}  // namespace smtp
