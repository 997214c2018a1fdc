// All mails here are made up by a model.
#include "filter/signals/signals.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/signals/disguised_words.h"

namespace filter::signals {
namespace {

using Fields = std::map<std::string, std::string>;

// An orderly mail, but for these fields; an empty one is left out. A body that starts with '<' is HTML.
std::string MailWith(Fields fields, const std::string& body = "Hello") {
  fields.insert({{"From", "Garden shop <news@shop.example.com>"},
                 {"To", "alice@example.org"},
                 {"Subject", "Tulips"},
                 {"Date", "Thu, 24 Dec 2026 06:00:00 +0000"},
                 {"Message-ID", "<1@shop.example.com>"},
                 {"Content-Type", body.starts_with('<') ? "text/html; charset=utf-8" : "text/plain; charset=utf-8"}});
  std::string mail;
  for (const auto& [name, value] : fields) mail += value.empty() ? "" : name + ": " + value + "\r\n";
  return mail + "\r\n" + body;
}

std::vector<mail::Reason> SignalsOf(const std::string& mail) {
  static const DomainLists lists = *DomainLists::Make();
  return FindSignals(learn::ReadMail(mail), lists);
}

// Either of those that compare the sender with the rest of the mail, or of all others.
std::string NamesOfSignals(const std::string& mail, bool of_coherence = false) {
  std::string names;
  for (const mail::Reason& reason : SignalsOf(mail)) {
    const bool is_of_coherence = reason.name.starts_with("sender_") || reason.name.ends_with("_unrelated");
    if (is_of_coherence == of_coherence) names += (names.empty() ? "" : " ") + reason.name;
  }
  return names;
}

std::string Link(const std::string& url, const std::string& text = "here") {
  return "<a href=\"" + url + "\">" + text + "</a> ";
}

TEST(Signals, OfTheHeader) {
  const std::pair<Fields, std::string_view> rows[] = {
      {{}, ""},
      {{{"From", "Bank ,_<a@example.com>"}}, "from_malformed"},
      {{{"From", "<a@example.com> <b@example.net>"}}, "from_malformed"},
      {{{"From", R"("Shop, \"Inc.\" <x>" <a@example.com> (sales, north))"}}, ""},
      {{{"From", "A <a@example.com>, B <b@example.com>"}, {"Sender", "a@example.com"}}, ""},
      {{{"From", "Shop<a@example.com>"}}, "from_sloppy"},
      {{{"From", "Daily_Offer <a@example.com>"}}, "from_sloppy"},
      {{{"From", "Parcel <a@post>"}}, "from_no_domain"},
      {{{"From", "a@example.qqzx"}}, "from_no_domain"},
      {{{"From", "Parcel service"}}, "from_no_domain"},
      {{{"From", "root@server.lan"}}, ""},
      {{{"From", "MAILER-DAEMON"}}, ""},
      {{{"From", "a@example1.onmicrosoft.com"}}, "from_hosting"},
      {{{"From", "a@mail.example.top"}}, "from_cheap_tld"},
      {{{"From", "a@xqzvbjkqwt.com"}}, "from_random_domain"},
      {{{"From", "a@rechtschreibung.de"}}, ""},
      {{{"From", "a@szczebrzeszyn.pl"}}, ""},
      {{{"From", "\"Example.org help desk\" <a@example.com>"}}, "name_of_recipient"},
      {{{"From", "=?utf-8?q?PayPal_Service?= <a@example.com>"}}, "name_of_brand"},
      {{{"From", "PayPal <a@mail.paypal.de>"}}, ""},
      {{{"From", "ＰａｙＰаl <a@example.com>"}}, "name_of_brand"},
      {{{"From", "Nétflix <a@example.com>"}}, "name_of_brand"},
      {{{"From", "ｅｘａｍｐｌｅ．ｏｒｇ <a@example.com>"}}, "name_of_recipient"},
      {{{"To", "b@gmail.com"}, {"Reply-To", "b@gmail.com"}}, "reply_to_freemail"},
      {{{"From", "Startups weekly <a@example.com>"}}, ""},
      {{{"From", "PayPal via Users <users@example.com>"}}, "name_of_brand"},
      {{{"From", "PayPal <a@example.com>"}, {"List-Post", "NO"}}, "name_of_brand"},
      {{{"From", "PayPal <mailer-daemon@example.com>"}}, "name_of_brand"},
      {{{"From", "\"bob@example.org via Dropbox\" <no-reply@dropbox.com>"}}, ""},
      {{{"From", "xqzvbjkqwt@example.com"}}, "from_random_mailbox"},
      {{{"From", "a@v192-0-2-7.example.com"}}, "from_hosting"},
      {{{"From", "\"ann@example.net\" <a@example.com>"}}, "name_of_other_address"},
      {{{"Reply-To", "b@yahoo.co.jp"}}, "reply_to_freemail"},
      {{{"Reply-To", "b@yahoo.example.com"}}, ""},
      {{{"From", "a@gmail.com"}, {"Reply-To", "Ann <A@gmail.com>"}}, ""},
      {{{"From", "a@gmail.com"}, {"Reply-To", "a@example.net"}}, "reply_to_elsewhere"},
      {{{"From", "a@gmail.com"}, {"Reply-To", "b@gmail.com"}}, "reply_to_freemail reply_to_elsewhere"},
      {{{"From", "a@gmail.com"}, {"Reply-To", "users@example.net"}, {"Cc", "users@example.net"}}, ""},
      {{{"To", "undisclosed-recipients:;"}}, "undisclosed_recipients"},
      {{{"To", ""}, {"Cc", "alice@example.org"}}, ""},
      {{{"To", "news@shop.example.com"}}, "undisclosed_recipients"},
      {{{"To", "news@shop.example.com"}, {"List-Post", "<mailto:news@shop.example.com>"}}, ""},
      {{{"X-Mailer", "Microsoft Outlook Express 6.00.2600.0000"}}, "obsolete_mailer"},
      {{{"X-Mailer", "Microsoft Outlook 16.0"}}, ""},
      {{{"X-Mailer", "Microsoft Outlook Express 6"}, {"Date", "1 Jun 2009 10:00 +0000"}}, ""},
      {{{"Message-ID", "<4711>"}}, "message_id_malformed"},
      {{{"X-Priority", "1 (Highest)"}}, "high_priority"},
      {{{"Subject", ""}}, "no_subject"},
      {{{"Subject", "For Alice@example.org"}}, "subject_names_recipient"},
      {{{"Subject", "Alice, your tulips"}}, ""},
      {{{"To", "tulip-users@example.org"}, {"Subject", "For tulip-users"}}, "subject_names_recipient"},
      {{{"To", "tulip-users@example.org"}, {"Subject", "[Tulip-users] Bulbs"}}, ""},
      {{{"Subject", "URGENT REPLY NEEDED"}}, "subject_in_capitals"},
      {{{"Subject", "RE: tulips"}}, "fake_reply"},
      {{{"Subject", "RE: tulips"}, {"In-Reply-To", "<0@example.org>"}}, ""},
      {{{"Subject", "Your аccount"}}, "disguised_letters"},
  };
  for (const auto& [fields, names] : rows) EXPECT_EQ(NamesOfSignals(MailWith(fields)), names) << MailWith(fields);
}

TEST(Signals, OfLinksAndBuild) {
  const std::string same = Link("https://example.net/1");
  const std::pair<std::string, std::string_view> rows[] = {
      {"See https://bit.ly/x", "link_to_shortener"},
      {Link("https://www.google.co.uk/url?q=x"), "link_to_shortener"},
      {Link("https://www.google.co.uk/maps"), ""},
      {Link("https://www.google.com/url?q=https%3A%2F%2Fexample.net%2Froom&amp;sa=D"), ""},
      {Link("https://www.google.com/url?sa=D&url=https://example.web.app/"), "link_to_hosting"},
      {Link("https://www.google.com/url?q=https://www.google.com/url?q%3Dhttps://example.net/"), "link_to_shortener"},
      {Link("https://www.google.com/url?q=https://example.net/&%75rl=/amp/x"), "link_to_shortener"},
      {Link("https://www.google.com/url?x=https://example.net/"), "link_to_shortener"},
      {Link("https://www.google.com/url?q=https://example.net/&" + std::string(2000, 'x')), "link_to_shortener"},
      {Link("https://www.google.com/amp/x?q=https://example.net/"), "link_to_shortener"},
      {Link("https://google.web.app/url?q=https://example.net/"), "link_to_shortener"},
      {Link("https://google.click/url?q=https://example.net/"), "link_to_shortener"},
      {Link("https://www.google.com/url?q=https://example.net/#alice@example.org"), "link_names_recipient"},
      {Link("https://bit.ly/x?q=https://example.net/"), "link_to_shortener"},
      {Link("https://example.web.app/") + Link("https://bit.ly/x"), "link_to_hosting"},
      {"<p>Hello <img src='https://example.s3.amazonaws.com/logo.png'>", ""},
      {Link("https://example.click/"), "link_to_cheap_tld"},
      {Link("https://example.net/") + "<p hidden>" + Link("https://example.click/"), "link_to_cheap_tld"},
      {Link("https://192.0.2.77/"), "link_to_ip_address"},
      {Link("https://0xc000024d/"), "link_to_ip_address"},
      {Link("https://192.0.2.77.host.example.net/"), "link_to_ip_address"},
      {Link("https://192.168.1.1/") + Link("https://172.20.0.1/"), ""},
      {Link("https://bank.example@example.net/"), "link_hides_host"},
      {Link("https://example.net/wp-includes/x/"), "link_to_hacked_site"},
      {Link("https://example.net/#alice@example.org"), "link_names_recipient"},
      {Link("https://example.net/unsubscribe?to=alice@example.org"), ""},
      {same + same + same, "links_all_the_same"},
      {Link("http://example.net/"), "links_without_tls"},
      {Link("https://example.net/", "<img src=a.png>"), "image_only"},
      {"<p>Hello<div style='display:none'>" + std::string(400, 'x'), "hidden_text"},
      {"<p>Hello<input type=PASSWORD>", "password_form"},
      {" \r\n", "no_text"},
      {"He left US$8,500,000.00 to you", "sum_of_millions"},
      {"We have 1,000,000 tulips, from $1,000", ""},
      {"Write to agent@gmail.com.", "contact_freemail"},
      {"Members: a@gmail.com, b@gmail.com", ""},
  };
  for (const auto& [body, names] : rows) EXPECT_EQ(NamesOfSignals(MailWith({}, body)), names) << body;
}

TEST(Signals, FindNothingInANewsletterWithImagesTrackingLinksAndNoTextPart) {
  std::string html = "<div style='display:none'>New tulips";
  for (int i = 0; i < 150; ++i) html += "&zwnj;&nbsp;";
  html += "</div><table>";
  for (int i = 0; i < 12; ++i) {
    const std::string url = "https://click.sender.example.net/" + std::to_string(i);
    html += "<tr><td style='font-size:0'>" + Link(url, "<img src='https://example.s3.amazonaws.com/a.png'>") +
            "<div style='font-size:14px'>Twenty bulbs of this kind, for spring. " + Link(url, "www.shop.example.com");
  }
  html += Link("https://bit.ly/x") + Link("https://a.example.org/") + Link("https://b.example.org/");
  EXPECT_EQ(NamesOfSignals(MailWith({{"Subject", "Tulips are here 👨‍🌾"}}, html)), "");
}

TEST(Signals, ExemptABounceOnlyIfItAsksForNoClickAndNoAnswer) {
  EXPECT_EQ(NamesOfSignals(MailWith({{"From", "MAILER-DAEMON"}}, "No such user: bob@gmail.com")), "");
  EXPECT_EQ(NamesOfSignals(MailWith({{"From", "MAILER-DAEMON"}}, "See https://bit.ly/x")), "link_to_shortener");
  EXPECT_EQ(NamesOfSignals(MailWith({{"From", "MAILER-DAEMON"}}, Link("https://example.net/"))), "from_no_domain");
  EXPECT_EQ(NamesOfSignals(MailWith({{"From", "mailer-daemon@example.com"}, {"Reply-To", "b@gmail.com"}})),
            "reply_to_freemail");
}

TEST(Signals, CompareTheSendersDomainWithNameTextAndLinks) {
  const std::string elsewhere = Link("https://example.net/");
  std::string tracked;
  for (const char c : std::string("12345")) tracked += Link(std::string("https://click.example.net/") + c);
  const std::array<std::string, 3> rows[] = {
      {"Garden shop <orders@tulipfarm.nl>", tracked, ""},
      {"Tulip Farm <news@mail.tulipfarm.nl>", elsewhere, "sender_name_matches"},
      {"=?utf-8?q?M=C3=BCller_Orders?= <a@mueller-garten.de>", "Hello", "sender_name_matches"},
      {"North Sea Ferries <a@nsf.com>", "Hello", "sender_name_matches"},
      {"Orders <a@tulip-farm.nl>", "Yours, Tulip Farm", "sender_in_text"},
      {"Tulip Farm <a@tulipfarm.nl>", Link("https://www.tulipfarm.com/"), "sender_name_matches sender_in_links"},
      {"Tulip Farm <a@tulipfarm.top>", Link("https://tulipfarm.top/", "Tulip Farm"), ""},
      {"a@tulipfarm.nl", Link("https://tulipfarm.nl/"), ""},
      {"Prize Desk <a@tulipfarm.nl>", Link("https://tulipfarm.nl/"), "name_unrelated"},
      {"Prize Desk <prize@tulipfarm.nl>", Link("https://tulipfarm.nl/"), "name_unrelated"},
      {"Prize Desk <root@tulipfarm.nl>", Link("https://tulipfarm.nl/"), "name_unrelated"},
      {"Tulip Farm <a@tulipfarm.nl>", Link("https://192.0.2.7/", "Tulip Farm"), ""},
      {"a@tulipfarm-news.nl", Link("https://www.tulipfarm.nl/"), ""},
      {"Orders <orders@tulipfarm.nl>", Link("https://tulipfarm.nl.example.net/"), "links_unrelated"},
      {"Mail Support <a@mail-desk.com>", "Hello", "name_unrelated"},
      {"Jo Ek <jo@mail-desk.com>", "Hello", ""},
      {"Cron Daemon <root@mail-desk.com>", "Hello", ""},
      {"Copy Station <noreply@mail-desk.com>", "Hello", ""},
      {"Ann Lee <a.lee@tulipfarm.nl>", "Hello", ""},
      {"郁金香 <a@tulipfarm.cn>", "Hello", ""},
      {"Gmail <a@gmail.com>", elsewhere, ""},
      {"Example <a@example.org>", "Yours, Example", ""},
      {"Tulip <a@tulip.web.app>", "Hello", ""},
  };
  for (const auto& [from, body, names] : rows) {
    EXPECT_EQ(NamesOfSignals(MailWith({{"From", from}}, body), true), names) << from;
  }
}

TEST(Signals, WithOneCauseCountOnceAndByTheStrongest) {
  struct Row {
    Fields fields;
    std::string body;
    std::string_view counted;
    std::string_view uncounted;
  };
  const std::string picture = Link("https://example.com/", "<img src=a.png>");
  const Row rows[] = {
      {{{"Reply-To", "jo@gmail.com"}}, "Answer to jo@gmail.com", "reply_to_freemail", "contact_freemail"},
      {{{"Reply-To", "jo@gmail.com"}}, "Hello", "reply_to_freemail", "name_unrelated"},
      {{{"From", "jo@gmx.de"}, {"Reply-To", "jo@gmail.com"}}, "Hello", "reply_to_elsewhere", "reply_to_freemail"},
      {{{"From", "Netflix <a@example.com>"}}, Link("https://other.test/"), "name_of_brand", "links_unrelated"},
      {{}, picture + picture + picture, "image_only", "links_all_the_same"},
      {{}, picture + "<p hidden>" + std::string(400, 'x'), "image_only", "hidden_text"},
      {{{"Subject", "COOLING HAS FAILED"}, {"Importance", "high"}}, "Hello", "subject_in_capitals", "high_priority"},
      {{}, Link("https://other.test/"), "name_unrelated", "links_unrelated"},
  };
  for (const Row& row : rows) {
    std::map<std::string, double> points;
    for (const mail::Reason& reason : SignalsOf(MailWith(row.fields, row.body))) points[reason.name] = reason.weight;
    EXPECT_GT(points.at(std::string(row.counted)), 0) << row.counted;
    EXPECT_EQ(points.at(std::string(row.uncounted)), 0) << row.uncounted;
  }
}

TEST(Signals, CountABrandHalfBehindTheSendersOwnName) {
  const auto points_of = [](const std::string& name) {
    return PointsOfSignals(SignalsOf(MailWith({{"From", name + " <sales@tulipfarm.nl>"}})));
  };
  EXPECT_GT(points_of("Tulip Farm at Walmart"), 0);
  EXPECT_DOUBLE_EQ(2 * points_of("Tulip Farm at Walmart"), points_of("Walmart Tulip Farm"));
}

TEST(Signals, AreNotSparedByAHeaderFieldAlone) {
  const std::string text = "Write to agent@gmail.com";
  EXPECT_EQ(NamesOfSignals(MailWith({{"List-Unsubscribe", "<mailto:a@example.com>"}}, text)), "contact_freemail");
  EXPECT_EQ(NamesOfSignals(MailWith({{"In-Reply-To", "<0@example.org>"}}, text)), "contact_freemail");
  EXPECT_EQ(NamesOfSignals(MailWith({{"In-Reply-To", "<0@example.org>"}}, text + "\r\n> Whom can I ask?")), "");
}

TEST(Signals, LetAnInvitationNameItsGuest) {
  const auto names_with = [](const std::string& attendee) {
    return NamesOfSignals(
        MailWith({{"Subject", "Planting (alice@example.org)"}, {"Content-Type", "multipart/alternative; boundary=b"}},
                 "--b\r\n\r\nPlanting\r\n--b\r\nContent-Type: text/calendar\r\n\r\nBEGIN:VCALENDAR\r\n"
                 "ATTENDEE;RSVP=TRUE:mailto:" +
                     attendee + "\r\nEND:VCALENDAR\r\n--b--\r\n"));
  };
  EXPECT_EQ(names_with("Alice@exa\r\n mple.org"), "");
  EXPECT_EQ(names_with("bob@example.org"), "subject_names_recipient");
}

TEST(Signals, SpeakForNoSenderThatIsForgedOrBlocked) {
  const auto points_beside = [](std::vector<mail::Reason> reasons, bool is_distrusted = false) {
    reasons.push_back({.name = "sender_in_links", .weight = -1});
    WithdrawCreditOfBadSender(is_distrusted, &reasons);
    return PointsOfSignals(reasons);
  };
  EXPECT_EQ(points_beside({}), -1);
  EXPECT_EQ(points_beside({}, true), 0);
  EXPECT_EQ(points_beside({{.name = "spf_fail"}, {.name = "dmarc_pass"}}), -1);
  for (const char* name : {"spf_fail", "dmarc_fail", "bad_sender", "dns_domain_list"}) {
    EXPECT_EQ(points_beside({{.name = name}}), 0) << name;
  }
}

TEST(Signals, OfAttachedLinksAreNotDilutedByTheBody) {
  std::string html;
  for (const char* host : {"a", "b", "c", "d"}) html += Link(std::string("https://") + host + ".example.com/");
  const std::string message = MailWith({}, html);
  learn::MailText text = learn::ReadMail(message);
  text.urls.emplace_back(learn::MakeUrl("http://example.web.app/")).attachment = "bill.pdf";
  const std::vector<mail::Reason> reasons = FindSignals(text, *DomainLists::Make());
  ASSERT_FALSE(reasons.empty());
  EXPECT_EQ(reasons.front().name, "link_to_hosting");
  EXPECT_EQ(reasons.front().detail, "example.web.app in \"bill.pdf\"");
}

// It fails after a change of the table, until `make model` has run.
TEST(Signals, HaveFittedPointsWithinTheirLimits) {
  for (const Signal& signal : kSignals) {
    const std::optional<double> points = learn::GeneralModel::BuiltIn().PointsOfSignal(signal.name);
    ASSERT_TRUE(points.has_value()) << signal.name;
    EXPECT_GE(*points / signal.limit, 0) << signal.name;
    EXPECT_LE(*points / signal.limit, 1) << signal.name;
    if (signal.limit < 0) EXPECT_LT(learn::GeneralModel::kPointsMax + *points, 6) << signal.name;
  }
}

TEST(Signals, CountTheSendersOwnDomainOnce) {
  EXPECT_EQ(NamesOfSignals(MailWith({{"From", "a@example.shop"}}, Link("https://www.example.shop/"))),
            "from_cheap_tld");
}

TEST(Signals, StayBelowJunkAloneAndBelowTheirLimitTogetherForAnyBytes) {
  const std::string worst =
      MailWith({{"From", "PayPal ,_<a@xqzvbjkqwt.top>"},
                {"Reply-To", "b@gmail.com"},
                {"Subject", "Re: alice@example.org 𝐏𝐚𝐲"},
                {"X-Mailer", "Foxmail 4"}},
               Link("http://192.0.2.1/#alice@example.org", "<img src=a>") +
                   Link("https://google.com/url?sa=D&q=http%3A%2F%2F192.0.2.2") + "$1,000,000 c@gmail.com");
  ASSERT_GE(SignalsOf(worst).size(), 10U);
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  for (int round = 0; round < 500; ++round) {
    std::string mail = worst;
    for (int i = 0; i < round % 30; ++i) {
      mail[random.Below(mail.size())] =
          random.OneIn(2) ? "@.<>\",\n 0"[random.Below(9)] : static_cast<char>(random.Next());
    }
    double sum = 0;
    for (const mail::Reason& reason : SignalsOf(mail)) {
      ASSERT_LE(reason.weight, 5);
      sum += std::max(reason.weight, 0.0);
    }
    ASSERT_LE(sum, kSignalPointsMax + 1e-9);
  }
}

TEST(DisguisedWords, AreNoWordsOfAnyRealScript) {
  const std::pair<std::string_view, std::size_t> rows[] = {{"Yоur аccount is lіmited", 3},
                                                           {"𝐏𝐚𝐲𝐏𝐚𝐥", 1},
                                                           {"pass\u200bword", 1},
                                                           {"Ваш заказ iPhone готов", 0},
                                                           {"Cпасибо", 0},
                                                           {"Η παραγγελία σας, 5 μm", 0},
                                                           {"您的iPhone订单", 0},
                                                           {"می\u200cخواهم", 0},
                                                           {"Ver\u00adsand\u00adbestätigung", 0},
                                                           {"Sale\u200c \u200cnow 👨‍🌾", 0},
                                                           {"\xff\xfe", 0}};
  for (const auto& [text, count] : rows) EXPECT_EQ(CountDisguisedWords(text), count) << text;
}

}  // namespace
}  // namespace filter::signals
