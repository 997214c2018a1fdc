// The attendees' answers in the organizer's copy. Only their replies set them, so the server takes none from the
// organizer's client, which may have an old version, or may have copied them from another date. It is a pure function.
#pragma once

#include "vobject/itip/changes.h"

namespace vobject::itip {

// Gives `parts`, which are those of `after`, the answers of `before` for each date whose time has not changed. A date
// gets an override if it needs one for that.
void KeepAnswers(const Meeting& before, const Meeting& after, const ChangeContext& context, Parts* parts);

}  // namespace vobject::itip
