#include "store/snapshot/piece_packer.h"

#include <utility>

#include "base/bytes.h"
#include "store/index/keys.h"

namespace store {

bool PiecePacker::Add(std::string_view key, std::string_view value) {
  constexpr std::size_t kLengthsMax = 8;  // Of key and value.
  base::Encoder out(piece_);
  if (piece_.empty()) {
    out.U8(kSnapshotVersion);
  } else if (piece_.size() + key.size() + value.size() + kLengthsMax > bytes_max_) {
    return false;
  }
  if (key.starts_with(static_cast<char>(RowKind::kAccountValue)) ||
      key.starts_with(static_cast<char>(RowKind::kDeleted)) || key.starts_with(static_cast<char>(RowKind::kBlob))) {
    piece_.front() = kSnapshotVersionWithValues;
  }
  out.Text(key);
  out.Text(value);
  return true;
}

std::string PiecePacker::Take() {
  return std::exchange(piece_, {});
}

}  // namespace store
