// A message of a PST file as a mail. Pure functions of hostile bytes. docs/decisions/0160-pst-files.md
#pragma once

#include <cstdint>
#include <string>

#include "transfer/mail_source.h"
#include "transfer/pst/pst_header.h"
#include "transfer/pst/pst_item.h"

namespace transfer {

enum class PstClass : std::uint8_t { kMail, kEventOrContact, kOther };

// By the message's class. A class that is not known counts as mail.
PstClass ClassOfPstMessage(const PstObject& message);

// The first object of `item` is the message, here and below. Returns its flags, date and origin. The origin comes from
// the properties, so that it survives a change of how mail is composed.
SourceMail DescribePstMail(const PstItem& item);

// Returns the whole mail, the same for the same arguments, and adds what it lacks to `losses`.
std::string ComposePstMail(const PstItem& item, const PstDirectory& directory, PstLosses* losses);

}  // namespace transfer
