// What readpst makes of an Outlook PST file. Pure functions of hostile bytes. docs/decisions/0160-pst-files.md
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "transfer/folder_names.h"
#include "transfer/mail_source.h"

namespace transfer {

// Of a mail, or of an mbox by its first line.
bool IsFromReadpst(std::string_view beginning);

// The mail without the random numbers that readpst puts into MIME boundaries and the names of invitations, and without
// the time of its run, so that it is the same after each run.
std::string WithoutReadpstNumbers(std::string_view mail);

// Takes the top level off the folders of a PST file, where it is the name of the file's store, and calls Outlook's
// inbox INBOX in any language. Without `has_store` that level must show by the folders below it.
void NameOutlookFolders(const std::vector<FolderLevels*>& folders, bool has_store);

// Returns digests of what a message of a PST file keeps, whoever composes it: its id, subject and date, and then the
// same with the start of its text in place of the date, which readpst does not always write. Without a date there is
// only the second.
std::vector<Origin> KeysOfOutlookMail(std::string_view beginning);

}  // namespace transfer
