#include "filter/attachments/mail_parts.h"

#include <string>

#include <gtest/gtest.h>

#include "base/base64.h"
#include "filter/step.h"
#include "mail/mime/file_name.h"
#include "mail/wrappers/wrapper_testing.h"

namespace filter {
namespace {

const decoder::Settings kOnlyPdfs{.decodes_images = false};

Mail MailWithLargeFile(std::string_view begin, DocumentMemory* memory) {
  Mail mail;
  mail.parts.KeepDocuments(memory, &kOnlyPdfs);
  mail.Read("Content-Type: application/octet-stream\r\n\r\n" + std::string(begin) + std::string(1u << 20, 'x'));
  mail.EndReading();
  return mail;
}

TEST(MailParts, KeepsOnlyTheWantedDocumentsWhole) {
  DocumentMemory memory;
  EXPECT_FALSE(MailWithLargeFile("%PDF-", &memory).parts.all().front().is_cut);
  EXPECT_FALSE(MailWithLargeFile("Rar!\x1a\x07", &memory).parts.all().front().is_cut);
  EXPECT_TRUE(MailWithLargeFile("GIF89a", &memory).parts.all().front().is_cut);
  EXPECT_TRUE(MailWithLargeFile("PK", &memory).parts.all().front().is_cut);
}

TEST(MailParts, SharesTheMemoryForDocumentsAndGivesItBack) {
  constexpr std::size_t kMemoryBytes = 3u << 19;
  DocumentMemory memory{.bytes_left = kMemoryBytes};
  {
    Mail first = MailWithLargeFile("%PDF-", &memory);
    const Mail second = MailWithLargeFile("%PDF-", &memory);
    EXPECT_FALSE(first.parts.all().front().lacked_memory);
    EXPECT_TRUE(second.parts.all().front().lacked_memory);
    EXPECT_EQ(memory.bytes_left, 0u);
    first.parts.ShortenDocuments();
    EXPECT_GT(memory.bytes_left, 0u);
  }
  EXPECT_EQ(memory.bytes_left, kMemoryBytes);
}

TEST(MailParts, KeepsALargeArchiveWholeBehindLargeDocuments) {
  namespace wrapping = mail::wrapping;
  const std::string filler(MailParts::kDocumentBytesMax + (1u << 20), 'x');
  DocumentMemory memory;
  Mail mail;
  mail.parts.KeepDocuments(&memory, &kOnlyPdfs);
  mail.Read(wrapping::Mixed({wrapping::Part("application/pdf", "%PDF-" + filler),
                             wrapping::Part("application/x-rar", "Rar!\x1a\x07" + filler)}));
  mail.EndReading();
  EXPECT_TRUE(mail.parts.all().at(1).is_cut);
  EXPECT_TRUE(mail.parts.all().at(2).needs_listing);
  EXPECT_FALSE(mail.parts.all().at(2).is_cut);
}

TEST(MailParts, KeepsAPlainZipAndASavedMailWholeForTheDecoder) {
  namespace wrapping = mail::wrapping;
  const std::string filler(100'000, 'x');
  const std::string zip = "PK\x03\x04" + filler + "PK\x01\x02" + std::string(42, '\0') + "PK\x05\x06" +
                          std::string(8, '\0') + '\x2e' + std::string(9, '\0');
  for (const auto& [name, bytes] : {std::pair("a.zip", zip), std::pair("a.eml", "Subject: a\r\n\r\n" + filler)}) {
    DocumentMemory memory;
    Mail mail;
    mail.parts.KeepDocuments(&memory, &kOnlyPdfs);
    mail.Read(wrapping::Part(std::string("application/octet-stream; name=") + name, bytes));
    mail.EndReading();
    EXPECT_TRUE(mail.parts.all().front().needs_listing) << name;
    EXPECT_FALSE(mail.parts.all().front().is_cut) << name;
  }
}

Mail MailWithWrappedProgram(DocumentMemory* memory) {
  namespace wrapping = mail::wrapping;
  const std::string files = wrapping::File("a.doc", std::string(1u << 20, 'x')) + wrapping::File("run.exe", "MZ");
  Mail mail;
  mail.parts.KeepDocuments(memory, &kOnlyPdfs);
  mail.Read(wrapping::SignedPart(wrapping::WinmailPart(wrapping::Body(0x1013, "<b>Cheap pills") + files)));
  mail.EndReading();
  return mail;
}

TEST(MailParts, HasTheContentOfWrappersAndGivesTheirMemoryBack) {
  DocumentMemory memory;
  const Mail mail = MailWithWrappedProgram(&memory);
  EXPECT_TRUE(mail.parts.is_whole());
  EXPECT_EQ(mail::DecodeFileName(mail.parts.all().back().fields), "run.exe");
  EXPECT_TRUE(mail.content().text.contains("Cheap pills"));
  EXPECT_EQ(memory.bytes_left, DocumentMemory().bytes_left);
}

TEST(MailParts, HasTheFilesBehindAPaddingInAWrapper) {
  namespace wrapping = mail::wrapping;
  const std::string first = base::EncodeBase64(wrapping::Winmail(wrapping::File("a.txt", "xy")));
  ASSERT_TRUE(first.ends_with('='));
  Mail mail;
  mail.Read("Content-Type: application/ms-tnef\r\nContent-Transfer-Encoding: base64\r\n\r\n" + first + "\r\n" +
            base::EncodeBase64(wrapping::File("run.exe", "MZ")) + "\r\n");
  mail.EndReading();
  EXPECT_EQ(mail::DecodeFileName(mail.parts.all().back().fields), "run.exe");
}

TEST(MailParts, KeepsADocumentWholeThatHasTheTypeOfAWrapper) {
  namespace wrapping = mail::wrapping;
  DocumentMemory memory;
  Mail mail;
  mail.parts.KeepDocuments(&memory, &kOnlyPdfs);
  mail.Read(wrapping::Mixed({wrapping::Part("application/ms-tnef; name=a.html", std::string(100'000, 'x')),
                             wrapping::Part("text/plain", "Hello")}));
  mail.EndReading();
  EXPECT_FALSE(mail.parts.all().at(1).is_cut);
}

TEST(MailParts, LosesNoPartOfAWrapperThatABounceHasCutOff) {
  namespace wrapping = mail::wrapping;
  const std::string winmail = wrapping::Winmail(wrapping::File("a.txt", std::string(1000, 'x')));
  Mail mail;
  mail.Read("Content-Type: application/ms-tnef\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
            base::EncodeBase64(winmail.substr(0, 500)) + "\r\n");
  mail.EndReading();
  EXPECT_TRUE(mail.parts.is_whole());
}

TEST(MailParts, IsNotWholeWithoutMemoryForAWrapper) {
  DocumentMemory memory{.bytes_left = 1000};
  EXPECT_FALSE(MailWithWrappedProgram(&memory).parts.is_whole());
}

}  // namespace
}  // namespace filter
