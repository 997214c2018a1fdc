// MailText: what a mail says and what it is made of, decoded once for rules, signals and classifier.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/text/urls.h"
#include "mail/header.h"

namespace filter::learn {

struct MailText {
  std::vector<mail::HeaderField> fields;  // Of the mail itself; views into it.
  std::string text;       // What a reader sees of its text parts, in UTF-8 where the mail is what it says.
  std::string hidden;     // What is there, but not to be seen: "display:none", a font size of 0 ...
  std::string marks;      // What it is built of, one word a line: "part:text/html", "tag:font", "font.color=red".
  std::vector<Url> urls;  // Those of HTML attributes, then those in the text.

  // Of `text`: where the first HTML part is (empty: there is none), and where the first enclosed mail begins, as in a
  // bounce.
  std::size_t html_begin = 0;
  std::size_t html_end = 0;
  std::size_t enclosed_begin = std::string::npos;
  bool has_password_field = false;
  bool is_cut = false;  // It may go on behind what was read.

  bool has_html() const { return html_end > html_begin; }
  std::string_view html_text() const { return std::string_view(text).substr(html_begin, html_end - html_begin); }
  // Without enclosed mails.
  std::string_view own_text() const { return std::string_view(text).substr(0, enclosed_begin); }
};

// How much of a mail is looked at.
struct ReadLimits {
  std::size_t message_bytes_max = 64u << 10;
  std::size_t fields_max = 200;     // Of its header.
  std::size_t parts_max = 50;       // Past it the rest is one part.
  std::size_t multiparts_max = 10;  // One in the other.
  std::size_t tags_max = 300;       // Of HTML, that leave marks.
};

// Never fails, linear in the bytes that it looks at, whatever they are.
MailText ReadMail(std::string_view message, const ReadLimits& limits = {});

}  // namespace filter::learn
