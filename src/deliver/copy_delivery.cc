#include "deliver/copy_delivery.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "filter/reputation/known_identity.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"
#include "queue/answer_words.h"

namespace deliver {
namespace {

constexpr std::uint64_t kBlockedHeaderBytesMax = 64u << 10;

// Returns the site's copies, and the other recipients that lead to the same accounts. The courier stores a mail once
// for an account only if all its recipients have the same verdict, and the site's copy must not have a personal one.
std::set<std::uint32_t> FindCopiesForSite(const QueuedJudging& judging, const queue::Claim& claim) {
  std::set<std::uint32_t> copies;
  std::set<std::string> accounts;
  for (const std::uint32_t index : claim.recipients) {
    const mail::Recipient& recipient = claim.envelope.recipients[index];
    if (!mail::IsCopyForSite(recipient.role)) continue;
    copies.insert(index);
    // A copy in a Sent folder or in a shard does not stand in for the one in the account's INBOX.
    if (recipient.role != mail::Role::kTeamSentCopy && recipient.shard.empty())
      accounts.insert(judging.account_of(recipient.address));
  }
  accounts.erase("");
  if (accounts.empty()) return copies;
  for (const std::uint32_t index : claim.recipients) {
    if (accounts.contains(AccountToJudge(judging, claim.envelope.recipients[index]))) copies.insert(index);
  }
  return copies;
}

// Sorts the recipients of one claim by the verdicts of their copies. Borrows both.
class CopySorter {
 public:
  // The class and the envelope's fields with which some recipients get the mail.
  using Parts = std::map<std::pair<mail::Class, std::string>, std::vector<std::uint32_t>>;

  CopySorter(const QueuedJudging* judging, const queue::Claim* claim)
      : judging_(judging), claim_(*claim), stored_(claim->envelope.fields, claim->envelope.id) {}

  // Errors: those of reading the mail. The recipients that are left then are in unjudged().
  async::Task<base::Result<>> Run() {
    const std::set<std::uint32_t> for_site = FindCopiesForSite(*judging_, claim_);
    for (const std::uint32_t recipient : claim_.recipients) {
      if (for_site.contains(recipient)) {
        AddForSite(recipient);
      } else {
        Sort(recipient);
      }
    }
    if (unjudged_.empty()) co_return base::Result<>();
    const std::string evidence = stored_.Evidence();
    co_return co_await (evidence.empty() ? ApplyBlocklists() : JudgeAccounts(evidence));
  }

  // Gives the recipients that are left the common verdict.
  void PassUnjudged() {
    for (const auto& [recipient, account] : std::exchange(unjudged_, {})) AddCommon(recipient, claim_.cls);
  }

  const Parts& parts() const { return parts_; }
  const std::vector<std::uint32_t>& quarantined() const { return quarantined_; }
  const std::map<std::uint32_t, std::string>& unjudged() const { return unjudged_; }

 private:
  void Sort(std::uint32_t index) {
    const mail::Recipient& recipient = claim_.envelope.recipients[index];
    if (stored_.is_for_all()) return AddShared(index);
    std::string account = AccountToJudge(*judging_, recipient);
    const mail::OwnVerdict* own = account.empty() ? nullptr : stored_.Find(account);
    // A renamed account's verdict is stored under its former address. A new one could send a released copy to Junk.
    if (own == nullptr) own = stored_.Find(recipient.address);
    if (own != nullptr) {
      AddOwn(index, *own, own->verdict.cls);
    } else if (account.empty()) {
      AddAsStranger(index);
    } else {
      unjudged_.emplace(index, std::move(account));
    }
  }

