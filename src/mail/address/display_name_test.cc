#include "mail/address/display_name.h"

#include <gtest/gtest.h>

#include "mail/text/text.h"

namespace mail {
namespace {

TEST(QuoteDisplayNames, MakesOneNameOfWhatACommaSplits) {
  const struct {
    std::string_view body;
    std::string_view quoted;
    std::string_view name;  // Of the last address, as a mail client shows it.
  } rows[] = {
      {" Shop, Inc. <a@b>", " \"Shop, Inc.\" <a@b>", "Shop, Inc."},
      {"Roe,Ann<a@b>", "\"Roe,Ann\"<a@b>", "Roe,Ann"},
      {" van Dyke, Ann, PhD <a@b>", " \"van Dyke, Ann, PhD\" <a@b>", "van Dyke, Ann, PhD"},
      {" Shop (UK), Inc. <a@b>", " \"Shop (UK), Inc.\" <a@b>", "Shop (UK), Inc."},
      {" x@y, Roe, Ann <a@b>, Doe,\r\n Ben <c@d>", " x@y, \"Roe, Ann\" <a@b>, \"Doe,\r\n Ben\" <c@d>", "Doe, Ben"},
      {" root, Roe, Ann <a@b>", " root, \"Roe, Ann\" <a@b>", "Roe, Ann"},
      {" \"Roe\", Ann <a@b>", " \"Roe\"\",\" Ann <a@b>", "Roe, Ann"},
      {" =?utf-8?q?R=C3=B6,_Ben?= <a@b>", " =?utf-8?q?R=C3=B6=2C_Ben?= <a@b>", "R\xc3\xb6, Ben"},
      {" Roe, =?utf-8?q?J=C3=B6?= <a@b>", " Roe\",\" =?utf-8?q?J=C3=B6?= <a@b>", "Roe, J\xc3\xb6"},
      {" =?utf-8?q?R=C3=B6?=,Ben <a@b>", " =?utf-8?q?R=C3=B6?= =?us-ascii?q?=2C?= Ben <a@b>", "R\xc3\xb6, Ben"},
      {" =?utf-8?q?R?=, =?utf-8?q?J?= <a@b>", " =?utf-8?q?R?= =?us-ascii?q?=2C_?= =?utf-8?q?J?= <a@b>", "R, J"},
  };
  for (const auto& row : rows) {
    const std::string quoted = QuoteDisplayNames(row.body, AddressRole::kRecipient);
    EXPECT_EQ(quoted, row.quoted);
    EXPECT_EQ(DecodeHeaderText(ParseAddressList(quoted).back().name.value_or("")), row.name) << row.body;
  }
}

TEST(QuoteDisplayNames, LeavesListsAlone) {
  for (const std::string_view body :
       {" Ann, Ben", " Ann, b@c", " Ann, <b@c>", " Ann, \"Ben\" <b@c>", " <Ann>, Ben <b@c>", " Ann@, Ben <b@c>",
        " a@b, Ben <b@c>", " \"Roe, Ann\" <a@b>", " \"=?x?q?a,b?=\" <a@b>", " a@b (=?x?q?a,b?=)",
        " Ann, Team: Ben <b@c>;", " =?x?q?a@b,c?=@d"}) {
    EXPECT_EQ(QuoteDisplayNames(body, AddressRole::kAuthor), body);
  }
}

TEST(QuoteDisplayNames, LeavesAloneWhatFollowsAnOpenAngleBracket) {
  for (const std::string_view body : {" <Ann, Ben <b@c>", " <(work) Ann, Ben <b@c>", " <@relay:Ann, Ben <b@c>"}) {
    EXPECT_EQ(QuoteDisplayNames(body, AddressRole::kAuthor), body);
  }
}

TEST(QuoteDisplayNames, TakesALoginForARecipientButNotForASecondAuthor) {
  EXPECT_EQ(QuoteDisplayNames(" shop, inc <a@b>", AddressRole::kRecipient), " shop, inc <a@b>");
  EXPECT_EQ(QuoteDisplayNames(" shop, inc <a@b>", AddressRole::kAuthor), " \"shop, inc\" <a@b>");
}

}  // namespace
}  // namespace mail
