// What a display name says about who is writing. Pure functions.
#pragma once

#include <string>
#include <string_view>

namespace filter::signals {

// The Latin letters and digits of a text as a domain would spell them, in lower case and without accents. Anything
// else becomes one space.
std::string LatinWords(std::string_view text);

// A name or a subject as it is searched for brands and addresses: with folded letters, and in lower case.
std::string FoldName(std::string_view name);

// The label of a domain without hyphens, and without the words for a service between them: "acme" of "acme-mail".
std::string WithoutServiceWords(std::string_view label);

// Whether the name is the brand and, at most, words for a department or a service: "Norton Billing Team", but not
// "Claire Norton". Both are in lower case.
bool IsServiceOf(std::string_view brand, std::string_view name);

// Whether the name belongs to a domain with this first label: "Müller & Sons Orders" to "mueller-sons", or
// "American Airlines" to "aa".
bool NameMatchesLabel(std::string_view name, std::string_view label);

// Whether the name has Latin words, and the local part has neither one of those nor their initials.
bool NameIsUnlikeMailbox(std::string_view name, std::string_view local_part);

}  // namespace filter::signals
