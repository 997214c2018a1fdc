// Email/findAttachments of the webmail's extension: the attachments of one Email that have a word of a search.
// docs/reference/jmap.md
#pragma once

#include <functional>
#include <string>

#include "jmap/api/api.h"
#include "store/text_index.h"

namespace jmap {

// Returns whether a document in the MIME entity has one of the texts. It is called on any thread.
using HasTextInDocuments = std::function<async::Task<bool>(std::string entity, store::DocumentQuery query)>;

void AddAttachmentHits(Api* api, HasTextInDocuments has_text_in_documents);

}  // namespace jmap
