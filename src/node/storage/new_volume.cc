#include "node/storage/new_volume.h"

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "accounts/site.h"
#include "base/checked_clock.h"
#include "base/replace_file.h"
#include "mail/address/spam_trap.h"
#include "node/node_parts.h"

namespace node {
namespace {

// After this long, senders have given up on deferred mail anyway.
constexpr std::chrono::days kUsualQueueLifetime{5};
// Otherwise the mark is empty.
constexpr std::string_view kHasRestoredAccounts = "Single accounts were restored. Others may be missing.\n";
constexpr std::string_view kKeyOfMissingAccounts = "restore";

// What a node can do on an empty volume. That decides which stored accounts show that its site is new.
enum class SiteKind : std::uint8_t {
  kStoredAccounts,   // Nothing.
  kFirstAccount,     // It creates one account on every new volume.
  kGateway,          // It relays, and may never get an account.
  kCreatesAccounts,  // Mail, logins or `restore --account` create them, so none shows anything.
};

SiteKind KindOfSite(const NodeConfig& config) {
  if (!config.auto_create_accounts.empty() || !config.directories.empty()) return SiteKind::kCreatesAccounts;
  if (!config.first_account_address.empty()) return SiteKind::kFirstAccount;
  const bool relays = !config.relay_domains.empty() || !config.trusted_networks.empty();
  return config.domains.empty() && relays ? SiteKind::kGateway : SiteKind::kStoredAccounts;
}

bool UsesMark(const NodeConfig& config) {
  return config.cluster_listen.empty() && config.dev_accounts.empty();
}

std::string PathOfMark(const NodeConfig& config) {
  return config.data_folder + "/new-volume";
}

std::string WhyNewVolumeDefers(SiteKind kind, const std::string& mark) {
  constexpr std::string_view kIfItHadData = "if it had data, stop it and mount its disk or restore a backup";
  if (kind == SiteKind::kStoredAccounts) {
    return fmt::format(
        "this node found no data and has no account, so it defers logins and mail for unknown recipients: {}; on a new "
        "site run `posthorn user add`; if it needs no accounts, delete {}",
        kIfItHadData, mark);
  }
  return fmt::format(
      "this node found no data, so it defers mail for unknown recipients: {}; on a new site {}delete {}, or wait five "
      "days",
      kIfItHadData, kind == SiteKind::kFirstAccount ? "add a second account, " : "", mark);
}

// The account of the spam traps does not count, because any client can have it created.
async::Task<base::Result<bool>> HasAccountOfOperator(const Node::Parts* parts, SiteKind kind) {
  if (kind == SiteKind::kCreatesAccounts) co_return false;
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> accounts, co_await parts->store->ListAccounts("", 3));
  const auto is_trap = [](const store::Account& account) { return account.address == mail::kSpamTrapAccount; };
  co_return std::ranges::count_if(accounts, std::not_fn(is_trap)) >= (kind == SiteKind::kFirstAccount ? 2 : 1);
}

struct Mark {
  base::WallTime written_at;
  bool has_restored_accounts = false;
};

// Errors: kNotFound if the operator has deleted it.
base::Result<Mark> ReadMark(const std::string& path) {
  struct stat file{};
  if (::stat(path.c_str(), &file) == 0)
    return Mark{base::WallTime(std::chrono::seconds(file.st_mtime)), file.st_size > 0};
  return errno == ENOENT ? base::Error(base::Errc::kNotFound, path) : base::ErrnoError("read " + path, errno);
}

async::Task<base::Result<bool>> UnmarkIfConfirmed(Node::Parts* parts, SiteKind kind) {
  const std::string path = PathOfMark(parts->config);
  // Before the mark is read, because a restore writes to the mark before it creates its account.
  ASSIGN_OR_CO_RETURN(const bool has_account, co_await HasAccountOfOperator(parts, kind));
  ASSIGN_OR_CO_RETURN(const base::Result<Mark> mark,
                      co_await parts->file_worker.Run([path] { return ReadMark(path); }));
  if (!mark && mark.error().code() == base::Errc::kNotFound) co_return true;
  CO_RETURN_IF_ERROR(mark);
  if (mark->has_restored_accounts)
    parts->join_gate->Change(JoinGate::Reason::kUnconfirmedSite, WhyNewVolumeDefers(SiteKind::kCreatesAccounts, path));
  const bool serves = kind != SiteKind::kStoredAccounts || mark->has_restored_accounts;
  const bool has_waited = serves && base::AgeOf(*parts->world.clock, mark->written_at) >= kUsualQueueLifetime;
  if (!has_waited && (!has_account || mark->has_restored_accounts)) co_return false;
  // After a failure the next start tries again.
  base::Ignore(co_await parts->file_worker.Run([path] { return ::unlink(path.c_str()); }));
  co_return true;
}

// If one of several marks is deleted, the other nodes put the row back.
async::Task<base::Result<>> ShareMarkWithCluster(Node::Parts* parts) {
  if (parts->cluster->member() == nullptr) co_return base::Result<>();
  const std::string path = PathOfMark(parts->config);
  ASSIGN_OR_CO_RETURN(const base::Result<Mark> mark,
                      co_await parts->file_worker.Run([path] { return ReadMark(path); }));
  if (!accounts::IsNotFound(mark)) CO_RETURN_IF_ERROR(mark);
  const auto row = accounts::FindRow<MissingAccounts>(parts->mail->site_table(), kKeyOfMissingAccounts);
  std::vector<store::ValueChange> changes;
  if (!mark && row) changes.push_back(accounts::RemoveRow<MissingAccounts>(kKeyOfMissingAccounts));
  if (mark && mark->has_restored_accounts && (!row || row->restored_at < mark->written_at))
    changes.push_back(accounts::PutRow(kKeyOfMissingAccounts, MissingAccounts{.restored_at = mark->written_at}));
  CO_RETURN_IF_ERROR(
      co_await accounts::ChangeInBatches(parts->mail.get(), store::kSiteTableAccount, std::move(changes)));
  co_return base::Result<>();
}

}  // namespace

