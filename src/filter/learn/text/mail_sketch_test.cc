// All mail here is made up by a model.
#include "filter/learn/text/mail_sketch.h"

#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"

namespace filter::learn {
namespace {

struct SketchedMail {
  std::string from = "Offers <a@x.test>";
  std::string subject = "Hello";
  std::string html{};
};

double LikenessOf(const SketchedMail& a, const SketchedMail& b, std::uint64_t seed) {
  const auto sketch_of = [seed](const SketchedMail& mail) {
    const std::string message =
        fmt::format("From: {}\r\nSubject: {}\r\nContent-Type: text/html; charset=utf-8\r\n\r\n{}", mail.from,
                    mail.subject, mail.html);
    return SketchOfMail(ReadMail(message), seed);
  };
  return Likeness(sketch_of(a), sketch_of(b));
}

std::string RandomWords(std::uint64_t seed, int count) {
  base::Random random(seed);
  std::string words;
  for (int letter = 0; letter < 8 * count; ++letter) {
    words += letter % 8 == 0 ? ' ' : static_cast<char>('a' + random.Below(26));
  }
  return words + ' ';
}

std::string ImageLink(std::string_view folder, std::string_view id) {
  return fmt::format(
      R"(<a href="https://files.host.test/{0}/go.html?user={1}"><img src="https://files.host.test/{0}/{1}.png"></a>)",
      folder, id);
}

TEST(MailSketch, IsLikeForCopiesOfACampaignAndForNoOtherMail) {
  const std::string text = RandomWords(1, 60);
  const std::string chinese =
      "您的邮箱容量已经用完请在今天之内登录并且确认账户否则所有邮件都会被永久删除我们对此不承担任何责任谢谢合作";
  const std::string other_chinese =
      "下周三上午在三楼会议室讨论明年的预算请各位提前准备好部门的材料如果不能参加请告诉我";
  const std::string thai = "บัญชีของคุณจะถูกระงับภายในวันนี้กรุณายืนยันข้อมูลส่วนตัวเพื่อใช้งานต่อ";
  const std::string other_thai = "พรุ่งนี้เราจะไปตลาดตอนเช้าแล้วกลับมาทำอาหารกลางวันด้วยกันที่บ้าน";
  const auto hidden = [](const std::string& words) { return "<div style=\"display:none\">" + words + "</div>"; };
  const struct {
    std::string_view label;
    SketchedMail a;
    SketchedMail b;
    bool is_like;
  } rows[] = {
      {"names, numbers and links",
       {.html = "Dear Ann 4711 ann@x.test http://a.test/aa/bb" + text},
       {.from = "Other <b@y.test>", .subject = "Hi", .html = "DEAR Bob 42 bob@y.test http://b.test/cc/dd" + text},
       true},
      {"hidden filler", {.html = hidden(RandomWords(2, 99)) + text}, {.html = hidden(RandomWords(3, 99)) + text}, true},
      {"a good mail as hidden filler", {.html = hidden(text) + "Buy pills"}, {.html = text}, false},
      {"another text", {.html = text}, {.html = RandomWords(2, 60)}, false},
      {"Chinese", {.html = "张先生" + chinese}, {.html = "李女士" + chinese + "123"}, true},
      {"other Chinese", {.html = chinese}, {.html = other_chinese}, false},
      {"Thai", {.html = "คุณเอ" + thai}, {.html = "คุณบี" + thai}, true},
      {"other Thai", {.html = thai}, {.html = other_thai}, false},
      {"only an image",
       {.subject = "Your prize waits", .html = ImageLink("lucky", "a17")},
       {.from = "Offers <b@y.test>", .subject = "Your prize waits 2", .html = ImageLink("lucky", "b93")},
       true},
      {"another image",
       {.subject = "Your prize waits", .html = ImageLink("lucky", "a17")},
       {.from = "Garden club <b@y.test>", .subject = "Pictures of our spring fair", .html = ImageLink("fair", "b93")},
       false},
      {"a few words",
       {.html = "Did you get my last message?"},
       {.from = "Offers <b@y.test>", .html = "Did you get my last message?"},
       true},
      {"a few words of somebody else",
       {.html = "Did you get my last message?"},
       {.from = "Ann <b@y.test>", .html = "Did you get my last message?"},
       false},
      {"nearly nothing", {.html = "Thanks"}, {.html = "Thanks"}, false},
  };
  for (const auto& row : rows) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
      const double likeness = LikenessOf(row.a, row.b, seed * 0x9e3779b97f4a7c15u);
      EXPECT_EQ(likeness >= 0.62, row.is_like) << row.label << ": " << likeness << " with seed " << seed;
    }
  }
}

}  // namespace
}  // namespace filter::learn
