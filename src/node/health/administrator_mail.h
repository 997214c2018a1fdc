// Mail from a node to the people who run the site.
#pragma once

#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "node/node.h"

namespace node {

// Queues the text for each account with the role `admin`, or for the postmaster if there is none. After an error some
// of them may lack it, so the caller tries again.
async::Task<base::Result<>> MailAdministrators(Node::Parts* parts, std::string subject, std::string text);

}  // namespace node
