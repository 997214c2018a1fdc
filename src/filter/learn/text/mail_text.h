// MailText: what a mail says and what it is made of, decoded once for rules, signals and classifier.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "filter/learn/text/urls.h"
#include "mail/header/header.h"

namespace filter::learn {

// Training gets it through excerpt.cc: a member that models or signals read belongs there too.
struct MailText {
  std::vector<mail::HeaderField> fields;  // Of the mail itself; views into it.
  // What a reader sees, in UTF-8: the body, then attached text, then enclosed mails.
  std::string text;
  std::string hidden;     // What is there, but not to be seen: "display:none", a font size of 0 ...
  std::string marks;      // What it is built of, one word a line: "part:text/html", "tag:font", "font.color=red".
  std::vector<Url> urls;  // Those of HTML attributes, then those in the text, then those of attachments.

  // Of `text`: where the HTML of the body is (empty: there is none), and where the enclosed mails begin, as in a
  // bounce.
  std::size_t html_begin = 0;
  std::size_t html_end = 0;
  std::size_t enclosed_begin = std::string::npos;

  // The distinct hashes of the names of elements, attributes and CSS properties with which the body's HTML begins.
  std::vector<std::uint32_t> markup;
  std::size_t html_bytes = 0;            // Of the body's HTML, decoded.
  std::vector<std::string> data_images;  // The `data:` URLs of its visible images.
  std::string scripted_page;             // The name of an attached HTML page that has a script.
  std::string scripted_image;            // The same of an SVG image.
  bool has_password_field = false;
  bool is_cut = false;  // The body has more visible text or links than the limits allow.

  bool has_html() const { return html_end > html_begin; }
  std::string_view html_text() const { return std::string_view(text).substr(html_begin, html_end - html_begin); }
  // Without enclosed mails.
  std::string_view own_text() const { return std::string_view(text).substr(0, enclosed_begin); }
};

// How much of a mail is kept. All of it is read, and each kind of content has a limit of its own, so that none can push
// out another.
struct ReadLimits {
  // Of visible text, for each of: plain text, HTML, attached text and enclosed mails. Also of hidden text.
  std::size_t text_bytes_max = 64u << 10;
  std::size_t fields_max = 200;       // Of its header, besides those that a mail client shows.
  std::size_t parts_max = 50;         // That leave marks.
  std::uint32_t multiparts_max = 50;  // One in the other.
  std::size_t tags_max = 300;         // Of one HTML part, that leave marks.
};

// Never fails, and takes linear time whatever the bytes are. MailReader does the same piece by piece.
MailText ReadMail(std::string_view message, const ReadLimits& limits = {});

// MailText::fields of a message that begins with `header`.
std::vector<mail::HeaderField> ReadFields(std::string_view header, const ReadLimits& limits = {});

}  // namespace filter::learn
