// Redirects that have their target in their query: "https://search.example/url?q=https%3A%2F%2Fshop.example".
#pragma once

#include <optional>

#include "filter/learn/text/urls.h"

namespace filter::signals {

// The link as if it led to that target. Nothing: it shows none, or several. Any server may ignore its query, so only
// of a known redirect does this tell where the reader ends up.
std::optional<learn::Url> ShownTarget(const learn::Url& link);

}  // namespace filter::signals
