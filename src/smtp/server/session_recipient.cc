// RCPT: where mail for an address goes, and that mail for others is refused (no open relay).
#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/log.h"
#include "gateway/current_table.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"
#include "smtp/proto/reply_parser.h"
#include "smtp/server/session.h"

namespace smtp {
namespace {

constexpr std::size_t kWordsMax = 300;  // Of another server, in a reply of ours.
// Of the ORCPTs of one alias's members, which all have the same.
constexpr std::size_t kOriginalBytesMax = 64u << 10;
// An alias would else be refused in each transaction.
static_assert(routing::Limits().address_bytes_max + kOriginalBytesMax +
                  Transaction::BytesInEntry({}, {}) * routing::Limits().recipients_max <=
              Transaction::kRecipientBytesMax);
constexpr std::string_view kUnknownRecipient = "5.1.1";  // RFC 3463 §3.2. So begins each reply that says that.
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

Gate GateOf(const Services& services) {
  return services.gate ? services.gate() : Gate::kOpen;
}

}  // namespace

Session::Next Session::Handle(RcptTo&& rcpt) {
  if (!transaction_ || body_) {
    Reply(503, "5.5.1 Say MAIL first");
    return Next::kNothing;
  }
  if (transaction_->Reaches(settings_->recipients_max)) {  // Before the look-up, which a large alias makes long.
    RefuseRecipient(rcpt, 452, kTooManyRecipients);
    return Next::kNothing;
  }
  const std::optional<Resolution> resolution = ResolveAtOnce(rcpt);
  if (!resolution) {
    pending_recipient_ = std::move(rcpt);
    return Next::kAskOfAddress;
  }
  if (resolution->refusal) {
    RefuseRecipient(rcpt, resolution->refusal->code, resolution->refusal->text);
  } else {
    AddRecipients(rcpt, resolution->expansion);
  }
  return Next::kNothing;
}

// The usual case, in which the site table is known to be current and all accounts are cached. Otherwise nothing.
std::optional<Session::Resolution> Session::ResolveAtOnce(const RcptTo& rcpt) const {
  const std::optional<std::uint64_t> revision = services_->mail->CurrentSiteRevision();
  const Gate gate = GateOf(*services_);
  if (!revision || IsForRelease(rcpt) || LooksForwarded(rcpt.recipient) || gate == Gate::kDefersAll)
    return std::nullopt;
  routing::Expansion expansion = services_->addresses->Resolve(rcpt.recipient);
  if (expansion.outcome == routing::Outcome::kPending) return std::nullopt;
  std::optional<Refusal> refusal = CheckRecipient(rcpt, expansion);
  if ((refusal || expansion.destinations.empty()) && gate != Gate::kOpen) return std::nullopt;
  const auto is_found = [this](const routing::Destination& destination) {
    if (destination.is_local()) return services_->mail->IsKnownRecipient(destination.account);
    return !MustBeChecked(destination);
  };
  if (!refusal && !std::ranges::all_of(expansion.destinations, is_found)) return std::nullopt;
  if (services_->mail->site_table().StableRevision() != revision) return std::nullopt;
  return Resolution{std::move(expansion), std::move(refusal)};
}

async::Task<void> Session::AskOfAddress() {
  RcptTo rcpt = *std::exchange(pending_recipient_, std::nullopt);
  if (GateOf(*services_) == Gate::kDefersAll && co_await services_->refresh_gate())
    co_return RefuseRecipient(rcpt, 451, kNotReady);
  // A release address is recognised by its domain.
  if (!co_await services_->mail->AwaitSiteRevision()) co_return RefuseRecipient(rcpt, 451, kNotLookedUp);
  if (IsForRelease(rcpt)) {
    co_await TakeRelease(std::move(rcpt));
    co_return;
  }
  auto resolution = co_await gateway::DecideByCurrentTable(services_->mail, [&] { return Resolve(&rcpt); });
  co_await AnswerRcpt(&rcpt, std::move(resolution));
}

async::Task<base::Result<Session::Resolution>> Session::Resolve(const RcptTo* rcpt) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await ExpandForwarded(&rcpt->recipient));
  if (auto refusal = CheckRecipient(*rcpt, expansion)) co_return Resolution{.refusal = std::move(refusal)};
  co_return co_await FindAccounts(rcpt, std::move(expansion));
}

