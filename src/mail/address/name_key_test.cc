#include "mail/address/name_key.h"

#include <string_view>
#include <utility>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(NameKey, IgnoresCaseAccentsAndWidth) {
  const std::pair<std::string_view, std::string_view> cases[] = {{"Ann LEE", "ann lee"},
                                                                 {"Jürgen Groß", "jurgen gross"},
                                                                 {"Ju\u0308rgen", "jurgen"},
                                                                 {"Søren Łukasz", "soren lukasz"},
                                                                 {"İpek Yıldız", "ipek yildiz"},
                                                                 {"Nguyễn Đức", "nguyen duc"},
                                                                 {"O’Neil", "o'neil"},
                                                                 {"Ａｎｎ\tLee", "ann lee"},
                                                                 {"张\u3000伟", "张 伟"},
                                                                 {"ΟΔΥΣΣΈΑΣ", "οδυσσεασ"},
                                                                 {"राम", "राम"},
                                                                 {"a\xff", "a\ufffd"}};
  for (const auto& [name, key] : cases) EXPECT_EQ(NameKey(name), key) << name;
}

TEST(AsciiSpelling, TransliteratesLettersAndKeepsTheRest) {
  EXPECT_EQ(AsciiSpelling("Größe Ａ Продажи 销售 🎉"), "Grosse A Prodazi xiao shou 🎉");
}

}  // namespace
}  // namespace mail
