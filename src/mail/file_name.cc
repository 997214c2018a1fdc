#include "mail/file_name.h"

#include "mail/parameters.h"
#include "mail/text.h"

namespace mail {

std::string DecodeFileName(const MimePart& part) {
  const std::string_view name = ValueOfParameter(part.disposition_parameters, "filename");
  return DecodeHeaderText(name.empty() ? ValueOfParameter(part.parameters, "name") : name);
}

}  // namespace mail
