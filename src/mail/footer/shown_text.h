// ShownText: the lines that a reader sees of a plain text or of HTML, and where the quotation at their end begins.
// These are pure functions of hostile bytes, and take linear time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "mail/footer/hiding_rules.h"

namespace mail {

struct ShownLine {
  std::size_t offset = 0;  // Whatever is inserted here in the source is shown above the line.
  std::string text{};      // It has no quotation marks, and single spaces between its words.
  bool is_quoted = false;
  bool begins_paragraph = true;
};

struct ShownText {
  static constexpr std::string_view kRule = "---";  // The text of an <hr> element.

  std::vector<ShownLine> lines{};  // Hidden ones are left out, and so are blank ones unless they are quoted.
  std::size_t end = 0;             // Whatever is inserted here is shown below the last line.

  // Both take UTF-8, and tolerate other bytes.
  static ShownText OfPlain(std::string_view text);
  static ShownText OfHtml(std::string_view html);
  // Reads a part of a document under the rules of the whole document.
  static ShownText OfHtmlUnder(HidingRules rules, std::string_view html);

  // The offset of the quoted or forwarded mail that follows all of the author's own text, with the line that introduces
  // it. It is `end` if there is none, as in a reply below the quotation.
  std::size_t FindEndOfOwnText() const;
};

}  // namespace mail
