#include "jmap/mime/draft.h"

#include <set>

#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/seed_testing.h"
#include "jmap/mime/email_check.h"
#include "mail/text/text.h"

namespace jmap {
namespace {

Outcome<std::string> Written(std::string_view members, std::map<std::string, std::string> blobs = {}) {
  json::object email = ParseJson(fmt::format("{{{}}}", members))->as_object();
  email.emplace("bodyValues", json::parse(R"({"t":{"value":"text\n"},"h":{"value":"<p>ä"}})"));
  return WriteWholeMessage(email, std::move(blobs));
}

std::string RejectedIn(std::string_view members) {
  const Outcome<std::string> message = Written(members);
  if (message.has_value()) return "accepted";
  const json::object error = message.error().ToSetError();
  if (!error.contains("properties")) return std::string(error.at("type").as_string());
  std::string names;
  for (const json::value& name : error.at("properties").as_array())
    names.append(names.empty() ? "" : " ").append(name.as_string());
  return names;
}

std::string OutlineOf(const mail::MimePart& part) {
  std::string outline = part.subtype;
  if (!part.IsMultipart()) return outline;
  for (const mail::MimePart& child : part.children)
    outline += (&child == part.children.data() ? "(" : " ") + OutlineOf(child);
  return outline + ")";
}

TEST(Draft, NamesEachPropertyThatBreaksARule) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {R"("headers":[])", "headers"},
      {R"("id":"a","size":1,"preview":"","other":1)", "id size preview other"},
      {R"("from":[],"header:FROM":" a")", "from header:FROM"},
      {R"("header:From:asDate":"2020-01-01T00:00:00Z")", "header:From:asDate"},
      {R"("header:content-type":" text/plain")", "header:content-type"},
      {R"("subject":1,"sentAt":"today","to":[{"name":"a"}],"header:X:all":"a")", "subject sentAt to header:X:all"},
      {R"("bodyStructure":{"partId":"t"},"attachments":[])", "attachments"},
      {R"("subject":"a","bodyStructure":{"partId":"t","header:Subject":"b"})", "bodyStructure/header:Subject"},
      {R"("bodyStructure":{"partId":"t"},"textBody":[{"partId":"t"}],"htmlBody":[{"partId":"h"}])",
       "textBody htmlBody"},
      {R"("bodyStructure":{"subParts":[{"partId":"t"},{"blobId":"B"}]},"textBody":[{"partId":"t"}])", "textBody"},
      {R"("textBody":[{"type":"multipart/mixed","subParts":[{"partId":"t"}]}])", "textBody/0/type"},
      {R"("header:Cc:asText":"Doe, Jo <a@x>","header:Return-Path:asText":"a@x")", "header:Cc:asText"},
      {R"("textBody":[{"partId":"t","blobId":null,"headers":[]}])", "textBody/0/headers"},
      {R"("textBody":[{"partId":"t"},{"partId":"t","blobId":"B"}])", "textBody/1/partId"},
      {R"("textBody":[{"partId":"missing"}])", "textBody/0/partId"},
      {R"("textBody":[{"partId":"t","header:Content-Transfer-Encoding":"8bit"}])",
       "textBody/0/header:Content-Transfer-Encoding"},
      {R"("textBody":[{"partId":"t","type":"text/plain","header:Content-Type":"text/plain"}])",
       "textBody/0/header:Content-Type"},
      {R"("attachments":[{"blobId":"B","cid":"a","header:Content-ID":"<b>"}])",
       "attachments/0/header:Content-ID attachments/0/cid"},
      {R"("attachments":[{"type":"image/png"},1])", "attachments/0 attachments/1"},
      {R"("bodyStructure":{"type":"multipart/mixed","blobId":"B"})", "bodyStructure/blobId bodyStructure/subParts"},
      {R"("bodyStructure":{"subParts":[{"blobId":"B","type":"a/b","subParts":[]}]})",
       "bodyStructure/subParts/0/subParts"},
      {R"("bodyValues":{"a":{"value":"","isTruncated":true},"b":{"isEncodingProblem":true}})",
       "bodyValues/a/isTruncated bodyValues/b/value"},
      {R"("bodyValues":{"a":{"value":"","header:Content-Language:asText":"en","header:Subject":"a"}})",
       "bodyValues/a/header:Subject"},
      {R"("subject":null,"attachments":[{"partId":null,"blobId":"B","size":1,"charset":null,"subParts":null}])",
       "accepted"},
  };
  for (const auto& [members, rejected] : rows) EXPECT_EQ(RejectedIn(members), rejected) << members;
}

