// SenderChecks: what SPF, DKIM and DMARC have shown of a mail's sender and author, and what follows from that. Pure.
// Format: docs/format/envelope.md, "Evidence"
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "filter/sender/dkim/dkim_result.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"

namespace filter::sender {

// The states of SPF and DMARC are stored: never renumber.
constexpr Spf::State LastOf(Spf::State /*any*/) {
  return Spf::State::kPermError;
}
constexpr Dmarc::State LastOf(Dmarc::State /*any*/) {
  return Dmarc::State::kPermError;
}

struct SenderChecks {
  std::optional<Spf::State> spf{};     // Empty: SPF was not asked, as for a client in a private network.
  std::string spf_sender{};            // The envelope sender that SPF was asked about. Empty: the HELO name was.
  std::vector<std::string> signers{};  // The domains of the valid signatures.
  std::vector<std::string> unanswered_signers{};  // The domains of the signatures whose keys the DNS has not given.
  Dmarc::State dmarc = Dmarc::State::kNone;
  std::string dmarc_domain{};
  bool is_dmarc_enforced = false;  // The policy is to quarantine or to reject.

  friend bool operator==(const SenderChecks&, const SenderChecks&) = default;
  friend auto Fields(base::Of<SenderChecks> auto& v) {
    return std::tie(v.spf, v.spf_sender, v.signers, v.unanswered_signers, v.dmarc, v.dmarc_domain, v.is_dmarc_enforced);
  }
};

// `sender` is the address of MAIL FROM.
void Add(const Spf& spf, std::string_view sender, SenderChecks* checks);
void Add(std::span<const DkimResult> signatures, SenderChecks* checks);
void Add(const Dmarc& dmarc, SenderChecks* checks);

// Translates the Authentication-Results among the fields that our filter has put before a mail, for mail that has no
// stored checks, such as that in a mailbox.
SenderChecks TranslateResults(std::string_view fields);

// The sender is forged if no valid DKIM signature of its domain vouches for the mail, and either
// - SPF fails for it, or
// - SPF does not pass, and its domain is that of the From field, fails DMARC and asks for quarantine or rejection.
// A DMARC failure alone is not enough: mailing lists fail it with an envelope sender that is their own. A bounce to
// a forged sender would be backscatter (RFC 5321 §6.2, RFC 7208 §2.5).
bool IsSenderForged(const SenderChecks& checks, std::string_view sender);

enum class AuthorProof : std::uint8_t {
  kNotChecked,  // SPF was not asked.
  kVerified,
  kUnverified,
  kUnknownForNow,  // A DNS answer is missing.
};

// An author is verified if SPF or DKIM passes for a domain of the same owner as `domain`, which is that of the From
// field, and DMARC does not fail. The domain needs no DMARC record.
AuthorProof ProveAuthor(const SenderChecks& checks, std::string_view domain);

// Whether the author's domain asks receivers to quarantine or reject this mail once it is forwarded, because only SPF
// has made it pass DMARC.
bool FailsDmarcIfForwarded(const SenderChecks& checks);

}  // namespace filter::sender
