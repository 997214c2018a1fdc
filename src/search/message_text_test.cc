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

TEST(OpaqueFiles, AreThePartsThatNoSearchReads) {
  std::string message = "Content-Type: multipart/mixed; boundary=b\r\n\r\n";
  for (const char* type :
       {"text/plain; name=notes.txt", "application/pdf; name=offer.pdf", "application/zip; name=books.zip", "image/png",
        "application/pkcs7-signature; name=smime.p7s", "message/delivery-status",
        "message/rfc822\r\n\r\nContent-Type: audio/mpeg; name=call.mp3"}) {
    message.append("--b\r\nContent-Type: ").append(type).append("\r\n\r\nbytes\r\n");
  }
  EXPECT_EQ(OpaqueFilesOf(message + "--b--\r\n"), (std::vector<std::string>{"books.zip", "image/png", "call.mp3"}));
}

TEST(OpaqueFiles, AreFoundInWrappersWhichAreNoneThemselves) {
  namespace wrapping = mail::wrapping;
  const std::string message = wrapping::SignedPart(wrapping::WinmailPart(wrapping::File("scan.tiff", "x")));
  EXPECT_EQ(OpaqueFilesOf(message), std::vector<std::string>{"scan.tiff"});
}

TEST(MessageText, HasTheNameOfAMailThatIsAFile) {
  const auto shown = ShownTextOf("Content-Type: application/pdf; name=Scan.pdf\r\n\r\nx");
  EXPECT_TRUE(shown.value_or(ShownText()).addresses.contains("scan.pdf"));
}

}  // namespace
}  // namespace search
