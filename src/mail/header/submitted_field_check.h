// What must hold of every address field that is completed, for tests and the fuzz target.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "base/check.h"
#include "mail/address/address_list.h"
#include "mail/address/display_name.h"
#include "mail/header/submitted_field.h"

namespace mail {

// 1. What is complete is not touched by a byte.  2. Afterwards nothing is left to complete.  3. No line is added, and
// no other reader's view of the addresses changes but for their domains.
inline std::string CheckCompletion(std::string_view body) {
  const Completion completion{.domain = "own.test"};
  const std::string completed = CompleteAddresses(body, completion);
  const std::vector<ListedAddress> before = ParseAddressList(body);
  if (FindBareNames(body).empty()) CHECK(completed == body);
  if (IsOneFullAddress(body)) CHECK(FindBareNames(body).empty() && before.size() == 1);
  CHECK(CompleteAddresses(completed, completion) == completed);
  CHECK(std::ranges::count(completed, '\n') <= std::ranges::count(body, '\n'));
  const std::vector<ListedAddress> after = ParseAddressList(completed);
  CHECK(before.size() == after.size());
  for (std::size_t i = 0; i < before.size(); ++i) {
    CHECK(before[i].mailbox == after[i].mailbox && before[i].name == after[i].name);
    CHECK(before[i].host == after[i].host || (before[i].host == kMissingHost && after[i].host == "own.test"));
  }
  return completed;
}

// Quoting display names changes no address that has a domain.
inline void CheckQuoting(std::string_view body) {
  const auto whole_addresses = [](std::string_view list) {
    std::vector<std::string> addresses;
    for (const ListedAddress& listed : ParseAddressList(list)) {
      if (listed.host && *listed.host != kMissingHost) addresses.push_back(*listed.mailbox + "@" + *listed.host);
    }
    return addresses;
  };
  if (body.contains("=?")) return;  // A comma in an encoded word separates nothing afterwards.
  CHECK(whole_addresses(QuoteDisplayNames(body, AddressRole::kAuthor)) == whole_addresses(body));
}

}  // namespace mail
