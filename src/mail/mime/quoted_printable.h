// QuotedPrintableDecoder: undoes the transfer encoding of most HTML mail (RFC 2045 §6.7).
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Spaces and tabs at the end of a line are padding, and are removed first (rule 3). Of the rest it gives the same bytes
// as GMime's decoder, which takes several times as long: an escape that is not valid stays as it is, and one that the
// end of the body cuts off is dropped.
//
// A value, for one body.
class QuotedPrintableDecoder {
 public:
  // The next bytes, however they are cut.
  std::string Add(std::string_view encoded);

 private:
  std::string Decode(std::string_view encoded);

  std::string blanks_;  // With which the last piece has ended.
  std::string open_;    // An escape that the last piece has cut: "=" and at most one more byte.
};

}  // namespace mail
