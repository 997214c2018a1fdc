#include "app/cli/invocation.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

#include <CLI/App.hpp>
#include <boost/json/serialize.hpp>

#include "app/cli/text.h"
#include "base/printable.h"
#include "node/config/config.h"

namespace app {
namespace {

// Any message may quote a mail, a file or another server.
std::string ForTerminal(std::string_view lines, const std::ostream& out) {
  return WrapLines(base::ReplaceUnprintable(lines, "?", "\n\t"), TerminalColumns(out));
}

}  // namespace

bool Invocation::Declares(std::string_view command) const {
  return !declared_names_ || std::ranges::count(*declared_names_, command) > 0;
}

void Invocation::AddOptions(CLI::App* root) {
  root->add_option("--config", config_path_, std::string("Configuration file (default ") + kDefaultConfig + ")")
      ->type_name("FILE");
  root->add_option(
          "--socket", socket_path_,
          "Control socket of the node (default: the one in --config, else $POSTHORN_SOCKET, else the one in the "
          "default configuration)")
      ->type_name("PATH");
  root->add_flag("--json", is_json_, "Print JSON: one object, or one object per line for lists");
  root->add_flag("--progress", wants_progress_, "Print the progress of a long command as JSON lines on standard error");
}

void Invocation::SetAction(CLI::App* command, std::function<base::Result<int>()> action) {
  command->callback([this, action = std::move(action)] {
    if (!action_) action_ = action;
  });
}

int Invocation::Run() {
  const base::Result<int> exit_code = action_();
  return exit_code ? *exit_code : Fail(exit_code.error());
}

base::Result<std::string> Invocation::SocketPath() const {
  if (!socket_path_.empty()) return socket_path_;
  if (config_path_.empty()) {
    const char* const from_environment = std::getenv("POSTHORN_SOCKET");
    if (from_environment != nullptr && *from_environment != '\0') return std::string(from_environment);
    if (!std::filesystem::exists(kDefaultConfig)) return node::NodeConfig().ControlSocketPath();
  }
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(ConfigPath()));
  return config.ControlSocketPath();
}

base::Result<admin::ControlClient> Invocation::ConnectToNode() const {
  ASSIGN_OR_RETURN(const std::string path, SocketPath());
  return admin::ControlClient::Connect(path);
}

base::Result<boost::json::object> Invocation::CallNode(std::string_view command, boost::json::object arguments) const {
  ASSIGN_OR_RETURN(admin::ControlClient node, ConnectToNode());
  return node.Call(command, std::move(arguments));
}

void Invocation::Print(std::string_view text) const {
  out() << ForTerminal(text, out());
}

void Invocation::Warn(std::string_view text) const {
  *terminal_.err << ForTerminal(text, *terminal_.err);
}

int Invocation::Fail(const base::Error& error) const {
  Warn("posthorn: " + error.message() + "\n");
  return error.code() == base::Errc::kClosed ? kExitNoNode : kExitFailed;
}

int Invocation::PrintJson(const boost::json::object& object) const {
  out() << base::EscapeUnprintableInJson(boost::json::serialize(object)) << '\n';
  return kExitOk;
}

}  // namespace app
