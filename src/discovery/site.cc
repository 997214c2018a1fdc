#include "discovery/site.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/crc32c.h"

namespace discovery {

std::optional<Endpoint> Site::Best(Protocol protocol) const {
  const auto found = std::ranges::find(endpoints, protocol, &Endpoint::protocol);
  return found == endpoints.end() ? std::nullopt : std::optional(*found);
}

std::optional<Endpoint> Site::BestIncoming() const {
  const auto imap = Best(Protocol::kImap);
  return imap ? imap : Best(Protocol::kPop3);
}

std::optional<std::string> Site::AccountDomainOf(std::string_view domain) const {
  if (const auto found = domains.find(domain); found != domains.end()) return found->second;
  return managed == nullptr ? std::nullopt : (*managed)(domain);
}

std::optional<std::string> Site::LoginOf(const mail::Address& address) const {
  const std::optional<std::string> domain = AccountDomainOf(address.domain);
  if (!domain) return std::nullopt;
  return mail::Address{.local = address.local, .domain = *domain}.CanonicalKey();
}

std::string Site::HttpsUrl(std::string_view path) const {
  if (https_port == kHttpsPort) return fmt::format("https://{}{}", host, path);
  return fmt::format("https://{}:{}{}", host, https_port, path);
}

std::string StsPolicyId(const deliver::tls_policy::StsPolicy& policy) {
  return fmt::format("{:08x}", base::Crc32c(base::AsBytes(policy.ToString())));
}

}  // namespace discovery
