// Blobs: bytes that an account keeps outside its mailboxes. docs/design/jmap.md, "Uploads"
#pragma once

#include <chrono>
#include <cstdint>
#include <tuple>

#include "base/fields.h"
#include "mffs/types.h"

namespace store {

// In the log and the index: never renumber.
enum class BlobUse : std::uint8_t {
  kUpload = 0,    // It expires, and the oldest ones give way to a new one.
  kOutgoing = 1,  // A message that waits to be sent. It stays until it is removed.
};
constexpr auto LastOf(BlobUse /*any*/) {
  return BlobUse::kOutgoing;
}

// Of one account, for each use.
inline constexpr std::uint32_t kBlobsMax = 1000;
inline constexpr std::uint64_t kUploadBytesMax = 256u << 20;
inline constexpr std::uint64_t kOutgoingBytesMax = 1u << 30;

inline constexpr std::chrono::hours kUploadsKept{24};
// While the volume is short of space (RFC 8620 §6).
inline constexpr std::chrono::hours kUploadsKeptAtLeast{1};

// Most blobs are removed soon, so they lie apart from long-lived mail.
inline constexpr mffs::Stream kBlobStream = mffs::Stream::kBrief;

struct NewBlob {
  std::uint64_t id = 0;  // Random, so that a restored account never gives an old id to other bytes.
  BlobUse use = BlobUse::kUpload;

  friend auto Fields(base::Of<NewBlob> auto& v) { return std::tie(v.id, v.use); }
};

}  // namespace store
