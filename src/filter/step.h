// Step: one thing that the filter looks at. It adds reasons for or against a mail, each with a weight.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "filter/attachments/mail_parts.h"
#include "filter/learn/sketch.h"
#include "filter/learn/text/mail_reader.h"
#include "filter/learn/text/mail_text.h"
#include "filter/sender/dkim/dkim_verifier.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"
#include "mail/envelope/verdict.h"
#include "net/resolver.h"

namespace filter {

// What explains a DMARC failure (trusted_relay.h).
enum class Relay : std::uint8_t {
  kNone,
  kUnchecked,  // As kKnown, but the DNS answer that would prove the relay is missing.
  kKnown,      // A list or forwarder that the recipients know has passed the mail on. Its author stays unverified.
  kSealer,     // A trusted ARC sealer has seen it pass DMARC.
};

// What steps have found out.
struct Findings {
  std::vector<mail::Reason> reasons{};
  // Who vouches for the sender. Nothing: it was not asked, or there was no answer in time.
  std::optional<sender::Spf> spf{};
  std::optional<sender::MailSignatures> signatures{};
  std::optional<sender::Dmarc> dmarc{};
  std::string refused_by{};  // The operator's rule that refuses the mail; empty: none does.
  // The domain that the sender is known by, or its address where strangers share the domain. Empty: none is proven.
  // Nothing: nobody has looked.
  std::optional<std::string> proven_domain{};
  bool is_sender_known = false;  // And good: what is not taken for spam goes first.
  bool is_bulk = false;          // Sent to many: what is not taken for spam may wait a little.
  // The sender has logged in, or is proven and is allowlisted, a recipient's correspondent, or of a domain with a good
  // record. What other users and spam traps have taught must not count against the mail. Valid in Phase::kLast.
  bool is_sender_trusted = false;
  double points_of_rules = 0;  // The part of `reasons` that comes from the operator's rules.
  // By which the mail is found when its campaign becomes known. Nothing: other users' reports do not count against it.
  std::optional<learn::Sketch> sketch{};

  // These decide the floors (floor.h).
  bool is_client_masked = false;                  // Its address is Rules::masking_ip. Set before any step runs.
  std::vector<std::string> own_author_domains{};  // The domains in From that are ours, or below one of ours.
  std::optional<std::string> program{};           // The name of an attachment that is a program or has one in it.
  bool is_header_cut = false;                     // The header goes on beyond Mail::kTextBytesMax.
  bool is_known_to_a_recipient = false;           // Allowlisted or a correspondent, and proven or IsUnchecked().
  Relay relay = Relay::kNone;

  void Add(std::string_view name, double weight, std::string detail = {}) {
    reasons.push_back({.name = std::string(name), .weight = weight, .detail = std::move(detail)});
  }
  void Take(Findings&& others) {
    std::ranges::move(others.reasons, std::back_inserter(reasons));
    if (others.spf) spf = std::move(others.spf);
    if (others.signatures) signatures = std::move(others.signatures);
    if (others.dmarc) dmarc = std::move(others.dmarc);
    if (!others.refused_by.empty()) refused_by = std::move(others.refused_by);
    if (others.proven_domain) proven_domain = std::move(others.proven_domain);
    is_sender_known = is_sender_known || others.is_sender_known;
    is_bulk = is_bulk || others.is_bulk;
    is_sender_trusted = is_sender_trusted || others.is_sender_trusted;
    points_of_rules += others.points_of_rules;
    if (others.sketch) sketch = others.sketch;
    std::ranges::move(others.own_author_domains, std::back_inserter(own_author_domains));
    if (others.program) program = std::move(others.program);
    is_header_cut = is_header_cut || others.is_header_cut;
    is_known_to_a_recipient = is_known_to_a_recipient || others.is_known_to_a_recipient;
    relay = std::max(relay, others.relay);
  }
};

// A mail as the steps see it. All texts are a stranger's.
struct Mail {
  // Headers are no longer in practice.
  static constexpr std::size_t kTextBytesMax = 64u << 10;

  std::string client_ip{};  // Empty: not known.
  std::string helo{};       // As the client said it; empty: not known.
  std::string sender{};     // Empty for <>.
  std::vector<std::string> recipients{};
  std::vector<std::string> accounts{};  // Whose mailboxes here it goes to, each once. Without that of the spam traps.
  bool is_for_spam_trap = false;        // At least one recipient is.
  base::WallTime received{};

  // From here on nothing is there yet at Phase::kEnvelope.
  std::string text{};            // The first kTextBytesMax of the mail: its header, and as much of its body.
  std::size_t header_bytes = 0;  // Of `text`, with the empty line.
  std::uint64_t size_bytes = 0;  // Of the whole mail.
  Findings known{};              // What the steps of earlier phases have found out.
  // Has seen all of the mail. Null: nobody asks, or the header does not fit into `text`.
  std::unique_ptr<sender::DkimVerifier> signatures{};
  learn::MailReader reader{};
  learn::MailText parsed{};
  MailParts parts{};
  std::chrono::milliseconds dmarc_wait{};  // How long the steps of Phase::kSender are waited for.
  double suspect_from = 6;                 // As in Rules.

  // The operator's rules and DNSBLs alone put it into Junk. Nothing that is built in may then speak for it.
  bool IsMarkedByOperator() const;

  std::string_view header() const { return std::string_view(text).substr(0, header_bytes); }
  // Of the whole mail: its fields, what a reader sees, and its URLs.
  const learn::MailText& content() const { return parsed; }

  // These fill `parsed` and `parts`, from all bytes of the mail in their order. `text` must not change afterwards.
  void Read(std::string_view bytes) { reader.Add(bytes, &parts); }
  void EndReading();
};

// Thread: all that run sessions, at once. Has no state of its own that a mail changes: one step looks at many mails at
// once.
class Step {
 public:
  enum class Phase : std::uint8_t {
    kEnvelope,  // While the bytes come.
    kContent,   // When they are here.
    kSender,    // When it is known what the envelope and the content say of the sender.
    kProven,    // When it is known which sender is proven.
    kLast,      // When all else is known.
  };

  virtual ~Step() = default;
  // A fixed word of kStepNames, for metrics.
  virtual std::string_view name() const = 0;
  virtual Phase phase() const = 0;
  // True: it may wait for the DNS. Then it is left out where there is none, or where it does not answer in time.
  virtual bool asks_dns() const { return false; }
  // Of a step that asks: whether it does so for this mail. False: Look() ends at once.
  virtual bool MayWait(const Mail&) const { return asks_dns(); }
  // Does nothing else that takes long, and does not throw. `mail` and `findings` outlive the task; `resolver` is null
  // unless the step asks. Cancelling is safe.
  virtual async::Task<void> Look(const Mail* mail, net::Resolver* resolver, Findings* findings) const = 0;
  // Look() is still waiting for the DNS, and the verdict is due. What it has put into `findings` so far counts; this
  // adds what else is known without the missing answers.
  virtual void OnTimeout(const Mail&, Findings*) const {}
};

// The text and the digest of the body, for `dkim`, are made while the bytes come, and are timed like steps. `ahead` is
// a released label of the metric, and always counts 0.
inline constexpr std::string_view kTextStep = "text";
inline constexpr std::string_view kDigestStep = "digest";
inline constexpr std::string_view kStepNames[] = {"header", "attachment", "rules",     "reverse_dns", "dns_list",
                                                  "spf",    "dkim",       "dmarc",     "signals",     "learn",
                                                  "known",  kTextStep,    kDigestStep, "ahead"};

}  // namespace filter
