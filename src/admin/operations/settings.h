// The operations that show a site's settings, its backups and the space that deleted mail takes.
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kSetting{"Setting", {{kText, {"key"}}, {kTexts, {"values"}, "One for each element of a list"}}};
inline constexpr Shape kNextHop{"NextHop", {{kText, {"hop", "tls", "username"}}}};
inline constexpr Shape kSettings{"Settings", {{List(kSetting), {"settings"}}, {List(kNextHop), {"next_hops"}}}};
inline constexpr Shape kNodeStorage{"NodeStorage", {{kText, {"hostname"}},
    {OneOf("recent|old|never|unknown"), {"backup"}, "Recent: at most 26 hours old"},
    {Optional(kText), {"last_backup"}, "When the last complete one ended"},
    {kInteger, {"deleted_bytes"}, "Deleted mail that will expire"},
    {kInteger, {"held_bytes"}, "Deleted mail that legal holds keep"}}};
inline constexpr Shape kStorage{"Storage", {{List(kNodeStorage), {"nodes"}}, {kBool, {"is_cluster"}},
    {kInteger, {"silent_nodes"}, "Nodes that did not answer, and are left out"}}};

struct SettingsShow : Request {
  static constexpr Declaration kDeclaration{"settings.show", kReads,
      "Show the main keys of the configuration in force, without secrets", &kSettings, {{"GET", "/settings", kAdmin}}};
};

struct OfStorage : Request {
  bool count = Flag({"count", "Count the deleted mail now; otherwise the sizes may be ten minutes old"});
};

struct StorageShow : OfStorage {
  static constexpr Declaration kDeclaration{"storage.show", kReads,
      "Show each node's last backup, and the size of its deleted mail", &kStorage, {{"GET", "/storage", kAdmin}}};
};

// Internal: docs/format/cluster-words.md
struct NodeStorage : OfStorage {
  static constexpr Declaration kDeclaration{"node.storage", kReads, "Report this node's backup and deleted mail",
      nullptr};
};

}  // namespace admin::op
