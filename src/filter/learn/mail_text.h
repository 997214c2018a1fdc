// MailText: what a mail says and what it is made of, decoded once for all learners.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "mail/header.h"

namespace filter::learn {

struct MailText {
  std::vector<mail::HeaderField> fields;  // Of the mail itself; views into it.
  std::string text;    // What a reader sees of its text parts, in UTF-8 where the mail is what it says.
  std::string hidden;  // What is there, but not to be seen: in a colour of its background, of size 0 ...
  std::string links;   // Where links and pictures lead to, one a line.
  std::string marks;   // What it is built of, one word a line: "part:text/html", "tag:font", "font.color=red".
};

// How much of a mail is looked at.
struct ReadLimits {
  std::size_t message_bytes_max = 64u << 10;
  std::size_t fields_max = 200;     // Of its header.
  std::size_t parts_max = 50;       // Past it the rest is one part.
  std::size_t multiparts_max = 10;  // One in the other.
  std::size_t tags_max = 2000;      // Of HTML, that leave marks or links.
};

// Never fails, linear in the bytes that it looks at, whatever they are.
MailText ReadMail(std::string_view message, const ReadLimits& limits = {});

}  // namespace filter::learn
