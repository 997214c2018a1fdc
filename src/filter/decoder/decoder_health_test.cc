#include "filter/decoder/decoder_health.h"

#include <gtest/gtest.h>

namespace filter::decoder {
namespace {

constexpr FileFormat kOfPdf = FileFormat::kPdf;
constexpr base::SteadyTime kHealthStart{};

TEST(DecoderHealth, WarnsOfFailuresInARowUntilAFileIsDecoded) {
  DecoderHealth health;
  for (std::uint32_t i = 0; i < DecoderHealth::kFailuresInARow; ++i) {
    EXPECT_TRUE(health.Warnings({}, kHealthStart).empty());
    health.See(kOfPdf, {.outcome = Outcome::kAborted}, kHealthStart);
    health.See(FileFormat::kImage, {.outcome = Outcome::kDecoded}, kHealthStart);
  }
  EXPECT_EQ(health.Warnings({}, kHealthStart).size(), 1u);
  EXPECT_TRUE(health.Warnings({.decodes_pdfs = false}, kHealthStart).empty());
  health.See(kOfPdf, {.outcome = Outcome::kDecoded}, kHealthStart);
  EXPECT_TRUE(health.Warnings({}, kHealthStart).empty());
}

TEST(DecoderHealth, ForgetsSkippedFilesAfterAQuietTime) {
  DecoderHealth health;
  health.See(kOfPdf, {.outcome = Outcome::kSkipped}, kHealthStart);
  EXPECT_EQ(health.Warnings({}, kHealthStart).size(), 1u);
  EXPECT_TRUE(health.Warnings({}, kHealthStart + DecoderHealth::kQuietTime).empty());
}

}  // namespace
}  // namespace filter::decoder
