// Filter: the judge that looks at mail from strangers. Steps collect the evidence, and JudgeCopy() makes of it a
// verdict for a stranger and one for each account.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/task_group.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "filter/decoder/settings.h"
#include "filter/external/external_filters.h"
#include "filter/judge.h"
#include "filter/reputation/known_senders.h"
#include "filter/sender/dmarc/dmarc_tally.h"
#include "filter/step.h"
#include "net/resolver.h"

namespace filter {

namespace decoder {
class Decoders;
}
class RecentCopies;
class RecipientJudge;

// A value that a reload replaces; mail that is being looked at keeps the rules that it began with.
struct Rules {
  bool is_on = true;
  double suspect_from = 6;  // Scores.
  double held_from = 20;
  std::chrono::milliseconds dns_wait = std::chrono::seconds(5);  // From the mail's last byte on.
  std::vector<std::shared_ptr<const Step>> steps{};
  std::string server = "localhost";  // Our name in Authentication-Results.
  // Whether a server of ours in front of this one has the address: it hands on what strangers have sent. Null: there is
  // none.
  std::function<bool(const std::string& ip)> is_in_front{};
  // The address under which a container engine or NAT may show clients from anywhere.
  std::optional<std::string> masking_ip{};
  guests::GuestRules guests{};       // Other filters.
  bool judges_after_commit = false;  // Mail gets its `250` before the steps run, and is judged from the queue.
  bool enforces_dmarc = false;       // Refuses what its author's domain wants refused.
  std::shared_ptr<decoder::Decoders> decoders{};  // Shared with the node. Null: PDFs and images are not decoded.
  decoder::Settings decoding{};
  bool takes_earned_threshold = true;  // False: `suspect_from` is the operator's own, and holds for strangers too.
};

struct FilterMetrics {
  std::map<std::string_view, base::Histogram*> step_seconds;  // Processor time, by name.
  std::map<mail::Class, base::Counter*> mails;                // By the class that they got.
  base::Counter* unanswered = nullptr;                        // Steps that the DNS left without an answer in time.
  base::Counter* put_off = nullptr;                           // Mails that were accepted before the steps ran.
  guests::GuestMetrics guests{};
};
FilterMetrics AddFilterMetrics(base::MetricsRegistry* registry);

// Thread: one shard. Memory: for each mail that is being looked at, what MailReader and MailParts keep of it.
// Stop() before the end.
class Filter final : public Judge {
 public:
  // `resolver` is borrowed. Null: steps that ask the DNS are left out.
  struct World {
    async::Executor executor;
    const base::Clock* clock = nullptr;
    net::Resolver* resolver = nullptr;
    FilterMetrics metrics{};
    sender::DmarcTally* tally = nullptr;  // For reports to the domains of authors. Null: nobody counts.
    KnownSenders* senders = nullptr;      // Learns from each verdict. Null: nobody does.
    RecentCopies* copies = nullptr;       // Gets the mails that a campaign may turn out to have. Null: nobody does.
    const RecipientJudge* recipients = nullptr;  // Adds what holds for each recipient. Null: nobody does.
    // Hears each verdict, with the accounts here that the mail goes to. May be empty.
    std::function<void(const std::vector<std::string>& accounts, const mail::Verdict&)> on_verdict{};
  };
  Filter(World world, Rules rules);

  // For mail that begins from now on.
  void SetRules(Rules rules);

  // Clients that lately sent spam wait behind the others. kUnjudged: the steps run when the mail is in the queue.
  mail::Class AtEnvelope(const Arrival& arrival) override;
  std::unique_ptr<Inspection> Inspect(const Arrival& arrival) override;
  void SeeUnknownRecipient(const Arrival& arrival) override;
  bool KnowsClient(std::string_view client_ip) const override;
  bool MayBlockUnfiltered() const override;
  std::optional<mail::OwnVerdict> JudgeUnfiltered(std::string_view account,
                                                  std::span<const std::string> senders) const override;
  async::Task<void> Stop() override { return asking_.Stop(); }

 private:
  bool IsFromStranger(const Arrival& arrival) const;
  bool LooksAt(const Arrival& arrival) const;
  bool IsPutOff(const Arrival& arrival) const;

  World world_;
  std::shared_ptr<const Rules> rules_;
  std::shared_ptr<guests::ExternalFilters> guests_;  // Null: there are none.
  sender::KeyCache keys_;                            // Of signatures.
  DocumentMemory document_memory_;
  async::TaskGroup asking_;  // Steps that wait for the DNS.
};

}  // namespace filter
