#include "filter/sender/received_from.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace filter::sender {
namespace {

TEST(ReceivedFrom, IsReadFromTheFieldsOfEachServer) {
  const struct {
    const char* server;
    const char* body;
    ReceivedFrom from;
  } rows[] = {
      {"Postfix",
       " from mail.x.test (mail.x.test [192.0.2.7])\r\n\t(using TLSv1.3 with cipher X (256/256 bits))\r\n\t(No client "
       "certificate requested)\r\n\tby mx.test (Postfix) with ESMTPS id 4X; Thu, 24 Dec 2026 06:00:00 +0000",
       {"192.0.2.7", "mail.x.test"}},
      {"Postfix, IPv6",
       "from x.test (unknown [IPv6:2001:db8::7]) by mx.test (Postfix) with ESMTP id 1; x",
       {"2001:db8::7", "x.test"}},
      {"sendmail",
       "from x.test (ann@x.test [192.0.2.7] (may be forged)) by mx.test (8.17/8.17) with ESMTP; x",
       {"192.0.2.7", "x.test"}},
      {"Exim",
       "from mail.x.test ([192.0.2.7] helo=x.test) by mx.test with esmtps (TLS1.3) (Exim 4.96); x",
       {"192.0.2.7", "x.test"}},
      {"Exim with a port",
       "from mail.x.test ([192.0.2.7]:4711) by mx.test with esmtp (Exim 4.96); x",
       {"192.0.2.7", "mail.x.test"}},
      {"Exim, no name",
       "from [192.0.2.7] (port=4711 helo=x.test) by mx.test with esmtp (Exim 4.96); x",
       {"192.0.2.7", "x.test"}},
      {"Exchange",
       "from MAIL.x.test (192.0.2.7) by mx.test (10.0.0.2) with Microsoft SMTP Server id 15.2; x",
       {"192.0.2.7", "MAIL.x.test"}},
      {"Exchange, IPv6",
       "from x.test (2001:db8:0::7)\r\n by mx.test (2001:db8::1) with Microsoft SMTP Server; x",
       {"2001:db8::7", "x.test"}},
      {"qmail", "from unknown (HELO x.test) (192.0.2.7) by mx.test with SMTP; x", {"192.0.2.7", "x.test"}},
      {"qmail with ident",
       "from mail.x.test (HELO x.test) (joe@192.0.2.7) by mx.test with SMTP; x",
       {"192.0.2.7", "x.test"}},
      {"Courier", "from x.test (mail.x.test [::ffff:192.0.2.7]) by mx.test with esmtp; x", {"192.0.2.7", "x.test"}},
      {"ours",
       "from x.test ([192.0.2.7]) by mx.test with ESMTPS id 1 tls X (TLSv1.3);\r\n\tx",
       {"192.0.2.7", "x.test"}},
      {"that does not know", "from x.test (unknown [unknown]) by mx.test (Postfix); x", {"", "x.test"}},
  };
  for (const auto& row : rows) EXPECT_EQ(ParseReceivedFrom(row.body), row.from) << row.server;
}

TEST(ReceivedFrom, IsNothingOfMailThatDidNotComeOverTheNetwork) {
  for (const char* const body : {"by mx.test (Postfix, from userid 1000) id 4X; x",
                                 "(qmail 123 invoked from network); x", "", "from", "fromage by mx.test"}) {
    EXPECT_EQ(ParseReceivedFrom(body), std::nullopt) << body;
  }
}

// A client says what it likes in HELO, and a server quotes it.
TEST(ReceivedFrom, NeverTakesTheClientsWordForItsAddress) {
  const char* const bodies[] = {
      "from [198.51.100.1] (unknown [192.0.2.7]) by mx.test (Postfix); x",
      "from x.test ([192.0.2.7] helo=[198.51.100.1]) by mx.test with esmtp (Exim 4.96); x",
      "from [192.0.2.7] (helo=[198.51.100.1]) by mx.test with esmtp (Exim 4.96); x",
      "from unknown (HELO [198.51.100.1]) (192.0.2.7) by mx.test with SMTP; x",
      "from unknown (HELO 198.51.100.1) (192.0.2.7) by mx.test with SMTP; x",
      "from x.test (joe[198.51.100.1]@x.test [192.0.2.7]) by mx.test (8.17/8.17); x",
      "from [198.51.100.1] (192.0.2.7) by mx.test with Microsoft SMTP Server; x",
  };
  for (const char* const body : bodies) EXPECT_EQ(ParseReceivedFrom(body)->client_ip, "192.0.2.7") << body;
}

TEST(ReceivedFrom, EndsAtTheTextsEndWhateverStandsThere) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  constexpr std::string_view kBytes = "()[]\\ .:;@=by1HELO \t\"\xff";
  for (int round = 0; round < 20'000; ++round) {
    std::string body = "from x ";
    for (std::uint64_t i = random.Below(40); i > 0; --i) body += kBytes[random.Below(kBytes.size())];
    ASSERT_TRUE(ParseReceivedFrom(body).has_value()) << body;
  }
}

constexpr std::string_view kOutside = "Received: from x.test (x.test [192.0.2.7]) by front.test (Postfix); x\r\n";

std::string ClientOf(const std::string& header) {
  return FindOutsideClient(header, [](const std::string& ip) { return ip == "10.0.0.2"; }).client_ip;
}

TEST(OutsideClient, IsWhoBroughtTheMailToTheFirstOfOurServers) {
  const std::string outside(kOutside);
  EXPECT_EQ(ClientOf("X-Spam: no\r\n" + outside), "192.0.2.7");
  EXPECT_EQ(ClientOf("Received: from front.test (front.test [10.0.0.2]) by filter.test; x\r\n" + outside), "192.0.2.7");
  // A filter on the same machine, over SMTP and as a program.
  EXPECT_EQ(ClientOf("Received: from localhost (localhost [127.0.0.1]) by front.test (Postfix); x\r\n" + outside),
            "192.0.2.7");
  EXPECT_EQ(ClientOf("Received: by front.test (Postfix, from userid 99); x\r\n" + outside), "192.0.2.7");
}

TEST(OutsideClient, IsNobodyThatOnlyStrangersNameInTheirFields) {
  const std::string outside(kOutside);
  EXPECT_EQ(ClientOf(outside + "Received: from y.test (y.test [198.51.100.1]) by x.test; x\r\n"), "192.0.2.7");
  EXPECT_EQ(ClientOf("Received: from x.test (unknown [unknown]) by front.test; x\r\n" + outside), "");
  EXPECT_EQ(ClientOf("Received: from pc.test (pc.test [10.0.0.99]) by front.test; x\r\n" + outside), "10.0.0.99");
  EXPECT_EQ(ClientOf("Subject: none\r\n"), "");
}

}  // namespace
}  // namespace filter::sender
