#include "filter/signals/redirect.h"

#include <algorithm>
#include <array>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>

#include "base/hex.h"
#include "mail/ascii.h"

namespace filter::signals {

std::optional<learn::Url> ShownTarget(const learn::Url& link) {
  static constexpr auto kTargetParameters = std::to_array<std::string_view>({"q", "to", "u", "url"});
  // A longer URL may have been cut, and have a second target in the lost part.
  constexpr std::size_t kWholeUrlBytesMax = 1000;
  if (link.url.size() > kWholeUrlBytesMax || !link.url.contains("=http")) return std::nullopt;
  const std::string_view url = std::string_view(link.url).substr(0, link.url.find('#'));
  const std::size_t query = url.find('?');
  if (query == std::string_view::npos) return std::nullopt;
  std::string_view shown;
  for (const auto part : std::views::split(url.substr(query + 1), '&')) {
    const std::string_view parameter(part.begin(), part.end());
    const std::size_t equals = parameter.find('=');
    if (equals == std::string_view::npos) continue;
    const std::string name = mail::LowerAscii(base::UnescapeHex(parameter.substr(0, equals), '%'));
    if (std::ranges::count(kTargetParameters, name) == 0) continue;
    if (!shown.empty()) return std::nullopt;
    shown = parameter.substr(equals + 1);
  }
  learn::Url made = learn::MakeUrl(base::UnescapeHex(shown, '%'));
  if (made.host.empty()) return std::nullopt;
  // RFC 9110 §10.2.2: a target without a fragment inherits that of the link.
  if (!made.url.contains('#')) made.url.append(link.url, url.size());
  learn::Url target = link;
  target.url = std::move(made.url);
  target.host = std::move(made.host);
  return target;
}

}  // namespace filter::signals
