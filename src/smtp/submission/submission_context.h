// What a Submission is given: settings, services, and who sends.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/random.h"
#include "mail/address/address.h"
#include "routing/address_book.h"
#include "smtp/intake/intake_context.h"
#include "smtp/intake/refusal.h"
#include "smtp/submission/log_limit.h"
#include "smtp/submission/recipient_check.h"
#include "smtp/submission/submission_limit.h"

namespace smtp {

struct SubmissionSettings : IntakeSettings {
  std::string domain_of_names = "localhost";               // Completes addresses without one in the mail of our users.
  std::set<std::string, std::less<>> auto_create_domains;  // Their accounts are created by their first mail.
  std::uint64_t message_bytes_max = 50u << 20;
  std::uint32_t recipients_max = 1000;  // RFC 5321 §4.5.3.1.8: at least 100. Aliases count with all they lead to.
  bool lmtp = false;                    // RFC 2033. The listener admits only clients that are trusted to use it.
  std::vector<std::string> gateways{};  // The networks of filter.relays_in_front.
  // These three are for users, wherever they have logged in.
  bool check_sender = true;                 // MAIL FROM must be an address that the account may send as.
  bool check_from = false;                  // So must the addresses in the From field.
  SubmissionLimit::Rates submission_rates;  // An account's.
  bool takes_unchecked = false;  // Recipients whose server cannot be asked (RecipientCheck); else they get 451.
  friend bool operator==(const SubmissionSettings&, const SubmissionSettings&) = default;
};

// What a node that may lack its site's data does with recipients (node::JoinGate).
enum class Gate : std::uint8_t {
  kOpen,
  kDefersUnknown,  // It answers 451 in place of 550.
  kDefersAll,
};

// All are borrowed and outlive every mail.
struct SubmissionServices : IntakeServices {
  // Never null. A reload puts another one here, on the caller's thread. A lookup keeps the one that it began with.
  std::shared_ptr<const routing::AddressBook> addresses;
  RecipientCheck* recipient_check = nullptr;  // Null: the recipients of relay domains are not asked for.
  // Decodes a sender that forwarded mail has got here (SRS). Nothing: it is none. An error: it only looks like one;
  // kBusy: that is not known now. Null: no address is one.
  std::function<async::Task<std::optional<base::Result<mail::Address>>>(mail::Address recipient)> original_sender{};
  // Whether accounts have this domain though it is not served here: a mistake of the operator's. Null: it never is.
  std::function<bool(const std::string& domain)> is_lost_domain{};
  // Whether a mail to this release address would let something through (deliver::held::Releases::Check); kBusy: that is
  // not known now. Null: no address is one.
  std::function<async::Task<base::Result<>>(mail::Address address)> check_release{};
  // Whether too many posts wait at this list for its owners (lists::PostWatch::IsFull). Null: no list is full.
  std::function<bool(const std::string& list)> is_list_full{};
  // As it was at the last refresh, without I/O. Null: it is always open.
  std::function<Gate()> gate{};
  // Brings `gate` up to date. True: it is not open.
  std::function<async::Task<bool>()> refresh_gate{};
  SubmissionLimit* submission_limit = nullptr;
  LogLimit* log_limit = nullptr;
  base::Random* random = nullptr;  // Makes mail ids.
};

inline constexpr std::string_view kNotLookedUp = "4.3.0 The address could not be looked up, try again later";

// A value that borrows all. A reload may change settings and services between two steps.
struct SubmissionContext {
  const SubmissionSettings* settings = nullptr;
  const SubmissionServices* services = nullptr;
  std::string_view account;  // The acting user, canonical. Empty: another server, or a client that has not logged in.
  std::string_view client_ip;

  // A trusted client may relay, except over LMTP. It is exempt from what protects us from unknown clients.
  bool is_trusted() const { return settings->lmtp || !account.empty() || services->addresses->IsTrusted(client_ip); }
  // For log lines that a client can cause as often as it likes.
  bool MayLog() const { return services->log_limit->Take(client_ip, services->clock->SteadyNow()); }

  // While the user is renamed, aliases and lists may have the other address, so a missing right is not final.
  Refusal RefusalOfRight(std::string text) const {
    if (services->addresses->OtherAddressOf(account))
      return {451, "4.3.0 Your account is being renamed, try again later"};
    return {550, std::move(text)};
  }
};

}  // namespace smtp
