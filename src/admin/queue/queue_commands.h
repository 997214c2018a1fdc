// What the commands about the queue share.
#pragma once

#include <string>

#include "base/result.h"
#include "gateway/queues.h"

namespace admin {

// Errors: kInvalid.
base::Result<queue::QueueId> ParseQueueId(const std::string& text);
// The same for where a listing goes on. An empty text is the start.
base::Result<queue::QueueId> PlaceIn(const std::string& text);
base::Error NoSuchQueuedMail(queue::QueueId id);

// Mails that one request looks at. One that asks for few among a million is answered in several pages.
inline constexpr std::uint64_t kExaminedMax = 20'000;

}  // namespace admin
