// What every Target must do, and what a folder adds. S3 and SFTP servers are tested in test/e2e/backup.
#include "backup/target/target.h"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "backup/target/folder_target.h"
#include "backup/target/mounts.h"
#include "backup/target/open.h"
#include "backup/target/rclone_target.h"
#include "backup/target/testing.h"

namespace backup {
namespace {

namespace fs = std::filesystem;
using base::Errc;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class TargetFolderTest : public testing::Test {
 protected:
  TargetFolderTest() { EXPECT_NE(::mkdtemp(top_.data()), nullptr); }
  ~TargetFolderTest() override { fs::remove_all(top_); }

  std::string folder() const { return top_ + "/a/backups"; }
  std::string WriteFile(const std::string& name, const std::string& text) const {
    const fs::path path = fs::path(top_) / name;
    fs::create_directories(path.parent_path());
    std::ofstream(path) << text;
    return path.string();
  }

  std::string top_ = testing::TempDir() + "posthorn-target-XXXXXX";
};

class TargetContract : public TargetFolderTest, public testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override {
    if (GetParam() == "memory") {
      target_ = std::make_unique<MemoryTarget>();
    } else if (GetParam() == "folder") {
      target_ = OpenFolderTarget(folder(), TargetUse::kWrite).value();
    } else {
      const TargetSettings settings{.name = "rclone", .sftp = {.private_key = "unused", .known_hosts_file = "unused"}};
      RcloneRemote remote = DescribeRemote({.kind = TargetAddress::Kind::kSftp}, settings).value();
      remote.location = ":local:" + folder();
      target_ = OpenRcloneTarget(std::move(remote), std::chrono::seconds(0)).value();
    }
  }

  std::unique_ptr<Target> target_;
};

INSTANTIATE_TEST_SUITE_P(All, TargetContract, testing::Values("memory", "folder", "rclone"),
                         [](const auto& kind) { return kind.param; });

TEST_P(TargetContract, ReadsRangesUpToTheEndOfAFile) {
  ASSERT_TRUE(target_->Put("r/packs/a", "0123456789"));
  EXPECT_EQ(target_->GetAll("r/packs/a").value(), "0123456789");
  EXPECT_EQ(target_->Get("r/packs/a", 2, 3).value(), "234");
  EXPECT_EQ(target_->Get("r/packs/a", 8, 5).value(), "89");
  EXPECT_EQ(target_->Get("r/packs/a", 2, 0).value(), "");
  EXPECT_EQ(target_->Get("r/packs/a", 10, 5).value(), "");
  EXPECT_EQ(target_->Get("r/packs/a", 99, 5).value(), "");
  ASSERT_TRUE(target_->Put("r/packs/a", ""));
  EXPECT_EQ(target_->GetAll("r/packs/a").value(), "");
}

TEST_P(TargetContract, ListsAndRemovesFiles) {
  EXPECT_THAT(target_->ListRepositories().value(), IsEmpty());
  EXPECT_THAT(target_->List("repository-1/packs").value(), IsEmpty());
  for (const char* path : {"repository-1/packs/b", "repository-1/packs/a", "repository-1/runs/c", "other/runs/d"}) {
    ASSERT_TRUE(target_->Put(path, path));
  }
  EXPECT_THAT(target_->ListRepositories().value(), ElementsAre("repository-1"));
  EXPECT_THAT(target_->List("repository-1/packs").value(), ElementsAre(TargetFile{"a", 20}, TargetFile{"b", 20}));
  EXPECT_TRUE(target_->Remove("repository-1/packs/a"));
  EXPECT_TRUE(target_->Remove("repository-1/packs/a"));
  EXPECT_TRUE(target_->Remove("repository-2/packs/a"));
  EXPECT_THAT(target_->List("repository-1/packs").value(), ElementsAre(TargetFile{"b", 20}));
  EXPECT_EQ(target_->GetAll("repository-1/packs/a").error().code(), Errc::kNotFound);
  EXPECT_EQ(target_->GetAll("repository-2/packs/a").error().code(), Errc::kNotFound);
  EXPECT_TRUE(TestTarget(target_.get()).value());
}

TEST_P(TargetContract, ServesManyThreads) {
  const auto round_trip = [this](char letter) {
    const std::string path = std::string("r/packs/") + letter;
    const std::string bytes(3u << 20, letter);
    return target_->Put(path, bytes).has_value() && target_->GetAll(path).value_or("") == bytes;
  };
  std::vector<std::future<bool>> threads;
  for (const char letter : std::string("abcdef")) threads.push_back(std::async(std::launch::async, round_trip, letter));
  for (std::future<bool>& thread : threads) EXPECT_TRUE(thread.get());
}

TEST(TargetPath, ExcludesWhatCouldLeaveTheTarget) {
  EXPECT_TRUE(IsTargetPath("repository-1f/runs/2027-01-02T033000Z.a"));
  for (const char* path : {"", "/a", "a/", "a//b", "../a", "a/.b", "a b", "a?b", "a%2fb", "r/data/abc"}) {
    EXPECT_FALSE(IsTargetPath(path)) << path;
  }
}

TEST_F(TargetFolderTest, OnlyTheOwnerCanRead) {
  ASSERT_TRUE(OpenFolderTarget(folder(), TargetUse::kWrite).value()->Put("repository-1/packs/a", "x"));
  EXPECT_EQ(fs::status(folder()).permissions(), fs::perms::owner_all);
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder())) {
    EXPECT_EQ(entry.status().permissions() & ~fs::perms::owner_all, fs::perms::none) << entry;
  }
}

