#include "mail/envelope/old_form.h"

#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mail {
namespace {

using testing::ElementsAre;

struct Translation {
  std::string label;
  Envelope typed;
  Envelope marked;  // As the programs before cluster version 7 write it.
};

std::vector<Translation> Translations() {
  const Recipient ann{.address = "ann@a.test"};
  const Recipient postmaster{.address = "root@a.test", .original = "rfc822;postmaster@mx.a.test"};
  const Recipient member{.address = "far@b.test", .role = Role::kListMember, .list_note = "List-Unsubscribe: <x>\r\n"};
  const std::string redirected = "X-Sieve-Redirected-From: bob@a.test\r\nX-Sieve-Redirected-From: cy@a.test\r\n";
  const std::string report = "X-Sieve-Report: failure\r\n";
  const auto plain = [](const std::string& label, Origin origin, const Envelope& marked) {
    Translation row{label, marked, marked};
    row.typed.origin = origin;
    row.typed.owner.address = marked.auth_account;
    return row;
  };
  return {
      plain("another server", Origin::kSmtp, {.client_ip = "192.0.2.1", .helo = "sieve", .protocol = "ESMTPS"}),
      plain("a user", Origin::kSubmission, {.client_ip = "::1", .auth_account = "bob@a.test", .protocol = "ESMTPSA"}),
      plain("LMTP on a socket", Origin::kLmtp, {.protocol = "UTF8LMTP"}),
      plain("JMAP", Origin::kJmap, {.auth_account = "bob@a.test", .protocol = "JMAP"}),
      plain("an invitation", Origin::kCalendar, {.auth_account = "bob@a.test", .protocol = "CalDAV"}),
      plain("a bounce", Origin::kNotice, {.recipients = {ann}}),
      plain("a double bounce", Origin::kPostmasterNotice, {.recipients = {postmaster}}),
      plain("a stranger's ORCPT", Origin::kSmtp, {.recipients = {postmaster}, .client_ip = "192.0.2.1"}),
      plain("a failed script", Origin::kRuleReport, {.recipients = {ann}, .fields = report}),
      plain("a list's copy", Origin::kList, {.sender = "l-bounces@a.test", .recipients = {member}}),
      plain("a DMARC report", Origin::kDmarcReport, {.sender = "dmarc@a.test", .cls = Class::kBulk}),
      plain("a field that quotes", Origin::kNotice, {.fields = "X-Note: X-Sieve-Redirected-From: bob@a.test\r\n"}),
      {"a TLS report", {.origin = Origin::kTlsReport}, {.protocol = "TLSRPT"}},
      {"a vacation reply",
       {.aliases = {"gone@a.test"}, .origin = Origin::kRule, .owner = {.address = "123456789"}},
       {.aliases = {"123456789", "gone@a.test"}, .helo = "e3069283", .protocol = "sieve"}},
      {"a redirect of a user's mail",
       {.fields = redirected,
        .auth_account = "ann@a.test",
        .origin = Origin::kSubmission,
        .owner = {.address = "cy@a.test"},
        .redirectors = {"bob@a.test", "cy@a.test"}},
       {.fields = redirected, .auth_account = "ann@a.test"}},
      {"copies",
       {.recipients = {{.role = Role::kPolicyCopy},
                       {.role = Role::kTeamSentCopy},
                       {.role = Role::kArchive, .shard = "1.2@shards.invalid"}},
        .protocol = "ESMTP"},
       {.recipients = {{.original = "Copy of sent mail"},
                       {.original = "Sent folder"},
                       {.original = "Archive shard 1.2@shards.invalid"}},
        .protocol = "ESMTP"}},
  };
}

TEST(OldForm, EachMarkIsReadAsWhatItMeans) {
  for (const Translation& row : Translations()) {
    Envelope envelope = row.marked;
    ReadMarks(&envelope);
    EXPECT_EQ(envelope, row.typed) << row.label;
  }
}

TEST(OldForm, AnOlderNodeGetsEachMarkThatItActsOn) {
  for (const Translation& row : Translations()) {
    Envelope envelope = WithMarks(row.typed);
    // Version 5 does not store these.
    envelope.origin = {};
    envelope.owner = {};
    envelope.redirectors.clear();
    EXPECT_EQ(envelope, row.marked) << row.label;
  }
}

TEST(OldForm, HasNoRoleThatAnOlderNodeWouldRefuse) {
  for (const Role role : {Role::kArchive, Role::kAddressedArchive, Role::kForwarded, Role::kReturned}) {
    std::string bytes;
    Encode({.recipients = {{.address = "one@a.test", .role = role}}, .form = Form::kOld}, bytes);
    EXPECT_EQ(bytes.front(), 5);
    EXPECT_THAT(DecodeEnvelope(bytes).value().recipients, ElementsAre(Recipient{.address = "one@a.test"}));
  }
}

TEST(OldForm, MarksMeanNothingInATypedEnvelope) {
  for (const Translation& row : Translations()) {
    std::string bytes;
    Encode(row.marked, bytes);
    EXPECT_EQ(DecodeEnvelope(bytes).value(), row.marked) << row.label;
  }
}

}  // namespace
}  // namespace mail
