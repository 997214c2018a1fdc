#include "app/cli/setup/config.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "app/cli/setup/dns_lists.h"
#include "base/check.h"
#include "mail/address/address_domain.h"
#include "node/config/config.h"
#include "node/dns/dns_records.h"

namespace app {
namespace {

// A TOML string of one line.
std::string Quoted(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) {
      out += fmt::format("\\u{:04X}", static_cast<unsigned>(c));
      continue;
    }
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + '"';
}

// Sets the value of a line that stands in the configuration once. False: it does not.
bool Replace(std::string_view old, std::string_view key, std::string_view value, std::string* config) {
  const std::string line = fmt::format("\n{} = {}\n", key, old);
  const std::size_t at = config->find(line);
  if (at == std::string::npos || config->find(line, at + 1) != std::string::npos) return false;
  config->replace(at, line.size(), fmt::format("\n{} = {}\n", key, value));
  return true;
}

// Of the packaged configuration, whose lines are known.
void Set(std::string_view old, std::string_view key, std::string_view value, std::string* config) {
  CHECK(Replace(old, key, value, config));
}

void LeaveOutIpv6(std::string* config) {
  for (const char* port : {"25", "587", "465", "993"}) {
    const std::string both = fmt::format("\"0.0.0.0:{0}\", \"[::]:{0}\"]\n", port);
    const std::size_t at = config->find(both);
    CHECK(at != std::string::npos);
    config->replace(at, both.size(), fmt::format("\"0.0.0.0:{}\"]\n", port));
  }
}

std::string SmarthostLines(const SetupAnswers& answers) {
  std::string lines =
      "\n[deliver]\n# All mail for others goes to this server.\nroutes = [" + Quoted("* " + answers.smarthost) + "]\n";
  if (answers.smarthost_user.empty()) return lines;
  return lines + fmt::format("\n[[next_hop]]\nhop = {}\ntls = \"required\"\nusername = {}\npassword_file = {}\n",
                             Quoted(answers.smarthost), Quoted(answers.smarthost_user),
                             Quoted(answers.smarthost_password_file));
}

// Appended, and no part of the packaged file, so that a file that an earlier release has written is still recognised.
std::string AcmeLines(const SetupAnswers& answers) {
  if (answers.acme_directory.empty()) return {};
  const auto addresses = [&answers](int port) {
    return answers.has_ipv6 ? fmt::format("[\"0.0.0.0:{0}\", \"[::]:{0}\"]", port)
                            : fmt::format("[\"0.0.0.0:{}\"]", port);
  };
  return fmt::format(
      "\n[public]\n# For ACME challenges, JMAP, the settings of mail clients and the MTA-STS policy.\nlisten = {}\n"
      "listen_tls = {}\n\n[acme]\n# The node obtains and renews its certificates: posthorn acme status\n"
      "directory = {}\nagree_to_terms = true\n",
      addresses(80), addresses(443), Quoted(answers.acme_directory));
}

std::string ColleagueLines(const SetupAnswers& answers) {
  if (!answers.suggests_colleagues) return {};
  return "\n[console]\n# The users of a domain see each other's names and free/busy times.\nsuggest_colleagues = true\n";
}

}  // namespace

std::string ComposeConfig(const SetupAnswers& answers) {
  std::string config(kPackagedConfig);
  const std::string domain(mail::DomainOf(answers.account));
  Set("\"\"", "hostname", Quoted(answers.hostname), &config);
  Set("\"16GiB\"", "size", Quoted(node::FormatBytes(answers.volume_bytes)), &config);
  Set("[]", "domains", "[" + Quoted(domain) + "]", &config);
  Set("\"\"", "postmaster", Quoted(answers.account), &config);
  Set("\"\"", "certificate", Quoted(answers.certificate), &config);
  Set("\"\"", "key", Quoted(answers.key), &config);
  if (!answers.has_ipv6) LeaveOutIpv6(&config);
  config +=
      DnsListSection(answers.dns_lists) + AcmeLines(answers) + ColleagueLines(answers) + BackupSection(answers.backup);
  if (!answers.smarthost.empty()) config += SmarthostLines(answers);
  return config;
}

std::string ConfigLinesOf(const SetupAnswers& answers) {
  std::string lines;
  if (!answers.hostname.empty()) lines += "hostname = " + Quoted(answers.hostname) + "\n";
  if (answers.volume_bytes != 0)
    lines += "\n[volume]\nsize = " + Quoted(node::FormatBytes(answers.volume_bytes)) + "\n";
  lines +=
      DnsListSection(answers.dns_lists) + AcmeLines(answers) + ColleagueLines(answers) + BackupSection(answers.backup);
  return answers.smarthost.empty() ? lines : lines + SmarthostLines(answers);
}

std::optional<SetupAnswers> ReadAnswers(std::string_view text) {
  const auto config = node::ParseConfig(text, "configuration");
  if (!config || config->postmaster.empty()) return std::nullopt;
  SetupAnswers answers{.account = config->postmaster,
                       .hostname = config->hostname,
                       .volume_bytes = config->volume_size,
                       .certificate = config->tls_certificate,
                       .key = config->tls_key};
  answers.has_ipv6 = std::ranges::count(config->smtp_listen, "[::]:25") > 0;
  answers.dns_lists = DnsListChoiceOf(*config);
  answers.acme_directory = config->acme_directory;
  answers.suggests_colleagues = config->console_suggest_colleagues;
  answers.backup = BackupAnswersOf(*config);
  answers.smarthost = node::SmarthostOf(*config);
  if (!config->next_hops.empty()) {
    answers.smarthost_user = config->next_hops.front().username;
    answers.smarthost_password_file = config->next_hops.front().password_file;
  }
  if (ComposeConfig(answers) != text) return std::nullopt;
  return answers;
}

std::optional<std::string> FillInCertificate(std::string config, const std::string& certificate,
                                             const std::string& key) {
  const bool is_done =
      Replace("\"\"", "certificate", Quoted(certificate), &config) && Replace("\"\"", "key", Quoted(key), &config);
  return is_done ? std::optional(std::move(config)) : std::nullopt;
}

}  // namespace app
