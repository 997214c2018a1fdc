// What `posthorn backup` asks of each node. docs/format/cluster-words.md, "Commands for a backup"
#pragma once

#include <string>

#include "admin/operations/node.h"
#include "node/node.h"
#include "node/node_parts.h"

namespace node {

// A backup gives away all mail and keys, so membership in the socket's group is not enough. Errors: kDenied.
base::Result<> CheckMayBackUp(const admin::Caller& caller);

// Runs `here`, which has not started yet, or the same command at the node that the request names. Without a number it
// is this one. Errors: as CheckMayBackUp, and the step's.
admin::Answer RunBackupStep(Node::Parts* parts, std::string name, admin::op::BackupStep request, admin::Answer here);

template <class Op>
void AddBackupStep(admin::Answer (*handler)(Node::Parts*, Op), Node::Parts* parts) {
  const auto step = [handler](Node::Parts* bound, const Op& request) {
    return RunBackupStep(bound, std::string(Op::kDeclaration.name), request, handler(bound, request));
  };
  parts->commands->table()->Add<Op>(step, parts);
}

// To those of the control socket, which are made by now. `parts` outlives them.
void AddBackupCommands(Node::Parts* parts);

}  // namespace node
