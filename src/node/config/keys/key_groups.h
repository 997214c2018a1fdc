// The groups of the table of configuration keys, and the words in which their rows are written. A row is the one place
// for a key, its member, its meaning, and what a reload and a cluster do with it.
#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "node/config/config.h"

namespace node::config_keys {

using C = NodeConfig;
inline constexpr ConfigKey::TakesEffect kReload = ConfigKey::TakesEffect::kReload;
inline constexpr ConfigKey::Sharing kPerNode = ConfigKey::Sharing::kPerNode;
inline constexpr ConfigKey::Sharing kFile = ConfigKey::Sharing::kFile;
inline constexpr ConfigKey::Sharing kSecretFile = ConfigKey::Sharing::kSecretFile;

inline ConfigKey Size(ConfigKey key) {
  key.form = ConfigKey::Form::kSize;
  return key;
}

inline ConfigKey NumberOrWord(ConfigKey key) {
  key.form = ConfigKey::Form::kNumberOrWord;
  return key;
}

inline ConfigKey OneOf(std::vector<std::string_view> words, ConfigKey key) {
  key.words = std::move(words);
  return key;
}

// machine_keys.cc
std::vector<ConfigKey> StorageKeys();
std::vector<ConfigKey> ResourceKeys();
std::vector<ConfigKey> ClusterKeys();
std::vector<ConfigKey> BackupKeys();

// mail_keys.cc
std::vector<ConfigKey> MailKeys();
std::vector<ConfigKey> QuotaKeys();
std::vector<ConfigKey> AddressKeys();
std::vector<ConfigKey> SubmissionKeys();
std::vector<ConfigKey> FilterTableKeys();
std::vector<ConfigKey> FilterDecoderKeys();
std::vector<ConfigKey> FilterListKeys();
std::vector<ConfigKey> FilterPolicyKeys();
std::vector<ConfigKey> ForwardKeys();
std::vector<ConfigKey> SieveKeys();
std::vector<ConfigKey> LmtpKeys();
std::vector<ConfigKey> OutgoingKeys();

// client_keys.cc
std::vector<ConfigKey> ListenKeys();
std::vector<ConfigKey> JmapKeys();
std::vector<ConfigKey> SiteKeys();
std::vector<ConfigKey> ServiceKeys();
std::vector<ConfigKey> AcmeKeys();
std::vector<ConfigKey> MigrationKeys();
std::vector<ConfigKey> AccountKeys();

}  // namespace node::config_keys