TEST_F(TargetFolderTest, WhatRootWritesBelongsToTheOwnerOfTheFolder) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root";
  fs::create_directories(folder());
  ASSERT_EQ(::chown(folder().c_str(), 10025, 10025), 0);
  ASSERT_TRUE(OpenFolderTarget(folder(), TargetUse::kWrite).value()->Put("repository-1/packs/a", "x"));
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder())) {
    struct stat status{};
    ASSERT_EQ(::stat(entry.path().c_str(), &status), 0);
    EXPECT_EQ(status.st_uid, 10025u) << entry;
  }
}

TEST_F(TargetFolderTest, DoesNotWriteThroughALink) {
  const std::string outside = WriteFile("outside/a", "kept");
  const auto target = OpenFolderTarget(folder(), TargetUse::kWrite).value();
  fs::create_directory_symlink(top_ + "/outside", folder() + "/repository-1");
  EXPECT_FALSE(target->Put("repository-1/a", "x"));
  EXPECT_FALSE(target->Remove("repository-1/a"));
  EXPECT_EQ(fs::file_size(outside), 4u);
}

TEST_F(TargetFolderTest, HasOneWriterAndAnyReaders) {
  auto writer = OpenFolderTarget(folder(), TargetUse::kWrite).value();
  EXPECT_EQ(OpenFolderTarget(folder(), TargetUse::kWrite).error().code(), Errc::kBusy);
  EXPECT_TRUE(OpenFolderTarget(folder(), TargetUse::kRead));
  writer.reset();
  EXPECT_TRUE(OpenFolderTarget(folder(), TargetUse::kWrite));
}

TEST_F(TargetFolderTest, MustBeEmptyOrABackup) {
  EXPECT_EQ(OpenFolderTarget(folder(), TargetUse::kRead).error().code(), Errc::kNotFound);
  WriteFile("a/backups/lost+found/#12", "");
  const std::string unfinished = WriteFile("a/backups/.writing-1", "");
  EXPECT_TRUE(OpenFolderTarget(folder(), TargetUse::kWrite));
  EXPECT_FALSE(fs::exists(unfinished));
  WriteFile("a/backups/notes.txt", "");
  EXPECT_EQ(OpenFolderTarget(folder(), TargetUse::kWrite).error().code(), Errc::kInvalid);
  WriteFile("a/backups/2026-01-01T000000Z.backup.json", "");
  EXPECT_TRUE(OpenFolderTarget(folder(), TargetUse::kWrite));
}

TEST_F(TargetFolderTest, AFolderThatHasGoneIsNotEmpty) {
  const auto target = OpenFolderTarget(folder(), TargetUse::kWrite).value();
  ASSERT_TRUE(target->Put("repository-1/packs/a", "x"));
  fs::rename(folder(), top_ + "/moved");
  EXPECT_EQ(target->List("repository-1/packs").error().code(), Errc::kIo);
  EXPECT_EQ(target->ListRepositories().error().code(), Errc::kIo);
}

TEST_F(TargetFolderTest, NoticesADiskThatIsNotMounted) {
  const std::string wanted = WriteFile("fstab",
                                       "# disks\nUUID=1 / ext4 defaults 0 1\nUUID=2 none swap sw 0 0\n"
                                       "UUID=3 /mnt/backup\\040disk/ ext4 nofail 0 2\n");
  const std::string without = WriteFile("without", "/dev/sda1 / ext4 rw 0 0\n");
  const std::string with = WriteFile("with", "/dev/sda1 / ext4 rw 0 0\n/dev/sdb1 /mnt/backup\\040disk ext4 rw 0 0\n");
  EXPECT_THAT(CheckMounted("/mnt/backup disk/posthorn", wanted.c_str(), without.c_str()).error().message(),
              HasSubstr("/mnt/backup disk is in"));
  EXPECT_FALSE(CheckMounted("/mnt/backup disk", wanted.c_str(), without.c_str()));
  EXPECT_TRUE(CheckMounted("/mnt/backup disk/posthorn", wanted.c_str(), with.c_str()));
  EXPECT_TRUE(CheckMounted("/mnt/backup disk2", wanted.c_str(), without.c_str()));
}

TEST_F(TargetFolderTest, TellsAFolderOnAnotherMachineByTheMountTablesAlone) {
  const std::string top = fs::canonical(top_).string();
  const auto row = [&top](const std::string& name, const std::string& type) {
    return "source " + top + "/" + name + " " + type + " rw 0 0\n";
  };
  const std::string wanted = WriteFile("fstab", row("idle", "cifs"));
  const std::string mounted =
      WriteFile("mounts", "/dev/sda1 / ext4 rw 0 0\n" + row("nas/disk", "ext4") + row("nas", "nfs4") +
                              row("idle", "autofs") + row("fuse", "fuse.bindfs"));
  fs::create_directory(top + "/nas");
  fs::create_symlink("nas/site", top + "/link");
  fs::create_symlink("loop", top + "/loop");
  // Reading this link would touch the mount, and lead out of it.
  fs::create_symlink(top, top + "/nas/out");
  const std::pair<const char*, bool> cases[] = {
      {"nas", true},     {"nas/site/", true}, {"link/a", true},      {"idle/a", true},  {"nas/out", true},
      {"nas2/a", false}, {"nas/../a", false}, {"nas/disk/a", false}, {"fuse/a", false}, {"loop", false}};
  for (const auto& [name, is_elsewhere] : cases) {
    EXPECT_EQ(IsOnAnotherMachine(top + "/" + name, wanted.c_str(), mounted.c_str()), is_elsewhere) << name;
  }
}

}  // namespace
}  // namespace backup
