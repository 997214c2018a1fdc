#include "app/cli/setup/backup_setup.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <utility>

#include <CLI/App.hpp>
#include <fmt/format.h>

#include "app/backup/credential_files.h"
#include "app/backup/key_command.h"
#include "app/backup/target_options.h"
#include "app/cli/setup/answers.h"
#include "app/cli/setup/machine.h"
#include "app/privileges.h"
#include "backup/target/address.h"
#include "backup/target/pasted_key.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "node/backup/schedule.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using node::NodeConfig;

struct BackupSetupKey {
  std::string_view name;
  std::string BackupAnswers::* answer;
  std::string NodeConfig::* member;
  const char* type;
  const char* meaning;
};

constexpr std::array<BackupSetupKey, 9> kBackupSetupKeys{{
    {"target", &BackupAnswers::target, &NodeConfig::backup_target, "TARGET",
     "Where backups go: a folder, s3://BUCKET/PREFIX, sftp://USER@HOST:PORT/PATH, or none"},
    {"key_file", &BackupAnswers::key_file, &NodeConfig::backup_key_file, "FILE",
     "The key that encrypts them; it is created if the file is missing (default: backup.key beside the configuration)"},
    {"s3_endpoint", &BackupAnswers::s3_endpoint, &NodeConfig::backup_s3_endpoint, "URL",
     "The S3 server, unless it is Amazon's"},
    {"s3_region", &BackupAnswers::s3_region, &NodeConfig::backup_s3_region, "NAME", "The region of the bucket"},
    {"s3_credentials_file", &BackupAnswers::s3_credentials_file, &NodeConfig::backup_s3_credentials_file, "FILE",
     "The S3 access key, as in ~/.aws/credentials"},
    {"s3_ca_file", &BackupAnswers::s3_ca_file, &NodeConfig::backup_s3_ca_file, "FILE",
     "Certificate authorities to trust for the S3 server"},
    {"sftp_key_file", &BackupAnswers::sftp_key_file, &NodeConfig::backup_sftp_key_file, "FILE",
     "The private SSH key, without a passphrase"},
    {"sftp_known_hosts_file", &BackupAnswers::sftp_known_hosts_file, &NodeConfig::backup_sftp_known_hosts_file, "FILE",
     "The SFTP server's host keys, as ssh-keyscan prints them"},
    {"schedule", &BackupAnswers::schedule, &NodeConfig::backup_schedule, "TIMES",
     "When to back up, in the site's time zone or else in UTC, or none (default: 03:30)"},
}};

constexpr std::string_view kBackupOffer =
    "\nThe node can make encrypted backups by itself, to a folder on another disk, to\n"
    "s3://BUCKET/PREFIX or to sftp://USER@HOST/PATH. You can add them later with\n"
    "`posthorn setup --backup-target`.\n";

Result<std::string> CheckBackupTarget(const std::string& typed) {
  std::string target(mail::Trim(mail::AsSeen(typed)));
  RETURN_IF_ERROR(backup::ParseTargetAddress(target));
  if (backup::IsRemoteTarget(target)) return target;
  if (!target.starts_with('/')) {
    return Error(Errc::kInvalid, "write the absolute path of a folder, s3://BUCKET/PREFIX or sftp://USER@HOST/PATH");
  }
  if (HasSystemdUnit() && IsHiddenFromUnit(target)) {
    return Error(Errc::kInvalid, "the service cannot see /home, /root, /tmp and /var/tmp: choose another folder");
  }
  return target;
}

Result<std::string> CheckBackupEndpoint(const std::string& typed) {
  RETURN_IF_ERROR(backup::CheckS3Endpoint(typed));
  return typed;
}

Result<std::string> CheckBackupSchedule(const std::string& typed) {
  RETURN_IF_ERROR(node::Schedule::Parse(typed));
  return typed;
}

// Asks one question after the other. Each proposes the previous answer, if there is one.
class BackupInterview {
 public:
  BackupInterview(const Questions* questions, const BackupAnswers* given, BackupAnswers previous)
      : questions_(*questions), given_(*given), previous_(std::move(previous)) {}