base::Result<> MarkNewVolume(const NodeConfig& config) {
  if (UsesMark(config)) return base::ReplaceFile(PathOfMark(config), "");
  std::error_code failed;
  std::filesystem::remove(PathOfMark(config), failed);  // It was that of an earlier volume.
  return {};
}

base::Result<> MarkRestoredVolume(const NodeConfig& config, const std::optional<std::string>& mark) {
  std::error_code failed;
  const bool may_lack_accounts = mark && !mark->empty();  // That counts on every node, as in ReadNewVolumeMark().
  // Older releases have not recorded the mark. This kind of site loses it again as soon as it finds its accounts.
  if (!(UsesMark(config) || may_lack_accounts) || (!mark && KindOfSite(config) != SiteKind::kStoredAccounts)) {
    std::filesystem::remove(PathOfMark(config), failed);
    return {};
  }
  std::filesystem::create_directories(config.data_folder, failed);
  return base::ReplaceFile(PathOfMark(config), mark.value_or(""));
}

std::optional<std::string> ReadNewVolumeMark(const NodeConfig& config) {
  const base::Result<Mark> mark = ReadMark(PathOfMark(config));
  // A restore that has lost accounts also marks a node with `cluster.listen`.
  if (!mark || !(UsesMark(config) || mark->has_restored_accounts)) return std::nullopt;
  return std::string(mark->has_restored_accounts ? kHasRestoredAccounts : "");
}

base::Result<> KeepMarkDespiteAccounts(const NodeConfig& config) {
  return base::ReplaceFile(PathOfMark(config), kHasRestoredAccounts);
}

std::optional<JoinGate::World> GateOfNewVolume(Node::Parts* parts) {
  const std::string mark = PathOfMark(parts->config);
  const std::optional<std::string> text = ReadNewVolumeMark(parts->config);
  if (!text || (text->empty() && parts->replicas != nullptr)) return std::nullopt;
  const SiteKind kind = text->empty() ? KindOfSite(parts->config) : SiteKind::kCreatesAccounts;
  return JoinGate::World{
      .executor = parts->executor(),
      .reason = kind == SiteKind::kStoredAccounts ? JoinGate::Reason::kNoAccount : JoinGate::Reason::kUnconfirmedSite,
      .is_confirmed = std::bind_front(UnmarkIfConfirmed, parts, kind),
      .share = std::bind_front(ShareMarkWithCluster, parts),
      .why = WhyNewVolumeDefers(kind, mark)};
}

bool ClusterLacksAccounts(const Node::Parts& parts) {
  const store::SiteTable& table = parts.mail->site_table();
  if (!table.MayHave(MissingAccounts::kName)) return false;
  const auto row = accounts::FindRow<MissingAccounts>(table, kKeyOfMissingAccounts);
  return row && base::AgeOf(*parts.world.clock, row->restored_at) < kUsualQueueLifetime;
}

}  // namespace node
