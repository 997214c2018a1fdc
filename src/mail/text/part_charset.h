// Reads the text of a MIME part in the charset that its labels name.
//
// Pure, and linear for any bytes. A change here needs a new format of the search index.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "mail/text/charset.h"

namespace mail {

// The charset in which to read text that is labelled `charset`. Mail clients name the standard, and write their
// platform's superset of it.
std::string_view WidestCharset(std::string_view charset);

// A Utf8Converter for the first of these labels: a byte order mark, the MIME charset if it is known, and HTML's <meta>.
// The converter holds back the first KiB of the part, and looks for the labels there.
class PartConverter {
 public:
  // `label` may be empty.
  PartConverter(std::string_view label, bool is_html);

  std::string Add(std::string_view bytes);
  // Once.
  std::string Finish();
  // Some bytes so far were not valid in the charset.
  bool has_found_malformed() const { return converter_ && converter_->has_found_malformed(); }

 private:
  std::string Begin(std::string_view bytes);

  const std::string label_;
  const bool is_html_;
  std::string head_;
  std::optional<Utf8Converter> converter_;  // Empty until the head is complete.
};

}  // namespace mail
