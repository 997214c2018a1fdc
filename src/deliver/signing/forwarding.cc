#include "deliver/signing/forwarding.h"

#include <algorithm>
#include <array>
#include <set>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/base64.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/random.h"
#include "base/text.h"
#include "filter/evidence.h"
#include "filter/sender/dns_name.h"
#include "filter/sender/srs.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"

namespace deliver {

using base::Errc;
using base::Error;
using base::Result;
using filter::sender::SrsSettings;

namespace {

constexpr std::size_t kSecretBytes = 32;
constexpr std::string_view kVersionLine = "Posthorn forwarding secrets, version 1\n";
constexpr std::string_view kAnyVersion = "Posthorn forwarding secrets, version ";

// In A-labels; empty: it has none.
std::string CanonicalDomainOf(std::string_view address) {
  if (!address.contains('@')) return {};
  return mail::CanonicalDomain(mail::DomainOf(address), mail::kStoredAddress).value_or("");
}

// Empty: it has no other name.
std::string OriginalOf(const mail::Recipient& recipient) {
  return mail::FromXtext(recipient.original.substr(recipient.original.find(';') + 1));
}

// What the client, or one before it, has called the recipient: the address that led to it is among these.
std::vector<std::string> NamesOf(const mail::Envelope& envelope, const mail::Recipient& recipient) {
  std::vector<std::string> names = {OriginalOf(recipient)};
  names.insert(names.end(), envelope.aliases.begin(), envelope.aliases.end());
  return names;
}

// False only if the tables tell that the alias leads to none of the claim's recipients, and to which others of the
// mail.
bool MayLeadTo(const routing::AddressBook& book, const std::string& alias, const queue::Claim& claim) {
  const auto address = mail::Address::Parse(alias, mail::kStoredAddress);
  if (!address) return true;
  const routing::Expansion expansion = book.Resolve(*address);
  if (expansion.outcome == routing::Outcome::kNotOurs) return false;
  std::set<std::string> targets;
  for (const routing::Destination& destination : expansion.destinations) targets.insert(destination.address.ToString());
  const auto is_target = [&targets](const mail::Recipient& recipient) { return targets.contains(recipient.address); };
  const std::vector<mail::Recipient>& all = claim.envelope.recipients;
  return std::ranges::any_of(claim.recipients, [&](std::uint32_t index) { return is_target(all[index]); }) ||
         std::ranges::none_of(all, is_target);
}

}  // namespace

// ---- On the way out ----

async::Task<std::vector<Departure>> Forwarding::DeparturesOf(const queue::Claim* claim) {
  const mail::Envelope& envelope = claim->envelope;
  std::vector<Departure> departures;
  const bool may_be_rewritten = settings_.rewrites_sender && MustBeRewritten(envelope);
  const auto checks = settings_.rewrites_sender ? filter::ChecksOf(envelope) : filter::sender::SenderChecks();
  const std::string forged = checks.dmarc == filter::sender::Dmarc::State::kFail ? checks.dmarc_domain : "";
  // Spam does not get our name.
  const bool needs_author = claim->cls != mail::Class::kSuspect && filter::sender::FailsDmarcIfForwarded(checks);
  for (const std::uint32_t recipient : claim->recipients) {
    std::string sender = envelope.sender;
    const bool may_change = may_be_rewritten || !forged.empty() || needs_author;
    std::string forwarder = may_change ? ForwarderOf(envelope, envelope.recipients[recipient]) : "";
    std::string author =
        needs_author && !forwarder.empty() ? ForwardingAddressOf(envelope, envelope.recipients[recipient]) : "";
    // Without a DKIM key only SPF can vouch for the new author, so the sender has the same domain.
    if (!author.empty()) forwarder = CanonicalDomainOf(author);
    if (!forwarder.empty() && IsOurName(forged, forwarder)) {
      // With any sender of ours SPF would vouch for the forgery at the next server.
      if (IsOurName(CanonicalDomainOf(sender), forwarder)) sender.clear();
    } else if (!forwarder.empty() && may_be_rewritten) {
      if (secrets_.empty()) co_await EnsureSecret();
      sender = SenderFor(*claim, forwarder);
    }
    auto departure = std::ranges::find_if(
        departures, [&](const Departure& other) { return other.sender == sender && other.author == author; });
    if (departure == departures.end()) {
      departure =
          departures.insert(departure, {.sender = std::move(sender), .recipients = {}, .author = std::move(author)});
    }
    departure->recipients.push_back(recipient);
  }
  for (const Departure& departure : departures) {
    if (departure.sender == envelope.sender) continue;
    world_.metrics.rewritten->Add();
    base::LogInfo("sender_rewritten", {{"id", envelope.id}, {"from", envelope.sender}, {"as", departure.sender}});
  }
  co_return departures;
}

// A sender of ours may send from here, and nobody is to hear of mail that has none.
bool Forwarding::MustBeRewritten(const mail::Envelope& envelope) const {
  const bool is_from_outside = envelope.auth_account.empty() && !envelope.client_ip.empty();
  return is_from_outside && !envelope.sender.empty() &&
         !world_.tables()->IsOwnDomain(CanonicalDomainOf(envelope.sender));
}

bool Forwarding::IsOurName(const std::string& domain, const std::string& forwarder) const {
  using filter::sender::IsWithin;
  if (domain.empty()) return false;
  return world_.tables()->IsOwnDomain(domain) || IsWithin(domain, forwarder) || IsWithin(forwarder, domain);
}

std::string Forwarding::ForwarderOf(const mail::Envelope& envelope, const mail::Recipient& recipient) const {
  if (!envelope.auth_account.empty() || envelope.client_ip.empty()) return {};
  const std::shared_ptr<const routing::AddressBook> book = world_.tables();
  const std::string destination = CanonicalDomainOf(recipient.address);
  // Who has his mail taken here expects all of it from us.
  if (book->IsOwnDomain(destination) || book->IsRelayDomain(destination)) return {};
  // Strangers reach others only by an address of ours, also if its name has not been kept.
  std::string relay;
  bool is_forwarded = !book->IsTrusted(envelope.client_ip);
  for (const std::string& name : NamesOf(envelope, recipient)) {
    std::string domain = CanonicalDomainOf(name);
    if (book->IsOwnDomain(domain)) return domain;
    if (relay.empty() && book->IsRelayDomain(domain)) relay = std::move(domain);
  }
  is_forwarded = is_forwarded || !relay.empty();
  if (!is_forwarded) return {};
  // Bounces to a relay domain may go to its own server, which would not know them.
  return book->default_domain().empty() ? relay : book->default_domain();
}

// ORCPT does not count, because a client could choose by it whose name we sign.
std::string Forwarding::ForwardingAddressOf(const mail::Envelope& envelope, const mail::Recipient& recipient) const {
  const bool is_redirect = recipient.sent_to.empty() && !envelope.redirectors.empty();
  const auto address =
      mail::Address::Parse(is_redirect ? envelope.redirectors.back() : recipient.sent_to, mail::kStoredAddress);
  if (!address || !world_.tables()->IsOwnDomain(address->domain)) return {};
  std::string key = address->CanonicalKey();
  return envelope.smtputf8 || mail::IsAscii(key) ? key : std::string();
}

// The day in it is that on which the mail came: a server that puts off unknown senders sees the same one each time.
std::string Forwarding::SenderFor(const queue::Claim& claim, const std::string& forwarder) const {
  if (secrets_.empty()) return claim.envelope.sender;
  auto rewritten =
      filter::sender::RewriteSender({.domain = forwarder, .keys = secrets_}, claim.envelope.sender, claim.queued_at);
  return rewritten.value_or(claim.envelope.sender);
}

// In envelopes of older versions an alias that keeps a copy for itself ("ann: ann, ben@far.test") stands only in the
// recipient. That alone will not do: a client may say any ORCPT.
bool Forwarding::MayBeLedAway(const queue::Claim& claim) const {
  const auto has_other_name = [&claim](std::uint32_t index) {
    const mail::Recipient& recipient = claim.envelope.recipients[index];
    const std::string original = OriginalOf(recipient);
    return !original.empty() && !mail::EqualsIgnoreCase(original, recipient.address);
  };
  const auto may_lead_there = [&](const std::string& alias) { return MayLeadTo(*world_.tables(), alias, claim); };
  return std::ranges::any_of(claim.recipients, has_other_name) ||
         std::ranges::any_of(claim.envelope.aliases, may_lead_there);
}

std::string Forwarding::SealingDomain(const queue::Claim& claim) const {
  if (!settings_.seals) return {};
  for (const std::uint32_t recipient : claim.recipients) {
    std::string forwarder = ForwarderOf(claim.envelope, claim.envelope.recipients[recipient]);
    if (!forwarder.empty()) return forwarder;
  }
  return {};
}

// ---- On the way back ----

std::optional<Result<mail::Address>> Forwarding::OriginalSender(const mail::Address& recipient) const {
  if (secrets_.empty()) return std::nullopt;
  const std::shared_ptr<const routing::AddressBook> book = world_.tables();
  const bool is_ours = book->IsOwnDomain(recipient.domain);
  const SrsSettings settings{.domain = recipient.domain, .keys = secrets_};
  const std::string address = recipient.ToString();
  if (!is_ours && !book->IsRelayDomain(recipient.domain)) return std::nullopt;
  if (!filter::sender::IsRewrittenSender(settings, address)) return std::nullopt;
  Result<std::string> restored;
  for (const base::WallTime now : base::PossibleNows(*world_.clock)) {
    restored = filter::sender::RestoreSender(settings, address, now);
    if (restored) break;
  }
  if (restored) {
    world_.metrics.returned->Add();
    return mail::Address::Parse(*restored, mail::kStoredAddress);
  }
  // The server behind may forward mail too, and know its own.
  if (!is_ours) return std::nullopt;
  world_.metrics.refused->Add();
  Result<mail::Address> unknown = Error(restored.error());
  return unknown;
}

// ---- The secret ----

// While one makes it the others wait.
class Forwarding::Making {
 public:
  explicit Making(Forwarding* forwarding) : forwarding_(forwarding) { forwarding_->is_making_ = true; }
  ~Making() {
    forwarding_->is_making_ = false;
    forwarding_->made_.NotifyAll();
  }
  Making(const Making&) = delete;
  Making& operator=(const Making&) = delete;

