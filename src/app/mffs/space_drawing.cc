#include "app/mffs/space_drawing.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>

#include <fmt/format.h>

#include "app/cli/text.h"
#include "base/format.h"
#include "base/markup.h"

namespace app {
namespace {

constexpr std::size_t kPerLine = 64;

struct StreamLook {
  char letter;
  std::string_view colour;  // Told apart by colour-blind people too (Okabe and Ito).
};
constexpr std::array<StreamLook, mffs::kStreamCount> kLooks{{{'m', "#555555"},
                                                             {'t', "#0072b2"},
                                                             {'p', "#d55e00"},
                                                             {'b', "#009e73"},
                                                             {'c', "#56b4e9"},
                                                             {'h', "#cc79a7"},
                                                             {'s', "#e69f00"}}};

const StreamLook& LookOf(mffs::Stream stream) {
  return kLooks[static_cast<std::size_t>(stream)];
}

std::string_view StreamName(std::size_t stream) {
  return mffs::ToString(static_cast<mffs::Stream>(stream));
}

// Sizes of the drawing, in its own units.
constexpr std::size_t kCell = 12;
constexpr std::size_t kStep = 14;
constexpr std::size_t kLeft = 76;
constexpr std::size_t kRightMargin = 24;
constexpr std::size_t kBarTop = 88;
constexpr std::size_t kRowHeight = 22;
constexpr std::size_t kMapWidth = kPerLine * kStep;
constexpr std::size_t kNameWidth = 96;
constexpr std::size_t kBarWidth = 280;
constexpr std::string_view kFreeColour = "#ffffff";  // Light grey is a segment of stream meta with little live in it.

// Of the table beside the bars: its title, and where it ends on the right.
struct Column {
  std::string_view title;
  std::size_t right;
};
constexpr std::array<Column, 6> kColumns{
    {{"live", 512}, {"dead", 594}, {"overhead", 676}, {"unused", 758}, {"free", 840}, {"records live", 972}}};
static_assert(kColumns.back().right <= kLeft + kMapWidth);

void AddCell(std::string* svg, const Column& column, std::size_t y, std::string_view text) {
  base::AppendFormat(svg, "<text x=\"{}\" y=\"{}\" text-anchor=\"end\">{}</text>\n", column.right, y, text);
}

// One below the other, so that numbers can be compared.
void AddCounts(std::string* svg, std::size_t y, const mffs::SpaceCounts& counts) {
  const std::uint64_t bytes[] = {counts.live_bytes, counts.dead_bytes, counts.overhead_bytes, counts.unused_bytes,
                                 counts.free_bytes};
  for (std::size_t i = 0; i < std::size(bytes); ++i) {
    if (bytes[i] > 0) AddCell(svg, kColumns[i], y, ReadableBytes(bytes[i]));
  }
  if (counts.records > 0) {
    AddCell(svg, kColumns.back(), y, fmt::format("{} of {}", counts.live_records, counts.records));
  }
}

struct BarLook {
  std::string_view name;
  std::string_view colour;
};

// `scale_bytes` take the whole width.
void AddBar(std::string* svg, std::size_t row, BarLook look, const mffs::SpaceCounts& counts,
            std::uint64_t scale_bytes) {
  const std::size_t y = kBarTop + row * kRowHeight;
  const auto width = [scale_bytes](std::uint64_t bytes) {
    return scale_bytes == 0 ? 0.0 : static_cast<double>(bytes) * kBarWidth / static_cast<double>(scale_bytes);
  };
  const double live = width(counts.live_bytes);
  const double dead = width(counts.dead_bytes + counts.overhead_bytes + counts.unused_bytes);
  const double free = width(counts.free_bytes);
  base::AppendFormat(svg, "<text x=\"{}\" y=\"{}\" text-anchor=\"end\">{}</text>\n", kLeft + kNameWidth - 36, y + 12,
                     look.name);
  const double x = kLeft + kNameWidth - 24;
  base::AppendFormat(svg, "<rect x=\"{}\" y=\"{}\" width=\"{:.1f}\" height=\"14\" fill=\"{}\"/>\n", x, y, live,
                     look.colour);
  base::AppendFormat(svg,
                     "<rect x=\"{:.1f}\" y=\"{}\" width=\"{:.1f}\" height=\"14\" fill=\"{}\" fill-opacity=\"0.25\"/>\n",
                     x + live, y, dead, look.colour);
  base::AppendFormat(svg,
                     "<rect x=\"{:.1f}\" y=\"{}\" width=\"{:.1f}\" height=\"14\" fill=\"{}\" stroke=\"#aaaaa4\" "
                     "stroke-width=\"0.5\"/>\n",
                     x + live + dead, y, free, kFreeColour);
  AddCounts(svg, y + 12, counts);
}

void AddSquare(std::string* svg, const mffs::SpaceMap& map, std::size_t index, std::size_t top) {
  const mffs::SegmentSpace& segment = map.segments[index];
  const std::size_t x = kLeft + index % kPerLine * kStep;
  const std::size_t y = top + index / kPerLine * kStep;
  if (segment.state == mffs::SegmentState::kFree) {
    base::AppendFormat(svg, "<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" class=\"f\"/>\n", x, y, kCell, kCell);
    return;
  }
  const char letter = LookOf(segment.stream).letter;
  const double live =
      static_cast<double>(segment.counts.live_bytes) / static_cast<double>(map.geometry.segment_bytes) * kCell;
  base::AppendFormat(svg, "<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" class=\"{} d\"/>", x, y, kCell, kCell,
                     letter);
  if (live > 0) {
    base::AppendFormat(svg, "<rect x=\"{}\" y=\"{:.1f}\" width=\"{}\" height=\"{:.1f}\" class=\"{}\"/>", x,
                       static_cast<double>(y + kCell) - live, kCell, live, letter);
  }
  if (segment.state == mffs::SegmentState::kOpen) {
    base::AppendFormat(svg, "<rect x=\"{}\" y=\"{}\" width=\"{}\" height=\"{}\" class=\"o\"/>", x, y, kCell, kCell);
  }
  *svg += '\n';
}

void AddBegin(std::string* svg, const mffs::SpaceMap& map, std::size_t height, const std::string& title) {
  const std::size_t width = kLeft + kMapWidth + kRightMargin;
  base::AppendFormat(svg,
                     "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{0}\" height=\"{1}\" viewBox=\"0 0 {0} {1}\" "
                     "font-family=\"sans-serif\" font-size=\"12\" fill=\"#333333\">\n"
                     "<style>.f{{fill:{2};stroke:#aaaaa4;stroke-width:.5}}"
                     ".d{{fill-opacity:.25}}.o{{fill:none;stroke:#222222;stroke-width:1.5}}",
                     width, height, kFreeColour);
  for (const StreamLook& look : kLooks) base::AppendFormat(svg, ".{}{{fill:{}}}", look.letter, look.colour);
  base::AppendFormat(svg, "</style>\n<rect width=\"{}\" height=\"{}\" fill=\"#ffffff\"/>\n", width, height);
  base::AppendFormat(svg, "<text x=\"{}\" y=\"30\" font-size=\"18\">{}</text>\n", kLeft,
                     base::EscapeMarkup(title, "?"));
  base::AppendFormat(svg, "<text x=\"{}\" y=\"50\">{} in {} segments of {}</text>\n", kLeft,
                     ReadableBytes(std::uint64_t{map.geometry.segment_bytes} * map.segments.size()),
                     map.segments.size(), ReadableBytes(map.geometry.segment_bytes));
}

}  // namespace

char LetterOf(const mffs::SegmentSpace& segment) {
  switch (segment.state) {
    case mffs::SegmentState::kFree:
      return '.';
    case mffs::SegmentState::kEmpty:
      return '-';
    case mffs::SegmentState::kOpen:
    case mffs::SegmentState::kSealed:
      break;
  }
  const char letter = LookOf(segment.stream).letter;
  const bool is_half_live = segment.counts.live_bytes >= segment.counts.dead_bytes + segment.counts.overhead_bytes +
                                                             segment.counts.unused_bytes + segment.counts.free_bytes;
  return is_half_live ? static_cast<char>(letter - 'a' + 'A') : letter;
}

std::string TextMap(const mffs::SpaceMap& map) {
  std::string text;
  const std::size_t shown = std::min(map.segments.size(), kSegmentsInTextMax);
  for (std::size_t first = 0; first < shown; first += kPerLine) {
    text += fmt::format("{:>8}  ", first);
    for (std::size_t i = first; i < std::min(first + kPerLine, shown); ++i) text += LetterOf(map.segments[i]);
    text += '\n';
  }
  if (shown < map.segments.size()) {
    text += fmt::format("... and {} segments more; --json has them all\n", map.segments.size() - shown);
  }
  text += "a letter is the stream of a segment:";
  for (std::size_t i = 0; i < mffs::kStreamCount; ++i) {
    text += fmt::format("{} {} {}", i == 0 ? "" : ",", kLooks[i].letter, StreamName(i));
  }
  text += ";\na capital when half of it or more is live;  . free  - nothing live, free after the next checkpoint\n";
  return text;
}

std::string SvgMap(const mffs::SpaceMap& map, const std::string& title) {
  const std::size_t shown = std::min(map.segments.size(), kSegmentsInSvgMax);
  constexpr std::size_t kBars = mffs::kStreamCount + 1;
  const std::size_t top = kBarTop + kBars * kRowHeight + 46;
  const std::size_t bottom = top + (shown + kPerLine - 1) / kPerLine * kStep;
  std::string svg;
  AddBegin(&svg, map, bottom + 40, title);
  // The largest bar takes the whole width.
  std::uint64_t scale = map.free.counts.free_bytes;
  for (const mffs::StreamSpace& stream : map.streams) {
    scale = std::max(scale, stream.segments * map.geometry.segment_bytes);
  }
  for (const Column& column : kColumns) AddCell(&svg, column, kBarTop - 8, column.title);
  for (std::size_t i = 0; i < mffs::kStreamCount; ++i) {
    AddBar(&svg, i, {StreamName(i), kLooks[i].colour}, map.streams[i].counts, scale);
  }
  AddBar(&svg, mffs::kStreamCount, {"free", kFreeColour}, map.free.counts, scale);
  svg += fmt::format(
      "<text x=\"{}\" y=\"{}\">One square a segment, in the order of the disk; strong colour: live, light: the rest, "
      "white: free, black frame: open</text>\n",
      kLeft, top - 14);
  for (std::size_t first = 0; first < shown; first += kPerLine) {
    svg += fmt::format("<text x=\"{}\" y=\"{}\" text-anchor=\"end\" font-size=\"10\">{}</text>\n", kLeft - 8,
                       top + first / kPerLine * kStep + 10, first);
  }
  for (std::size_t i = 0; i < shown; ++i) AddSquare(&svg, map, i, top);
  if (shown < map.segments.size()) {
    svg += fmt::format("<text x=\"{}\" y=\"{}\">and {} segments more</text>\n", kLeft, bottom + 20,
                       map.segments.size() - shown);
  }
  svg += "</svg>\n";
  return svg;
}

}  // namespace app
