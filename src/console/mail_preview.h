// A message as plain text, for somebody who has to decide about it and must not be harmed by it. It has no markup, so
// nothing in it can run, load or be clicked. Pure, of hostile bytes.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace console {

// All texts are printable UTF-8.
struct MailPreview {
  static constexpr std::size_t kTextBytesMax = 32u << 10;
  static constexpr std::size_t kListedMax = 50;

  std::string from{};
  std::string to{};
  std::string subject{};
  std::string text{};                      // Of its HTML part as a mail client would show it, or else of its text part.
  std::vector<std::string> links{};        // Where the links of its HTML lead.
  std::vector<std::string> attachments{};  // Their names, or else their types.
};

// `message` may lack its end.
MailPreview PreviewOf(std::string_view message);

// Printable, and with one space for each run of white space, as a browser shows it and as a user will search for it.
std::string SingleSpaced(std::string_view text);
// The first field of that name, decoded, printable and at most a few hundred bytes long.
std::string ReadableField(std::string_view header, std::string_view name);

}  // namespace console
