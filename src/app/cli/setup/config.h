// The configuration that `posthorn setup` writes: the packaged one with an operator's answers in it. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "app/cli/setup/backup_setup.h"

namespace app {

extern const std::string_view kPackagedConfig;

struct SetupAnswers {
  std::string account;  // Gets the mail to postmaster. Its domain is the one that is served.
  std::string hostname;
  std::uint64_t volume_bytes = 0;
  std::string certificate;  // Empty: none yet. Likewise the others below.
  std::string key;
  std::string smarthost;  // As in deliver.routes: "smtp:relay.example.org:587".
  std::string smarthost_user;
  std::string smarthost_password_file;
  std::string dns_lists;       // A choice of dns_lists.h: "spamhaus,dnswl".
  std::string acme_directory;  // The operator has agreed to the terms of this CA.
  bool has_ipv6 = true;        // The machine; without it "[::]" is no address.
  bool suggests_colleagues = false;
  BackupAnswers backup{};
  friend bool operator==(const SetupAnswers&, const SetupAnswers&) = default;
};

std::string ComposeConfig(const SetupAnswers& answers);

// Only the lines for the host name, the volume size, the DNS lists, the smarthost, ACME, colleagues and backups, where
// these are set.
std::string ConfigLinesOf(const SetupAnswers& answers);

// The answers that a configuration was written with. Nothing when somebody has edited it since, or wrote it himself.
std::optional<SetupAnswers> ReadAnswers(std::string_view config);

// A configuration of somebody's own with a certificate where it has none; nothing: it has no such empty lines.
std::optional<std::string> FillInCertificate(std::string config, const std::string& certificate,
                                             const std::string& key);

}  // namespace app
