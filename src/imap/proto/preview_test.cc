#include "imap/proto/preview.h"

#include <gtest/gtest.h>

namespace imap {
namespace {

std::string PreviewOfMessage(std::string_view message) {
  const mail::MimePart root = mail::ScanMime(message);
  const mail::MimePart* const part = PartForPreview(root);
  return part == nullptr ? "none" : PreviewOf(*part, message.substr(part->body.offset, part->body.size));
}

TEST(Preview, IsTheStartOfWhatTheReaderSees) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"\r\n", ""},
      {"\r\n> asked\r\n\r\n  Yes,\r\n\tgladly. \r\n", "Yes, gladly."},
      {"Content-Type: text/plain; charset=latin1\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\nGr=FC=DFe",
       "Grüße"},
      {"Content-Type: text/html\r\n\r\n<style>p{}</style><p hidden>no<p>a&amp;b&zwnj;&nbsp;<blockquote>no</blockquote>c",
       "a&b c"},
      {"Content-Type: image/png\r\n\r\nx", "none"},
      {"Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Disposition: attachment\r\n\r\nno\r\n--b\r\n\r\nyes\r\n--b--",
       "yes"},
  };
  for (const auto& [message, preview] : rows) EXPECT_EQ(PreviewOfMessage(message), preview) << message;
}

TEST(Preview, HasTheTextBeforeTheCutOfALongPart) {
  const std::string_view body = "Grüße aus Köln und aus Zürich";
  const mail::MimePart part = mail::ScanMime("\r\n" + std::string(body));
  const std::string preview = PreviewOf(part, body.substr(0, body.rfind("ü") + 1));
  EXPECT_TRUE(preview.starts_with("Gr") && preview.contains("ln und")) << preview;
}

TEST(Preview, HasAtMost200Characters) {
  std::string text;
  for (int i = 0; i < 200; ++i) text += "语";
  EXPECT_EQ(PreviewOfMessage("\r\n" + text + text), text);
}

}  // namespace
}  // namespace imap
