#include "deliver/local/list_courier.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "accounts/final_recipients.h"
#include "accounts/policy.h"
#include "accounts/sending_rule.h"
#include "gateway/mixed_versions/entry_versions.h"
#include "lists/batch.h"
#include "lists/moderation.h"
#include "lists/post_header.h"
#include "mail/address/author.h"
#include "mail/ascii.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/header.h"
#include "mail/header/submitted_field.h"
#include "queue/delivery_log.h"
#include "queue/held_mail.h"
#include "routing/lookup.h"
#include "routing/outside.h"
#include "smtp/submission/mail_policies.h"

namespace deliver {

// One list among the recipients of a claim, which outlives it.
class ListCourier::Attempt {
 public:
  Attempt(const ListCourier* courier, const queue::Claim* claim, std::uint32_t recipient)
      : world_(courier->world_),
        claim_(*claim),
        recipient_(recipient),
        is_first_(claim->envelope.recipients[recipient].role == mail::Role::kListPost),
        bytes_(&courier->bytes_world_, *claim, 1) {}

  // Returns nothing if the address is no list any more, and is to be looked up like any other.
  async::Task<std::optional<queue::RecipientOutcome>> Run() {
    const std::optional<queue::QueuedMail> queued = world_.queue->Show(claim_.id);
    if (!queued) co_return Outcome(queue::Outcome::kRetryLater, "4.3.0", "the mail has been removed");
    is_approved_ = lists::IsApproved(queued->recipients[recipient_]);
    // lists::PostWatch lets all other posts out of the quarantine by itself, which overrules no verdict.
    const bool needs_administrator = queue::HasVirus(*queued) || !claim_.envelope.auth_account.empty();
    is_cleared_ = is_approved_ || (queued->cls == mail::Class::kHeld && needs_administrator);
    auto outcome = co_await Decide(&*queued);
    if (outcome) co_return *std::move(outcome);
    co_return Outcome(queue::Outcome::kRetryLater, "4.3.0", outcome.error().message());
  }

 private:
  queue::RecipientOutcome Outcome(queue::Outcome outcome, std::string_view status, std::string_view words) const {
    return queue::RecipientOutcome::Own(recipient_, outcome, status, words);
  }

  const mail::Recipient& recipient() const { return claim_.envelope.recipients[recipient_]; }

  async::Task<base::Result<std::optional<queue::RecipientOutcome>>> Decide(const queue::QueuedMail* queued) {
    CO_RETURN_IF_ERROR(co_await world_.mail->AwaitSiteRevision());
    note_ =
        is_first_ ? lists::FirstNoteOf(*book_, world_.mail->site_table(), *queued, recipient_) : recipient().list_note;
    std::optional<lists::List> list = lists::FindList(world_.mail->site_table(), recipient().address);
    ASSIGN_OR_CO_RETURN(mail::Address address,
                        mail::Address::Parse(list ? list->address : recipient().address, mail::kStoredAddress));
    ASSIGN_OR_CO_RETURN(routing::Expansion members,
                        co_await routing::LookUp(book_, std::move(address), routing::LookupOf::kMembers));
    if (members.is_misconfigured()) co_return base::Error(base::Errc::kInvalid, members.reason);
    // A directory's group has no row.
    if (!list && !members.restrictions.empty()) {
      const routing::LiveEntry& group = *members.restrictions.front().list;
      list = lists::List{group.key, {.is_for_members_only = group.is_for_members_only}};
    }
    if (!list && is_first_) co_return std::nullopt;
    if (!list)
      co_return Outcome(queue::Outcome::kRejected, "5.1.1", "the list was removed before all members had the post");

    CO_RETURN_IF_ERROR(co_await ReadHeader());
    if (header_.size() == mail::kRewrittenHeaderBytesMax)
      co_return Outcome(queue::Outcome::kRejected, "5.3.4", "the header is too large for a list");
    if (is_first_ && !is_approved_) {
      if (lists::IsRefused(*book_, *list, members, AsPost()))
        co_return Outcome(queue::Outcome::kRejected, "5.7.2", "only members may write to this list");
      if (const auto reason = lists::WhyHeld(*book_, *list, members, AsPost()))
        co_return lists::OutcomeOfWaiting(recipient_, *reason);
    }
    ASSIGN_OR_CO_RETURN(queue::RecipientOutcome outcome, co_await Distribute(&*list, std::move(members)));
    co_return outcome;
  }

