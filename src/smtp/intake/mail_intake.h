// MailIntake: decides what becomes of a received mail and stores it, whichever protocol it came by.
// docs/design/mail-flow.md, "Mail intake"
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/judge.h"
#include "mail/digest.h"
#include "mail/footer/footer_template.h"
#include "replog/body.h"
#include "smtp/intake/intake_context.h"
#include "smtp/intake/mail_commit.h"
#include "smtp/intake/mail_source.h"
#include "smtp/intake/pending_body.h"
#include "smtp/intake/recipient_replies.h"
#include "smtp/intake/refusal.h"
#include "smtp/intake/route.h"

namespace smtp {

// The trace of a forwarded mail names the forwarding address in this field, so that a loop can be detected.
inline constexpr std::string_view kDeliveredTo = "Delivered-To";

// A mail after its last byte.
struct ReceivedMail {
  replog::BodyWriter writer;             // From MailIntake::NewBody(): our trace fields, then the mail.
  std::size_t trace_bytes = 0;           // The size of those fields.
  std::uint32_t received_fields = 0;     // How many Received fields the client's header has.
  mail::Digest* digest = nullptr;        // Borrowed and never null. It has been fed the bytes that the client sent.
  bool mends_body = false;               // The mail is an unsigned submission with an unfit line.
  RecipientReplies* replies = nullptr;   // Borrowed. Null: the protocol has one reply for all recipients.
  const mail::Footer* footer = nullptr;  // Borrowed. Null: the author has none.
};

// The outcome holds for each recipient, except for those that ReceivedMail::replies has taken out. What else can fail
// for one recipient of several is left to the queue. A mail is stored for all or for none, unless it has several parts
// (recipient_parts.h). If it is then refused halfway, deduplication spares the first parts when it comes again.
struct IntakeOutcome {
  Disposition disposition = Disposition::kRefused;
  Refusal refusal{};   // Of a refused mail.
  std::string head{};  // Its first bytes, if the filter or the quota is the reason.
  // Of any other mail, one for each part. The protocol calls Arrived() when its client has the reply; if it drops an
  // answer without that, the same mail is a duplicate the next time. Empty if ReceivedMail::replies has the only one.
  std::vector<std::unique_ptr<Answer>> answers{};

  bool is_accepted() const { return disposition != Disposition::kRefused; }
};

// One object handles one mail. The protocol constructs it when the envelope is complete, writes the mail to NewBody(),
// shows the same bytes to inspection(), and then calls Accept().
//
// Thread: one shard. Borrows the source and what the context points to. It may be dropped before Accept().
// Durability: a mail that is not refused is on stable storage when Accept() returns (promise 1).
// Errors: every failure of ours is a 4xx refusal (promise 2).
class MailIntake {
 public:
  // Shows the envelope to the filter, which gives the mail its first class.
  MailIntake(IntakeContext context, MailSource* source);
  MailIntake(const MailIntake&) = delete;
  MailIntake& operator=(const MailIntake&) = delete;

  // Lets a protocol refuse the mail before its bytes are sent, if the volume has no space for its class.
  std::optional<Refusal> CheckSpace() const;
  replog::BodyWriter NewBody() const;
  // Null: the filter does not look at this mail.
  filter::Inspection* inspection() const { return inspection_.get(); }

  // Once.
  async::Task<IntakeOutcome> Accept(ReceivedMail received);
  // Accept() has come so far that it may store the mail. The client should not be disconnected before its reply.
  bool may_store() const { return !answers_.empty(); }

 private:
  // A step returns the refusal of the mail, or nothing if the mail goes on.
  using Step = async::Task<std::optional<Refusal>>;

  std::optional<Refusal> CheckLoop(std::uint32_t received_fields) const;
  Step Deduplicate(mail::Digest* digest, RecipientReplies* replies);
  Step MendBody();
  Step AddFooter(const mail::Footer* footer);
  Step Filter();
  std::optional<Refusal> CheckQuota() const;
  Step Admit();
  Step Store();

  Step RemoveRepeated(Answer* answer);
  async::Task<base::Result<Disposition>> CommitParts();
  void BeginInspection();
  mffs::Stream MailboxStream() const;
  std::optional<Refusal> CheckSpaceFor(std::uint64_t size_bytes) const;
  Step FinishBody();
  std::optional<Refusal> FollowSpamMark();
  void LookForBlocks();
  std::optional<Refusal> CheckAuthor() const;
  Step ApplyChanges(filter::Judgement* judgement);
  Step Rewrite(std::vector<mail::Splice> splices);
  replog::BodyWriter NewRewrittenBody() const;
  Step WriteHeldBody();
  std::optional<async::Task<void>> JoinBatch() const;
  MailToStore LoadOf(std::uint64_t unwritten_bytes) const;
  bool TryAdmission(const MailToStore& load);
  Step AwaitAdmission(MailToStore load);
  void LogAccepted(std::uint64_t size_bytes) const;

  const IntakeContext context_;
  Transaction& transaction_;
  const IntakeServices& services_;
  MailSource* const source_;
  bool is_in_mailbox_stream_ = false;
  base::SteadyTime received_at_;
  std::optional<PendingBody> body_;
  std::unique_ptr<filter::Inspection> inspection_;  // Reads the body, so it is destroyed first.
  MailMark::Digest digest_{};
  std::string footer_field_;
  std::vector<std::unique_ptr<Answer>> answers_;  // By part.
  Route route_;
  std::optional<Admission::Storing> admitted_;
  Disposition disposition_ = Disposition::kRefused;
};

// What the filter is told about a mail. It points into both arguments.
filter::Arrival ArrivalOf(const Transaction& transaction, const ClientFacts& client);

}  // namespace smtp
