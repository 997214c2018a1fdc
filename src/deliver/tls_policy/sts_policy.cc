#include "deliver/tls_policy/sts_policy.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace deliver::tls_policy {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::chrono::seconds kMaxAgeMost{31'557'600};  // A year: RFC 8461 §3.2.
constexpr std::size_t kMxMost = 200;
constexpr std::string_view kAnyLabel = "*.";
constexpr std::array<std::string_view, 3> kModes = {"none", "testing", "enforce"};

// The fields as they stand, each but "mx" once: of others that come again the first counts.
struct Fields {
  std::optional<std::string_view> version;
  std::optional<std::string_view> mode;
  std::optional<std::string_view> max_age;
  std::vector<std::string_view> mx;
};

void Take(std::string_view name, std::string_view value, Fields* fields) {
  const std::pair<std::string_view, std::optional<std::string_view>*> once[] = {
      {"version", &fields->version}, {"mode", &fields->mode}, {"max_age", &fields->max_age}};
  for (const auto& [known, field] : once) {
    if (name == known && !field->has_value()) *field = value;
  }
  if (name == "mx" && fields->mx.size() < kMxMost) fields->mx.push_back(value);
}

Fields ReadFields(std::string_view text) {
  Fields fields;
  while (!text.empty()) {
    const std::string_view line = base::TakeUntil(&text, '\n');
    const std::size_t colon = line.find(':');
    if (colon == std::string_view::npos) continue;
    Take(mail::Trim(line.substr(0, colon)), mail::Trim(line.substr(colon + 1)), &fields);
  }
  return fields;
}

Error Wrong(std::string_view what) {
  return Error(Errc::kInvalid, fmt::format("the policy {}", what));
}

Result<std::chrono::seconds> ReadMaxAge(std::string_view text) {
  const auto seconds = base::ParseNumber<std::uint64_t>(text);
  if (!seconds) return Wrong("has no number of seconds as its max_age");
  return std::min(kMaxAgeMost, std::chrono::seconds(std::min<std::uint64_t>(*seconds, kMaxAgeMost.count())));
}

Result<std::string> ReadMx(std::string_view text) {
  const bool is_any = text.starts_with(kAnyLabel);
  const std::string_view name = is_any ? text.substr(kAnyLabel.size()) : text;
  auto host = mail::CanonicalDomain(name, {.utf8 = true, .underscores = true});
  if (!host.has_value() || host->starts_with('[')) return Wrong("names a mail host that is no host name");
  return is_any ? std::string(kAnyLabel) + *host : *std::move(host);
}

}  // namespace

Result<StsPolicy> StsPolicy::Parse(std::string_view text) {
  const Fields fields = ReadFields(text);
  if (fields.version != "STSv1") return Wrong("is not of version STSv1");
  const auto mode = std::ranges::find(kModes, fields.mode.value_or(""));
  if (mode == kModes.end()) return Wrong("has no mode of enforce, testing or none");
  StsPolicy policy{.mode = static_cast<Mode>(mode - kModes.begin()), .max_age = {}, .mx = {}};
  ASSIGN_OR_RETURN(policy.max_age, ReadMaxAge(fields.max_age.value_or("")));
  for (const std::string_view mx : fields.mx) {
    ASSIGN_OR_RETURN(std::string pattern, ReadMx(mx));
    policy.mx.push_back(std::move(pattern));
  }
  if (policy.mx.empty() && policy.mode != Mode::kNone) return Wrong("names no mail host");
  return policy;
}

std::vector<std::string> StsPolicy::Lines() const {
  std::vector<std::string> lines = {"version: STSv1",
                                    fmt::format("mode: {}", kModes.at(static_cast<std::size_t>(mode)))};
  for (const std::string& pattern : mx) lines.push_back("mx: " + pattern);
  lines.push_back(fmt::format("max_age: {}", max_age.count()));
  return lines;
}

std::string StsPolicy::ToString() const {
  return fmt::format("{}\n", fmt::join(Lines(), "\n"));
}

bool StsPolicy::Allows(std::string_view host) const {
  return std::ranges::any_of(mx, [host](std::string_view pattern) {
    if (!pattern.starts_with(kAnyLabel)) return pattern == host;
    const std::size_t dot = host.find('.');  // One label, and no more: RFC 8461 §4.1, RFC 6125 §6.4.3.
    return dot != std::string_view::npos && dot > 0 && host.substr(dot + 1) == pattern.substr(kAnyLabel.size());
  });
}

}  // namespace deliver::tls_policy
