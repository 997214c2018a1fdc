#include "mail/header/list_fields.h"

#include <gtest/gtest.h>

#include "mail/header/envelope_fields.h"

namespace mail {
namespace {

TEST(ListFields, AreTakenAsTheyStand) {
  EXPECT_EQ(
      ListFieldsOf("Return-Path: <a@x>\r\nSUBJECT : one\r\n two\r\nX-Spam: no\r\n\tat all\r\nTo: b@x\nReceived: x\r\n"
                   "subject: again\r\n\r\nFrom: the body\r\n"),
      "SUBJECT : one\r\n two\r\nTo: b@x\nsubject: again\r\n\r\n");
  EXPECT_EQ(ListFieldsOf("From: cut off"), "From: cut off\r\n\r\n");
  EXPECT_EQ(ListFieldsOf(""), "\r\n");
  EXPECT_TRUE(IsListField("Message-ID"));
  EXPECT_FALSE(IsListField("Received"));
  EXPECT_FALSE(IsListField(""));
}

TEST(ListFields, HoldTheWholeEnvelope) {
  const std::string header =
      "Received: by x\r\nDate: Wed, 17 Jul 1996 02:23:25 -0700\r\nFrom: A <a@x>\r\nSender: s@x\r\nReply-To: r@x\r\n"
      "To: t@x,\r\n u@x\r\nDKIM-Signature: v=1\r\nCc: c@x\r\nBcc: d@x\r\nIn-Reply-To: <1@x>\r\nMessage-ID: <2@x>\r\n"
      "Subject: s\r\n\r\n";
  const EnvelopeFields whole = ParseEnvelopeFields(header);
  const EnvelopeFields kept = ParseEnvelopeFields(ListFieldsOf(header));
  EXPECT_EQ(kept.date, whole.date);
  EXPECT_EQ(kept.subject, whole.subject);
  EXPECT_EQ(kept.in_reply_to, whole.in_reply_to);
  EXPECT_EQ(kept.message_id, whole.message_id);
  const auto same = [&](std::vector<ListedAddress> EnvelopeFields::* list, std::size_t size) {
    EXPECT_EQ((whole.*list).size(), size);
    ASSERT_EQ((kept.*list).size(), size);
    for (std::size_t i = 0; i < size; ++i) EXPECT_EQ((kept.*list)[i].mailbox, (whole.*list)[i].mailbox);
  };
  same(&EnvelopeFields::from, 1);
  same(&EnvelopeFields::sender, 1);
  same(&EnvelopeFields::reply_to, 1);
  same(&EnvelopeFields::to, 2);
  same(&EnvelopeFields::cc, 1);
  same(&EnvelopeFields::bcc, 1);
}

}  // namespace
}  // namespace mail
