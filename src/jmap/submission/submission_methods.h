// The capability urn:ietf:params:jmap:submission, with Identity and EmailSubmission. RFC 8621 §6 and §7
#pragma once

#include "jmap/api/api.h"
#include "jmap/submission/sending_world.h"

namespace jmap {

// The world outlives the API.
void AddSubmissionMethods(Api* api, const SendingWorld* world);

}  // namespace jmap
