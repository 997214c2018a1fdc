#include "app/mffs/space_drawing.h"

#include <algorithm>
#include <regex>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace app {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr mffs::Geometry GeometryOf(std::uint32_t segments) {
  return {.uuid = {}, .segment_bytes = 1u << 20, .segment_count = segments, .end = (std::uint64_t{segments} + 2) << 20};
}

mffs::Segment SealedSegment(mffs::Stream stream, std::uint32_t live_bytes) {
  mffs::Segment segment{.generation = 1, .state = mffs::SegmentState::kSealed, .stream = stream};
  segment.live_bytes = live_bytes;
  segment.live.Extend(1, true);
  return segment;
}

// One of each kind, then free ones.
mffs::SpaceMap SomeMap(std::uint32_t segments) {
  mffs::SegmentTable table(GeometryOf(segments));
  table.Restore(0, SealedSegment(mffs::Stream::kMeta, 100));
  table.Restore(1, SealedSegment(mffs::Stream::kTransit, 600'000));
  table.Restore(2, SealedSegment(mffs::Stream::kParked, 1u << 19));
  table.Restore(3, SealedSegment(mffs::Stream::kMailbox, (1u << 19) - 8));
  table.Restore(4, SealedSegment(mffs::Stream::kCold, 1'000'000));
  table.Restore(5, SealedSegment(mffs::Stream::kHistory, 8));
  table.Restore(6, {.generation = 3, .state = mffs::SegmentState::kEmpty, .stream = mffs::Stream::kTransit});
  return mffs::MapSpace(GeometryOf(segments), table, std::vector<std::uint64_t>(segments, 1'040'000));
}

TEST(SpaceDrawing, TheTextHasOneLetterASegmentInLinesOf64) {
  const std::string text = TextMap(SomeMap(70));
  EXPECT_THAT(text, HasSubstr("       0  mTPbCh-" + std::string(57, '.') + "\n"));
  EXPECT_THAT(text, HasSubstr("\n      64  ......\n"));
  for (const char* word : {"m meta", "t transit", "p parked", "b mailbox", "c cold", "h history", "s brief"}) {
    EXPECT_THAT(text, HasSubstr(word));
  }
}

TEST(SpaceDrawing, AHugeVolumeIsDrawnInPart) {
  const mffs::SpaceMap map = SomeMap(kSegmentsInSvgMax + 10);
  const std::string text = TextMap(map);
  EXPECT_THAT(text, HasSubstr("and 49162 segments more"));
  EXPECT_LT(text.size(), 25'000u);
  const std::string svg = SvgMap(map, "huge");
  EXPECT_THAT(svg, HasSubstr("and 10 segments more"));
  EXPECT_LT(svg.size(), 6u << 20);
}

TEST(SpaceDrawing, ThePictureHasOneSquareASegmentAndAHostileTitleStaysText) {
  const std::string svg = SvgMap(SomeMap(70), "</text><script>\x1b[31m&");
  EXPECT_THAT(svg, Not(HasSubstr("<script>")));
  EXPECT_THAT(svg, Not(HasSubstr("\x1b")));
  EXPECT_THAT(svg, HasSubstr("&lt;/text&gt;&lt;script&gt;?[31m&amp;"));
  std::size_t squares = 0;
  for (std::size_t at = svg.find("height=\"12\" class="); at != std::string::npos;
       at = svg.find("height=\"12\" class=", at + 1)) {
    ++squares;
  }
  EXPECT_EQ(squares, 70u);
  EXPECT_TRUE(svg.starts_with("<svg ") && svg.ends_with("</svg>\n"));
  EXPECT_EQ(std::ranges::count(svg, '<'), std::ranges::count(svg, '>'));
}

struct DrawnText {
  double begin;
  double end;
  std::string words;
};

// As wide as DejaVu Sans is, the widest of the usual fonts.
std::vector<DrawnText> TextsOf(const std::string& svg) {
  constexpr double kLetterWidth = 0.6;  // Of the font size.
  const std::regex text("<text x=\"([0-9.]+)\"([^>]*)>([^<]*)</text>");
  std::vector<DrawnText> texts;
  for (std::sregex_iterator at(svg.begin(), svg.end(), text), last; at != last; ++at) {
    const std::string words = (*at)[3];
    const std::string look = (*at)[2];
    const double size = look.find("font-size=\"18\"") != std::string::npos ? 18 : 12;
    const double width = kLetterWidth * size * static_cast<double>(words.size());
    const double x = std::stod((*at)[1]);
    const double begin = look.find("text-anchor=\"end\"") != std::string::npos ? x - width : x;
    texts.push_back({.begin = begin, .end = begin + width, .words = words});
  }
  return texts;
}

TEST(SpaceDrawing, NoTextOfThePictureIsCutOff) {
  mffs::SpaceMap map = SomeMap(70);
  for (mffs::StreamSpace& stream : map.streams) {
    stream.counts = {.live_bytes = 1023u << 20,
                     .dead_bytes = 1022u << 20,
                     .overhead_bytes = 1021u << 20,
                     .unused_bytes = 1020u << 20,
                     .free_bytes = 1019u << 20,
                     .records = 1'234'567,
                     .live_records = 1'234'567};
  }
  const std::string svg = SvgMap(map, "/var/lib/posthorn/volume.mffs");
  const double width = std::stod(svg.substr(svg.find("width=\"") + 7));
  const std::vector<DrawnText> texts = TextsOf(svg);
  EXPECT_GT(texts.size(), 10u);
  for (const DrawnText& text : texts) {
    EXPECT_GE(text.begin, 0) << text.words;
    EXPECT_LE(text.end, width) << text.words;
  }
}

// A segment of stream meta with little live in it is light grey.
TEST(SpaceDrawing, FreeSegmentsHaveAColourOfTheirOwn) {
  const std::string svg = SvgMap(SomeMap(70), "volume");
  EXPECT_THAT(svg, HasSubstr(".f{fill:#ffffff;"));
  EXPECT_THAT(svg, HasSubstr("white: free"));
}

}  // namespace
}  // namespace app
