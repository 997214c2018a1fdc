#include "routing/table_file.h"

#include <utility>

#include "base/read_file.h"
#include "mail/text/typed_text.h"

namespace routing {

base::Result<std::string> ReadTableFile(const std::string& path, std::uint64_t bytes_max) {
  base::Result<std::string> bytes = base::ReadFile(path, {.bytes_max = bytes_max, .name = "the file"});
  if (bytes) return mail::AsSeen(mail::TextOfFile(*std::move(bytes)));
  if (bytes.error().code() == base::Errc::kNotFound && path.find(':') < path.find('/'))
    return base::Error(base::Errc::kNotFound, "it cannot be opened: name the text file without Postfix's table type");
  return bytes;
}

}  // namespace routing
