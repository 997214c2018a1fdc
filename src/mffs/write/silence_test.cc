// A device that does not answer for so long that the volume becomes read-only, and then answers again.
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "mffs/volume_testing.h"

namespace mffs {
namespace {

using namespace std::chrono_literals;

TEST(SilentDevice, IsToldWhenItAnswersAgain) {
  int told = 0;
  VolumeOptions options = TestMachine::Options();
  options.write_deadline = 20ms;
  options.answers_again = [&told] { ++told; };
  OpenVolume opened(options);
  for (const SimOperation on : {SimOperation::kWrite, SimOperation::kFlush}) {
    opened.machine.device.Plant({.kind = PlantedFault::Kind::kHang, .on = on, .times = PlantedFault::kAlways});
  }
  const auto refused = opened.machine.Append(Stream::kTransit, TestKey(1), "", "waits");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code(), base::Errc::kReadOnly);
  async::RunTask(opened.machine.context, async::Sleep(100ms));
  EXPECT_EQ(told, 0);
  opened.machine.device.ClearFaults();
  opened.machine.device.Unhang();
  RunUntil(opened.machine.context, [&told] { return told > 0; });
  async::RunTask(opened.machine.context, async::Sleep(100ms));
  EXPECT_EQ(told, 1);
}

TEST(SilentDevice, IsNoneThatRefusesWrites) {
  int told = 0;
  VolumeOptions options = TestMachine::Options();
  options.answers_again = [&told] { ++told; };
  OpenVolume opened(options);
  opened.machine.device.Plant({.kind = PlantedFault::Kind::kFail, .times = 2, .from = kMiB});
  ASSERT_FALSE(opened.machine.Append(Stream::kTransit, TestKey(1), "", "lost"));
  ASSERT_TRUE(opened.machine.volume->Status().read_only);
  async::RunTask(opened.machine.context, async::Sleep(100ms));
  EXPECT_EQ(told, 0);
}

}  // namespace
}  // namespace mffs
