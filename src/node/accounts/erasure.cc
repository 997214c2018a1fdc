#include "node/accounts/erasure.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/archive/shards.h"
#include "accounts/legal_hold.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/lifecycle/uid_validities.h"
#include "accounts/profile.h"
#include "accounts/tenure.h"
#include "admin/accounts/removal_commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/accounts.h"
#include "admin/operations/node.h"
#include "admin/queue/queue_walk.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/quarantine/quarantine.h"
#include "deliver/reports/bounces.h"
#include "gateway/sharing.h"
#include "node/accounts/erased_spans.h"
#include "node/backup/set_aside_volumes.h"

namespace node {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<>> DropFor(const Erasure::World* world, const queue::QueuedMail* mail,
                       const std::vector<history::AddressSpan>* spans) {
  std::vector<std::uint32_t> recipients;
  for (std::uint32_t i = 0; i < mail->recipients.size(); ++i) {
    const bool is_held_copy = mail->recipients[i].state == queue::RecipientState::kHeld &&
                              mail::IsCopyOfSentMail(mail->envelope.recipients[i].role);
    if (!is_held_copy && !deliver::held::IsInQuarantine(mail->recipients[i])) continue;
    const std::string account = world->account_of(mail->recipients[i].address);
    const auto has_it = [&](const history::AddressSpan& span) {
      return span.address == account && span.Has(mail->queued_at);
    };
    if (std::ranges::any_of(*spans, has_it)) recipients.push_back(i);
  }
  if (recipients.empty()) co_return Result<>();
  Result<> dropped = co_await world->parts->mail()->queues().Drop(mail->id, std::move(recipients));
  co_return accounts::IsNotFound(dropped) ? Result<>() : dropped;
}

Task<Result<>> DropHeldMail(const Erasure::World* world, const accounts::AccountChange* change) {
  ASSIGN_OR_CO_RETURN(auto spans,
                      co_await FindErasedSpans(world->parts->mail(), change->account.id, change->erased_addresses));
  // If the removal could not be recorded, nothing tells the account's mail from its successor's.
  if (change->has_successor) {
    std::erase_if(spans, [change](const history::AddressSpan& span) {
      return span.address == change->account.address && span.until == base::WallTime::max();
    });
  }
  admin::QueueWalk walk(world->parts->mail()->queues(), {});
  for (;;) {
    const auto mails = co_await walk.Next(1000);
    if (walk.missing() > 0)
      co_return Error(Errc::kBusy, "a queue of the cluster has no leader; see `posthorn cluster status`");
    if (mails.empty()) co_return Result<>();
    for (const queue::QueuedMail& mail : mails) CO_RETURN_IF_ERROR(co_await DropFor(world, &mail, &spans));
  }
}

// Those that nobody else has by now. A removal has taken their aliases away.
Task<Result<std::vector<std::string>>> FindUnusedFormerAddresses(gateway::Client* mail, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(id));
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(mail, account));
  std::vector<std::string> unused;
  for (const std::string& former : profile.former_addresses) {
    const Result<store::Account> other = co_await mail->FindAccount(former);
    if (!accounts::IsNotFound(other)) CO_RETURN_IF_ERROR(other);
    const bool is_free = !other && accounts::CheckIsNotDiverted(mail->site_table(), former);
    if (is_free || accounts::CurrentAddress(mail->site_table(), former) == account.address) unused.push_back(former);
  }
  co_return unused;
}

// For each partition the furthest that any node has come.
std::vector<std::pair<replog::PartitionId, replog::Index>> BarrierOf(const std::vector<json::object>& reports) {
  std::map<replog::PartitionId, replog::Index> furthest;
  for (const json::object& report : reports) {
    for (const json::value& row : report.at("applied").as_array()) {
      replog::Index& index =
          furthest[replog::PartitionId(static_cast<std::uint32_t>(admin::CountIn(row.as_object(), "partition")))];
      index = std::max(index, replog::Index(admin::CountIn(row.as_object(), "index")));
    }
  }
  return {furthest.begin(), furthest.end()};
}

