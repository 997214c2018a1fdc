// What `posthorn dkim` says of keys and their DNS records.
#pragma once

#include <string>
#include <string_view>

#include <boost/json/object.hpp>

namespace app {

// All as the node gives them (admin/operations/addresses.h).

// A table of the keys, and of the domains that have none.
std::string KeyTable(const boost::json::object& answer);
// The record of a key as a zone file has it, and on one line for a provider's web form.
std::string KeyRecordText(const boost::json::object& key);
// What became of a key that was just made, or that was asked for again, and what follows.
std::string NewKeyText(const boost::json::object& key, std::string_view command);
// What the DNS says of a key, and what follows.
std::string CheckedKeyText(const boost::json::object& key);

}  // namespace app
