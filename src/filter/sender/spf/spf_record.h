// SPF records (RFC 7208 §4.5 to §6): what a domain says about the hosts that send its mail.
//
// Pure functions of hostile bytes, linear in the record.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "filter/sender/spf/spf_macro.h"
#include "filter/sender/spf/spf_result.h"
#include "net/ip_text.h"

namespace filter::sender {

inline constexpr std::size_t kSpfRecordBytesMax = 8192;

// One mechanism: when it matches the client, `state` is the answer.
struct SpfTerm {
  enum class Kind : std::uint8_t { kAll, kInclude, kA, kMx, kPtr, kIp, kExists };
  Kind kind = Kind::kAll;
  Spf::State state = Spf::State::kPass;  // kPass, kFail, kSoftFail or kNeutral.
  std::optional<SpfMacro> target{};      // Where to look; nothing: at the domain of the record.
  net::IpAddress network{};              // Of kIp.
  int v4_bits = 32;                      // How much of an IPv4 address has to be the same.
  int v6_bits = 128;
  std::string text{};  // As written.
};

struct SpfRecord {
  std::vector<SpfTerm> terms{};
  std::optional<SpfMacro> redirect{};
  std::optional<SpfMacro> explanation{};
};

// Whether a TXT record is meant as an SPF record.
bool IsSpfRecord(std::string_view text);

// Errors: kInvalid, with a sentence that names what is wrong.
base::Result<SpfRecord> ParseSpfRecord(std::string_view text);

}  // namespace filter::sender
