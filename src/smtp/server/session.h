// Session: one SMTP connection, from the greeting to QUIT (RFC 5321). A thin shell: smtp/proto parses, this moves bytes
// and decides.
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
#include "smtp/intake/answer.h"
#include "smtp/intake/transaction.h"
#include "smtp/proto/command.h"
#include "smtp/server/incoming_body.h"
#include "smtp/server/patience.h"
#include "smtp/server/settings.h"

namespace smtp {

// Extensions: PIPELINING, SIZE, 8BITMIME, SMTPUTF8, CHUNKING, ENHANCEDSTATUSCODES, STARTTLS, AUTH.
//
// Thread: any one shard, which is the connection's. Owns the connection; borrows settings and services.
// Durability: 250 after the last byte of a mail is sent when the mail is committed (promise 1), never before.
// Errors of ours are 4xx (promise 2); past the time-outs of RFC 5321 §4.5.3.2 the client gets 421.
class Session {
 public:
  Session(std::unique_ptr<net::Connection> connection, const Settings* settings, const Services* services);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // The whole dialogue.
  async::Task<void> Run();

 private:
  static constexpr std::string_view kNotLookedUp = "4.3.0 The address could not be looked up, try again later";

  // What has to be awaited after a command line was handled.
  enum class Next : std::uint8_t { kNothing, kAskOfAddress, kFindAccounts, kData, kBdat, kAuth, kStartTls, kClose };
  enum class AccountState : std::uint8_t { kExists, kMissing, kNotKnown };
  // What is left to do of a judgement.
  struct Judged {
    mail::Class before = mail::Class::kNormal;
    filter::guests::Changes changes;
    std::string fields_if_left;  // As in filter::Judgement.
  };
  // A RCPT whose accounts are being looked up.
  struct PendingRecipient {
    RcptTo rcpt;
    routing::Expansion expansion;
    std::shared_ptr<const routing::AddressBook> book;  // That it was resolved with.
  };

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
  bool MayLog() const;
  void CountRefusal(int code) const;
  void RefuseSender(const MailFrom& from, int code, std::string_view text);

  // ---- session_submission.cc: what our users send (RFC 6409) ----
  bool MaySendAs(const MailFrom& from) const;
  std::optional<Refusal> TakeFromAllowance();
  std::optional<MissingFields> FieldsForSubmission() const;
  bool ChecksAuthors() const;
  void CheckAuthors();

  // ---- session_release.cc: mail that lets held mail through ----
  bool IsForRelease(const RcptTo& rcpt) const;
  async::Task<void> TakeRelease(RcptTo rcpt);

  // ---- session_recipient.cc: RCPT ----
  async::Task<void> AskOfAddress();
  async::Task<std::optional<routing::Expansion>> ExpandForwarded(const mail::Address* recipient);
  Next Consider(RcptTo&& rcpt, routing::Expansion expansion);
  bool MayTake(const RcptTo& rcpt, const routing::Expansion& expansion);
  bool may_relay() const;
  async::Task<void> FindAccounts();
  async::Task<AccountState> LookUp(const std::string* account);
  bool MustBeChecked(const routing::Destination& destination) const;
  async::Task<bool> AskForRecipients(PendingRecipient* pending);
  void AddRecipients(const RcptTo& rcpt, const routing::Expansion& expansion);
  void RefuseRecipient(const RcptTo& rcpt, int code, std::string_view text);
  bool RefusesTable(const RcptTo& rcpt, const routing::Expansion& expansion);
  bool RefusesFull(const RcptTo& rcpt, const routing::Expansion& expansion);
  bool RefusesTooMany(const RcptTo& rcpt, const routing::Expansion& expansion, std::string_view original);

  // ---- session_data.cc: the bytes of a mail and what becomes of them ----
  base::Result<> BeginBody(DataScanner::Framing framing);
  bool MendsLineEnds(DataScanner::Framing framing) const;
  async::Task<base::Result<>> ReceiveData();
  async::Task<base::Result<>> ReceiveChunk();
  async::Task<base::Result<std::size_t>> ReadInto(std::span<char> space);
  async::Task<void> Complete();
  async::Task<base::Result<replog::Body>> FinishBody();
  void CheckHeader(const replog::Body& body);
  void NoteNotStored(const base::Error& error);
  async::Task<base::Result<>> Store(replog::Body body, base::SteadyTime began);
  void LogDirectDeliveries(base::SteadyTime began) const;
  async::Task<base::Result<>> DeliverDirectly(std::vector<store::DeliveryTarget> targets, replog::Body body);
  async::Task<base::Result<>> EnqueueMail(replog::Body body);
  std::string TraceHeader() const;
  mail::Envelope MakeEnvelope() const;
  bool takes_direct_path() const;
  void CheckRoom(std::uint64_t size_bytes);
  std::string PrefixOf(const Accepted& accepted) const;
  // The mailboxes that a mail of this size can be put into without the queue; empty: it goes through it.
  std::vector<store::DeliveryTarget> DirectTargets(std::uint64_t size_bytes) const;
  mffs::Stream StreamOfMail() const;
  Refusal RefuseFor(const base::Error& error);
  Refusal RefuseFull(bool is_too_large);

