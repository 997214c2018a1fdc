// What the item of a deleted mailbox keeps of it, in fields that otherwise only messages use.
// docs/format/store.md, "Deleted mail"
#pragma once

#include <cstdint>

#include "store/deleted/deleted_item.h"

namespace store {

struct FolderProperties {
  SpecialUse use = SpecialUse::kNone;
  std::uint32_t sort_order = 0;

  static FolderProperties Of(const DeletedItem& item) {
    const auto use = static_cast<SpecialUse>(item.flags.system);
    return {.use = use <= kLastSpecialUse ? use : SpecialUse::kNone, .sort_order = item.uid};
  }
  void PutInto(DeletedItem* item) const {
    item->flags.system = static_cast<std::uint8_t>(use);
    item->uid = sort_order;
  }
};

}  // namespace store
