#include "search/testing.h"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/base64.h"
#include "base/check.h"
#include "search/message_text.h"

namespace search {
namespace {

using Choices = std::initializer_list<std::string_view>;

std::string_view Choose(base::Random* random, Choices choices) {
  return choices.begin()[random->Below(choices.size())];
}

std::string Repeat(base::Random* random, Choices choices, std::size_t count_max) {
  std::string text;
  for (std::size_t count = 1 + random->Below(count_max); count > 0; --count) text += Choose(random, choices);
  return text;
}

bool IsContinuationByte(char byte) {
  return (static_cast<unsigned char>(byte) & 0xC0) == 0x80;
}

}  // namespace

std::string RandomMail::Word() {
  switch (random_.Below(9)) {
    case 0:
      return Repeat(&random_, {"東", "京", "都", "会", "議", "の", "お", "知", "ら", "せ", "ー", "ก", "า", "한", "😀"},
                    12);
    case 1:
      return Repeat(&random_, {"Ä", "ö", "ß", "ss", "İ", "ﬁ", "K", "k", "Ж", "ж", "Σ", "ς", "ệ", "e\xcc\x81"}, 30);
    case 2:
      return Repeat(&random_, {"0", "1", "2", "3", "4", "7", "9"}, 9);
    case 3:
      return Repeat(&random_, {"A", "b", "Q", "x", "Z", "w", "5", "8", "+", "/", "e", "T", "m"}, 70);
    default:
      return Repeat(&random_, {"an", "Be", "ro", "t", "mi", "LU", "sch", "e", "ko", "di", "va", "po"}, 5);
  }
}

std::string RandomMail::Text(std::size_t words) {
  std::string text;
  for (; words > 0; --words) {
    text += Word();
    text += Choose(&random_, {" ", " ", " ", "", ", ", "-", ".", "@", "。", "’", "\xc2\xa0", "\"", "*", "_"});
  }
  return texts_.emplace_back(std::move(text));
}

std::string RandomMail::Part(int depth) {
  const std::string boundary = fmt::format("part{}", depth);
  switch (random_.Below(depth < 2 ? 8 : 5)) {
    case 0:
      return "Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
             base::EncodeBase64("<p>" + Text(20)) + "\r\n";
    case 1:  // The first word is "Größe" in windows-1252, in which the rest may then be read too.
      texts_.emplace_back("Größe");
      return "\r\nGr\xf6\xdf"
             "e " +
             Text(10) + "\r\n";
    case 2:
      texts_.emplace_back("日本語 softbreak");
      return "Content-Type: text/plain; charset=shift_jis\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n"
             "=93=FA=96=7B=8C=EA soft=\r\nbreak\r\n";
    case 5:
      return fmt::format(
          "Content-Type: multipart/mixed; boundary={0}\r\n\r\n--{0}\r\n{1}\r\n--{0}\r\n{2}\r\n--{0}--\r\n", boundary,
          Part(depth + 1), Part(depth + 1));
    case 6:
      return fmt::format("Content-Type: message/rfc822\r\n\r\nSubject: {}\r\n{}", Text(3), Part(depth + 1));
    case 7:
      return fmt::format("Content-Type: image/png; name=\"{}\"\r\n\r\n{}\r\n", Text(1), Text(5));
    default:
      // Now and then the text lies across the end of a piece, in a message that is not read whole.
      const std::size_t padding = random_.OneIn(15) ? 5 * kTextPieceBytes - random_.Below(60) : 0;
      return "Content-Type: text/plain; charset=utf-8\r\n\r\n" + std::string(padding, ' ') + Text(30) + "\r\n";
  }
}

std::string RandomMail::Message() {
  // The comment splits the address in the field, but not in the envelope.
  const std::array<std::string, 2> name = {Word(), Word()};
  texts_.push_back(name[0] + name[1] + "@from.test");
  return fmt::format(
      "From: \"{}\\{}\"(comment)@from.test\r\nTo: {} <to@to.test>\r\nSubject: =?utf-8?b?{}?=\r\n"
      "X-Note: {}\r\nDate: {} Jul 1996 02:23:25 -0700\r\n{}",
      name[0], name[1], Text(1), base::EncodeBase64(Text(4)), Text(3), 1 + random_.Below(3), Part(0));
}

std::string RandomMail::Needle() {
  if (random_.OneIn(10)) return Word();
  const std::string& text = texts_[random_.Below(texts_.size())];
  std::size_t begin = random_.Below(text.size());
  while (IsContinuationByte(text[begin])) --begin;
  std::size_t end = std::min<std::size_t>(text.size(), begin + 1 + random_.Below(random_.OneIn(2) ? 8 : 30));
  while (end < text.size() && IsContinuationByte(text[end])) ++end;
  return text.substr(begin, end - begin);
}

std::string MailWithDocuments(std::string_view text, const std::vector<std::string>& files) {
  std::string message =
      "Subject: files\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"
      "--b\r\nContent-Type: text/plain; charset=utf-8\r\n\r\n";
  message += text;
  for (const std::string& file : files)
    message += "\r\n--b\r\nContent-Type: application/pdf\r\nContent-Transfer-Encoding: base64\r\n\r\n" +
               base::EncodeBase64(file);
  return message + "\r\n--b--\r\n";
}

IndexerOptions TestIndexer::OptionsFor(const store::TestFolder& folder) {
  const DecodeDocument decode = [](std::string_view file, const std::stop_token& /*stop*/) {
    return filter::decoder::DocumentText{.text = std::string(file)};
  };
  return {.folder = (folder / "search").string(),
          .free_bytes_min = 0,
          .interval = std::chrono::milliseconds(2),
          .writers = 3,
          .documents = {.make_decoder = [decode](const std::string& /*poppler_folder*/) { return decode; },
                        .free_bytes_min = 0,
                        .interval = std::chrono::milliseconds(2),
                        .retry_delay = std::chrono::milliseconds(2),
                        .pause_factor = 0}};
}

TestIndexer::TestIndexer(store::TestNode* node, IndexerOptions options)
    : node_(node), indexer_(node->executor(), &node->store(), std::move(options)) {
  indexer_.Start();
}

TestIndexer::~TestIndexer() {
  node_->Run(indexer_.Stop());
}

IndexStatus TestIndexer::Settle() {
  node_->Do(node_->store().ListAccounts("", 1));  // A read waits until all deliveries are applied.
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
  for (;;) {
    IndexStatus status = indexer_.Status();
    const DocumentStatus documents = indexer_.documents()->Status();
    const bool are_documents_settled = documents.is_current || documents.failure.has_value();
    if ((status.is_current || status.failure.has_value()) && are_documents_settled) return status;
    CHECK(std::chrono::steady_clock::now() < deadline);
    node_->Run(async::Sleep(std::chrono::milliseconds(1)));
  }
}

}  // namespace search
