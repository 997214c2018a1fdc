#include "mffs/device/file/disk_cache.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"

namespace mffs {
namespace {

namespace fs = std::filesystem;

// A folder that looks like sysfs, removed at the end.
class DiskCache : public testing::Test {
 protected:
  DiskCache() { fs::create_directories(root_); }
  ~DiskCache() override { fs::remove_all(root_); }

  void AddDisk(const std::string& name, const std::string& write_cache, const std::string& fua) {
    fs::create_directories(root_ / name / "queue");
    fs::create_directories(root_ / name / "slaves");
    std::ofstream(root_ / name / "queue" / "write_cache") << write_cache << '\n';
    std::ofstream(root_ / name / "queue" / "fua") << fua << '\n';
  }
  void AddPartition(const std::string& disk, const std::string& name) { fs::create_directories(root_ / disk / name); }
  void PutOn(const std::string& disk, const std::vector<std::string>& members) {
    for (const std::string& member : members) {
      fs::create_directory_symlink(root_ / member, root_ / disk / "slaves" / fs::path(member).filename());
    }
  }
  bool Cheaply(const std::string& name) const { return SyncsCheaply((root_ / name).string()); }

 private:
  fs::path root_ = fs::temp_directory_path() / ("posthorn-sysfs-" + base::RandomHex(8));
};

TEST_F(DiskCache, OfASingleDiskIsAsTheKernelSays) {
  AddDisk("sda", "write back", "0");
  AddDisk("nvme0n1", "write back", "1");
  AddDisk("vda", "write through", "0");
  AddPartition("nvme0n1", "nvme0n1p2");
  AddPartition("sda", "sda1");
  EXPECT_FALSE(Cheaply("sda"));
  EXPECT_FALSE(Cheaply("sda/sda1"));
  EXPECT_TRUE(Cheaply("nvme0n1"));
  EXPECT_TRUE(Cheaply("nvme0n1/nvme0n1p2"));
  EXPECT_TRUE(Cheaply("vda"));
  EXPECT_FALSE(Cheaply("missing"));
}

TEST_F(DiskCache, OfARaidIsThatOfItsWorstDisk) {
  AddDisk("sda", "write back", "0");
  AddDisk("sdb", "write back", "1");
  AddDisk("sdc", "write back", "1");
  AddPartition("sda", "sda1");
  AddDisk("md0", "write back", "1");
  PutOn("md0", {"sda/sda1", "sdb"});
  AddDisk("md1", "write back", "1");
  PutOn("md1", {"sdb", "sdc"});
  EXPECT_FALSE(Cheaply("md0"));
  EXPECT_TRUE(Cheaply("md1"));
}

// LVM on the RAID believes it.
TEST_F(DiskCache, IsLookedForBelowAllLayers) {
  AddDisk("sda", "write back", "0");
  AddDisk("md0", "write back", "1");
  PutOn("md0", {"sda"});
  AddDisk("dm-0", "write back", "1");
  PutOn("dm-0", {"md0"});
  EXPECT_FALSE(Cheaply("dm-0"));
}

TEST_F(DiskCache, OfDrbdIsUnknownWhereItsDiskIsNotTold) {
  AddDisk("drbd0", "write back", "1");
  EXPECT_FALSE(Cheaply("drbd0"));
  AddDisk("sda", "write back", "1");
  PutOn("drbd0", {"sda"});
  EXPECT_TRUE(Cheaply("drbd0"));
}

}  // namespace
}  // namespace mffs
