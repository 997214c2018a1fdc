// Transaction: one mail between MAIL FROM and the answer to its last byte, as data. Pure but for the clock it is given.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "mail/address/spam_trap.h"
#include "mail/envelope/envelope.h"
#include "mail/envelope/old_form.h"
#include "mail/envelope/personal_verdict.h"
#include "replog/types.h"
#include "smtp/proto/command.h"

namespace smtp {

// A recipient that was accepted: where the mail goes, and whose mailbox that is.
struct Accepted {
  mail::Recipient recipient;                     // Its address is what Delivered-To says.
  std::string account;                           // Canonical, without detail; empty: a mailbox elsewhere.
  std::optional<replog::PartitionId> partition;  // Of the account's mailbox.
  std::string alias{};                           // What the client said, when an alias stood between.
  std::string owner{};                           // Of that alias; see routing::Expansion::owner.
  bool is_release = false;                       // No mailbox: the mail lets a held one through.
  bool is_archive = false;                       // The client has not named it, and hears nothing of it.
  bool is_list_member = false;                   // A mailing list has led to it.
  std::uint32_t part = 0;                        // See recipient_parts.h.

  bool is_local() const { return partition.has_value(); }
  // False: its copy has the common verdict.
  bool has_own_verdict() const {
    return mail::HasOwnVerdict(recipient.role) && !account.empty() && account != mail::kSpamTrapAccount;
  }
};

// An alias of several members whose sender wants to hear of success (RFC 3461 §5.2.7.3): he hears that it was expanded,
// and no more, since the members' own reports would tell who they are.
struct Expanded {
  std::string alias;
  std::string original;  // ORCPT as given.
};

// The members-only lists behind one RCPT, which judge the From field once the text has arrived.
struct ClosedLists {
  std::function<bool(std::string_view author)> admit;
  bool admit_sender = false;  // The envelope sender is a member, so the author most likely is one.
  bool need_proof = false;    // One of them has no moderator, who could decide on an unverified author.
};

class Transaction {
 public:
  Transaction(MailFrom from, std::string id) : from_(std::move(from)), id_(std::move(id)) {
    if (!from_.null_path) sender_ = from_.sender.ToString();
  }

