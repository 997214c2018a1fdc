// ListEntry: one text of `filter.dns_lists` or `filter.dns_domain_lists` (docs/reference/filter.md). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "filter/dnsbl/answer_codes.h"

namespace filter::dnsbl {

enum class ListKind : std::uint8_t {
  kAddresses,  // DNSBL and DNSWL (RFC 5782 §2).
  kDomains,    // RHSBL and URIBL (RFC 5782 §3).
};

// Returns the key of the configuration that has the lists of this kind.
inline std::string ConfigKeyOf(ListKind kind) {
  return kind == ListKind::kAddresses ? "filter.dns_lists" : "filter.dns_domain_lists";
}

// The fact that a listing reports. Lists draw on the same spam, so a second listing for one cause proves little.
enum class Cause : std::uint8_t { kSpamSource, kGoodSource, kSpamDomain, kYoungDomain };

struct ListEntry {
  std::string key_name{};              // Of the secret key that goes before the zone; empty: none does.
  std::string zone{};                  // May have a secret key in it, so only PublicName() is ever shown.
  std::optional<CodePattern> codes{};  // Nothing: every code counts.
  double points = 0;
  bool checks_links = true;  // These two are of ListKind::kDomains.
  bool checks_senders = true;
  std::optional<Cause> cause{};  // Without one, its points add to those of all other entries.

  // "[{KEY_NAME}.]ZONE[=CODES] POINTS", or with Postfix's "*" before the points. For domains "links" or "senders" may
  // follow. Errors: kInvalid, a sentence that quotes nothing of the text.
  static base::Result<ListEntry> Parse(std::string_view text, ListKind kind);

  // The zone for headers, logs and messages: "KEY" stands for its key, and for each label that looks like one.
  std::string PublicName() const;
};

}  // namespace filter::dnsbl
