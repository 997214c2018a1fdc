// What all kinds of backup folders do with files. Each call blocks on the disk.
#pragma once

#include <cstddef>
#include <map>
#include <set>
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
// What makes a name durable.
base::Result<> SyncBackupFolder(const std::string& path);

// Makes the folder, and keeps other backups out of it while the result lives. Errors: kBusy, kDenied, kIo.
base::Result<base::Descriptor> LockBackupFolder(const std::string& path);
// Whether it is empty, apart from the repositories of newer backups.
bool IsFreeForSegments(const std::string& folder);
// Sorted, and without that ending.
base::Result<std::vector<std::string>> ListNamesEndingWith(const std::string& folder, std::string_view ending);
// Takes off the time that a listing appends to a misleading name, so that a script can pass a line back.
std::string WithoutListedTime(const std::string& name);
// The run that an operator has named; the newest if `name` is empty. Errors: kNotFound, which lists the runs.
base::Result<std::string> ChooseRun(const std::string& folder, const std::vector<std::string>& runs,
                                    const std::string& name);

using VolumesByRun = std::map<std::string, std::set<std::string>>;
// The `keep` newest runs, sorted. The last run of a volume stays too if it has no volume in common with the newest
// run: the site may have started empty by accident. A node that has merely left its cluster keeps no run alive.
std::vector<std::string> RunsToKeep(const VolumesByRun& runs, std::size_t keep);

}  // namespace salvage
