#include "search/message_text.h"

#include <gtest/gtest.h>

#include "mail/wrappers/wrapper_testing.h"

namespace search {
namespace {

TEST(MessageText, HasWhatWrappersHold) {
  namespace wrapping = mail::wrapping;
  const std::string message = wrapping::SignedPart(
      wrapping::WinmailPart(wrapping::Body(0x1013, "<b>Lis</b>bon") + wrapping::File("Big harbour.doc", "x")));
  for (const std::string& text :
       {FoldedTextOf(message).value_or(""), ShownTextOf(message).value_or(ShownText()).text}) {
    EXPECT_TRUE(text.contains("lisbon") && text.contains("big harbour.doc")) << text;
  }
}

TEST(AttachedFiles, AreDocumentsOrOpaqueByTheirBytes) {
  const std::vector<std::pair<const char*, const char*>> parts = {
      {"text/plain", "%PDF- begins such files."},
      {"text/plain; name=notes.txt", "text"},
      {"text/plain; name=offer.pdf", "%PDF-1.4"},
      {"application/vnd.ms-excel; name=orders.csv", "heron;4"},
      {"image/png; name=books.zip", "PK\3\4"},
      {"application/pdf; name=photo.pdf", "\xff\xd8\xff\1"},
      {"image/png", "\1"},
      {"application/pkcs7-signature; name=smime.p7s", "\1"},
      {"message/delivery-status", "Status: 5.1.1"},
      {"message/rfc822\r\n\r\nContent-Type: audio/mpeg; name=call.mp3", "\1"}};
  std::string message = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";
  for (const auto& [type, bytes] : parts)
    message.append("--b\r\nContent-Type: ").append(type).append("\r\n\r\n").append(bytes).append("\r\n");
  message += "--b--\r\n";
  std::vector<std::string> documents;
  for (const AttachedDocument& document : DocumentsOf(message)) documents.push_back(document.name);
  EXPECT_EQ(documents, (std::vector<std::string>{"offer.pdf", "orders.csv", "books.zip"}));
  EXPECT_EQ(OpaqueFilesOf(message), (std::vector<std::string>{"photo.pdf", "image/png", "call.mp3"}));
}

TEST(OpaqueFiles, AreFoundInWrappersWhichAreNoneThemselves) {
  namespace wrapping = mail::wrapping;
  const std::string message = wrapping::SignedPart(wrapping::WinmailPart(wrapping::File("scan.tiff", "\1")));
  EXPECT_EQ(OpaqueFilesOf(message), std::vector<std::string>{"scan.tiff"});
}

TEST(MessageText, HasTheNameOfAMailThatIsAFile) {
  const auto shown = ShownTextOf("Content-Type: application/pdf; name=Scan.pdf\r\n\r\nx");
  EXPECT_TRUE(shown.value_or(ShownText()).addresses.contains("scan.pdf"));
}

}  // namespace
}  // namespace search
