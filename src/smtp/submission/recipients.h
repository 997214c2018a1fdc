// Recipients: where the mail for each address of a Submission goes, and which addresses are refused.
#pragma once

#include <expected>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "smtp/submission/mail_policies.h"
#include "smtp/submission/submission_context.h"

namespace smtp {

// RFC 3463 §3.2. The text of each refusal that says so begins with it.
inline constexpr std::string_view kUnknownRecipient = "5.1.1";

// It expands aliases and lists, keeps strangers from relaying and from members-only lists, and remembers the archives
// that get a copy. Each decision follows from one current version of the site table.
//
// Thread: that of the Submission, which owns it. Borrows the context and the transaction.
class Recipients {
 public:
  // What an address leads to. The transaction has each of these afterwards.
  using Added = std::expected<std::vector<routing::Destination>, Refusal>;

  Recipients(const SubmissionContext* context, Transaction* transaction)
      : context_(context), transaction_(transaction) {}

  // `rcpt` outlives the task.
  async::Task<Added> Add(const RcptTo* rcpt);
  // The same without waiting, in the usual case. Nothing: Add() has to decide.
  std::optional<Added> TryAdd(const RcptTo& rcpt);
  // A milter may add any recipient, also one of another domain or a members-only list.
  async::Task<Added> AddForMilter(const RcptTo* rcpt);
  // A copy is a recipient of the same mail, so it is as durable as the mail.
  void AddArchiveCopies();
  // The same for the accounts that get a copy by the sender's policy. Errors: temporary ones.
  bool has_sent_copies() const { return !sender_rules_.copy_to.empty(); }
  async::Task<base::Result<>> AddSentCopies();
  // A copy records only the recipients of its part (recipient_parts.h), so each part gets those that must record one
  // of its recipients. A retry repeats such a copy only if it repeats its part.
  void AddCopiesToParts();
  // For mail that somebody else has written in the sender's name, whose policy names this account. Before Add().
  void AlsoCopyTo(store::AccountId receiver) { further_copy_ = receiver; }
  // For the mail of a Sieve script, to which its caller applies the policy on forwarding instead.
  void IgnoreSenderRules() { applies_sender_rules_ = false; }

 private:
  // What one version of the address tables says of an address.
  struct Resolution {
    routing::Expansion expansion;
    std::optional<Refusal> refusal;
  };

  std::optional<Resolution> ResolveAtOnce(const RcptTo& rcpt) const;
  async::Task<base::Result<Resolution>> Resolve(const RcptTo* rcpt);
  async::Task<base::Result<Resolution>> ResolveForMilter(const RcptTo* rcpt);
  async::Task<base::Result<routing::Expansion>> ExpandForwarded(const mail::Address* recipient);
  async::Task<base::Result<Resolution>> FindAccounts(const RcptTo* rcpt, routing::Expansion expansion);
  async::Task<base::Result<bool>> FindOrCreateAccount(std::string account);
  async::Task<base::Result<Resolution>> ApplySenderRules(Resolution resolution);

  std::optional<Refusal> CheckRecipient(const RcptTo& rcpt, const routing::Expansion& expansion) const;
  bool IsRelayAttempt(const RcptTo& rcpt, const routing::Expansion& expansion) const;
  std::optional<Refusal> CheckTable(const RcptTo& rcpt, const routing::Expansion& expansion) const;
  bool MustBeChecked(const routing::Destination& destination) const;
  async::Task<std::optional<Refusal>> AskRelayServers(routing::Expansion* expansion);
  std::optional<Refusal> CheckQuota(const routing::Expansion& expansion) const;
  bool HasPlaceFor(const routing::Expansion& expansion, std::string_view original, std::string_view sent_to,
                   const std::set<std::string>& archives) const;

  async::Task<Added> Conclude(const RcptTo* rcpt, base::Result<Resolution> resolution);
  Added Accept(const RcptTo& rcpt, routing::Expansion expansion);
  std::string SentToOf(const RcptTo& rcpt) const;
  Added Refuse(const RcptTo& rcpt, Refusal refusal) const;
  std::set<std::string> ArchivesWith(const RcptTo& rcpt, const routing::Expansion& expansion) const;
  void AddCopy(const std::string& receiver, mail::Role role);

  bool IsForRelease(const RcptTo& rcpt) const;
  async::Task<Added> AddRelease(const RcptTo* rcpt);

  const SubmissionSettings* settings() const { return context_->settings; }
  const SubmissionServices* services() const { return context_->services; }
  Gate gate() const { return services()->gate ? services()->gate() : Gate::kOpen; }

  const SubmissionContext* context_;
  Transaction* transaction_;
  bool applies_sender_rules_ = true;
  std::optional<store::AccountId> further_copy_;
  std::set<std::string> sent_copy_receivers_;
  SenderRules sender_rules_;  // As they were at the last RCPT.
};

}  // namespace smtp
