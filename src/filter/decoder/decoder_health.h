// DecoderHealth: tells trouble with the decoders, which the operator must hear of, from trouble with one file.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "filter/decoder/protocol.h"
#include "filter/decoder/settings.h"

namespace filter::decoder {

// Logs each kind of trouble once when it begins, and not again within kQuietTime. Thread: the owner's.
class DecoderHealth {
 public:
  // Anybody can send a file that exceeds a limit, so one or two in a row say nothing.
  static constexpr std::uint32_t kFailuresInARow = 3;
  static constexpr std::chrono::minutes kQuietTime{10};

  void See(FileFormat file_format, const Reply& reply, base::SteadyTime now);
  // A failure is reported until a file of its format is decoded, and skipped files for kQuietTime.
  std::vector<std::string> Warnings(const Settings& settings, base::SteadyTime now) const;

 private:
  struct OfFormat {
    std::uint32_t failures = 0;
    std::string warning{};  // Empty: it works.
    std::optional<base::SteadyTime> logged{};
  };

  std::array<OfFormat, 3> formats_{};  // Images, PDFs and archives.
  std::optional<base::SteadyTime> last_skipped_;
};

}  // namespace filter::decoder
