// The header fields that tell a filter's verdict to mail programs, and to us when we look again
// (docs/reference/filter.md). Pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "mail/envelope/verdict.h"

namespace mail {

// "suspect; score 7.5; spf_fail 3.0 (example.org does not allow 192.0.2.1); no_date 1.0", folded.
inline constexpr std::string_view kVerdictField = "X-Posthorn-Verdict";
// Among an envelope's fields: whether the mail got its footer, or why not. It is for `trace` alone.
inline constexpr std::string_view kFooterField = "X-Posthorn-Footer";

// As they are shown everywhere: with one decimal.
std::string PointsText(double points);

// X-Posthorn-Verdict, X-Spam-Status and, of mail that is taken for spam, X-Spam-Flag: with their last CRLF. Each
// warning (warnings.h) has a field too. The weightiest reasons come first; of very many the least are one, "others". No
// byte of a reason can end a field. `spam_from` is the score from which on mail is suspect.
std::string MakeVerdictFields(const Verdict& verdict, double spam_from);

// Those that stand before a mail of this class when it is delivered. Held mail is only if somebody has released it: it
// keeps the verdict, but not what mail programs would take it for spam by. Personal verdicts are never among them.
std::string FieldsForClass(std::string_view fields, Class cls);

// The fields in which mail programs look for a verdict, but for Authentication-Results: only ours may be in a mail that
// comes from a stranger.
bool IsVerdictField(std::string_view name);

// Those of them that only we write.
bool IsOwnVerdictField(std::string_view name);

// The verdict of a header that we have written, as one line: the body of the first X-Posthorn-Verdict. Empty: none.
std::string FindVerdict(std::string_view header);
// Reads such a line. Nothing: it is none. Details are as they were written.
std::optional<Verdict> ReadVerdict(std::string_view line);
// Returns the line of what holds for all copies with these verdicts: the worst class, and the reasons that all have.
std::string SharedVerdictOf(std::span<const std::string> lines);

}  // namespace mail
