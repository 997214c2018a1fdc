#include "app/cli/setup/machine.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <filesystem>
#include <initializer_list>
#include <memory>
#include <string_view>
#include <system_error>
#include <vector>

#include <netinet/in.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "base/replace_file.h"
#include "mail/ascii.h"
#include "net/interface_addresses.h"

namespace app {
namespace {

// What the node told systemd last: why it ended, where it could say so.
std::string LastStatus() {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> output(
      ::popen("systemctl show --property=StatusText --value posthorn", "re"), ::pclose);
  if (output == nullptr) return {};
  std::array<char, 1024> line{};
  const char* const read = std::fgets(line.data(), line.size(), output.get());
  return read == nullptr ? std::string() : std::string(mail::Trim(read));
}

// Whether a bind to all addresses of that family finds it taken.
template <class Address>
bool IsTakenAt(int family, const Address& address) {
  const base::Descriptor probe(::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int yes = 1;
  ::setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  return ::bind(probe.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 && errno == EADDRINUSE;
}

}  // namespace

std::string ProposeHostname(const std::string& domain) {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) == 0) {
    const std::string own = mail::LowerAscii(name.data());
    if (own.ends_with('.' + domain)) return own;
  }
  return "mx." + domain;
}

std::uint64_t FreeBytes(const std::string& folder) {
  std::filesystem::path there = folder;
  std::error_code error;
  while (!std::filesystem::exists(there, error) && there.has_relative_path()) there = there.parent_path();
  const auto space = std::filesystem::space(there, error);
  return error ? 0 : space.available;
}

std::uint64_t ProposeVolumeBytes(std::uint64_t free_bytes) {
  constexpr std::uint64_t kMiB = 1u << 20;
  constexpr std::uint64_t kGiB = 1u << 30;
  const std::uint64_t bytes = free_bytes / 3 * 2;
  const std::uint64_t unit = bytes >= kGiB ? kGiB : kMiB;
  return bytes / unit * unit;
}

bool HasIpv6() {
  const auto addresses = net::InterfaceAddresses();
  return !addresses || std::ranges::any_of(*addresses, [](const std::string& ip) { return ip.contains(':'); });
}

bool IsPortTaken(std::uint16_t port) {
  sockaddr_in v4{};
  v4.sin_family = AF_INET;
  v4.sin_port = htons(port);
  sockaddr_in6 v6{};
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(port);
  return IsTakenAt(AF_INET, v4) || IsTakenAt(AF_INET6, v6);
}

std::string ProposeTimeZone() {
  constexpr std::string_view kFolder = "zoneinfo/";
  std::error_code unknown;
  const std::string path = std::filesystem::read_symlink("/etc/localtime", unknown).string();
  const std::size_t at = path.rfind(kFolder);
  return at == std::string::npos ? "UTC" : path.substr(at + kFolder.size());
}

bool HasSystemdUnit() {
  std::error_code error;
  return std::filesystem::exists("/run/systemd/system", error) &&
         (std::filesystem::exists("/lib/systemd/system/posthorn.service", error) ||
          std::filesystem::exists("/etc/systemd/system/posthorn.service", error));
}

bool IsHiddenFromUnit(const std::string& path) {
  std::error_code unknown;
  const std::string folder = (std::filesystem::weakly_canonical(path, unknown) / "").string();
  return std::ranges::any_of(std::array{"/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"},
                             [&folder](const char* hidden) { return folder.starts_with(hidden); });
}

base::Result<> AllowUnitToWriteBackups(const std::string& folder) {
  const std::filesystem::path drop_in = "/etc/systemd/system/posthorn.service.d/backup-folder.conf";
  std::error_code ignored;  // Writing the file tells.
  if (folder.empty() && !std::filesystem::remove(drop_in, ignored)) return {};
  if (!folder.empty()) {
    std::string escaped;
    for (const char c : folder) {
      if (c == '"' || c == '\\') escaped += '\\';
      escaped += c == '%' ? "%%" : std::string(1, c);
    }
    std::filesystem::create_directories(drop_in.parent_path(), ignored);
    // The minus lets the node start while the backup's disk is missing.
    const std::string text = "# Written by `posthorn setup`.\n[Service]\nReadWritePaths=\"-" + escaped + "\"\n";
    RETURN_IF_ERROR(base::ReplaceFile(drop_in.string(), text, {.mode = 0644}));
  }
  if (Succeeds({"systemctl", "daemon-reload"})) return {};
  return base::Error(base::Errc::kIo, "`systemctl daemon-reload` has failed");
}

base::Result<> RestartUnit() {
  if (Succeeds({"systemctl", "--quiet", "enable", "posthorn"}) && Succeeds({"systemctl", "restart", "posthorn"})) {
    return {};
  }
  const std::string why = LastStatus();
  return base::Error(base::Errc::kIo,
                     "the node does not start: " + (why.empty() ? "`journalctl -u posthorn -n 20` says why" : why) +
                         "; fix that and run this again");
}

bool Succeeds(std::initializer_list<const char*> command) {
  std::vector<char*> arguments;
  for (const char* word : command) arguments.push_back(const_cast<char*>(word));
  arguments.push_back(nullptr);
  pid_t child = 0;
  if (::posix_spawnp(&child, arguments.front(), nullptr, nullptr, arguments.data(), environ) != 0) return false;
  int status = 0;
  while (::waitpid(child, &status, 0) < 0) {
    if (errno != EINTR) return false;
  }
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

}  // namespace app
