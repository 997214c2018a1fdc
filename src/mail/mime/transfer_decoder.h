// TransferDecoder: undoes the Content-Transfer-Encoding of a part's body (RFC 2045 §6).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "mail/mime/quoted_printable.h"

namespace mail {

// The name is in lower case.
bool IsKnownTransferEncoding(std::string_view name);

// A value: a copy continues from the same place. An unknown encoding is left as it is. Base64 may lack its padding, and
// characters outside its alphabet are skipped.
class TransferDecoder {
 public:
  // Some programs pad each line of base64, and some mailing lists put a plain footer after the padding. A file must
  // be complete, and text that is searched or scored must not end in rubbish.
  enum class AtPadding : bool { kStop, kContinue };

  explicit TransferDecoder(std::string_view transfer_encoding, AtPadding at_padding = AtPadding::kStop);

  // The next bytes, however they are cut.
  std::string Add(std::string_view encoded);

 private:
  std::string AddBase64(std::string_view encoded);

  bool is_base64_;
  bool is_quoted_printable_;
  AtPadding at_padding_;
  bool has_stopped_ = false;
  std::uint32_t bits_ = 0;
  std::uint32_t bit_count_ = 0;  // Of bits_, the lowest that are not part of a byte yet.
  QuotedPrintableDecoder quoted_;
};

}  // namespace mail
