// Lists and forwarders that outweigh a DMARC failure (RFC 7489 §6.7), because they break the signatures of what they
// pass on. Pure. docs/reference/filter.md, "Lists and forwarders"
#pragma once

#include <string>
#include <string_view>

#include "filter/step.h"

namespace filter {

namespace signals {
class DomainLists;
}

// The address in List-Post (RFC 2369 §3.4), canonical. Empty: there is none.
std::string ListAddressIn(std::string_view header);

// Whether SPF or a signature shows that the mail came through the registrable domain of this address.
bool CameThrough(const Mail& mail, std::string_view address);

// The domain on the list `sealer` for which the mail has passed DMARC, if only such domains have handled it since.
// Empty: there is none.
std::string FindVouchingSealer(const Mail& mail, const signals::DomainLists& lists);

}  // namespace filter
