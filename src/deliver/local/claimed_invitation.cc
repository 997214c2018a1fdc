#include "deliver/local/claimed_invitation.h"

#include <utility>

#include "base/checked_clock.h"
#include "base/log.h"
#include "filter/evidence.h"
#include "filter/reputation/known_identity.h"
#include "mail/header/warnings.h"
#include "mail/mime/calendar_part.h"
#include "sieve/reply_rules.h"

namespace deliver {
namespace {

using async::Task;
using base::Errc;
using base::Result;

constexpr std::string_view kIsJunk = "the mail is junk";

// A failed read of the device is kCorrupt, and the next one may succeed.
bool MayPass(const base::Error& error) {
  const Errc code = error.code();
  return code == Errc::kBusy || code == Errc::kTimeout || code == Errc::kIo || code == Errc::kClosed ||
         code == Errc::kNoSpace || code == Errc::kReadOnly || code == Errc::kMayBeFull || code == Errc::kCorrupt;
}

// A copy without a mailbox goes where the verdict puts it.
Task<Result<bool>> GoesOnlyToJunk(gateway::Client* mail, mail::Class cls, std::vector<store::Filing::Copy> copies) {
  if (cls == mail::Class::kSuspect || copies.empty()) co_return cls == mail::Class::kSuspect;
  for (const store::Filing::Copy& copy : copies) {
    if (copy.mailbox == store::MailboxId()) co_return false;
    ASSIGN_OR_CO_RETURN(const store::Mailbox folder, co_await mail->MailboxState(copy.mailbox));
    if (folder.use != store::SpecialUse::kJunk) co_return false;
  }
  co_return true;
}

std::string NoteOfReceipt(const scheduling::Receipt& receipt) {
  using State = vobject::itip::Applied::State;
  if (receipt.state == State::kChanged) return receipt.note;
  return (receipt.state == State::kCurrent ? "unchanged, " : "not applied, ") + receipt.note;
}

}  // namespace

Task<Result<std::unique_ptr<ClaimedInvitation>>> ClaimedInvitation::Read(const scheduling::World* world,
                                                                         const queue::Claim* claim,
                                                                         ClaimedBytes* bytes) {
  ASSIGN_OR_CO_RETURN(const bool may_have_one, co_await bytes->MayHaveCalendarPart());
  if (!may_have_one) co_return nullptr;
  // A flood of spam must not cost the time to parse it.
  if (claim->cls == mail::Class::kSuspect)
    co_return std::make_unique<ClaimedInvitation>(world, base::Error(Errc::kDenied, std::string(kIsJunk)));
  ASSIGN_OR_CO_RETURN(const std::string message, co_await bytes->ReadStart(mail::kCalendarMessageBytesMax));
  Result<scheduling::Reception> reception = scheduling::Reception::Read(world, message);
  if (!reception && reception.error().code() == Errc::kNotFound) co_return nullptr;
  auto invitation = std::make_unique<ClaimedInvitation>(world, std::move(reception));
  // A redirected mail keeps its envelope, but the script may have changed its From field.
  const mail::Envelope& envelope = claim->envelope;
  if (!envelope.redirectors.empty()) co_return invitation;
  const std::string_view header = std::string_view(message).substr(0, mail::HeaderSize(message));
  invitation->provenance_ = {
      .account = envelope.auth_account,
      .is_author_proven = filter::SendersBy(filter::ChecksOf(envelope), header).front().is_proven};
  co_return invitation;
}

bool ClaimedInvitation::Defers(const scheduling::World& world, const queue::Claim& claim, const base::Error& error) {
  return MayPass(error) && base::AgeOf(*world.collections->clock(), claim.queued_at) < kRetriedFor;
}

Task<Result<>> ClaimedInvitation::Apply(const queue::Claim* claim, std::uint32_t recipient, std::string account,
                                        std::vector<store::Filing::Copy> copies) {
  if (const mail::Role role = claim->envelope.recipients[recipient].role; !mail::RulesOf(role).applies_invitations) {
    notes_[recipient] =
        mail::IsArchive(role) ? "not applied, a copy for an archive" : "not applied, a copy of sent mail";
    co_return Result<>();
  }
  // An account may be reached by several addresses, and a script may file the mail several times.
  if (!notes_of_accounts_.contains(account)) {
    const Result<scheduling::Receipt> receipt = co_await Receive(claim, account, std::move(copies));
    if (!receipt && Defers(*world_, *claim, receipt.error()))
      co_return base::Error(receipt.error()).In(reception_ ? "apply the invitation" : "read the mail");
    if (!receipt && MayPass(receipt.error())) {
      base::LogWarning("invitation_not_applied", {{"id", claim->envelope.id},
                                                  {"account", account},
                                                  {"reason", receipt.error().message()},
                                                  {"do", "the recipient can apply it in the webmail"}});
    }
    // The recipient reads the note in a trace, and an internal error may name the server's files.
    const auto why_not = [](const base::Error& error) {
      return MayPass(error) ? "an error of the server" : error.message();
    };
    notes_of_accounts_[account] =
        NoteOfReceipt(receipt ? *receipt : scheduling::Receipt{.note = why_not(receipt.error())});
  }
  notes_[recipient] = notes_of_accounts_[account];
  co_return Result<>();
}

Task<Result<scheduling::Receipt>> ClaimedInvitation::Receive(const queue::Claim* claim, std::string account,
                                                             std::vector<store::Filing::Copy> copies) {
  CO_RETURN_IF_ERROR(reception_);
  ASSIGN_OR_CO_RETURN(const bool is_junk, co_await GoesOnlyToJunk(world_->mail(), claim->cls, std::move(copies)));
  if (is_junk) co_return scheduling::Receipt{.note = std::string(kIsJunk)};
  scheduling::Provenance provenance = provenance_;
  provenance.is_author_known = claim->cls == mail::Class::kKnown && mail::FindWarnings(claim->envelope.fields).empty();
  co_return co_await reception_->Deliver(std::move(provenance), std::move(account));
}

void ClaimedInvitation::Explain(queue::RecipientOutcome* outcome) const {
  if (outcome->outcome != queue::Outcome::kDelivered) return;
  const auto note = notes_.find(outcome->recipient);
  outcome->actions.push_back(
      {.kind = queue::ActionKind::kCalendar,
       .detail = note != notes_.end() ? note->second : "not applied, the account keeps no copy of the mail"});
}

}  // namespace deliver
