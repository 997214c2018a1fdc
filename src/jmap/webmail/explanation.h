// Explanation: what this server found out about a message when it arrived. Pure. docs/design/webmail.md, "Explanations"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/envelope/verdict.h"
#include "mail/header/warnings.h"
#include "net/url.h"

namespace jmap {

struct Explanation {
  std::optional<mail::Verdict> verdict{};
  std::vector<mail::Warning> warnings{};
  std::string verified_domain{};            // Of the author, or else of the envelope's sender. Empty: none.
  std::optional<net::Url> one_click_url{};  // RFC 8058.
};

// Of a stored message. It believes only the fields above our own Received field, where no sender can write.
Explanation ExplainHeader(std::string_view header);

}  // namespace jmap
