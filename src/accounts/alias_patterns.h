// Aliases by pattern: "shop-*@example.org" or "*-sales@example.org" gets the mail for all such addresses that nobody
// else has. docs/design/accounts.md, "Address lookup"
//
// A pattern is an Alias with `is_pattern`, and so also an ordinary alias of its own address. Whatever is to be known
// of an address that it takes can therefore be asked of that address. All addresses here are canonical.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/site.h"
#include "mail/address/address.h"

namespace accounts {

// Of a pattern's local part, without its star.
inline constexpr std::size_t kPatternTextBytesMax = 64;

// Whether the local part is some text with one star, before or after it. Such an alias may still be literal.
bool HasPatternForm(std::string_view address);
// Thread: any.
bool IsPattern(const store::SiteTable& table, std::string_view address);

// Before an alias becomes a pattern. Errors: kInvalid (it could match nothing).
async::Task<base::Result<>> CheckNewPattern(const Site* site, std::string address);

// The patterns that match an address without detail, in the order of precedence: those with the star at the end, then
// the others, and in each group the longest first. It takes two lookups for each byte of the local part, however many
// patterns there are. Thread: any.
std::vector<std::string> FindMatchingPatterns(const store::SiteTable& table, std::string_view address);

// Why no pattern gets the mail for this address even if one matches, as a clause. Empty: one may. Thread: any.
std::string_view WhyExemptFromPatterns(const store::SiteTable& table, std::string_view address);

// The address of the pattern that gets the mail for `address` now. Errors: all are temporary. Thread: any.
async::Task<base::Result<std::optional<mail::Address>>> FindPatternInForce(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mail, mail::Address address);

// The patterns that would lose mail if `address` became one. None if it is one already, or cannot be one.
async::Task<base::Result<std::vector<std::string>>> FindOutrankedPatterns(gateway::Client* mail, std::string address);

}  // namespace accounts