// A notice for forwarded mail goes on to who has sent that.
async::Task<base::Result<routing::Expansion>> Session::ExpandForwarded(const mail::Address* recipient) {
  std::optional<base::Result<mail::Address>> original;
  if (services_->original_sender && LooksForwarded(*recipient))
    original = co_await services_->original_sender(*recipient);
  if (original && !*original) {
    if (original->error().code() == base::Errc::kBusy) co_return base::Error(original->error());
    co_return routing::Expansion{.outcome = routing::Outcome::kUnknown};
  }
  base::Result<routing::Expansion> expansion =
      co_await routing::LookUp(services_->addresses, original ? **original : *recipient);
  if (!expansion) co_return expansion;
  if (original && expansion->outcome == routing::Outcome::kNotOurs) expansion->outcome = routing::Outcome::kResolved;
  expansion->is_alias = expansion->is_alias || original.has_value();
  co_return *std::move(expansion);
}

// The refusals that do not depend on the accounts.
std::optional<Refusal> Session::CheckRecipient(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (IsRelayAttempt(rcpt, expansion)) {
    if (services_->is_lost_domain && services_->is_lost_domain(rcpt.recipient.domain))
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
bool Session::IsRelayAttempt(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (!settings_->lmtp) return expansion.outcome == routing::Outcome::kNotOurs && !is_trusted();
  const std::string& domain = rcpt.recipient.domain;  // Empty only for "postmaster".
  return !domain.empty() && !services_->addresses->IsOwnDomain(domain);
}

// A trusted client may relay, except over LMTP. It is exempt from what protects us from unknown clients.
bool Session::is_trusted() const {
  return settings_->lmtp || !account_.empty() || services_->addresses->IsTrusted(connection_->peer().ip);
}

// Refuses what leads to a members-only list of others, or to an entry that the operator has to fix.
std::optional<Refusal> Session::CheckTable(const RcptTo& rcpt, const routing::Expansion& expansion) const {
  if (!expansion.is_misconfigured()) return CheckPoster(expansion);
  if (MayLog()) {
    base::LogWarning("alias_broken", {{"address", rcpt.recipient.ToString()},
                                      {"reason", expansion.reason},
                                      {"do", "fix the table; `posthorn config check` finds all such entries"}});
  }
  // Ours to mend, and the mail waits for that.
  return Refusal{451, "4.3.5 The address is misconfigured here, try again later"};
}

std::optional<Refusal> Session::CheckPoster(const routing::Expansion& expansion) const {
  if (expansion.restrictions.empty()) return std::nullopt;
  const routing::Poster poster{.account = account_, .sender = transaction_->sender(), .is_trusted = is_trusted()};
  if (services_->addresses->MayPost(expansion, poster)) return std::nullopt;
  return RefusalOfRight("5.7.2 Only members may write to this list");  // RFC 3463 §3.8.
}

void Session::RefuseRecipient(const RcptTo& rcpt, int code, std::string_view text) {
  // An empty node may have lost its accounts, aliases and domains. Relay domains are in its configuration.
  if (code == 550 && GateOf(*services_) != Gate::kOpen && !services_->addresses->IsRelayDomain(rcpt.recipient.domain))
    return RefuseRecipient(rcpt, 451, kNotReady);
  CountRefusal(code);
  // A trusted client that has not logged in answers for what it sends.
  const bool is_filtered = !account_.empty() || !is_trusted();
  if (is_filtered && text.starts_with(kUnknownRecipient)) {
    const ClientFacts client = DescribeClient();
    services_->judge->SeeUnknownRecipient(ArrivalOf(*transaction_, client));
  }
  if (MayLog()) ReportRefusal(rcpt, fmt::format("{} {}", code, text));
  Reply(code, text);
}

void Session::ReportRefusal(const RcptTo& rcpt, const std::string& reply) const {
  base::LogInfo("recipient_refused", {{"client", connection_->peer().ip},
                                      {"helo", helo_},
                                      {"from", transaction_->sender()},
                                      {"to", rcpt.recipient.ToString()},
                                      {"reply", reply}});
  if (!services_->on_refused || reply.contains(kUnknownRecipient)) return;
  // What a list refuses is not the mail of any one member.
  const routing::Expansion expansion = services_->addresses->Resolve(rcpt.recipient);
  if (expansion.has_list || expansion.destinations.size() != 1 || !expansion.destinations.front().is_local()) return;
  services_->on_refused({.account = expansion.destinations.front().account,
                         .sender = transaction_->sender(),
                         .header = {},
                         .reply = reply});
}

// Strangers only: one of ours hears of a refusal in a bounce, which is sent to nobody else, and can send at any time.
bool Session::MustBeChecked(const routing::Destination& destination) const {
  return services_->recipient_check != nullptr && !destination.is_local() && !is_trusted() &&
         services_->addresses->IsRelayDomain(destination.address.domain);
}

// Asks for the pending RCPT's addresses of relay domains. Those that are refused are taken out of an alias. False: the
// reply is said.
async::Task<bool> Session::AskForRecipients(const RcptTo* rcpt, routing::Expansion* expansion) {
  std::vector<routing::Destination> wanted = std::exchange(expansion->destinations, {});
  for (routing::Destination& destination : wanted) {
    RecipientAnswer answer{.verdict = RecipientAnswer::Verdict::kTaken, .words = {}};
    const std::string address = destination.address.ToString();
    if (MustBeChecked(destination)) answer = co_await services_->recipient_check->Ask(address);
    const bool is_refused = answer.verdict == RecipientAnswer::Verdict::kRefused;
    if (is_refused && !expansion->is_alias) {
      RefuseRecipient(*rcpt, 550, "5.1.1 The server of this address refuses it: " + ToOneLine(answer.words, kWordsMax));
      co_return false;
    }
    if (answer.verdict == RecipientAnswer::Verdict::kNotKnown && !settings_->takes_unchecked) {
      RefuseRecipient(*rcpt, 451, "4.4.1 The server of this address cannot be asked now, try again later");
      co_return false;
    }
    if (is_refused) {
      expansion->missing.push_back(address);
    } else {
      expansion->destinations.push_back(std::move(destination));
    }
  }
  co_return true;
}

// The address goes the way of a RCPT, and the reply to that is taken back before the client can see it.
async::Task<std::optional<Refusal>> Session::AddRecipient(mail::Address address) {
  const RcptTo rcpt{.recipient = std::move(address)};
  auto resolution = co_await gateway::DecideByCurrentTable(services_->mail, [&] { return ResolveAdded(&rcpt); });
  const std::size_t replies_bytes = out_.size();
  co_await AnswerRcpt(&rcpt, std::move(resolution));
  const std::string reply = out_.substr(replies_bytes);
  out_.resize(replies_bytes);
  if (reply.starts_with("250")) co_return std::nullopt;
  constexpr std::size_t kCodeBytes = 3;
  co_return Refusal{std::stoi(reply.substr(0, kCodeBytes)),
                    std::string(mail::Trim(std::string_view(reply).substr(kCodeBytes)))};
}

// A milter may add any recipient, also one of another domain or a members-only list.
async::Task<base::Result<Session::Resolution>> Session::ResolveAdded(const RcptTo* rcpt) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await routing::LookUp(services_->addresses, rcpt->recipient));
  expansion.restrictions.clear();
  co_return co_await FindAccounts(rcpt, std::move(expansion));
}

