// Cuts the mails of a trace down to what somebody may see who has only some accounts or domains.
#pragma once

#include <set>
#include <string>
#include <vector>

#include <boost/json.hpp>

#include "admin/api/mail_viewer.h"

namespace admin::api {

struct VisibleMail {
  boost::json::object mail;    // A row of trace.find.
  std::set<std::string> seen;  // Those of its addresses whose accounts the viewer sees, as the row writes them.
};

// Who has chosen the recipients of a row of trace.find: by a login, or by a rule. Empty: nobody here.
std::string SendingAccountOf(const boost::json::object& mail);

// The viewer sees the recipients whose accounts it sees. Of a mail that such an account has sent it also sees the
// recipients as that account named them, but not the members of their lists, nor an archive, nor what their scripts and
// the filter did with the mail. Of other senders it sees only the addresses in the mail. Other mails are left out.
async::Task<base::Result<std::vector<VisibleMail>>> CutMailsDown(boost::json::array mails, MailViewer* viewer);

}  // namespace admin::api
