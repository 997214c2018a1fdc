// StsCache: the MTA-STS policies of the domains that mail goes to (RFC 8461).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/tls_policy/sts_policy.h"
#include "net/resolver.h"

namespace deliver::tls_policy {

struct StsCacheOptions {
  std::size_t policies_max = 10'000;
  std::size_t fetches_max = 100;                  // At once; past it a domain counts as one without a policy.
  std::chrono::seconds fetch_max{20};             // Mail waits for the first one.
  std::chrono::seconds again_after_failure{300};  // §3.3: not with each mail.
  std::chrono::hours renewed_after{24};           // In the background, so that a policy in use never ends.
  std::chrono::seconds suspect_kept{10};          // Bounds how often a policy that defers mail is fetched again.
};

struct StsMetrics {
  base::Counter* fetched;
  base::Counter* failed;
};

// What is known of a domain.
struct StsAnswer {
  std::shared_ptr<const StsPolicy> policy;  // Null: none, or its mode is `none`.
  std::string_view failure;                 // Why it could not be had, as reports call it (RFC 8460 §4.3); else empty.
};

// A domain without a TXT record _mta-sts.DOMAIN costs that question, which the resolver caches, and nothing more. One
// with it costs a fetch when its id changes. A policy that was fetched holds until its max_age, also while the DNS or
// the web server says nothing: else whoever can suppress an answer could take it away (§5.1, §10.2). Where none was had
// before, a failure means no policy: that is the leap of faith of this protocol.
//
// Thread: one shard. Borrows the resolver and the clock. Stop() before destruction.
class StsCache {
 public:
  // The text of a domain's policy. Errors: those of GetText().
  using Fetch = std::function<async::Task<base::Result<std::string>>(std::string domain)>;
  struct World {
    async::Executor executor;
    net::Resolver* resolver = nullptr;
    const base::Clock* clock = nullptr;
    Fetch fetch;
    StsMetrics metrics;
  };

  StsCache(World world, StsCacheOptions options);
  async::Task<void> Stop() { return fetching_.Stop(); }

  // `domain` in A-labels and lower case.
  async::Task<StsAnswer> Find(std::string domain);
  // The domain's policy has deferred a delivery. Domains often correct a policy and forget to change its id, so the
  // next Find() fetches it again. It stays in force unless that fetch succeeds.
  void Suspect(const std::string& domain);

  // All policies in force as a text, for the time after a restart; the others are forgotten.
  std::string Save();
  // Takes over those of such a text. What of it cannot be read is left out.
  void Load(std::string_view text);
  // Grows with each change of what Save() gives.
  std::uint64_t version() const { return version_; }

 private:
  struct Known {
    std::string id;
    std::shared_ptr<const StsPolicy> policy;
    base::WallTime fetched_at{};
    bool is_suspect = false;
  };
  struct Failure {
    std::string_view kind;
    base::SteadyTime at{};
  };
  // One fetch, which several mails may wait for.
  struct Fetching {
    explicit Fetching(async::Executor executor) : ended(executor) {}
    async::Notifier ended;
    bool has_ended = false;
  };
  class Ending;

  // Null: there is none that is in force.
  const Known* InForce(const std::string& domain);
  bool IsInForce(const Known& known) const;
  StsAnswer AnswerOf(const std::string& domain);
  // Null: there are too many, or it failed a moment ago.
  std::shared_ptr<Fetching> Begin(const std::string& domain, const std::string& id);
  async::Task<void> Run(std::string domain, std::string id, std::shared_ptr<Fetching> fetching);
  void Keep(const std::string& domain, const std::string& id, StsPolicy policy);
  void Fail(const std::string& domain, std::string_view kind, const std::string& why);

  World world_;
  StsCacheOptions options_;
  base::BoundedTable<Known> known_;
  base::BoundedTable<Failure> failures_;
  std::map<std::string, std::shared_ptr<Fetching>> under_way_;
  std::uint64_t version_ = 0;
  async::TaskGroup fetching_;
};

}  // namespace deliver::tls_policy