  async::Task<base::Result<queue::RecipientOutcome>> Distribute(const lists::List* list, routing::Expansion members) {
    CO_RETURN_IF_ERROR(co_await accounts::CheckAllNodesJudge(book_, world_.mail, &members));
    CO_RETURN_IF_ERROR(co_await ApplyPolicies(&members));
    lists::Batch batch = lists::NextBatch(*book_, *list, members.destinations, note_, world_.unsubscribe_url());
    if (batch.recipients.empty()) {
      const bool has_readers =
          !is_first_ || !lists::NextBatch(*book_, *list, members.destinations, "", "").recipients.empty();
      co_return has_readers ? Outcome(queue::Outcome::kDelivered, "2.0.0", "no other member is to get the post")
                            : Outcome(queue::Outcome::kRejected, "5.2.1", "no member of this list receives the post");
    }
    CO_RETURN_IF_ERROR(co_await Queue(list, std::move(batch)));
    co_return Outcome(queue::Outcome::kDelivered, "2.0.0",
                      is_approved_ ? "approved, and queued for the members" : "queued for the members");
  }

  async::Task<base::Result<>> ReadHeader() {
    ASSIGN_OR_CO_RETURN(header_, co_await bytes_.ReadStart(mail::kRewrittenHeaderBytesMax));
    mail::HeaderReader reader(header_);
    while (reader.Next()) continue;
    header_.resize(reader.position());
    co_return base::Result<>();
  }

  lists::Post AsPost() const {
    const mail::Envelope& came = claim_.envelope;
    const bool is_believed = world_.is_ours(came) || came.origin == mail::Origin::kLmtp || !came.redirectors.empty();
    return {.envelope = &came,
            .cls = claim_.cls,
            .header = header_,
            .is_ours = IsOurs(),
            .is_admitted = is_believed && recipient().sent_to.empty()};
  }

  // The members pass no RCPT, so the policies about mail are applied here.
  async::Task<base::Result<>> ApplyPolicies(routing::Expansion* members) const {
    if (!accounts::MayHaveMailPolicies(world_.mail->site_table())) co_return base::Result<>();
    CO_RETURN_IF_ERROR(co_await smtp::RemoveNonReceivers(world_.mail, members));
    ASSIGN_OR_CO_RETURN(const auto rule, co_await accounts::SendingRule::Find(world_.mail, &claim_.envelope));
    std::erase_if(members->destinations,
                  [&](const routing::Destination& one) { return !rule.Allows(*book_, one.address); });
    co_return base::Result<>();
  }

  async::Task<base::Result<>> Queue(const lists::List* list, lists::Batch batch) {
    // Any other copy for another site leaves as that of an alias does (signing/forwarding.h).
    const bool is_vetted = is_approved_ || list->row.moderation != accounts::MailingList::Moderation::kNobody;
    const bool is_own_mail = batch.is_outside && list->row.has_list_fields && !mail::IsSpamClass(ClassOfBatch()) &&
                             (is_vetted || !lists::IsDoubtful(AsPost()));
    sieve::EditedHeader header{.fields = is_first_ ? lists::HeaderForMembers(header_, *list) : header_,
                               .replaced_bytes = header_.size()};
    if (is_own_mail && !MayKeepAuthor())
      header.fields = mail::WithForwarderAsAuthor(header.fields, list->row.name, list->address);
    queue::Notice notice{.envelope = EnvelopeFor(*list, std::move(batch), is_own_mail)};
    ASSIGN_OR_CO_RETURN(notice.body, co_await bytes_.Copy(notice.envelope.cls, world_.queue->NewNoticeBody(), &header));
    co_return co_await world_.queue->FollowUp(claim_.id, recipient_, 0, std::move(notice));
  }

  // A batch of class held is quarantined for all its members. One of class suspect reaches DeliverByVerdict(), which
  // quarantines the copies whose own verdicts say so. That takes the evidence, and no node before cluster version 7.
  mail::Class ClassOfBatch() const {
    if (is_cleared_) return mail::Class::kNormal;
    if (claim_.cls != mail::Class::kHeld) return claim_.cls;
    const mail::StoredVerdicts stored(claim_.envelope.fields, claim_.envelope.id);
    const bool is_judged = !stored.Evidence().empty() && stored.Common().value_or(mail::Verdict()).cls == claim_.cls &&
                           world_.mail->AllNodesHaveVersion(gateway::kVersionOfTypedQueue);
    return is_judged ? mail::Class::kSuspect : mail::Class::kHeld;
  }

