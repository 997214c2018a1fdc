// All mails here are made up by a model.
#include "filter/signals/signals.h"

#include <map>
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

std::string NamesOfSignals(const std::string& mail) {
  std::string names;
  for (const mail::Reason& reason : SignalsOf(mail)) names += (names.empty() ? "" : " ") + reason.name;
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
      {{{"From", "Startups weekly <a@example.com>"}}, ""},
      {{{"From", "PayPal via Users <users@example.com>"}}, ""},
      {{{"From", "\"ann@example.net\" <a@example.com>"}}, "name_of_other_address"},
      {{{"Reply-To", "b@yahoo.co.jp"}}, "reply_to_freemail"},
      {{{"Reply-To", "b@yahoo.example.com"}}, ""},
      {{{"From", "a@gmail.com"}, {"Reply-To", "Ann <A@gmail.com>"}}, ""},
      {{{"From", "a@gmail.com"}, {"Reply-To", "a@example.net"}}, "reply_to_elsewhere"},
      {{{"Reply-To", "b@gmail.com"}, {"List-Post", "<mailto:users@example.com>"}}, ""},
      {{{"To", "undisclosed-recipients:;"}}, "undisclosed_recipients"},
      {{{"To", ""}, {"Cc", "alice@example.org"}}, ""},
      {{{"X-Mailer", "Microsoft Outlook Express 6.00.2600.0000"}}, "obsolete_mailer"},
      {{{"X-Mailer", "Microsoft Outlook 16.0"}}, ""},
      {{{"X-Mailer", "Microsoft Outlook Express 6"}, {"Date", "1 Jun 2009 10:00 +0000"}}, ""},
      {{{"Message-ID", "<4711>"}}, "message_id_malformed"},
      {{{"X-Priority", "1 (Highest)"}}, "high_priority"},
      {{{"Subject", ""}}, "no_subject"},
      {{{"Subject", "For Alice@example.org"}}, "subject_names_recipient"},
      {{{"Subject", "Alice, your tulips"}}, ""},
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
      {Link("https://example.web.app/") + Link("https://bit.ly/x"), "link_to_hosting"},
      {"<p>Hello <img src='https://example.s3.amazonaws.com/logo.png'>", ""},
      {Link("https://example.click/"), "link_to_cheap_tld"},
      {Link("https://192.0.2.77/"), "link_to_ip_address"},
      {Link("https://0xc000024d/"), "link_to_ip_address"},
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

TEST(Signals, OfABounceAreItsOwnLinksAlone) {
  const Fields bounce = {{"From", "MAILER-DAEMON"}};
  EXPECT_EQ(NamesOfSignals(MailWith(bounce, "Your mail said: https://bit.ly/x")), "");
  EXPECT_EQ(NamesOfSignals(MailWith(bounce, Link("https://bit.ly/x"))), "link_to_shortener");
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
               Link("http://192.0.2.1/#alice@example.org", "<img src=a>") + "$1,000,000 c@gmail.com");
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
      ASSERT_LE(reason.weight, 4);
      sum += reason.weight;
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
