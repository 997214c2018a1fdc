#include "app/backup/cut_connection.h"

#include <string>
#include <utility>

#include "admin/control/control_client.h"
#include "admin/operations/backup_stream.h"

namespace app {

base::Result<backup::CutClient> ConnectForCut(const std::string& socket_path) {
  ASSIGN_OR_RETURN(admin::ControlClient control, admin::ControlClient::Connect(socket_path));
  const auto opened = control.Call(admin::op::BackupStream::kDeclaration.name, {});
  if (!opened && IsUnknownCommand(opened.error()))
    return base::Error(base::Errc::kUnsupported,
                       "the node at " + socket_path + " runs an older Posthorn; restart it with this program");
  RETURN_IF_ERROR(opened);
  return backup::CutClient(std::move(control).TakeSocket());
}

// All releases refuse an unknown command with these words.
bool IsUnknownCommand(const base::Error& error) {
  return error.message().starts_with("there is no such command");
}

}  // namespace app
