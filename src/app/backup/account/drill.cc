#include "app/backup/account/drill.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <unordered_set>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "app/backup/account/current_account.h"
#include "app/cli/pages.h"
#include "app/program_clock.h"
#include "mail/address/archive_shard.h"

namespace app {

using backup::RunAccount;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// Each costs reads of its own, however little mail it has.
constexpr std::size_t kDrilledAccountsMax = 100;

}  // namespace

std::vector<std::string> DrillReport::AllProblems() const {
  std::vector<std::string> all = problems;
  for (const Account& account : accounts) {
    for (const std::string& problem : account.problems) all.push_back(account.address + ": " + problem);
  }
  return all;
}

Result<DrillReport> Drill::Run() {
  ASSIGN_OR_RETURN(const bool is_own, IsOwnSite(node_, run_->stored.header.site));
  if (!is_own) return Error(Errc::kInvalid, fmt::format("backup {} is of another site than this node", run_->name));
  ASSIGN_OR_RETURN(accounts_, backup::RunAccounts::Open(run_->repository, run_->stored, ProgramClock().WallNow()));
  RETURN_IF_ERROR(ReadFiles());
  ASSIGN_OR_RETURN(const backup::RunAccountList list, accounts_->List());
  if (!list.is_complete) report_.problems.emplace_back("it lacks a partition, or its list of accounts is damaged");
  ASSIGN_OR_RETURN(const std::vector<RunAccount> chosen, ChooseAccounts(list.accounts));
  report_.next = options_.start;
  for (const RunAccount& account : chosen) {
    if (report_.bytes >= options_.bytes) break;
    RETURN_IF_ERROR(Compare(account));
  }
  // A site that went back to an older state may have accounts that were purged before this run.
  if (std::ranges::none_of(report_.accounts, &ComparedAccount::is_of_other_era))
    RETURN_IF_ERROR(FindMissingAccounts(list.accounts));
  return std::move(report_);
}

Result<> Drill::ReadFiles() {
  for (const backup::SavedNode& node : accounts_->manifest().nodes) {
    for (const backup::SavedFile& file : node.files) {
      const Result<std::string> bytes = backup::ReadSavedFile(accounts_->repository(), file);
      if (!bytes && bytes.error().code() != Errc::kCorrupt) return Error(bytes.error());
      if (!bytes)
        report_.problems.push_back(fmt::format("the file {} is damaged", file.path.empty() ? file.name : file.path));
      report_.files += 1;
    }
  }
  return {};
}

Result<std::vector<RunAccount>> Drill::ChooseAccounts(std::vector<RunAccount> all) const {
  if (options_.accounts.empty()) {
    std::ranges::rotate(all, std::ranges::lower_bound(all, options_.start.account, {}, &RunAccount::id));
    all.resize(std::min(all.size(), kDrilledAccountsMax));
    return all;
  }
  std::vector<RunAccount> chosen;
  for (const std::string& name : options_.accounts) {
    const auto found = std::ranges::find_if(
        all, [&name](const RunAccount& one) { return one.address == name || accounts::KeyOf(one.id) == name; });
    if (found == all.end()) return Error(Errc::kNotFound, fmt::format("backup {} has no account {}", run_->name, name));
    chosen.push_back(*found);
    std::ranges::copy_if(all, std::back_inserter(chosen), [&found](const RunAccount& one) {
      return mail::IsShardAddress(one.address) && accounts::AccountOfKey(one.address) == found->id;
    });
  }
  return chosen;
}

Result<> Drill::Compare(const RunAccount& account) {
  AccountComparison::Budget budget{.first_message = account.id == options_.start.account ? options_.start.message : 0,
                                   .bytes = options_.bytes - report_.bytes};
  budget.on_read =
      [this, total = std::min(options_.bytes, accounts_->manifest().TotalSizes().mail_bytes)](std::uint64_t bytes) {
        report_.bytes += bytes;
        options_.progress(report_.bytes, std::max(total, report_.bytes));
      };
  const auto source = BackupSource::Open({.run = run_, .accounts = accounts_.get(), .id = account.id});
  // That reads the whole site table, which is the same for all accounts.
  if (source && report_.accounts.empty()) {
    const auto& senders = (*source)->reader().ReadSettings().listed_senders;
    if (!senders) report_.problems.push_back("the site's settings cannot be read: " + senders.error().message());
  }
  Result<ComparedAccount> compared =
      source ? AccountComparison(node_, accounts_.get(), source->get(), std::move(budget)).Run()
             : Error(source.error());
  if (!compared && compared.error().code() != Errc::kCorrupt) return std::move(compared).error();
  if (!compared) compared = ComparedAccount{.problems = {compared.error().message()}};
  report_.next = compared->next_message ? DrillPosition{account.id, *compared->next_message}
                                        : DrillPosition{store::AccountId(account.id.value() + 1)};
  report_.accounts.push_back({*std::move(compared), account.id, account.address});
  return {};
}

Result<> Drill::FindMissingAccounts(const std::vector<RunAccount>& all) {
  std::unordered_set<std::string_view> saved;
  for (const RunAccount& account : all) saved.insert(account.address);
  std::vector<std::string> missing;
  std::string after;
  do {
    ASSIGN_OR_RETURN(const auto page, node_->Call("user.list", {{"after", after}, {"limit", 1000}}));
    for (const boost::json::object& row : RowsOf(page, "accounts")) {
      std::string address = TextOf(row, "address");
      ASSIGN_OR_RETURN(const bool is_missing, saved.contains(address) ? false : IsMissing(address, all));
      if (is_missing) missing.push_back(std::move(address));
    }
    after = TextOf(page, "next");
  } while (!after.empty());
  if (!missing.empty()) report_.problems.push_back("it lacks the accounts " + accounts::NameSome(missing));
  return {};
}

// The account may have been created or renamed after the run.
Result<bool> Drill::IsMissing(const std::string& address, const std::vector<RunAccount>& all) {
  const Result<AccountListing> account = ListAccount(node_, address);
  if (!account && account.error().code() == Errc::kNotFound) return false;
  RETURN_IF_ERROR(account);
  const store::AccountId id = IdOf(*account);
  if (std::ranges::binary_search(all, id, {}, &RunAccount::id)) return false;
  const Result<bool> existed = accounts_->HasGiven(store::PartitionOf(id), store::NumberOf(id));
  return existed || existed.error().code() != Errc::kCorrupt ? existed : true;
}

}  // namespace app
