// The backups that `posthorn setup` offers: where to, with which credentials and key, and when.
#pragma once

#include <string>

#include "app/cli/invocation.h"
#include "app/cli/setup/questions.h"
#include "base/result.h"
#include "node/config/config.h"

namespace app {

// The [backup] keys of the same names. Without a target there are no backups.
struct BackupAnswers {
  std::string target;
  std::string key_file;
  std::string s3_endpoint;
  std::string s3_region;
  std::string s3_credentials_file;
  std::string s3_ca_file;
  std::string sftp_key_file;
  std::string sftp_known_hosts_file;
  std::string schedule;
  bool prunes = true;
  friend bool operator==(const BackupAnswers&, const BackupAnswers&) = default;
};

// --backup-target and so on.
void AddBackupSetupOptions(CLI::App* command, BackupAnswers* given);

// If the answers differ from `before`, or the target is given again, it tests the target, gives a folder to the node's
// user, creates the key unless its file exists, and has the operator save the key. Errors: a sentence that says what is
// wrong with an option.
base::Result<BackupAnswers> AskForBackups(const Questions& questions, const BackupAnswers& given,
                                          const BackupAnswers& before, const std::string& default_key_file,
                                          const std::string& time_zone);

// Sets the [backup] keys. The first target also gets a retention, unless the configuration has one.
void ChooseBackups(const BackupAnswers& answers, node::NodeConfig* config);
BackupAnswers BackupAnswersOf(const node::NodeConfig& config);

}  // namespace app
