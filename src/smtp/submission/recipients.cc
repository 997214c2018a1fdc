#include "smtp/submission/recipients.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/aliases.h"
#include "accounts/archive/sent_copies.h"
#include "accounts/archive/shards.h"
#include "accounts/final_recipients.h"
#include "accounts/policy.h"
#include "base/log.h"
#include "deliver/quarantine/release_address.h"
#include "gateway/current_table.h"
#include "gateway/mixed_versions/entry_versions.h"
#include "gateway/sharing.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"
#include "mail/envelope/old_form.h"
#include "routing/existing_accounts.h"
#include "routing/list_limit.h"
#include "routing/lookup.h"
#include "routing/outside.h"
#include "smtp/proto/reply_parser.h"
#include "smtp/submission/closed_lists.h"

namespace smtp {
namespace {

constexpr std::size_t kWordsMax = 300;  // Of another server, in a reply of ours.
// Of the ORCPTs of one alias's members, which all have the same.
constexpr std::size_t kOriginalBytesMax = 64u << 10;
// An alias would else be refused in each transaction.
static_assert(routing::Limits().address_bytes_max + kOriginalBytesMax +
                  Transaction::BytesInEntry({}, {}) * routing::Limits().recipients_max <=
              Transaction::kRecipientBytesMax);
constexpr std::size_t kRoleBytesMax = mail::kRoleMarkBytesMax + accounts::ArchiveShards::kAddressBytesMax;
constexpr std::size_t kSentCopyBytesMax =
    routing::Limits().address_bytes_max + kRoleBytesMax + Transaction::BytesInEntry({}, {});
constexpr std::string_view kNotReady = "4.3.2 This server is not ready yet, try again later";
constexpr std::string_view kTooManyRecipients =
    "4.5.3 Too many recipients; send the mail to the others in another transaction";

// "rfc822;" and the address in xtext (RFC 3461 §4): an ORCPT for who sent none. Nothing where the address is not ASCII,
// which has another notation that not everybody reads (RFC 6533 §3).
std::string OriginalOf(std::string_view address) {
  if (!mail::IsAscii(address)) return {};
  std::string original = "rfc822;";
  for (const char c : address) {
    if (c > ' ' && c < 0x7f && c != '+' && c != '=') {
      original.push_back(c);
    } else {
      original += fmt::format("+{:02X}", static_cast<unsigned char>(c));
    }
  }
  return original;
}

// What the entry of the mail says of all that the RCPT leads to. Without ORCPT their notices lack a field; without room
// for it nobody would get the mail.
std::string OriginalFor(const RcptTo& rcpt, const routing::Expansion& expansion) {
  std::string original = rcpt.original;
  if (original.empty() && expansion.is_alias) original = OriginalOf(rcpt.recipient.ToString());
  if (original.size() * expansion.destinations.size() > kOriginalBytesMax) original.clear();
  return original;
}

// False: it has the mail already. Asked of those that may come in more than one way: through aliases, and mailboxes
// elsewhere, which nobody keeps from doubles.
bool IsNew(const routing::Expansion& expansion, const routing::Destination& destination,
           const Transaction& transaction) {
  const bool may_double = expansion.is_alias || !destination.is_local();
  return !may_double || !transaction.HasRecipient(destination.address.ToString());
}

// RFC 3461 §5.2.7: an alias of one keeps what the sender asked for. Of several, the members do not report success,
// which would tell the sender who they are; he hears that there are several (QueueExpansionNotice). Nor does a
// spam trap report success, which would give it away.
std::uint8_t NotifyOf(const RcptTo& rcpt, const routing::Expansion& expansion) {
  const bool may_report = expansion.destinations.size() == 1 && !expansion.destinations.front().is_spam_trap();
  if (may_report || (rcpt.notify & mail::kNotifySuccess) == 0) return rcpt.notify;
  const auto rest = static_cast<std::uint8_t>(rcpt.notify & ~mail::kNotifySuccess);
  return rest == 0 ? mail::kNotifyNever : rest;
}

// As the senders do that forwarded mail gets (filter/sender/srs.h).
bool LooksForwarded(const mail::Address& recipient) {
  return mail::StartsWithIgnoreCase(recipient.local, "SRS");
}

// What the client, or one before it, calls the recipient, if nobody that the mail goes to is called so. And an alias
// that leads to another server, always: by that the mail is known for a forwarded one, whatever ORCPT it has.
void AddAliases(const RcptTo& rcpt, const routing::Expansion& expansion, Transaction* transaction) {
  const auto add = [&](std::string name) {
    const auto is_called_so = [&name](const routing::Destination& destination) {
      return mail::EqualsIgnoreCase(destination.address.ToString(), name);
    };
    if (std::ranges::none_of(expansion.destinations, is_called_so)) transaction->AddAlias(std::move(name));
  };
  if (expansion.is_alias && !std::ranges::all_of(expansion.destinations, &routing::Destination::is_local)) {
    transaction->AddAlias(rcpt.recipient.ToString());
  } else {
    add(rcpt.recipient.ToString());
  }
  if (!rcpt.original.empty()) add(mail::FromXtext(rcpt.original.substr(rcpt.original.find(';') + 1)));
}

// The choice is stored with the mail, so every attempt of every node delivers the copy to the same shard. Empty: the
// archive is not spread, or the mail goes to its own account anyway.
std::string ShardForCopy(const store::SiteTable& table, const Transaction& transaction, const std::string& archive) {
  const std::vector<Accepted>& recipients = transaction.recipients();
  const auto local =
      std::ranges::find_if(recipients, [](const Accepted& one) { return one.is_local() && !one.is_archive; });
  const auto beside = local == recipients.end() ? std::nullopt : local->partition;
  std::string shard = accounts::ChooseShard(table, archive, beside, transaction.id());
  if (shard.empty()) return shard;
  const std::string account = accounts::CurrentAddress(table, archive);
  const auto is_own = [&account](const Accepted& one) { return !one.is_archive && one.account == account; };
  return std::ranges::any_of(recipients, is_own) ? std::string() : shard;
}

}  // namespace

std::optional<Recipients::Added> Recipients::TryAdd(const RcptTo& rcpt) {
  // Before the lookup, which a large alias makes long.
  if (transaction_->Reaches(settings()->recipients_max)) return Refuse(rcpt, {452, std::string(kTooManyRecipients)});
  std::optional<Resolution> resolution = ResolveAtOnce(rcpt);
  if (!resolution) return std::nullopt;
  if (!resolution->refusal) resolution->refusal = KeepClosedListsApart(*context_, *transaction_, resolution->expansion);
  return resolution->refusal ? Refuse(rcpt, *std::move(resolution->refusal))
                             : Accept(rcpt, std::move(resolution->expansion));
}

// The usual case, in which the site table is known to be current and all accounts are cached. Otherwise nothing.
std::optional<Recipients::Resolution> Recipients::ResolveAtOnce(const RcptTo& rcpt) const {
  const std::optional<std::uint64_t> revision = services()->mail->CurrentSiteRevision();
  const Gate gate = this->gate();
  if (!revision || IsForRelease(rcpt) || LooksForwarded(rcpt.recipient) || gate == Gate::kDefersAll)
    return std::nullopt;
  if (accounts::MayHaveMailPolicies(services()->mail->site_table())) return std::nullopt;
  routing::Expansion expansion = services()->addresses->Resolve(rcpt.recipient);
  if (!expansion.unasked.empty()) return std::nullopt;
  if (expansion.has_list && !services()->mail->AllNodesHaveVersion(gateway::kVersionOfTypedQueue)) return std::nullopt;
  std::optional<Refusal> refusal = CheckRecipient(rcpt, expansion);
  if ((refusal || expansion.destinations.empty()) && gate != Gate::kOpen) return std::nullopt;
  const auto is_found = [this](const routing::Destination& destination) {
    if (destination.is_local()) return services()->mail->IsKnownRecipient(destination.account);
    return !MustBeChecked(destination);
  };
  if (!refusal && !std::ranges::all_of(expansion.destinations, is_found)) return std::nullopt;
  if (services()->mail->site_table().StableRevision() != revision) return std::nullopt;
  return Resolution{std::move(expansion), std::move(refusal)};
}

async::Task<Recipients::Added> Recipients::Add(const RcptTo* rcpt) {
  if (gate() == Gate::kDefersAll && co_await services()->refresh_gate())
    co_return Refuse(*rcpt, {451, std::string(kNotReady)});
  // A release address is recognised by its domain.
  if (!co_await services()->mail->AwaitSiteRevision()) co_return Refuse(*rcpt, {451, std::string(kNotLookedUp)});
  if (IsForRelease(*rcpt)) co_return co_await AddRelease(rcpt);
  auto resolution = co_await gateway::DecideByCurrentTable(services()->mail, [&] { return Resolve(rcpt); });
  if (resolution && !resolution->refusal)
    resolution->refusal = KeepClosedListsApart(*context_, *transaction_, resolution->expansion);
  co_return co_await Conclude(rcpt, std::move(resolution));
}

async::Task<base::Result<Recipients::Resolution>> Recipients::Resolve(const RcptTo* rcpt) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await ExpandForwarded(&rcpt->recipient));
  if (auto refusal = CheckRecipient(*rcpt, expansion)) co_return Resolution{.refusal = std::move(refusal)};
  ASSIGN_OR_CO_RETURN(Resolution resolution, co_await FindAccounts(rcpt, std::move(expansion)));
  if (resolution.refusal || !applies_sender_rules_ || !accounts::MayHaveMailPolicies(services()->mail->site_table()))
    co_return resolution;
  co_return co_await ApplySenderRules(std::move(resolution));
}

