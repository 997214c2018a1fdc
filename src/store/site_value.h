// Site values: what the system learns or makes for the whole site, kept by name: signing keys, what a filter has
// learnt. They lie in the volume like accounts, so a backup has them. docs/design/storage.md, "Site values"
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace store {

struct SiteValue {
  std::string name;
  std::uint64_t size_bytes = 0;
  std::uint64_t stamp = 0;  // Another one each time that it is put.
};

inline constexpr std::size_t kSiteNameBytesMax = 400;
inline constexpr std::uint64_t kSiteValueBytesMax = 16u << 20;
// All of them together. None counts as less than kSiteValueCharge, so that their number has a limit too.
inline constexpr std::uint64_t kSiteBytesMax = 64u << 20;
inline constexpr std::uint64_t kSiteValueCharge = 16u << 10;
// A larger value is that many entries of the log.
inline constexpr std::size_t kSitePieceBytes = 128u << 10;

// "dkim/example.org/s1": letters, digits and signs of ASCII, no blanks. Names with a common beginning are a kind.
bool IsSiteName(std::string_view name);

}  // namespace store
