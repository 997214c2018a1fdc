#include "backup/target/mounts.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string_view>
#include <system_error>
#include <utility>

#include <linux/magic.h>
#include <mntent.h>
#include <sys/vfs.h>

namespace backup {
namespace {

struct NetworkFileSystem {
  std::string_view type;
  std::uint32_t magic;
  bool may_be_local;
};

constexpr std::string_view kAutomounterType = "autofs";

constexpr std::array kNetworkFileSystems = std::to_array<NetworkFileSystem>({
    {"nfs", NFS_SUPER_MAGIC, false},
    {"nfs4", NFS_SUPER_MAGIC, false},
    {"cifs", CIFS_SUPER_MAGIC, false},
    {"smb3", SMB2_SUPER_MAGIC, false},
    {"ceph", CEPH_SUPER_MAGIC, false},
    {"fuse", FUSE_SUPER_MAGIC, true},
    {"virtiofs", FUSE_SUPER_MAGIC, true},
    {"9p", V9FS_MAGIC, true},
    {kAutomounterType, AUTOFS_SUPER_MAGIC, true},
});

// Returns null for a local file system. A type may have a subtype, as in "fuse.sshfs".
const NetworkFileSystem* FindNetworkFileSystem(std::string_view type) {
  for (const NetworkFileSystem& one : kNetworkFileSystems) {
    if (one.type == type.substr(0, type.find('.'))) return &one;
  }
  return nullptr;
}

bool IsAtOrBelowMount(const std::filesystem::path& path, const Mount& mount) {
  return (path / "").string().starts_with(mount.point);
}

// Follows symbolic links, but none that would have to be read from the network.
std::filesystem::path FollowLocalLinks(const std::filesystem::path& path, const std::vector<Mount>& mounts,
                                       int depth_left) {
  std::filesystem::path walked;
  const auto may_hang = [&walked](const Mount& mount) {
    return IsAtOrBelowMount(walked, mount) && FindNetworkFileSystem(mount.type) != nullptr;
  };
  for (const std::filesystem::path& name : path) {
    walked = (walked / name).lexically_normal();
    if (depth_left == 0 || std::ranges::any_of(mounts, may_hang)) continue;
    std::error_code is_no_link;
    const std::filesystem::path link = std::filesystem::read_symlink(walked, is_no_link);
    if (!is_no_link) walked = FollowLocalLinks(walked.parent_path() / link, mounts, depth_left - 1);
  }
  return walked;
}

}  // namespace

std::vector<Mount> ReadMounts(const char* table) {
  std::vector<Mount> mounts;
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(::setmntent(table, "re"), ::endmntent);
  mntent entry{};
  std::array<char, 8192> strings{};
  while (file != nullptr && ::getmntent_r(file.get(), &entry, strings.data(), strings.size()) != nullptr) {
    if (entry.mnt_dir[0] != '/') continue;
    mounts.push_back(
        {.point = (std::filesystem::path(entry.mnt_dir) / "").lexically_normal().string(), .type = entry.mnt_type});
  }
  return mounts;
}

bool IsOnAnotherMachine(const std::string& folder, const char* wanted, const char* mounted) {
  constexpr int kLinkDepthMax = 4;
  // An automounter unmounts what is idle, and then only the wanted table tells what it will mount.
  std::vector<Mount> mounts = ReadMounts(wanted);
  for (Mount& mount : ReadMounts(mounted)) mounts.push_back(std::move(mount));
  std::error_code unknown;
  const std::filesystem::path path =
      FollowLocalLinks(std::filesystem::absolute(folder, unknown), mounts, kLinkDepthMax);
  Mount innermost;
  for (const Mount& mount : mounts) {
    const bool covers = IsAtOrBelowMount(path, mount) && mount.point.size() >= innermost.point.size();
    if (covers && mount.type != kAutomounterType) innermost = mount;
  }
  const NetworkFileSystem* const network = FindNetworkFileSystem(innermost.type);
  return network != nullptr && !network->may_be_local;
}

bool MayBeOnNetwork(int descriptor) {
  struct statfs file_system{};
  if (::fstatfs(descriptor, &file_system) != 0) return true;
  const auto magic = static_cast<std::uint32_t>(file_system.f_type);
  return std::ranges::count(kNetworkFileSystems, magic, &NetworkFileSystem::magic) > 0;
}

}  // namespace backup
