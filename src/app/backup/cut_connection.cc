#include "app/backup/cut_connection.h"

#include <string>
#include <utility>

#include "admin/control/control_client.h"
#include "admin/operations/backup_stream.h"

namespace app {

base::Result<backup::CutClient> ConnectForCut(const std::string& socket_path) {
  ASSIGN_OR_RETURN(admin::ControlClient control, admin::ControlClient::Connect(socket_path));
  RETURN_IF_ERROR(control.Call(admin::op::BackupStream::kDeclaration.name, {}));
  return backup::CutClient(std::move(control).TakeSocket());
}

}  // namespace app
