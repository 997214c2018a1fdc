#include "filter/learn/reference_mail.h"

#include <cstddef>

#include <zstd.h>

#include "base/check.h"

namespace filter::learn {
namespace {

// One zstd frame, in which a NUL byte ends each message. tools/build/make_reference.py writes it.
const unsigned char kReferenceFrame[] = {
#embed "reference_mail.zst"
};

}  // namespace

std::vector<std::string> ReferenceMail() {
  std::string joined(ZSTD_getFrameContentSize(kReferenceFrame, sizeof kReferenceFrame), '\0');
  const std::size_t size = ZSTD_decompress(joined.data(), joined.size(), kReferenceFrame, sizeof kReferenceFrame);
  CHECK(size == joined.size());

  std::vector<std::string> messages;
  for (std::size_t begin = 0; begin < joined.size(); begin += messages.back().size() + 1) {
    messages.emplace_back(joined.c_str() + begin);
  }
  return messages;
}

}  // namespace filter::learn