// Each sentence has the time of the failure, so that it changes with every attempt.
std::vector<std::string> DescribeBlockedNodes(const std::vector<json::object>& reports,
                                              const std::vector<std::uint32_t>& nodes) {
  std::vector<std::string> sentences;
  for (const json::object& report : reports) {
    const std::uint64_t node = admin::CountIn(report, "node");
    if (!report.contains("blocked_at") || std::ranges::count(nodes, node) == 0) continue;
    sentences.push_back(fmt::format("overwriting failed{} at {}: {}", node == 0 ? "" : fmt::format(" on node {}", node),
                                    admin::StringIn(report, "blocked_at"), admin::StringIn(report, "trouble")));
  }
  std::ranges::sort(sentences);
  return sentences;
}

void LogFailedErasure(const base::Error& error) {
  base::LogWarning("erase_failed",
                   {{"error", error.message()}, {"do", "remove the cause; it is tried again by itself"}});
}

}  // namespace

void Erasure::AddTo(admin::CommandTable* table) {
  table->Add<admin::op::UserErase>(&Erasure::Begin, this);
  table->Add<admin::op::UserErasures>(&Erasure::List, this);
  table->Add<admin::op::NodeErasure>(&Erasure::Report, this);
  parts_->site->events->On("quarantine", accounts::Event::kErasure, std::bind_front(DropHeldMail, &world_));
}

service::Job Erasure::ErasingJob() {
  constexpr std::chrono::seconds kErasureRetriedEvery{30};
  return {.name = "erasures",
          .retry_min = kErasureRetriedEvery,
          .retry_max = kErasureRetriedEvery,
          .watches = [this] { return parts_->mail()->site_table().revision(); },
          .log_failure = LogFailedErasure,
          .has_own_finding = true,
          .run = [this] { return StepAndNoteTrouble(); }};
}

void Erasure::AddFindings(service::Findings* findings) const {
  if (!trouble_.empty())
    service::AddFinding(service::FindingCode::kErasureStalled, "an erasure is not done: " + trouble_, findings);
}

admin::Answer Erasure::Begin(admin::op::UserErase request) {
  gateway::Client* const mail = parts_->mail();
  ASSIGN_OR_CO_RETURN(const std::string address, co_await parts_->users->NameOf(request.address));
  // Until the account is gone, so that no hold is placed between the check and the removal.
  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  const Result<store::Account> account = co_await mail->FindAccount(address);
  if (!accounts::IsNotFound(account)) CO_RETURN_IF_ERROR(account);
  ASSIGN_OR_CO_RETURN(const Rows rows, co_await accounts::ListAllRows<ErasureRow>(mail));
  for (const auto& [id, row] : rows) {
    if (row.addresses.front() == address && request.id.empty() && (!account || account->id == row.account))
      co_return ToJson(id, row);
  }
  accounts::AccountChange change{.account = account.value_or(store::Account{.address = address}),
                                 .actor = request.caller().actor};
  CO_RETURN_IF_ERROR(co_await Choose(&request, &change));
  ErasureRow row{.addresses = {change.account.address},
                 .account = change.account.id,
                 .partition = mail->PartitionOf(address),
                 .since = parts_->site->clock->WallNow()};
  if (row.account != store::AccountId()) {
    row.partition = store::PartitionOf(row.account);
    ASSIGN_OR_CO_RETURN(const std::vector<std::string> former, co_await FindUnusedFormerAddresses(mail, row.account));
    row.addresses.insert(row.addresses.end(), former.begin(), former.end());
    ASSIGN_OR_CO_RETURN(const accounts::ArchiveShards shards, co_await accounts::ReadShards(mail, row.account));
    row.shard_numbers = shards.numbers;
  }
  const std::string id = base::RandomHex(8);
  CO_RETURN_IF_ERROR(co_await accounts::Commit(parts_->site, {accounts::PutRow(id, row)}));
  CO_RETURN_IF_ERROR(co_await RemoveAccount(&row));
  json::object answer = ToJson(id, row);
  if (!change.warnings.empty()) answer["warnings"] = admin::JsonTexts(change.warnings);
  co_return answer;
}

