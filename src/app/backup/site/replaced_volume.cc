#include "app/backup/site/replaced_volume.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <set>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/legal_hold.h"
#include "accounts/login/login_state.h"
#include "app/cli/progress_bar.h"
#include "app/mffs/image.h"
#include "backup/partition_reader.h"
#include "backup/restore/row_keys.h"
#include "base/counted.h"
#include "node/scratch_folder.h"
#include "node/storage/replaced_modseq.h"
#include "salvage/check.h"
#include "salvage/mail_state.h"
#include "store/engine/fresh_ids.h"
#include "store/index/rows.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

struct VolumeSurvey {
  node::CarriedState state;
  bool is_of_site = false;
  std::uint64_t mails = 0;
  std::uint64_t newer_mails = 0;  // If it is of the backup's site.
  bool is_origin = false;         // The backup was taken of this very volume.
  std::uint64_t highest_modseq = 0;
};

Result<> SurveyAccess(const store::SalvagedIndex& index, node::CarriedState* state) {
  ASSIGN_OR_RETURN(const std::vector<store::AccountValue> rows, index.ValuesOf(store::kSiteTableAccount));
  for (const store::AccountValue& row : rows) state->AddRow(row);
  ASSIGN_OR_RETURN(const std::vector<store::ListedAccount> all, index.Accounts());
  for (const store::ListedAccount& one : all) {
    if (!accounts::LoginState::Of(one.password_hash).is_locked) continue;
    ASSIGN_OR_RETURN(const std::vector<store::AccountValue> values, index.ValuesOf(one.account.id));
    state->AddLocked(one.account.id, values);
  }
  return {};
}

Result<> SurveyMail(salvage::MailState* volume, const BackupReach& reach, const UidNexts& uid_nexts,
                    VolumeSurvey* survey) {
  const auto count = [survey](bool is_newer) {
    survey->mails += 1;
    survey->newer_mails += is_newer ? 1 : 0;
  };
  volume->mailboxes().Rewind();
  for (;;) {
    ASSIGN_OR_RETURN(const std::optional<store::SalvagedMessage> message, volume->mailboxes().Next());
    if (!message) break;
    const auto mailbox = store::MakeId<store::MailboxId>(message->partition, message->mailbox);
    const auto saved = uid_nexts.find({mailbox, message->uid_validity});
    const bool has_later_uid = saved == uid_nexts.end() || message->uid >= saved->second;
    count(reach.read_uid_nexts ? has_later_uid : message->internal_date > reach.time);
  }
  const salvage::QueueReplay& queues = volume->queues();
  for (auto mail = queues.Next({}, {}); mail; mail = queues.Next(mail->first, mail->second.index))
    count(mail->second.queued_at > reach.time);
  return {};
}

Result<std::set<store::AccountId>> FindHeldAccounts(const store::SalvagedIndex& index) {
  const auto table = std::make_unique<store::SiteTable>();
  ASSIGN_OR_RETURN(const std::vector<store::AccountValue> rows, index.ValuesOf(store::kSiteTableAccount));
  for (const store::AccountValue& row : rows) table->Put(row.name, row.bytes);
  ASSIGN_OR_RETURN(const std::vector<store::ListedAccount> all, index.Accounts());
  std::set<store::AccountId> held;
  for (const store::ListedAccount& one : all) {
    if (accounts::IsHeld(*table, one.account)) held.insert(one.account.id);
  }
  return held;
}

// What was deleted before the backup is in it, and so is what a mailbox had then.
bool IsNewerThanBackup(const store::DeletedItem& item, const BackupReach& reach, const UidNexts& uid_nexts) {
  if (item.deleted_at <= reach.time) return false;
  if (item.uid == 0) return true;  // The message was never in a mailbox.
  if (!reach.read_uid_nexts) return item.internal_date > reach.time;
  const auto saved = uid_nexts.lower_bound({item.mailbox, 0});
  return saved == uid_nexts.end() || saved->first.first != item.mailbox || item.uid >= saved->second;
}

// Deleted mail that a hold keeps must not be lost, so it counts like that in mailboxes.
Result<> SurveyHeldMail(const store::SalvagedIndex& index, const BackupReach& reach, const UidNexts& uid_nexts,
                        VolumeSurvey* survey) {
  if (survey->state.holds.empty()) return {};
  ASSIGN_OR_RETURN(const std::set<store::AccountId> held, FindHeldAccounts(index));
  return index.VisitDeletedItems([&](store::AccountId account, const store::DeletedItem& item) {
    if (!held.contains(account) || !store::IsMessage(item.kind)) return;
    survey->mails += 1;
    survey->newer_mails += IsNewerThanBackup(item, reach, uid_nexts) ? 1 : 0;
  });
}

