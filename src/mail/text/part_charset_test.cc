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

TEST(PartConverter, FindsTheCharsetHoweverTheTextIsCut) {
  const std::string russian = "<p>Здравствуйте! Мы получили ваше письмо и ответим на него в течение одного дня.</p>";
  const std::string japanese =
      "<p>いつもお世話になっております。ご注文の商品を本日発送しましたので、お知らせします。</p>";
  const std::string chinese =
      "<p>您好，我们已经收到了您的来信，我们会在一个工作日之内给您回复。谢谢您对我们公司的支持。</p>";
  std::string long_text;
  while (long_text.size() < 12'000) long_text += japanese;
  const struct {
    std::string text;
    const char* charset;
    std::string_view label;
  } rows[] = {
      {"<META http-equiv=Content-Type content='text/html; charset=windows-1251'>Счёт", "windows-1251", ""},
      {"<meta name=x><meta charset=\"iso-8859-2\">Łódź", "iso-8859-2", "us-ascii"},
      {"<meta charset=koi8-r>Łódź", "iso-8859-2", "iso-8859-2"},
      {"<meta charset=koi8-r>Łódź", "utf-8", ""},
      {"<meta charset=utf-16>für", "windows-1252", ""},
      {"Grüße", "utf-16", ""},
      {"\ufeffGrüße", "utf-8", "koi8-r"},
      {"ÿþ is no mark before ASCII", "windows-1252", ""},
      {russian, "koi8-r", ""},
      {russian, "windows-1251", "iso-8859-1"},
      {russian, "windows-1251", "utf-8"},
      {russian, "utf-8", "windows-1251"},
      {japanese, "shift_jis", "iso-2022-jp"},
      {japanese, "euc-jp", "unknown-8bit"},
      {long_text, "shift_jis", "iso-8859-1"},
      {long_text, "utf-8", ""},
      {chinese, "gbk", ""},
      {"镕", "gbk", "gb2312"},
      {"Grüße", "utf-8", "iso-8859-1"},
      {"Schöne Grüße für Sie", "windows-1252", "utf-8"},
      {"“Informações e ações”, päättää ¯¯¯¯¯¯¯¯ é\u00a0à", "windows-1252", "iso-8859-1"},
  };
  for (const auto& row : rows) {
    for (const std::size_t piece_bytes : {1u, 5u, 99'999u}) {
      EXPECT_EQ(ConvertInPieces(InCharset(row.text, row.charset), row.label, piece_bytes), row.text)
          << row.charset << " labelled " << row.label;
    }
  }
}

}  // namespace
}  // namespace mail
