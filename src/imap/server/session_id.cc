// ID (RFC 2971): what the client is.
#include <algorithm>

#include "base/log.h"
#include "imap/proto/flags.h"
#include "imap/server/session.h"

namespace imap {
namespace {

constexpr std::size_t kLoggedIdBytes = 64;  // Of a field; what a client says of itself may be anything.

}  // namespace

// Said once a session in the log, so that nobody fills it. The version is the administrator's business.
async::Task<Reply> Session::Do(ClientId id) {
  conversation_.out.Add("* ID (\"name\" \"Posthorn\")\r\n");
  const auto field = [&id](std::string_view name) {
    const auto found =
        std::ranges::find_if(id.fields, [name](const auto& f) { return EqualsIgnoreCase(f.first, name); });
    return found == id.fields.end() ? std::string() : found->second.substr(0, kLoggedIdBytes);
  };
  if (!id.fields.empty() && !client_named_) {
    client_named_ = true;
    base::LogInfo("imap_client", {{"account", conversation_.logged_in() ? conversation_.mail->actor().address : ""},
                                  {"client", connection_->peer().ip},
                                  {"name", field("name")},
                                  {"version", field("version")},
                                  {"os", field("os")}});
  }
  co_return Ok("ID completed");
}

}  // namespace imap
