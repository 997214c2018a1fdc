#include "imap/server/deflate_stream.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace imap {
namespace {

TEST(DeflateStream, WhatSeveralDeflatersWroteIsOneStreamInAnyPieces) {
  base::Random random(base::SeedOfTest());
  Inflater inflater("");
  for (int round = 0; round < 100; ++round) {
    std::string text(1 + random.Below(50'000), '\0');
    const std::uint64_t alphabet = 1 + random.Below(256);
    for (char& c : text) c = static_cast<char>(random.Below(alphabet));
    const std::string compressed = Deflater().Compress(text);
    std::string read;
    for (std::string_view rest = compressed;;) {
      std::string room(1 + random.Below(3'000), '\0');
      const std::size_t size = inflater.Read(room).value();
      read.append(room, 0, size);
      if (size > 0) continue;
      if (rest.empty()) break;
      const std::size_t piece = rest.copy(inflater.space().data(), 1 + random.Below(inflater.space().size()));
      inflater.Received(piece);
      rest.remove_prefix(piece);
    }
    ASSERT_EQ(read, text);
  }
}

TEST(DeflateStream, PlainTextIsAnError) {
  std::string room(100, '\0');
  EXPECT_EQ(Inflater("noop NOOP\r\n").Read(room).error().code(), base::Errc::kIo);
}

}  // namespace
}  // namespace imap
