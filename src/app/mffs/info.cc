#include "app/mffs/info.h"

#include <chrono>
#include <filesystem>
#include <fstream>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands/status_command.h"
#include "admin/control/json_values.h"
#include "app/cli/text.h"
#include "app/mffs/backup_image.h"
#include "app/mffs/commands.h"
#include "app/mffs/space_drawing.h"
#include "base/clock.h"
#include "mail/envelope/class.h"
#include "mffs/check/segment_survey.h"
#include "mffs/device/image/image_device.h"
#include "mffs/read/record_reader.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;

namespace {

json::object ToJson(const mffs::SpaceCounts& counts) {
  return {{"live_bytes", counts.live_bytes},         {"dead_bytes", counts.dead_bytes},
          {"overhead_bytes", counts.overhead_bytes}, {"unused_bytes", counts.unused_bytes},
          {"free_bytes", counts.free_bytes},         {"records", counts.records},
          {"live_records", counts.live_records}};
}

json::object ToJson(const mffs::StreamSpace& space) {
  json::object out = ToJson(space.counts);
  out["segments"] = space.segments;
  return out;
}

json::object SpaceToJson(const mffs::SpaceMap& map) {
  json::object streams;
  for (std::size_t i = 0; i < mffs::kStreamCount; ++i) {
    streams[mffs::ToString(static_cast<mffs::Stream>(i))] = ToJson(map.streams[i]);
  }
  json::array segments;
  segments.reserve(map.segments.size());
  for (std::size_t i = 0; i < map.segments.size(); ++i) {
    const mffs::SegmentSpace& segment = map.segments[i];
    json::object row{{"segment", i}, {"state", ToString(segment.state)}, {"generation", segment.generation}};
    if (segment.state != mffs::SegmentState::kFree) row["stream"] = mffs::ToString(segment.stream);
    for (auto& field : ToJson(segment.counts)) row.insert(field);
    segments.emplace_back(std::move(row));
  }
  return {{"segment_bytes", map.geometry.segment_bytes},
          {"streams", std::move(streams)},
          {"free_segments", ToJson(map.free)},
          {"total", ToJson(map.total)},
          {"segments", std::move(segments)}};
}

// What the node's own status says of it.
mffs::VolumeStatus StatusOf(const VolumeFacts& facts) {
  mffs::VolumeStatus status;
  status.space = {.capacity_bytes = facts.capacity_bytes(),
                  .live_bytes = facts.map.total.counts.live_bytes,
                  .free_segments = facts.map.free.segments,
                  .segments = facts.map.segments.size()};
  status.durable_lsn = facts.map.durable_lsn;
  status.corrupt_blocks = facts.map.recovery.corruptions.size();
  for (std::size_t i = 0; i < mffs::kStreamCount; ++i) {
    status.live_bytes_by_stream[i] = facts.map.streams[i].counts.live_bytes;
  }
  return status;
}

void AddRow(TextTable* table, std::string_view name, const mffs::StreamSpace& space) {
  table->AddRow({std::string(name), fmt::to_string(space.segments), ReadableBytes(space.counts.live_bytes),
                 ReadableBytes(space.counts.dead_bytes), ReadableBytes(space.counts.overhead_bytes),
                 ReadableBytes(space.counts.unused_bytes), ReadableBytes(space.counts.free_bytes),
                 fmt::to_string(space.counts.records), fmt::to_string(space.counts.live_records)});
}

void PrintSpace(const Invocation& invocation, const mffs::SpaceMap& map) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{"STREAM"},
                   {"SEGMENTS", kRight},
                   {"LIVE", kRight},
                   {"DEAD", kRight},
                   {"OVERHEAD", kRight},
                   {"UNUSED", kRight},
                   {"FREE", kRight},
                   {"RECORDS", kRight},
                   {"LIVE RECORDS", kRight}});
  for (std::size_t i = 0; i < mffs::kStreamCount; ++i) {
    AddRow(&table, mffs::ToString(static_cast<mffs::Stream>(i)), map.streams[i]);
  }
  AddRow(&table, "free segments", map.free);
  AddRow(&table, "all", map.total);
  invocation.out() << '\n' << table.ToString() << '\n';
}

json::object ToJson(const salvage::MailSpace& space) {
  return {{"mails", space.mails}, {"bytes", space.bytes}};
}

json::object ToJson(const salvage::ClassSpace& space) {
  json::object queued;
  for (const mail::ClassRule& rule : mail::kClassRules) {
    queued[rule.name] = ToJson(space.queued[static_cast<std::size_t>(rule.cls)]);
  }
  return {{"queued", std::move(queued)},
          {"leaving", ToJson(space.leaving)},
          {"mailboxes", ToJson(space.mailboxes)},
          {"shared", json::object{{"chunks", space.shared.chunks}, {"bytes", space.shared.bytes}}},
          {"log_bytes", space.log_bytes},
          {"own_bytes", space.own_bytes}};
}

