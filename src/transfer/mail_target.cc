#include "transfer/mail_target.h"

#include <algorithm>

#include <fmt/format.h>

namespace transfer {

std::string OlderThanExport(const TargetMailbox& mailbox, std::uint32_t uid_last) {
  return fmt::format(
      "{}: the export has mail up to UID {}, but the node has only given UIDs below {}: it has gone back to "
      "an older state. Import what is missing here, then export to an empty folder",
      mailbox.name, uid_last, mailbox.uid_next);
}

std::string WithLineFeeds(std::string_view bytes) {
  std::string out;
  out.reserve(bytes.size());
  for (std::size_t end = bytes.find("\r\n"); end != std::string_view::npos; end = bytes.find("\r\n")) {
    out.append(bytes.data(), end);
    bytes.remove_prefix(end + 1);
  }
  out.append(bytes);
  return out;
}

std::vector<std::string> KeywordsOf(const std::vector<TargetMail>& mails) {
  std::vector<std::string> keywords;
  for (const TargetMail& mail : mails) {
    for (const std::string& flag : mail.flags) {
      if (!flag.starts_with('\\') && std::ranges::find(keywords, flag) == keywords.end()) keywords.push_back(flag);
    }
  }
  return keywords;
}

}  // namespace transfer
