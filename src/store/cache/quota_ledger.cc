#include "store/cache/quota_ledger.h"

#include <algorithm>
#include <utility>

namespace store {

namespace {

constexpr Usage kSmallestMail{.bytes = 1, .mails = 1};

std::uint64_t IdOf(replog::PartitionId partition, std::uint32_t account) {
  return std::uint64_t{partition.value()} << 32 | account;
}

}  // namespace

void QuotaLedger::SetRule(const QuotaRule& rule) {
  books_.With([&rule](Books& books) {
    books.rule = rule;
    for (auto& [account, known] : books.accounts) books.CountFull(&known);
  });
}

QuotaRule QuotaLedger::rule() const {
  return books_.With([](const Books& books) { return books.rule; });
}

void QuotaLedger::Applied(const Effects::QuotaChange& change) {
  const std::uint64_t id = IdOf(change.partition, change.account);
  books_.With([&change, id](Books& books) {
    if (!change.is_gone) return books.Put(AccountId(id), change.row, change.index);
    // Nobody delivers to it any more, and its number does not come back.
    if (const auto known = books.accounts.find(id); known != books.accounts.end()) books.Drop(known);
  });
}

void QuotaLedger::Arrived(const Effects::Arrival& arrival) {
  GiveBack(AccountId(IdOf(arrival.partition, arrival.account)), arrival.usage);
}

void QuotaLedger::Forget(replog::PartitionId partition) {
  books_.With([partition](Books& books) {
    books.evictions += 1;
    for (auto known = books.accounts.begin(); known != books.accounts.end();) {
      const auto one = known++;
      if (PartitionOf(AccountId(one->first)) == partition) books.Drop(one);
    }
  });
}

std::uint64_t QuotaLedger::evictions() const {
  return books_.With([](const Books& books) { return books.evictions; });
}

void QuotaLedger::Keep(AccountId account, const QuotaRow& row, std::uint64_t index, std::uint64_t evictions_before) {
  books_.With([&](Books& books) {
    if (evictions_before != books.evictions) return;
    const Known* const known = books.Find(account);
    if (known != nullptr && known->index >= index) return;
    books.Put(account, row, index);
  });
}

std::optional<Recipient> QuotaLedger::Describe(AccountId account) const {
  return books_.With([account](const Books& books) -> std::optional<Recipient> {
    const Known* const known = books.Find(account);
    if (known == nullptr) return std::nullopt;
    Usage usage = known->usage + known->set_aside;
    // Other nodes answer RCPT by this usage.
    if (books.treated_as_full.contains(account))
      usage.bytes = std::max(usage.bytes, LimitsOf(known->own, books.rule.limits).bytes);
    return Recipient{.id = account,
                     .usage = usage,
                     .own_quota = known->own,
                     .values_revision = known->values_revision,
                     .script_revision = known->script_revision};
  });
}

bool QuotaLedger::Knows(AccountId account) const {
  return books_.With([account](const Books& books) { return books.Find(account) != nullptr; });
}

std::uint64_t QuotaLedger::full_accounts() const {
  return books_.With([](const Books& books) { return books.full_accounts; });
}

void QuotaLedger::TreatAsFull(std::set<AccountId> accounts) {
  books_.With([&accounts](Books& books) { books.treated_as_full = std::move(accounts); });
}

std::set<AccountId> QuotaLedger::treated_as_full() const {
  return books_.With([](const Books& books) { return books.treated_as_full; });
}

bool QuotaLedger::HasRoom(AccountId account, const Usage& more) const {
  return books_.With([&](const Books& books) {
    if (books.treated_as_full.contains(account)) return false;
    const Known* const known = books.Find(account);
    return known == nullptr ||
           store::HasRoom(known->usage + known->set_aside, more, LimitsOf(known->own, books.rule.limits));
  });
}

bool QuotaLedger::IsTooMuch(AccountId account, const Usage& more) const {
  return books_.With([&](const Books& books) {
    const Known* const known = books.Find(account);
    return known != nullptr && !store::HasRoom({}, more, LimitsOf(known->own, books.rule.limits));
  });
}

bool QuotaLedger::SurelyTakes(AccountId account, const Usage& more) const {
  return books_.With([&](const Books& books) {
    const Known* const known = books.Find(account);
    if (known == nullptr || known->script_revision != 0) return false;
    const QuotaLimits limits = LimitsOf(known->own, books.rule.limits);
    if (!limits.has_any()) return true;
    Usage all = known->usage + known->set_aside;
    const auto passing = books.passing.find(PartitionOf(account).value());
    if (passing != books.passing.end()) {
      if (passing->second.unknown > 0) return false;
      all += passing->second.usage;
    }
    return store::HasRoom(all, more, limits);
  });
}

void QuotaLedger::SetAside(AccountId account, const Usage& more) {
  books_.With([&](Books& books) { books.accounts[account.value()].set_aside += more; });
}

void QuotaLedger::GiveBack(AccountId account, const Usage& more) {
  books_.With([&](Books& books) {
    const auto found = books.accounts.find(account.value());
    if (found != books.accounts.end()) found->second.set_aside -= more;
  });
}

const QuotaLedger::Known* QuotaLedger::Books::Find(AccountId account) const {
  const auto found = accounts.find(account.value());
  return found == accounts.end() ? nullptr : &found->second;
}

void QuotaLedger::Books::Put(AccountId account, const QuotaRow& row, std::uint64_t index) {
  if (accounts_max == 0) return;
  if (!accounts.contains(account.value())) MakeRoom();
  Known& known = accounts[account.value()];
  known.usage = row.usage;
  known.own = row.own;
  known.values_revision = row.values_revision;
  known.script_revision = row.script_revision;
  known.index = index;
  CountFull(&known);
}

void QuotaLedger::Books::CountFull(Known* known) {
  const bool is_full = !store::HasRoom(known->usage, kSmallestMail, LimitsOf(known->own, rule.limits));
  if (is_full && !known->is_full) full_accounts += 1;
  if (!is_full && known->is_full) full_accounts -= 1;
  known->is_full = is_full;
}

// Any account will do for which nothing is set aside: what is dropped costs one look-up.
void QuotaLedger::Books::MakeRoom() {
  if (accounts.size() < accounts_max) return;
  for (std::size_t looked = 0; looked < accounts.size(); ++looked) {
    const auto known = victim.Find(accounts);
    if (known->second.set_aside != Usage()) continue;
    evictions += 1;
    Drop(known);
    return;
  }
}

void QuotaLedger::Books::Drop(std::unordered_map<std::uint64_t, Known>::iterator known) {
  if (known->second.is_full) full_accounts -= 1;
  accounts.erase(known);
}

QuotaLedger::Passage::Passage(QuotaLedger* ledger, replog::PartitionId partition, std::optional<Usage> more)
    : ledger_(ledger), partition_(partition), more_(more) {
  ledger_->books_.With([this](Books& books) {
    Passing& passing = books.passing[partition_.value()];
    if (more_.has_value()) {
      passing.usage += *more_;
    } else {
      passing.unknown += 1;
    }
  });
}

QuotaLedger::Passage::~Passage() {
  ledger_->books_.With([this](Books& books) {
    Passing& passing = books.passing[partition_.value()];
    if (more_.has_value()) {
      passing.usage -= *more_;
    } else {
      passing.unknown -= 1;
    }
  });
}

}  // namespace store