async::Task<base::Result<Recipients::Resolution>> Recipients::ApplySenderRules(Resolution resolution) {
  ASSIGN_OR_CO_RETURN(sender_rules_, co_await FindSenderRules(context_, &transaction_->from()));
  if (further_copy_) sender_rules_.copy_to.insert(*further_copy_);
  if (sender_rules_.recipients.AllowsAll()) co_return resolution;
  const auto book = services()->addresses;
  if (!sender_rules_.recipients.Allows(*book, resolution.expansion))
    co_return Resolution{
        .refusal = Refusal{550, "5.7.1 The sender may write only to colleagues, and this address leads outside"}};
  // A bounce would carry the mail to wherever a borrowed sender leads.
  const MailFrom& from = transaction_->from();
  if (from.null_path || context_->account.empty() || book->AccountOf(from.sender) == context_->account)
    co_return resolution;
  ASSIGN_OR_CO_RETURN(const routing::Expansion bounces,
                      co_await accounts::FindFinalRecipients(book, services()->mail, from.sender));
  if (!sender_rules_.recipients.Allows(*book, bounces))
    resolution.refusal = Refusal{550, "5.7.1 You may write only to colleagues, and your sender address leads outside"};
  co_return resolution;
}

// A notice for forwarded mail goes on to who has sent that.
async::Task<base::Result<routing::Expansion>> Recipients::ExpandForwarded(const mail::Address* recipient) {
  std::optional<base::Result<mail::Address>> original;
  if (services()->original_sender && LooksForwarded(*recipient))
    original = co_await services()->original_sender(*recipient);
  if (original && !*original) {
    if (original->error().code() == base::Errc::kBusy) co_return base::Error(original->error());
    co_return routing::Expansion{.outcome = routing::Outcome::kUnknown};
  }
  base::Result<routing::Expansion> expansion =
      co_await routing::LookUp(services()->addresses, original ? **original : *recipient);
  if (!expansion) co_return expansion;
  if (original && expansion->outcome == routing::Outcome::kNotOurs) expansion->outcome = routing::Outcome::kResolved;
  expansion->is_alias = expansion->is_alias || original.has_value();
  co_return *std::move(expansion);
}

