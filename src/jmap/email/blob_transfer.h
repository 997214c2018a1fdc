// Uploading, downloading and Blob/copy (RFC 8620 §6). docs/design/jmap.md, "Uploads"
#pragma once

#include "jmap/api/api.h"

namespace jmap {

void AddBlobTransfer(Api* api);

}  // namespace jmap
