// A session that computes for long lets the others of its shard have their turns: the longest step is measured.
#include <ctime>
#include <map>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <malloc.h>

#include "base/base64.h"
#include "base/random.h"
#include "base/sample_testing.h"
#include "imap/server/testing.h"

namespace imap {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

// Twice the 5 ms that are aimed at, for machines that are slow.
#if defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define POSTHORN_SLOW_BUILD 1
#endif
#endif
#ifdef POSTHORN_SLOW_BUILD
constexpr std::chrono::microseconds kStepMax = 1s;
#else
constexpr std::chrono::microseconds kStepMax = 10ms;
#endif

// Of the processor, so that other programs on the machine do not count.
std::chrono::nanoseconds ProcessorTime() {
  timespec now{};
  EXPECT_EQ(::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now), 0);
  return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
}

struct Answer {
  std::string text;
  std::chrono::nanoseconds longest_step{};
};

// The last bytes up to the tagged reply. It looks at no more, since the client's work is done by the same thread.
async::Task<std::string> ReadToTag(net::Connection* connection) {
  std::string piece(64u << 10, '\0');
  std::string end;
  for (;;) {
    const auto size = co_await connection->Read(piece);
    if (!size.has_value()) co_return end + "<closed>";
    const std::size_t last = std::min<std::size_t>(*size, 200);
    end.append(piece, *size - last, last);
    end.erase(0, end.size() - std::min<std::size_t>(end.size(), 200));
    if (end.ends_with("\r\n") && (end.starts_with("long ") || end.contains("\nlong "))) co_return end;
  }
}

// What the shard's thread does between two looks at its queue is one step: nobody else is served meanwhile.
template <class Run>
std::string DoInSteps(TestBed& bed, TestClient& client, std::string_view command, Run run_step) {
  client.Send(fmt::format("long {}\r\n", command));
  asio::io_context& context = bed.node().context();
  std::optional<std::string> text;
  asio::co_spawn(context, ReadToTag(&client.connection()),
                 [&text](const std::exception_ptr&, std::string got) { text = std::move(got); });
  context.restart();
  while (!text.has_value()) run_step(context);
  return *std::move(text);
}

Answer DoMeasuredOnce(TestBed& bed, TestClient& client, std::string_view command) {
  Answer answer;
  answer.text = DoInSteps(bed, client, command, [&answer](asio::io_context& context) {
    const auto began = ProcessorTime();
    context.run_one();
    answer.longest_step = std::max(answer.longest_step, ProcessorTime() - began);
  });
  return answer;
}

// Memory that was used before is used again. The first touch of a page may take the host of a virtual machine 40 us.
void KeepFreedMemory() {
#ifndef POSTHORN_SLOW_BUILD  // A sanitizer's allocator takes no such options.
  EXPECT_EQ(::mallopt(M_MMAP_THRESHOLD, 32 << 20), 1);
  EXPECT_EQ(::mallopt(M_TRIM_THRESHOLD, 1 << 30), 1);
#endif
}

// The host may also take the processor away, and that counts as the thread's time: a step that is too long in itself is
// too long each time.
Answer DoMeasured(TestBed& bed, TestClient& client, std::string_view command) {
  KeepFreedMemory();
  Answer answer = DoMeasuredOnce(bed, client, command);
  for (int again = 0; again < 9 && answer.longest_step >= kStepMax; ++again) {
    const Answer other = DoMeasuredOnce(bed, client, command);
    answer.longest_step = std::min(answer.longest_step, other.longest_step);
  }
  return answer;
}

void Print(std::string_view label, std::string_view command, const Answer& answer) {
  const std::chrono::duration<double, std::milli> longest = answer.longest_step;
  fmt::print("longest step {:6.2f} ms: {}: {:.50}\n", longest.count(), label, command);
}

std::string Repeat(std::string_view unit, std::size_t bytes) {
  std::string text;
  while (text.size() < bytes) text.append(unit);
  return text;
}

std::string Mail(std::string_view header, std::string_view body) {
  return fmt::format("Subject: s\r\n{}\r\n{}", header, body);
}

