#include "app/cli/setup/certbot.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <sstream>
#include <system_error>
#include <tuple>
#include <vector>

#include <fcntl.h>
#include <fmt/format.h>

#include "app/cli/setup/answers.h"
#include "app/cli/setup/machine.h"
#include "base/replace_file.h"
#include "mail/ascii.h"
#include "net/certificate_facts.h"
#include "transfer/files.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr const char* kCertbotHook = "/usr/share/posthorn/certbot-hook";
constexpr std::string_view kCertbotFolder = "/etc/letsencrypt";

std::string RenewalConfigOf(const std::string& lineage) {
  return fmt::format("{}/renewal/{}.conf", kCertbotFolder, lineage);
}

// A lineage is certbot's term for a certificate with its renewals. Of several for the host, the one whose key is in use
// comes first, because a TLSA record may name that key; then the one that is named after the host.
std::optional<std::string> FindLineage(const std::string& hostname) {
  const auto in_use = net::ReadCertificateFacts(kHookedCertificate, hostname);
  std::vector<std::tuple<bool, bool, std::string>> candidates;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(fmt::format("{}/live", kCertbotFolder), error)) {
    const std::string name = entry.path().filename().string();
    const auto facts = net::ReadCertificateFacts((entry.path() / "fullchain.pem").string(), hostname);
    if (!facts || !facts->IsValidFor(hostname) || facts->ends_soon) continue;
    if (!std::filesystem::exists(RenewalConfigOf(name), error)) continue;
    candidates.emplace_back(in_use && in_use->key_digest == facts->key_digest, name == hostname, name);
  }
  if (candidates.empty()) return std::nullopt;
  return std::get<std::string>(std::ranges::max(candidates));
}

Result<std::string> ObtainLineage(const std::string& hostname) {
  if (auto existing = FindLineage(hostname)) return *std::move(existing);
  if (!Succeeds(
          {"certbot", "certonly", "--standalone", "--keep-until-expiring", "--reuse-key", "-d", hostname.c_str()})) {
    return Error(Errc::kIo,
                 "certbot got no certificate: it must be installed (`apt install certbot`), the DNS must point " +
                     hostname + " to this machine, and port 80 must be open and unused");
  }
  if (auto obtained = FindLineage(hostname)) return *std::move(obtained);
  return Error(Errc::kNotFound, fmt::format("{}/live has no valid certificate for {}: see `certbot certificates`",
                                            kCertbotFolder, hostname));
}

// certbot stores its options only when it issues a certificate, and `certbot reconfigure` is newer than Debian 12.
Result<> SwitchKeyReuseOn(const std::string& lineage) {
  constexpr std::uint64_t kRenewalConfigBytesMax = 1u << 20;
  const std::string path = RenewalConfigOf(lineage);
  ASSIGN_OR_RETURN(const std::string before, transfer::ReadWhole(AT_FDCWD, path, kRenewalConfigBytesMax));
  auto after = WithKeyReuse(before);
  if (!after) return std::move(after).error().In(path);
  std::error_code error;
  const auto mode = static_cast<::mode_t>(std::filesystem::status(path, error).permissions());
  return *after == before ? Result<>() : base::ReplaceFile(path, *after, {.mode = mode});
}

// Unlike --deploy-hook, this leaves a hook of the operator's for the same certificate in place.
Result<> LinkCertbotHook() {
  const std::filesystem::path link = fmt::format("{}/renewal-hooks/deploy/posthorn", kCertbotFolder);
  std::error_code error;
  if (std::filesystem::equivalent(link, kCertbotHook, error)) return {};
  std::filesystem::create_directories(link.parent_path(), error);
  std::filesystem::create_symlink(kCertbotHook, link, error);
  if (!error) return {};
  return Error(Errc::kIo, fmt::format("cannot make {} a link to {}: {}; clear that path and run this again",
                                      link.string(), kCertbotHook, error.message()));
}

}  // namespace

Result<std::string> SetUpCertbot(const std::string& hostname) {
  ASSIGN_OR_RETURN(const std::string lineage, ObtainLineage(hostname));
  RETURN_IF_ERROR(SwitchKeyReuseOn(lineage));
  const std::string folder = fmt::format("{}/live/{}", kCertbotFolder, lineage);
  if (!Succeeds({kCertbotHook, folder.c_str()})) {
    return Error(Errc::kIo, fmt::format("`{} {}` failed: correct the cause and run this again", kCertbotHook, folder));
  }
  RETURN_IF_ERROR(LinkCertbotHook());
  return lineage;
}

Result<std::string> WithKeyReuse(const std::string& renewal_config) {
  std::string changed;
  bool has_section = false;
  std::istringstream lines(renewal_config);
  for (std::string line; std::getline(lines, line);) {
    if (mail::Trim(std::string_view(line).substr(0, line.find('='))) == "reuse_key") continue;
    changed += line + '\n';
    if (mail::Trim(line) != "[renewalparams]") continue;
    changed += "reuse_key = True\n";
    has_section = true;
  }
  if (!has_section) return Error(Errc::kInvalid, "it has no section [renewalparams], so certbot cannot renew with it");
  return changed;
}

}  // namespace app
