// The files that aliases include.
#pragma once

#include <set>
#include <string>

namespace routing {

// The paths behind ":include:" in that file. What is wrong with it is passed over: loading tells that. Blocks.
std::set<std::string> FilesIncludedBy(const std::string& alias_file);

}  // namespace routing
