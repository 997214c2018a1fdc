// Outbox: the mail that a user has submitted over JMAP or caused in a calendar, until its record expires.
// docs/design/jmap.md, "Sending"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"
#include "gateway/due_work.h"

namespace accounts {

// An address of MAIL or RCPT, as the client gave it.
struct EnvelopeAddress {
  using Parameter = std::pair<std::string, std::optional<std::string>>;

  std::string email{};
  std::vector<Parameter> parameters{};

  friend bool operator==(const EnvelopeAddress&, const EnvelopeAddress&) = default;
  friend auto Fields(base::Of<EnvelopeAddress> auto& v) { return std::tie(v.email, v.parameters); }
};

struct SubmittedRecipient {
  // On disk: never renumber.
  enum class Status : std::uint8_t { kQueued = 0, kDelivered = 1, kFailed = 2, kUnknown = 3 };
  friend constexpr Status LastOf(Status /*any*/) { return Status::kUnknown; }

  EnvelopeAddress address{};
  Status status = Status::kQueued;
  std::string reply{};
  // The queued recipient whose fate the status follows. It is never shown. Empty: there is no single one.
  std::string target{};
  bool is_local = false;

  friend bool operator==(const SubmittedRecipient&, const SubmittedRecipient&) = default;
  friend auto Fields(base::Of<SubmittedRecipient> auto& v) {
    return std::tie(v.address, v.status, v.reply, v.target, v.is_local);
  }
};

// On disk: never renumber.
enum class HoldReason : std::uint8_t {
  kNone = 0,
  kLocked = 1,
  kRemoved = 2,
  kSender = 3,  // The user may no longer send with that address.
  kRestored = 4,
  kRefused = 5,
  kAdministrator = 6,
};
constexpr HoldReason LastOf(HoldReason /*any*/) {
  return HoldReason::kAdministrator;
}

// An account record of the user who sends. Its key is the mail's id in 16 hexadecimal digits, which is also the id of
// the blob with its bytes. docs/format/account-values.md
struct SubmittedMail {
  static constexpr std::string_view kName = "jmap/submissions/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // On disk: never renumber. Only kHandingOver can lead to kQueued, and the last two are final.
  enum class State : std::uint8_t { kPending = 0, kHeld = 1, kHandingOver = 2, kQueued = 3, kCanceled = 4 };
  friend constexpr State LastOf(State /*any*/) { return State::kCanceled; }

  // On disk: never renumber. Only the first is shown to JMAP clients. The last is sent although the account is locked.
  enum class Origin : std::uint8_t { kClient = 0, kCalendar = 1, kLeaversCalendar = 2 };
  friend constexpr Origin LastOf(Origin /*any*/) { return Origin::kLeaversCalendar; }

  // ---- What the user has asked for ----
  store::AccountId shared_account{};  // That has the Email. 0: the user's own.
  std::string identity_id{};
  std::string email_id{};
  std::string thread_id{};
  std::string author{};  // The address in the From field that the identity allows.
  std::string subject{};
  EnvelopeAddress sender{};
  std::vector<SubmittedRecipient> recipients{};
  std::uint64_t size_bytes = 0;
  bool is_8bit = false;
  bool is_filed_by_client = false;  // It goes to the Sent folder of `shared_account` without the server's copy.
  std::string client_ip{};
  base::WallTime created{};
  base::WallTime send_at{};

  // ---- How far it has come ----
  State state = State::kPending;
  base::WallTime changed{};  // When it was created, released, queued or canceled.
  std::uint64_t era = 0;     // gateway::EmailLog::Era() at its creation or release.
  bool is_counted = false;   // By the rate limit.
  // Of kHeld. Of kHandingOver: it is held unless the queue turns out to have it.
  HoldReason hold = HoldReason::kNone;
  std::string refusal{};    // The reply by which the last attempt was refused or deferred.
  std::uint32_t holds = 0;  // How often it was held.
  std::uint64_t ticket = 0;
  std::uint32_t entry_count = 0;         // How many queue entries have the whole mail.
  std::vector<replog::Index> entries{};  // Those that exist, in queue::kTicketPartition.
  std::uint32_t misses = 0;              // Searches in which neither queue nor history knew how it ended.
  bool has_blob = true;
  bool is_destroyed = false;  // By its client. The record stays until the blob is gone.

  Origin origin = Origin::kClient;
  store::AccountId copy_to{};  // By the policy of the delegate who has caused an invitation. 0: nobody.

  bool is_from_client() const { return origin == Origin::kClient; }
  bool is_waiting() const { return state == State::kPending || state == State::kHeld; }
  bool is_final() const { return state == State::kQueued || state == State::kCanceled; }
  bool may_be_held() const { return !is_final() && hold == HoldReason::kNone; }
  // Nothing is left to do but to forget it.
  bool IsFinished() const;
  // A sentence without its full stop.
  std::string DescribeHold() const;

  friend bool operator==(const SubmittedMail&, const SubmittedMail&) = default;
  friend auto Fields(base::Of<SubmittedMail> auto& v) {
    return std::tie(v.shared_account, v.identity_id, v.email_id, v.thread_id, v.author, v.subject, v.sender,
                    v.recipients, v.size_bytes, v.is_8bit, v.is_filed_by_client, v.client_ip, v.created, v.send_at,
                    v.state, v.changed, v.era, v.is_counted, v.hold, v.refusal, v.holds, v.ticket, v.entry_count,
                    v.entries, v.misses, v.has_blob, v.is_destroyed, v.origin, v.copy_to);
  }
};

// A row of the site table, by KeyOf() an account that has held mail. It spares the operator a search of all accounts.
struct HeldMailRow {
  static constexpr std::string_view kName = "held-mail/";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend bool operator==(const HeldMailRow&, const HeldMailRow&) = default;
  friend auto Fields(base::Of<HeldMailRow> auto& /*v*/) { return std::tie(); }
};

struct OutboxEntry {
  std::string id;
  SubmittedMail mail{};
  std::uint64_t revision = store::kNoRevision;
  std::string unknown_fields{};

