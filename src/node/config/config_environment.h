// Configuration keys from environment variables: POSTHORN_MAIL__DOMAINS sets mail.domains.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "node/config/config.h"
#include "routing/problem.h"

namespace node {

struct EnvironmentSetting {
  std::string variable;  // "POSTHORN_MAIL__DOMAINS".
  std::string key;       // "mail.domains".
  std::string toml;      // The same as a line of the file: `mail.domains = ["example.org"]`.
};

std::string VariableOfKey(std::string_view key);
// Returns a value, written as in the key's variable, as TOML of the key's type. Errors: kInvalid.
base::Result<std::string> TomlOfPlainValue(const ConfigKey& key, std::string_view value);

// The variables of this process that begin with POSTHORN_, as "NAME=value", sorted.
std::vector<std::string> ProcessEnvironment();

// A variable that looks like a misspelt key is a problem. Others, such as POSTHORN_SOCKET and those that Kubernetes
// makes for a service of that name, are ignored.
std::vector<EnvironmentSetting> ReadEnvironment(std::span<const std::string> variables, routing::Problems* problems);

// Those of this process, for a caller that has loaded the configuration and so has seen any problem.
std::vector<EnvironmentSetting> SettingsOfProcess();
std::string JoinKeys(std::span<const EnvironmentSetting> settings, std::string_view separator);

// The file in which a node records its settings from the environment, so that a backup has them.
std::string EnvironmentRecordPath(const NodeConfig& config);
// Writes that file without the first account's password, or removes it if there are no settings. Blocks on the disk.
base::Result<> RecordEnvironment(const NodeConfig& config, std::span<const EnvironmentSetting> settings);

}  // namespace node
