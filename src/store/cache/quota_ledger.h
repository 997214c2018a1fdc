// QuotaLedger: what accounts have and may have, known without asking RocksDB.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <unordered_map>

#include "base/guarded.h"
#include "base/hash_victim.h"
#include "store/log/changeset.h"
#include "store/quota.h"
#include "store/types.h"

namespace store {

// Says for most mail that it surely has room, so that its delivery is acknowledged when it is committed
// (docs/design/storage.md, "Commit and apply"): such room is set aside until the apply has counted the mail. For mail
// that may not fit only its apply can tell, and is waited for.
//
// Thread: any: sessions ask here without a hop. Changed by applies as they become visible, filled by look-ups, both on
// the store's shard. Memory: a bounded number of accounts.
class QuotaLedger {
 public:
  explicit QuotaLedger(std::uint32_t accounts_max) : books_(accounts_max) {}

  // What is configured; for entries from now on.
  void SetRule(const QuotaRule& rule);
  QuotaRule rule() const;

  // ---- What is known ----
  void Applied(const Effects::QuotaChange& change);
  void Arrived(const Effects::Arrival& arrival);
  // A look-up notes evictions() before it asks; if an account was dropped meanwhile, the answer may be older than what
  // was known, and is not kept. `index`: of the last entry that it has seen.
  std::uint64_t evictions() const;
  void Keep(AccountId account, const QuotaRow& row, std::uint64_t index, std::uint64_t evictions_before);
  bool Knows(AccountId account) const;
  // With what is set aside. Nothing: it is not known.
  std::optional<Recipient> Describe(AccountId account) const;
  // Its accounts.
  void Forget(replog::PartitionId partition);
  // Known accounts that have no room for any mail.
  std::uint64_t full_accounts() const;

  // ---- Accounts with too much deleted mail (DeletedMail::TreatAsFull) ----
  // HasRoom() and Describe() show exactly these as full. SurelyTakes() ignores it, so accepted mail is delivered.
  void TreatAsFull(std::set<AccountId> accounts);
  std::set<AccountId> treated_as_full() const;

  // ---- Room ----
  // By what is applied or set aside: what RCPT is told. An account that is not known has room.
  bool HasRoom(AccountId account, const Usage& more) const;
  // Whether more would not fit however much its owner removed.
  bool IsTooMuch(AccountId account, const Usage& more) const;
  // Whether the account has room, with whatever is on its way, and no Sieve script. False: only an apply can tell.
  bool SurelyTakes(AccountId account, const Usage& more) const;
  // For mail that surely has room, until its apply is visible (Arrived) or it came to nothing.
  void SetAside(AccountId account, const Usage& more);
  void GiveBack(AccountId account, const Usage& more);

  // Mail that comes to some account of a partition while this lives. `more` is empty: nobody knows how much.
  class Passage {
   public:
    Passage(QuotaLedger* ledger, replog::PartitionId partition, std::optional<Usage> more);
    ~Passage();
    Passage(const Passage&) = delete;
    Passage& operator=(const Passage&) = delete;

   private:
    QuotaLedger* ledger_;
    replog::PartitionId partition_;
    std::optional<Usage> more_;
  };

 private:
  struct Known {
    Usage usage;
    OwnQuota own;
    std::uint64_t values_revision = 0;
    std::uint64_t script_revision = 0;
    std::uint64_t index = 0;
    Usage set_aside;
    bool is_full = false;
  };
  struct Passing {
    Usage usage;
    std::uint32_t unknown = 0;
  };
  // What the lock is in front of.
  struct Books {
    explicit Books(std::uint32_t most) : accounts_max(most) {}
    void Put(AccountId account, const QuotaRow& row, std::uint64_t index);
    void CountFull(Known* known);
    void MakeRoom();
    void Drop(std::unordered_map<std::uint64_t, Known>::iterator known);
    // Null: it is not known.
    const Known* Find(AccountId account) const;

    std::uint32_t accounts_max;
    QuotaRule rule;
    std::unordered_map<std::uint64_t, Known> accounts;   // By AccountId.
    base::HashVictim victim;                             // Of those.
    std::unordered_map<std::uint32_t, Passing> passing;  // By partition.
    std::set<AccountId> treated_as_full;
    std::uint64_t evictions = 0;
    std::uint64_t full_accounts = 0;
  };

  mutable base::Guarded<Books> books_;
};

}  // namespace store