Result<VolumeSurvey> SurveyVolume(const Invocation& invocation, bool is_quiet, const node::NodeConfig& config,
                                  const BackupReach& reach, const UidNexts& uid_nexts) {
  const node::ScratchFolder scratch(config.data_folder);
  ProgressBar bar(invocation, is_quiet);
  VolumeSurvey survey;
  // No limit but the memory: beyond one, nothing could be carried over.
  salvage::MailCheckOptions options{.scratch_folder = scratch.path(), .records_max = UINT32_MAX};
  options.progress = [&bar](std::string_view /*step*/, std::uint64_t done, std::uint64_t total) {
    bar.Update("reading the present volume", ProgressUnit::kThings, done, total);
  };
  options.inspect = [&](salvage::MailState* state) -> Result<> {
    RETURN_IF_ERROR(SurveyAccess(state->mailboxes(), &survey.state));
    ASSIGN_OR_RETURN(survey.highest_modseq, state->mailboxes().HighestModseq());
    RETURN_IF_ERROR(SurveyHeldMail(state->mailboxes(), reach, uid_nexts, &survey));
    return SurveyMail(state, reach, uid_nexts, &survey);
  };
  mffs::Findings findings(0);
  const auto check = [&](mffs::BlockDevice* device) { return salvage::CheckMail(device, options, &findings); };
  ASSIGN_OR_RETURN(const auto checked, WithImage<salvage::MailCheck>(config.VolumePath(), check));
  const mffs::Uuid& uuid = checked.volume.geometry.uuid;
  survey.is_of_site = reach.volume ? uuid == *reach.volume : survey.state.site == reach.site;
  // A restore from the segment format keeps the volume's id, so there the id proves nothing.
  survey.is_origin = std::ranges::count(reach.volumes, mffs::ToString(uuid)) > 0;
  return survey;
}

// Returns an empty survey if there is no volume, or if the restore may go on without reading it.
Result<VolumeSurvey> SurveyIfReadable(const Invocation& invocation, const RestoreOptions& options,
                                      const node::NodeConfig& config, const BackupReach& reach) {
  const std::string path = config.VolumePath();
  std::error_code unknown;
  if (!std::filesystem::exists(path, unknown)) return VolumeSurvey();
  // Before the survey, so that an error of the backup's target is never taken for one of the volume.
  const bool needs_uids = reach.read_uid_nexts && !options.allows_newer_mail;
  ASSIGN_OR_RETURN(const UidNexts uid_nexts, needs_uids ? reach.read_uid_nexts() : UidNexts());
  Result<VolumeSurvey> survey = SurveyVolume(invocation, options.is_quiet, config, reach, uid_nexts);
  if (survey || survey.error().code() == Errc::kBusy) return survey;
  const std::string why = survey.error().message();
  if (survey.error().code() == Errc::kNoSpace) {
    return Error(Errc::kNoSpace,
                 fmt::format("the locks, erasures and legal holds of {} cannot be read: {}; make room in {}", path, why,
                             config.data_folder));
  }
  if (survey.error().code() != Errc::kCorrupt && !options.allows_newer_mail) {
    return Error(survey.error().code(),
                 fmt::format("{} may have mail that the backup lacks, but cannot be read: {}; to "
                             "replace it all the same, add --allow-newer-mail",
                             path, why));
  }
  invocation.Warn(fmt::format("posthorn: no locks, erasures or legal holds can be read from {}: {}\n", path, why));
  return VolumeSurvey();
}

// Two restores of one backup give the same ids to the accounts that are created after them, and an import can make
// their UIDVALIDITYs equal too. Only an id from before the first restore means one account in all the site's volumes.
// The node erases no account whose UIDVALIDITY it is not told.
void DoubtRepeatableIds(node::CarriedState* state) {
  for (auto& [account, inbox_uid_validity] : state->erased) {
    if (store::NumberOf(account) >= store::Raised(0, 0)) inbox_uid_validity = 0;
  }
}

