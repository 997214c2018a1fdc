#include "mail/address/registrable_domain.h"

#include <algorithm>

#include <libpsl.h>

#include "base/check.h"
#include "mail/ascii.h"

namespace mail {
namespace {

constexpr std::size_t kHostNameBytesMax = 253;

// The newer one of libpsl's own list and that of the package `publicsuffix`. Kept until the program ends.
const psl_ctx_t* SuffixList() {
  static const psl_ctx_t* const list = psl_latest(nullptr);
  CHECK(list != nullptr);
  return list;
}

std::string_view LastLabelOf(std::string_view host) {
  return host.substr(host.rfind('.') + 1);
}

}  // namespace

std::string RegistrableDomain(std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  const bool is_address =
      host.contains(':') || host.ends_with(']') || std::ranges::all_of(LastLabelOf(host), IsAsciiDigit);
  if (is_address || host.size() > kHostNameBytesMax || host.contains('\0')) return {};
  const std::string lower = LowerAscii(host);
  const char* const domain = psl_registrable_domain(SuffixList(), lower.c_str());
  return domain == nullptr ? std::string() : domain;
}

bool HasPublicTopLevelDomain(std::string_view host) {
  if (host.ends_with('.')) host.remove_suffix(1);
  const std::string label = LowerAscii(LastLabelOf(host));
  // Some countries are listed only by their second levels ("co.za", "*.np").
  const auto is_suffix = [](const std::string& name) {
    return psl_is_public_suffix2(SuffixList(), name.c_str(), PSL_TYPE_ICANN | PSL_TYPE_NO_STAR_RULE) != 0;
  };
  return !label.empty() && (is_suffix(label) || is_suffix("co." + label));
}

}  // namespace mail
