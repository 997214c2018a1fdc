// GMime, for the files that call it. None of its objects outlives a call, so any thread may make one.
#pragma once

#include <gmime/gmime.h>

namespace mail {

// The set-up is process-wide, and is never undone.
inline void SetUpGMime() {
  [[maybe_unused]] static const volatile iconv_t kept_open = [] {
    g_mime_init();
    // For text without a label. GMime's default, ISO-8859-1, lacks the euro sign and curly quotes.
    const char* charsets[] = {"utf-8", "windows-1252", nullptr};
    g_mime_parser_options_set_fallback_charsets(g_mime_parser_options_get_default(), charsets);
    // The C library keeps its module for windows-1252 loaded while one converter is open.
    return g_mime_iconv_open("UTF-8", "windows-1252");
  }();
}

}  // namespace mail
