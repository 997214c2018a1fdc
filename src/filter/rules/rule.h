// Rule: one line of the operator's own rules (docs/reference/filter.md, "Custom rules").
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace filter::rules {

// What of a mail a rule looks at.
enum class Place : std::uint8_t {
  kField,       // A header field of one name, without this name.
  kHeader,      // Any header field, without its name.
  kHeaderLine,  // Any header field, with its name and without: a rule for `header` whose pattern begins with a name.
  kBody,        // What a reader sees of the text, as one line.
  kUrl,         // Where links and pictures lead to, one a line.
  kFile,        // Names of attachments, one a line.
  kType,        // Types of MIME parts, one a line: "text/html".
  kSender,      // The envelope sender; empty for <>.
  kClient,      // The client's address, and on a line of its own the name that it gives itself.
  kRules,       // Other rules.
};

// Another rule, which must have hit, or must not.
struct Need {
  std::uint32_t rule = 0;  // Its place among all.
  bool hits = true;

  friend bool operator==(const Need&, const Need&) = default;
};

struct Rule {
  std::string name;      // In lower case.
  double points = 0;     // Above 0: like spam.
  bool refuses = false;  // The mail is refused, whatever its score.
  Place place = Place::kHeader;
  std::string field{};        // Of Place::kField, in lower case.
  std::string pattern{};      // A regular expression; empty for Place::kRules.
  std::vector<Need> needs{};  // Of Place::kRules: rules that stand before it.

  friend bool operator==(const Rule&, const Rule&) = default;
};

}  // namespace filter::rules