// The refusals that do not depend on the accounts.
std::optional<Refusal> Recipients::CheckRecipient(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (IsRelayAttempt(rcpt, expansion)) {
    if (services()->is_lost_domain && services()->is_lost_domain(rcpt.recipient.domain))
      return Refusal{451, "4.3.5 The domain is misconfigured here, try again later"};
    return Refusal{550, "5.7.1 Relay access denied: this server does not accept mail for that domain"};
  }
  // UTF-8 in the local part needs SMTPUTF8 with MAIL (RFC 6531 §3.4).
  if (!mail::IsAscii(rcpt.recipient.local) && !transaction_->from().smtputf8)
    return Refusal{553, "5.6.7 Say MAIL FROM with SMTPUTF8 for this address"};
  if (expansion.outcome == routing::Outcome::kUnknown) return Refusal{550, "5.1.1 No such user here"};
  return CheckTable(rcpt, expansion);
}

// LMTP is for final delivery: it takes no mail for other servers, not even for relay domains.
bool Recipients::IsRelayAttempt(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (!settings()->lmtp) return expansion.outcome == routing::Outcome::kNotOurs && !context_->is_trusted();
  const std::string& domain = rcpt.recipient.domain;  // Empty only for "postmaster".
  return !domain.empty() && !services()->addresses->IsOwnDomain(domain);
}

