// What readpst makes of an Outlook PST file. Pure functions of hostile bytes. docs/decisions/0160-readpst.md
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/folder_names.h"

namespace transfer {

// Of a mail, or of an mbox by its first line.
bool IsFromReadpst(std::string_view beginning);

// The mail without the random numbers that readpst puts into MIME boundaries and the names of invitations, and without
// the time of its run, so that it is the same after each run.
std::string WithoutReadpstNumbers(std::string_view mail);

// Takes the top level off the folders of a PST file, where it is the name of the file's store, and calls Outlook's
// inbox INBOX in any language. Without `has_store` that level must show by the folders below it.
void NameOutlookFolders(const std::vector<FolderLevels*>& folders, bool has_store);

// A sentence for each folder of which readpst's standard output says that it has skipped items.
std::vector<std::string> SkippedByReadpst(std::string_view output);

}  // namespace transfer
