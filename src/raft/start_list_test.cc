#include "raft/start_list.h"

#include <gtest/gtest.h>

#include "base/random.h"

namespace raft {
namespace {

using Meeting = StartList::Meeting;

// A volume as its node finds it, to be set back by copying.
struct Volume {
  VolumeId id;
  std::uint64_t written = 0;
  std::vector<Start> starts;
  std::map<VolumeId, StartNote> noted;

  StartList Begin(std::uint64_t random) {
    StartList list(id, starts, noted);
    list.Begin(random, written++);
    starts = list.starts();
    return list;
  }
};

Meeting Meet(Volume& a, StartList& in_a, Volume& b, StartList& in_b) {
  const Greeting greeting = in_a.Greet(a.written);
  const Meeting seen_by_a = in_a.Meet(in_b.Greet(b.written));
  const Meeting seen_by_b = in_b.Meet(greeting);
  a.noted = in_a.noted();
  b.noted = in_b.noted();
  // As a says it.
  if (seen_by_a != Meeting::kWelcome) return seen_by_a;
  if (seen_by_b == Meeting::kTheyWereSetBack) return Meeting::kWeWereSetBack;
  return seen_by_b == Meeting::kWeWereSetBack ? Meeting::kTheyWereSetBack : Meeting::kWelcome;
}

TEST(StartList, LetsHonestVolumesMeetInEachLife) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  for (std::uint64_t life = 1; life <= 3 * StartList::kStartsMax; ++life) {
    StartList in_a = a.Begin(2 * life);
    StartList in_b = b.Begin(2 * life + 1);
    ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome) << life;
    a.written += 5;
    in_b.Hear(a.id, a.written);
    b.noted = in_b.noted();
  }
  EXPECT_EQ(a.starts.size(), StartList::kStartsMax);
}

TEST(StartList, FindsAVolumeThatWasSetBackByOneStart) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  a.Begin(10);
  const Volume copy = a;
  StartList in_a = a.Begin(11);
  StartList in_b = b.Begin(20);
  ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
  a = copy;
  StartList after = a.Begin(12);
  EXPECT_EQ(Meet(b, in_b, a, after), Meeting::kTheyWereSetBack);
}

TEST(StartList, FindsAVolumeThatLostTheEndOfALife) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  StartList in_a = a.Begin(10);
  StartList in_b = b.Begin(20);
  ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
  const Volume copy = a;
  a.written += 3;
  in_b.Hear(a.id, a.written);
  a = copy;
  StartList after = a.Begin(11);
  EXPECT_EQ(Meet(b, in_b, a, after), Meeting::kTheyWereSetBack);
}

TEST(StartList, FindsItOutByWhatAThirdNodePassedOn) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  Volume c{.id = VolumeId(3)};
  a.Begin(10);
  const Volume copy = a;
  StartList in_a = a.Begin(11);
  StartList in_b = b.Begin(20);
  StartList in_c = c.Begin(30);
  ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
  ASSERT_EQ(Meet(b, in_b, c, in_c), Meeting::kWelcome);
  a = copy;
  StartList after = a.Begin(12);
  EXPECT_EQ(Meet(a, after, c, in_c), Meeting::kWeWereSetBack);
}

TEST(StartList, ForgetsNothingForTheWordOfANodeThatKnewLess) {
  for (const int starts : {1, 2}) {
    Volume a{.id = VolumeId(1)};
    Volume b{.id = VolumeId(2)};
    Volume c{.id = VolumeId(3)};
    StartList in_a = a.Begin(10);
    StartList in_b = b.Begin(20);
    StartList in_c = c.Begin(30);
    ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
    in_b.Hear(a.id, a.written + 3);
    for (int n = 1; n <= starts; ++n) {
      in_a = a.Begin(10 + n);
      a.written += 5;
    }
    ASSERT_EQ(Meet(a, in_a, c, in_c), Meeting::kWelcome);
    ASSERT_EQ(Meet(b, in_b, c, in_c), Meeting::kWelcome);
    EXPECT_EQ(Meet(b, in_b, a, in_a), Meeting::kTheyWereSetBack) << starts;
  }
}

TEST(StartList, TakesAThirdNodesWordForTheNextStart) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  Volume c{.id = VolumeId(3)};
  StartList in_a = a.Begin(10);
  StartList in_b = b.Begin(20);
  StartList in_c = c.Begin(30);
  ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
  const Volume copy = a;
  in_a = a.Begin(11);
  ASSERT_EQ(Meet(a, in_a, c, in_c), Meeting::kWelcome);
  ASSERT_EQ(Meet(b, in_b, c, in_c), Meeting::kWelcome);
  a = copy;
  in_a = a.Begin(12);
  EXPECT_EQ(Meet(b, in_b, a, in_a), Meeting::kTheyWereSetBack);
}

TEST(StartList, WelcomesAnEmptyVolumeInPlaceOfALostOne) {
  Volume a{.id = VolumeId(1)};
  Volume b{.id = VolumeId(2)};
  StartList in_a = a.Begin(10);
  StartList in_b = b.Begin(20);
  ASSERT_EQ(Meet(a, in_a, b, in_b), Meeting::kWelcome);
  Volume other{.id = VolumeId(9)};
  StartList anew = other.Begin(11);
  EXPECT_EQ(Meet(other, anew, b, in_b), Meeting::kWelcome);
}

}  // namespace
}  // namespace raft
