#include "filter/impersonation/impersonation.h"

#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/record.h"
#include "filter/impersonation/person_name.h"

namespace filter {
namespace {

constexpr std::uint8_t kRegularContact = Contact::kChosen | Contact::kHeard | Contact::kOwnReplies;

// Works at harborview.com with Robert Kuhn.
class AddresseeOfTest final : public Addressee {
 public:
  AddresseeOfTest() {
    Meet("Ines Duarte", "ines@copperline.com", kRegularContact);
    Meet("", "info@meier.de", kRegularContact);
    Meet("", "peter@lange.de", kRegularContact);
    Meet("", "olga.berg@northwind.com", kRegularContact);
    Meet("Tom Walsh", "tom@gmail.com", kRegularContact);
    Meet("Robert Kuhn", "robert@private.org", Contact::kChosen);
    Meet("Lena Fischer", "lena@granitwerk.com", Contact::kChosen);  // Mistyped, so nothing has come from there.
  }
  void Meet(std::string_view name, std::string address, std::uint8_t traits) {
    const std::string key = MakeParty(std::string(name), address).NameKey();
    contacts_.Add({.address = std::move(address), .name_key = key, .traits = traits});
  }

  std::span<const DomainName> own_domains() const override { return own_; }
  const Contacts& contacts() const override { return contacts_; }
  bool HasColleague(std::string_view name_key) const override { return name_key == KeyOfName("Robert Kuhn"); }
  bool IsCorrespondent(std::string_view address) const override { return address == "old@coperline.com"; }
  bool AllowsAuthor() const override { return false; }