  // A redirect keeps the envelope, but its author has not chosen the list, and the script may have edited the header.
  bool IsOurs() const { return world_.is_ours(claim_.envelope) && claim_.envelope.redirectors.empty(); }

  // Whether we sign for the author's domain. That holds too once the list has become the author.
  bool MayKeepAuthor() const {
    const mail::Envelope& came = claim_.envelope;
    // A trusted client may be a gateway, which hands on what strangers have sent.
    const bool begins_here = !came.auth_account.empty() || came.client_ip.empty() || mail::BeginsHere(header_);
    const std::optional<mail::Author> author = mail::AuthorOf(header_);
    return author && IsOurs() && begins_here && book_->IsOwnDomain(author->address.domain);
  }

  mail::Envelope EnvelopeFor(const lists::List& list, lists::Batch batch, bool is_own_mail) const {
    const mail::Envelope& came = claim_.envelope;
    // Mail of our own is signed. Any other copy keeps its origin and its verdict.
    mail::Envelope envelope{.id = came.id,
                            .smtputf8 = came.smtputf8,
                            .body = came.body,
                            .received = came.received,
                            .origin = mail::Origin::kList,
                            .owner = came.owner};
    if (!is_own_mail) {
      envelope = came;
      // The members are judged when they get their copies. An approval overrules the common verdict for them.
      envelope.fields =
          mail::FieldsForOthers(came.fields, is_cleared_ ? mail::Approval::kApproved : mail::Approval::kNone);
    }
    envelope.cls = ClassOfBatch();
    const std::string bounce_address = accounts::BounceAddressOf(list.address, list.row);
    envelope.sender = came.sender.empty() || bounce_address.empty() ? came.sender : bounce_address;
    envelope.aliases = {list.address};
    envelope.recipients = std::move(batch.recipients);
    envelope.smtputf8 = envelope.smtputf8 || !mail::IsAscii(list.address + envelope.sender) ||
                        !std::ranges::all_of(envelope.recipients,
                                             [](const mail::Recipient& one) { return mail::IsAscii(one.address); });
    envelope.dsn_return = mail::DsnReturn::kHeaders;
    envelope.envelope_id.clear();
    return envelope;
  }

  const World& world_;
  const queue::Claim& claim_;
  const std::uint32_t recipient_;
  const bool is_first_;  // No member has the post yet.
  const std::shared_ptr<const routing::AddressBook> book_ = world_.tables();
  ClaimedBytes bytes_;
  bool is_approved_ = false;  // By a moderator of this list.
  bool is_cleared_ = false;   // A moderator or an administrator has let the post through, whatever its verdict.
  std::string note_;          // See lists/batch.h.
  std::string header_;        // Without the empty line.
};

ListCourier::ListCourier(World world)
    : world_(std::move(world)),
      bytes_world_{.executor = world_.mail->home(),
                   .queue = world_.queue,
                   .shared = &world_.mail->shared_messages(),
                   .clock = world_.clock,
                   .await_spare_time = nullptr} {}

async::Task<void> ListCourier::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  if (std::ranges::none_of(claim.envelope.recipients, lists::IsListItself))
    return world_.mailboxes->Deliver(std::move(claim), outcomes);
  return DeliverToLists(std::move(claim), outcomes);
}

async::Task<void> ListCourier::DeliverToLists(queue::Claim claim,
                                              std::vector<queue::RecipientOutcome>* outcomes) const {
  std::vector<std::uint32_t> others;
  for (const std::uint32_t recipient : claim.recipients) {
    std::optional<queue::RecipientOutcome> outcome;
    if (lists::IsListItself(claim.envelope.recipients[recipient])) {
      Attempt attempt(this, &claim, recipient);
      outcome = co_await attempt.Run();
    }
    if (!outcome) {
      others.push_back(recipient);
      continue;
    }
    outcome->relay = "local";
    LogDelivery(claim, *outcome, world_.clock->WallNow());
    outcomes->push_back(*std::move(outcome));
  }
  claim.recipients = std::move(others);
  if (!claim.recipients.empty()) co_await world_.mailboxes->Deliver(std::move(claim), outcomes);
}

}  // namespace deliver
