#include "node/sessions/welcome.h"

#include <string>
#include <string_view>

#include <fmt/format.h>

#include "admin/console/console_pages.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"

namespace node {
namespace {

std::string_view AddressOf(const Node::Parts& parts, std::string_view protocol, std::string& text) {
  for (const auto& [name, address] : parts.listeners->addresses()) {
    if (name == protocol) return text = net::ToText(address);
  }
  return {};
}

}  // namespace

std::string WelcomeText(const Node::Parts& parts) {
  std::string text = "Posthorn is ready.\n";
  for (const auto& [protocol, address] : parts.listeners->addresses()) {
    text += fmt::format("  {:<12} {}\n", protocol, net::ToText(address));
  }
  std::string https;
  if (ServesConsole(parts.config) && !AddressOf(parts, "public-https", https).empty()) {
    const std::string_view port = std::string_view(https).substr(https.rfind(':') + 1);
    // Browsers take no passkey on a page whose host is an IP address.
    const auto url_of = [&](std::string_view path) {
      return https.starts_with("127.0.0.1:") ? fmt::format("https://localhost:{}{}", port, path)
                                             : SiteOf(parts.config).HttpsUrl(path);
    };
    if (ServesWebmail(parts.config)) text += fmt::format("The webmail: {}\n", url_of(admin::kWebmailPath));
    text += fmt::format("The web console: {}\n", url_of(admin::kConsolePath));
    for (const DevAccount& account : parts.config.dev_accounts) {
      text += fmt::format("  log in as {} with the password {}{}\n", account.address, account.password,
                          account.is_admin ? " (administrator)" : "");
    }
  }
  if (parts.config.dev_accounts.empty()) return text;
  const DevAccount& account = parts.config.dev_accounts.front();
  std::string smtp;
  std::string imap;
  if (!AddressOf(parts, "smtp", smtp).empty() && !AddressOf(parts, "imap", imap).empty()) {
    text += fmt::format(
        "Send a mail, then read it back:\n"
        "  printf 'Subject: hello\\r\\n\\r\\nFirst mail.\\r\\n' | curl -sS smtp://{}/ --mail-from you@example.org "
        "--mail-rcpt {} -T -\n"
        "  curl -sS 'imap://{}/INBOX;MAILINDEX=1' -u {}:{}\n",
        smtp, account.address, imap, account.address, account.password);
  }
  return text;
}

}  // namespace node
