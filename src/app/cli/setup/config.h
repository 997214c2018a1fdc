// The answers of `posthorn setup` in the text of a configuration: the packaged one, or an operator's own. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/cli/setup/backup_setup.h"
#include "base/result.h"
#include "node/config/config.h"

namespace app {

extern const std::string_view kPackagedConfig;

struct SetupAnswers {
  std::string account;  // In a new configuration it gets the mail to postmaster, and its domain is served.
  std::string hostname;
  std::uint64_t volume_bytes = 0;
  std::string certificate;  // Empty: none yet. Likewise the others below.
  std::string key;
  std::string smarthost;  // As in deliver.routes: "smtp:relay.example.org:587".
  std::string smarthost_user;
  std::string smarthost_password_file;
  std::string dns_lists;       // A choice of dns_lists.h: "spamhaus,dnswl".
  std::string acme_directory;  // The operator has agreed to the terms of this CA.
  std::string clamav;
  std::string time_zone;
  std::optional<bool> opens_https{};  // Nothing: the configuration does not say.
  bool has_ipv6 = true;               // The machine; without it "[::]" is no address.
  bool suggests_colleagues = false;
  BackupAnswers backup{};
  friend bool operator==(const SetupAnswers&, const SetupAnswers&) = default;
};

// Returns the answers that a configuration stands for. Errors: kInvalid.
base::Result<SetupAnswers> ReadAnswers(std::string_view text);

// Returns the packaged configuration with the answers in it. Errors: kInvalid.
base::Result<std::string> ComposeConfig(const SetupAnswers& answers);
// Whether the configuration sets nothing but what ComposeConfig() sets.
bool HasOnlyAnswers(std::string_view text);

struct EditedConfig {
  std::string text;
  std::vector<std::string> changes;  // As lines of TOML.
};
// Changes only the keys of those answers that differ from ReadAnswers(text). Errors: kInvalid.
base::Result<EditedConfig> EditConfig(std::string_view text, const SetupAnswers& answers);

// Also makes these changes, each "KEY=VALUE" with a value as in an environment variable. Errors: kInvalid.
base::Result<EditedConfig> WithKeysSet(EditedConfig edited, const std::vector<std::string>& assignments);

// Returns whether two next hops name the same host, on whatever ports.
bool IsSameSmarthost(std::string_view one, std::string_view other);

// Returns the addresses at which IMAP listens on its standard port for TLS, with `port` in place of that.
std::vector<std::string> AddressesOfImap(const node::NodeConfig& config, std::uint16_t port);

}  // namespace app
