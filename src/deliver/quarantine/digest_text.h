// The mail that tells a user what is held for him. Pure.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "base/clock.h"

namespace deliver::held {

// Name, address and subject are a stranger's: any text in UTF-8.
struct DigestItem {
  std::string name{};     // Of the author; may be empty.
  std::string address{};  // His.
  std::string subject{};
  std::string why{};
  std::string release_address{};
  base::WallTime came{};
  base::WallTime kept_until{};  // 1970: no end.
};

struct Digest {
  std::string account{};
  std::string id{};  // Letters and digits: of its Message-ID and its parts.
  base::WallTime now{};
  std::chrono::minutes zone{0};     // In which times are shown.
  std::vector<DigestItem> items{};  // At least one.
};

// Text and HTML, in UTF-8, with all lines ended by CRLF. Marked as made by a program (RFC 3834 §5). An answer to one
// that names a single mail goes to that one's release address.
std::string ComposeDigest(const Digest& digest);

// What a stranger wrote, to be shown among words of ours: on one line, not longer than one, without characters that
// nobody sees or that turn the text around, and no mail program makes a link of it.
std::string AsPlainText(std::string_view text);

}  // namespace deliver::held