// An earlier restore may have left its state to a node that has not run since, or have failed.
void AddWaitingState(const node::NodeConfig& config, const std::string& site, base::WallTime backup_time,
                     std::optional<node::CarriedState>* state) {
  Result<node::CarriedState> waiting = node::ReadCarriedState(config);
  if (!waiting || (!*state && waiting->site != site)) return;
  if (waiting->backup_time != backup_time) DoubtRepeatableIds(&*waiting);
  node::CarriedState& all = *state ? **state : state->emplace(node::CarriedState{.site = site});
  all.locked.insert(all.locked.end(), waiting->locked.begin(), waiting->locked.end());
  all.offboarded.insert(all.offboarded.end(), waiting->offboarded.begin(), waiting->offboarded.end());
  all.erased.insert(all.erased.end(), waiting->erased.begin(), waiting->erased.end());
  all.holds.insert(all.holds.end(), waiting->holds.begin(), waiting->holds.end());
}

}  // namespace

Result<UidNexts> ReadUidNexts(backup::Repository* repository, const backup::Manifest* manifest) {
  UidNexts uid_nexts;
  for (const backup::SavedPartition& partition : manifest->partitions) {
    if (partition.is_queue()) continue;
    const auto note = [&](const backup::Row& row) {
      if (store::MailboxRow mailbox; row.key.size() == backup::kRowNumberEnd && mailbox.DecodeFrom(row.value)) {
        const auto id = store::MakeId<store::MailboxId>(partition.id, backup::NumberOfRow(row));
        uid_nexts[{id, mailbox.uid_validity}] = mailbox.uid_next;
      }
      return Result<>();
    };
    const std::string prefix(1, static_cast<char>(store::RowKind::kMailbox));
    RETURN_IF_ERROR(backup::PartitionReader(repository, partition).VisitOtherRows(prefix, note));
  }
  return uid_nexts;
}

Result<std::optional<node::CarriedState>> ReviewReplacedVolume(const Invocation& invocation,
                                                               const RestoreOptions& options,
                                                               const node::NodeConfig& config,
                                                               const BackupReach& reach) {
  ASSIGN_OR_RETURN(VolumeSurvey survey, SurveyIfReadable(invocation, options, config, reach));
  const std::uint64_t newer = survey.is_of_site ? survey.newer_mails : survey.mails;
  if (newer > 0 && !options.allows_newer_mail) {
    return Error(Errc::kExists,
                 fmt::format("{} has {} that came or moved after the backup, so it was not replaced. `posthorn restore "
                             "--account` adds what is missing to the running site. To replace it all the same, save "
                             "that mail with `posthorn mffs rescue`, and add --allow-newer-mail",
                             config.VolumePath(), base::Counted(newer, "message")));
  }
  RETURN_IF_ERROR(node::RaiseReplacedModseq(config, survey.highest_modseq));
  if (!survey.is_origin) DoubtRepeatableIds(&survey.state);
  std::optional<node::CarriedState> carried;
  if (survey.is_of_site) carried = std::move(survey.state);
  const std::string site = reach.volume ? mffs::ToString(*reach.volume) : reach.site;
  if (carried) carried->site = site;
  AddWaitingState(config, site, reach.time, &carried);
  if (carried) carried->backup_time = reach.time;
  if (carried && options.confirms_erased) carried->erased.clear();
  return carried;
}

std::string DescribeRestoredAccess(const std::optional<node::CarriedState>& carried) {
  if (!carried) {
    return "accounts, passwords, tokens, roles, rights on folders, locks, forwarding and legal holds are those of "
           "the backup's time; repeat every later revocation, removal, erasure and hold, and check "
           "`posthorn token list`, `role list`, `acl list`, `forwarding list`, `hold list` and `filter dnsbl list`";
  }
  std::string text =
      "the node takes over the locks, erasures and legal holds of the replaced volume when it starts, locks the "
      "accounts that were removed, and logs what it cannot take over; passwords, tokens, roles, rights on folders and "
      "forwarding are those of the backup's time, so repeat every later revocation, and check `posthorn token list`, "
      "`role list`, `acl list`, `forwarding list` and `filter dnsbl list`";
  std::set<std::string> held;
  for (const auto& [key, bytes] : carried->holds) held.insert(node::NameOfHold(key, bytes));
  if (!held.empty()) {
    text += fmt::format(". The legal holds on {} cover only the accounts and the mail that the backup has",
                        fmt::join(held, ", "));
  }
  return text;
}

}  // namespace app
