// posthorn team and posthorn acl
#pragma once

#include <string>
#include <vector>

#include <CLI/App.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Holds what the options are parsed into. Borrows root and invocation, which outlive it.
class SharingSubcommands {
 public:
  SharingSubcommands(CLI::App* root, Invocation* invocation);
  SharingSubcommands(const SharingSubcommands&) = delete;
  SharingSubcommands& operator=(const SharingSubcommands&) = delete;

 private:
  void AddTeamCommands(CLI::App* root);
  void AddAclCommands(CLI::App* root);
  base::Result<> AddTeam(admin::ControlClient* node) const;
  base::Result<> ListTeams(admin::ControlClient* node) const;
  base::Result<> List(admin::ControlClient* node) const;
  base::Result<> Grant(admin::ControlClient* node) const;
  base::Result<> Revoke(admin::ControlClient* node) const;
  base::Result<> ChangeGroups(admin::ControlClient* node, bool grants) const;
  void Tell(const boost::json::object& answer, const std::string& sentence) const;

  Invocation* invocation_;
  std::string address_;
  std::vector<std::string> users_;
  std::string folder_;
  std::string rights_ = "write";
  bool converts_ = false;
  bool are_groups_ = false;
};

}  // namespace app
