// posthorn mffs repair: makes a damaged volume one that a node starts on. docs/reference/storage.md
#include "salvage/repair.h"

#include <ctime>
#include <filesystem>
#include <fstream>
#include <memory>
#include <utility>

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "app/mffs/commands.h"
#include "app/mffs/findings.h"
#include "app/mffs/image.h"
#include "mffs/check/segment_survey.h"
#include "mffs/check/undo_file.h"
#include "mffs/device/device_file.h"
#include "mffs/device/open_device.h"
#include "node/scratch_folder.h"

namespace app {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// Exit codes beside 0 and kExitUsage, which is also "could not begin".
constexpr int kExitMailIsLost = 1;
constexpr int kExitWouldRepair = 3;  // A dry run that found something to do; no mail is lost.
constexpr int kExitNotRepairable = 4;

// What a run knows at its end.
struct Outcome {
  salvage::RepairReport report;
  std::size_t sectors = 0;
  bool is_written = false;
};

struct Job {
  const CommandCall* call;
  std::string keep;
  salvage::RepairOptions with;
  mffs::Findings changed;
  mffs::Findings left;
};

// Nothing reaches the device before all is known, and what is there is in the undo file.
Task<Result<Outcome>> Run(mffs::BlockDevice* device, Job* job) {
  mffs::OverlayDevice overlay(co_await asio::this_coro::executor, device);
  Outcome outcome;
  ASSIGN_OR_CO_RETURN(outcome.report, co_await salvage::Repair(&overlay, job->with, &job->changed, &job->left));
  outcome.sectors = overlay.sectors().size();
  if (!job->call->Flag("write") || !outcome.report.will_start || overlay.writes().empty()) co_return outcome;
  ASSIGN_OR_CO_RETURN(const mffs::Undo undo, co_await mffs::TakeUndo(&overlay, device, mffs::kSurveyDeadline));
  CO_RETURN_IF_ERROR(mffs::StoreUndo(undo, job->keep));
  CO_RETURN_IF_ERROR(co_await mffs::ApplyWrites(&overlay, device, mffs::kSurveyDeadline));
  outcome.is_written = true;
  co_return outcome;
}

// The undo file that a repair makes: beside the volume, unless one is named.
Result<std::string> UndoFileOf(const CommandCall& call) {
  if (!call.Text("keep").empty()) return call.Text("keep");
  std::string folder = std::filesystem::path(call.Text("path")).parent_path().string();
  if (folder.empty()) folder = ".";
  if (call.Flag("write") && mffs::LiesInMemory(folder)) {
    return Error(Errc::kInvalid, fmt::format("{} is on a RAM file system: an undo file beside the volume would be gone "
                                             "when the machine restarts; name one on a disk, with --keep FILE",
                                             folder));
  }
  return fmt::format("{}.undo-{}", call.Text("path"), std::time(nullptr));
}

Task<Result<std::size_t>> PutBack(mffs::BlockDevice* device, const mffs::Undo* undo) {
  CO_RETURN_IF_ERROR(co_await mffs::ApplyUndo(undo, device, mffs::kSurveyDeadline));
  co_return undo->ChangedSectors();
}

// Like WithImage, for writing.
template <class T, class F>
Result<T> WithVolume(const std::string& path, F make) {
  const QuietLog quiet;
  async::Shard shard("mffs");
  auto device = mffs::OpenDevice(shard.executor(), path, {});
  if (!device.has_value()) return ExplainBusy(std::move(device).error(), path);
  return async::RunToEnd<T>(&shard, make(device->get()));
}

int ExitCodeOf(const Job& job, const Outcome& outcome) {
  if (!outcome.report.will_start) return kExitNotRepairable;
  const bool is_lost = job.left.count(mffs::Severity::kDamage) > 0 || job.changed.count(mffs::Severity::kDamage) > 0;
  if (is_lost) return kExitMailIsLost;
  return outcome.report.has_changed && !outcome.is_written ? kExitWouldRepair : kExitOk;
}

json::object ToJson(const Job& job, const Outcome& outcome) {
  json::object out;
  out["path"] = admin::JsonText(job.call->Text("path"));
  out["changed"] = outcome.report.has_changed;
  out["written"] = outcome.is_written;
  out["will_start"] = outcome.report.will_start;
  out["sectors"] = outcome.sectors;
  if (outcome.is_written) out["undo_file"] = admin::JsonText(job.keep);
  out["superblocks"] = outcome.report.superblocks;
  out["dropped_records"] = outcome.report.dropped_records;
  out["released_records"] = outcome.report.released_records;
  out["replaced_entries"] = outcome.report.replaced_entries;
  out["mails_in_mailboxes"] = outcome.report.check.mails_in_mailboxes;
  out["mails_in_queue"] = outcome.report.check.mails_in_queue;
  out["mails_damaged"] = outcome.report.check.mails_damaged;
  out["repairs"] = FindingsToJson(job.changed);
  out["left"] = FindingsToJson(job.left);
  return out;
}

std::string Count(std::uint64_t count, std::string_view one, std::string_view many) {
  return fmt::format("{} {}", count, count == 1 ? one : many);
}

std::string Sectors(std::uint64_t count) {
  return Count(count, "sector", "sectors");
}

// What to do is what docs/reference/storage.md says of exit code 4.
std::string NotRepairable(const Job& job) {
  std::string text = "NOT REPAIRABLE: a node would not start even then, so nothing was written. ";
  if (job.with.index_folder.empty()) {
    text +=
        "If the index folder of the node is there (`index` in its data_folder), try `--index FOLDER` first: it has "
        "what the volume has lost of mailboxes. Else s";
  } else {
    text += "The index folder is no help. S";
  }
  text += fmt::format(
      "ave the mail with `posthorn mffs rescue {} DIRECTORY`, format a new volume, make the accounts again and put the "
      "mails back from DIRECTORY",
      job.call->Text("path"));
  return text;
}

std::string Verdict(const Job& job, const Outcome& outcome, int exit_code) {
  if (exit_code == kExitNotRepairable) {
    return NotRepairable(job);
  }
  if (!outcome.report.has_changed) {
    return exit_code == kExitOk ? "there is nothing to repair"
                                : "a node can start on it as it is, but MAIL IS DAMAGED: see above";
  }
  std::string text = outcome.is_written
                         ? fmt::format("repaired: {} written; `posthorn mffs repair {} --undo {}` undoes it",
                                       Sectors(outcome.sectors), job.call->Text("path"), job.keep)
                         : fmt::format("nothing was written; with --write {} would be", Sectors(outcome.sectors));
  if (exit_code == kExitMailIsLost) {
    text += "; SOME MAIL IS LOST: before a node is started, save what is left of it with `posthorn mffs rescue`";
  }
  return text;
}

void Print(const Invocation& invocation, const Job& job, const Outcome& outcome, int exit_code) {
  PrintFindings(invocation, job.changed, true);
  PrintFindings(invocation, job.left, false);
  const salvage::RepairReport& report = outcome.report;
  invocation.Print(
      fmt::format("volume  {} rewritten, {} without a trace no longer counted\n"
                  "log     {} removed, {} replaced\n"
                  "mails   {} in mailboxes, {} in the queue, {} of them damaged\n"
                  "result  {}\n",
                  Count(report.superblocks, "superblock copy", "superblock copies"),
                  Count(report.dropped_records, "record", "records"),
                  Count(report.released_records, "damaged entry", "damaged entries"),
                  Count(report.replaced_entries, "lost one", "lost ones"), report.check.mails_in_mailboxes,
                  report.check.mails_in_queue, report.check.mails_damaged, Verdict(job, outcome, exit_code)));
}

// Beside the undo file; that it cannot be written harms nobody.
void StoreReport(const Invocation& invocation, const Job& job, const Outcome& outcome) {
  const std::string path = job.keep + ".json";
  std::ofstream file(path, std::ios::trunc);
  file << json::serialize(ToJson(job, outcome)) << '\n';
  file.close();
  if (!file) invocation.Fail(Error(Errc::kIo, "the report " + path + " could not be written"));
}

Result<> Undo(CommandCall* call) {
  const auto undo = mffs::LoadUndo(call->Text("undo"));
  if (!undo.has_value()) return call->FailWith(kExitUsage, undo.error());
  const auto put_back =
      WithVolume<std::size_t>(call->Text("path"), [&](mffs::BlockDevice* device) { return PutBack(device, &*undo); });
  RETURN_IF_ERROR(put_back);
  if (call->PrintsJson({{"sectors", *put_back}})) return {};
  call->invocation.Print(fmt::format("restored {}: the volume is as it was before the repair\n", Sectors(*put_back)));
  return {};
}

}  // namespace

