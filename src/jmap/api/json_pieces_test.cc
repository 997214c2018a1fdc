#include "jmap/api/json_pieces.h"

#include <cstdint>
#include <string>

#include <gtest/gtest.h>

#include "async/testing.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace jmap {
namespace {

json::value AnyJsonValue(base::Random* random, int depth) {
  const std::uint64_t kind = random->Next() % (depth == 0 ? 3 : 7);
  if (kind == 0) return nullptr;
  if (kind == 1) return random->Next();
  if (kind == 2) return json::value("\"\xc3\xa4\xff" + std::string(random->Next() % 50 == 0 ? 300'000 : 3, 'x'));
  json::object object;
  json::array array;
  for (std::uint64_t left = random->Next() % 4; left > 0; --left) {
    json::value& member = kind < 5 ? object["\n\xff" + std::to_string(left)] : array.emplace_back(nullptr);
    member = AnyJsonValue(random, depth - 1);
  }
  return kind < 5 ? json::value(std::move(object)) : json::value(std::move(array));
}

TEST(JsonPieces, AreTogetherTheTextOfAnyValue) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 300; ++round) {
    const json::value value = AnyJsonValue(&random, 7);
    std::string text;
    for (JsonPieces pieces(value, nullptr); !pieces.done();) {
      const std::string piece = pieces.Next();
      ASSERT_FALSE(piece.empty());
      text += piece;
    }
    ASSERT_TRUE(text == Serialize(value)) << round;
  }
}

TEST(JsonPieces, GiveMemoryBackWhileTheyAreSent) {
  asio::io_context context;
  const base::SimClock clock;
  mffs::BufferPool pool(context.get_executor(), {});
  budget::RequestBudget budget(&pool, &clock, {});
  budget::Lease memory(&budget, "ann");
  ASSERT_TRUE(async::RunTask(context, memory.Hold(8u << 20)));
  JsonPieces pieces(json::array(128, json::value(std::string(64u << 10, 'x'))), &memory);
  for (std::uint64_t sent = 0; sent < (4u << 20);) sent += pieces.Next().size();
  EXPECT_NEAR(static_cast<double>(budget.held_bytes()), 4u << 20, 512u << 10);
}

}  // namespace
}  // namespace jmap
