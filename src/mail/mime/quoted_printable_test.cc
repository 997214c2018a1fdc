#include "mail/mime/quoted_printable.h"

#include <regex>

#include <gmime/gmime.h>
#include <gtest/gtest.h>

#include "base/random.h"

namespace mail {
namespace {

std::string DecodeByGMime(std::string_view encoded) {
  GMimeEncoding state;
  g_mime_encoding_init_decode(&state, GMIME_CONTENT_ENCODING_QUOTEDPRINTABLE);
  std::string decoded(g_mime_encoding_outlen(&state, encoded.size()), '\0');
  decoded.resize(g_mime_encoding_flush(&state, encoded.data(), encoded.size(), decoded.data()));
  return decoded;
}

TEST(QuotedPrintableDecoder, UndoesEscapesAndSoftLineBreaks) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"", ""},       {"a=3Db\r\n", "a=b\r\n"}, {"=C3=a9", "\xc3\xa9"}, {"a=\r\nb=\nc", "abc"},
      {"=zz", "=zz"}, {"==41", "==41"},         {"a=4", "a"},           {"a=", "a"}};
  for (const auto& [encoded, decoded] : rows) EXPECT_EQ(QuotedPrintableDecoder().Add(encoded), decoded) << encoded;
}

TEST(QuotedPrintableDecoder, RemovesPaddingButNotEncodedSpaces) {
  const std::pair<std::string, std::string> rows[] = {{"ware= \t\r\nhouse", "warehouse"},
                                                      {"open. \t\r\n", "open.\r\n"},
                                                      {"a =\r\nb=20\r\nc ", "a b \r\nc"},
                                                      {std::string(1000, ' ') + "\n", "  \n"}};
  for (const auto& [encoded, decoded] : rows) EXPECT_EQ(QuotedPrintableDecoder().Add(encoded), decoded) << encoded;
}

TEST(QuotedPrintableDecoder, AgreesWithGMimeButForPaddingHoweverTheBodyIsCut) {
  const std::regex padding("[ \t]+(?=[\r\n]|$)");
  constexpr std::string_view kAlphabet = "====\r\r\n\n09aAfFgG  \t\xff";
  for (std::uint64_t seed = 1; seed <= 5000; ++seed) {
    base::Random random(seed);
    std::string encoded(random.Below(40), '\0');
    for (char& byte : encoded) byte = kAlphabet[random.Below(kAlphabet.size())];
    QuotedPrintableDecoder decoder;
    std::string decoded;
    for (std::size_t at = 0, size = 0; at < encoded.size(); at += size) {
      size = random.Below(12);
      decoded += decoder.Add(std::string_view(encoded).substr(at, size));
    }
    ASSERT_EQ(decoded, DecodeByGMime(std::regex_replace(encoded, padding, ""))) << "seed " << seed;
  }
}

}  // namespace
}  // namespace mail