Result<> MffsRepair(CommandCall* call) {
  if (!call->Text("undo").empty()) return Undo(call);
  auto keep = UndoFileOf(*call);
  if (!keep.has_value()) return call->FailWith(kExitUsage, keep.error());
  const node::ScratchFolder scratch(call->Text("scratch"));
  ProgressBar bar(call->invocation, false);
  Job job{.call = call, .keep = *std::move(keep), .with = {}, .changed = mffs::Findings(), .left = mffs::Findings()};
  job.with = {.scratch_folder = scratch.path(),
              .index_folder = call->Text("index_folder"),
              .records_max = call->Number("records_max")};
  job.with.progress = [&bar](std::string_view step, std::uint64_t done, std::uint64_t total) {
    const bool is_bytes = step == "survey" || step == "blocks";
    bar.Update(step, is_bytes ? ProgressUnit::kBytes : ProgressUnit::kThings, done, total);
  };
  const auto run = [&job](mffs::BlockDevice* device) { return Run(device, &job); };
  auto outcome =
      call->Flag("write") ? WithVolume<Outcome>(call->Text("path"), run) : WithImage<Outcome>(call->Text("path"), run);
  bar.Finish();
  if (!outcome.has_value()) return call->FailWith(kExitUsage, std::move(outcome).error().In("cannot repair"));
  job.changed.Sort();
  job.left.Sort();
  call->exit_code = ExitCodeOf(job, *outcome);
  if (outcome->is_written) StoreReport(call->invocation, job, *outcome);
  if (!call->PrintsJson(ToJson(job, *outcome))) Print(call->invocation, job, *outcome, call->exit_code);
  return {};
}

}  // namespace app
