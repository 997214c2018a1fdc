// MailPlace: all that it takes to read a small mail, as a text that memory keeps.
#pragma once

#include <cstring>
#include <string>
#include <string_view>
#include <type_traits>

#include "replog/small_body.h"

namespace store {

// Cleaning may have moved the mail since. Then its place is in a segment that is gone, or has the same bytes: no other
// mail is ever read in its stead.
struct MailPlace {
  static_assert(std::is_trivially_copyable_v<replog::SmallBody>);

  // Borrows `text`.
  static MailPlace Of(std::string_view text) {
    MailPlace place{.body = {}, .prefix = text.substr(sizeof(replog::SmallBody))};
    std::memcpy(&place.body, text.data(), sizeof place.body);
    return place;
  }
  std::string Text() const { return std::string(reinterpret_cast<const char*>(&body), sizeof body).append(prefix); }

  replog::SmallBody body;
  std::string_view prefix;  // Message::prefix.
};

}  // namespace store
