// posthorn setup: from an installed package to a node with its first account.
#pragma once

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
    std::string text;         // Empty: none.
    node::NodeConfig config;  // The defaults if there is none, or if it cannot be read.
    bool is_kept = false;     // Only single keys are changed. Otherwise the packaged one takes its place.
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
  // Returns the text that it shall have. Only a kept configuration has `changes`.
  base::Result<EditedConfig> Compose(const Before& before) const;
  // Whether this run is about the whole site, and does not only change some keys.
  bool Completes() const { return names_account_ || uses_acme_ || uses_certbot_ || !given_.certificate.empty(); }

  // Whether the node of the configuration runs, and has the account.
  bool IsRunning() const;
  bool HasAccount() const;
  base::Result<std::string> Password() const;

  base::Result<> WriteConfig(const Before& before, const EditedConfig& edited) const;
  // Refuses what no node can serve, and tells what can go wrong.
  base::Result<> CheckCandidate(const std::string& path) const;
  // Reloads the node if that is enough, and otherwise starts or restarts it, where systemd can.
  base::Result<> PutInForce(const Before& before, const std::string& text, bool is_running) const;
  bool UsesSystemd() const;
  base::Result<> StartNode(bool is_running) const;
  // For a run without ADDRESS, which creates the postmaster's account only as the first one. Returns whether it has.
  base::Result<bool> AddPostmasterToEmptySite(const node::NodeConfig& config) const;
  base::Result<bool> HasNoAccounts() const;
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
  std::string account_;  // ADDRESS, or else the postmaster. It may be empty.
  bool names_account_ = false;
  SetupOptions given_;
  bool password_stdin_ = false;
  bool uses_certbot_ = false;
  bool uses_acme_ = false;
  bool agrees_to_terms_ = false;
  bool starts_not_ = false;
  bool forces_ = false;
};

}  // namespace app
