// The texts of a SearchSnippet (RFC 8621 §5). Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "jmap/query/search_terms.h"

namespace jmap {

inline constexpr std::size_t kSnippetPreviewBytesMax = 255;

// Both take valid UTF-8, and give it as HTML with the terms in <mark> elements. Nothing: no term occurs in it.
std::optional<std::string> MarkSubject(std::string_view subject, std::span<const SearchTerm> terms);
// The section around the first match, on one line.
std::optional<std::string> MarkPreview(std::string_view text, std::span<const SearchTerm> terms);

}  // namespace jmap
