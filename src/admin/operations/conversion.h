// The conversion of existing mail into its packed form. docs/reference/storage.md, "Converting existing mail"
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kNodeConversion{"NodeConversion", {{kInteger, {"node"}, "0 without a cluster"},
    {kText, {"hostname"}}, {OneOf("not_started|running|stopped|done"), {"state"}},
    {kInteger, {"total_bytes"}, "The mail data on the volume when the conversion began"},
    {kInteger, {"done_bytes"}, "How much of that has been examined"}, {kInteger, {"converted"}, "Messages"},
    {kInteger, {"damaged"}, "Messages that could not be read, and were left as they are"},
    {kInteger, {"pending"}, "New messages that wait to be packed; 0: the node has caught up"},
    {Optional(kText), {"obstacle"}, "Why the work cannot go on at present"}}};
inline constexpr Shape kConversion{"Conversion", {{List(kNodeConversion), {"nodes"}},
    {kInteger, {"silent_nodes"}, "Nodes that did not answer, and are left out"}}};

struct OfConversion : Request {
  std::optional<std::uint32_t> node = IfGiven(Count({"node",
      "Only this node, by its number in `posthorn cluster status` (default: all nodes)", "--node NODE"}, 0, INT32_MAX));
};

struct VolumeConversion : OfConversion {
  static constexpr Declaration kDeclaration{"volume.conversion", kReads,
      "Show the progress of the conversion, and the new mail that waits to be packed", &kConversion,
      {{"GET", "/volume/conversion", kAdmin}}};
};

struct VolumeConvert : OfConversion {
  static constexpr Declaration kDeclaration{"volume.convert", kChanges,
      "Start or resume compressing and deduplicating the existing mail, in the background", &kConversion,
      {{"POST", "/volume/conversion", kAdmin}}, {"{node}"}};
};

struct VolumeConvertStop : OfConversion {
  static constexpr Declaration kDeclaration{"volume.convert_stop", kChanges,
      "Stop the conversion of existing mail; it can be resumed", &kConversion,
      {{"DELETE", "/volume/conversion", kAdmin}}, {"{node}"}};
};

// Internal: docs/format/cluster-words.md
struct NodeConvert : OfConversion {
  static constexpr Declaration kDeclaration{"node.convert", kReads, "Start, stop or report this node's conversion",
      nullptr};
  std::string action = Word("action", "start|stop|report");
};

}  // namespace admin::op
