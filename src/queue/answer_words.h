// The words that Render() writes and that old answers contain too (old_answer.h). They are on disk, so they never
// change.
#pragma once

#include <string_view>

namespace queue::words {

inline constexpr std::string_view kScriptSection = " {sieve: ";
inline constexpr std::string_view kFilterSection = " {filter: ";
inline constexpr std::string_view kCalendarSection = " {calendar: ";
inline constexpr std::string_view kFailure = "failed: ";
inline constexpr std::string_view kForgedSender = "not bounced, since its sender is forged: ";
inline constexpr std::string_view kArchiveCopy = "copy for an archive: ";
inline constexpr std::string_view kSentCopy = "copy of sent mail: ";
inline constexpr std::string_view kQuarantinedByFilter = "5.7.1 quarantined by the spam filter";

}  // namespace queue::words
