// HTML as mail brings it: what a reader sees of it, and what it is built of.
#pragma once

#include <string_view>

#include "filter/learn/text/mail_text.h"

namespace filter::learn {

// Adds to text, hidden, urls and marks; runs of white space become one space. Linear in the size of `html`. Only the
// first `tags_max` elements leave marks.
void AddHtml(std::string_view html, std::size_t tags_max, MailText* out);

}  // namespace filter::learn