  Result<BackupAnswers> Run(const std::string& default_key_file, const std::string& time_zone) {
    RETURN_IF_ERROR(
        Ask(&BackupAnswers::target, {.text = "Target for backups", .may_be_none = true, .check = CheckBackupTarget}));
    // The key stays, because the backups that exist need it.
    if (answers_.target.empty()) return BackupAnswers{.key_file = previous_.key_file};
    ASSIGN_OR_RETURN(const backup::TargetAddress address, backup::ParseTargetAddress(answers_.target));
    if (address.kind == backup::TargetAddress::Kind::kS3) RETURN_IF_ERROR(AskForS3());
    if (address.kind == backup::TargetAddress::Kind::kSftp) RETURN_IF_ERROR(AskForSftp(address));
    RETURN_IF_ERROR(Ask(&BackupAnswers::schedule,
                        {.text = "Time of the daily backup, in " + (time_zone.empty() ? "UTC" : time_zone),
                         .proposal = previous_.target.empty() ? "03:30" : "",
                         .may_be_none = true,
                         .check = CheckBackupSchedule}));
    const std::string& key_file = given_.key_file.empty() ? previous_.key_file : given_.key_file;
    if (backup::IsPastedKey(key_file))
      return base::Error(base::Errc::kInvalid, fmt::format("--backup-key-file {}", backup::kTakesFileOfKey));
    answers_.prunes = previous_.prunes;
    // Backups that the operator has left unencrypted stay so when only their schedule changes.
    if (key_file.empty() && given_.target.empty() && answers_.target == previous_.target) return answers_;
    std::error_code unknown;
    answers_.key_file = key_file.empty() ? default_key_file : std::filesystem::absolute(key_file, unknown).string();
    return answers_;
  }

 private:
  Result<> AskForS3() {
    RETURN_IF_ERROR(
        Ask(&BackupAnswers::s3_endpoint,
            {.text = "URL of the S3 server; none for Amazon S3", .may_be_none = true, .check = CheckBackupEndpoint}));
    RETURN_IF_ERROR(Ask(&BackupAnswers::s3_region,
                        {.text = "Region of the bucket", .proposal = "us-east-1", .check = AcceptAnyAnswer}));
    RETURN_IF_ERROR(
        Ask(&BackupAnswers::s3_credentials_file, {.text = "File with the access key, as in ~/.aws/credentials",
                                                  .proposal = "/etc/posthorn/s3-credentials",
                                                  .check = CheckSetupFile}));
    const std::string& ca_file = given_.s3_ca_file.empty() ? previous_.s3_ca_file : given_.s3_ca_file;
    if (ca_file.empty() || ca_file == "none") return {};
    ASSIGN_OR_RETURN(answers_.s3_ca_file, CheckSetupFile(ca_file));
    return {};
  }

  Result<> AskForSftp(const backup::TargetAddress& address) {
    RETURN_IF_ERROR(
        Ask(&BackupAnswers::sftp_key_file,
            {.text = "File with the private SSH key", .proposal = "/etc/posthorn/sftp-key", .check = CheckSetupFile}));
    return Ask(&BackupAnswers::sftp_known_hosts_file,
               {.text = fmt::format("File with the output of `ssh-keyscan -p {} {}`", address.port, address.host),
                .proposal = "/etc/posthorn/sftp-known-hosts",
                .check = CheckSetupFile});
  }

  Result<> Ask(std::string BackupAnswers::* member, Question question) {
    question.given = given_.*member;
    if (!(previous_.*member).empty()) question.proposal = previous_.*member;
    ASSIGN_OR_RETURN(answers_.*member, questions_.Ask(question));
    return {};
  }

  const Questions& questions_;
  const BackupAnswers& given_;
  const BackupAnswers previous_;
  BackupAnswers answers_;
};

// Returns whether the credentials can delete.
Result<bool> TestBackupTarget(const BackupAnswers& answers) {
  NodeConfig config;
  for (const BackupSetupKey& key : kBackupSetupKeys) config.*key.member = answers.*key.answer;
  config.backup_key_file.clear();
  ASSIGN_OR_RETURN(TargetChoice choice, ChooseConfiguredTarget(std::move(config)));
  choice.key = backup::Key::Generate();  // The real one is created only for a target that works.
  choice.retry_for = std::chrono::seconds(0);
  ASSIGN_OR_RETURN(const auto target, choice.Open(backup::TargetUse::kWrite));
  ASSIGN_OR_RETURN(const bool can_delete, backup::TestTarget(target.get()));
  const auto user = WhomToBecome(choice.config);
  if (!choice.folder.empty() && user && user->has_value()) RETURN_IF_ERROR(HandOver(choice.folder, **user));
  return can_delete;
}

