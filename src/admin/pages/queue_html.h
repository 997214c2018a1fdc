// The queue page as its first answer has it: without a script. queue_page.js makes the same of the same data.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "admin/queue/queue_view.h"

namespace admin {

// `data` is what /queue/data answers for the view.
std::string QueueHtml(const boost::json::object& data, const QueueView& view);

}  // namespace admin