async::Task<base::Result<Session::Resolution>> Session::FindAccounts(const RcptTo* rcpt, routing::Expansion expansion) {
  ASSIGN_OR_CO_RETURN(routing::Expansion existing,
                      co_await routing::ReplaceMissingAccounts(services_->addresses, std::move(expansion),
                                                               std::bind_front(&Session::FindOrCreateAccount, this)));
  std::optional<Refusal> refusal = CheckTable(*rcpt, existing);
  co_return Resolution{std::move(existing), std::move(refusal)};
}

async::Task<base::Result<bool>> Session::FindOrCreateAccount(std::string account) {
  if (services_->mail->IsKnownRecipient(account)) co_return true;
  const auto found = co_await services_->mail->FindRecipient(account);
  if (found) co_return true;
  if (found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
  const std::string domain = account.substr(account.rfind('@') + 1);
  const bool is_created = account == mail::kSpamTrapAccount || settings_->auto_create_domains.contains(domain);
  // An empty account at either address of a renamed one would take its mail.
  if (!is_created || services_->addresses->OtherAddressOf(account)) co_return false;
  const auto made = co_await services_->mail->CreateAccount(account, {.password_hash = "!"});
  // Another session may have made it while we waited.
  if (made || made.error().code() == base::Errc::kExists) co_return true;
  co_return base::Error(made.error());
}

async::Task<void> Session::AnswerRcpt(const RcptTo* rcpt, base::Result<Resolution> resolution) {
  if (!resolution) co_return RefuseRecipient(*rcpt, 451, kNotLookedUp);
  // The operator may have added the first account a moment ago.
  const bool is_refused = resolution->refusal || resolution->expansion.destinations.empty();
  if (is_refused && GateOf(*services_) != Gate::kOpen) co_await services_->refresh_gate();
  if (resolution->refusal) co_return RefuseRecipient(*rcpt, resolution->refusal->code, resolution->refusal->text);
  // Last, since a catch-all may lead to relay domains too.
  if (co_await AskForRecipients(rcpt, &resolution->expansion)) AddRecipients(*rcpt, resolution->expansion);
}

// Better said before the client has sent its bytes. Where only some of an alias's members are full, their mail waits in
// the queue, and the others get theirs. So does all mail of ours: a mail program has no queue, and one that is refused
// a recipient sends to none. LMTP checks each quota after the mail, when its size is known.
bool Session::RefusesFull(const RcptTo& rcpt, const routing::Expansion& expansion) {
  if (is_trusted()) return false;
  // What is declared (RFC 1870) is nearly what will be stored; the smallest mail has a byte.
  const std::uint64_t size_bytes = std::max<std::uint64_t>(transaction_->from().size_bytes, 1);
  const auto is_full = [&](const routing::Destination& destination) {
    return destination.is_local() && !services_->mail->HasRoom(destination.account, size_bytes);
  };
  if (!std::ranges::all_of(expansion.destinations, is_full)) return false;
  const auto is_too_large = [&](const routing::Destination& destination) {
    return services_->mail->IsTooLarge(destination.account, size_bytes);
  };
  const Refusal refusal =
      RefusalOfFullMailbox(settings_->when_full, std::ranges::all_of(expansion.destinations, is_too_large));
  CountStoreRefusal(refusal);
  RefuseRecipient(rcpt, refusal.code, refusal.text);
  return true;
}

// Those that find no place come in another transaction (RFC 5321 §4.5.3.1.10).
bool Session::RefusesTooMany(const RcptTo& rcpt, const routing::Expansion& expansion, std::string_view original,
                             const std::set<std::string>& archives) {
  std::size_t count = archives.size();
  std::size_t bytes = 0;
  for (const std::string& archive : archives) bytes += Transaction::BytesInEntry(archive, {});
  for (const routing::Destination& destination : expansion.destinations) {
    if (!IsNew(expansion, destination, *transaction_)) continue;
    count += 1;
    bytes += Transaction::BytesInEntry(destination.address.ToString(), original);
  }
  const bool has_place =
      transaction_->recipients().size() + count <= settings_->recipients_max && transaction_->HasRoomFor(bytes);
  if (!has_place) RefuseRecipient(rcpt, 452, kTooManyRecipients);
  return !has_place;
}

void Session::AddRecipients(const RcptTo& rcpt, const routing::Expansion& expansion) {
  if (expansion.is_alias && !expansion.missing.empty() && MayLog()) {
    base::LogWarning("alias_target_missing", {{"address", rcpt.recipient.ToString()},
                                              {"missing", fmt::format("{}", fmt::join(expansion.missing, ","))},
                                              {"do", "create the account, or remove the target from the table"}});
  }
  if (expansion.destinations.empty()) return RefuseRecipient(rcpt, 550, "5.1.1 No such user here");
  if (RefusesFull(rcpt, expansion)) return;
  const std::string original = OriginalFor(rcpt, expansion);
  std::set<std::string> archives = ArchivesWith(rcpt, expansion);
  if (RefusesTooMany(rcpt, expansion, original, archives)) return;
  transaction_->set_archives(std::move(archives));
  transaction_->CountRcpt();
  for (const routing::Destination& destination : expansion.destinations) {
    if (!IsNew(expansion, destination, *transaction_)) continue;
    Accepted accepted;
    accepted.recipient = {.address = destination.address.ToString(), .notify = rcpt.notify, .original = original};
    if (destination.is_local()) {
      accepted.account = destination.account;
      accepted.partition = services_->mail->PartitionOf(destination.account);
    }
    if (expansion.is_alias) {
      accepted.alias = rcpt.recipient.ToString();
      accepted.owner = expansion.owner;
      accepted.recipient.notify = NotifyOf(rcpt, expansion);
    }
    transaction_->Add(std::move(accepted));
  }
  if (expansion.is_alias && expansion.destinations.size() > 1 && (rcpt.notify & mail::kNotifySuccess) != 0) {
    transaction_->AddExpanded({.alias = rcpt.recipient.ToString(), .original = rcpt.original});
  }
  AddAliases(rcpt, expansion, &*transaction_);
  AcceptRcpt(rcpt, expansion.destinations);
}

void Session::AcceptRcpt(const RcptTo& rcpt, const std::vector<routing::Destination>& destinations) {
  // A recipient that comes after the body is a milter's, for which the client expects no reply.
  if (replies_ && !body_) {
    std::vector<std::string> addresses;
    for (const routing::Destination& destination : destinations) addresses.push_back(destination.address.ToString());
    replies_->AddRcpt(rcpt.recipient, std::move(addresses));
  }
  Reply(250, "2.1.5 Ok");
}

}  // namespace smtp
