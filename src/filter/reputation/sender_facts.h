// What is known of a mail's senders: by the whole site, and by one account. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "mail/address/address_domain.h"
#include "mail/envelope/verdict.h"

namespace filter {

inline constexpr std::string_view kCorrespondentReason = "correspondent";
inline constexpr std::string_view kGoodSenderReason = "good_sender";
inline constexpr std::string_view kBadSenderReason = "bad_sender";
inline constexpr std::string_view kGoodReputationReason = "good_reputation";
inline constexpr std::string_view kBadReputationReason = "bad_reputation";
// This reason's points cancel those of a DMARC failure. The author stays unverified.
inline constexpr std::string_view kTrustedRelayReason = "trusted_relay";
// A reputation with fewer points, for or against, gives no reason.
inline constexpr double kReputationPointsMin = 0.5;

struct Identity {
  std::string address{};   // As mail::Address::CanonicalKey(); empty: there is none, or there are several.
  bool is_proven = false;  // SPF vouches for its domain, or a signature for an author's.

  std::string_view domain() const { return mail::DomainOf(address); }
  friend auto Fields(base::Of<Identity> auto& v) { return std::tie(v.address, v.is_proven); }
};

using Identities = std::array<Identity, 2>;  // The author, then the envelope sender.

// A list or forwarder that may have passed the mail on. It explains a DMARC failure to the accounts that know it.
struct Relay {
  std::string address{};
  bool is_proven = false;            // False: the DNS answer that would prove it is missing.
  bool is_established_list = false;  // Having written to it is enough to know it.

  friend auto Fields(base::Of<Relay> auto& v) { return std::tie(v.address, v.is_proven, v.is_established_list); }
};

struct ReputationPoints {
  double points = 0;
  std::uint32_t spam_percent = 0;

  friend auto Fields(base::Of<ReputationPoints> auto& v) { return std::tie(v.points, v.spam_percent); }
};

// The facts that hold for every recipient.
struct SenderFacts {
  Identities senders{};
  bool may_be_forged = false;       // The envelope sender does not speak for the author.
  bool is_sealed = false;           // A trusted ARC sealer has seen the mail pass DMARC.
  bool is_program_excused = false;  // The mail has a program, and its author is proven, sealed or IsUnchecked().
  bool has_good_record = false;     // The proven domain has a good record.
  double points_of_dmarc = 0;       // What one of `relays` cancels.
  std::vector<Relay> relays{};
  ReputationPoints of_origin{};  // The reputation of the client and the proven domain together.
  ReputationPoints of_domain{};

  friend auto Fields(base::Of<SenderFacts> auto& v) {
    return std::tie(v.senders[0], v.senders[1], v.may_be_forged, v.is_sealed, v.is_program_excused, v.has_good_record,
                    v.points_of_dmarc, v.relays, v.of_origin, v.of_domain);
  }
};

// Anybody can write an allowlisted address, so it counts only when it is proven.
enum class Listed : std::uint8_t { kNot, kUnproven, kGood, kBad };

// What one account knows of the senders. The site's lists count where the account's own say nothing.
struct Acquaintance {
  Listed listed = Listed::kNot;
  bool is_correspondent = false;
  // A sender is proven, and is allowlisted, a correspondent, or of a domain with a good record. What other users and
  // spam traps have taught must not count against the mail.
  bool is_trusted = false;
  bool may_send_programs = false;
  std::optional<Relay> relay{};

  // Mail that is not taken for spam then goes first.
  bool is_known() const { return listed == Listed::kGood || is_correspondent; }
};

// Appends the reasons that speak for or against the senders. `suspect_from` is the score of Rules.
void AddSenderReasons(const SenderFacts& facts, const Acquaintance& known, double suspect_from,
                      std::vector<mail::Reason>* reasons);

mail::Reason ReasonOfBlock(const std::string& sender, double suspect_from);

}  // namespace filter
