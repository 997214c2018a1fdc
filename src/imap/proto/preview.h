// The text that a list of messages shows under the subject (RFC 8970). Pure functions of untrusted bytes.
#pragma once

#include <string>
#include <string_view>

#include "mail/mime/mime.h"

namespace imap {

// The first plain text or HTML part that is not an attachment. Null if there is none.
const mail::MimePart* PartForPreview(const mail::MimePart& root);

// At most 200 characters of UTF-8 on one line, without quoted or invisible text. `body` is the start of the part's
// body, as it is stored.
std::string PreviewOf(const mail::MimePart& part, std::string_view body);

}  // namespace imap