void PrintClasses(const Invocation& invocation, const VolumeFacts& facts) {
  if (!facts.classes.has_value()) {
    invocation.out() << "space by class of mail is unknown: " << Printable(facts.classes_problem) << "\n\n";
    return;
  }
  const salvage::ClassSpace& space = *facts.classes;
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{"MAIL"}, {"MAILS", kRight}, {"LIVE", kRight}});
  const auto add = [&table](std::string name, const salvage::MailSpace& of) {
    table.AddRow({std::move(name), fmt::to_string(of.mails), ReadableBytes(of.bytes)});
  };
  for (const mail::ClassRule& rule : mail::kClassRules) {
    add(fmt::format("queued, {}", rule.name), space.queued[static_cast<std::size_t>(rule.cls)]);
  }
  add("leaving the queue", space.leaving);
  add("in mailboxes or expunged", space.mailboxes);
  table.AddRow({"shared chunks", "", ReadableBytes(space.shared.bytes)});
  table.AddRow({"no mail: the log", "", ReadableBytes(space.log_bytes)});
  table.AddRow({"no mail: checkpoints", "", ReadableBytes(space.own_bytes)});
  invocation.out() << table.ToString() << '\n';
}

base::Result<> WriteSvg(const VolumeFacts& facts, const std::string& volume, const std::string& svg) {
  std::error_code code;
  if (std::filesystem::equivalent(volume, svg, code)) {
    return Error(Errc::kInvalid, "--svg names the volume itself, which is never written to; give another file");
  }
  std::ofstream file(svg, std::ios::binary | std::ios::trunc);
  file << SvgMap(facts.map, facts.name);
  file.close();
  if (file.fail()) return Error(Errc::kIo, fmt::format("{} cannot be written; give another file", svg));
  return {};
}

void PrintFacts(const Invocation& invocation, const VolumeFacts& facts) {
  const mffs::RecoveryReport& recovery = facts.map.recovery;
  invocation.Print(fmt::format(
      "volume    {} ({})\n"
      "space     {} of {} used, {} of {} segments free\n"
      "recovery  {} records in {} blocks since the last checkpoint, {} ms{}{}\n",
      Printable(facts.name), ReadableBytes(facts.device_bytes), ReadableBytes(facts.map.total.counts.live_bytes),
      ReadableBytes(facts.capacity_bytes()), facts.map.free.segments, facts.map.segments.size(), recovery.records_found,
      recovery.blocks_scanned, recovery.took.count(), recovery.torn_tail ? "; the last write was incomplete" : "",
      recovery.ambiguous_tail ? "; THE LAST BLOCK IS DAMAGED" : ""));
  PrintSpace(invocation, facts.map);
  PrintClasses(invocation, facts);
  invocation.out() << TextMap(facts.map);
  for (const std::string& sentence : recovery.corruptions) {
    invocation.Print("damaged: " + Printable(sentence) + "\n");
  }
}

}  // namespace

std::string_view ToString(mffs::SegmentState state) {
  switch (state) {
    case mffs::SegmentState::kFree:
      return "free";
    case mffs::SegmentState::kOpen:
      return "open";
    case mffs::SegmentState::kSealed:
      return "sealed";
    case mffs::SegmentState::kEmpty:
      return "empty";
  }
  return "unknown";
}

json::object ToJson(const VolumeFacts& facts) {
  json::object out;
  out["path"] = admin::JsonText(facts.name);
  out["device_bytes"] = facts.device_bytes;
  out["volume"] = admin::ToJson(StatusOf(facts));
  out["recovery"] = admin::ToJson(facts.map.recovery);
  out["space"] = SpaceToJson(facts.map);
  if (facts.classes.has_value()) {
    out["classes"] = ToJson(*facts.classes);
  } else {
    out["classes_problem"] = admin::JsonText(facts.classes_problem);
  }
  return out;
}

async::Task<base::Result<VolumeFacts>> ReadVolumeFacts(mffs::BlockDevice* device) {
  VolumeFacts facts{.name = device->name(), .device_bytes = device->size_bytes(), .map = {}};
  salvage::ClassSurvey survey;
  ASSIGN_OR_CO_RETURN(facts.map, co_await mffs::ReadSpaceMap(
                                     device, [&survey](const mffs::RecordView& record) { survey.Add(record); }));
  base::Result<replog::OwnerState> state = replog::OwnerState();
  if (!facts.map.owner_state.empty()) state = replog::OwnerState::Decode(facts.map.owner_state);
  if (!state.has_value()) {
    facts.classes_problem = state.error().message();
    co_return facts;
  }
  mffs::ImageDevice image(co_await asio::this_coro::executor, device);
  const mffs::RecordReader reader(&image, facts.map.geometry, mffs::kSurveyDeadline);
  auto classes = co_await survey.Finish(*std::move(state), &reader);
  if (classes.has_value()) {
    facts.classes = *classes;
  } else {
    facts.classes_problem = classes.error().message();
  }
  co_return facts;
}

base::Result<> MffsInfo(CommandCall* call) {
  const base::SystemClock clock;
  const base::SteadyTime began = clock.SteadyNow();
  mffs::Findings lost;
  ASSIGN_OR_RETURN(VolumeFacts facts,
                   WithImageOrRun<VolumeFacts>(call->invocation, call->Text("path"), &lost, ReadVolumeFacts));
  for (const mffs::Finding& finding : lost.kept()) facts.map.recovery.corruptions.push_back(finding.sentence);
  facts.map.recovery.took = std::chrono::duration_cast<std::chrono::milliseconds>(clock.SteadyNow() - began);
  if (!call->Text("svg").empty()) RETURN_IF_ERROR(WriteSvg(facts, call->Text("path"), call->Text("svg")));
  if (!call->PrintsJson(ToJson(facts))) PrintFacts(call->invocation, facts);
  call->exit_code = facts.map.recovery.corruptions.empty() ? kExitOk : kExitFailed;
  return {};
}

}  // namespace app
