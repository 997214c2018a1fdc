// Turns the CSV file in which Outlook, Google Contacts or Thunderbird exports contacts into vCards. Outlook's headings
// may also be German or French.
#pragma once

#include <string_view>

#include "base/result.h"
#include "vobject/files/import_file.h"

namespace vobject {

// A cell for which vCard has no property goes into the note, with its heading. Lines end with LF.
// Errors: kInvalid (no row near the top has such headings, or a quote is not closed), kLimit.
base::Result<FileContents> ReadContactsCsv(std::string_view text);

}  // namespace vobject
