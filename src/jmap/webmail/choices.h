// The method Choices/update. docs/reference/jmap.md, "The webmail's extension"
#pragma once

#include <cstddef>
#include <optional>

#include "async/asio.h"
#include "base/result.h"
#include "jmap/api/context.h"
#include "mailboxes/webmail_choices.h"

namespace jmap {

inline constexpr std::size_t kChoicesBytesMax = 100'000;  // Of the record.

// Changes only the choices that it names, so two browsers do not undo each other. Without changes it writes nothing.
async::Task<Reply> UpdateChoices(Call* call);

// A text sets the choice of its name, and null removes it. Errors: kInvalid, kLimit. They leave the record unchanged.
base::Result<> ChangeChoices(const json::object& changes, std::optional<mailboxes::WebmailChoices>* record);

}  // namespace jmap
