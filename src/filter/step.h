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
#include "filter/learn/classifier.h"
#include "filter/learn/text/mail_reader.h"
#include "filter/learn/text/mail_text.h"
#include "filter/reputation/sender_facts.h"
#include "filter/sender/dkim/dkim_verifier.h"
#include "filter/sender/dmarc/dmarc_result.h"
#include "filter/sender/spf/spf_result.h"
#include "mail/envelope/verdict.h"
#include "net/resolver.h"

namespace filter {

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
  bool is_bulk = false;        // Sent to many: what is not taken for spam may wait a little.
  bool is_of_user = false;     // The sender has logged in. Set before any step runs.
  double points_of_rules = 0;  // The part of `reasons` that comes from the operator's rules.
  std::optional<SenderFacts> senders{};
  std::optional<learn::CommonPoints> content{};

  // Both lists have one element for a stranger, and then one for each of Mail::accounts. Empty: the step is off.
  std::vector<Acquaintance> acquaintances{};
  std::vector<learn::Opinion> opinions{};

  // These decide the floors (floor.h).
  bool is_client_masked = false;                  // Its address is Rules::masking_ip. Set before any step runs.
  std::vector<std::string> own_author_domains{};  // The domains in From that are ours, or below one of ours.
  std::optional<std::string> program{};           // For people: the attachment that is a program or may hold one.
  bool is_header_cut = false;                     // The header goes on beyond Mail::kTextBytesMax.

  bool IsSealed() const { return senders && senders->is_sealed; }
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
    is_bulk = is_bulk || others.is_bulk;
    points_of_rules += others.points_of_rules;
    if (others.senders) senders = std::move(others.senders);
    if (others.content) content = others.content;
    if (!others.acquaintances.empty()) acquaintances = std::move(others.acquaintances);
    if (!others.opinions.empty()) opinions = std::move(others.opinions);
    std::ranges::move(others.own_author_domains, std::back_inserter(own_author_domains));
    if (others.program) program = std::move(others.program);
    is_header_cut = is_header_cut || others.is_header_cut;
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
  // The mail was judged for other accounts. Only the steps that read accounts run, and `known` has the common facts.
  bool has_evidence = false;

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
  // True: it looks up what each of Mail::accounts knows or has taught. No other step may depend on the accounts.
  virtual bool reads_accounts() const { return false; }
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
