// The CPU instructions that crc32c.cc is built from, for x86-64 and arm64.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>

#ifdef __x86_64__
#include <nmmintrin.h>
#include <wmmintrin.h>
#else
#include <arm_acle.h>
#endif

namespace base::cpu {

#ifdef __x86_64__

inline std::uint64_t AddToCrc(std::uint64_t crc, std::uint64_t word) {
  return _mm_crc32_u64(crc, word);
}

inline std::uint32_t AddByteToCrc(std::uint32_t crc, std::uint8_t byte) {
  return _mm_crc32_u8(crc, byte);
}

__attribute__((target("pclmul"))) inline std::uint64_t MultiplyWithoutCarry(std::uint32_t a, std::uint32_t b) {
  const __m128i product =
      _mm_clmulepi64_si128(_mm_cvtsi32_si128(static_cast<int>(a)), _mm_cvtsi32_si128(static_cast<int>(b)), 0);
  return static_cast<std::uint64_t>(_mm_cvtsi128_si64(product));
}

inline void StorePastCache(std::byte* to, std::uint64_t value) {
  _mm_stream_si64(reinterpret_cast<long long*>(to), static_cast<long long>(value));
}

// A release store does not order the stores of StorePastCache() before it.
inline void FenceStoresPastCache() {
  _mm_sfence();
}

#else

inline std::uint64_t AddToCrc(std::uint64_t crc, std::uint64_t word) {
  return __crc32cd(static_cast<std::uint32_t>(crc), word);
}

inline std::uint32_t AddByteToCrc(std::uint32_t crc, std::uint8_t byte) {
  return __crc32cb(crc, byte);
}

// Not by PMULL, which belongs to the optional cryptographic extension. A checksum needs two products for 12 KiB.
inline std::uint64_t MultiplyWithoutCarry(std::uint32_t a, std::uint32_t b) {
  std::uint64_t product = 0;
  for (unsigned bit = 0; bit < 32; ++bit) product ^= std::uint64_t{a} * (b & (1u << bit));
  return product;
}

// An ordinary store: these CPUs detect a run of stores and stop allocating cache lines for it by themselves.
inline void StorePastCache(std::byte* to, std::uint64_t value) {
  std::memcpy(to, &value, sizeof value);
}

inline void FenceStoresPastCache() {}

#endif

}  // namespace base::cpu