  // A RCPT was answered with 250. Whom it adds follows, which may be nobody: an alias can be named again.
  void CountRcpt() { rcpts_ += 1; }
  // Also one that names a mailbox again: store::MailStore::Deliver sees to one copy of the mail.
  void Add(Accepted accepted) {
    const std::size_t bytes =
        BytesOfRecipient(accepted.recipient, recipients_.empty() ? nullptr : &recipients_.back().recipient);
    if (!accepted.recipient.sent_to.empty())
      sent_to_field_bytes_ += accepted.recipient.sent_to.size() + kSentToFieldBytes;
    Tally& tally = accepted.is_list_member ? list_members_ : others_;
    tally.count += 1;
    tally.bytes += bytes;
    addresses_.insert(accepted.recipient.address);
    recipients_.push_back(std::move(accepted));
  }
  // The addresses that get a copy once the body has begun. Each takes the place of a recipient.
  const std::set<std::string>& archives() const { return archives_; }
  void set_archives(std::set<std::string> archives) { archives_ = std::move(archives); }
  void NoteAddressedArchive(std::string_view archive) {
    for (Accepted& one : recipients_) {
      if (one.recipient.address == archive && one.recipient.role == mail::Role::kAddressee)
        one.recipient.role = mail::Role::kAddressedArchive;
    }
  }
  // Those who need the mail no more.
  template <class Predicate>
  void RemoveRecipients(Predicate has_it) {
    std::erase_if(recipients_, has_it);
  }
  // Once for each alias, however often it is named.
  void AddExpanded(Expanded expanded) {
    const auto is_it = [&](const Expanded& other) { return other.alias == expanded.alias; };
    if (std::ranges::none_of(expanded_, is_it)) expanded_.push_back(std::move(expanded));
  }
  // Each RCPT counts, whether or not it adds somebody: else a client could say it for ever.
  bool Reaches(std::size_t recipients_max) const { return std::max(others_.count, rcpts_) >= recipients_max; }
  // Members at other sites of the lists that queue their posts. They are no recipients, but the sender answers for
  // them.
  std::size_t outside_subscriber_count() const { return outside_subscribers_; }
  void CountOutsideSubscribers(std::size_t count) { outside_subscribers_ += count; }
  // The recipients that have been added. Members of lists have a limit of their own.
  std::size_t list_member_count() const { return list_members_.count; }
  std::size_t other_count() const { return others_.count; }
  // What a recipient takes in the entry of a queued mail, at most (docs/format/envelope.md).
  static constexpr std::size_t BytesInEntry(std::string_view address, std::string_view original) {
    constexpr std::size_t kLengthsAndNotify = 5;
    return address.size() + original.size() + kLengthsAndNotify;
  }
  // Neighbours share the address that the mail was sent to. `before` is null for the first.
  static std::size_t BytesOfRecipient(const mail::Recipient& recipient, const mail::Recipient* before) {
    const bool is_shared = recipient.sent_to == (before == nullptr ? std::string_view() : before->sent_to);
    const std::size_t role_bytes =
        recipient.role == mail::Role::kAddressee ? 0 : mail::kRoleMarkBytesMax + recipient.shard.size();
    return BytesInEntry(recipient.address, recipient.original) + role_bytes +
           (is_shared ? 0 : BytesOfSentTo(recipient.sent_to));
  }
  static constexpr std::size_t BytesOfSentTo(std::string_view address) {
    constexpr std::size_t kCountAndLength = 4;
    return address.size() + kCountAndLength;
  }
  // For recipients that are no members of lists.
  bool HasRoomFor(std::size_t recipient_bytes) const { return others_.bytes + recipient_bytes <= kRecipientBytesMax; }
  // Whether one entry can name all recipients. Only members of lists can make that false.
  bool FitsOneEntry(std::size_t more_bytes = 0) const {
    return (list_members_.count == 0 || recipients_.size() <= kRecipientsPerEntryMax) &&
           HasRoomFor(list_members_.bytes + more_bytes);
  }
  // The entry of a direct delivery has the fields of mail::DeliveryPrefix for each mailbox, the sender's address in
  // them, and those of the verdict.
  bool HasRoomForPrefixes(std::size_t more_bytes = 0) const {
    constexpr std::size_t kFieldNamesAndIds = 64;
    std::size_t own_bytes = 0;
    for (const mail::CopyVerdicts::Group& group : copy_verdicts_.groups)
      own_bytes = std::max(own_bytes, copy_verdicts_.groups.size() > 1 ? group.fields.size() : 0);
    return FitsOneEntry(recipients_.size() *
                            (return_path().size() + verdict_fields_.size() + own_bytes + kFieldNamesAndIds) +
                        sent_to_field_bytes_ + more_bytes);
  }
  void SetPart(std::size_t recipient, std::uint32_t part) { recipients_.at(recipient).part = part; }
  const std::vector<Expanded>& expanded() const { return expanded_; }
  // See mail::Envelope::aliases. A client may name one mailbox in any number of ways: what goes beyond kAliasBytesMax
  // is not kept.
  void AddAlias(std::string address) {
    const std::size_t bytes = address.size() + 2;  // With its length.
    if (std::ranges::find(aliases_, address) != aliases_.end() || alias_bytes_ + bytes > kAliasBytesMax) return;
    alias_bytes_ += bytes;
    aliases_.push_back(std::move(address));
  }
  const std::vector<std::string>& aliases() const { return aliases_; }
  // For those that may come in more than one way: aliases, and mailboxes elsewhere, which nobody keeps from doubles.
  bool HasRecipient(std::string_view address) const { return addresses_.contains(address); }

  const std::vector<ClosedLists>& closed_lists() const { return closed_lists_; }
  void AddClosedLists(ClosedLists lists) { closed_lists_.push_back(std::move(lists)); }

