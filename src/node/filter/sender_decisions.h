// Keeps what users decide about senders (filter/training/sender_decision.h) in their allowlists.
// Thread: the engine's, on the coordinator.
#pragma once

#include <cstdint>
#include <string>

#include "async/asio.h"
#include "filter/training/learn_labels.h"
#include "node/node.h"

namespace node {

// `message` is the one with this UID among `mails`, which outlive the task.
async::Task<void> KeepDecisionOfLabel(Node::Parts* parts, const filter::LabelledMails* mails, std::uint32_t uid,
                                      std::string message);

// `message` has the fields that the account will get it with.
async::Task<void> KeepDecisionOfRelease(Node::Parts* parts, std::string account, std::string message);

}  // namespace node
