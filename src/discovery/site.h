// Site: what this server tells the public about itself. Every document of this module is a function of it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "deliver/tls_policy/sts_policy.h"
#include "mail/address/address.h"

namespace discovery {

// Each of these, followed by a domain, is a host name that clients or other servers ask.
inline constexpr std::string_view kAutoconfigPrefix = "autoconfig.";
inline constexpr std::string_view kAutodiscoverPrefix = "autodiscover.";
inline constexpr std::string_view kStsPrefix = "mta-sts.";

inline constexpr std::string_view kStsPolicyPath = "/.well-known/mta-sts.txt";
inline constexpr std::string_view kDavContextPath = "/dav/";  // RFC 6764 §4.
inline constexpr std::uint16_t kHttpsPort = 443;

enum class Protocol : std::uint8_t { kImap, kPop3, kSubmission };

// A port that mail clients can reach.
struct Endpoint {
  Protocol protocol = Protocol::kImap;
  std::uint16_t port = 0;
  bool has_implicit_tls = true;  // Otherwise it has STARTTLS. No document ever recommends plain text.
  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

// As Site::AccountDomainOf(), for the domains that commands manage. Thread: any.
using ManagedDomains = std::function<std::optional<std::string>(std::string_view domain)>;

// A value. It knows no accounts, so no document can reveal whether one exists. Names are lower-case A-labels.
struct Site {
  std::string host{};  // Mail clients connect to this name.
  std::uint16_t https_port = kHttpsPort;
  std::vector<Endpoint> endpoints{};  // The best first: IMAP before POP3, and implicit TLS before STARTTLS (RFC 8314).
  // Each domain whose users have their mailboxes here, and the domain of their accounts, which differs for an alias
  // domain.
  std::map<std::string, std::string, std::less<>> domains{};
  std::optional<deliver::tls_policy::StsPolicy> sts_policy{};  // One for all domains.
  const ManagedDomains* managed = nullptr;                     // Borrowed; may be null.
  bool has_console = false;
  bool has_webmail = false;
  bool has_jmap = false;
  bool has_dav = false;

  // The best endpoint of a protocol, or the best for reading mail.
  std::optional<Endpoint> Best(Protocol protocol) const;
  std::optional<Endpoint> BestIncoming() const;
  // Clients reject a configuration that does not let them both read and send.
  bool ServesMailClients() const { return BestIncoming() && Best(Protocol::kSubmission); }

  // The domain of the accounts for a domain of ours; nothing for any other.
  std::optional<std::string> AccountDomainOf(std::string_view domain) const;
  // The name with which the owner of an address logs in. Nothing if its domain is not ours.
  std::optional<std::string> LoginOf(const mail::Address& address) const;
  // `path` begins with a slash.
  std::string HttpsUrl(std::string_view path) const;
  // RFC 8620 §2.2.
  std::string JmapUrl() const { return HttpsUrl("/.well-known/jmap"); }
  std::string DavUrl() const { return HttpsUrl(kDavContextPath); }

  friend bool operator==(const Site&, const Site&) = default;
};

// The id for the TXT record of a policy (RFC 8461 §3.1). It depends on the text alone, so all nodes give the same one.
std::string StsPolicyId(const deliver::tls_policy::StsPolicy& policy);

}  // namespace discovery
