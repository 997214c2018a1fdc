// Submission: one mail from its sender to MailIntake, and the rules for who may send what.
// docs/design/mail-service.md
#pragma once

#include <optional>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "mail/header/trace.h"
#include "smtp/intake/mail_intake.h"
#include "smtp/submission/recipients.h"
#include "smtp/submission/submission_context.h"
#include "smtp/submission/submission_header.h"

namespace accounts {
struct PolicyDefaults;
}

namespace smtp {

// What the policies of the site, its domains and its accounts start from.
accounts::PolicyDefaults ConfiguredPolicyOf(const SubmissionSettings& settings);

// Of a mail that the server has kept for a user, and now submits.
struct KeptMail {
  std::string id{};         // That it has had from the start.
  bool is_counted = false;  // CountAhead() has counted it.
  std::string filed_in{};   // A team whose Sent folder gets the mail from the user's client. Empty: none does.
};

// The steps, in order: CheckSender(), recipients(), BeginMessage(), writing the mail to intake()->NewBody(), Send(). It
// may be dropped before Send(). Mail from other servers takes the same steps without an acting user.
//
// Thread: any one. Borrows what the context does. Durability: that of MailIntake. Errors: every failure of ours is a
// 4xx refusal (promise 2).
class Submission {
 public:
  Submission(SubmissionContext context, MailFrom from);
  Submission(SubmissionContext context, MailFrom from, KeptMail kept);
  Submission(const Submission&) = delete;
  Submission& operator=(const Submission&) = delete;

  const Transaction& transaction() const { return transaction_; }

  // False: the sender is the user's own address, or there is no user, and CheckSender() would refuse nothing.
  bool NeedsSenderCheck() const;
  // Whether the user may send as that sender. It is asked for each mail, so a right that was taken away ends at once.
  async::Task<std::optional<Refusal>> CheckSender() { return CheckSender(context_.settings->check_sender); }
  // With `needs_right`, the user needs that right even where the configuration lets mail clients use any sender.
  async::Task<std::optional<Refusal>> CheckSender(bool needs_right);
  // Whether a mail of the announced size can be taken now.
  std::optional<Refusal> CheckSize() const;

  Recipients* recipients() { return &recipients_; }

  // For a mail that is to be kept and sent later, these two take the place of the remaining steps. They refuse its
  // authors as Send() would, and count it against the rate limit.
  async::Task<std::optional<Refusal>> CheckAuthorsAhead(std::string header);
  async::Task<std::optional<Refusal>> CountAhead() { return ApplyPolicy(/*counts=*/true); }

  // Once there is a recipient. Counts the mail against the user's rate limit, adds a team's Sent copy, and checks for
  // space. There is an intake() afterwards, also after a refusal.
  async::Task<std::optional<Refusal>> BeginMessage(ClientFacts client, MailSource* source);
  MailIntake* intake() { return intake_ ? &*intake_ : nullptr; }
  // What the header gets where it has none (RFC 6409 §8.2, §8.3). Nothing: the mail is unauthenticated.
  std::optional<MissingFields> FieldsToAdd() const;
  // What stands before the mail. The caller gives what `trace` says of the client.
  std::string TraceFields(mail::Trace trace) const;

  // Checks the authors in `header`, which is null for unauthenticated mail, adds the archives' copies, and stores the
  // mail.
  async::Task<IntakeOutcome> Send(ReceivedMail received, const SubmissionHeader* header);

 private:
  using Decision = async::Task<base::Result<std::optional<Refusal>>>;
  struct SendingRight {
    bool is_granted = false;
    std::string team{};  // The team that gives the user this right. Empty: none does.
  };

  Decision DecideSender(bool needs_right);
  async::Task<base::Result<SendingRight>> FindRight(const mail::Address* address) const;
  // By a granted right, an alias or a sender login file. Under the policy's From check, getting copies of a colleague's
  // mail gives no right to that colleague's address or aliases.
  async::Task<base::Result<bool>> MayUseAddress(const mail::Address* address) const;
  // The first team that an alias leads to, of those that the user may send as; empty: none. A list gives no such right,
  // and neither does a colleague's forwarding.
  async::Task<base::Result<std::string>> FindTeamOfAlias(const mail::Address* address) const;
  // Adds the copy for the Sent folder of `team_`, once.
  void AddTeamCopy();
  // Returns the footer of the address in From. If From names several, an outside one, or one that the user may not send
  // as, returns that of the user, or that of the envelope's sender if nobody has logged in.
  async::Task<base::Result<mail::Footer>> FindFooter(const SubmissionHeader* header) const;
  // Sets `checks_authors_` and `hides_client_`.
  async::Task<std::optional<Refusal>> ApplyPolicy(bool counts);
  // Sets `hides_client_` for a trusted client that has not logged in, by the policy of its sender.
  async::Task<std::optional<Refusal>> ApplyPolicyOfSender();
  async::Task<std::optional<Refusal>> TakeFromRateLimit(SubmissionLimit::Rates rates);
  async::Task<std::optional<Refusal>> CheckAuthors(const SubmissionHeader* header);
  Decision DecideAuthor(const mail::Address* author);

  const SubmissionContext context_;
  const KeptMail kept_{};
  Transaction transaction_;
  Recipients recipients_;
  std::string team_;  // That the user sends this mail as; empty: none.
  bool has_team_copy_ = false;
  bool checks_authors_ = false;
  bool hides_client_ = false;
  std::optional<MailIntake> intake_;
};

}  // namespace smtp