 private:
  std::vector<DomainName> own_{DomainName("harborview.com")};
  Contacts contacts_;
};

Claims ClaimsOfHeader(const std::string& header) {
  const auto claims_in = [&header](std::string_view field) {
    std::vector<ClaimedAddress> claims;
    for (Party& party : PartiesIn(header, field, 4)) {
      const std::string domain = party.domain.domain;
      std::vector<std::string> names = party.NameKeys();
      claims.push_back({.party = std::move(party),
                        .names = std::move(names),
                        .is_freemail = domain == "gmail.com" || domain == "ymail.com",
                        .is_service = domain == "tracker.com",
                        .is_proven = field == "From" || domain == "lists.org"});
    }
    return claims;
  };
  return {.authors = claims_in("From"),
          .reply_to = claims_in("Reply-To"),
          .is_reply = IsReply(header),
          .is_bulk = header.contains("List-Id")};
}

std::string ReasonFor(const Claims& claims, const Addressee& addressee = AddresseeOfTest()) {
  return FindImpersonation(claims, addressee).value_or(Impersonation()).reason.name;
}

void ExpectReasons(std::string_view start, const std::vector<std::pair<std::string, std::string>>& rows) {
  for (const auto& [fields, reason] : rows)
    EXPECT_EQ(ReasonFor(ClaimsOfHeader(std::string(start) + fields + "\r\n\r\n")), reason) << fields;
}

TEST(Impersonation, IsAKnownNameAtALookalike) {
  ExpectReasons("From: ", {{"Ines Duarte <x@copperlime.com>", "impersonation"},
                           {"Duarte, Ines <x@mail.copperline.co>", "impersonation"},
                           {"=?utf-8?q?In=C3=AAs_Duarte?= <x@copperline-billing.com>", "impersonation"},
                           {"Ines Duarte <ines@copperline.info>", "impersonation"},
                           {"Ines Duarte <ines@c\u043Epperline.com>", "impersonation"},
                           {"Ines Duarte <ines@copperline.com.relay.net>", "impersonation"},
                           {"Ines Duarte <ines@mx.copperline.com-relay.net>", "impersonation"},
                           {"Robert Kuhn <rk@harborview.com.relay.net>", "impersonation"},
                           {"olga.berg@nortwind.com", "impersonation"},
                           {"Tom Walsh <tom@gmai1.com>", "impersonation"},
                           {"Robert Kuhn <rk@harbourview.com>\r\nList-Id: <x>", "impersonation"},
                           {"Robert Kuhn <rk@harborveiw.com>\r\nReply-To: rk@harborview.com", "impersonation"},
                           {"ines@copperline.com, Robert Kuhn <rk@harborveiw.com>", "impersonation"}});
}

TEST(Impersonation, IsOnlyAWarningWhereHonestMailLooksTheSame) {
  ExpectReasons("From: ", {{"Ines Duarte <ines@copperline.de>", "lookalike_domain"},
                           {"Billing <billing@copperlime.com>", "lookalike_domain"},
                           {"IT <it@harborview-helpdesk.com>", "lookalike_domain"},
                           {"Lena Fischer <lena@granitewerk.com>", "lookalike_domain"},
                           {"Robert Kuhn <news@harborview-mail.com>\r\nList-Id: <x>", "name_of_colleague"},
                           {"Robert Kuhn via Docs <noreply@unknown.com>\r\nList-Id: <x>", "name_of_colleague"},
                           {"Robert Kuhn <rk@gmail.com>", "name_of_colleague"},
                           {"Robert Kuhn <support@copperline.com>", "name_of_colleague"},
                           {"Tom Walsh <tom@ymail.com>", "name_of_correspondent"}});
}

TEST(Impersonation, IsNotFoundInHonestMail) {
  ExpectReasons("From: ", {{"Ines Duarte <ines@copperline.com>", ""},
                           {"Ines Duarte <duarte@invoices.copperline.com>", ""},
                           {"Ines Duarte <old@coperline.com>", ""},
                           {"Sales <sales@copperline.de>", ""},
                           {"Sales <sales@copperline.com.relay.net>", ""},
                           {"Ines Duarte <ines@copperline.com.relay.net>\r\nReply-To: ines@copperline.com", ""},
                           {"Meyer <info@meyer.de>", ""},
                           {"peter@lanke.de", ""},
                           {"Robert Kuhn <robert@private.org>", ""},
                           {"Robert Kuhn <rk@news.harborview.com>", ""},
                           {"Robert Kuhn <notifications@tracker.com>", ""},
                           {"Robert Kuhn <rk@harborview-mail.com>\r\nReply-To: rk@harborview.com", ""},
                           {"Ines Duarte via Chess <chess@lists.org>\r\nReply-To: ines@copperline.com", ""}});
}

TEST(Impersonation, IsFoundInReplyTo) {
  ExpectReasons("From: Ines Duarte <ines@copperline.com>\r\nIn-Reply-To: <1@x>\r\nReply-To: ",
                {{"ines@copperlime.com", "reply_to_lookalike"},
                 {"ines@copperline.com, pay@c0pperline.com", "reply_to_lookalike"},
                 {"ines@copperline-group.com", "reply_to_lookalike"},
                 {"ines@gmail.com", "reply_to_changed"},
                 {"help@copperline-support.com", "reply_to_changed"},
                 {"chess@other.org\r\nList-Id: <x>", "reply_to_changed"},
                 {"chess@lists.org\r\nList-Id: <x>", ""},
                 {"team@copperline.com", ""},
                 {"ticket@tracker.com", ""},
                 {"tom@gmail.com", ""}});
}

TEST(Impersonation, IsNotEndedByAnAnswer) {
  AddresseeOfTest addressee;
  addressee.Meet("Ines Duarte", "ines@copperlime.com", 0);
  EXPECT_EQ(ReasonFor(ClaimsOfHeader("From: Ines Duarte <ines@copperlime.com>\r\n"), addressee), "impersonation");
  EXPECT_EQ(ReasonFor(ClaimsOfHeader("From: Ines Duarte <ines@copperline.com>\r\n"), addressee), "");
}

TEST(Impersonation, IsNotASecondDomainThatTheUserExchangesMailWith) {
  const Claims author = ClaimsOfHeader("From: Ines Duarte <ines@copper-line.com>\r\n");
  const Claims reply_to = ClaimsOfHeader("From: ines@copperline.com\r\nReply-To: sales@copper-line.com\r\n");
  AddresseeOfTest addressee;
  addressee.Meet("", "orders@copper-line.com", Contact::kHeard);
  EXPECT_EQ(ReasonFor(author, addressee), "impersonation");
  EXPECT_EQ(ReasonFor(reply_to, addressee), "reply_to_lookalike");
  addressee.Meet("", "orders@copper-line.com", Contact::kChosen);
  EXPECT_EQ(ReasonFor(author, addressee), "");
  EXPECT_EQ(ReasonFor(reply_to, addressee), "");
}

TEST(Impersonation, IsOnlyAWarningAtASecondDomainWithAGoodRecord) {
  const auto reason_for = [](const std::string& domain, bool is_proven) {
    Claims claims = ClaimsOfHeader("From: Ines Duarte <ines@" + domain + ">\r\n");
    claims.authors.front().has_good_record = true;
    claims.authors.front().is_proven = is_proven;
    return ReasonFor(claims);
  };
  EXPECT_EQ(reason_for("copperline.net", true), "lookalike_domain");
  EXPECT_EQ(reason_for("copperline.net", false), "impersonation");
  EXPECT_EQ(reason_for("copperlime.com", true), "impersonation");
}

TEST(Impersonation, IsNotWhatTheOriginalHasSigned) {
  Claims claims = ClaimsOfHeader("From: Robert Kuhn <rk@harborview-mail.com>\r\n");
  claims.signers = {"harborview.com"};
  EXPECT_EQ(ReasonFor(claims), "");
}

TEST(Impersonation, GoesToJunkWhateverSpeaksForIt) {
  mail::Verdict verdict{
      .score = -10.3, .cls = mail::Class::kKnown, .reasons = {{"correspondent", -4, ""}, {"looks_good", -6.3, ""}}};
  AddImpersonation({.reason = {"impersonation", 2, ""}, .is_junk = true}, 6, 0, &verdict);
  EXPECT_EQ(verdict.cls, mail::Class::kSuspect);
  ASSERT_EQ(verdict.reasons.size(), 2);
  EXPECT_EQ(verdict.score, 7);
  EXPECT_EQ(verdict.reasons.back().weight, 13.3);
}

TEST(Impersonation, IsOutweighedByARuleOfTheOperator) {
  mail::Verdict verdict{.score = -10, .reasons = {{"our_partner", -10, ""}}};
  AddImpersonation({.reason = {"impersonation", 2, ""}, .is_junk = true}, 6, -10, &verdict);
  EXPECT_EQ(verdict.cls, mail::Class::kNormal);
}

TEST(Contacts, StoreNoNameAndStayWithinTheLimitOfAValue) {
  Contacts contacts;
  for (std::uint32_t i = 0; i < Contacts::kEntriesMax + 100; ++i) {
    contacts.Add({.address = "ines@copperline" + std::to_string(i) + ".com",
                  .name_key = "duarte ines",
                  .at = i < 100 ? 0 : 900 * known::kDay});
  }
  const std::string bytes = base::EncodeRecord(contacts);
  EXPECT_LT(bytes.size(), 128u << 10);
  EXPECT_FALSE(bytes.contains("duarte") || bytes.contains("copperline"));
  EXPECT_EQ(contacts.Find("ines@copperline7.com"), nullptr);
  EXPECT_NE(contacts.Find("ines@copperline107.com"), nullptr);
}

}  // namespace
}  // namespace filter
