// Forwarding: mail from outside that an address of ours leads to another server. Its sender's domain does not let us
// send (SPF), so it leaves with a sender of ours, by which a notice of failure finds back. If the author's DMARC policy
// would still make that server refuse it, our address also becomes its author. docs/reference/delivery.md
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "mail/address/address.h"
#include "queue/mail_queue.h"
#include "routing/address_book.h"
#include "store/mail_store.h"

namespace deliver {

struct ForwardingSettings {
  bool rewrites_sender = true;
  bool seals = true;
  friend bool operator==(const ForwardingSettings&, const ForwardingSettings&) = default;
};

struct ForwardingMetrics {
  base::Counter* rewritten;  // Mails that left with another sender.
  base::Counter* returned;   // Bounces that found back.
  base::Counter* refused;    // Recipients that only looked like such a sender.
  base::Counter* sealed;     // See arc_statement.h.
};

// Some recipients of a claim, and the sender that their mail has on the wire.
struct Departure {
  std::string sender;
  std::vector<std::uint32_t> recipients;
  std::string author{};  // The address of ours for mail::WithForwarderAsAuthor(). Empty: the author stays.
};

// The queue keeps the sender as it came: who sent a mail hears from us directly what became of it, and only notices of
// other servers take the way back over here.
//
// The secret that makes such senders lies in the volume (store/site_value.h), so that they are known again after a
// restart and on another node. It is made with the first mail that needs one.
//
// Thread: the shard of queue and store. Borrows the world.
class Forwarding {
 public:
  struct World {
    async::Executor executor;
    store::MailStore* store = nullptr;
    const base::Clock* clock = nullptr;
    std::function<std::shared_ptr<const routing::AddressBook>()> tables;  // Those in force.
    ForwardingMetrics metrics;
  };
  explicit Forwarding(World world) : world_(std::move(world)), made_(world_.executor) {}

  // The secret, if there is one. Errors: those of the store.
  async::Task<base::Result<>> Load();
  // Makes it now, unless there is one: for other nodes of a cluster, which cannot. What goes wrong is told in the log.
  async::Task<void> EnsureSecret();
  bool has_secret() const { return !secrets_.empty(); }
  void SetSettings(const ForwardingSettings& settings) { settings_ = settings; }

  // How the recipients of a claim leave: mostly all together, with the sender that the mail came with. `claim` outlives
  // the task.
  async::Task<std::vector<Departure>> DeparturesOf(const queue::Claim* claim);
  // False: the client has named each recipient of the claim itself, whatever aliases the mail's other recipients have.
  bool MayBeLedAway(const queue::Claim& claim) const;
  // The domain that answers for the mail as its forwarder; empty: it is not forwarded, or not to be sealed.
  std::string SealingDomain(const queue::Claim& claim) const;
  void CountSealed() const { world_.metrics.sealed->Add(); }

  // Who gets a notice for this recipient. Nothing: no forwarded mail ever had such a sender. An error: it looks like
  // one, and was not made here or too long ago.
  std::optional<base::Result<mail::Address>> OriginalSender(const mail::Address& recipient) const;

 private:
  class Making;

  // The domain of the address of ours that led the mail to this recipient; empty: none did.
  std::string ForwarderOf(const mail::Envelope& envelope, const mail::Recipient& recipient) const;
  // Returns the address of ours that passes the mail on to this recipient, or an empty text if From cannot name it.
  std::string ForwardingAddressOf(const mail::Envelope& envelope, const mail::Recipient& recipient) const;
  std::string SenderFor(const queue::Claim& claim, const std::string& forwarder) const;
  bool MustBeRewritten(const mail::Envelope& envelope) const;
  // One of our domains, or one that DMARC may take for the forwarder's.
  bool IsOurName(const std::string& domain, const std::string& forwarder) const;
  async::Task<base::Result<>> MakeSecret();

  World world_;
  ForwardingSettings settings_;
  std::vector<std::string> secrets_;  // The first one makes senders, all of them are known.
  bool is_making_ = false;
  async::Notifier made_;
};

// The secrets as the volume keeps them. Errors: kCorrupt, kUnsupported (a version of the future).
inline constexpr std::string_view kForwardingSecrets = "forwarding/secrets";
std::string EncodeSecrets(const std::vector<std::string>& secrets);
base::Result<std::vector<std::string>> DecodeSecrets(std::string_view text);

}  // namespace deliver
