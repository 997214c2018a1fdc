// KeyRing: the keys of all domains, which of them sign, and whether the DNS has their records.
// docs/design/mail-flow.md, "DKIM signing"
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/result.h"
#include "deliver/signing/domain_key.h"
#include "filter/sender/dkim/dkim_signer.h"
#include "net/resolver.h"
#include "service/service.h"
#include "store/mail_store.h"

namespace deliver {

enum class KeyState : std::uint8_t {
  kWaiting,  // For its record. The one before signs on.
  kSigning,
  kOld,  // Replaced. Mail that it has signed may still be on its way.
};

// What the DNS had in the place of a key's record when it was last asked.
struct RecordLook {
  enum class State : std::uint8_t { kNotAsked, kThere, kMissing, kOther, kUnknown };
  State state = State::kNotAsked;
  std::string found{};  // With kOther what stands there, with kUnknown why there was no answer: a stranger's bytes.
};

// Compares the TXT records at a key's name with `record` (SigningKey::RecordText). Any other record beside the right
// one makes it kOther, because a verifier may use either (RFC 6376 §3.6.2.2).
RecordLook CompareKeyRecords(const net::DnsAnswer& answer, std::string_view record);

struct KeyReport {
  DomainKey key;
  KeyState state = KeyState::kWaiting;
  std::optional<base::WallTime> record_can_go{};  // Of an old one.
  RecordLook look{};
};

struct NewKey {
  std::string domain;  // As DomainKey has it.
  filter::sender::KeyType type = filter::sender::KeyType::kRsa;
  std::string selector{};       // Empty: one that says the day.
  std::string pem{};            // An existing key; empty: a new one is made.
  bool signs_now = false;       // Without a look at the DNS.
  bool is_provisional = false;  // Nobody has asked for the key. Its selector records that.
};

// A key signs from the moment that the DNS was seen to have its record, so that nobody finds a signature without one.
// The newest of its domain and type signs; the record of the one before has to stay for kRecordKept more.
//
// Thread: the store's shard. Call Load() first. The keys lie in the store, and what is held here is what the store has.
class KeyRing final : public service::Service {
 public:
  // All borrowed.
  struct World {
    store::MailStore* store = nullptr;
    const base::Clock* clock = nullptr;
    async::WorkerPool* worker = nullptr;  // Makes keys, which takes long.
    // One that has not heard yet that a record is missing.
    std::function<async::Task<base::Result<std::shared_ptr<net::Resolver>>>()> fresh_resolver;
  };
  using Signer = std::shared_ptr<const filter::sender::DkimSigner>;

  // As long as mail may wait at other servers, and be forwarded by them.
  static constexpr std::chrono::hours kRecordKept{7 * 24};
  static constexpr std::chrono::minutes kLookEvery{5};      // While a key waits.
  static constexpr std::chrono::hours kLookAgainEvery{24};  // For the records of all.

  explicit KeyRing(World world);

  // Keys that cannot be read are left out and told of in the log. Again: takes over what has changed in the store, and
  // the others sign meanwhile. Errors: those of the store.
  async::Task<base::Result<>> Load();
  // The coordinator looks for records from time to time.
  std::vector<service::Job> Jobs() override;

  // Those that sign mail of a domain: its own, else those of the next domain above it that has some.
  std::vector<Signer> SignersOf(std::string_view domain) const;
  bool is_empty() const { return keys_.empty(); }
  // Another one whenever others may sign.
  std::uint64_t version() const { return version_; }

  // By domain, the newest first. An empty domain: all.
  std::vector<KeyReport> List(std::string_view domain) const;
  // Errors: kInvalid (the domain, the PEM, or a selector that is bad or reserved), kExists (the selector), those of the
  // store.
  async::Task<base::Result<KeyReport>> Add(NewKey wanted);
  // Creates a key that waits for its record, unless the domain has one or a domain above signs for it. Errors: as
  // Add().
  async::Task<base::Result<>> AddFirstKey(std::string domain);
  // Returns the domain's only key if AddFirstKey() has created it and it has never signed. No mail depends on such a
  // key, so the operator's own choice may take its place.
  std::optional<KeyReport> ProvisionalKeyOf(std::string_view domain) const;
  // Lets a key sign without a look at the DNS. Errors: kNotFound, those of the store.
  async::Task<base::Result<KeyReport>> SignNow(DomainKey key);
  // kNotFound.
  async::Task<base::Result<>> Remove(std::string domain, std::string selector);
  // Asks the DNS now: keys whose records are there sign from now on, and old ones without a record are forgotten after
  // this. Errors: of the store, and of a resolver that cannot be made.
  async::Task<base::Result<std::vector<KeyReport>>> Check(std::string domain);

 private:
  struct Held {
    DomainKey key;
    Signer signer;
    RecordLook look{};
  };
  // By domain and selector.
  using Name = std::pair<std::string, std::string>;

  async::Task<base::Result<>> LoadKey(std::string name);
  base::Result<> Hold(DomainKey key);
  void Sort();
  KeyReport ReportOn(const Held& held) const;
  // The key of the same domain and type that signs after this one; null: none does.
  const DomainKey* SuccessorOf(const DomainKey& key) const;
  std::string FreeSelector(const NewKey& wanted, base::WallTime made) const;
  async::Task<RecordLook> LookFor(net::Resolver* resolver, std::string name, std::string record) const;
  async::Task<base::Result<>> Settle(Name name, RecordLook look);
  async::Task<base::Result<>> BeginToSign(DomainKey key);
  bool HasWaiting() const;
  async::Task<base::Result<service::NextRun>> CheckIfDue();

  World world_;
  std::map<Name, Held> keys_;
  std::map<std::string, std::uint64_t> loaded_;                      // Names of the store's values, and their stamps.
  std::map<std::string, std::uint64_t> lost_;                        // The same of those that the log has told of.
  std::map<std::string, std::vector<Signer>, std::less<>> signing_;  // By domain.
  std::uint64_t version_ = 0;
  base::SteadyTime checked_all_at_;
};

}  // namespace deliver
