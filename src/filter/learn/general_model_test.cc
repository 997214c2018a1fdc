#include "filter/learn/general_model.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"

namespace filter::learn {
namespace {

std::vector<std::uint32_t> HashesOf(std::string_view message) {
  std::vector<std::uint32_t> hashes = FindGeneralFeatures(ReadMail(message)).words;
  std::ranges::sort(hashes);
  return hashes;
}

TEST(GeneralModel, TakesAtMost600KilobytesOfTheProgram) {
  EXPECT_LE(GeneralModel::BuiltIn().Write().size(), 600'000U);
}

TEST(GeneralModel, SeesNoNamesAddressesOrNumbers) {
  EXPECT_EQ(
      HashesOf(
          "From: a@x.test\nReceived: from x\nSubject: Your order\n\nSee www.shop.test or write to a@x.test by May 12"),
      HashesOf("From: b@y.test\nDate: today\nSubject: Your order\n\nSee www.shed.test or write to b@y.test by May 17"));
  EXPECT_NE(HashesOf("Subject: Your order\n\nthanks"), HashesOf("Subject: Your order\n\nbargain"));
}

TEST(GeneralModel, SeesWordsHoweverTheyAreCasedOrSplitByInvisibleCharacters) {
  EXPECT_EQ(HashesOf("\nGEBÜHR für Приз"), HashesOf("\nGe\u200bbühr FÜR при\u00adз!"));
}

TEST(GeneralModel, ReadsWhatTheClientShowsAndNoEnclosedMail) {
  const std::string shown = "<p>" + std::string(300, 'x') + " claim your prize";
  const auto mail = [](const std::string& first, const std::string& type, const std::string& second) {
    return "Content-Type: multipart/mixed; boundary=b\n\n--b\n\n" + first + "\n--b\nContent-Type: " + type + "\n\n" +
           second;
  };
  EXPECT_EQ(HashesOf(mail("harmless words", "text/html", shown)), HashesOf("\nclaim your prize"));
  EXPECT_EQ(HashesOf(mail("not delivered", "message/rfc822", "\nclaim your prize")), HashesOf("\nnot delivered"));
}

double PointsOf(const std::string& message) {
  return GeneralModel::BuiltIn().Points(FindGeneralFeatures(ReadMail(message)));
}

TEST(GeneralModel, SeesWhatFormsOfAWordHaveInCommon) {
  std::vector<std::uint32_t> common;
  std::ranges::set_intersection(HashesOf("\nRechnung"), HashesOf("\nRechnungen"), std::back_inserter(common));
  EXPECT_EQ(common.size(), 6U);
}

TEST(GeneralModel, SeesTheNamesInMarkupButNotTheirValues) {
  const auto markup = [](const std::string& html) {
    return FindGeneralFeatures(ReadMail("Content-Type: text/html\n\n" + html)).markup;
  };
  const auto red = markup("<p style='color:red'><a href='https://a.test/'>one</a>");
  EXPECT_EQ(red, markup("<P STYLE='color:tan'><a href='https://b.test/'>two</a>"));
  EXPECT_NE(red, markup("<p style='width:1px'><a href='https://a.test/'>one</a>"));
  EXPECT_TRUE(FindGeneralFeatures(ReadMail("\nplain <b>text</b>")).markup.empty());
}

TEST(GeneralModel, GivesNoPointsForNothing) {
  EXPECT_EQ(PointsOf("\n"), 0);
}

TEST(GeneralModel, IsUnsureOfAFewWords) {
  const std::string few = "\nClaim your prize";
  const std::string more =
      few +
      " now, dear winner: you have been selected for a free reward, but kindly hurry, as this offer expires today";
  EXPECT_LT(PointsOf(few), 1.5);
  EXPECT_GT(PointsOf(more), 3);
  EXPECT_LE(PointsOf(more), GeneralModel::kPointsMax);
}

constexpr const char* kWidowsLetter =
    "Dear beloved friend, I am a widow with a fund of several million dollars in a foreign bank. Kindly send me your "
    "full name and phone number urgently, so that my barrister can transfer this inheritance to you. God bless you.\n";

std::string HarmlessText(int paragraphs) {
  std::string text;
  for (int i = 0; i < paragraphs; ++i) {
    text +=
        "I rebuilt the driver with the patch from yesterday, and the warning is gone. The second test still hangs when "
        "the buffer wraps around, so I suspect the lock in the interrupt handler. Could somebody who has that board "
        "try the older firmware? We talked about it at lunch, and Jonas thinks the clock is wrong. I will write up "
        "my notes tomorrow, after the meeting, and then we should decide which branch to keep.\n";
  }
  return text;
}

TEST(GeneralModel, LetsNoHarmlessTextOutweighSpamWhereverItStands) {
  ASSERT_LT(PointsOf("\n" + HarmlessText(1)), 0);
  const std::pair<int, int> paragraphs[] = {{0, 0}, {0, 200}, {8, 0}, {6, 6}, {30, 0}, {120, 0}};
  for (const auto& [above, below] : paragraphs) {
    EXPECT_GE(PointsOf("\n" + HarmlessText(above) + kWidowsLetter + HarmlessText(below)), 6) << above << ' ' << below;
  }
}

// Scores 80 features of that weight, and behind this lead a passage that scores 800 by itself.
double ScoreOfPassageBehind(std::int8_t weight_of_lead, bool is_lead_quoted = false) {
  const GeneralModel::Term term{.step = 1, .weights = {weight_of_lead, 100}};
  GeneralFeatures features{
      .words = std::vector<std::uint32_t>(80, 0), .lead_end = 80, .steps = {{80, is_lead_quoted}, {160}}, .markup = {}};
  features.words.resize(160, ~0U);
  return term.ScoreOfText(features);
}

TEST(GeneralModel, CountsAPassageByHowFarItStandsOutFromTheRest) {
  EXPECT_DOUBLE_EQ(ScoreOfPassageBehind(10), 360);
  EXPECT_DOUBLE_EQ(ScoreOfPassageBehind(0), 400);
  EXPECT_DOUBLE_EQ(ScoreOfPassageBehind(-25), 500);
  EXPECT_DOUBLE_EQ(ScoreOfPassageBehind(-100), 600) << "never more than three quarters";
  EXPECT_DOUBLE_EQ(ScoreOfPassageBehind(-100, true), 600) << "quoted padding is padding too";
}

TEST(GeneralModel, DoesNotHoldLengthAloneAgainstAText) {
  const auto score_of = [](std::uint32_t count, std::int8_t weight) {
    const GeneralModel::Term term{.step = 1, .weights = {weight, 0}};
    return term.ScoreOfText(
        {.words = std::vector<std::uint32_t>(count, 0), .lead_end = count, .steps = {{count}}, .markup = {}});
  };
  EXPECT_GT(score_of(800, 1), 1.4 * score_of(400, 1));
  EXPECT_NEAR(score_of(1400, 1), score_of(800, 1), 0.2);
  EXPECT_LT(score_of(1400, -1), 1.3 * score_of(800, -1)) << "a harmless text keeps its credit";
}

TEST(GeneralModel, ScoresALeadThatEndsInsideAStep) {
  const GeneralModel::Term term{.features_to_be_sure = 200, .step = 1, .weights = {3, 0}};
  for (const bool is_quoted : {false, true}) {
    const GeneralFeatures features{.words = std::vector<std::uint32_t>(100, 0),
                                   .subject_end = 10,
                                   .lead_end = 80,
                                   .steps = {{50}, {100, is_quoted}},
                                   .markup = {}};
    EXPECT_DOUBLE_EQ(term.ScoreOfText(features), term.Score(features.lead())) << is_quoted;
  }
}

TEST(GeneralModel, JudgesAReplyThatQuotesSpamAsAWhole) {
  const std::string reply = "In-Reply-To: <1@x.test>\n";
  const std::string quoting = "\n" + HarmlessText(1) + "> " + kWidowsLetter;
  EXPECT_LT(PointsOf(reply + quoting), 5);
  EXPECT_LT(PointsOf(reply + "Content-Type: text/html\n\n" + HarmlessText(1) + "<blockquote><p>" + kWidowsLetter), 5);
  EXPECT_LT(PointsOf(reply + "Content-Type: text/html\n\nSee below<blockquote>" + HarmlessText(30) + kWidowsLetter), 5);
  EXPECT_GE(PointsOf(quoting), 6) << "it is no reply";
  EXPECT_GE(PointsOf(reply + "\n> " + HarmlessText(1) + kWidowsLetter), 6) << "only the harmless text is quoted";
}

TEST(GeneralModel, LetsANewsletterHaveALoudParagraph) {
  const std::string loud =
      "Only this week: save big on all boards! Order now and get free shipping while stocks last.\n";
  EXPECT_LT(PointsOf("Subject: Notes from the workshop\n\n" + HarmlessText(1) + loud + HarmlessText(1)), 5);
}

// A note to a colleague, a sign-up and a code; made by a model, and none of them is in the training mail.
TEST(GeneralModel, TakesNoScriptOrLanguageForSpam) {
  for (const char* text :
       {"张老师，下周的课可以改到周二上午吗？教室我已经订好了。", "感谢注册。请点击链接激活您的账号。",
        "佐藤さん、来週の会議は火曜日の午前でいかがでしょうか。会議室は予約しました。",
        "認証コードをお送りします。画面に入力してください。",
        "다음 주 수업을 화요일 오전으로 바꿔도 될까요? 교실은 예약했습니다.",
        "ขอเลื่อนชั้นเรียนเป็นเช้าวันอังคารได้ไหม จองห้องไว้แล้ว", "Можно перенести урок на утро вторника? Комнату я уже заказала.",
        "هل يمكن نقل الدرس إلى صباح الثلاثاء؟ حجزت الغرفة.", "შეიძლება გაკვეთილი სამშაბათ დილისთვის გადავიტანოთ?",
        "ຂໍເລື່ອນຫ້ອງຮຽນເປັນເຊົ້າວັນອັງຄານໄດ້ບໍ່", "¿Podemos pasar la clase al martes por la mañana? Ya he reservado la sala.",
        "Voidaanko tunti siirtää tiistaiaamuun?"}) {
    const std::string mail = "Content-Type: text/plain; charset=utf-8\n\n" + std::string(text);
    EXPECT_LT(PointsOf(mail), 3) << text;
  }
}

TEST(GeneralModel, ReadsWhatItHasWrittenAndNothingElse) {
  const std::string bytes = GeneralModel::BuiltIn().Write();
  const auto read = GeneralModel::Read(bytes);
  ASSERT_TRUE(read.has_value()) << read.error().message();
  EXPECT_EQ(read->Write(), bytes);

  base::Random random(1);
  for (int i = 0; i < 50; ++i) {
    std::string damaged = bytes;
    damaged[random.Below(damaged.size())] ^= static_cast<char>(1u << random.Below(8));
    EXPECT_FALSE(GeneralModel::Read(damaged).has_value());
  }
  for (const std::size_t size : {std::size_t{0}, std::size_t{8}, std::size_t{19}, bytes.size() - 1}) {
    EXPECT_FALSE(GeneralModel::Read(std::string_view(bytes).substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace filter::learn
