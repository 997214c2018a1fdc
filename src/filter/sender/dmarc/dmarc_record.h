// DMARC records (RFC 9989 §4.7): what a domain asks for when neither SPF nor DKIM vouches for its mail.
//
// Pure functions of hostile bytes, linear in the record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "filter/sender/dmarc/dmarc_result.h"

namespace filter::sender {

inline constexpr std::size_t kDmarcRecordBytesMax = 8192;

struct DmarcRecord {
  // Whether names below the domain belong to other organisations, as those below "org" do.
  enum class PublicSuffix : std::uint8_t { kUnknown, kYes, kNo };

  Dmarc::Policy policy = Dmarc::Policy::kNone;   // For mail of the domain itself.
  std::optional<Dmarc::Policy> below{};          // For domains below it; nothing: as `policy`.
  std::optional<Dmarc::Policy> below_missing{};  // For those that do not exist; nothing: as `below`.
  PublicSuffix public_suffix = PublicSuffix::kUnknown;
  bool is_test = false;        // Each policy is meant one step milder.
  bool is_spf_strict = false;  // SPF counts only for the very domain.
  bool is_dkim_strict = false;
  // A policy cannot be read and nobody wants reports: the mail is treated as if there were no record (RFC 9989
  // §4.10.1).
  bool is_void = false;

  std::string reports_to{};  // The URIs of rua= as they stand; empty: nobody wants aggregate reports.

  friend bool operator==(const DmarcRecord&, const DmarcRecord&) = default;
};

// Nothing when the text is no DMARC record. Wrong tags count as missing ones (RFC 9989 §4.7).
std::optional<DmarcRecord> ParseDmarcRecord(std::string_view text);

// Of a DMARC record: whether it has the tag p=, and each policy in it is a valid one. If not, receivers apply none.
bool HasValidPolicies(std::string_view text);

// What the record asks for mail of a domain that fails. Where the domain stands to that of the record:
enum class Place : std::uint8_t { kSame, kBelow, kBelowMissing };
Dmarc::Policy PolicyFor(const DmarcRecord& record, Place place);

}  // namespace filter::sender
