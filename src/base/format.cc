#include "base/format.h"

#include <iterator>

namespace base {

void AppendFormatted(std::string* text, fmt::string_view format, fmt::format_args values) {
  fmt::vformat_to(std::back_inserter(*text), format, values);
}

}  // namespace base
