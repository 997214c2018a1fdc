// posthorn setup: from an installed package to a node with its first account.
#pragma once

#include <optional>
#include <string>

#include <CLI/App.hpp>

#include "app/cli/invocation.h"
#include "app/cli/setup/answers.h"
#include "base/result.h"
#include "node/config/config.h"

namespace app {

// Every step looks first whether it has been done, so that a run that was interrupted can be repeated. Nothing is
// changed before all questions have an answer, except that the backups' target is tested and their key created.
// Owned by RunCommandLine.
class SetupSubcommand {
 public:
  SetupSubcommand(CLI::App* root, Invocation* invocation);

 private:
  // The configuration that is there.
  struct Before {
    std::string text;                     // Empty: none.
    std::optional<SetupAnswers> answers;  // That it was written with; nothing: the package's, or somebody's own.
    bool is_own = false;                  // Somebody has edited it, and it serves the account's domain: it stays.
  };

  void AddOptions(CLI::App* command);
  int Run();
  base::Result<> SetUp();
  // For a node that has been set up: afterwards the options name its certificate, and the account is known.
  base::Result<> GetCertificate();
  // Afterwards the options name the CA, and the account is known.
  base::Result<> ChooseAcme();
  // The configuration that is there, or the default one. Takes the account from it, if none was given.
  base::Result<node::NodeConfig> ReadEarlierSetup();
  bool MayAsk() const { return !password_stdin_ && !invocation_->is_json(); }

  // Errors: kExists (it is for something else), and what keeps it from being read.
  base::Result<Before> LookAtConfig() const;
  // The text that it shall have.
  base::Result<std::string> Compose(const Before& before) const;
  base::Result<std::string> FillIn(const std::string& own) const;
  // What the options would change in an edited configuration, for the operator to add.
  base::Result<std::string> LinesToAdd(const std::string& own) const;

  // Whether the node of the configuration runs, and has the account.
  bool IsRunning() const;
  bool HasAccount() const;
  base::Result<std::string> Password() const;

  base::Result<> WriteConfig(const std::string& text) const;
  // Refuses what no node can serve, and tells what can go wrong.
  base::Result<> CheckCandidate(const std::string& path) const;
  base::Result<> StartNode(bool is_running) const;
  base::Result<> AddAccount(const std::string& password) const;
  // A file beside the configuration names the first account from before its creation until FinishNewSite() is done.
  std::string NewSiteMarkPath() const;
  base::Result<> MarkNewSite(bool is_new) const;
  // Makes the first account the administrator.
  base::Result<> FinishNewSite() const;
  void AddSigningKey() const;
  bool GetsMailToRoot() const;
  void TellWarnings() const;
  void TellWhatIsLeft(const node::NodeConfig& config) const;
  void TellOfConsole(const node::NodeConfig& config) const;
  void TellOfCertificate(const node::NodeConfig& config) const;
  void Say(const std::string& text) const;

  Invocation* invocation_;
  std::string account_;
  SetupOptions given_;
  bool password_stdin_ = false;
  bool uses_certbot_ = false;
  bool uses_acme_ = false;
  bool agrees_to_terms_ = false;
  bool starts_not_ = false;
  bool forces_ = false;
};

}  // namespace app