  async::Task<base::Result<>> JudgeAccounts(std::string evidence) {
    std::vector<std::string> accounts;
    for (const auto& [recipient, account] : unjudged_) accounts.push_back(account);
    ASSIGN_OR_CO_RETURN(const mail::CopyVerdicts copies,
                        co_await JudgeFurtherAccounts(judging_, &claim_, std::move(accounts), std::move(evidence)));
    std::vector<mail::OwnVerdict> verdicts;
    for (const mail::CopyVerdicts::Group& group : copies.groups) verdicts.push_back({group.verdict, copies.spam_from});
    for (const auto& [recipient, account] : std::exchange(unjudged_, {})) {
      const mail::CopyVerdicts::Group* const group = copies.Find(account);
      if (group == nullptr) {
        AddAsStranger(recipient);
        continue;
      }
      const mail::OwnVerdict& own = verdicts[static_cast<std::size_t>(group - copies.groups.data())];
      // A released copy goes to the INBOX, although its new verdict may say Junk.
      const bool is_released = own.verdict.cls == mail::Class::kSuspect && IsReleased(recipient);
      AddOwn(recipient, own, is_released ? mail::Class::kHeld : own.verdict.cls);
    }
    fields_of_.clear();
    co_return base::Result<>();
  }

  // For mail that the filter has not scored, such as a colleague's.
  async::Task<base::Result<>> ApplyBlocklists() {
    if (claim_.cls == mail::Class::kSuspect || !judging_->judge->MayBlockUnfiltered()) co_return base::Result<>();
    ASSIGN_OR_CO_RETURN(std::string header, co_await judging_->queue->ReadBody(claim_.id, 0, kBlockedHeaderBytesMax));
    header.resize(mail::HeaderSize(header));
    const auto senders = filter::SenderAddressesOf(header, claim_.envelope.sender);
    std::erase_if(unjudged_, [&](const auto& one) {
      // Behind an alias or a list, the envelope sender may be its owner.
      const bool is_named =
          claim_.envelope.recipients[one.first].sent_to.empty() && claim_.envelope.redirectors.empty();
      const auto own = judging_->judge->JudgeUnfiltered(one.second, std::span(senders).first(is_named ? 2 : 1));
      if (own) parts_[{own->verdict.cls, stored_.FieldsWith(*own)}].push_back(one.first);
      return own.has_value();
    });
    co_return base::Result<>();
  }

  // The class of a redirect is that of its account's copy, and the class of a list's batch only gets it here. Neither
  // decides for a list, or for those behind an alias or a list. An archive is delivered with the mail, as in AddOwn().
  void AddAsStranger(std::uint32_t index) {
    const mail::Recipient& recipient = claim_.envelope.recipients[index];
    const bool is_led_to = recipient.role == mail::Role::kListPost || !recipient.sent_to.empty();
    const bool is_spam = common_ && mail::IsSpamClass(common_->cls) && stored_.approval() == mail::Approval::kNone;
    if (!is_led_to || !is_spam || mail::IsArchive(recipient.role) || !mail::HasPersonalVerdicts(claim_.envelope.fields))
      return AddCommon(index, claim_.cls);
    if (common_->cls == mail::Class::kHeld && mail::HasOwnVerdict(recipient.role) && !IsReleased(index))
      return quarantined_.push_back(index);
    AddCommon(index, common_->cls);
  }

  // No user's block or training moves such a copy to Junk.
  void AddForSite(std::uint32_t recipient) {
    const bool is_lifted = common_ && claim_.cls == mail::Class::kSuspect && !mail::IsSpamClass(common_->cls);
    AddCommon(recipient, is_lifted ? common_->cls : claim_.cls);
  }

  void AddCommon(std::uint32_t recipient, mail::Class cls) {
    if (!common_fields_) common_fields_ = mail::FieldsForOthers(claim_.envelope.fields);
    parts_[{cls, *common_fields_}].push_back(recipient);
  }

  // The class is the queue's, which a release or a replay may have changed.
  void AddShared(std::uint32_t recipient) {
    // A post leaves the quarantine without anybody's approval, so that its list can judge it.
    const bool is_moved =
        claim_.cls == mail::Class::kHeld && !mail::HasOwnVerdict(claim_.envelope.recipients[recipient].role);
    const bool is_released =
        shown_ && shown_->cls == mail::Class::kHeld && claim_.cls != mail::Class::kSuspect && !is_moved;
    parts_[{claim_.cls, claim_.envelope.fields + (is_released ? mail::ApprovalField() : "")}].push_back(recipient);
  }