TEST(Draft, NoValueAddsAFieldOrEndsTheHeader) {
  const std::string_view places[] = {R"("subject":"a%")",
                                     R"("header:X":"a%")",
                                     R"("header:X%":"a")",
                                     R"("to":[{"name":"a%","email":"a@x"}])",
                                     R"("to":[{"email":"a@x%"}])",
                                     R"("header:To:asGroupedAddresses":[{"name":"a%","addresses":[]}])",
                                     R"("messageId":["a%"])",
                                     R"("header:List-Post:asURLs":["a%"])",
                                     R"("attachments":[{"blobId":"B","name":"a%"}])",
                                     R"("attachments":[{"blobId":"B","type":"a/b%"}])",
                                     R"("attachments":[{"blobId":"B","charset":"a%"}])",
                                     R"("attachments":[{"blobId":"B","disposition":"a%"}])",
                                     R"("attachments":[{"blobId":"B","cid":"a%"}])",
                                     R"("attachments":[{"blobId":"B","language":["a%"]}])",
                                     R"("attachments":[{"blobId":"B","location":"a%"}])"};
  for (const std::string_view place : places) {
    for (const std::string_view text :
         {R"(\r\nBcc:b@x)", R"(\nBcc:b@x)", R"(\rBcc:b@x)", R"(\r\n\r\nb)", R"(\r\n \r\nb)", R"(\r\n)", R"(\u0000)"}) {
      const std::string members = std::string(place).replace(place.find('%'), 1, text);
      EXPECT_NE(RejectedIn(members), "accepted") << members;
    }
  }
}

TEST(Draft, WritesNoUsersTextAsAnEncodedWord) {
  for (const std::string_view place :
       {R"("subject":"%")", R"("to":[{"name":"%","email":"a@x"}])", R"("header:X:asText":"a %")",
        R"("header:To:asGroupedAddresses":[{"name":"%","addresses":[]}])",
        R"("attachments":[{"blobId":"B","name":"%.txt"}])"}) {
    const std::string members = std::string(place).replace(place.find('%'), 1, "=?utf-8?q?a.exe?=");
    EXPECT_FALSE(Written(members, {{"B", "b"}}).value().contains("=?utf-8?q?")) << members;
  }
}

TEST(Draft, TakesParametersInTheType) {
  const std::string written = Written(R"("textBody":[{"partId":"t","type":"text/calendar; method=REPLY"}])").value();
  EXPECT_TRUE(written.contains(R"(text/calendar; method="REPLY"; charset="utf-8")")) << written;
}

TEST(Draft, NamesTheProtocolOfAnEncryptedMessage) {
  const std::string written = Written(R"("bodyStructure":{"type":"multipart/encrypted","subParts":[
      {"partId":"t","type":"application/pgp-encrypted"},{"blobId":"B"}]})",
                                      {{"B", "b"}})
                                  .value();
  EXPECT_TRUE(written.contains(R"(protocol="application/pgp-encrypted")")) << written;
}

TEST(Draft, HasLimits) {
  EXPECT_EQ(RejectedIn(fmt::format(R"("header:X":"{}")", std::string(1000, 'a'))), "header:X");
  EXPECT_EQ(RejectedIn(fmt::format(R"("subject":"{}")", std::string(2 * kDraftHeaderBytesMax, 'a'))), "tooLarge");
  std::string parts = R"({"blobId":"B"})";
  std::string nested = parts;
  for (std::size_t i = 0; i < kDraftPartsMax; ++i) parts += R"(,{"blobId":"B"})";
  EXPECT_EQ(RejectedIn(R"("attachments":[)" + parts + "]"), "tooLarge");
  for (std::size_t i = 0; i < kDraftDepthMax; ++i) nested.insert(0, R"({"subParts":[)").append("]}");
  EXPECT_EQ(RejectedIn(R"("bodyStructure":)" + nested), "accepted");
  EXPECT_NE(RejectedIn(R"("bodyStructure":{"subParts":[)" + nested + "]}"), "accepted");
}

