// The aggregate reports that other servers send about mail in the name of our domains (RFC 7489 §7.2, Appendix C).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"

namespace filter::sender {

// The mail of one client address that had the same results. All texts are the reporter's, and printable.
struct ReportedSource {
  std::string ip{};
  std::string
      dkim_domain{};         // Of a valid signature, aligned or not. It often names the service that has sent the mail.
  std::string spf_domain{};  // Likewise, if SPF has passed.
  bool is_dkim_aligned = false;
  bool is_spf_aligned = false;
  std::uint64_t mails = 0;
  std::uint64_t blocked = 0;  // Of those, quarantined or rejected.

  auto key() const { return std::tie(ip, dkim_domain, spf_domain, is_dkim_aligned, is_spf_aligned); }

  friend bool operator==(const ReportedSource&, const ReportedSource&) = default;
  friend auto Fields(base::Of<ReportedSource> auto& v) {
    return std::tie(v.ip, v.dkim_domain, v.spf_domain, v.is_dkim_aligned, v.is_spf_aligned, v.mails, v.blocked);
  }
};

struct ReceivedReport {
  static constexpr std::size_t kTextBytesMax = 100;

  std::string reporter{};
  std::string id{};
  std::string domain{};                   // In lower case.
  base::WallTime end{};                   // Of the time that it covers.
  std::vector<ReportedSource> sources{};  // As listed, so several may have the same key.
};

// A pure function of hostile bytes. Errors: kInvalid.
base::Result<ReceivedReport> ParseReceivedReport(std::string_view xml);

}  // namespace filter::sender
