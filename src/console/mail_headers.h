// The headers of stored messages, for the reader of reports.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"

namespace console {

// As Client::ReadMany(), which leaves out very large headers and messages that have not reached this node's replica
// yet. Of those this reads the first 64 KiB. Empty: the message is gone or damaged.
async::Task<base::Result<std::vector<std::string>>> ReadHeaders(gateway::Client* mail, store::MailboxId mailbox,
                                                                std::vector<std::uint32_t> uids, store::MailPart part);

}  // namespace console
