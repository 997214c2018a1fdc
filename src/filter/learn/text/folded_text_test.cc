// What reads the words of a message reads them alike in each style.
#include <string>
#include <utility>

#include <gtest/gtest.h>

#include "filter/learn/text/features.h"
#include "filter/learn/text/general_features.h"
#include "filter/learn/text/mail_sketch.h"
#include "mail/text/confusables.h"

namespace filter::learn {
namespace {

TEST(FoldedText, HasAsciiForAllThatPassesForLatin) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"Ｐａｙ １２！", "Pay 12!"},
      {"𝐏𝐚𝐲 ⓝⓞⓦ 🅽🅾🆆 ᴛᴏᴅᴀʏ", "Pay now NOW today"},
      {"Іnvоiсе оf РауРаl", "Invoice of PayPal"},
      {"p\u0336a\u0336y pass\u200bword\U000e0041", "pay password"},
      {"Größe fu\u0308r\u00a0ﬁve", "Grosse fur five"},
      {"您的ＶＩＰ订单", "您的VIP订单"},
      {"Спасибо καλημέρα שלום ガイド Acme™", "Спасибо καλημέρα שלום ガイド Acme™"},
      {"a\xff\xc3", "a\xff\xc3"},
  };
  for (const auto& [text, folded] : rows) EXPECT_EQ(mail::FoldLetters(text), folded);
}

// Sites have trained their models on these bytes.
TEST(FoldedText, WithoutDisguiseIsTheSameInEachLanguage) {
  for (const std::string_view text :
       {"Größe für\u00a0l’été", "Он сор и Cпасибо", "Tiếng Việt", "می\u200cخواهم", "订单，１"}) {
    EXPECT_EQ(mail::WithoutDisguise(text), text);
  }
  EXPECT_EQ(mail::WithoutDisguise("ｆüｒ Kоn\u200bto"), "für Konto");
}

TEST(FoldedText, GivesBothModelsAndTheSketchTheSameFeatures) {
  const std::string header = "Content-Type: text/plain; charset=utf-8\n\n";
  const std::string plain = header + "Collect the parcel at our depot before Friday";
  const std::string styled = header + "Ｃｏｌｌｅｃｔ 𝐭𝐡𝐞 pаrсel ᴀᴛ ⓞⓤⓡ de\u200bpot before Friday";
  EXPECT_EQ(FindGeneralFeatures(ReadMail(styled)).words, FindGeneralFeatures(ReadMail(plain)).words);
  EXPECT_EQ(FindFeatures(ReadMail(styled), 1).all.hashes, FindFeatures(ReadMail(plain), 1).all.hashes);
  EXPECT_EQ(SketchOfMail(ReadMail(styled), 1), SketchOfMail(ReadMail(plain), 1));
}

}  // namespace
}  // namespace filter::learn
