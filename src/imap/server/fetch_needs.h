// What a FETCH needs of each message.
#pragma once

#include <cstdint>
#include <vector>

#include "imap/proto/fetch_item.h"
#include "store/mail_store.h"

namespace imap {

// What the items need of a message, so that no more is read.
struct NeedsOfMail {
  bool index = false;                                   // Anything but the UID.
  bool content = false;                                 // Anything of the message itself.
  store::MailPart part = store::MailPart::kListFields;  // The least of it that has all that is asked for.
  bool flags = false;                                   // FLAGS was asked for.
  bool modseq = false;                                  // MODSEQ was asked for.
  bool uid = false;                                     // UID was asked for.
  bool ids = false;                                     // EMAILID or THREADID was asked for.
  bool threads = false;                                 // THREADID was.
  bool decodes_among_sections = false;                  // There are several sections, and one is BINARY.
  bool seen = false;                                    // \Seen is to be set.
};
NeedsOfMail NeedsOf(const std::vector<FetchItem>& items);

// How many messages are read at once. Few where bodies are: they are in memory together, and \Seen is not to be set
// long before the message is sent.
std::uint32_t BatchFor(const NeedsOfMail& needs);

}  // namespace imap
