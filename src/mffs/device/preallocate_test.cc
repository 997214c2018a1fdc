#include "mffs/device/preallocate.h"

#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <thread>
#include <vector>

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "mffs/device/device_testing.h"

namespace mffs {
namespace {

#ifdef SYS_link
constexpr std::uint32_t kLinkCall = SYS_link;
#else
constexpr std::uint32_t kLinkCall = SYS_linkat;  // arm64 has only this one.
#endif

struct FailingCall {
  std::uint32_t number;
  std::uint32_t error;
};

// Makes these system calls fail in the calling thread, for good, as on a file system that lacks them.
bool FailCallsOfThisThread(const std::vector<FailingCall>& calls) {
  std::vector<sock_filter> program{BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(seccomp_data, nr))};
  for (const FailingCall& call : calls) {
    program.push_back(BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, call.number, 0, 1));
    program.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | call.error));
  }
  program.push_back(BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
  const sock_fprog filter{.len = static_cast<std::uint16_t>(program.size()), .filter = program.data()};
  return ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0;
}

void ExpectRenameThatReplacesNothing(const char* label, const std::vector<FailingCall>& calls) {
  SCOPED_TRACE(label);
  ASSERT_TRUE(FailCallsOfThisThread(calls));
  const TempFile from(1);
  const TempFile to(2);
  const auto refused = NameFile(from.path(), to.path());
  ASSERT_FALSE(refused.has_value());
  EXPECT_EQ(refused.error().code(), base::Errc::kExists) << refused.error().message();
  EXPECT_EQ(std::filesystem::file_size(to.path()), 2u);

  std::filesystem::remove(to.path());
  const auto named = NameFile(from.path(), to.path());
  ASSERT_TRUE(named.has_value()) << named.error().message();
  EXPECT_EQ(std::filesystem::file_size(to.path()), 1u);
  EXPECT_FALSE(std::filesystem::exists(from.path()));
}

TEST(NameFile, RenamesAndReplacesNothingWhateverTheFileSystemLacks) {
  const std::pair<const char*, std::vector<FailingCall>> rows[] = {
      {"ext4", {}},
      {"NFS, ZFS 2.1: no RENAME_NOREPLACE", {{SYS_renameat2, EINVAL}}},
      {"no hard links either", {{SYS_renameat2, EINVAL}, {kLinkCall, EPERM}, {SYS_linkat, EPERM}}},
  };
  for (const auto& [label, calls] : rows) std::thread(ExpectRenameThatReplacesNothing, label, calls).join();
}

}  // namespace
}  // namespace mffs