 private:
  Forwarding* forwarding_;
};

async::Task<Result<>> Forwarding::Load() {
  Result<std::string> text = co_await world_.store->GetSiteValue(std::string(kForwardingSecrets));
  if (!text && text.error().code() == Errc::kNotFound) co_return Result<>();
  if (!text) co_return std::move(text).error();
  Result<std::vector<std::string>> secrets = DecodeSecrets(*text);
  if (secrets) {
    secrets_ = *std::move(secrets);
  } else {
    base::LogError("forwarding_secret_lost",
                   {{"why", secrets.error().message()},
                    {"do", "nothing: a new one is created; bounces for older mail are rejected"}});
  }
  co_return Result<>();
}

// Without one the mail leaves with its own sender, which some servers refuse.
async::Task<void> Forwarding::EnsureSecret() {
  while (is_making_) co_await made_.Wait();
  if (!secrets_.empty()) co_return;
  const Making making(this);
  const Result<> made = co_await MakeSecret();
  if (made) co_return;
  base::LogWarning("sender_not_rewritten",
                   {{"why", made.error().message()}, {"do", "check the volume in `posthorn status`"}});
}

async::Task<Result<>> Forwarding::MakeSecret() {
  std::string secret(kSecretBytes, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(secret)));
  const std::vector<std::string> secrets = {std::move(secret)};
  CO_RETURN_IF_ERROR(co_await world_.store->PutSiteValue(std::string(kForwardingSecrets), EncodeSecrets(secrets)));
  secrets_ = secrets;
  co_return Result<>();
}

std::string EncodeSecrets(const std::vector<std::string>& secrets) {
  std::string text(kVersionLine);
  for (const std::string& secret : secrets) text += base::EncodeBase64(secret) + "\n";
  return text;
}

Result<std::vector<std::string>> DecodeSecrets(std::string_view text) {
  if (text.starts_with(kAnyVersion) && !text.starts_with(kVersionLine)) {
    return Error(Errc::kUnsupported, "a newer version has written the SRS secret");
  }
  const auto corrupt = [] { return Error(Errc::kCorrupt, "the SRS secret cannot be read"); };
  if (!base::TakePrefix(&text, kVersionLine)) return corrupt();
  std::vector<std::string> secrets;
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    const auto secret = base::DecodeBase64(text.substr(0, end));
    if (end == std::string_view::npos || !secret || secret->size() < kSecretBytes) return corrupt();
    secrets.push_back(*secret);
    text.remove_prefix(end + 1);
  }
  if (secrets.empty()) return corrupt();
  return secrets;
}

}  // namespace deliver
