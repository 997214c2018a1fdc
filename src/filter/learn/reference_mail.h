// The built-in reference of everyday good mail: receipts, notices, newsletters, enquiries and letters that a site's
// model must not send to Junk. A language model wrote and labelled them. The general model is trained only on
// some of the letters.
#pragma once

#include <string>
#include <vector>

namespace filter::learn {

// Whole messages, in a fixed order. Each call unpacks a few megabytes, so keep it off the threads that serve clients.
std::vector<std::string> ReferenceMail();

}  // namespace filter::learn
