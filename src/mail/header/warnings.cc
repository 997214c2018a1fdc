#include "mail/header/warnings.h"

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/header/header.h"

namespace mail {

std::vector<Warning> FindWarnings(std::string_view fields) {
  std::vector<Warning> warnings;
  if (!fields.contains(kWarningField)) return warnings;
  for (const std::string_view body : FindHeaders(fields, kWarningField)) {
    const std::string line = Unfold(body);
    std::string_view rest = line;
    const std::string_view reason = base::TakeUntil(&rest, ';');
    warnings.push_back({.reason = std::string(reason), .detail = std::string(Trim(rest))});
  }
  return warnings;
}

}  // namespace mail
