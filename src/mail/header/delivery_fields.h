// The header fields that a delivery agent puts before a mail. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "mail/header/header.h"

namespace mail {

// The Return-Path and Delivered-To fields that the last server has put at the top for the final delivery, as Postfix
// does with `flags=DR`. Those of earlier deliveries stand below a Received field and are not among them. The result has
// views into `header`, in their order.
std::vector<HeaderField> FindDeliveryFields(std::string_view header);

}  // namespace mail
