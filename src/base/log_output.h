// The format of the log and the stream that it goes to.
#pragma once

#include <initializer_list>
#include <string>
#include <string_view>

#include "base/log.h"

namespace base {

struct LogOutput {
  bool is_json = false;    // One JSON object per line instead of logfmt.
  bool is_stdout = false;  // Instead of standard error.
};

// Call it while no other thread logs.
void SetLogOutput(LogOutput output);

// The members of a line's JSON object other than time and level, without braces. All values are strings, so that a
// field has the same type in every event. Exposed for its test.
std::string FormatJsonLogMembers(std::string_view event, std::initializer_list<LogField> fields);

}  // namespace base
