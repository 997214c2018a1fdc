#include "store/snapshot/snapshot_bodies.h"

#include "base/bytes.h"
#include "store/index/keys.h"
#include "store/index/rows.h"
#include "store/snapshot/piece_packer.h"

namespace store {

base::Result<std::string> ChangeBodies(std::string_view piece, const std::function<void(replog::BodyRef&)>& change) {
  base::Decoder in(piece);
  const std::uint8_t version = in.U8();
  if (!IsKnownSnapshotVersion(version)) {
    return base::Error(base::Errc::kUnsupported,
                       "the piece of a snapshot has a version that this program does not know");
  }
  std::string changed;
  base::Encoder out(changed);
  out.U8(version);
  while (in.remaining() > 0) {
    const std::string_view key = in.Text();
    const std::string_view value = in.Text();
    BodyRow row;
    const bool is_body = !key.empty() && key[0] == static_cast<char>(RowKind::kBody);
    if (!in.ok() || key.empty() || (is_body && !row.DecodeFrom(value))) {
      return base::Error(base::Errc::kCorrupt, "the piece of a snapshot cannot be read");
    }
    out.Text(key);
    if (!is_body) {
      out.Text(value);
      continue;
    }
    change(row.body);
    std::string text;
    row.EncodeTo(text);
    out.Text(text);
  }
  return changed;
}

}  // namespace store
