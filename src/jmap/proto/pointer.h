// JSON Pointers (RFC 6901), and the result references that use them (RFC 8620 §3.7).
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/proto/failure.h"
#include "jmap/proto/request.h"

namespace jmap {

// The reference tokens of a pointer that is given without its first slash. Nothing: it has a bad escape, or is deeper
// than any JSON here.
std::optional<std::vector<std::string>> SplitPointer(std::string_view text);

// Replaces each argument "#name" by "name" with the value that it refers to. References can double a value with every
// call, so what they visit and copy is taken from `*bytes_left`, in the measure of SerializedSize().
// Errors: invalidResultReference, invalidArguments (both forms of a name), requestTooLarge.
Outcome<json::object> ResolveReferences(json::object arguments, std::span<const Invocation> responses,
                                        std::size_t* bytes_left);

}  // namespace jmap
