#include "mail/mime/file_name.h"

#include "mail/ascii.h"
#include "mail/header/parameters.h"
#include "mail/text/text.h"

namespace mail {

std::string_view EncodedFileName(const MimePart& part) {
  const std::string_view name = ValueOfParameter(part.disposition_parameters, "filename");
  return name.empty() ? ValueOfParameter(part.parameters, "name") : name;
}

std::string DecodeFileName(const MimePart& part) {
  return DecodeHeaderText(EncodedFileName(part));
}

std::string FileNameEnding(std::string_view name) {
  name = name.substr(0, name.find_last_not_of(". ") + 1);
  const std::size_t dot = name.rfind('.');
  return dot == std::string_view::npos ? std::string() : LowerAscii(name.substr(dot + 1));
}

}  // namespace mail
