// The mails that a piece of a mailbox partition's snapshot names: their places mean nothing to another node.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "replog/types.h"

namespace store {

// The piece with each mail's places as `change` leaves them. Errors: kCorrupt, kUnsupported.
base::Result<std::string> ChangeBodies(std::string_view piece, const std::function<void(replog::BodyRef&)>& change);

}  // namespace store
