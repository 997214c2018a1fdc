#include "base/record.h"

#include <string>
#include <tuple>

#include <gtest/gtest.h>

#include "base/hex.h"
#include "base/random.h"
#include "base/record_testing.h"
#include "base/seed_testing.h"

namespace base {
namespace {

// One record as three generations of the program know it.
struct FirstNote {
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;
  friend auto Fields(Of<FirstNote> auto& v) { return std::tie(v.text); }
};
struct LongerNote {
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;
  std::uint32_t days = 7;
  friend auto Fields(Of<LongerNote> auto& v) { return std::tie(v.text, v.days); }
};
struct StricterNote {
  static constexpr std::uint8_t kRecordVersion = 2;
  std::string text;
  std::uint32_t days = 7;
  bool is_locked = false;
  friend auto Fields(Of<StricterNote> auto& v) { return std::tie(v.text, v.days, v.is_locked); }
};

std::string RandomFieldText(Random* random) {
  std::string text(random->Below(200), '\0');
  for (char& byte : text) byte = static_cast<char>(random->Next());
  return text;
}

RecordOfAllKinds RandomRecord(Random* random) {
  RecordOfAllKinds record;
  record.flag = random->OneIn(2);
  record.number = random->Next() >> random->Below(64);
  record.colour = static_cast<RecordOfAllKinds::Colour>(random->Below(3));
  record.id = decltype(record.id)(static_cast<std::uint32_t>(random->Next()));
  record.time = WallTimeOf(static_cast<std::int64_t>(random->Next()));
  record.text = RandomFieldText(random);
  for (std::uint8_t& byte : record.digest) byte = static_cast<std::uint8_t>(random->Next());
  record.parts.resize(random->Below(4));
  for (RecordOfAllKinds::Part& part : record.parts) {
    part.name = RandomFieldText(random);
    if (random->OneIn(2)) part.size = static_cast<std::uint16_t>(random->Next());
  }
  record.pair = {static_cast<std::uint32_t>(random->Next()), RandomFieldText(random)};
  return record;
}

TEST(Record, HasTheBytesOfTheFormatPage) {
  RecordOfAllKinds record;
  record.flag = true;
  record.number = 300;
  record.colour = RecordOfAllKinds::Colour::kBlue;
  record.id = decltype(record.id)(5);
  record.time = WallTimeOf(6);
  record.text = "ab";
  record.digest = {1, 2, 3, 4};
  record.parts = {{.name = "p", .size = 9}, {.name = "", .size = std::nullopt}};
  record.pair = {7, "q"};
  EXPECT_EQ(ToHex(AsBytes(EncodeRecord(record))), "0201ac02020506000000000000000261620102030402017001090000070171");
}

TEST(Record, ANewerProgramGivesMissingFieldsTheirDefaults) {
  const auto decoded = DecodeRecord<StricterNote>(EncodeRecord(FirstNote{.text = "away"}));
  ASSERT_TRUE(decoded);
  EXPECT_EQ(Fields(decoded->record), std::tuple("away", 7U, false));
}

TEST(Record, AnOlderProgramKeepsTheFieldsThatItDoesNotKnow) {
  auto older = DecodeRecord<FirstNote>(EncodeRecord(LongerNote{.text = "away", .days = 30}));
  ASSERT_TRUE(older);
  older->record.text = "back soon";
  const auto newer = DecodeRecord<LongerNote>(EncodeRecord(older->record, older->unknown_fields));
  ASSERT_TRUE(newer);
  EXPECT_EQ(Fields(newer->record), std::tuple("back soon", 30U));
}

TEST(Record, AnOlderProgramRefusesANewerVersion) {
  EXPECT_EQ(DecodeRecord<LongerNote>(EncodeRecord(StricterNote())).error().code(), Errc::kUnsupported);
}

TEST(Record, InvalidBytesAreRefused) {
  const std::pair<const char*, std::string> rows[] = {
      {"nothing", ""},
      {"version 0", std::string(1, '\0')},
      {"a flag of 2", "\2\2"},
      {"a number that does not end", "\2\1\x80"},
      {"a colour that does not exist", "\2\1\1\3"},
      {"an id of more than 32 bits", "\2\1\1\1\xff\xff\xff\xff\x7f"},
      {"half a time", "\2\1\1\1\1abcd"},
      {"a text longer than the rest", "\2\1\1\1\1abcdefgh\5ab"},
      {"a list longer than the rest", "\2\1\1\1\1abcdefgh\1twxyz\xff\xff\xff\xff\x0f"},
  };
  for (const auto& [label, bytes] : rows) {
    const auto decoded = DecodeRecord<RecordOfAllKinds>(bytes);
    ASSERT_FALSE(decoded) << label;
    EXPECT_EQ(decoded.error().code(), Errc::kCorrupt) << label;
  }
}

TEST(Record, RandomOnesComeBackAndDamagedOnesAreRefusedOrStable) {
  const std::uint64_t seed = SeedOfTest();
  SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
  Random random(seed);
  for (int round = 0; round < 500; ++round) {
    const RecordOfAllKinds record = RandomRecord(&random);
    const std::string unknown = RandomFieldText(&random);
    std::string bytes = EncodeRecord(record, unknown);
    const auto decoded = DecodeRecord<RecordOfAllKinds>(bytes);
    ASSERT_TRUE(decoded && decoded->record == record && decoded->unknown_fields == unknown);

    bytes[random.Below(bytes.size())] = static_cast<char>(random.Next());
    bytes.resize(random.Below(bytes.size() + 1));
    const auto damaged = DecodeRecord<RecordOfAllKinds>(bytes);
    if (!damaged) continue;
    const auto again = DecodeRecord<RecordOfAllKinds>(EncodeRecord(damaged->record, damaged->unknown_fields));
    ASSERT_TRUE(again && again->record == damaged->record && again->unknown_fields == damaged->unknown_fields);
  }
}

}  // namespace
}  // namespace base
