#include "node/config/mailname.h"

#include <fstream>

#include "mail/address/address.h"
#include "mail/ascii.h"

namespace node {

std::string ReadMailname(const std::string& path) {
  char line[1024] = "";
  std::ifstream(path).getline(line, sizeof line);
  return mail::CanonicalDomain(mail::Trim(line), {.utf8 = true}).value_or("");
}

}  // namespace node
