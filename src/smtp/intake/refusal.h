// Refusal: why a mail is not accepted, as the reply that its client gets.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "store/quota.h"

namespace smtp {

struct Refusal {
  int code = 0;                             // RFC 5321 §4.2.
  std::string text;                         // Begins with the enhanced status code (RFC 3463).
  std::optional<base::Errc> store_error{};  // Set if the store is the reason; the metrics count these by code.

  // RFC 3463 §3.4. Unlike a limit or a wrong configuration, it ends without anybody's help.
  bool IsTransientSystemError() const { return text.starts_with("4.3.0"); }
};

// The text for a client that is deferred because the node is overloaded.
inline constexpr std::string_view kOverloaded = "4.3.2 The server is overloaded, try again later";

// For a failure of the store. It is always a 4xx (promise 2).
Refusal RefusalOf(const base::Error& error);
// For a mailbox that is over its quota. `is_too_large`: the mail would not fit into the empty mailbox either.
Refusal RefusalOfFullMailbox(store::WhenFull when_full, bool is_too_large);

}  // namespace smtp
