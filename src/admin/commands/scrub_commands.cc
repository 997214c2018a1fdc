#include "admin/commands/scrub_commands.h"

#include <chrono>
#include <functional>
#include <limits>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "admin/commands/mail_holders.h"
#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

namespace {

constexpr std::uint32_t kRateDefault = 32u << 20;  // Bytes a second.

json::value TimeOf(std::uint64_t seconds) {
  if (seconds == 0) return nullptr;
  return JsonTime(base::WallTime(std::chrono::seconds(static_cast<std::int64_t>(seconds))));
}

json::object ToJson(const mffs::Finding& finding) {
  json::object out{{"severity", ToString(finding.severity)}, {"kind", finding.kind}};
  out["sentence"] = JsonText(finding.sentence);
  if (finding.segment) out["segment"] = *finding.segment;
  if (finding.offset) out["offset"] = *finding.offset;
  if (finding.partition) out["partition"] = *finding.partition;
  if (finding.index) out["index"] = *finding.index;
  return out;
}

json::object ToJson(const MailHolder& holder) {
  return {{"address", JsonText(holder.address)}, {"mailbox", JsonText(holder.mailbox)}, {"uid", holder.uid}};
}

// Of records that bring no mail, and of what has its queue id in its sentence, nothing is said.
void AddHolders(const HarmedRecord& record, json::object* finding) {
  if (record.holders.empty() && !record.IsPart()) return;
  json::array holders;
  for (const MailHolder& holder : record.holders) holders.emplace_back(ToJson(holder));
  (*finding)["holders"] = std::move(holders);
  (*finding)["more_holders"] = record.more_holders;
}

// `findings` are those of the status, in their order.
async::Task<base::Result<>> NameHolders(store::MailStore* store, const mffs::ScrubStatus* status,
                                        json::array* findings) {
  std::vector<HarmedRecord> records;
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < status->findings.size(); ++i) {
    const mffs::Finding& finding = status->findings[i];
    if (finding.kind != "mail" || !finding.partition || !finding.index || !finding.segment) continue;
    records.push_back(
        {.partition = replog::PartitionId(*finding.partition), .index = *finding.index, .segment = *finding.segment});
    positions.push_back(i);
  }
  if (records.empty()) co_return base::Result<>();
  CO_RETURN_IF_ERROR(co_await FindHolders(store, &records));
  for (std::size_t i = 0; i < records.size(); ++i) AddHolders(records[i], &findings->at(positions[i]).as_object());
  co_return base::Result<>();
}

}  // namespace

void ScrubCommands::AddTo(CommandTable* table) {
  table->Add(
      "scrub.start",
      {.effect = Effect::kChanges, .arguments = {"rate"}, .handler = std::bind_front(&ScrubCommands::Start, this)});
  table->Add("scrub.stop",
             {.effect = Effect::kChanges, .arguments = {}, .handler = std::bind_front(&ScrubCommands::Stop, this)});
  table->Add(
      "scrub.status",
      {.effect = Effect::kReads, .arguments = {"holders"}, .handler = std::bind_front(&ScrubCommands::Status, this)});
}

ScrubCommands::Answer ScrubCommands::Start(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::uint32_t rate,
                      arguments.Count("rate", kRateDefault, std::numeric_limits<std::uint32_t>::max()));
  CO_RETURN_IF_ERROR(volume_->BeginScrub(rate));
  co_return ToJson(volume_->Scrub());
}

ScrubCommands::Answer ScrubCommands::Stop(Arguments) {
  volume_->EndScrub();
  co_return ToJson(volume_->Scrub());
}

ScrubCommands::Answer ScrubCommands::Status(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const bool with_holders, arguments.Flag("holders"));
  const mffs::ScrubStatus status = volume_->Scrub();
  json::object out = ToJson(status);
  if (with_holders) CO_RETURN_IF_ERROR(co_await NameHolders(store_, &status, &out["findings"].as_array()));
  co_return out;
}

json::object ToJson(const mffs::ScrubStatus& status) {
  json::object out;
  out["on"] = status.is_on;
  out["requested"] = status.is_requested;
  out["bytes_per_second"] = status.bytes_per_second;
  out["pass_bytes_done"] = status.pass_bytes_done;
  out["pass_bytes_total"] = status.pass_bytes_total;
  out["bytes_read"] = status.bytes_read;
  out["passes_ended"] = status.passes_ended;
  out["bad_sectors"] = status.bad_sectors;
  out["lost_records"] = status.lost_records;
  out["pass_began"] = TimeOf(status.pass_began);
  out["last_pass_ended"] = TimeOf(status.last_pass_ended);
  json::array findings;
  for (const mffs::Finding& finding : status.findings) findings.emplace_back(ToJson(finding));
  out["findings"] = std::move(findings);
  return out;
}

}  // namespace admin