// Refuses what leads to a members-only list of others, or to an entry that the operator has to fix.
std::optional<Refusal> Recipients::CheckTable(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (!expansion.is_misconfigured()) return CheckPoster(*context_, *transaction_, expansion);
  if (context_->MayLog()) {
    base::LogWarning("alias_broken", {{"address", rcpt.recipient.ToString()},
                                      {"reason", expansion.reason},
                                      {"do", "fix the table; `posthorn config check` finds all such entries"}});
  }
  // Ours to mend, and the mail waits for that.
  return Refusal{451, "4.3.5 The address is misconfigured here, try again later"};
}

Recipients::Added Recipients::Refuse(const RcptTo& rcpt, Refusal refusal) const {
  // An empty node may have lost its accounts, aliases and domains. Relay domains are in its configuration.
  if (refusal.code == 550 && gate() != Gate::kOpen && !services()->addresses->IsRelayDomain(rcpt.recipient.domain))
    return std::unexpected(Refusal{451, std::string(kNotReady)});
  return std::unexpected(std::move(refusal));
}

// Strangers only: one of ours hears of a refusal in a bounce, which is sent to nobody else, and can send at any time.
bool Recipients::MustBeChecked(const routing::Destination& destination) const {
  return services()->recipient_check != nullptr && !destination.is_local() && !context_->is_trusted() &&
         services()->addresses->IsRelayDomain(destination.address.domain);
}

// Asks about the addresses of relay domains. Those that are refused are taken out of an alias.
async::Task<std::optional<Refusal>> Recipients::AskRelayServers(routing::Expansion* expansion) {
  std::vector<routing::Destination> wanted = std::exchange(expansion->destinations, {});
  for (routing::Destination& destination : wanted) {
    RecipientAnswer answer{.verdict = RecipientAnswer::Verdict::kTaken, .words = {}};
    const std::string address = destination.address.ToString();
    if (MustBeChecked(destination)) answer = co_await services()->recipient_check->Ask(address);
    const bool is_refused = answer.verdict == RecipientAnswer::Verdict::kRefused;
    if (is_refused && !expansion->is_alias) {
      co_return Refusal{550, "5.1.1 The server of this address refuses it: " + ToOneLine(answer.words, kWordsMax)};
    }
    if (answer.verdict == RecipientAnswer::Verdict::kNotKnown && !settings()->takes_unchecked) {
      co_return Refusal{451, "4.4.1 The server of this address cannot be asked now, try again later"};
    }
    if (is_refused) {
      expansion->missing.push_back(address);
    } else {
      expansion->destinations.push_back(std::move(destination));
    }
  }
  co_return std::nullopt;
}

