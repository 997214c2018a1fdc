// The URLs that mail names, and what is found there. Pure functions of untrusted bytes.
#pragma once

#include <optional>
#include <string_view>

#include "net/url.h"

namespace jmap {

// Only http and https, to a host name and the scheme's own port, and without a user. Like a browser, it escapes what
// may not stand in a path, and drops the fragment. The result's port is 0, and its path is not empty.
std::optional<net::Url> ParseRemoteUrl(std::string_view text);
// The same for the Location field of a response from `base`.
std::optional<net::Url> ResolveRemoteUrl(const net::Url& base, std::string_view location);

// The media type by the first bytes. Empty: it is no raster image that browsers show.
std::string_view RasterImageType(std::string_view content);

}  // namespace jmap
