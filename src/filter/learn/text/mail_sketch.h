// The sketch of a mail: which of its words decide whether two mails are copies of one campaign.
#pragma once

#include <cstdint>

#include "filter/learn/sketch.h"
#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// Made of the first visible words in lower case, without those that differ from copy to copy: numbers, addresses and
// URLs. Scripts without spaces are cut into runs of three characters. A mail with little text, such as one that is only
// an image, is also known by its subject, its sender's name and the words in its URLs.
//
// A pure function of hostile bytes. Sketches are saved (docs/format/model.md): a change here makes old reports useless.
Sketch SketchOfMail(const MailText& text, std::uint64_t seed);

}  // namespace filter::learn