  // ---- session_judgement.cc: how soon a mail goes ----
  filter::Arrival ArrivalOfMail() const;
  bool IsJudged() const;
  void BeginInspection();
  bool RefusesOurFields() const;
  filter::SpamFields SpamFieldsOfClient() const;
  async::Task<void> Judge(filter::guests::MailBytes* bytes);
  async::Task<void> AwaitJudgement(replog::Body* body);

  // ---- session_admission.cc: whether the node has time for it ----
  bool IsRefusedAtGreeting();
  bool IsRefusedAtStartTls();
  void TurnAway();
  bool IsWithinRateLimit(bool is_connection) const;
  bool IsPutOff(const MailFrom& from);
  std::chrono::seconds PatienceFor(std::chrono::seconds usual) const;
  async::Task<base::Result<std::size_t>> ReadPatiently(std::span<char> into, std::chrono::seconds usual);
  bool KeepBuffers();
  std::span<char> SpaceForMail();
  MailToStore ToStore(const replog::Body& body) const;
  MailToStore ToStore(std::uint64_t size_bytes, std::uint64_t unwritten_bytes) const;
  void HoldUntilJudged(replog::BodyWriter* writer) const;
  async::Task<void> WriteInSpareTime();
  bool WaitsForCompany();
  bool GathersReplies() const;
  bool BeginStoring(const MailToStore& mail);
  async::Task<void> AwaitStoring(MailToStore mail);

  // ---- session_changes.cc: what other filters change ----
  async::Task<base::Result<>> Apply(filter::guests::Changes changes, replog::Body* body);
  void ChangeSender(const std::string& sender);
  async::Task<base::Result<bool>> AddRecipient(std::string address);
  void RemoveRecipients(const std::vector<std::string>& addresses, bool leads_nowhere);
  async::Task<base::Result<>> Rewrite(const filter::guests::Changes* changes, replog::Body* body);

  // ---- session_answers.cc: whether clients know that we have their mail ----
  static Answers* AnswersOf(const Services& services);
  MailMark MarkOfMail();
  bool BeginAnswer();
  async::Task<void> LeaveOutRepeated();
  void BeginAttempt(replog::PartitionId partition);
  void NoteArrival();
  async::Task<void> AwaitArrival();

  // ---- session_expanded.cc: word of aliases of several ----
  async::Task<base::Result<>> TellExpanded(std::string header);

  // ---- session_auth.cc: STARTTLS and AUTH ----
  async::Task<bool> UpgradeToTls();
  async::Task<base::Result<>> Authenticate();
  async::Task<base::Result<std::optional<std::string>>> AskClient(std::string challenge);
  // "PLAIN LOGIN"; clients take the best that they know, in whatever order.
  std::string Mechanisms() const;
  bool OffersMechanism(std::string_view mechanism) const;
  async::Task<base::Result<std::optional<std::string>>> InitialResponse(std::string challenge);
  async::Task<base::Result<>> AuthenticatePlain();
  async::Task<base::Result<>> AuthenticateLogin();
  async::Task<base::Result<>> AuthenticateScram();
  async::Task<void> Verify(std::string address, std::string password);
  async::Task<void> LoggedIn(std::string account);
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
  Auth auth_;                    // The exchange that was asked for.
  auth::UserSession user_;
  Bdat chunk_;

  std::optional<Transaction> transaction_;
  std::optional<RcptTo> special_recipient_;  // Of whose address somebody else has to be asked.
  std::optional<PendingRecipient> pending_recipient_;
  std::unique_ptr<filter::Inspection> inspection_;  // Null: nobody looks at the mail.
  std::optional<Judged> judged_;
  std::optional<IncomingBody> body_;
  std::optional<mail::Digest> digest_;  // Since the first mail.
  std::optional<Admission::Receiving> receiving_;
  std::optional<Admission::Storing> storing_;
  // Behind the connection, which they ask: they end first.
  std::unique_ptr<Answer> answer_;                // To the mail that is being stored.
  StoreAttempt attempt_;                          // The last one.
  std::vector<std::unique_ptr<Answer>> answers_;  // Given, and perhaps not yet with the client.
};

}  // namespace smtp
