// Tells a node's own notices from the mail of clients.
#pragma once

#include "mail/envelope/envelope.h"

namespace queue {

// Such a notice may use the volume's reserve for accepted mail, because it may be the warning that the volume is full.
inline bool IsOwnNotice(const mail::Envelope& envelope) {
  return envelope.sender.empty() && envelope.client_ip.empty();
}

}  // namespace queue