async::Task<Recipients::Added> Recipients::AddForMilter(const RcptTo* rcpt) {
  auto resolution = co_await gateway::DecideByCurrentTable(services()->mail, [&] { return ResolveForMilter(rcpt); });
  // The parts of the mail are settled by now, so the members of a list count like other recipients.
  if (resolution) resolution->expansion.has_list = false;
  co_return co_await Conclude(rcpt, std::move(resolution));
}

async::Task<base::Result<Recipients::Resolution>> Recipients::ResolveForMilter(const RcptTo* rcpt) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(services()->addresses, rcpt->recipient));
  expansion.restrictions.clear();
  co_return co_await FindAccounts(rcpt, std::move(expansion));
}

async::Task<base::Result<Recipients::Resolution>> Recipients::FindAccounts(const RcptTo* rcpt,
                                                                           routing::Expansion expansion) {
  ASSIGN_OR_CO_RETURN(routing::Expansion existing, co_await routing::ReplaceMissingAccounts(
                                                       services()->addresses, std::move(expansion),
                                                       std::bind_front(&Recipients::FindOrCreateAccount, this)));
  std::optional<Refusal> refusal = CheckTable(*rcpt, existing);
  if (!refusal) {
    const base::Result<> judged =
        co_await accounts::CheckAllNodesJudge(services()->addresses, services()->mail, &existing);
    if (!judged) refusal = Refusal{451, "4.3.0 Try again later: " + judged.error().message()};
  }
  // Mail to postmaster must be accepted (RFC 5321 §4.5.1).
  if (!refusal && accounts::MayHaveMailPolicies(services()->mail->site_table()) && !rcpt->recipient.IsPostmaster()) {
    ASSIGN_OR_CO_RETURN(refusal, co_await RemoveNonReceivers(services()->mail, &existing));
    if (!refusal && std::ranges::all_of(existing.destinations, &routing::Destination::is_list)) {
      routing::Expansion members{.destinations = existing.subscribers};
      ASSIGN_OR_CO_RETURN(refusal, co_await RemoveNonReceivers(services()->mail, &members));
    }
  }
  co_return Resolution{std::move(existing), std::move(refusal)};
}

