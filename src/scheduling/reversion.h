// Gives an event or a card an earlier version in place of its present one. docs/design/calendars.md, "Account events"
#pragma once

#include "collections/recovery.h"
#include "scheduling/world.h"

namespace scheduling {

// `earlier` was in the collection `key`. The object with its UID gets its content, also if it has moved since. That is
// an edit by the owner: the present version is kept for undelete, and the guests of a meeting get an update. Answers
// and privacy stay as they are. Nothing happens if the account lacks the object, or `earlier` cannot be read.
//
// Adds to `counts->not_replaced` if somebody else has changed the meeting as its organizer since, or if scheduling
// refuses the edit, as for a room that is taken.
//
// Thread: any. Borrows the world and the counts. Errors: those of Collections.
async::Task<base::Result<>> RevertObject(const World* world, store::AccountId account, collections::Key key,
                                         collections::LostObject earlier, collections::Recovered* counts);

}  // namespace scheduling