Task<Result<>> Erasure::Choose(const admin::op::UserErase* request, accounts::AccountChange* change) {
  const std::string address = change->account.address;
  const bool exists = change->account.id != store::AccountId();
  if (!request->removed && (!exists || !request->id.empty())) {
    co_return Error(Errc::kNotFound,
                    fmt::format("there is no {}account {}; --removed overwrites what a removed account has left",
                                exists ? "such " : "", address));
  }
  if (!request->removed) co_return co_await parts_->site->events->Check(accounts::Event::kErasure, change);
  const auto removed = co_await admin::FindRemovedAccount(parts_, request->id.empty() ? address : request->id, {});
  if (!accounts::IsNotFound(removed) || !request->id.empty()) CO_RETURN_IF_ERROR(removed);
  if (!removed && exists)
    co_return Error(Errc::kExists, fmt::format("there is an account {}; leave out --removed to erase it", address));
  if (removed && removed->row.address != address &&
      accounts::AddressToReturnTo(parts_->mail()->site_table(), removed->row) != address)
    co_return Error(Errc::kNotFound, "that removed account had another address than " + address);
  // The API has checked the caller's role only against the account that has the address now.
  if (removed && !change->actor.empty() && !admin::IsOrdinaryRemoval(parts_, removed->row, accounts::DomainOf(address)))
    co_return Error(Errc::kDenied,
                    "this removed account had a role, or is an archive's or another domain's; purge it first");
  // Its traces are under the address that it had, also if its domain has been renamed since.
  change->account =
      removed ? store::Account{.id = removed->id, .address = removed->row.address} : store::Account{.address = address};
  co_return co_await parts_->site->events->Check(accounts::Event::kPurge, change);
}

admin::Answer Erasure::List(admin::op::UserErasures request) {
  store::AccountQuery wanted;
  wanted.domains = request.domains;
  ASSIGN_OR_CO_RETURN(Rows rows,
                      co_await accounts::ListRows<ErasureRow>(parts_->mail(), {.limit = store::kSiteRowsMax}));
  std::erase_if(rows, [&wanted](const auto& one) { return !wanted.Matches(one.second.addresses.front()); });
  std::vector<json::object> reports;
  if (!rows.empty()) reports = co_await parts_->every_node->Run("node.erasure", {});
  json::array erasures;
  for (const auto& [id, row] : rows) {
    json::object erasure = ToJson(id, row);
    const std::vector<std::string> warnings = DescribeBlockedNodes(reports, NodesLeft(row));
    if (!warnings.empty()) erasure["warnings"] = admin::JsonTexts(warnings);
    erasures.push_back(std::move(erasure));
  }
  json::array nodes;
  for (json::object& report : reports) {
    report.erase("applied");
    report.erase("blocked_at");
    nodes.push_back(std::move(report));
  }
  co_return json::object{{"erasures", std::move(erasures)}, {"nodes", std::move(nodes)}};
}

admin::Answer Erasure::Report() {
  json::array applied;
  for (const auto& [partition, index] : world_.keepers.log->AppliedIndexes()) {
    applied.push_back(json::object{{"partition", partition.value()}, {"index", index.value()}});
  }
  json::object report{{"node", parts_->every_node->self()},
                      {"percent", percent_},
                      {"trouble", admin::JsonText(trouble_)},
                      {"applied", std::move(applied)}};
  if (blocked_at_) report["blocked_at"] = admin::JsonTime(*blocked_at_);
  co_return report;
}

json::object Erasure::ToJson(const std::string& id, const ErasureRow& row) const {
  const std::vector<std::uint32_t> left = NodesLeft(row);
  return {{"id", id},
          {"address", admin::JsonText(row.addresses.front())},
          {"since", admin::JsonTime(row.since)},
          {"step", row.is_removed() ? "overwriting" : "removing"},
          {"waits_for", json::array(left.begin(), left.end())}};
}

