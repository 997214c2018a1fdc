#include "jmap/mime/body_parser.h"

#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "jmap/mime/email_check.h"

namespace jmap {
namespace {

std::string Leaf(std::string_view type, std::string_view id, std::string_view more = "") {
  return fmt::format("Content-Type: {}\r\nX-Id:{}\r\n{}\r\nText: {}", type, id, more, id);
}

std::string Multipart(std::string_view subtype, const std::vector<std::string>& parts) {
  const std::string boundary = std::to_string(std::hash<std::string>()(parts.front()));
  std::string text = fmt::format("Content-Type: multipart/{}; boundary={}\r\n", subtype, boundary);
  for (const std::string& part : parts) text += fmt::format("\r\n--{}\r\n{}", boundary, part);
  return text + fmt::format("\r\n--{}--\r\n", boundary);
}

json::object Parsed(std::string_view message, std::string_view arguments, std::size_t piece_bytes = 1 << 16) {
  return ParseWholeMessage(message, json::parse(arguments).as_object(), piece_bytes);
}

// "textBody htmlBody attachments", and a '+' for hasAttachment.
std::string ListsOf(std::string_view message) {
  const json::object email = Parsed(message, R"({"bodyProperties":["header:X-Id"]})");
  std::string lists;
  for (const char* list : {"textBody", "htmlBody", "attachments"}) {
    for (const json::value& part : email.at(list).as_array()) lists += part.at("header:X-Id").as_string();
    lists += ' ';
  }
  return lists + (email.at("hasAttachment").as_bool() ? "+" : "-");
}

constexpr std::string_view kInline = "Content-Disposition: inline\r\n";
constexpr std::string_view kAttached = "Content-Disposition: attachment\r\n";

std::string ExampleOfTheRfc() {
  const std::string text =
      Multipart("mixed", {Leaf("text/plain", "B", kInline), Leaf("image/jpeg", "C", kInline), Leaf("text/plain", "D")});
  const std::string html = Multipart("related", {Leaf("text/html", "E"), Leaf("image/jpeg", "F")});
  const std::string inner =
      Multipart("mixed", {Multipart("alternative", {text, html}), Leaf("image/jpeg", "G", kAttached),
                          Leaf("application/x-excel", "H"), Leaf("message/rfc822", "J")});
  return Multipart("mixed", {Leaf("text/plain", "A", kInline), inner, Leaf("text/plain", "K", kInline)});
}

TEST(BodyParts, AreSortedIntoTheThreeLists) {
  const std::string plain = Leaf("text/plain", "P");
  const std::string html = Leaf("text/html", "H");
  const std::pair<std::string, std::string_view> rows[] = {
      {ExampleOfTheRfc(), "ABCDK AEK CFGHJ +"},
      {html, "H H  -"},
      {Leaf("application/pdf", "F"), "  F +"},
      {Multipart("alternative", {html}), "H H  -"},
      {Multipart("alternative", {plain, html, Leaf("text/calendar", "C")}), "P H C -"},
      {Multipart("related", {html, Leaf("image/png", "I", "Content-ID: <i>\r\n")}), "H H I -"},
      {Multipart("mixed", {plain, Leaf("image/png", "I")}), "PI PI  -"},
      {Multipart("mixed", {plain, Leaf("application/pdf", "F", kInline)}), "P P F +"},
      {Multipart("mixed", {plain, Leaf("text/plain; name=a.txt", "T")}), "P P T +"},
      {Multipart("signed", {plain, Leaf("application/pgp-signature", "S", kAttached)}), "P P S -"},
      // The suggested algorithm would put this HTML into no list at all.
      {Multipart("alternative", {Multipart("mixed", {plain, html})}), "P P H +"},
  };
  for (const auto& [message, lists] : rows) EXPECT_EQ(ListsOf(message), lists) << message;
}

TEST(BodyParser, DescribesEachPart) {
  const std::string message = Multipart(
      "mixed",
      {"\r\nplain",
       "Content-Type: Image/PNG (a comment); name=\"=?utf-8?b?w6Q=?=.png\"\r\nContent-Transfer-Encoding: base64\r\n"
       "Content-ID: (c) <i@x>\r\nContent-Language: de, en-GB\r\nContent-Location: https://x/\r\n a.png\r\n\r\nYQ==\r\nYmM=",
       "Content-Type: message/rfc822; name=no\r\nContent-Transfer-Encoding: base64\r\n"
       "Content-Disposition: ATTACHMENT; filename*0*=utf-8''%C3%B6; filename*1=.eml\r\n\r\nQTogYg0K"});
  EXPECT_EQ(Parsed(message, R"({"properties":["bodyStructure"]})", 3), json::parse(R"({"bodyStructure":
      {"partId":null,"blobId":null,"size":0,"name":null,"type":"multipart/mixed","charset":null,"disposition":null,
       "cid":null,"language":null,"location":null,"subParts":[
      {"partId":"1","blobId":"B-1","size":5,"name":null,"type":"text/plain","charset":"us-ascii","disposition":null,
       "cid":null,"language":null,"location":null},
      {"partId":"2","blobId":"B-2","size":3,"name":"ä.png","type":"image/png","charset":null,"disposition":null,
       "cid":"i@x","language":["de","en-GB"],"location":"https://x/a.png"},
      {"partId":"3","blobId":"B-3","size":6,"name":"ö.eml","type":"message/rfc822","charset":null,
       "disposition":"attachment","cid":null,"language":null,"location":null}]}})"));
}

TEST(BodyParser, GivesTheValuesThatAreAskedFor) {
  const std::string message = Multipart(
      "alternative", {Leaf("text/plain", "P"), Leaf("text/html", "H"), Leaf("text/csv", "C"), Leaf("image/png", "I")});
  for (const auto& [argument, expected] : {std::pair("fetchTextBodyValues", "1"), std::pair("fetchHTMLBodyValues", "2"),
                                           std::pair("fetchAllBodyValues", "123")}) {
    const json::object email = ParseWholeMessage(message, {{argument, true}});
    std::string ids;
    for (const auto& value : email.at("bodyValues").as_object()) ids += value.key();
    EXPECT_EQ(ids, expected);
  }
}

TEST(BodyParser, AsksOnlyForTheBytesThatItNeeds) {
  const std::string message = Multipart(
      "mixed", {"\r\n" + std::string(10'000, 'a'), Leaf("image/png", "I", "Content-Transfer-Encoding: base64\r\n")});
  const mail::MimePart root = mail::ScanMime(message);
  const EmailShape shape{.properties = {{"bodyValues", EmailField::kBodyValues}, {"textBody", EmailField::kTextBody}},
                         .part_properties = {{"type", PartField::kType}},
                         .has_text_values = true,
                         .value_bytes_max = 150};
  std::size_t read = 0;
  for (BodyParser parser(&root, &shape, "B"); !parser.done();) {
    const std::string bytes = message.substr(parser.wanted().offset, std::min<std::size_t>(parser.wanted().size, 100));
    read += bytes.size();
    parser.Step(bytes);
  }
  EXPECT_EQ(read, 1100u);  // The first KiB, in which the converter looks for a label, in whole pieces.
}

TEST(BodyValue, IsDecodedAndTruncatedHoweverItIsCut) {
  struct Row {
    std::string_view fields;
    std::string_view body;
    int bytes_max;
    std::string_view value;
    bool is_problem = false;
    bool is_truncated = false;
  };
  const Row rows[] = {
      {"text/plain", "a\r\nb\rc\n\r\r\n", 0, "a\nb\rc\n\n"},
      {"text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: quoted-printable", "=E4=\r\n=80", 0, "ä€"},
      {"text/plain; charset=utf-8", "\ufffd", 0, "\ufffd"},
      {"text/plain; charset=utf-8", "a\xc3", 0, "a\ufffd", true},
      {"text/plain; charset=euc-jp", "a\xff\xff", 1, "a", true, true},
      {"text/plain", "\xe4 b", 0, "ä b", true},
      {"text/plain; charset=nothing", "a", 0, "a", true},
      {"text/plain\r\nContent-Transfer-Encoding: uuencode", "a", 0, "a", true},
      {"text/plain; charset=utf-8", "a😀", 4, "a", false, true},
      {"text/plain; charset=utf-8", "a😀", 5, "a😀"},
      {"text/plain", "a\r\n", 2, "a\n"},
      {"text/plain", "a<b c", 4, "a<b ", false, true},
      {"text/html", "<p>a<a title='>' href=x>b", 18, "<p>a", false, true},
      {"text/html", "<p>a<b>", 5, "<p>a", false, true},
      {"text/html", "<p>1 < 2 and 3", 8, "<p>1 < 2", false, true},
  };
  for (const Row& row : rows) {
    const json::object expected{
        {"value", row.value}, {"isEncodingProblem", row.is_problem}, {"isTruncated", row.is_truncated}};
    for (const std::size_t piece_bytes : {1, 2, 100}) {
      const json::object email =
          ParseWholeMessage(fmt::format("Content-Type: {}\r\n\r\n{}", row.fields, row.body),
                            {{"fetchAllBodyValues", true}, {"maxBodyValueBytes", row.bytes_max}}, piece_bytes);
      EXPECT_EQ(email.at("bodyValues").at("1"), expected) << row.body << " in pieces of " << piece_bytes;
    }
  }
}

TEST(Summary, OfTheStartIsThatOfTheWholeOrNothing) {
  const std::string related =
      Multipart("related", {Leaf("text/html", "H"), Multipart("mixed", {Leaf("text/plain", "P")})});
  for (const std::string& message : {ExampleOfTheRfc(), related}) {
    const mail::MimePart root = mail::ScanMime(message);
    const mail::Range range = PreviewRangeOf(root);
    const BodySummary whole = SummaryOf(root, message.substr(range.offset, range.size));
    for (std::size_t size = 0; size <= message.size(); ++size) {
      EXPECT_EQ(SummaryOfStart(message.substr(0, size)).value_or(whole), whole) << message.substr(0, size);
    }
    EXPECT_EQ(SummaryOfStart(message).has_value(), whole.has_attachment);
  }
}

}  // namespace
}  // namespace jmap