TEST(LongWork, IsCutIntoSmallSteps) {
  const std::string utf8 = Repeat(
      "Gr\xc3\xbc\xc3\x9f"
      "e aus \xe6\x97\xa5\xe6\x9c\xac, lauter W\xc3\xb6rter\r\n",
      6u << 20);
  const std::string encoded = base::EncodeBase64(Repeat("\xe9t\xe9 ", 3u << 20));
  const std::string addresses = Repeat("\"A B\" <a@example.test>,\r\n ", 250u << 10) + "z@example.test\r\n";
  const std::string full_lists = "From: " + addresses + "To: " + addresses + "Cc: " + addresses;
  const std::pair<std::string_view, std::string> mails[] = {
      {"large text", Mail("Content-Type: text/plain; charset=utf-8\r\n", utf8)},
      {"base64 of Latin-1",
       Mail("Content-Type: text/plain; charset=iso-8859-1\r\nContent-Transfer-Encoding: base64\r\n", encoded)},
      {"short lines", Mail("Content-Type: multipart/mixed; boundary=b\r\n", Repeat("--\n", 5u << 20))},
      {"many parts", Mail("Content-Type: multipart/mixed; boundary=b\r\n", Repeat("--b\r\n\r\n", 200u << 10))},
      {"enclosed messages",
       Mail("Content-Type: multipart/digest; boundary=b\r\n",
            Repeat("--b\r\n\r\nFrom: a@b.c, d@e.f\r\nSubject: =?utf-8?q?=C3=A9?=\r\n\r\nx\r\n", 200u << 10))},
      {"an enclosed header", Mail("Content-Type: multipart/digest; boundary=b\r\n",
                                  "--b\r\n\r\nSubject:" + Repeat(" word\r\n", 6u << 20) + "\r\nx\r\n")},
      {"a large header", Mail(Repeat("X-Words: =?utf-8?q?Gr=C3=BC=C3=9Fe?=\r\n", 900u << 10), "x\r\n")},
      {"a large field", Mail("X-Words: " + Repeat("=?utf-8?q?Gr=C3=BC=C3=9Fe?= \r\n ", 900u << 10) + "x\r\n", "x\r\n")},
      {"many addresses",
       Mail("To: " + Repeat("\"A B\" <a@example.test>,\r\n ", 900u << 10) + "z@example.test\r\n", "x\r\n")},
      {"many addresses in several fields", Mail(full_lists, "x\r\n")},
      {"many addresses enclosed", Mail("Content-Type: message/rfc822\r\n", full_lists + "\r\nx\r\n")},
      {"many parameters",
       Mail("Content-Type: text/plain;" + Repeat(" a*1*=utf-8'x;\r\n", 900u << 10) + " b=c\r\n", "x\r\n")},
  };
  std::string either = "SEARCH";  // Every text is looked for in every mail.
  for (int i = 0; i < 200; ++i) either += fmt::format(" OR TEXT nowhere{} HEADER X-Words nowhere{}", i, i);
  either += " ALL";
  for (const auto& [label, mail] : mails) {
    TestBed bed;
    TestClient& client = bed.ConnectAndSelect();
    ASSERT_THAT(client.Append("INBOX", mail), HasSubstr("t OK")) << label;
    client.Do("NOOP");
    for (const std::string& command :
         {std::string("SEARCH BODY nowhere"), std::string("SEARCH TEXT nowhere"), either,
          std::string("SEARCH HEADER X-Words nowhere SUBJECT nowhere"), std::string("FETCH 1 (ENVELOPE)"),
          std::string("FETCH 1 (BODYSTRUCTURE)"), std::string("FETCH 1 (BODY.PEEK[1])"),
          std::string("FETCH 1 (BODY.PEEK[HEADER.FIELDS (Subject)])"), std::string("FETCH 1 (BODY.PEEK[])")}) {
      const Answer answer = DoMeasured(bed, client, command);
      EXPECT_THAT(answer.text, HasSubstr("long OK"));
      EXPECT_LT(answer.longest_step, kStepMax) << label << ": " << command.substr(0, 60);
      Print(label, command, answer);
    }
  }
}

TEST(LongWork, OverManyMailsIsCutBetweenThem) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  const std::string body = Repeat("Nothing to be found in this line.\r\n", 60u << 10);
  for (int i = 0; i < 100; ++i) ASSERT_THAT(client.Append("INBOX", Mail("X-A: b\r\n", body)), HasSubstr("t OK"));
  client.Do("NOOP");
  for (const std::string_view command :
       {"SEARCH BODY nowhere", "FETCH 1:* (FLAGS ENVELOPE BODYSTRUCTURE)", "FETCH 1:* (BODY[])", "UID SEARCH ALL",
        "STORE 1:* +FLAGS (\\Flagged)", "COPY 1:* INBOX"}) {
    const Answer answer = DoMeasured(bed, client, command);
    EXPECT_THAT(answer.text, HasSubstr("long OK")) << command;
    EXPECT_LT(answer.longest_step, kStepMax) << command;
    Print("100 mails", command, answer);
  }
}

std::string Envelopes(int count) {
  std::string command = "FETCH 1 (UID";
  for (int i = 0; i < count; ++i) command += " ENVELOPE";
  return command + ")";
}