std::vector<std::uint32_t> Erasure::NodesLeft(const ErasureRow& row) const {
  std::vector<std::uint32_t> nodes = parts_->every_node->nodes();
  std::erase_if(nodes, [&row](std::uint32_t node) { return std::ranges::count(row.nodes_done, node) > 0; });
  return nodes;
}

// An erasure that waits has not failed, and looks each second whether it can go on.
Task<Result<service::NextRun>> Erasure::StepAndNoteTrouble() {
  const Result<> done = co_await Step();
  const auto has_failed_with = [&done](Errc code) { return !done && done.error().code() == code; };
  const bool waits_for_copy = has_failed_with(Errc::kExists);
  if (waits_for_copy && done.error().message() != trouble_) LogFailedErasure(done.error());
  trouble_ = done ? std::string() : done.error().message();
  const bool is_blocked = waits_for_copy || has_failed_with(Errc::kNoSpace) || has_failed_with(Errc::kCorrupt);
  blocked_at_ = is_blocked ? std::optional(parts_->site->clock->WallNow()) : std::nullopt;
  if (!waits_for_copy && !has_failed_with(Errc::kBusy)) CO_RETURN_IF_ERROR(done);
  if (done && !parts_->mail()->site_table().MayHave(ErasureRow::kName)) co_return service::NextRun::WhenWoken();
  co_return service::NextRun::After(std::chrono::seconds(1));
}

Task<Result<>> Erasure::Step() {
  ASSIGN_OR_CO_RETURN(Rows rows, co_await accounts::ListAllRows<ErasureRow>(parts_->mail()));
  Result<> result;
  Rows due;
  for (const auto& [id, row] : rows) {
    const store::Account erased{.id = row.account, .address = row.addresses.front()};
    if (const Result<> allowed = co_await accounts::CheckNotHeld(parts_->mail(), erased); !allowed) {
      result = Error(Errc::kBusy, allowed.error().message());
      if (accounts::IsRefusalForHold(allowed.error()) && world_.is_coordinator())
        CO_RETURN_IF_ERROR(co_await CancelIfAccountIsLeft(id, row));
      continue;
    }
    const std::vector<std::uint32_t> left = NodesLeft(row);
    if (row.is_removed() && std::ranges::count(left, parts_->every_node->self()) > 0) due.emplace_back(id, row);
    if (!world_.is_coordinator() || (row.is_removed() && !left.empty())) continue;
    if (Result<> done = co_await (row.is_removed() ? Finish(id, row) : Remove(id, row)); !done)
      result = std::move(done);
  }
  if (!due.empty()) CO_RETURN_IF_ERROR(co_await Overwrite(std::move(due)));
  co_return result;
}

// After a crash or a failure a hold can overtake an erasure. Lifting it, perhaps years later, must not erase anybody.
Task<Result<>> Erasure::CancelIfAccountIsLeft(std::string id, ErasureRow row) {
  if (row.is_removed() || row.account == store::AccountId()) co_return Result<>();
  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  const Result<store::Account> account = co_await parts_->mail()->FindAccount(row.account);
  if (accounts::IsNotFound(account)) co_return Result<>();
  CO_RETURN_IF_ERROR(account);
  base::LogWarning("erase_cancelled", {{"id", id}, {"do", "run `posthorn user erase` again when the hold is lifted"}});
  co_return co_await Close(std::move(id), row.addresses.front(), "user.erase.cancelled");
}

Task<Result<>> Erasure::RemoveAccount(const ErasureRow* row) {
  if (row->account != store::AccountId()) {
    accounts::AccountChange change{.account = {.id = row->account}};
    const Result<> deleted = co_await accounts::DeleteAccount(parts_->site, &change);
    if (!accounts::IsNotFound(deleted)) CO_RETURN_IF_ERROR(deleted);
  }
  co_return co_await accounts::EraseTombstones(parts_->site, row->account, row->addresses);
}

