// What the entries of the logs tell of mails, as events.
#pragma once

#include <optional>

#include "base/clock.h"
#include "history/event.h"
#include "replog/types.h"

namespace history {

// Returns the event of a delivery that did not come from the queue, or nothing if the entry is another or cannot be
// read. `of_all_nodes` is the newest form that all nodes know.
std::optional<Event> EventOfMailboxEntry(const replog::EntryView& entry, mail::Form of_all_nodes);

// Of a queue partition: what became of a queued mail. Nothing: an entry that cannot be read.
std::optional<Event> EventOfQueueEntry(const replog::EntryView& entry);
// The mail that the entry queues: its own, or the notice of an outcome. Nothing: it queues none.
std::optional<Event> ArrivalOfQueueEntry(const replog::EntryView& entry);

}  // namespace history
