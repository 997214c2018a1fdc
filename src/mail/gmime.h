// GMime, for the two files that call it. None of its objects outlives a call, so any thread may make one.
#pragma once

#include <gmime/gmime.h>

namespace mail {

// The set-up is process-wide, and is never undone.
inline void SetUpGMime() {
  [[maybe_unused]] static const bool is_set_up = (g_mime_init(), true);
}

}  // namespace mail
