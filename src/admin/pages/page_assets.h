// The scripts and styles of the pages of queue and cluster: files beside this one, put into the program by the build
// (src/CMakeLists.txt).
#pragma once

#include <string_view>

namespace admin {

extern const std::string_view kQueuePageScript;
extern const std::string_view kQueueControlsScript;
extern const std::string_view kQueuePageStyle;
extern const std::string_view kClusterPageScript;
extern const std::string_view kClusterPageStyle;

}  // namespace admin
