// Text in Unicode's composed form (NFC), so that an umlaut is the same whether it was saved as one character or as two.
#pragma once

#include <string>

namespace mail {

// Linear in its input. Bytes that are no UTF-8 stay.
std::string Composed(std::string text);

}  // namespace mail
