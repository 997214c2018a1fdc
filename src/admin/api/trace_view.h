// Cuts the answer of trace.find down to what somebody may see who has only some addresses or domains.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/json.hpp>

#include "routing/address_book.h"

namespace admin::api {

struct TraceViewer {
  std::function<bool(std::string_view account)> is_in_scope;  // Canonical.
  std::shared_ptr<const routing::AddressBook> addresses;

  // Whether the address is that of an account in its scope.
  bool Sees(const std::string& text) const;
};

// The viewer sees the recipients that are in its scope. Of a mail that one of its accounts has sent it also sees the
// recipients as that account named them, but not the members of their lists, nor an archive, nor what their scripts and
// the filter did with the mail.
boost::json::object CutTraceDown(boost::json::object answer, const TraceViewer& viewer);

}  // namespace admin::api
