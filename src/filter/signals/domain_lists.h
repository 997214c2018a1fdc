// DomainLists: the lists that signals need and that age, such as URL shorteners and free mail providers. They are data:
// domain_lists.txt is built in, and an operator's file adds and removes entries.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace filter::signals {

extern const std::string_view kBuiltInDomainLists;

// An immutable value once it is made; a reload replaces it. Thread: any.
class DomainLists {
 public:
  enum class List : std::uint8_t { kShortener, kHosting, kCheapTld, kFreemail, kNotifier, kRedirect };
  static constexpr std::size_t kEntriesMax = 200'000;
  static constexpr std::size_t kBrandsMax = 1000;

  // The built-in lists, changed by the lines of `file`. Errors: kInvalid, with the number of the line and the cause.
  static base::Result<DomainLists> Make(std::string_view file = {});

  // Whether the list has the host (in lower case), or a domain above it. `path` is the rest of a URL.
  bool Has(List list, std::string_view host, std::string_view path = {}) const;
  // Whether it has the host with any path. False: Has() is false for all paths.
  bool HasAnyPath(List list, std::string_view host) const { return PathsOf(list, host) != nullptr; }
  // A brand that the display name has and that the host's registrable domain does not belong to; empty: none.
  std::string BorrowedBrand(std::string_view display_name, std::string_view host) const;

 private:
  using Paths = std::set<std::string>;  // The empty one stands for all; none at all is an exception.
  using Domains = std::map<std::string, Paths, std::less<>>;

  struct Brand {
    std::vector<std::string> domain_parts;  // Its registrable domains contain one of these.
    bool is_ambiguous = false;              // It is also a surname or an everyday word.
  };

  DomainLists() = default;
  // Null: the list has no entry for the host.
  const Paths* PathsOf(List list, std::string_view host) const;
  base::Result<> Read(std::string_view file);
  base::Result<> ReadLine(const std::vector<std::string>& words);
  base::Result<> ReadBrand(const std::vector<std::string>& words);

  std::array<Domains, 6> lists_;
  std::map<std::string, Brand> brands_;
  std::size_t entries_ = 0;
};

}  // namespace filter::signals