  // What the judge said; normal until then.
  mail::Class cls() const { return cls_; }
  void set_cls(mail::Class cls) { cls_ = cls; }
  // Header fields that tell what it said; see mail::Envelope::fields.
  const std::string& verdict_fields() const { return verdict_fields_; }
  void set_verdict_fields(std::string fields) { verdict_fields_ = std::move(fields); }
  const mail::CopyVerdicts& copy_verdicts() const { return copy_verdicts_; }
  void set_copy_verdicts(mail::CopyVerdicts verdicts) { copy_verdicts_ = std::move(verdicts); }
  // A recipient has blocked the sender of a mail that the filter has not scored.
  bool is_blocked_by_some() const { return is_blocked_by_some_; }
  void NoteBlock() { is_blocked_by_some_ = true; }

  // Its one recipient is a release address.
  bool is_release() const { return !recipients_.empty() && recipients_.front().is_release; }

  // The one mailbox partition that all recipients lie in; nothing when one of them is elsewhere.
  std::optional<replog::PartitionId> CommonPartition() const {
    if (recipients_.empty()) return std::nullopt;
    for (const Accepted& other : recipients_) {
      if (other.partition != recipients_.front().partition) return std::nullopt;
    }
    return recipients_.front().partition;
  }

  // Who hears of it when the mail cannot be delivered: the owner of the alias that all recipients come from, if it has
  // one, else the sender. Nobody hears of mail that nobody is to hear of.
  const std::string& return_path() const {
    if (sender_.empty() || recipients_.empty() || recipients_.front().owner.empty()) return sender_;
    const std::string& owner = recipients_.front().owner;
    const bool is_shared = std::ranges::all_of(recipients_, [&](const Accepted& a) { return a.owner == owner; });
    return is_shared ? owner : sender_;
  }
  // The one address of ours that the mail came to, if some of it goes on to mailboxes elsewhere from there.
  std::string_view forwarded_from() const {
    if (recipients_.empty() || std::ranges::all_of(recipients_, &Accepted::is_local)) return {};
    const std::string& alias = recipients_.front().alias;
    const bool is_shared = std::ranges::all_of(recipients_, [&](const Accepted& a) { return a.alias == alias; });
    return is_shared ? std::string_view(alias) : std::string_view();
  }

  const MailFrom& from() const { return from_; }
  const std::string& sender() const { return sender_; }  // Empty for <>.
  void set_sender(std::string sender) { sender_ = std::move(sender); }
  const std::string& id() const { return id_; }
  const std::vector<Accepted>& recipients() const { return recipients_; }

  // A log entry takes 256 KiB (replog::LogOptions::meta_bytes_max). What is left is for the fields that are there once.
  static constexpr std::size_t kRecipientBytesMax = 176u << 10;
  static constexpr std::size_t kAliasBytesMax = 64u << 10;
  static constexpr std::size_t kRecipientsPerEntryMax = 1000;  // queue::MailQueueOptions::recipients_max.

 private:
  static constexpr std::size_t kSentToFieldBytes = std::string_view("X-Original-To: \r\n").size();

  struct Tally {
    std::size_t count = 0;
    std::size_t bytes = 0;  // By BytesOfRecipient().
  };

  MailFrom from_;
  std::string id_;
  std::string sender_;
  mail::Class cls_ = mail::Class::kNormal;
  std::string verdict_fields_;
  mail::CopyVerdicts copy_verdicts_;
  bool is_blocked_by_some_ = false;
  std::vector<ClosedLists> closed_lists_;
  std::size_t rcpts_ = 0;
  std::vector<Accepted> recipients_;
  Tally list_members_;
  Tally others_;
  std::size_t outside_subscribers_ = 0;
  std::size_t sent_to_field_bytes_ = 0;           // In the prefixes of all recipients.
  std::set<std::string, std::less<>> addresses_;  // Theirs.
  std::vector<Expanded> expanded_;
  std::set<std::string> archives_;
  std::vector<std::string> aliases_;
  std::size_t alias_bytes_ = 0;
};

}  // namespace smtp
