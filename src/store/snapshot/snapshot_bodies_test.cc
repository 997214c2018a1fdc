#include "store/snapshot/snapshot_bodies.h"

#include <gtest/gtest.h>

#include "store/index/keys.h"
#include "store/index/rows.h"
#include "store/snapshot/piece_packer.h"

namespace store {
namespace {

std::string PieceWith(const BodyRow& row) {
  std::string value;
  row.EncodeTo(value);
  PiecePacker packer;
  packer.Add("Asomebody", "a row of another kind");
  packer.Add(std::string(1, static_cast<char>(RowKind::kBody)) + "12345678", value);
  packer.Add("Zlast", "");
  return packer.Take();
}

TEST(StoreSnapshotBodies, ChangesThePlacesOfMailsAndNothingElse) {
  BodyRow row{.references = 2,
              .body = {.id = replog::BodyId(7), .size_bytes = 10, .extents = {{}}, .extent_bytes = {10}}};
  const std::string piece = PieceWith(row);
  EXPECT_EQ(*ChangeBodies(piece, [](replog::BodyRef&) {}), piece);
  const mffs::Location there{.segment = 3, .generation = 1, .offset = 4096, .size = 80, .ordinal = 2};
  row.body.extents = {there};
  EXPECT_EQ(*ChangeBodies(piece, [&](replog::BodyRef& body) { body.extents = {there}; }), PieceWith(row));
}

TEST(StoreSnapshotBodies, RefusesAPieceThatIsCutShort) {
  const std::string piece = PieceWith({});
  EXPECT_FALSE(ChangeBodies(piece.substr(0, piece.size() - 3), [](replog::BodyRef&) {}).has_value());
  EXPECT_FALSE(ChangeBodies("", [](replog::BodyRef&) {}).has_value());
}

}  // namespace
}  // namespace store