  void AddOwn(std::uint32_t recipient, const mail::OwnVerdict& own, mail::Class cls) {
    const auto [known, is_new] = fields_of_.try_emplace(&own);
    if (is_new) known->second = stored_.FieldsWith(own);
    std::string fields = known->second;
    const mail::Role role = claim_.envelope.recipients[recipient].role;
    if (IsLiftedByApproval(own.verdict)) cls = mail::Class::kNormal;
    // An archive is delivered if any other copy is, and a list leaves the quarantine to its members.
    if (cls == mail::Class::kHeld && mail::IsArchive(role) && claim_.cls != cls) cls = mail::Class::kSuspect;
    if (cls == mail::Class::kHeld && mail::HasOwnVerdict(role)) {
      if (!IsReleased(recipient)) return quarantined_.push_back(recipient);
      fields += mail::ApprovalField();
    }
    parts_[{cls, std::move(fields)}].push_back(recipient);
  }

  // Whoever has approved a message has overruled the common verdict, but has not seen a reader's blocklist or contacts.
  bool IsLiftedByApproval(const mail::Verdict& own) const {
    const auto is_personal_junk = [](const mail::Reason& reason) {
      return reason.name == filter::kBadSenderReason || reason.name == mail::kImpersonationReason ||
             reason.name == mail::kReplyToLookalikeReason;
    };
    return stored_.approval() == mail::Approval::kApproved && mail::IsSpamClass(own.cls) && common_ &&
           mail::IsSpamClass(common_->cls) && std::ranges::none_of(own.reasons, is_personal_junk);
  }

  bool IsReleased(std::uint32_t recipient) {
    if (claim_.cls == mail::Class::kHeld) return true;
    if (!claim_.was_released) return false;
    if (!queued_) queued_ = judging_->queue->Show(claim_.id);
    return queued_ && queued_->recipients[recipient].last.WasReleasedFrom(queue::Hold::kFilter);
  }

  const QueuedJudging* judging_;
  const queue::Claim& claim_;
  const mail::StoredVerdicts stored_;
  const std::optional<mail::Verdict> common_ = stored_.Common();
  const std::optional<mail::Verdict> shown_ = mail::ReadVerdict(mail::FindVerdict(claim_.envelope.fields));
  std::optional<std::string> common_fields_;
  std::map<const mail::OwnVerdict*, std::string> fields_of_;  // Made once for each verdict.
  std::optional<queue::QueuedMail> queued_;
  Parts parts_;
  std::vector<std::uint32_t> quarantined_;
  std::map<std::uint32_t, std::string> unjudged_;  // The accounts, by recipient.
};

async::Task<void> DeliverInParts(const QueuedJudging* judging, Courier* courier, queue::Claim claim,
                                 std::vector<queue::RecipientOutcome>* outcomes) {
  CopySorter sorter(judging, &claim);
  const base::Result<> sorted = co_await sorter.Run();
  // The courier knows what becomes of a mail whose bytes are lost.
  if (sorted || sorted.error().code() == base::Errc::kNotFound || sorted.error().code() == base::Errc::kCorrupt)
    sorter.PassUnjudged();
  for (const auto& [recipient, account] : sorter.unjudged())
    outcomes->push_back(OutcomeOfFailure(recipient, sorted.error()));
  for (const std::uint32_t recipient : sorter.quarantined()) {
    outcomes->push_back({.recipient = recipient,
                         .outcome = queue::Outcome::kQuarantined,
                         .answer = std::string(queue::words::kQuarantinedByFilter),
                         .status = "5.7.1",
                         .hold = queue::Hold::kFilter});
  }
  for (const auto& [verdict, recipients] : sorter.parts()) {
    queue::Claim part = claim;
    part.cls = verdict.first;
    part.envelope.fields = verdict.second;
    part.recipients = recipients;
    std::ranges::sort(part.recipients);
    co_await courier->Deliver(std::move(part), outcomes);
  }
}

}  // namespace

async::Task<void> DeliverByVerdict(const QueuedJudging* judging, Courier* courier, queue::Claim claim,
                                   std::vector<queue::RecipientOutcome>* outcomes) {
  if (!mail::HasPersonalVerdicts(claim.envelope.fields) && !judging->judge->MayBlockUnfiltered())
    return courier->Deliver(std::move(claim), outcomes);
  return DeliverInParts(judging, courier, std::move(claim), outcomes);
}

}  // namespace deliver
