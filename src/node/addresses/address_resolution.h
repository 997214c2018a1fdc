// Where mail for an address goes, as `posthorn config resolve` reports it. docs/reference/cli.md, "The control socket"
#pragma once

#include <boost/json/object.hpp>

#include "mail/address.h"
#include "routing/address_book.h"

namespace node {

inline constexpr mail::AddressSyntax kResolvedAddressSyntax{.utf8 = true, .bare_postmaster = true};

boost::json::object ResolutionJson(const routing::AddressBook& book, const mail::Address& address);

}  // namespace node
