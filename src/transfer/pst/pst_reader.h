// Reads the folders and messages of an Outlook PST or OST file. The one place that calls libpff, which must only see
// hostile bytes in a confined process. docs/decisions/0160-pst-files.md
#pragma once

#include <functional>
#include <string_view>

#include "transfer/pst/pst_item.h"

namespace transfer {

// Gives each item to `take`, in the order of a spool. Returns false if the file cannot be opened, or its
// folders cannot be walked. Makes no system calls but those for memory.
bool ReadPstItems(std::string_view file, const std::function<void(const PstItem&)>& take);

}  // namespace transfer
