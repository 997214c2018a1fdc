#include "node/addresses/address_sources.h"

#include <algorithm>
#include <limits>
#include <set>
#include <string>
#include <string_view>

#include "mail/address/address.h"
#include "mail/ascii.h"
#include "node/sessions/listeners.h"
#include "routing/networks.h"

namespace node {
namespace {

std::string Canonical(std::string_view domain) {
  return mail::CanonicalDomain(mail::Trim(domain), {.utf8 = true}).value_or(std::string());
}

// Whether the configuration says itself where mail for the domain goes.
bool Names(const NodeConfig& config, const std::string& domain) {
  const auto begins_so = [&domain](char end) {
    return [&domain, end](const std::string& text) { return Canonical(text.substr(0, text.find(end))) == domain; };
  };
  return std::ranges::count(config.domains, domain) > 0 || std::ranges::count(config.relay_domains, domain) > 0 ||
         std::ranges::any_of(config.domain_aliases, begins_so('=')) ||
         std::ranges::any_of(config.routes, begins_so(' '));
}

// Programs of the machine write to root@localhost and root@HOSTNAME, and other servers to postmaster@HOSTNAME.
std::vector<std::string> DomainAliases(const NodeConfig& config) {
  std::vector<std::string> aliases = config.domain_aliases;
  if (config.domains.empty()) return aliases;
  for (const std::string& name : std::set<std::string>{"localhost", Canonical(config.HostName())}) {
    if (!name.empty() && !Names(config, name)) aliases.push_back(name + " = " + config.domains.front());
  }
  return aliases;
}

// Where smtp.listen has no loopback address, sendmail connects to another one, and has that address itself then: it is
// trusted where loopback is. No other of smtp.listen is: a proxy of this machine may bring strangers there.
std::vector<std::string> TrustedNetworks(const NodeConfig& config) {
  std::vector<std::string> networks = config.trusted_networks;
  const auto address = LocalSmtpAddress(config);
  if (!address || !routing::Networks().Add(address->ip)) return networks;
  const routing::Networks trusted = routing::Networks::Of(networks);  // The loader tells what is wrong.
  const bool is_v6 = address->ip.find(':') != std::string::npos;
  if (trusted.Contains(is_v6 ? "::1" : "127.0.0.1")) networks.push_back(address->ip);
  return networks;
}

}  // namespace

routing::Sources AddressSources(const NodeConfig& config) {
  routing::Limits limits;
  limits.recipients_max = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(config.recipients_max, std::numeric_limits<std::uint32_t>::max()));
  return {.domains = config.domains,
          .domain_aliases = DomainAliases(config),
          .relay_domains = config.relay_domains,
          .alias_files = config.alias_files,
          .included_copies = config.included_copies,
          .virtual_files = config.virtual_files,
          .sender_login_files = config.sender_login_files,
          .relay_recipient_files = config.relay_recipient_files,
          .trusted_networks = TrustedNetworks(config),
          .spam_traps = config.filter_spam_traps,
          .postmaster = config.postmaster,
          .recipient_delimiter = config.recipient_delimiter.front(),
          .limits = limits,
          .archive = config.archive};
}

base::Result<std::shared_ptr<const routing::AddressBook>> LoadAddresses(
    const NodeConfig& config, bool is_start, std::shared_ptr<const routing::LiveEntries> live) {
  routing::Sources sources = AddressSources(config);
  sources.is_start = is_start;
  sources.live = std::move(live);
  return routing::AddressBook::Load(sources);
}

std::vector<routing::Problem> AddressWarnings(const NodeConfig& config) {
  const bool knows_recipients = !config.relay_recipient_files.empty() || config.callout_relay_domains;
  if (config.relay_domains.empty() || knows_recipients) return {};
  return {{"mail.relay_domains", 0,
           "every address of these domains is accepted, so mail for unknown recipients bounces to senders that are "
           "mostly forged (backscatter): set mail.relay_recipient_files or callout.relay_domains"}};
}

}  // namespace node
