// What a user has chosen in the webmail, as an account record. docs/format/account-values.md, "Records"
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/record.h"

namespace mailboxes {

// The page gives the names their meaning, so a new setting needs nothing of the server.
struct WebmailChoices {
  static constexpr std::string_view kName = "webmail/choices";
  static constexpr std::uint8_t kRecordVersion = 1;
  // An address follows it in the name of each consent to that sender's remote images.
  static constexpr std::string_view kImagesPrefix = "images/";

  std::vector<std::pair<std::string, std::string>> entries;  // Names and values, sorted by name.

  friend auto Fields(base::Of<WebmailChoices> auto& v) { return std::tie(v.entries); }
};

}  // namespace mailboxes
