// Where mail for an address goes, as `posthorn config resolve` reports it. docs/reference/cli.md, "The control socket"
#pragma once

#include <boost/json/object.hpp>

#include "admin/control/arguments.h"
#include "admin/operations/node.h"
#include "async/asio.h"
#include "base/result.h"
#include "mail/address/address.h"
#include "node/node.h"
#include "routing/address_book.h"

namespace node {

inline constexpr mail::AddressSyntax kResolvedAddressSyntax{.utf8 = true, .bare_postmaster = true};

boost::json::object ResolutionJson(const routing::AddressBook& book, const mail::Address& address);

// The same for the argument "address" by the tables in force, with "live" if a command or a directory has a part in it.
async::Task<base::Result<boost::json::object>> ResolveAddress(Node::Parts* parts, admin::op::OfAddress request);

}  // namespace node
