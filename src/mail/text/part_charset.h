// In which charset the text of a part is read: that of its label, unless its bytes plainly say otherwise.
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

// A Utf8Converter that chooses the charset by the 4 KiB from the first 8-bit byte on, which it holds back until then.
// The first of these decides: a byte order mark, bytes that are UTF-8, a label that fits them (for HTML without a label
// that of <meta>), and ICU's detector for scripts other than Latin. The choice does not depend on how the text is cut.
class PartConverter {
 public:
  // `label` may be empty.
  PartConverter(std::string_view label, bool is_html);

  std::string Add(std::string_view bytes);
  // Once.
  std::string Finish();
  // The charset was guessed, or some bytes so far were not valid in it.
  bool has_found_malformed() const { return is_guessed_ || converter_->has_found_malformed(); }

 private:
  std::string Choose();

  const std::string label_;
  const bool is_html_;
  std::optional<Utf8Converter> converter_;  // Never empty.
  bool has_passed_bytes_ = false;           // Before the sample.
  bool has_chosen_ = false;
  bool is_guessed_ = false;
  std::string head_;  // How HTML begins.
  std::string sample_;
};

}  // namespace mail