// What is kept by address is left alone if the address has a new account by now.
Task<Result<>> Erasure::Remove(std::string id, ErasureRow row) {
  gateway::Client* const mail = parts_->mail();
  const std::string address = row.addresses.front();
  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await RemoveAccount(&row));
  const Result<store::Account> successor = co_await mail->FindAccount(address);
  if (!accounts::IsNotFound(successor)) CO_RETURN_IF_ERROR(successor);
  // First, because it fails until the mail is purged, and the handlers need not be repeated that often.
  CO_RETURN_IF_ERROR(co_await mail->ForgetAddress(address));
  const accounts::ArchiveShards shards{.archive = row.account, .numbers = row.shard_numbers};
  for (const std::string& shard : shards.ShardAddresses()) CO_RETURN_IF_ERROR(co_await mail->ForgetAddress(shard));
  accounts::AccountChange change{.account = {.id = row.account, .address = address},
                                 .erased_addresses = row.addresses,
                                 .has_successor = successor.has_value(),
                                 .erased_at = row.since};
  CO_RETURN_IF_ERROR(co_await parts_->site->events->Run(accounts::Event::kErasure, &change));
  std::vector<store::ValueChange> changes;
  if (!successor) {
    changes = accounts::PlanErasureOfTenures(mail->site_table(), row.addresses);
    changes.push_back(accounts::RemoveRow<store::Placement>(address));
    changes.push_back(accounts::RemoveRow<accounts::UsedUidValidities>(address));
  }
  row.barrier = BarrierOf(co_await parts_->every_node->Run("node.erasure", {}));
  row.removed = parts_->site->clock->WallNow();
  changes.push_back(accounts::PutRow(id, row));
  co_return co_await accounts::Commit(parts_->site, std::move(changes));
}

Task<Result<>> Erasure::Finish(std::string id, ErasureRow row) {
  CO_RETURN_IF_ERROR(co_await Close(id, row.addresses.front(), "user.erase.done"));
  base::LogInfo("account_erased", {{"id", id}});
  co_return Result<>();
}

Task<Result<>> Erasure::Close(std::string id, std::string address, std::string action) {
  const accounts::AuditEntry entry{.actor = "posthorn",
                                   .source = world_.keepers.config->HostName(),
                                   .action = std::move(action),
                                   .target = std::move(address)};
  co_await parts_->audit->Add(entry, std::chrono::seconds(5));
  co_return co_await accounts::Commit(parts_->site, {accounts::RemoveRow<ErasureRow>(id)});
}

// One pass over the volume serves all erasures that wait for it.
Task<Result<>> Erasure::Overwrite(Rows rows) {
  if (!std::ranges::all_of(rows, [this](const auto& one) { return overwritten_.contains(one.first); })) {
    percent_ = 0;
    for (const auto& [id, row] : rows) CO_RETURN_IF_ERROR(co_await ReleaseTraces(&world_.keepers, &row));
    CO_RETURN_IF_ERROR(co_await WipeVolume(&world_.keepers, [this](std::uint64_t done, std::uint64_t total) {
      percent_ = 100 * done / std::max<std::uint64_t>(total, 1);
    }));
    for (const auto& [id, row] : rows) overwritten_.insert(id);
  }
  ASSIGN_OR_CO_RETURN(const std::optional<std::string> copies,
                      co_await parts_->site->worker->Run(
                          [config = *world_.keepers.config] { return DescribeSetAsideVolumes(config); }));
  if (copies) co_return Error(Errc::kExists, *copies);
  overwritten_.clear();
  for (const auto& [id, row] : rows) {
    CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<ErasureRow>(
        parts_->site, id, [self = parts_->every_node->self()](std::optional<ErasureRow>& stored) {
          if (stored && std::ranges::count(stored->nodes_done, self) == 0) stored->nodes_done.push_back(self);
          return Result<>();
        }));
  }
  co_return Result<>();
}

}  // namespace node
