// The report on safety.
// docs/reference/cli.md, "The report on safety"
#pragma once

#include "admin/operations/common.h"

// clang-format off
namespace admin::op {

inline constexpr Shape kSafetyRecord{"SafetyRecord", {{kText, {"name", "type", "value"}}}};
inline constexpr Shape kSafetyItem{"SafetyItem", {{kText, {"code"}, "It stays the same in later releases"},
    {kText, {"subject"}, "A domain, an account, a host or a node; empty for the whole site"},
    {kText, {"problem"}}, {kText, {"step"}, "What closes the item"},
    {Optional(kSafetyRecord), {"record"}, "The DNS record that the step publishes"},
    {kTexts, {"commands"}, "The commands of the step, in order"}}};
inline constexpr Shape kSafety{"Safety", {{List(kSafetyItem), {"open"}, "In the order in which they are best closed"},
    {List(kSafetyItem), {"notes"}, "What cannot be judged from here, or could be better"}}};

struct SafetyShow : Request {
  static constexpr Declaration kDeclaration{"safety.show", kReads,
      "List what is still unsafe, with the step that closes each item", &kSafety, {{"GET", "/safety", kDomainAdmin}}};
  std::vector<std::string> domains = Domains({"domains", "Only the items of this domain and of its accounts",
      "--domain DOMAIN"});
  accounts::Role viewer = CallerRole();
};

// Internal: docs/format/cluster-words.md
struct NodeSafety : Request {
  static constexpr Declaration kDeclaration{"node.safety", kReads,
      "Report this node's addresses, virus scanner and backup folder", nullptr};
};

}  // namespace admin::op
