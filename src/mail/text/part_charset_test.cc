#include "mail/text/part_charset.h"

#include <gtest/gtest.h>
#include <unicode/unistr.h>

namespace mail {
namespace {

std::string InCharset(std::string_view text, const char* charset) {
  const icu::UnicodeString unicode = icu::UnicodeString::fromUTF8(std::string(text));
  std::string bytes(4 * text.size() + 4, '\0');
  const auto size =
      unicode.extract(0, unicode.length(), bytes.data(), static_cast<std::uint32_t>(bytes.size()), charset);
  return bytes.substr(0, static_cast<std::size_t>(size));
}

std::string ConvertInPieces(std::string_view bytes, std::string_view label, std::size_t piece_bytes) {
  PartConverter converter(label, true);
  std::string text;
  for (std::size_t at = 0; at < bytes.size(); at += piece_bytes) text += converter.Add(bytes.substr(at, piece_bytes));
  return text + converter.Finish();
}

TEST(PartConverter, FollowsTheLabelsHoweverTheTextIsCut) {
  std::string japanese;
  while (japanese.size() < 12'000) japanese += "<p>ご注文の商品を本日発送しました。😀</p>";
  std::string western;
  while (western.size() < 12'000) western += "<p>„Schöne Grüße“ für 5 €</p>";
  const struct {
    std::string text;
    const char* charset;
    std::string_view label;
  } rows[] = {
      {"<META http-equiv=Content-Type content='text/html; charset=windows-1251'>Счёт", "windows-1251", ""},
      {"<meta name=x><meta charset=\"iso-8859-2\">Łódź", "iso-8859-2", "us-ascii"},
      {"<meta charset=koi8-r>Łódź", "iso-8859-2", "iso-8859-2"},
      {"<meta charset=utf-16>für", "windows-1252", ""},
      {"Grüße", "utf-16", ""},
      {"+/v8 is no mark", "us-ascii", ""},
      {japanese, "utf-8", ""},
      {japanese, "utf-8", "utf-8"},
      {"● backup.service: Größe 5 GB", "utf-8", "ANSI_X3.4-1968"},
      {western, "windows-1252", "ascii"},
      {japanese, "gb18030", "gb2312"},
      {western, "windows-1252", "unknown-8bit"},
      {western, "windows-1252", "iso-8859-1"},
  };
  for (const auto& row : rows) {
    for (const std::size_t piece_bytes : {1u, 5u, 99'999u}) {
      EXPECT_EQ(ConvertInPieces(InCharset(row.text, row.charset), row.label, piece_bytes), row.text)
          << row.charset << " labelled " << row.label;
    }
  }
}

TEST(PartConverter, PrefersAByteOrderMarkToTheOtherLabels) {
  EXPECT_EQ(ConvertInPieces("\ufeff<meta charset=koi8-r>Grüße", "iso-8859-2", 1), "<meta charset=koi8-r>Grüße");
}

TEST(PartConverter, KeepsUnlabelledUtf8ThatEndsWithinACharacter) {
  EXPECT_EQ(ConvertInPieces("Grüße \xc3", "", 1), "Grüße Ã");
}

TEST(PartConverter, FollowsAWrongLabelToo) {
  EXPECT_EQ(ConvertInPieces("für", "iso-8859-1", 1), "fÃ¼r");
  EXPECT_EQ(ConvertInPieces("f\xfcr", "utf-8", 1), "f\ufffdr");
}

}  // namespace
}  // namespace mail
