#include "imap/server/small_commands.h"

#include <algorithm>

#include <fmt/format.h>

#include "imap/proto/response.h"
#include "mail/shared_names.h"

namespace imap {

async::Task<Reply> Run(Conversation*, Noop) {
  co_return Ok("NOOP completed");
}

// Nothing waits for a checkpoint here: every change is durable before its OK.
async::Task<Reply> Run(Conversation*, Check) {
  co_return Ok("CHECK completed");
}

async::Task<Reply> Run(Conversation* c, Unselect) {
  c->selected.reset();
  co_return Ok("UNSELECT completed");
}

// Personal names need no prefix.
async::Task<Reply> Run(Conversation* c, Namespace) {
  c->out.Add(fmt::format("* NAMESPACE ((\"\" \"/\")) ((\"{}\" \"/\")) ((\"{}\" \"/\"))\r\n", mail::kOtherUsersPrefix,
                         mail::kTeamsPrefix));
  co_return Ok("NAMESPACE completed");
}

// What cannot be enabled is left out of the answer (RFC 5161 §3.1).
async::Task<Reply> Run(Conversation* c, Enable enable) {
  std::string enabled = "* ENABLED";
  const auto enables = [&](std::string_view name) {
    const auto is_it = [name](const std::string& asked) { return EqualsIgnoreCase(asked, name); };
    if (std::ranges::none_of(enable.capabilities, is_it)) return false;
    enabled.append(" ").append(name);
    return true;
  };
  const bool condstore = enables("CONDSTORE");
  if (enables("QRESYNC")) c->qresync = true;
  if (enables("IMAP4rev2")) c->rev2 = true;
  if (enables("UTF8=ACCEPT") || c->rev2) c->names = NameEncoding::kUtf8;
  c->out.Add(enabled + "\r\n");
  if (condstore || c->qresync) EnableCondstore(c);
  if (c->selected.has_value()) c->selected->view.TellVanished(c->qresync);
  co_return Ok("ENABLE completed");
}

async::Task<Reply> Run(Conversation*, BadCommand bad) {
  co_return ReplyTo(bad);
}

Reply ReplyTo(const BadCommand& bad) {
  return bad.is_bad_name ? No(kCodeCannot, bad.text) : Bad(bad.text);
}

}  // namespace imap
