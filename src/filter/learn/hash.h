// Hashes of features: quick, and not to be foreseen by who does not know the seed. Values are part of the model's file.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace filter::learn {

// Both halves of the product: each bit of the result depends on all bits of both.
inline std::uint64_t Mix(std::uint64_t a, std::uint64_t b) {
  __extension__ using Product = unsigned __int128;
  const Product product = static_cast<Product>(a) * b;
  return static_cast<std::uint64_t>(product) ^ static_cast<std::uint64_t>(product >> 64);
}

// The better half of a hash.
inline std::uint32_t UpperHalf(std::uint64_t hash) {
  return static_cast<std::uint32_t>(hash >> 32);
}

// Fewer than eight bytes as a number: memcpy() of a size that is not known would be a call.
inline std::uint64_t LoadRest(std::string_view rest) {
  const std::size_t size = rest.size();
  if (size >= 4) {
    std::uint32_t first = 0;
    std::uint32_t last = 0;  // Bytes in both are the same in both.
    std::memcpy(&first, rest.data(), 4);
    std::memcpy(&last, rest.data() + size - 4, 4);
    return first | std::uint64_t{last} << (8 * (size - 4));
  }
  std::uint64_t number = 0;
  for (std::size_t at = 0; at < size; ++at) {
    number |= std::uint64_t{static_cast<unsigned char>(rest[at])} << (8 * at);
  }
  return number;
}

// The same of a piece of `whole`. Where that goes on, eight bytes are read, and nothing depends on the piece's size.
inline std::uint64_t LoadRest(std::string_view rest, std::string_view whole) {
  if (whole.data() + whole.size() - rest.data() < 8) return LoadRest(rest);
  std::uint64_t number = 0;
  std::memcpy(&number, rest.data(), 8);
  return number & ((std::uint64_t{1} << (8 * rest.size())) - 1);
}

// Eight bytes with their capitals of ASCII made small.
inline std::uint64_t LowerEight(std::uint64_t bytes) {
  constexpr std::uint64_t kEach = 0x0101010101010101u;
  const std::uint64_t ascii = bytes & 0x7f * kEach;
  const std::uint64_t capitals = (ascii + (0x80 - 'A') * kEach) & ~(ascii + (0x7f - 'Z') * kEach) & ~bytes;
  return bytes | (capitals & 0x80 * kEach) >> 2;
}

enum class Case : std::uint8_t { kAsWritten, kLower };

// Of `text`, which is a piece of `whole`.
template <Case kCase = Case::kAsWritten>
[[gnu::always_inline]] inline std::uint64_t HashPiece(std::string_view text, std::string_view whole,
                                                      std::uint64_t seed) {
  const auto cased = [](std::uint64_t bytes) { return kCase == Case::kLower ? LowerEight(bytes) : bytes; };
  std::uint64_t hash = seed ^ (text.size() * 0x9e3779b97f4a7c15u);
  while (text.size() >= 8) {
    std::uint64_t word = 0;
    std::memcpy(&word, text.data(), 8);
    hash = Mix(hash ^ cased(word), 0xe7037ed1a0b428dbu);
    text.remove_prefix(8);
  }
  return Mix(hash ^ cased(LoadRest(text, whole)), 0x8ebc6af09c88c6e3u);
}

template <Case kCase = Case::kAsWritten>
std::uint64_t HashText(std::string_view text, std::uint64_t seed) {
  return HashPiece<kCase>(text, text, seed);
}

// Which hashes a mail has had, in the processor's nearest cache. Of a thousand some four are taken for others: always
// the same ones.
class SeenHashes {
 public:
  // 1 if it is new, else 0. Callers write each hash and add this to their count, so that one that is not new is written
  // over: no processor foresees which are, and a branch that it takes wrongly costs more than all the rest.
  std::size_t Insert(std::uint32_t hash) {
    Word& word = bits_[hash >> 21];
    const Word before = word;
    word |= std::uint64_t{1} << (hash >> 15 & 63);
    return word != before ? 1 : 0;
  }

 private:
  // Another type than that of counts and seeds: so the compiler keeps those in registers.
  using Word = unsigned long long;
  std::array<Word, 2048> bits_ = {};
};

}  // namespace filter::learn
