// The header of a post and the token of an unsubscribe link, as strangers send them.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "lists/post_header.h"
#include "lists/unsubscribe_link.h"
#include "mail/header/header.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  static const store::SiteTable kTable;
  CHECK(!lists::ReadUnsubscribeToken(kTable, input));
  const lists::List list{"team@a.test", {.takes_posts = true}};
  const std::string header = lists::WithListAsAuthor(lists::WithListFields(input + "\r\n", list), list);
  CHECK(lists::HasPassed(header, list) && mail::FindHeaders(header, "List-Id").size() == 1);
  CHECK(lists::AuthorOf(header).value_or(lists::Author()).address.ToString() == list.address);
  return 0;
}
