// Wrappers are parts that hide other parts: winmail.dat, and opaque S/MIME signatures. This is the one rule for what
// they hold (docs/decisions/0161-wrappers.md). A change here needs a new format of the search index.
//
// Pure, and linear for any bytes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "mail/mime/mime.h"

namespace mail {

inline constexpr std::size_t kWrapperBytesMax = 16u << 20;
inline constexpr MimeLimits kWrappedLimits{.depth_max = 20, .parts_max = 1000};

// By its type and name.
bool MayBeWrapper(const MimePart& part);

struct Unwrapped {
  std::string entity{};  // MIME. Empty: nothing was found.
  // The entity is a multipart/mixed whose first part is a body, which the text before the wrapper may repeat.
  bool has_outlook_body = false;
  bool is_whole = true;  // False: the wrapper is damaged or beyond a limit, and may hold more.
  // The wrapper is not whole only because it is cut off, as in a bounce. No reader finds more in it.
  bool lacks_only_end = false;
};

// Opens the wrappers of one message, within the limits that they share.
class WrapperOpener {
 public:
  static constexpr std::size_t kWrappersMax = 16;
  static constexpr std::size_t kDepthMax = 4;
  static constexpr std::size_t kBytesMax = 2 * kWrapperBytesMax;

  // `depth`: how many wrappers lie around the next one.
  bool HasRoom(std::size_t depth) const { return depth < kDepthMax && opened_ < kWrappersMax && bytes_left_ > 0; }
  // `bytes` is the body of the part without its transfer encoding.
  Unwrapped Open(const MimePart& wrapper, std::string_view bytes);

 private:
  std::size_t opened_ = 0;
  std::size_t bytes_left_ = kBytesMax;
};

}  // namespace mail