TEST(LongWork, OfManyItemsOfOneMailIsCutBetweenThem) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  const std::string addresses = Repeat("\"A B\" <a@example.test>,\r\n ", 100u << 10);
  ASSERT_THAT(client.Append("INBOX", Mail("To: " + addresses + "z@example.test\r\n", "x\r\n")), HasSubstr("t OK"));
  const Answer answer = DoMeasured(bed, client, Envelopes(99));
  EXPECT_THAT(answer.text, HasSubstr("long OK"));
  EXPECT_LT(answer.longest_step, kStepMax);
  Print("many addresses", "FETCH of 99 envelopes", answer);
}

// The bytes that the allocator has given out.
std::size_t AllocatedBytes() {
  const auto info = ::mallinfo2();
  return info.uordblks + info.hblkhd;
}

// What a mail and a command can ask for would be 60 MB and 500 MB.
TEST(LongWork, OfAFetchTakesLittleMemory) {
#ifdef POSTHORN_SLOW_BUILD
  GTEST_SKIP() << "mallinfo tells nothing of a sanitizer's allocator";
#endif
  const std::string addresses = Repeat("a,", 20'000);
  const std::tuple<std::string_view, std::string, std::string> rows[] = {
      {"a long name", Mail("From: \"" + std::string(200'000, 'x') + "\" <a@example.test>\r\n", "x\r\n"), Envelopes(99)},
      {"many addresses in many messages",
       Mail("Content-Type: multipart/digest; boundary=b\r\n",
            Repeat("--b\r\n\r\nFrom: " + addresses + "\r\n\r\nx\r\n", 2u << 20)),
       "FETCH 1 (BODYSTRUCTURE)"},
  };
  for (const auto& [label, mail, command] : rows) {
    TestBed bed;
    TestClient& client = bed.ConnectAndSelect();
    ASSERT_THAT(client.Append("INBOX", mail), HasSubstr("t OK")) << label;
    const std::size_t before = AllocatedBytes();
    std::size_t most = before;
    const std::string end = DoInSteps(bed, client, command, [&most](asio::io_context& context) {
      context.run_one();
      most = std::max(most, AllocatedBytes());
    });
    EXPECT_THAT(end, HasSubstr("long OK")) << label;
    EXPECT_LT(most - before, 32u << 20) << label;
  }
}

// What one session does to a whole mailbox, the others are told.
TEST(LongWork, OfTellingWhatAnotherHasChangedIsCutToo) {
  constexpr int kDoublings = 10;
  TestBed bed;
  TestClient& one = bed.ConnectAndSelect();
  for (int i = 0; i < 64; ++i) ASSERT_THAT(one.Append("INBOX", Mail("X-A: b\r\n", "x\r\n")), HasSubstr("t OK"));
  for (int i = 0; i < kDoublings; ++i) ASSERT_THAT(one.Do("COPY 1:* INBOX"), HasSubstr("t OK"));
  TestClient& two = bed.ConnectAndSelect();
  Answer answer{.text = {}, .longest_step = 1s};
  // Again, as in DoMeasured(): there must be something to tell each time.
  for (int i = 0; i < 3 && answer.longest_step >= kStepMax; ++i) {
    one.Do("STORE 1:10000 +FLAGS.SILENT (\\Deleted)");
    one.Do(fmt::format("STORE 10001:* {}FLAGS.SILENT (\\Flagged)", i % 2 == 0 ? '+' : '-'));
    one.Do("EXPUNGE");
    const Answer other = DoMeasuredOnce(bed, two, "LSUB \"\" none");
    EXPECT_THAT(other.text, HasSubstr("long OK"));
    answer.longest_step = std::min(answer.longest_step, other.longest_step);
  }
  EXPECT_LT(answer.longest_step, kStepMax);
  Print("65,536 mails", "LSUB", answer);
}

// Each round changes flags anew, so that there is something to do.
TEST(LongWork, OverAWholeMailboxIsCut) {
  if (!base::IsLongRun()) GTEST_SKIP() << base::kOnlyInLongRun;
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  ASSERT_THAT(client.Do("CREATE Other"), HasSubstr("t OK"));
  KeepFreedMemory();
  std::map<std::string, Answer> quickest;
  for (const std::string_view sign : {"+", "-", "+"}) {
    for (int i = 0; i < 64; ++i) ASSERT_THAT(client.Append("INBOX", Mail("X-A: b\r\n", "x\r\n")), HasSubstr("t OK"));
    for (int i = 0; i < 9; ++i) ASSERT_THAT(client.Do("COPY 1:* INBOX"), HasSubstr("t OK"));
    for (const std::string_view command :
         {"UID SEARCH ALL", "FETCH 1:* (UID) (CHANGEDSINCE 1)", "STORE 1:* {}FLAGS.SILENT (\\Seen)",
          "MOVE 1:16000 Other", "STORE 1:* +FLAGS.SILENT (\\Deleted)", "EXPUNGE"}) {
      const Answer answer = DoMeasuredOnce(bed, client, fmt::format(fmt::runtime(command), sign));
      EXPECT_THAT(answer.text, HasSubstr("long OK")) << command;
      Answer& best = quickest.try_emplace(std::string(command), answer).first->second;
      best.longest_step = std::min(best.longest_step, answer.longest_step);
    }
  }
  for (const auto& [command, answer] : quickest) {
    EXPECT_LT(answer.longest_step, kStepMax) << command;
    Print("32,768 mails", command, answer);
  }
}

// Names and patterns as long as they may be, of which nothing can be ruled out before the end.
TEST(LongWork, OfListingsIsCutBetweenPatterns) {
  TestBed bed;
  TestClient& client = bed.Connect();
  client.LogIn();
  std::string deep = Repeat("aaaaaaaaaaaaaa/", 930) + "aa";
  for (const std::string& name : {std::string(1000, 'a'), deep}) {
    ASSERT_THAT(client.Do("CREATE " + name), HasSubstr("t OK"));
    ASSERT_THAT(client.Do("SUBSCRIBE " + name), HasSubstr("t OK"));
  }
  const std::string reference = Repeat("*a", 1000);
  const std::string pattern = "{1000+}\r\n" + Repeat("*a", 998) + "*b";
  std::string patterns = pattern;
  for (int i = 1; i < 20; ++i) patterns += " " + pattern;
  for (const std::string& command : {fmt::format("LIST {{1000+}}\r\n{} ({})", reference, patterns),
                                     fmt::format("LSUB {{1000+}}\r\n{} {}", reference, pattern)}) {
    const Answer answer = DoMeasured(bed, client, command);
    EXPECT_THAT(answer.text, HasSubstr("long OK"));
    EXPECT_LT(answer.longest_step, kStepMax) << command.substr(0, 4);
    Print("long names", command.substr(0, 4), answer);
  }
}

// Copies lie at one place, so all of them come with one small read.
TEST(LongWork, ASearchOfManySmallMailsThatAreHardToDecodeIsCutIntoSteps) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  const std::string mail = Mail(Repeat("X-Words: =?koi8-r?q?=E4=E1?=\r\n", 700), Repeat("Gr\xfc\xdf"
                                                                                        "e\r\n",
                                                                                        3000));
  ASSERT_THAT(client.Append("INBOX", mail), HasSubstr("t OK"));
  for (int doubling = 0; doubling < 9; ++doubling) {
    client.Do("NOOP");
    ASSERT_THAT(client.Do("COPY 1:* INBOX"), HasSubstr("t OK"));
  }
  client.Do("NOOP");
  const Answer answer = DoMeasured(bed, client, "SEARCH TEXT nowhere");
  Print("512 copies", "SEARCH TEXT nowhere", answer);
  EXPECT_THAT(answer.text, HasSubstr("* SEARCH\r\nlong OK"));
  EXPECT_LT(answer.longest_step, kStepMax);
}

// A text is found wherever it lies in a large part, also across the pieces in which the part is read.
TEST(LongWork, ASearchFindsTextAnywhereInALargePart) {
  TestBed bed;
  TestClient& client = bed.ConnectAndSelect();
  for (const std::size_t at :
       {std::size_t{65'530}, std::size_t{65'536}, std::size_t{131'070}, std::size_t{5'000'000}}) {
    std::string body(5'100'000, 'x');
    for (std::size_t line = 76; line < body.size(); line += 78) body.replace(line, 2, "\r\n");
    body.replace(at, 14,
                 "N\xc3\x89"
                 "EDLE-needl\xc3\xa9");
    ASSERT_THAT(client.Append("INBOX", "Content-Type: text/plain; charset=utf-8\r\n\r\n" + body), HasSubstr("t OK"));
  }
  client.Do("NOOP");
  EXPECT_THAT(client.Do("SEARCH BODY {20+}\r\nn\xc3\xa9"
                        "edle-NEEDL\xc3\x89"
                        "xxxxx"),
              HasSubstr("* SEARCH 1 2 3 4\r\n"));
  EXPECT_THAT(client.Do("SEARCH TEXT needlz"), HasSubstr("* SEARCH\r\n"));
}

}  // namespace
}  // namespace imap
