#include "transfer/pst/pst_mail.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/bytes.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"
#include "transfer/readpst_output.h"

namespace transfer {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class PstMailTest : public testing::Test {
 protected:
  static PstProperty Text(Pid id, std::string_view text) {
    return {id, PstProperty::kUnicode, mail::FromUtf8(text, "utf-16le").value()};
  }
  static PstProperty Bytes(Pid id, std::string bytes) { return {id, PstProperty::kBinary, std::move(bytes)}; }
  static PstProperty Number(Pid id, std::uint32_t number) {
    PstProperty property{id};
    base::Encoder(property.bytes).U32(number);
    return property;
  }
  static PstProperty Time(Pid id, std::uint64_t seconds) {
    PstProperty property{id};
    base::Encoder(property.bytes).U64((seconds + 11'644'473'600) * 10'000'000);
    return property;
  }
  static PstProperty Rtf(const std::string& rtf) {
    return Bytes(Pid::kRtfCompressed, "size" + Number({}, rtf.size()).bytes + "MELAcrc!" + rtf);
  }
  static PstObject Message(std::vector<PstProperty> properties) { return {.properties = std::move(properties)}; }
  static PstObject Attachment(std::vector<PstProperty> properties) {
    return {.kind = PstObject::Kind::kAttachment, .properties = std::move(properties)};
  }
  static PstObject Recipient(std::vector<PstProperty> properties) {
    return {.kind = PstObject::Kind::kRecipient, .properties = std::move(properties)};
  }

  void Compose(std::vector<PstObject> objects) {
    const PstItem item{std::move(objects)};
    directory_.Learn(item);
    losses_.clear();
    mail_ = ComposePstMail(item, directory_, &losses_);
  }
  Likeness LikenessOf(const std::string& of_readpst) const {
    return CompareOutlookMails(TraitsOfOutlookMail(of_readpst), TraitsOfOutlookMail(mail_));
  }
  std::string Field(std::string_view name) const {
    return mail::Unfold(mail::FindHeader(mail_, name).value_or("none"));
  }
  // "mixed(plain:Text pdf:%PDF)".
  std::string Outline() const { return OutlineOf(mail::ScanMime(mail_)); }
  std::string OutlineOf(const mail::MimePart& part) const {
    if (part.children.empty()) return part.subtype + ":" + std::string(mail::Trim(mail::DecodePartBytes(mail_, part)));
    std::string children;
    for (const mail::MimePart& child : part.children) children += (children.empty() ? "" : " ") + OutlineOf(child);
    return part.subtype + "(" + children + ")";
  }

  PstDirectory directory_;
  PstLosses losses_;
  std::string mail_;
};

TEST_F(PstMailTest, KeepsTheHeaderOfArrivalButNotItsMimeFields) {
  Compose({Message({Text(Pid::kTransportHeader,
                         "Microsoft Mail Internet Headers Version 2.0\r\nReceived: by a\r\nFrom: a@b.test\r\n"
                         "Content-Type: multipart/mixed;\r\n boundary=x\r\n\r\n--x\r\nTo: body@b.test\r\n"),
                    Text(Pid::kAuthorAddress, "other@b.test"), Text(Pid::kSubject, "\x01\x05RE: Hi"),
                    Text(Pid::kBody, "Text")})});
  EXPECT_THAT(mail_,
              testing::StartsWith("Received: by a\r\nFrom: a@b.test\r\nSubject: RE: Hi\r\nMIME-Version: 1.0\r\n"));
  EXPECT_EQ(Outline(), "plain:Text");
  EXPECT_THAT(losses_, IsEmpty());
}

TEST_F(PstMailTest, FindsTheSendersAddressInOtherMailAndNeverInventsOne) {
  const PstObject sent = Message({Text(Pid::kTransportHeader, "From: Sales\r\n"), Text(Pid::kAuthorName, "Sales"),
                                  Text(Pid::kAuthorAddress, "/O=FIRM/CN=SALES")});
  Compose({sent});
  EXPECT_EQ(Field("From"), "Sales <>");
  EXPECT_THAT(losses_, ElementsAre(PstLoss::kSenderAddress));
  Compose({Message({}), Recipient({Text(Pid::kAddress, "/o=Firm/cn=Sales"), Text(Pid::kSmtpAddress, "s@b.test")})});
  Compose({sent});
  EXPECT_EQ(Field("From"), "Sales <s@b.test>");
  EXPECT_THAT(losses_, IsEmpty());
}

TEST_F(PstMailTest, NamesADelegateAndTheAddressForReplies) {
  using std::string_literals::operator""s;
  const std::string entry = "flag\x81\x2b\x1f\xa4-rest-of-uid\0\0\0\0Desk\0SMTP\0d@b.test\0"s;
  Compose({Message({Text(Pid::kAuthorAddress, "a@b.test"), Text(Pid::kSenderAddress, "s@b.test"),
                    Bytes(Pid::kReplyEntries, "countlen" + Number({}, entry.size()).bytes + entry)})});
  EXPECT_EQ(Field("From") + Field("Sender") + Field("Reply-To"), "<a@b.test><s@b.test>Desk <d@b.test>");
}

TEST_F(PstMailTest, LetsNoPropertyAddAField) {
  const std::string text = "a@b.test\r\nX-Added: 1";
  Compose({Message({Text(Pid::kSubject, text), Text(Pid::kAuthorAddress, text), Text(Pid::kMessageId, text)}),
           Attachment({Text(Pid::kAttachName, text), Text(Pid::kAttachType, text), Bytes(Pid::kAttachData, "x")})});
  EXPECT_THAT(mail_, Not(HasSubstr("\nX-Added")));
}

TEST_F(PstMailTest, FindsTheParentByTheConversationIndex) {
  const std::string root(22, 'r');
  Compose({Message({Bytes(Pid::kConversationIndex, root), Text(Pid::kMessageId, "<1@b.test>")})});
  EXPECT_EQ(Field("In-Reply-To"), "none");
  Compose({Message({Bytes(Pid::kConversationIndex, root + "reply")})});
  EXPECT_EQ(Field("In-Reply-To"), "<1@b.test>");
}

TEST_F(PstMailTest, ReadsEachKindOfBody) {
  const struct {
    std::vector<PstProperty> properties;
    std::string outline;
    PstLosses losses;
  } cases[] = {
      {{}, "plain:", {}},
      {{Text(Pid::kBody, "a"), Bytes(Pid::kHtml, "<p>a")}, "alternative(plain:a html:<p>a)", {}},
      {{Bytes(Pid::kHtml, "\xe4"), Number(Pid::kInternetCodePage, 1251)}, "html:д", {}},
      {{Bytes(Pid::kBody, "\xb1"), Number(Pid::kMessageCodePage, 28592)}, "plain:ą", {}},
      {{Rtf(R"({\rtf1\fromhtml1{\*\htmltag <p>}a})")}, "html:<p>a", {}},
      {{Rtf(R"({\rtf1\fromtext a})")}, "plain:a", {}},
      {{Rtf(R"({\rtf1\b a})")}, "plain:a", {PstLoss::kFormatting}},
      {{Rtf(R"({\rtf1 a{\pict 00}})")}, R"(mixed(plain:a rtf:{\rtf1 a{\pict 00}}))", {PstLoss::kFormatting}},
      {{Bytes(Pid::kRtfCompressed, "damaged")}, "plain:", {PstLoss::kDamagedPart}},
      {{Text(Pid::kReportText, "Not delivered")}, "plain:Not delivered", {}},
      {{Number(Pid::kMessageFlags, 0x10)}, "plain:", {PstLoss::kDamagedPart}},
  };
  for (const auto& [properties, outline, losses] : cases) {
    Compose({Message(properties)});
    EXPECT_EQ(Outline(), outline);
    EXPECT_EQ(losses_, losses) << outline;
  }
}

TEST_F(PstMailTest, PutsOnlyThePicturesThatTheHtmlShowsBesideIt) {
  const auto picture = [](const std::string& id) {
    return Attachment({Text(Pid::kAttachName, "a.png"), Text(Pid::kAttachContentId, id), Bytes(Pid::kAttachData, id)});
  };
  Compose({Message({Bytes(Pid::kHtml, "<img src=\"cid:12\">")}), picture("1"), picture("12")});
  EXPECT_EQ(Outline(), "mixed(related(html:<img src=\"cid:12\"> png:12) png:1)");
}

TEST_F(PstMailTest, CountsTheAttachmentsThatItCannotCarry) {
  const std::pair<std::vector<PstProperty>, PstLosses> cases[] = {
      {{Number(Pid::kAttachSize, 200)}, {}},
      {{Number(Pid::kAttachSize, 20'000)}, {PstLoss::kDamagedPart}},
      {{Number(Pid::kAttachMethod, kAttachedMessage)}, {PstLoss::kDamagedPart}},
      {{Number(Pid::kAttachMethod, 2), Text(Pid::kAttachPath, "S:\\a.doc")}, {PstLoss::kLinkedFile}},
      {{Number(Pid::kAttachMethod, kAttachedOleObject), Bytes(Pid::kAttachData, "x")}, {PstLoss::kOleObject}},
  };
  for (const auto& [properties, losses] : cases) {
    Compose({Message({}), Attachment(properties)});
    EXPECT_EQ(losses_, losses);
  }
}

TEST_F(PstMailTest, KeepsTheBytesOfABinaryFileThatIsLabelledAsAMail) {
  const std::string msg("\xd0\xcf\x11\xe0\n\0\r.", 8);
  Compose({Message({}), Attachment({Text(Pid::kAttachType, "message/rfc822"), Bytes(Pid::kAttachData, msg)})});
  EXPECT_EQ(Outline(), "mixed(plain: octet-stream:" + msg + ")");
  Compose({Message({}), Attachment({Text(Pid::kAttachType, "message/rfc822"), Bytes(Pid::kAttachData, "To: a\n\nb")})});
  EXPECT_EQ(Outline(), "mixed(plain: rfc822(plain:b))");
}

TEST_F(PstMailTest, LeavesSignedMailAsItWasSigned) {
  const std::string entity =
      "Content-Type: multipart/signed; boundary=b\r\n\r\n--b\r\n\r\nText \r\n--b\r\n\r\nSignature\r\n--b--\r\n";
  Compose({Message({Text(Pid::kMessageClass, "IPM.Note.SMIME.MultipartSigned"), Text(Pid::kBody, "Text")}),
           Attachment({Bytes(Pid::kAttachData, entity)})});
  EXPECT_THAT(mail_, testing::EndsWith("MIME-Version: 1.0\r\n" + entity));
  Compose({Message({Text(Pid::kMessageClass, "IPM.Note.SMIME")}),
           Attachment({Bytes(Pid::kAttachData, "\x30\x80\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02")})});
  EXPECT_THAT(Field("Content-Type"), HasSubstr("application/pkcs7-mime; smime-type=signed-data"));
}

TEST_F(PstMailTest, AttachesTheTimeAndPlaceOfAMeeting) {
  Compose({Message({Text(Pid::kMessageClass, "IPM.Schedule.Meeting.Request"), Time(Pid::kStartTime, 1'700'000'000),
                    Text(Pid::kLocation, "Room 1")})});
  EXPECT_THAT(Outline(), AllOf(HasSubstr("DTSTART:20231114T221320Z"), HasSubstr("Room 1"), Not(HasSubstr("METHOD"))));
  EXPECT_THAT(losses_, ElementsAre(PstLoss::kMeeting));
}

TEST_F(PstMailTest, KnowsAMailByItsContentAndDateAndNotByItsFlags) {
  const auto described = [](std::uint64_t seconds, std::uint32_t flag_status) {
    return DescribePstMail({{Message({Time(Pid::kDeliveryTime, seconds), Number(Pid::kFlagStatus, flag_status)})}});
  };
  EXPECT_EQ(described(1, 2).origin, described(1, 0).origin);
  EXPECT_NE(described(1, 0).origin, described(2, 0).origin);
  EXPECT_EQ(described(1, 2).date_us, 1'000'000);
  EXPECT_THAT(described(1, 2).flags, ElementsAre("\\Flagged"));
}

TEST_F(PstMailTest, IsOnlyLikeWhatReadpstMadeOfTheSameMail) {
  Compose({Message({Text(Pid::kSubject, "Grüße"), Text(Pid::kMessageId, "<1@b.test>"), Text(Pid::kBody, "Text"),
                    Time(Pid::kSubmitTime, 1'700'000'000)})});
  const std::pair<std::string, bool> cases[] = {
      {"Message-Id: <1@b.test>\r\nDate: 14 Nov 2023 23:13:20 +0100\r\n\r\n", true},
      {"Message-Id: <1@b.test>\r\nDate: 14 Nov 2023 23:13:21 +0100\r\n\r\nText", false},
      {"Message-Id: <2@b.test>\r\nDate: 14 Nov 2023 23:13:20 +0100\r\n\r\nText", false},
      {"Message-Id: <1@b.test>\r\n\r\nText", true},
      {"Message-Id: <1@b.test>\r\n\r\nOther text", false},
  };
  for (const auto& [rest, is_same] : cases)
    EXPECT_EQ(LikenessOf("Subject: Gr??e\r\n" + rest), is_same ? Likeness::kSame : Likeness::kOther) << rest;
}

TEST_F(PstMailTest, NeedsMoreThanADateToBeLikeAMailWithoutAnId) {
  const std::string date = "Date: 14 Nov 2023 22:13:20 +0000\r\n";
  const std::string word = "<style>" + std::string(3000, 'a') + "</style>";
  const std::string html = "Content-Type: text/html; charset=utf-8\r\n\r\n" + word;
  const std::string rtf = "Content-Type: application/rtf; name=rtf-body.rtf\r\n\r\n";
  const struct {
    std::string subject;
    PstProperty body;
    std::string of_readpst;
    Likeness likeness;
  } cases[] = {
      {"Да", Text(Pid::kBody, "Текст 1"), date + "Subject: Да\r\n\r\nТекст 1", Likeness::kSame},
      {"Да", Text(Pid::kBody, "Текст 1"), date + "Subject: Нет\r\n\r\nТекст 1", Likeness::kOther},
      {"Да", Text(Pid::kBody, "Текст 1"), date + "Subject: Да\r\n\r\nДругой 1", Likeness::kOther},
      {"Hi", Text(Pid::kBody, "Dear Ann"), date + "Subject: Hi\r\n\r\nDear Bob", Likeness::kOther},
      {"Hi", Text(Pid::kBody, "Dear all"), date + "To: Bob\r\nSubject: Hi\r\n\r\nDear all", Likeness::kOther},
      {"Hi", Text(Pid::kBody, "Viele Grüße"), date + "Subject: Hi\r\n\r\nViele Gr??e", Likeness::kLikely},
      {"Hi", Text(Pid::kBody, ""), date + "Subject: Hi\r\n\r\n", Likeness::kLikely},
      {"Hi", Text(Pid::kBody, ""), "Subject: Hi\r\n\r\n", Likeness::kOther},
      {"", Text(Pid::kBody, ""), date + "\r\n", Likeness::kOther},
      {"", Text(Pid::kHtml, word + "你好"), html + "你好", Likeness::kSame},
      {"", Text(Pid::kHtml, word + "你好"), html + "再见", Likeness::kOther},
      {"", Rtf(R"({\rtf1\b a})"), rtf + R"({\rtf1\b a})", Likeness::kSame},
      {"", Rtf(R"({\rtf1\b a})"), rtf + R"({\rtf1\b b})", Likeness::kOther},
  };
  for (const auto& [subject, body, of_readpst, likeness] : cases) {
    Compose({Message({Text(Pid::kSubject, subject), body, Time(Pid::kSubmitTime, 1'700'000'000)}),
             Recipient({Text(Pid::kDisplayName, "Lee, Ann"), Text(Pid::kAddress, "a@b.test")}),
             Recipient({Text(Pid::kAddress, "c@b.test")})});
    const std::string to = of_readpst.contains("To: ") ? "" : "To: Lee, Ann; c@b.test\r\n";
    EXPECT_EQ(LikenessOf(to + of_readpst), likeness) << of_readpst;
  }
}

}  // namespace
}  // namespace transfer
