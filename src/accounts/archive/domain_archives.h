// Which addresses are archives by the present settings. Thread: any.
#pragma once

#include <set>
#include <string>

#include "accounts/site.h"
#include "mail/envelope/envelope.h"

namespace accounts {

// Returns the archives of all domains. It goes through the whole site table.
std::set<std::string> ArchivesOfAllDomains(const Site& site);

// Returns the archive of the site or of a domain that has this address, or was renamed from or to it, as its setting
// spells it. Empty: there is none.
std::string FindArchive(const Site& site, const std::string& address);

// Whether the address is that of the site's archive, or of the archive of a domain that the mail is from or to. A post
// may be to any domain, since its envelope does not name the members.
bool IsArchiveOf(const Site& site, const mail::Envelope& envelope, const std::string& address);

}  // namespace accounts
