// Each step by table: what it finds in which mail.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/base64.h"
#include "filter/client_address.h"
#include "filter/dnsbl/list_set.h"
#include "filter/steps/attachment_step.h"
#include "filter/steps/dns_steps.h"
#include "filter/steps/header_step.h"
#include "filter/testing.h"
#include "net/dns_rdata_testing.h"

namespace filter {
namespace {

using namespace std::string_literals;
using ::testing::HasSubstr;
using ::testing::SizeIs;

const HeaderStep kHeaderStep({.hostname = "mx.example.test", .domains = {"example.test"}});

TEST(HeaderStep, FindsWhatProgramsOfPeopleDoNotDo) {
  const struct {
    std::string text;
    std::string expected;
  } rows[] = {
      {OrderlyMail().text, ""},
      {"Subject: hello\r\n\r\nbody\r\n", "no_date no_from no_message_id"},
      {"", "no_date no_from no_message_id"},
      {"FROM: a@x.test\r\ndate: x\r\nMessage-Id: <1>\r\n\r\n", ""},
      {"From: a@x.test\r\n\r\nDate: x\r\nMessage-ID: <1>\r\n", "no_date no_message_id"},
      {OrderlyMail("From: boss@x.test\r\n").text, "several_from"},
      {OrderlyMail("Reply-To: alice@example.test\r\n").text, ""},
      {"From: \"alice@example.test\" <a@x.test>\r\nDate: x\r\nMessage-ID: <1>\r\n\r\n", ""},
      {"From: a@x.test,\r\n Alice <alice@EXAMPLE.test>\r\nDate: x\r\nMessage-ID: <1>\r\n\r\n", "own_domain"},
  };
  for (const auto& row : rows) EXPECT_EQ(Names(Look(kHeaderStep, MailOf(row.text))), row.expected) << row.text;
}

TEST(HeaderStep, KnowsWhatIsSentToMany) {
  for (const std::string field :
       {"List-Id: <news.x.test>", "list-unsubscribe: <mailto:a@x.test>", "Precedence: Bulk", "Precedence:  list"}) {
    EXPECT_TRUE(Look(kHeaderStep, OrderlyMail(field + "\r\n")).is_bulk) << field;
  }
  for (const std::string field : {"List-Post: <mailto:a@x.test>", "Precedence: first-class", "Subject: List-Id"}) {
    EXPECT_FALSE(Look(kHeaderStep, OrderlyMail(field + "\r\n")).is_bulk) << field;
  }
}

TEST(HeaderStep, FindsClientsThatAreNotWhoTheySay) {
  const struct {
    std::string helo;
    std::string client;
    std::string expected;
  } rows[] = {
      {"mx.remote.test", "192.0.2.7", ""},
      {"", "192.0.2.7", ""},
      {"MX.example.test", "192.0.2.7", "helo_is_ours"},
      {"example.test", "192.0.2.7", "helo_is_ours"},
      {"[192.0.2.7]", "192.0.2.7", ""},
      {"[IPv6:2001:db8::1]", "2001:db8:0::1", ""},
      {"192.0.2.7", "192.0.2.7", "helo_bare_address"},
      {"[192.0.2.8]", "192.0.2.7", "helo_other_address"},
      {"localhost", "192.0.2.7", "helo_no_name"},
      {"localhost.localdomain", "192.0.2.7", "helo_no_name"},
      // Programs on this machine and its network are called as they please.
      {"localhost", "127.0.0.1", ""},
      {"mx.example.test", "10.1.2.3", ""},
      {"[192.0.2.8]", "", ""},
  };
  for (const auto& row : rows) {
    Mail mail = OrderlyMail();
    mail.helo = row.helo;
    mail.client_ip = row.client;
    EXPECT_EQ(Names(Look(kHeaderStep, mail)), row.expected) << row.helo << " " << row.client;
  }
}

// Lists and forwarders bring our users' mail back, and shops send mail from their own forms.
TEST(HeaderStep, AloneMakesNoMailSuspect) {
  Mail mail = MailOf("From: a@example.test\r\nFrom: b@example.test\r\n\r\n");
  mail.sender = "a@example.test";
  double score = 0;
  for (const mail::Reason& reason : Look(kHeaderStep, mail).reasons) score += reason.weight;
  EXPECT_LT(score, 6);
}

// ---- Attachments ----

std::string Attachment(const std::string& name, const std::string& bytes) {
  return "MIME-Version: 1.0\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nSee there\r\n--b\r\n"
         "Content-Type: application/octet-stream\r\nContent-Transfer-Encoding: BASE64\r\n"
         "Content-Disposition: attachment; filename=\"" +
         name + "\"\r\n\r\n" + base::EncodeBase64(bytes) + "\r\n--b--\r\n";
}

const std::string kWindowsProgram = "MZ\x90\0\3\0\0\0\4\0\0\0\xff\xff\0\0"s + std::string(100, '\0');

std::string Zip(const std::string& name) {
  std::string bytes = "PK\x03\x04"s + std::string(22, '\0') + static_cast<char>(name.size()) + std::string(3, '\0');
  bytes[18] = 4;
  return bytes + name + "data";
}

TEST(AttachmentStep, KnowsProgramsByTheirBytesAndScriptsByTheirNames) {
  const struct {
    std::string name;
    std::string bytes;
    std::string expected;
  } rows[] = {
      {"letter.pdf", "%PDF-1.7", ""},
      {"letter.pdf", kWindowsProgram, "program_attached"},
      {"notes.txt", "MZ is what my notes begin with, and there is much more of them behind this line.", ""},
      {"tool", "\x7f"s + "ELF\2\1\1", "program_attached"},
      {"letter.txt.JS", "x", "script_attached"},
      {"=?utf-8?Q?M=C3=A4rz.js?=", "x", "script_attached"},
      {"letter.exe. ", "x", "script_attached"},
      {"google.com!example.org!1!2.xml", "x", ""},
      {"photos.zip", Zip("photo.jpg"), ""},
      {"photos.zip", Zip("photo.jpg") + Zip("photo.jpg .scr"), "program_in_archive"},
      {"lib.jar.zip", Zip("org/a/tool.js"), "program_in_archive"},
      {"broken.zip", Zip("photo.exe").substr(0, 20), ""},
  };
  for (const auto& row : rows) {
    EXPECT_EQ(Names(Look(AttachmentStep(), MailOf(Attachment(row.name, row.bytes)))), row.expected) << row.name;
  }
}

// A whole archive of stored files, by their names and bytes.
std::string ZipWithDirectory(const std::vector<std::pair<std::string, std::string>>& files, bool is_zip64 = false) {
  std::string bytes;
  std::string directory;
  base::Encoder local(bytes);
  base::Encoder listed(directory);
  for (const auto& [name, content] : files) {
    directory += "PK\x01\x02"s + std::string(24, '\0');
    listed.U16(static_cast<std::uint16_t>(name.size()));
    directory += std::string(16, '\0') + name;
    bytes += "PK\x03\x04"s + std::string(14, '\0');
    local.U32(static_cast<std::uint32_t>(content.size()));
    local.U32(static_cast<std::uint32_t>(content.size()));
    local.U32(static_cast<std::uint32_t>(name.size()));  // With the size of no extra field.
    bytes += name + content;
  }
  bytes += directory;
  if (is_zip64) bytes += "PK\x06\x06"s + std::string(52, '\0') + "PK\x06\x07" + std::string(16, '\0');
  bytes += "PK\x05\x06"s + std::string(8, '\0');
  local.U32(static_cast<std::uint32_t>(directory.size()));
  return bytes + std::string(6, '\0');
}

TEST(AttachmentStep, FindsAProgramAnywhereInAZip) {
  const std::string photo(1u << 20, 'x');
  std::vector<std::pair<std::string, std::string>> many(10'000, {"notes/of/a/long/meeting.txt", ""});
  many.emplace_back("invoice.exe", "MZ");
  const std::string library = ZipWithDirectory({{"a.js", "x"}});
  const struct {
    std::string_view what;
    std::string bytes;
    bool has_program;
  } rows[] = {
      {"behind a large file", ZipWithDirectory({{"a.jpg", photo}, {"invoice.exe", "MZ"}, {"b.jpg", photo}}), true},
      {"in ZIP64", ZipWithDirectory({{"a.jpg", photo}, {"invoice.exe", "MZ"}}, true), true},
      {"behind many files", ZipWithDirectory(many), true},
      {"only photos", ZipWithDirectory({{"a.jpg", photo}, {"b.jpg", photo}}), false},
      {"sources", ZipWithDirectory({{"a.jpg", photo}, {"src/a.js", "x"}, {"lib/a.jar", library}}), true},
  };
  for (const auto& [what, bytes, has_program] : rows) {
    const Findings found = Look(AttachmentStep(), MailOf(Attachment("files.zip", bytes)));
    EXPECT_EQ(found.program.has_value(), has_program) << what;
    EXPECT_EQ(Names(found), has_program ? "program_in_archive" : "") << what;
  }
}

TEST(AttachmentStep, KnowsAMailThatIsAScriptItself) {
  EXPECT_EQ(Names(Look(AttachmentStep(), MailOf("Content-Type: text/plain; name=a.vbs\r\n\r\nx\r\n"))),
            "script_attached");
  EXPECT_EQ(Names(Look(AttachmentStep(),
                       MailOf("Content-Type: TEXT/plain\r\nContent-Disposition: inline; filename=a.vbs\r\n\r\nx\r\n"))),
            "script_attached");
  EXPECT_EQ(Names(Look(AttachmentStep(), MailOf("Content-Type: TEXT/html;\r\n charset=utf-8\r\n\r\nx\r\n"))), "");
}

TEST(AttachmentStep, DecodesAsMailProgramsDo) {
  const auto names_for = [](const std::string& encoding, const std::string& body) {
    const std::string header = "Content-Type: image/png; name=a.png\r\nContent-Transfer-Encoding: " + encoding;
    return Names(Look(AttachmentStep(), MailOf(header + "\r\n\r\n" + body + "\r\n")));
  };
  const std::string letters = base::EncodeBase64(kWindowsProgram);
  EXPECT_EQ(names_for("base64", "!" + letters), "program_attached");
  EXPECT_EQ(names_for("base64", letters.substr(0, 1) + "*\r\n" + letters.substr(1)), "program_attached");
  EXPECT_EQ(names_for("Quoted-Printable", "=7FE=\r\nLF=02=01=01"), "program_attached");
  EXPECT_EQ(names_for("7bit", "=7FELF=02=01=01"), "");
}

TEST(AttachmentStep, LooksBehindManyPartsAndSaysWhenThereAreTooMany) {
  const auto behind = [](std::size_t count) {
    std::string text = "Content-Type: multipart/mixed; boundary=a\r\n\r\n";
    for (std::size_t i = 0; i < count; ++i) text += "--a\r\n\r\n";
    return MailOf(text + "--a\r\n" + Attachment("a.exe", kWindowsProgram) + "--a--\r\n");
  };
  const auto within = [](std::size_t depth) {
    std::string text;
    for (std::size_t i = 0; i < depth; ++i) text += "Content-Type: message/rfc822\r\n\r\n";
    return MailOf(text + Attachment("a.exe", kWindowsProgram));
  };
  EXPECT_EQ(Names(Look(AttachmentStep(), behind(900))), "program_attached");
  EXPECT_EQ(Names(Look(AttachmentStep(), behind(1100))), "parts_unread");
  EXPECT_EQ(Names(Look(AttachmentStep(), within(40))), "program_attached");
  EXPECT_EQ(Names(Look(AttachmentStep(), within(60))), "parts_unread");
}

TEST(AttachmentStep, LooksAtPartsThatTheTextCutsOff) {
  std::string text = Attachment("a.exe", kWindowsProgram);
  for (std::size_t size = 0; size <= text.size(); ++size) {
    const std::string found = Names(Look(AttachmentStep(), MailOf(text.substr(0, size))));
    if (size <= text.find("a.exe")) EXPECT_FALSE(found.contains("program")) << size;
    // 88 letters of base64 hold the program's DOS header.
    if (size >= text.rfind("\r\n\r\n") + 4 + 88) EXPECT_EQ(found, "program_attached") << size;
  }
}

// ---- The client's address ----

TEST(ClientAddress, IsPublicWhereTheWholeInternetReachesIt) {
  for (const char* const ip : {"192.0.2.7", "8.8.8.8", "2001:db8::1", "172.32.0.1", "::ffff:192.0.2.7"}) {
    EXPECT_TRUE(IsPublicAddress(ip)) << ip;
  }
  for (const char* const ip :
       {"", "x", "127.0.0.1", "::1", "10.0.0.1", "172.16.0.1", "172.31.255.255", "192.168.1.1", "100.64.0.1",
        "169.254.1.1", "fe80::1", "fd00::1", "0.0.0.0", "::", "224.0.0.1", "255.255.255.255", "::ffff:10.0.0.1"}) {
    EXPECT_FALSE(IsPublicAddress(ip)) << ip;
  }
}

TEST(ClientAddress, IsReversedForTheDns) {
  EXPECT_EQ(ReversedAddress("192.0.2.7"), "7.2.0.192");
  EXPECT_EQ(ReversedAddress("::ffff:192.0.2.7"), "7.2.0.192");
  EXPECT_EQ(ReversedAddress("2001:db8::1"), "1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2");
  EXPECT_EQ(ReversedAddress("mx.test"), std::nullopt);
}

TEST(ReverseDnsStep, WantsANameWhoseAddressIsTheClients) {
  constexpr const char* kName = "7.2.0.192.in-addr.arpa";
  net::DnsTable none;
  EXPECT_EQ(Names(Look(ReverseDnsStep(), OrderlyMail(), none)), "no_reverse_dns");
  net::DnsTable dns;
  dns.Add(kName, net::DnsType::kPtr, net::EncodePtr("mx.remote.test"));
  EXPECT_EQ(Names(Look(ReverseDnsStep(), OrderlyMail(), dns)), "reverse_dns_differs");
  dns.AddIp("mx.remote.test", "192.0.2.8");
  dns.AddIp("mx.remote.test", "192.0.2.7");
  EXPECT_EQ(Names(Look(ReverseDnsStep(), OrderlyMail(), dns)), "");
  // Whoever cannot be asked says nothing.
  dns.Fail("mx.remote.test", net::DnsType::kA);
  EXPECT_EQ(Names(Look(ReverseDnsStep(), OrderlyMail(), dns)), "");
  dns.Hang(kName, net::DnsType::kPtr);
  EXPECT_EQ(Names(Look(ReverseDnsStep(), OrderlyMail(), dns)), "");
  Mail local = OrderlyMail();
  local.client_ip = "127.0.0.1";
  EXPECT_EQ(Names(Look(ReverseDnsStep(), local, none)), "");
}

TEST(AddressListStep, GivesThePointsOfAListAndHidesItsKey) {
  const std::vector<std::string> entries = {"k7secretk7secret.bl.test 3"};
  const AddressListStep step(dnsbl::MakeLists(entries, dnsbl::ListKind::kAddresses, {}).value());
  net::DnsTable dns;
  dns.AddIp("2.0.0.127.k7secretk7secret.bl.test", "127.0.0.2");
  EXPECT_EQ(Names(Look(step, OrderlyMail(), dns)), "");
  dns.AddIp("7.2.0.192.k7secretk7secret.bl.test", "127.0.0.4");
  const Findings findings = Look(step, OrderlyMail(), dns);
  ASSERT_EQ(Names(findings), "dns_list");
  EXPECT_EQ(findings.reasons.front().weight, 3);
  EXPECT_EQ(findings.reasons.front().detail, "192.0.2.7 is in KEY.bl.test as 127.0.0.4");
}

TEST(AddressListStep, CountsOfferedListsOfOneCauseOnceAndAddsTheOperatorsOwn) {
  net::DnsTable dns;
  for (const std::string zone : {"bl.spamcop.net", "zen.spamhaus.org", "list.dnswl.org", "a.test", "b.test"}) {
    for (const std::string subject : {"2.0.0.127.", "7.2.0.192."}) dns.AddIp(subject + zone, "127.0.0.2");
  }
  // The first is as setup writes it.
  const std::vector<std::string> entries = {"bl.spamcop.net=127.0.0.2 2", "a.test 1", "b.test 1"};
  const dnsbl::Lists lists = dnsbl::AddAcceptedLists(dnsbl::MakeLists(entries, dnsbl::ListKind::kAddresses, {}).value(),
                                                     {.names = {"spamhaus", "dnswl"}});
  const Findings findings = Look(AddressListStep(ListsOfKind(lists, dnsbl::ListKind::kAddresses)), OrderlyMail(), dns);
  std::vector<double> points;
  for (const mail::Reason& reason : findings.reasons) points.push_back(reason.weight);
  EXPECT_THAT(points, ::testing::UnorderedElementsAre(5, -2, 1, 1));
}

}  // namespace
}  // namespace filter
