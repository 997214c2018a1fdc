// MailSigner: signs mail that begins here, on its way to other servers. docs/design/mail-flow.md, "DKIM signing"
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "async/notifier.h"
#include "async/worker_pool.h"
#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/signing/forwarding.h"
#include "deliver/signing/key_ring.h"
#include "filter/sender/dkim/signature_body.h"
#include "queue/mail_queue.h"
#include "smtp/client/outgoing_mail.h"

namespace deliver {

// What signs a mail is the domain of its From field, or one above it. Only mail of our users, of clients that may relay
// without a login and of the node itself: whoever sends us a mail in our name from outside gets no signature for it,
// also not by way of a filter in front of us and an alias. What an address of ours leads to another server is sealed
// instead: that says what we found in it (arc_statement.h).
//
// Each mail is signed once for all recipients that it comes to in the same way and for all attempts, as long as it is
// remembered and the keys stay, and once more for servers that get it converted.
//
// Thread: the queue's shard. Borrows the world. Memory: 1 KiB for each mail that is remembered, and the header of the
// mail at work.
class MailSigner {
 public:
  struct World {
    async::Executor executor;
    const KeyRing* keys = nullptr;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;  // An RSA signature takes a millisecond.
    // It may relay without a login, and is not known to hand on what strangers have sent.
    std::function<bool(const std::string& ip)> is_trusted;
    base::Counter* signed_mails;
    const Forwarding* forwarding = nullptr;
    // Bounces are from the first. If that has no key, the second signs them.
    std::string hostname{};
    std::string postmaster_domain{};
  };
  explicit MailSigner(World world) : world_(std::move(world)) {}

  // The fields to go in front of the mail; empty: it goes unsigned. Errors: those of `mail`, kBusy.
  async::Task<base::Result<std::string>> Sign(const queue::Claim* claim, smtp::LeavingMail* mail);
  // The same for a forwarded mail whose author has been replaced by an address of ours (Departure::author).
  async::Task<base::Result<std::string>> SignAsForwarder(const queue::Claim* claim, smtp::LeavingMail* mail);
  // Whether the mail is from one of our users, from a trusted client or from this node.
  bool IsOurs(const mail::Envelope& envelope) const;

 private:
  static constexpr std::size_t kRememberedMax = 1000;
  // Makes the fields, on any thread.
  using Pen =
      std::function<std::string(const std::string& header, const filter::sender::BodyDigest& body, base::WallTime now)>;
  // Of one mail. Whoever comes while it is made waits for it.
  struct Signature {
    std::string fields;
    bool is_made = false;
    std::shared_ptr<async::Notifier> made;
  };
  // How a mail comes to the recipients of one claim.
  struct Way {
    std::string forwarder;  // The domain that seals it; empty: none does.
    bool may_be_forwarded = false;
    bool has_our_author = false;
  };
  class Making;

  bool MayBeForwarded(const queue::Claim& claim) const;
  async::Task<base::Result<std::string>> Make(const mail::Envelope* envelope, Way way, smtp::LeavingMail* mail) const;
  // Null: the mail leaves as it is.
  Pen PenFor(const mail::Envelope& envelope, const Way& way, const std::string& header) const;
  Pen PenOfSigners(const mail::Envelope& envelope, const std::string& header) const;
  Pen PenOfSealer(const std::string& forwarder, const std::string& fields) const;

  World world_;
  base::BoundedTable<std::shared_ptr<Signature>> signatures_{kRememberedMax};
};

// The domain that the one author of a mail writes from, in A-labels; empty: there is none, or there are several.
std::string AuthorDomain(std::string_view header);

}  // namespace deliver
