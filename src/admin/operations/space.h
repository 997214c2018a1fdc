// What a node reports about its disk space. docs/reference/storage.md
#pragma once

#include "admin/operations/shape.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kSpace{"Space", {
    {Optional(kInteger), {"mail_bytes"}, "In mailboxes, as quotas count it; absent until it is counted after a start"},
    {Optional(kInteger), {"deleted_bytes"}, "Kept for undelete or by holds, and in removed accounts"},
    {kInteger, {"queued_bytes"}}, {kInteger, {"used_bytes"}, "All live data of the volume"},
    {Optional(kInteger), {"saved_bytes"}, "All that mail less `used_bytes`"}, {kInteger, {"capacity_bytes"}},
    {kInteger, {"limit_bytes"}, "The capacity up to which the volume can grow by itself"},
    {kInteger, {"room_bytes"}, "What can be added, with that growth, until mail is deferred"},
    {OneOf("unknown|steady|growing|full"), {"forecast"}}, {kInteger, {"measured_seconds"}},
    {Optional(kInteger), {"bytes_per_day", "full_in_seconds"}},
    {List(kInteger), {"used_by_day"}, "`used_bytes` of the last days, the oldest first"}}};

}  // namespace admin::op
