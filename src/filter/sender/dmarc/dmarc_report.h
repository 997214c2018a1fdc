// DMARC aggregate reports (RFC 9990): what a domain is told of the mail that came in its name. Pure functions.
#pragma once

#include <string>

#include "base/clock.h"
#include "filter/sender/dmarc/dmarc_record.h"
#include "filter/sender/dmarc/dmarc_tally.h"

namespace filter::sender {

struct DmarcReport {
  std::string domain{};    // Whose policy it is about, in A-labels.
  std::string reporter{};  // Our host name.
  std::string contact{};   // Our address for questions, which also sends it.
  std::string id{};        // Letters and digits.
  base::WallTime begin{};
  base::WallTime end{};
  DmarcRecord policy{};  // As it is now.
  DmarcCounts counts{};
};

std::string WriteDmarcXml(const DmarcReport& report);
// "mx.example.org!example.com!1013662812!1013749130!ID.xml.gz" (RFC 9990 §3.5.2).
std::string DmarcFileName(const DmarcReport& report);
// A whole mail to this address, with the compressed report as its attachment: lines of ASCII that end in CRLF.
std::string WriteDmarcMail(const DmarcReport& report, const std::string& to, base::WallTime now);

}  // namespace filter::sender
