#include "routing/virtual_text.h"

#include <optional>
#include <utility>

#include <fmt/format.h>

#include "mail/address/address.h"
#include "mail/address/address_domain.h"

namespace routing {
namespace {

base::Result<mail::Address> AddressOfVirtualKey(const TwoColumns& columns, std::string_view default_domain) {
  constexpr mail::AddressSyntax kSyntax{.utf8 = true};
  auto address = mail::Address::Parse(columns.key, kSyntax);
  if (address || columns.key.contains('@') || default_domain.empty()) return address;
  // Postfix has names of its own domains without one. What has dots may be a domain, too, that is not ours.
  const bool is_name = columns.key != "*" && (!columns.key.contains('.') || columns.value.contains('@'));
  if (!is_name) return address;
  return mail::Address::Parse(fmt::format("{}@{}", columns.key, default_domain), kSyntax);
}

// The entry without its targets.
base::Result<VirtualEntry> ParseVirtualKey(const TwoColumns& columns, const VirtualRules& rules) {
  using Kind = VirtualEntry::Kind;
  if (const std::optional<std::string_view> all_of = DomainOfAll(columns.key)) {
    const auto domain = mail::CanonicalDomain(*all_of, {.utf8 = true});
    if (!domain)
      return base::Error(base::Errc::kInvalid, fmt::format("{}: {}", Quoted(*all_of), domain.error().message()));
    return VirtualEntry{.kind = Kind::kCatchAll, .key = *domain, .domain = *domain};
  }
  if (!columns.key.contains('@') && columns.key.contains('.')) {
    const auto domain = mail::CanonicalDomain(columns.key, {.utf8 = true});
    if (domain && rules.is_ours(*domain)) return VirtualEntry{.kind = Kind::kDomain, .key = *domain, .domain = *domain};
  }
  const auto address = AddressOfVirtualKey(columns, rules.default_domain);
  if (address) return VirtualEntry{.key = address->CanonicalKey(), .domain = address->domain};
  return base::Error(base::Errc::kInvalid, fmt::format("{}: {}; write user@domain or @domain, then its targets",
                                                       Quoted(columns.key), address.error().message()));
}

}  // namespace

base::Result<VirtualEntry> ParseVirtualEntry(std::string_view line, const VirtualRules& rules) {
  const TwoColumns columns = SplitColumns(line);
  ASSIGN_OR_RETURN(VirtualEntry entry, ParseVirtualKey(columns, rules));
  if (entry.kind != VirtualEntry::Kind::kDomain) {
    const TargetRules of_targets{
        .default_domain = rules.default_domain, .domains = true, .targets_max = rules.targets_max};
    ASSIGN_OR_RETURN(entry.targets, ParseTargets(columns.value, of_targets));
  } else if (columns.value.contains('@')) {
    entry.warning =
        fmt::format("{} alone routes no mail; its catch-all is written @{}", Quoted(columns.key), columns.key);
  }
  return entry;
}

base::Result<> CheckEntryLine(const LogicalLines::Line& line) {
  if (!line.problem.empty()) return base::Error(base::Errc::kInvalid, line.problem);
  if (line.indented == 0) return {};
  return base::Error(
      base::Errc::kInvalid,
      fmt::format(
          "line {} begins with white space, and so continues this one; take that out, or put a comma before its targets",
          line.indented));
}

}  // namespace routing