  static std::string NewId();
  std::uint64_t number() const;
};

// Every change is a compare-and-swap of one record, in one batch with the time of its next step. jmap::Sender takes
// those steps.
//
// A value. Thread: any. Borrows client and clock, and outlives its calls. Errors: those of the client.
class Outbox {
 public:
  // The kinds of gateway::DueWork. Their key is the mail's id.
  static constexpr std::string_view kSendWork = "send";
  static constexpr std::string_view kForgetWork = "forget-submission";

  // Only the mail of clients is refused by these. Invitations are limited by store::kBlobsMax.
  static constexpr std::size_t kUnsentMax = 100;
  static constexpr std::size_t kRecordsMax = 200;
  static constexpr std::size_t kRecordsBytesMax = 1u << 20;
  // Of a new record. Targets and replies may double it.
  static constexpr std::size_t kEnvelopeBytesMax = 40u << 10;
  static constexpr std::chrono::days kFinishedKept{7};

  // Takes the place of gateway::Client::ChangeValues.
  using Writer = std::function<async::Task<base::Result<std::uint64_t>>(std::vector<store::ValueChange>)>;

  Outbox(gateway::Client* client, const base::Clock* clock, store::AccountId account, Writer writer = nullptr)
      : client_(client), clock_(clock), account_(account), writer_(std::move(writer)) {}

  store::AccountId account() const { return account_; }

  // The oldest first.
  async::Task<base::Result<std::vector<OutboxEntry>>> List() const;
  async::Task<base::Result<std::optional<OutboxEntry>>> Find(std::string id) const;

  // ---- For users and operators. Errors: also kNotFound. ----
  // Errors: kLimit (too much mail waits).
  async::Task<base::Result<>> CheckRoom() const;
  // Stores the bytes and the mail, and forgets the oldest final records that are too many. Returns its id.
  async::Task<base::Result<std::string>> Add(SubmittedMail mail, replog::Body bytes) const;
  // Stores the bytes, and returns the changes that add the mail, for a batch of the caller's. If that is not committed
  // within an hour, the bytes are removed. Errors: kLimit (too much mail waits).
  async::Task<base::Result<std::vector<store::ValueChange>>> Stage(OutboxEntry* entry, replog::Body bytes) const;
  // Has the bytes removed now, if the changes of Stage() were not committed.
  async::Task<base::Result<>> Unstage(std::vector<std::string> ids) const;
  // When it succeeds, nothing more of the mail is queued. Errors: kExists (that is too late). `may_be_partly_queued`
  // lets it stop a mail to a large list that some members have got.
  async::Task<base::Result<>> Cancel(std::string id, bool may_be_partly_queued) const;
  // A held mail goes at its time, or now if that has passed. Errors: kInvalid (it is not held).
  async::Task<base::Result<>> Release(std::string id) const;
  // Errors: kDenied (it is not final).
  async::Task<base::Result<>> Destroy(std::string id) const;
  // Of all that is not queued yet. Returns how many it has held, or found held by the lock that it follows.
  async::Task<base::Result<std::uint64_t>> HoldAll(HoldReason reason) const;

  // ---- For jmap::Sender ----
  // The next step is due after `wait`. Without one, the time stays as it is. Errors: kExists (the record has changed).
  async::Task<base::Result<>> Put(OutboxEntry* entry, std::optional<base::WallTime::duration> wait) const;
  async::Task<base::Result<>> Hold(OutboxEntry* entry, HoldReason reason) const;
  async::Task<base::Result<>> Forget(std::string id) const;
  // Adds or removes the account's HeldMailRow.
  async::Task<base::Result<>> UpdateHeldRow() const;

 private:
  // `change` runs again after a conflict.
  async::Task<base::Result<>> Edit(std::string id,
                                   std::function<async::Task<base::Result<>>(OutboxEntry*)> change) const;
  async::Task<base::Result<>> CancelEntry(bool may_be_partly_queued, OutboxEntry* entry) const;
  async::Task<base::Result<>> ReleaseEntry(OutboxEntry* entry) const;
  async::Task<base::Result<>> DestroyEntry(OutboxEntry* entry) const;
  async::Task<base::Result<>> HoldEntry(HoldReason reason, OutboxEntry* entry) const;
  async::Task<base::Result<>> Write(OutboxEntry* entry, std::vector<store::ValueChange> more) const;
  async::Task<base::Result<std::uint64_t>> Commit(std::vector<store::ValueChange> changes) const;

  gateway::Client* client_;
  const base::Clock* clock_;
  store::AccountId account_;
  Writer writer_;  // May be null.
};

// Removes the open answers of a queue ticket and of these entries. It can be repeated.
async::Task<base::Result<>> CloseTicket(gateway::Client* client, std::uint64_t ticket,
                                        std::vector<replog::Index> entries);

// The accounts that have a HeldMailRow, by the leader of the site table.
async::Task<base::Result<std::vector<store::AccountId>>> ListAccountsWithHeldMail(gateway::Client* client);
// kNone, kLocked or kRemoved.
async::Task<base::Result<HoldReason>> FindHoldOfAccount(gateway::Client* client, store::Account account);

// Registers the handlers of account_state.h.
void AddOutboxHandlers(const Site* site);

}  // namespace accounts
