// The cells of a table as they are kept: docs/format/model.md, "Cells".
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "filter/learn/cell_marks.h"

namespace filter::learn {

// Of a weight the upper half is kept, rounded: it is off by 0.4 % at most.
inline std::uint16_t KeptOf(float weight) {
  const auto bits = std::bit_cast<std::uint32_t>(weight);
  return static_cast<std::uint16_t>((bits + 0x7fff + (bits >> 16 & 1)) >> 16);
}

// False: it is no weight that anybody has learned. Sums of greater ones might not be finite.
inline bool Restore(std::uint16_t kept, float* weight) {
  constexpr float kWeightMax = 1e9;
  *weight = std::bit_cast<float>(std::uint32_t{kept} << 16);
  return std::abs(*weight) <= kWeightMax;
}

// Writes kept_of(cell), an unsigned number, for the cells that have `changed`; without that, for all of `size` that are
// not zero. First come their first bytes, then their second bytes and so on: like beside like is good for compression.
template <class Get>
void WriteCells(std::size_t size, const CellMarks* changed, Get kept_of, base::Encoder* out) {
  using Kept = decltype(kept_of(size));
  std::vector<Kept> cells;
  std::string gaps;
  base::Encoder gaps_out(gaps);
  std::size_t expected = 0;
  const auto add = [&](std::size_t at, Kept kept) {
    cells.push_back(kept);
    gaps_out.Varint(at - expected);
    expected = at + 1;
  };
  if (changed != nullptr) {
    changed->ForEach([&](std::size_t at) { add(at, kept_of(at)); });
  } else {
    for (std::size_t at = 0; at < size; ++at) {
      if (const Kept kept = kept_of(at); kept != 0) add(at, kept);
    }
  }
  out->Varint(cells.size());
  out->Text(gaps);
  for (std::size_t byte = 0; byte < sizeof(Kept); ++byte) {
    std::string column(cells.size(), '\0');
    std::ranges::transform(cells, column.begin(), [byte](Kept kept) { return static_cast<char>(kept >> (8 * byte)); });
    out->Text(column);
  }
}

// Calls restore(cell, kept) for each that was written. False: the bytes make no sense, or restore() has said so.
template <class Kept, class Put>
bool ReadCells(base::Decoder* in, std::size_t size, Put restore) {
  const std::uint64_t count = in->Varint();
  base::Decoder gaps(in->Text());
  if (!in->ok() || count > size) return false;
  std::array<std::string_view, sizeof(Kept)> columns;
  for (std::string_view& column : columns) {
    column = in->Text();
    if (column.size() != count) return false;
  }
  std::size_t at = 0;
  for (std::size_t i = 0; i < count; ++i, ++at) {
    const std::uint64_t gap = gaps.Varint();
    if (!gaps.ok() || at >= size || gap >= size - at) return false;
    at += gap;
    std::uint32_t kept = 0;
    for (std::size_t byte = 0; byte < sizeof(Kept); ++byte) {
      kept |= std::uint32_t{static_cast<unsigned char>(columns[byte][i])} << (8 * byte);
    }
    if (!restore(at, static_cast<Kept>(kept))) return false;
  }
  return in->ok() && gaps.AtEnd();
}

}  // namespace filter::learn
