// What all kinds of backup folders do with files. Each call blocks on the disk.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/descriptor.h"
#include "base/result.h"

namespace salvage {

// A full disk is kNoSpace, with what to do.
base::Error BackupError(const std::string& doing, int errno_value);

// Readable by its owner only.
base::Result<> WriteDurableFile(const std::string& path, std::string_view text);
base::Result<std::string> ReadWholeFile(const std::string& path);

// Keeps other backups out of the folder while the result lives. Errors: kBusy, kDenied, kIo.
base::Result<base::Descriptor> LockBackupFolder(const std::string& path);
// Sorted, and without that ending.
base::Result<std::vector<std::string>> ListNamesEndingWith(const std::string& folder, std::string_view ending);
// Takes off the time that a listing appends to a misleading name, so that a script can pass a line back.
std::string WithoutListedTime(const std::string& name);
// The run that an operator has named; the newest if `name` is empty. Errors: kNotFound, which lists the runs.
base::Result<std::string> ChooseRun(const std::string& folder, const std::vector<std::string>& runs,
                                    const std::string& name);

}  // namespace salvage
