// What `posthorn setup` has to know: by options, by the answers to its questions, else by what the machine tells.
#pragma once

#include <string>
#include <vector>

#include "app/cli/setup/config.h"
#include "app/cli/setup/questions.h"
#include "base/result.h"

namespace app {

// As they were typed; empty: not given.
struct SetupOptions {
  std::string hostname;
  std::string volume_size;
  std::string certificate;
  std::string key;
  std::string smarthost;
  std::string smarthost_user;
  std::string smarthost_password_file;
  std::string dns_lists;
  std::string clamav;
  std::string time_zone;
  std::string suggest_colleagues;
  std::string https;
  std::string acme_directory;  // Only after the operator has agreed to that CA's terms.
  BackupAnswers backup;
  std::string default_backup_key_file;
  std::vector<std::string> assignments;  // "KEY=VALUE".
  friend bool operator==(const SetupOptions&, const SetupOptions&) = default;
};

// Checks for a Question. Errors of the first: kNotFound.
base::Result<std::string> CheckSetupFile(const std::string& path);
base::Result<std::string> AcceptAnyAnswer(const std::string& text);
base::Result<std::string> CheckYesOrNo(const std::string& text);

// Where the package's certbot hook puts a certificate. Whether one is there.
inline constexpr const char* kHookedCertificate = "/etc/posthorn/tls/fullchain.pem";
inline constexpr const char* kHookedKey = "/etc/posthorn/tls/privkey.pem";
bool HasHookedCertificate();

// The account's address in the form in which it is stored. Errors: kInvalid, with what to type.
base::Result<std::string> CheckSetupAccount(const std::string& text);

// Returns the answers for a new configuration. `before` has the account, and what was answered at an earlier run.
// Errors: one sentence that says what is wrong with an option.
base::Result<SetupAnswers> AskForAnswers(const Questions& questions, const SetupOptions& given, SetupAnswers before);

// Returns the answers of an existing configuration with the changes that the options ask for. The others are not
// checked, since the operator may have written more than setup understands. `questions` asks nothing. With
// `completes`, it also adds what a finished setup has: HTTPS, and a certificate from certbot's hook. Errors: the same.
base::Result<SetupAnswers> ChangeAnswers(const Questions& questions, const SetupOptions& given,
                                         const node::NodeConfig& config, SetupAnswers before, bool completes);

}  // namespace app
