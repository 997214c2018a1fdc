#include "app/backup/target_options.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>
#include <variant>
#include <vector>

#include <CLI/App.hpp>

#include "app/backup/credential_files.h"
#include "app/cli/pages.h"
#include "backup/target/address.h"
#include "node/config/config_environment.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using node::NodeConfig;

struct TargetOption {
  const char* name;
  std::string NodeConfig::* member;
  const char* type;
  const char* meaning;
};

constexpr std::array<TargetOption, 8> kTargetOptions{{
    {"TARGET", &NodeConfig::backup_target, "",
     "A folder, s3://BUCKET/PREFIX or sftp://USER@HOST:PORT/PATH (default: backup.target)"},
    {"--key-file", &NodeConfig::backup_key_file, "FILE",
     "The key from `posthorn backup key`, or none (default: backup.key_file)"},
    {"--s3-endpoint", &NodeConfig::backup_s3_endpoint, "URL", "The S3 server, unless it is Amazon's"},
    {"--s3-region", &NodeConfig::backup_s3_region, "NAME", "The region of the bucket"},
    {"--s3-credentials-file", &NodeConfig::backup_s3_credentials_file, "FILE",
     "The access key, as in ~/.aws/credentials (default: the configured one, or the AWS_* variables)"},
    {"--s3-ca-file", &NodeConfig::backup_s3_ca_file, "FILE", "Certificate authorities to trust for the S3 server"},
    {"--sftp-key-file", &NodeConfig::backup_sftp_key_file, "FILE", "The private SSH key, without a passphrase"},
    {"--sftp-known-hosts-file", &NodeConfig::backup_sftp_known_hosts_file, "FILE",
     "The SFTP server's host keys, as ssh-keyscan prints them"},
}};

// The node may have a key from its cluster or its environment that the file lacks. Without it the backup would not be
// encrypted.
Result<> MergeKeysOfNode(const Invocation& invocation, NodeConfig* config) {
  const Result<boost::json::object> answer = invocation.CallNode("backup.keys_in_force");
  if (!answer) {
    // No node runs, or this user may not take backups anyway.
    const Errc code = answer.error().code();
    if (code == Errc::kClosed || code == Errc::kNotFound || code == Errc::kDenied) return {};
    return Error(answer.error()).In("ask the node for the [backup] keys");
  }
  ASSIGN_OR_RETURN(const NodeConfig in_force, node::ParseConfig(TextOf(*answer, "toml"), "the node's configuration"));
  const std::vector<node::EnvironmentSetting> from_environment = node::SettingsOfProcess();
  const bool is_shared = FlagOf(*answer, "is_shared");
  const NodeConfig defaults;
  const auto merge = [&](auto member) {
    const bool takes = is_shared ? in_force.*member != defaults.*member : config->*member == defaults.*member;
    if (takes) config->*member = in_force.*member;
  };
  for (const node::ConfigKey& key : node::ConfigKeys()) {
    const bool is_overridden = std::ranges::count(from_environment, key.name, &node::EnvironmentSetting::key) > 0;
    if (key.name.starts_with("backup.") && !is_overridden) std::visit(merge, key.member);
  }
  return {};
}

bool IsVariantOf(const NodeConfig& configured, const TargetChoice& choice) {
  const auto as_folder = [](const std::string& name) { return (std::filesystem::path(name) / "").lexically_normal(); };
  if (as_folder(configured.backup_target) != as_folder(choice.name)) return false;
  if (choice.name.starts_with("s3://") && configured.backup_s3_endpoint != choice.config.backup_s3_endpoint)
    return true;
  if (configured.backup_key_file == choice.config.backup_key_file) return false;
  if (configured.backup_key_file.empty() || !choice.key) return true;
  const Result<backup::Key> key = ReadKeyFile(configured.backup_key_file);
  return !key || key->Fingerprint() != choice.key->Fingerprint();
}

}  // namespace

std::string TargetChoice::NameForStatus() const {
  return is_variant_of_configured ? name + " with another key or endpoint" : name;
}

Result<std::unique_ptr<backup::Target>> TargetChoice::Open(backup::TargetUse use) const {
  if (folder.empty() && !key && use == backup::TargetUse::kWrite) {
    return Error(Errc::kInvalid,
                 "backups to S3 and SFTP are always encrypted: create a key with `posthorn backup key`, and set "
                 "backup.key_file");
  }
  ASSIGN_OR_RETURN(const backup::TargetAddress address, backup::ParseTargetAddress(name));
  backup::TargetSettings settings{.name = name, .retry_for = retry_for};
  if (address.kind == backup::TargetAddress::Kind::kS3) {
    ASSIGN_OR_RETURN(settings.s3, ReadS3Access(config));
  } else if (address.kind == backup::TargetAddress::Kind::kSftp) {
    ASSIGN_OR_RETURN(settings.sftp, ReadSftpAccess(config));
  }
  return backup::OpenTarget(settings, use);
}

Result<TargetChoice> ChooseConfiguredTarget(NodeConfig config) {
  if (config.backup_target.empty()) {
    return Error(Errc::kInvalid, "name a target, such as a folder, or set backup.target in the configuration");
  }
  RETURN_IF_ERROR(backup::ParseTargetAddress(config.backup_target));
  TargetChoice choice{.name = config.backup_target};
  if (!backup::IsRemoteTarget(choice.name)) choice.folder = choice.name;
  if (!config.backup_key_file.empty()) {
    ASSIGN_OR_RETURN(choice.key, ReadKeyFile(config.backup_key_file));
  }
  choice.config = std::move(config);
  return choice;
}

Result<NodeConfig> LoadBackupConfig(const Invocation& invocation, bool may_be_missing) {
  const std::string path = invocation.ConfigPath();
  std::error_code unknown;
  const bool is_missing = !std::filesystem::exists(path, unknown) && !unknown;
  const bool is_empty = is_missing && (may_be_missing || path == kDefaultConfig);
  ASSIGN_OR_RETURN(NodeConfig config,
                   is_empty ? node::ParseConfig("", path, node::ProcessEnvironment()) : node::LoadConfig(path));
  RETURN_IF_ERROR(MergeKeysOfNode(invocation, &config));
  return config;
}

void TargetOptions::AddTo(CLI::App* command) {
  for (const TargetOption& option : kTargetOptions) {
    command->add_option(option.name, given_.*option.member, option.meaning)->type_name(option.type);
  }
  command
      ->add_option("--retry-for", retry_seconds_, "How long to keep trying if S3 or SFTP stops answering (default 300)")
      ->type_name("SECONDS");
}

Result<TargetChoice> TargetOptions::Choose(const Invocation& invocation) const {
  ASSIGN_OR_RETURN(const NodeConfig configured, LoadBackupConfig(invocation, !target().empty()));
  NodeConfig config = configured;
  for (const TargetOption& option : kTargetOptions) {
    if (!(given_.*option.member).empty()) config.*option.member = given_.*option.member;
  }
  if (given_.backup_key_file == "none") config.backup_key_file.clear();
  ASSIGN_OR_RETURN(TargetChoice choice, ChooseConfiguredTarget(std::move(config)));
  choice.is_variant_of_configured = IsVariantOf(configured, choice);
  if (retry_seconds_) choice.retry_for = std::chrono::seconds(*retry_seconds_);
  return choice;
}

}  // namespace app
