#include "filter/decoder/decoder_health.h"

#include <utility>

#include <fmt/format.h>

#include "base/log.h"

namespace filter::decoder {
namespace {

constexpr std::string_view kBusyWarning =
    "more PDFs and images arrive than the filter can decode, so some are delivered without a look at their links";
constexpr std::array kUnseen = {"links in images", "links in PDFs", "programs in archives"};

bool IsRecent(const std::optional<base::SteadyTime>& time, base::SteadyTime now) {
  return time && now - *time < DecoderHealth::kQuietTime;
}

}  // namespace

void DecoderHealth::See(FileFormat file_format, const Reply& reply, base::SteadyTime now) {
  if (reply.outcome == Outcome::kSkipped) {
    if (!IsRecent(last_skipped_, now)) base::LogWarning("filter_decoders_busy", {{"problem", kBusyWarning}});
    last_skipped_ = now;
    return;
  }
  OfFormat& format = formats_.at(std::to_underlying(file_format));
  if (reply.outcome == Outcome::kDecoded || reply.outcome == Outcome::kUnreadable) {
    format = {.logged = format.logged};
    return;
  }
  format.failures += 1;
  if (reply.outcome != Outcome::kUnavailable && format.failures < kFailuresInARow) return;
  const bool is_new = format.warning.empty();
  format.warning =
      fmt::format("the filter does not see the {}: {}", kUnseen.at(std::to_underlying(file_format)), reply.problem);
  if (!is_new || IsRecent(format.logged, now)) return;
  format.logged = now;
  base::LogWarning("filter_decoder_failed", {{"problem", format.warning}});
}

std::vector<std::string> DecoderHealth::Warnings(const Settings& settings, base::SteadyTime now) const {
  std::vector<std::string> warnings;
  for (const FileFormat format : {FileFormat::kPdf, FileFormat::kImage, FileFormat::kArchive}) {
    const std::string& warning = formats_.at(std::to_underlying(format)).warning;
    if (settings.Decodes(format) && !warning.empty()) warnings.push_back(warning);
  }
  if (IsRecent(last_skipped_, now)) warnings.emplace_back(kBusyWarning);
  return warnings;
}

}  // namespace filter::decoder