async::Task<base::Result<bool>> Recipients::FindOrCreateAccount(std::string account) {
  if (services()->mail->IsKnownRecipient(account)) co_return true;
  const auto found = co_await services()->mail->FindRecipient(account);
  if (found) co_return true;
  if (found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
  const bool is_created =
      account == mail::kSpamTrapAccount || settings()->auto_create_domains.contains(mail::DomainOf(account));
  // An empty account at either address of a renamed one would take its mail.
  if (!is_created || services()->addresses->OtherAddressOf(account)) co_return false;
  const auto made = co_await services()->mail->CreateAccount(account, {.password_hash = "!"});
  // Another session may have made it while we waited.
  if (made || made.error().code() == base::Errc::kExists) co_return true;
  co_return base::Error(made.error());
}

async::Task<Recipients::Added> Recipients::Conclude(const RcptTo* rcpt, base::Result<Resolution> resolution) {
  if (!resolution) co_return Refuse(*rcpt, {451, std::string(kNotLookedUp)});
  // The operator may have added the first account a moment ago.
  const bool is_refused = resolution->refusal || resolution->expansion.destinations.empty();
  if (is_refused && gate() != Gate::kOpen) co_await services()->refresh_gate();
  if (resolution->refusal) co_return Refuse(*rcpt, *resolution->refusal);
  // Last, since a catch-all may lead to relay domains too.
  if (auto refusal = co_await AskRelayServers(&resolution->expansion)) co_return Refuse(*rcpt, *std::move(refusal));
  co_return Accept(*rcpt, std::move(resolution->expansion));
}

// Better said before the client has sent its bytes. Where only some of an alias's members are full, their mail waits in
// the queue, and the others get theirs. So does all mail of ours: a mail program has no queue, and one that is refused
// a recipient sends to none. LMTP checks each quota after the mail, when its size is known.
std::optional<Refusal> Recipients::CheckQuota(const routing::Expansion& expansion) const {
  if (context_->is_trusted()) return std::nullopt;
  // What is declared (RFC 1870) is nearly what will be stored; the smallest mail has a byte.
  const std::uint64_t size_bytes = std::max<std::uint64_t>(transaction_->from().size_bytes, 1);
  const auto is_full = [&](const routing::Destination& destination) {
    if (destination.is_list)
      return services()->is_list_full && services()->is_list_full(destination.address.CanonicalKey());
    return destination.is_local() && !services()->mail->HasRoom(destination.account, size_bytes);
  };
  if (!std::ranges::all_of(expansion.destinations, is_full)) return std::nullopt;
  const auto is_too_large = [&](const routing::Destination& destination) {
    return destination.is_local() && services()->mail->IsTooLarge(destination.account, size_bytes);
  };
  return RefusalOfFullMailbox(settings()->when_full, std::ranges::all_of(expansion.destinations, is_too_large));
}

// Those that find no place come in another transaction (RFC 5321 §4.5.3.1.10).
bool Recipients::HasPlaceFor(const routing::Expansion& expansion, std::string_view original, std::string_view sent_to,
                             const std::set<std::string>& archives) const {
  std::size_t members = 0;
  std::size_t count = archives.size() + sender_rules_.copy_to.size();
  std::size_t bytes = expansion.is_alias && !expansion.has_list ? Transaction::BytesOfSentTo(sent_to) : 0;
  bytes += sender_rules_.copy_to.size() * kSentCopyBytesMax;
  for (const std::string& archive : archives) bytes += Transaction::BytesInEntry(archive, {}) + kRoleBytesMax;
  for (const routing::Destination& destination : expansion.destinations) {
    if (!IsNew(expansion, destination, *transaction_)) continue;
    (expansion.has_list ? members : count) += 1;
    if (!expansion.has_list) bytes += Transaction::BytesInEntry(destination.address.ToString(), original);
  }
  return transaction_->list_member_count() + members <= routing::kListMembersMax &&
         transaction_->other_count() + count <= settings()->recipients_max && transaction_->HasRoomFor(bytes);
}

Recipients::Added Recipients::Accept(const RcptTo& rcpt, routing::Expansion expansion) {
  if (expansion.is_alias && !expansion.missing.empty() && context_->MayLog()) {
    base::LogWarning("alias_target_missing", {{"address", rcpt.recipient.ToString()},
                                              {"missing", fmt::format("{}", fmt::join(expansion.missing, ","))},
                                              {"do", "create the account, or remove the target from the table"}});
  }
  if (expansion.destinations.empty()) return Refuse(rcpt, {550, "5.1.1 No such user here"});
  if (auto refusal = CheckQuota(expansion)) return Refuse(rcpt, *std::move(refusal));
  const std::string original = OriginalFor(rcpt, expansion);
  const std::string sent_to = SentToOf(rcpt);
  std::set<std::string> archives = ArchivesWith(rcpt, expansion);
  if (!HasPlaceFor(expansion, original, sent_to, archives)) return Refuse(rcpt, {452, std::string(kTooManyRecipients)});
  transaction_->set_archives(std::move(archives));
  transaction_->CountRcpt();
  if (auto closed = ClosedListsToAsk(*context_, *transaction_, expansion))
    transaction_->AddClosedLists(*std::move(closed));
  transaction_->CountOutsideSubscribers(routing::CountOutsideSubscribers(*services()->addresses, expansion));
  for (const routing::Destination& destination : expansion.destinations) {
    if (!IsNew(expansion, destination, *transaction_)) continue;
    Accepted accepted;
    accepted.is_list_member = expansion.has_list;
    accepted.recipient = {.address = destination.address.ToString(), .notify = rcpt.notify, .original = original};
    if (!mail::EqualsIgnoreCase(sent_to, accepted.recipient.address)) accepted.recipient.sent_to = sent_to;
    if (destination.is_list) accepted.recipient.role = mail::Role::kListPost;
    if (destination.is_local()) {
      accepted.account = destination.account;
      accepted.partition = services()->mail->PartitionOf(destination.account);
    }
    if (expansion.is_alias) {
      accepted.alias = rcpt.recipient.ToString();
      // Such a list needs the sender as it came, and replaces it in the copies for its members.
      if (!destination.is_list) accepted.owner = expansion.owner;
      accepted.recipient.notify = NotifyOf(rcpt, expansion);
    }
    transaction_->Add(std::move(accepted));
  }
  if (expansion.is_alias && expansion.destinations.size() > 1 && (rcpt.notify & mail::kNotifySuccess) != 0) {
    transaction_->AddExpanded({.alias = rcpt.recipient.ToString(), .original = rcpt.original});
  }
  AddAliases(rcpt, expansion, transaction_);
  return std::move(expansion.destinations);
}

// Any client can write what it likes into ORCPT. Only a server that delivers by LMTP has resolved our own aliases.
std::string Recipients::SentToOf(const RcptTo& rcpt) const {
  if (settings()->lmtp && !rcpt.original.empty()) {
    const std::string named = mail::FromXtext(rcpt.original.substr(rcpt.original.find(';') + 1));
    if (const auto address = mail::Address::Parse(named, mail::kStoredAddress)) return address->ToString();
  }
  return rcpt.recipient.ToString();
}

// ---- Archives (Postfix: always_bcc, sender_bcc_maps, recipient_bcc_maps) ----

// Those of the transaction so far, and those that this address adds.
std::set<std::string> Recipients::ArchivesWith(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  std::set<std::string> archives = transaction_->archives();
  const auto add = [&](std::string_view domain) {
    for (std::string& archive : services()->addresses->ArchivesOf(domain)) archives.insert(std::move(archive));
  };
  add(rcpt.recipient.domain);
  for (const routing::Destination& destination : expansion.destinations) {
    if (destination.address.domain != rcpt.recipient.domain) add(destination.address.domain);
  }
  for (const routing::Destination& subscriber : expansion.subscribers) {
    if (subscriber.address.domain != rcpt.recipient.domain) add(subscriber.address.domain);
  }
  if (!context_->account.empty()) add(mail::DomainOf(context_->account));
  if (!transaction_->from().null_path && context_->is_trusted()) add(transaction_->from().sender.domain);
  return archives;
}

void Recipients::AddArchiveCopies() {
  for (const std::string& archive : transaction_->archives()) {
    if (transaction_->HasRecipient(archive)) {
      transaction_->NoteAddressedArchive(archive);
    } else {
      AddCopy(archive, mail::Role::kArchive);
    }
  }
}

void Recipients::AddCopiesToParts() {
  using Copy = std::pair<std::string, mail::Role>;
  std::set<Copy> for_sender;
  for (const std::string& archive : transaction_->archives()) for_sender.emplace(archive, mail::Role::kArchive);
  for (const std::string& receiver : sent_copy_receivers_) for_sender.emplace(receiver, mail::Role::kPolicyCopy);
  if (for_sender.empty()) return;
  std::map<std::uint32_t, std::set<Copy>> lacking;
  std::map<std::string_view, std::uint32_t> first_part_of_named;
  for (const Accepted& one : transaction_->recipients()) {
    if (one.is_archive) continue;
    std::uint32_t& first = first_part_of_named.try_emplace(mail::SentTo(one.recipient), one.part).first->second;
    first = std::min(first, one.part);
    for (std::string& archive : services()->addresses->ArchivesOf(mail::DomainOf(one.recipient.address))) {
      if (transaction_->archives().contains(archive))
        lacking[one.part].emplace(std::move(archive), mail::Role::kArchive);
    }
  }
  // The sender's copies record each address that the client has named, in any domain.
  for (const auto& [named, part] : first_part_of_named) lacking[part].insert(for_sender.begin(), for_sender.end());
  for (const Accepted& one : transaction_->recipients()) {
    lacking[one.part].erase({one.recipient.address, mail::Role::kArchive});
    lacking[one.part].erase({one.recipient.address, one.recipient.role});
  }
  for (const auto& [part, copies] : lacking) {
    const std::size_t first_copy = transaction_->recipients().size();
    for (const auto& [receiver, role] : copies) AddCopy(receiver, role);
    for (std::size_t i = first_copy; i < transaction_->recipients().size(); ++i) transaction_->SetPart(i, part);
  }
}

// The address is looked up only now, since it may have got a new owner while the mail arrived.
async::Task<base::Result<>> Recipients::AddSentCopies() {
  for (const store::AccountId id : sender_rules_.copy_to) {
    ASSIGN_OR_CO_RETURN(const std::string receiver, co_await accounts::FindReceiverOfSentCopies(services()->mail, id));
    if (receiver.empty()) continue;
    // A receiver who is already a recipient is added again, because only this copy is held after a failure. Delivery
    // merges the two, except with a copy in a shard, which gives way, or in a team's Sent folder, which is held too.
    transaction_->RemoveRecipients([&receiver](const Accepted& other) {
      return other.recipient.address == receiver && !other.recipient.shard.empty();
    });
    const auto is_its_copy = [&receiver](const Accepted& other) {
      return other.recipient.address == receiver && mail::IsCopyOfSentMail(other.recipient.role);
    };
    if (std::ranges::any_of(transaction_->recipients(), is_its_copy)) continue;
    AddCopy(receiver, mail::Role::kPolicyCopy);
    sent_copy_receivers_.insert(receiver);
  }
  co_return base::Result<>();
}

void Recipients::AddCopy(const std::string& receiver, mail::Role role) {
  const auto address = mail::Address::Parse(receiver, mail::kStoredAddress);
  if (!address) return;
  // With the alias and the owner of the others, the mail keeps the return path that it has without a copy.
  const Accepted& first = transaction_->recipients().front();
  Accepted copy{.recipient = {.address = receiver, .notify = mail::kNotifyNever, .role = role},
                .account = services()->addresses->AccountOf(*address),
                .partition = std::nullopt,
                .alias = first.alias,
                .owner = first.owner,
                .is_archive = true};
  if (!copy.account.empty()) {
    std::string& shard = copy.recipient.shard;
    if (role == mail::Role::kArchive) shard = ShardForCopy(services()->mail->site_table(), *transaction_, copy.account);
    copy.partition = services()->mail->PartitionOf(shard.empty() ? copy.account : shard);
  }
  transaction_->Add(std::move(copy));
}

// ---- Release addresses: a mail to one of them lets a quarantined mail through ----

// The address is one, or the mail has such a recipient already. It goes through the queue, so that its release is as
// sure as a delivery.
bool Recipients::IsForRelease(const RcptTo& rcpt) const {
  const mail::Address& address = rcpt.recipient;
  const bool is_release = services()->check_release && deliver::held::ReleaseName::Parse(address.local).has_value() &&
                          services()->addresses->IsLocalDomain(address.domain);
  return is_release || transaction_->is_release();
}

// The sender hears at once when there is nothing to release.
async::Task<Recipients::Added> Recipients::AddRelease(const RcptTo* rcpt) {
  if (!transaction_->recipients().empty())
    co_return Refuse(*rcpt,
                     {452, "4.5.3 A quarantine release needs a mail of its own; send it in another transaction"});
  // Programs answer without a sender, and people do not.
  if (transaction_->from().null_path)
    co_return Refuse(*rcpt, {550, "5.7.1 A quarantine release needs a mail that has a sender"});
  if (const auto found = co_await services()->check_release(rcpt->recipient); !found) {
    if (found.error().code() == base::Errc::kBusy) co_return Refuse(*rcpt, {451, std::string(kNotLookedUp)});
    co_return Refuse(*rcpt, {550, "5.7.1 " + found.error().message()});
  }
  Accepted accepted;
  accepted.recipient = {.address = rcpt->recipient.CanonicalKey(), .notify = rcpt->notify, .original = rcpt->original};
  accepted.is_release = true;
  transaction_->CountRcpt();
  transaction_->Add(std::move(accepted));
  co_return Added();
}

}  // namespace smtp
