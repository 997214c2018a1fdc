#include "app/backup/site/replaced_volume.h"

#include <filesystem>
#include <system_error>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/login/login_state.h"
#include "app/cli/progress_bar.h"
#include "app/mffs/image.h"
#include "backup/partition_reader.h"
#include "backup/restore/row_keys.h"
#include "base/counted.h"
#include "node/scratch_folder.h"
#include "salvage/check.h"
#include "salvage/mail_state.h"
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
};

Result<> SurveyAccess(const store::SalvagedIndex& index, node::CarriedState* state) {
  ASSIGN_OR_RETURN(const std::vector<store::AccountValue> rows, index.ValuesOf(store::kSiteTableAccount));
  for (const store::AccountValue& row : rows) state->AddRow(row);
  ASSIGN_OR_RETURN(const std::vector<store::ListedAccount> all, index.Accounts());
  for (const store::ListedAccount& one : all) {
    if (accounts::LoginState::Of(one.password_hash).is_locked) state->locked.push_back(one.account.id);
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

Result<VolumeSurvey> SurveyVolume(const Invocation& invocation, bool is_quiet, const node::NodeConfig& config,
                                  const BackupReach& reach, const UidNexts& uid_nexts) {
  const node::ScratchFolder scratch(config.data_folder);
  ProgressBar bar(invocation, is_quiet);
  VolumeSurvey survey;
  salvage::MailCheckOptions options{.scratch_folder = scratch.path()};
  options.progress = [&bar](std::string_view /*step*/, std::uint64_t done, std::uint64_t total) {
    bar.Update("reading the present volume", ProgressUnit::kThings, done, total);
  };
  options.inspect = [&](salvage::MailState* state) -> Result<> {
    RETURN_IF_ERROR(SurveyAccess(state->mailboxes(), &survey.state));
    return SurveyMail(state, reach, uid_nexts, &survey);
  };
  mffs::Findings findings(0);
  const auto check = [&](mffs::BlockDevice* device) { return salvage::CheckMail(device, options, &findings); };
  ASSIGN_OR_RETURN(const auto checked, WithImage<salvage::MailCheck>(config.VolumePath(), check));
  survey.is_of_site = reach.volume ? checked.volume.geometry.uuid == *reach.volume : survey.state.site == reach.site;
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
  if (survey.error().code() != Errc::kCorrupt && !options.allows_newer_mail) {
    return Error(survey.error().code(),
                 fmt::format("{} may have mail that the backup lacks, but cannot be read: {}; to "
                             "replace it all the same, add --allow-newer-mail",
                             path, why));
  }
  invocation.Warn(fmt::format("posthorn: no locks, erasures or legal holds can be read from {}: {}\n", path, why));
  return VolumeSurvey();
}

// An earlier restore may have left its state to a node that has not run since, or have failed.
void AddWaitingState(const node::NodeConfig& config, const std::string& site,
                     std::optional<node::CarriedState>* state) {
  const Result<node::CarriedState> waiting = node::ReadCarriedState(config);
  if (!waiting || (!*state && waiting->site != site)) return;
  node::CarriedState& all = *state ? **state : state->emplace(node::CarriedState{.site = site});
  all.locked.insert(all.locked.end(), waiting->locked.begin(), waiting->locked.end());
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
  std::optional<node::CarriedState> carried;
  if (survey.is_of_site) carried = std::move(survey.state);
  const std::string site = reach.volume ? mffs::ToString(*reach.volume) : reach.site;
  if (carried) carried->site = site;
  AddWaitingState(config, site, &carried);
  if (carried && options.confirms_erased) carried->erased.clear();
  return carried;
}

std::string DescribeRestoredAccess(const std::optional<node::CarriedState>& carried) {
  if (!carried) {
    return "accounts, passwords, tokens, roles, locks, forwarding and legal holds are those of the backup's time; "
           "repeat every later revocation, removal, erasure and hold, and check `posthorn token list`, `role list`, "
           "`forwarding list` and `hold list`";
  }
  return "the node takes over the locks, erasures and legal holds of the replaced volume when it starts, and locks the "
         "accounts that were removed; passwords, tokens, roles and forwarding are those of the backup's time, so "
         "repeat every later revocation, and check `posthorn token list`, `role list` and `forwarding list`";
}

}  // namespace app
