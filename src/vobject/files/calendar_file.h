// Splits an .ics file into one object for each UID (RFC 4791 §4.1), and mends what its exporter is known to get wrong.
#pragma once

#include <string_view>

#include "base/result.h"
#include "vobject/files/blocks.h"
#include "vobject/files/import_file.h"

namespace vobject {

// Errors: kInvalid (it is a vCalendar 1.0).
base::Result<FileContents> ReadCalendarFile(Blocks found, const CalendarHints& hints);

// Compares two calendar objects with one UID by SEQUENCE and then DTSTAMP. It is false if either has only overrides.
bool IsOlderVersion(std::string_view object, std::string_view other);

}  // namespace vobject
