// The volume's scrub. Its status comes from memory, unless the owners of damaged mail are asked for.
#include <chrono>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "admin/commands.h"
#include "admin/commands/mail_holders.h"
#include "admin/control/json_values.h"
#include "admin/operations/node.h"

namespace admin {

namespace json = boost::json;

namespace {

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

Answer StartScrub(const NodeParts* parts, op::ScrubStart request) {
  CO_RETURN_IF_ERROR(parts->volume->BeginScrub(request.rate));
  co_return ToJson(parts->volume->Scrub());
}

Answer StopScrub(const NodeParts* parts) {
  parts->volume->EndScrub();
  co_return ToJson(parts->volume->Scrub());
}

Answer ShowScrub(const NodeParts* parts, op::ScrubStatus request) {
  const mffs::ScrubStatus status = parts->volume->Scrub();
  json::object out = ToJson(status);
  if (request.holders) CO_RETURN_IF_ERROR(co_await NameHolders(parts->store, &status, &out["findings"].as_array()));
  co_return out;
}

}  // namespace

void AddScrubCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::ScrubStart>(StartScrub, parts);
  table->Add<op::ScrubStop>(StopScrub, parts);
  table->Add<op::ScrubStatus>(ShowScrub, parts);
}

}  // namespace admin
