// What MailIntake is given for one mail: settings, services, the envelope and facts about the client.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "filter/judge.h"
#include "gateway/client.h"
#include "mail/envelope/envelope.h"
#include "smtp/intake/admission.h"
#include "smtp/intake/mail_batcher.h"
#include "smtp/intake/mail_mark.h"
#include "smtp/intake/transaction.h"
#include "store/quota.h"

namespace smtp {

class PendingBody;

// kQueue: always through the queue, for site scripts and for a benchmark.
enum class Path : std::uint8_t { kAuto, kQueue };

struct IntakeSettings {
  std::string hostname = "localhost";
  std::uint32_t hops_max = 100;  // RFC 5321 §6.3.
  Path path = Path::kAuto;
  // Mail to an address with this delimiter takes the queue, where its detail may choose a folder. NUL: none does.
  char folder_delimiter = '\0';
  store::WhenFull when_full = store::WhenFull::kTempfail;
  // Mail of trusted clients is filtered too, because some of them are gateways that pass on mail from outside.
  bool judges_trusted = true;
  friend bool operator==(const IntakeSettings&, const IntakeSettings&) = default;
};

// All are borrowed and outlive every mail.
struct IntakeServices {
  gateway::Client* mail = nullptr;
  filter::Judge* judge = nullptr;  // The filter of the caller's thread.
  // Resolves a sender's address, which may be an alias, to at least one recipient of a delivery status notification.
  // Null: the address itself gets it.
  std::function<async::Task<std::vector<mail::Recipient>>(std::string address)> notice_recipients{};
  Admission* admission = nullptr;                    // Null: there is no admission control.
  MailBatcher* batcher = nullptr;                    // Of the caller's thread. Null: no mail waits for others.
  const std::atomic<bool>* is_in_cluster = nullptr;  // Null: the node never is.
  const base::Clock* clock = nullptr;
};

// Who sends the mail.
struct ClientFacts {
  std::string ip;
  std::string helo;
  std::string account;      // The client has logged in as this account. Empty: it has not logged in.
  bool is_trusted = false;  // It has logged in, its address is trusted, or it speaks LMTP.
  std::string protocol;     // As the Received field names it (RFC 3848).
  mail::Origin origin = mail::Origin::kSmtp;
  store::AccountId account_id{};  // The id of `account`.
  std::uint32_t era = 0;          // gateway::Client::era() when the client connected.
  bool marks_spam = false;  // Its own filter marks spam in the header. That counts if ours does not look at the mail.
  // The server itself sends the mail, under a ticket (queue/ticket.h). Only the site's queue honours those.
  bool has_ticket = false;
  // Whether an account's policy may mark this client's mail as being from outside. Null: none does.
  std::function<bool(const std::string& account)> may_be_marked_for{};
};

// The header fields that record the envelope, by the index of each recipient whose copy has them.
using EnvelopeRecords = std::map<std::uint32_t, std::string>;

// The pointers are borrowed and never null. A reload may change settings and services between two steps.
struct IntakeContext {
  const IntakeSettings* settings = nullptr;
  const IntakeServices* services = nullptr;
  Transaction* transaction = nullptr;  // The envelope. Deduplication and the filter change it.
  ClientFacts client;
  std::function<EnvelopeRecords()> record_envelope{};  // Of the transaction as it is then. Null: no copy has one.
  // Runs just before a mail is stored in several parts, and may add recipients to them. May be null.
  std::function<void()> complete_parts{};
  // Runs before any part of the mail is stored, and an error defers the mail. May be null.
  std::function<async::Task<base::Result<>>(PendingBody*, MailMark::Digest)> keep_for_holds{};
};

}  // namespace smtp
