// The header of a post and the token of an unsubscribe link, as strangers send them.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "lists/post_header.h"
#include "lists/unsubscribe_link.h"
#include "mail/address/author.h"
#include "mail/header/header.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string input(reinterpret_cast<const char*>(data), size);
  static const store::SiteTable kTable;
  CHECK(!lists::ReadUnsubscribeToken(kTable, input));
  const lists::List list{"team@a.test", {.has_list_fields = true}};
  const std::string header =
      mail::WithForwarderAsAuthor(lists::HeaderForMembers(input + "\r\n", list), "", list.address);
  CHECK(lists::HasPassed(header, list) && mail::FindHeaders(header, "List-Id").size() == 1);
  CHECK(mail::AuthorOf(header).value_or(mail::Author()).address.ToString() == list.address);
  return 0;
}
