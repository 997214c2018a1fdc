// How `posthorn trace` prints a mail for people.
#pragma once

#include <string>

#include <boost/json/object.hpp>

namespace app {

// A block: what it is, a line an event in local time, and where it is now.
std::string TracedMailText(const boost::json::object& mail);

// "7.5, suspect: spf_fail 6.5 (example.org does not allow 192.0.2.1), no_date 1.0"; empty: nobody judged the mail.
std::string VerdictText(const boost::json::object& mail);

}  // namespace app