TEST(Draft, GetsTheRequiredFieldsUnlessItHasThem) {
  EXPECT_EQ(Written(R"("textBody":[{"partId":"t"}])").value(),
            "Date: Thu, 1 Jan 2026 00:00:00 +0000\r\nMessage-ID: <new@example.test>\r\nMIME-Version: 1.0\r\n"
            "Content-Type: text/plain; charset=\"utf-8\"\r\n\r\ntext\r\n");
  EXPECT_EQ(
      Written(R"("header:mime-version":" 1.0","messageId":["a@x"],"to":[],"bodyStructure":{"partId":"t",
                       "header:Date":" now","header:Content-Type":"text/calendar; charset=latin1; method=REPLY"})")
          .value(),
      "mime-version: 1.0\r\nMessage-ID: <a@x>\r\nContent-Type: text/calendar; method=\"REPLY\"; charset=\"utf-8\"\r\n"
      "Date: now\r\n\r\ntext\r\n");
}

TEST(Draft, BuildsTheUsualStructureFromTheFlatLists) {
  const std::string text = R"("textBody":[{"partId":"t"}])";
  const std::string html = R"("htmlBody":[{"partId":"h"}])";
  const std::string files =
      R"("attachments":[{"blobId":"B","type":"application/pdf"},{"blobId":"B","type":"image/png","cid":"i"}])";
  const std::pair<std::string, std::string_view> rows[] = {
      {"", "plain"},
      {html, "html"},
      {text + "," + html, "alternative(plain html)"},
      {files, "mixed(pdf png)"},
      {R"("attachments":[{"partId":"2","blobId":"B"}])", "octet-stream"},
      {text + "," + files, "mixed(plain pdf png)"},
      {R"("textBody":[{"partId":"t"}],"htmlBody":[{"partId":"t"}])", "alternative(plain html)"},
      {R"("textBody":[{"partId":"h","type":"text/html"}],"htmlBody":[{"partId":"h","type":"text/html"}],)" + files,
       "mixed(related(html png) pdf)"},
      {R"("textBody":[{"blobId":"A","type":"image/gif"},{"partId":"t"},{"blobId":"C","type":"audio/ogg"}],
          "htmlBody":[{"blobId":"A","type":"image/gif"},{"partId":"h"},{"blobId":"B","type":"image/png"},
                      {"blobId":"C","type":"audio/ogg"}],"attachments":[{"blobId":"B","type":"image/png"}])",
       "mixed(gif alternative(plain mixed(html png)) ogg)"},
      {text + "," + html + "," + files, "mixed(alternative(plain related(html png)) pdf)"},
  };
  for (const auto& [members, outline] : rows) EXPECT_EQ(OutlineOf(mail::ScanMime(Written(members).value())), outline);
}

TEST(Draft, APartWithBothIdsIsItsValueOnlyInTheBody) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {R"("textBody":[{"partId":"t","blobId":"B","charset":"latin1","size":1}])", "text\r\n"},
      {R"("textBody":[{"partId":"other","blobId":"B"}])", "blob"},
      {R"("attachments":[{"partId":"t","blobId":"B","type":"text/plain"}])", "blob"},
      {R"("bodyStructure":{"partId":"t","blobId":"B","type":"text/html"})", "text\r\n"},
      {R"("bodyStructure":{"partId":"t","blobId":"B","type":"text/csv"})", "blob"},
      {R"("bodyStructure":{"partId":"t","blobId":"B","disposition":"Attachment"})", "blob"}};
  for (const auto& [members, content] : rows) {
    const std::string message = Written(members, {{"B", "blob"}}).value();
    EXPECT_EQ(mail::DecodePartBytes(message, mail::ScanMime(message)), content) << members;
  }
}

TEST(Draft, CleansTheValuesOfReceivedMail) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {R"("attachments":[{"blobId":"B","name":"a\tb.pdf"}])", "filename=\"a b.pdf\""},
      {R"("attachments":[{"blobId":"B","cid":"<a b"}])", "Content-ID: <ab>\r\n"},
      {R"("attachments":[{"blobId":"B","location":"a b"}])", "Content-Location: =?UTF-8?B?YSBi?=\r\n"},
      {R"("references":["a\u0001@x"])", "References: <a@x>\r\n"},
      {R"("header:X":" a\r\n \r\n b")", "X: a b\r\n"}};
  for (const auto& [members, text] : rows) EXPECT_TRUE(Written(members).value().contains(text)) << members;
}