Result<> HaveBackupKeySaved(const Questions& questions, const std::string& path) {
  std::error_code unknown;
  const bool is_there = std::filesystem::exists(path, unknown);
  ASSIGN_OR_RETURN(const backup::Key key, is_there ? ReadKeyFile(path) : CreateKeyFile(path, NodeConfig()));
  // The output of an unattended setup ends up in logs.
  if (!questions.is_asking()) {
    questions.Tell(
        fmt::format("Backups are encrypted with the key in {}. `posthorn backup key --show` prints it. Save it "
                    "away from this machine: without it nobody can restore them.",
                    path));
    return {};
  }
  questions.Introduce(fmt::format("\nBackups are encrypted with the key in {}:\n{}\n", path, KeyInstructions(key)));
  const auto check = [](const std::string& typed) -> Result<std::string> {
    if (mail::EqualsIgnoreCase(typed, "yes")) return typed;
    return Error(Errc::kInvalid, "save the backup key, then answer yes");
  };
  RETURN_IF_ERROR(questions.Ask({.text = "Have you saved the key?", .proposal = "no", .check = check}));
  return {};
}

}  // namespace

void AddBackupSetupOptions(CLI::App* command, BackupAnswers* given) {
  for (const BackupSetupKey& key : kBackupSetupKeys) {
    std::string name = fmt::format("--backup-{}", key.name);
    std::ranges::replace(name, '_', '-');
    command->add_option(name, given->*key.answer, key.meaning)->type_name(key.type);
  }
}

Result<BackupAnswers> AskForBackups(const Questions& questions, const BackupAnswers& given, const BackupAnswers& before,
                                    const std::string& default_key_file, const std::string& time_zone) {
  if (given.target.empty()) questions.Introduce(kBackupOffer);
  ASSIGN_OR_RETURN(BackupAnswers answers, BackupInterview(&questions, &given, before).Run(default_key_file, time_zone));
  if (answers.target.empty() && given.target.empty() && given != BackupAnswers()) {
    return Error(Errc::kInvalid, "the other --backup options need --backup-target");
  }
  if (answers.target.empty() || (answers == before && given.target.empty())) return answers;
  Result<bool> can_delete = TestBackupTarget(answers);
  while (!can_delete && questions.is_asking() && given.target.empty()) {
    questions.Tell(can_delete.error().message());
    ASSIGN_OR_RETURN(answers, BackupInterview(&questions, &given, answers).Run(default_key_file, time_zone));
    if (answers.target.empty()) return BackupAnswers{.key_file = before.key_file};
    can_delete = TestBackupTarget(answers);
  }
  if (!can_delete) return std::move(can_delete).error().In("test the target for backups");
  // For the same target, `prune = false` may be the operator's choice.
  answers.prunes = *can_delete && (before.prunes || answers.target != before.target);
  questions.Tell(*can_delete ? "The target for backups works."
                             : "The target for backups works. These credentials cannot delete, so old backups stay "
                               "until you run `posthorn backup prune` with other credentials.");
  if (answers.key_file != before.key_file) RETURN_IF_ERROR(HaveBackupKeySaved(questions, answers.key_file));
  return answers;
}

void ChooseBackups(const BackupAnswers& answers, NodeConfig* config) {
  const bool has_retention = config->backup_keep_daily + config->backup_keep_weekly + config->backup_keep_monthly > 0;
  if (config->backup_target.empty() && !answers.target.empty() && !has_retention) {
    config->backup_keep_daily = 7;
    config->backup_keep_weekly = 4;
    config->backup_keep_monthly = 12;
  }
  for (const BackupSetupKey& key : kBackupSetupKeys) config->*key.member = answers.*key.answer;
  config->backup_prune = answers.prunes;
}

BackupAnswers BackupAnswersOf(const NodeConfig& config) {
  BackupAnswers answers{.prunes = config.backup_prune};
  for (const BackupSetupKey& key : kBackupSetupKeys) answers.*key.answer = config.*key.member;
  return answers;
}

}  // namespace app
