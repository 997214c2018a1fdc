// Registrable domains by the Public Suffix List, over libpsl. Thread: any.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// The part of a host name that its owner has registered, in lower case: "shop.co.uk" of "mail.Shop.co.uk", and
// "ann.github.io" of "www.ann.github.io". Empty for an IP address, a single label and a public suffix itself.
std::string RegistrableDomain(std::string_view host);

// Whether the last label of a host name is a top-level domain of the Internet.
bool HasPublicTopLevelDomain(std::string_view host);

}  // namespace mail