TEST(Draft, EncodesAnEnclosedMessageOnlyIfItMust) {
  const std::string long_line = "A: b\r\n\r\n" + std::string(999, 'a');
  const std::array<std::string, 4> rows[] = {{"A: b\n\nc", "7bit", "7bit", "A: b\r\n\r\nc"},
                                             {"A: ä\r\n\r\n", "8bit", "8bit", "A: ä\r\n\r\n"},
                                             {long_line, "7bit", "base64", long_line}};
  for (const auto& [blob, outer, inner, content] : rows) {
    const std::string message =
        Written(R"("bodyStructure":{"subParts":[{"blobId":"B","type":"message/rfc822"}]})", {{"B", blob}}).value();
    const mail::MimePart root = mail::ScanMime(message);
    EXPECT_EQ(root.transfer_encoding, outer);
    EXPECT_EQ(root.children.at(0).transfer_encoding, inner);
    EXPECT_EQ(mail::DecodePartBytes(message, root.children.at(0)), content);
  }
}

// Makes Email objects that are already in the form in which they are read back.
class RandomEmails {
 public:
  explicit RandomEmails(std::uint64_t seed) : random_(seed) {}

  json::object Header() {
    json::array group_list;
    for (auto count = 1 + random_.Below(3); count > 0; --count) {
      group_list.push_back(json::object{{"name", Name()}, {"addresses", Addresses(0)}});
    }
    const Date date{std::chrono::sys_seconds(std::chrono::seconds(random_.Below(4'000'000'000))),
                    std::chrono::minutes(static_cast<int>(random_.Below(2000)) - 1000)};
    return {{"subject", Text(random_.OneIn(10) ? 600 : 12)},
            {"header:X-Text:asText:all", json::array{Text(5), Text(5)}},
            {"header:X-Raw", "\ta\r\n b ä"},
            {"from", Addresses(1)},
            {"header:To:asGroupedAddresses", group_list},
            {"references", json::array{"a@x.test", "(ä)\"@[1]"}},
            {"header:List-Post:asURLs", json::array{"mailto:a@x.test?subject=(a),b", "https://x.test"}},
            {"sentAt", FormatDate(date)}};
  }

  // `described` is what bodyStructure will be. The content of each leaf is added to `contents`.
  json::object Part(int depth, json::object* described, json::object* values, std::vector<std::string>* contents) {
    if (depth < 3 && random_.OneIn(2)) {
      json::array given;
      json::array read;
      for (auto count = 1 + random_.Below(3); count > 0; --count) {
        given.push_back(Part(depth + 1, &read.emplace_back(json::object()).get_object(), values, contents));
      }
      *described = {{"type", Choose({"multipart/mixed", "multipart/related", "multipart/digest"})},
                    {"name", nullptr},
                    {"disposition", nullptr},
                    {"cid", nullptr},
                    {"language", nullptr},
                    {"location", nullptr}};
      json::object part = *described;
      part["subParts"] = given;
      (*described)["subParts"] = read;
      return part;
    }
    const bool is_text = random_.OneIn(2);
    *described = {{"type", is_text ? "text/html" : "application/octet-stream"},
                  {"name", Maybe(json::value("n" + Text(40, "=?")))},
                  {"disposition", Maybe("inline")},
                  {"cid", Maybe("c@x")},
                  {"language", Maybe(json::array{"de", "zh-Hant"})},
                  {"location", Maybe("https://x.test/ä")}};
    json::object part = *described;
    const std::string id = std::to_string(contents->size() + 1);
    contents->push_back(is_text ? Lines() : Bytes());
    if (is_text) (*values)[id] = {{"value", contents->back()}, {"isEncodingProblem", false}, {"isTruncated", false}};
    part[is_text ? "partId" : "blobId"] = id;
    return part;
  }

  std::size_t PieceBytes() { return 1 + random_.Below(200); }

 private:
  std::string Choose(std::initializer_list<std::string_view> texts) {
    return std::string(texts.begin()[random_.Below(texts.size())]);
  }
  json::value Maybe(json::value value) { return random_.OneIn(2) ? std::move(value) : json::value(); }

  std::string Text(std::uint64_t words_max, std::string_view without = "none") {
    std::string text;
    for (auto count = random_.Below(words_max); count > 0; --count) {
      const std::string word = Choose({"a", "word", " ", " ", "ä", "東京", "😀", "\"", "\\", "(", ",", ";", ":", "<",
                                       "@", "%41", "_", "=?utf-8?q?a?=", "\u200f"});
      if (!word.starts_with(without)) text += word;
    }
    return text;
  }

  std::string Name() { return "." + Text(20) + "."; }

  json::array Addresses(std::uint64_t count_min) {
    json::array addresses;
    for (auto count = count_min + random_.Below(4); count > 0; --count) {
      addresses.push_back(json::object{{"name", Maybe(json::value(Name()))},
                                       {"email", Choose({"a.b@x.test", "ä@例.test", "\"a, b\"@x.test", "a@[192.0.2.1]",
                                                         "half", "", "a@", "@x", "a@x>, <b@y c"})}});
    }
    return addresses;
  }

  std::string Lines() {
    std::string text;
    for (auto count = random_.Below(12); count > 0; --count) {
      text += random_.OneIn(20)
                  ? std::string(990 + random_.Below(16), 'a')
                  : Choose({"\n", "\n", " ", "\t", "--", "=", ".", "From ", "ä", "word", std::string_view("\0", 1)});
    }
    return text;
  }

  std::string Bytes() {
    std::string bytes(random_.Below(200), '\0');
    for (char& byte : bytes) byte = static_cast<char>(random_.Next());
    return bytes;
  }

  base::Random random_;
};

TEST(Draft, IsReadBackAsItWasGiven) {
  base::Seeds seeds(300);
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    SCOPED_TRACE(fmt::format("POSTHORN_SEED={}", seed));
    RandomEmails random(seed);
    json::object email = random.Header();
    json::object expected = email;
    json::object described;
    json::object values;
    std::vector<std::string> contents;
    email["bodyStructure"] = random.Part(0, &described, &values, &contents);
    expected["bodyStructure"] = described;
    email["bodyValues"] = expected["bodyValues"] = values;
    std::map<std::string, std::string> blobs;
    for (std::size_t i = 0; i < contents.size(); ++i) blobs[std::to_string(i + 1)] = contents[i];
    const Outcome<std::string> message = WriteWholeMessage(email, blobs, random.PieceBytes());
    ASSERT_TRUE(message.has_value()) << message.error().description();

    json::array properties;
    for (const auto& member : expected) properties.emplace_back(member.key());
    const json::object arguments{{"properties", properties},
                                 {"bodyProperties", {"type", "name", "disposition", "cid", "language", "location"}},
                                 {"fetchAllBodyValues", true}};
    const json::object read = ParseWholeMessage(*message, arguments, random.PieceBytes());
    for (const auto& member : expected)
      ASSERT_EQ(Serialize(read.at(member.key())), Serialize(member.value())) << *message;
    const mail::MimePart root = mail::ScanMime(*message);
    const std::vector<LeafPart> leaves = LeafPartsOf(root);
    for (std::size_t i = 0; i < leaves.size(); ++i) {
      const mail::MimePart& part = *leaves[i].part;
      if (part.type == "text") continue;
      ASSERT_EQ(DecoderOf(part).Add(message->substr(part.body.offset, part.body.size)), contents.at(i));
    }
  }
}

// Makes messages whose fields break the rules in the ways that senders do, and in others.
class RandomMessages {
 public:
  explicit RandomMessages(std::uint64_t seed) : random_(seed) {}

  std::string Message() {
    std::string header;
    for (const std::string_view name : {"From", "To", "Cc", "Reply-To", "Subject", "Date", "Message-ID", "In-Reply-To",
                                        "References", "List-Post", "X-Any", "X-Any"}) {
      if (!random_.OneIn(4)) header += fmt::format("{}:{}\r\n", name, Rubbish());
    }
    if (random_.OneIn(5)) header += fmt::format("References: <{0}>\r\nCc: {0} <a@x>\r\n", std::string(1200, 'a'));
    return header + Entity(0);
  }

 private:
  std::string_view Choose(std::initializer_list<std::string_view> texts) {
    return texts.begin()[random_.Below(texts.size())];
  }

  std::string Rubbish() {
    std::string text;
    for (auto count = random_.Below(10); count > 0; --count) {
      text += Choose({"a",
                      "b.c",
                      "@x.test",
                      " <a@x>",
                      "<",
                      ">",
                      "\"",
                      "\\",
                      "(",
                      ")",
                      "[",
                      "]",
                      ",",
                      ";",
                      ":",
                      " ",
                      "\t",
                      "\r\n\t",
                      "\r\n \r\n ",
                      "\x01",
                      "\x7f",
                      "\xff",
                      "ä",
                      "%0A",
                      "=?utf-8?q?a=0D=0A_=09=00b?=",
                      " 1 Jan 2020 00:00 +0100"});
    }
    return text;
  }

  std::string Entity(int depth) {
    const bool is_multipart = depth < 4 && random_.OneIn(2);
    const std::string_view type = is_multipart
                                      ? Choose({"multipart/mixed", "multipart/alternative", "multipart/related"})
                                      : Choose({"text/plain", "text/plain", "text/html", "text/html", "text/csv",
                                                "image/png", "image/*", "message/rfc822", "multipart/empty", "none"});
    std::string entity = fmt::format("Content-Type: {}; boundary=b{}", type, depth);
    for (const std::string_view name : {"name", "charset"}) {
      if (random_.OneIn(3)) entity += fmt::format("; {}{}{}\"", name, Choose({"=\"", "*=\"utf-8''"}), Rubbish());
    }
    if (random_.OneIn(20)) entity += "; name=" + std::string(2000, 'n');
    entity += "\r\n";
    for (const std::string_view name : {"ID:", "Location:", "Location: =?utf-8?q?a_b?=", "Language:",
                                        "Disposition: inline;", "Disposition: attachment; filename="}) {
      if (random_.OneIn(5)) entity += fmt::format("Content-{}{}\r\n", name, Rubbish());
    }
    if (!is_multipart) return entity + fmt::format("\r\nPart: {}\r\n", ++leaf_count_);
    for (auto count = 1 + random_.Below(3); count > 0; --count)
      entity += fmt::format("\r\n--b{}\r\n{}", depth, Entity(depth + 1));
    return entity + fmt::format("\r\n--b{}--\r\n", depth);
  }

  base::Random random_;
  int leaf_count_ = 0;
};

// By their blob ids.
std::map<std::string, std::string> BlobsOf(std::string_view message) {
  const mail::MimePart root = mail::ScanMime(message);
  std::map<std::string, std::string> blobs;
  for (const LeafPart& leaf : LeafPartsOf(root)) {
    const mail::MimePart& part = *leaf.part;
    blobs.emplace(fmt::format("B-{}", blobs.size() + 1),
                  DecoderOf(part).Add(message.substr(part.body.offset, part.body.size)));
  }
  return blobs;
}

std::set<std::string> ContentsOf(std::string_view message) {
  std::set<std::string> contents;
  for (const auto& [id, content] : BlobsOf(message)) contents.insert(content);
  return contents;
}

TEST(Draft, TakesWhatIsReadFromAnyMessage) {
  const json::array header = json::parse(R"(["from", "to", "cc", "subject", "sentAt", "messageId", "inReplyTo",
      "header:References:asMessageIds:all", "header:Reply-To:asGroupedAddresses", "header:List-Post:asURLs",
      "header:X-Any:all", "bodyValues"])")
                                 .as_array();
  const json::value part = json::parse(R"(["partId", "blobId", "size", "name", "type", "charset", "disposition", "cid",
      "language", "location", "subParts", "headers"])");
  const std::vector<std::string_view> bodies[] = {{"bodyStructure"},
                                                  {"textBody", "htmlBody", "attachments"},
                                                  {"bodyStructure", "textBody", "htmlBody", "attachments"}};
  base::Seeds seeds(1000);
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    const std::string message = RandomMessages(seed).Message();
    SCOPED_TRACE(fmt::format("POSTHORN_SEED={}\n{}", seed, message));
    for (const std::vector<std::string_view>& body : bodies) {
      json::array properties = header;
      for (const std::string_view name : body) properties.emplace_back(name);
      const json::object arguments{
          {"properties", properties}, {"bodyProperties", part}, {"fetchAllBodyValues", seed % 2 == 0}};
      const Outcome<std::string> written = WriteWholeMessage(ParseWholeMessage(message, arguments), BlobsOf(message));
      ASSERT_TRUE(written.has_value()) << written.error().description();
      ASSERT_EQ(ContentsOf(*written), ContentsOf(message)) << *written;
    }
  }
}

}  // namespace
}  // namespace jmap
