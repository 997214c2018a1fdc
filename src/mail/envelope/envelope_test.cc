#include "mail/envelope/envelope.h"

#include <fstream>
#include <iterator>
#include <utility>

#include <gtest/gtest.h>

#include "base/bytes.h"

namespace mail {
namespace {

Envelope FullEnvelope() {
  return Envelope{
      .id = "0123456789abcdef",
      .sender = "alice@example.test",
      .recipients = {{.address = "bob@example.test", .notify = kNotifySuccess | kNotifyDelay, .original = ""},
                     {.address = "j\xc3\xb6rg@example.test", .original = "rfc822;joerg@example.test"}},
      .aliases = {"info@example.test", "joerg@example.test"},
      .fields = "X-Posthorn-Verdict: suspect; score 7.0\r\n",
      .smtputf8 = true,
      .body = BodyType::kBinary,
      .cls = Class::kUnjudged,
      .dsn_return = DsnReturn::kHeaders,
      .envelope_id = "QQ314159",
      .client_ip = "2001:db8::1",
      .helo = "client.example",
      .auth_account = "alice@example.test",
      .protocol = "UTF8SMTPSA",
      .received = base::WallTime(std::chrono::microseconds(1'700'000'000'123'456)),
      .origin = Origin::kSubmission,
      .owner = {.address = "alice@example.test"}};
}

Envelope EnvelopeOfList() {
  Envelope envelope = FullEnvelope();
  envelope.recipients.push_back({.address = "carol@example.test", .sent_to = "staff@example.test"});
  envelope.recipients.push_back({.address = "dave@example.test", .sent_to = "staff@example.test"});
  return envelope;
}

Envelope InOldForm(Envelope envelope) {
  envelope.form = Form::kOld;
  return envelope;
}

Envelope EnvelopeWithEachRole() {
  Envelope envelope = FullEnvelope();
  for (std::uint8_t role = 0; role <= std::to_underlying(kLastRole); ++role)
    envelope.recipients.push_back({.address = "one@example.test", .role = static_cast<Role>(role)});
  envelope.recipients.push_back({.address = "team@a.test", .role = Role::kListRest, .list_note = "0ann@a.test"});
  envelope.recipients.push_back({.address = "vault@a.test", .role = Role::kArchive, .shard = "1.2@shards.invalid"});
  envelope.origin = kLastOrigin;
  envelope.owner = {decltype(Owner::id)(0x700000009), "cy@example.test"};
  envelope.redirectors = {"bob@example.test", "cy@example.test"};
  return envelope;
}

TEST(Envelope, TheGoldenOneIsReadAndWritten) {
  std::ifstream file("test/golden/envelope-4", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  EXPECT_EQ(DecodeEnvelope(golden).value_or(Envelope()), InOldForm(EnvelopeOfList()));
  std::string bytes;
  Encode(InOldForm(EnvelopeOfList()), bytes);
  // Version 5 adds a role and an empty note for each recipient.
  EXPECT_EQ(bytes, '\5' + golden.substr(1) + std::string(2 * EnvelopeOfList().recipients.size(), '\0'));
}

TEST(Envelope, KeepsNoAddressOfTheOneThatWasReadBefore) {
  Envelope shorter = EnvelopeOfList();
  shorter.recipients[2].sent_to = shorter.recipients[3].sent_to = "";
  std::string bytes;
  Encode(shorter, bytes);
  Envelope decoded = EnvelopeWithEachRole();
  ASSERT_TRUE(DecodeEnvelope(bytes, &decoded).has_value());
  EXPECT_EQ(decoded, shorter);
}

TEST(Envelope, ReadsBackWhatWasWritten) {
  for (const Envelope& envelope : {Envelope{}, FullEnvelope(), EnvelopeOfList(), EnvelopeWithEachRole()}) {
    std::string bytes;
    Encode(envelope, bytes);
    const auto decoded = DecodeEnvelope(bytes);
    ASSERT_TRUE(decoded.has_value()) << decoded.error().message();
    EXPECT_EQ(*decoded, envelope);
  }
}

// Each version has added its bytes at the end.
TEST(Envelope, OfEachEarlierVersionIsRead) {
  Envelope envelope = InOldForm(FullEnvelope());
  envelope.recipients = {{.address = "ann@a.test"}};
  envelope.aliases.clear();
  envelope.fields.clear();
  std::string bytes;
  Encode(envelope, bytes);
  // Version 5 added a role and a note, 4 a count and an address, 3 the fields, and 2 the count of the aliases.
  for (const std::size_t added_bytes : {2, 2, 1, 1}) {
    bytes.resize(bytes.size() - added_bytes);
    bytes[0] -= 1;
    Envelope decoded = EnvelopeWithEachRole();
    ASSERT_TRUE(DecodeEnvelope(bytes, &decoded).has_value()) << +bytes[0];
    EXPECT_EQ(decoded, envelope) << +bytes[0];
  }
}

TEST(Envelope, TurnsEveryCutIntoAnError) {
  std::string bytes;
  Encode(EnvelopeWithEachRole(), bytes);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const auto decoded = DecodeEnvelope(std::string_view(bytes).substr(0, size));
    ASSERT_FALSE(decoded.has_value()) << size;
    EXPECT_EQ(decoded.error().code(), base::Errc::kCorrupt) << size;
  }
}

TEST(Envelope, RefusesBytesAfterItsEnd) {
  std::string bytes;
  Encode(FullEnvelope(), bytes);
  bytes.push_back('\0');
  EXPECT_FALSE(DecodeEnvelope(bytes).has_value());
}

TEST(Envelope, KeepsTheRolesOfAListInVersion5) {
  Envelope envelope = InOldForm(FullEnvelope());
  envelope.recipients.push_back({.address = "team@a.test", .role = Role::kListRest, .list_note = "0ann@a.test"});
  std::string bytes;
  Encode(envelope, bytes);
  EXPECT_EQ(bytes[0], 5);
  EXPECT_EQ(DecodeEnvelope(bytes).value(), envelope);
}

TEST(Envelope, RefusesAVersionOfTheFuture) {
  std::string bytes;
  Encode(FullEnvelope(), bytes);
  bytes[0] = 7;
  EXPECT_EQ(DecodeEnvelope(bytes).error().code(), base::Errc::kUnsupported);
}

TEST(Envelope, RefusesValuesThatDoNotExist) {
  std::string bytes;
  Encode(FullEnvelope(), bytes);
  for (std::size_t at = 1; at <= 4; ++at) {
    std::string rotten = bytes;
    rotten[at] = '\x40';
    EXPECT_EQ(DecodeEnvelope(rotten).error().code(), base::Errc::kCorrupt) << at;
  }
}

TEST(Envelope, RefusesARoleOrAnOriginThatDoesNotExist) {
  Envelope of_origin = FullEnvelope();
  of_origin.origin = static_cast<Origin>(std::to_underlying(kLastOrigin) + 1);
  Envelope of_role = FullEnvelope();
  of_role.recipients.back().role = static_cast<Role>(std::to_underlying(kLastRole) + 1);
  for (const Envelope& envelope : {of_origin, of_role}) {
    std::string bytes;
    Encode(envelope, bytes);
    EXPECT_EQ(DecodeEnvelope(bytes).error().code(), base::Errc::kCorrupt);
  }
}

TEST(Envelope, TakesNoMemoryForACountItCannotHold) {
  std::string bytes;
  Encode(InOldForm({}), bytes);
  bytes.resize(bytes.size() - 3);  // Both counts, and the length of the fields.
  base::Encoder(bytes).Varint(~std::uint64_t{0} / 2);
  EXPECT_EQ(DecodeEnvelope(bytes).error().code(), base::Errc::kCorrupt);
}

}  // namespace
}  // namespace mail
