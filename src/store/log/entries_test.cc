#include "store/log/entries.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "store/account_value.h"
#include "store/engine/fresh_ids.h"
#include "store/flags.h"
#include "store/index/rows.h"
#include "store/mail_store.h"
#include "store/site_value.h"

namespace store {
namespace {

DeliverEntry SomeDelivery() {
  DeliverEntry entry;
  entry.date_us = 123;
  entry.ids_kept_hours = 48;
  entry.targets.push_back(
      {.account = 5, .delivery_id = mail::DeliveryId::Queued(1, 2, 3), .prefix = "Return-Path: <>\r\n"});
  entry.targets.push_back({.account = 6, .delivery_id = mail::DeliveryId::Queued(1, 2, 4), .prefix = ""});
  entry.settled.push_back({.queue_partition = 1u << 31, .mark = {.below = 77, .except = {0, 3, 76}}});
  return entry;
}

// Decodes, encodes again and compares; every cut of it must be refused.
template <class Entry>
void ExpectRoundTrip(const char* label, const Entry& entry) {
  const std::string text = EncodeEntry(entry);
  Entry decoded;
  ASSERT_TRUE(DecodeEntry(text, decoded)) << label;
  EXPECT_EQ(EncodeEntry(decoded), text) << label;
  for (std::size_t size = 0; size < text.size(); ++size) {
    EXPECT_FALSE(DecodeEntry(std::string_view(text).substr(0, size), decoded)) << label << " cut at " << size;
  }
  EXPECT_FALSE(DecodeEntry(text + "x", decoded)) << label << " with more behind";
  std::string other_version = text;
  other_version[0] = kEntryVersion + 1;
  EXPECT_FALSE(DecodeEntry(other_version, decoded)) << label;
}

TEST(Entries, HaveTheirVersionByWhetherAQuotaCounts) {
  CopyEntry entry{.from = 3, .to = 4, .uids = {1}};
  EXPECT_EQ(EncodeEntry(entry)[0], 1);
  entry.quota.emplace();
  const std::string text = EncodeEntry(entry);
  EXPECT_EQ(text[0], 2);
  std::string older = text;
  older[0] = 1;
  EXPECT_FALSE(DecodeEntry(older, entry)) << "an older program must not read it as something else";
  ASSERT_TRUE(DecodeEntry(text, entry));
  ASSERT_TRUE(DecodeEntry(EncodeEntry(CopyEntry{.from = 3, .to = 4, .uids = {1}}), entry));
  EXPECT_FALSE(entry.quota.has_value()) << "of the entry that was read before";
}

TEST(Entries, OfDeliveriesToOtherMailboxesAreRefusedByOlderPrograms) {
  DeliverEntry entry = SomeDelivery();
  const std::string plain = EncodeEntry(entry);
  EXPECT_EQ(plain[0], kEntryVersionPlain);
  entry.targets[1].mailbox = 9;
  entry.quota.emplace();
  ExpectRoundTrip("mailboxes", entry);
  const std::string text = EncodeEntry(entry);
  EXPECT_EQ(text[0], kEntryVersionWithMailboxes);
  DeliverEntry decoded;
  ASSERT_TRUE(DecodeEntry(text, decoded));
  EXPECT_EQ(decoded.targets[0].mailbox, 0u);
  EXPECT_EQ(decoded.targets[1].mailbox, 9u);
  ASSERT_TRUE(DecodeEntry(plain, decoded));
  EXPECT_EQ(decoded.targets[1].mailbox, 0u) << "of the entry that was read before";
}

TEST(Entries, OfMailThatGoesStraightToAnotherMailboxAreRefusedByOlderPrograms) {
  DeliverDirectEntry entry{.delivery = SomeDelivery(),
                           .mail_id = "0123456789abcdef",
                           .client_ip = "192.0.2.1",
                           .helo = "x",
                           .auth_account = "",
                           .protocol = "ESMTP",
                           .aliases = {"info@x"},
                           .mark = "mark"};
  EXPECT_EQ(EncodeEntry(entry)[0], kEntryVersionWithMark) << "as before";
  entry.delivery.targets[1].mailbox = 9;
  for (const std::string_view mark : {"mark", ""}) {
    entry.mark = mark;
    ExpectRoundTrip("junk", entry);
    const std::string text = EncodeEntry(entry);
    EXPECT_EQ(text[0], kEntryVersionDirectWithMailboxes);
    DeliverDirectEntry decoded;
    ASSERT_TRUE(DecodeEntry(text, decoded));
    EXPECT_EQ(decoded.mark, mark);
    EXPECT_EQ(decoded.delivery.targets[0].mailbox, 0u);
    EXPECT_EQ(decoded.delivery.targets[1].mailbox, 9u);
  }
}

TEST(Entries, OfDirectDeliveriesAreReadInAllVersions) {
  const DeliverDirectEntry entry{.delivery = SomeDelivery(),
                                 .mail_id = "0123456789abcdef",
                                 .client_ip = "192.0.2.1",
                                 .helo = "x",
                                 .auth_account = "",
                                 .protocol = "ESMTP",
                                 .aliases = {"info@x"}};
  const std::string newest = EncodeEntry(entry);
  std::string with_quota = newest.substr(0, newest.size() - std::string_view("\1\6info@x").size());
  with_quota[0] = 2;
  std::string plain = with_quota.substr(0, with_quota.size() - 4);  // The quota: no limits, no percentages.
  plain[0] = 1;
  DeliverDirectEntry decoded;
  for (const auto& [text, has_quota, aliases] :
       {std::tuple(newest, true, 1u), std::tuple(with_quota, true, 0u), std::tuple(plain, false, 0u)}) {
    ASSERT_TRUE(DecodeEntry(text, decoded)) << int{text[0]};
    EXPECT_EQ(decoded.protocol, "ESMTP");
    EXPECT_EQ(decoded.delivery.quota.has_value(), has_quota);
    EXPECT_EQ(decoded.aliases.size(), aliases);
  }
}

TEST(Entries, OfAnAccountNameItsUidValidityInAVersionThatOlderProgramsStopAt) {
  CredentialsEntry entry{.change = CredentialsChange::kCreateAccount,
                         .address = "a@x",
                         .password_hash = "hash",
                         .scram_keys = "",
                         .uid_validity = 1'800'000'000};
  std::string text = EncodeEntry(entry);
  EXPECT_EQ(text[0], 8) << "the released program reads up to 4, and leaves out what it cannot read below that";
  ExpectRoundTrip("credentials with a UIDVALIDITY", entry);
  CredentialsEntry decoded;
  for (const char version : {'\x08', '\x02'}) {
    text[0] = version;
    ASSERT_TRUE(DecodeEntry(text, decoded)) << int{version};
    EXPECT_EQ(decoded.uid_validity, 1'800'000'000u);
  }
  entry.uid_validity = 0;
  EXPECT_EQ(EncodeEntry(entry)[0], 1) << "as older programs write it";
  ASSERT_TRUE(DecodeEntry(EncodeEntry(entry), decoded));
  EXPECT_EQ(decoded.uid_validity, 0u) << "of the entry that was read before";
  entry.change = CredentialsChange::kReplace;
  entry.uid_validity = 7;
  EXPECT_FALSE(DecodeEntry(EncodeEntry(entry), decoded)) << "of an account that is there";
}

TEST(Entries, RaiseIdsToWhatLeavesSome) {
  const RaiseIdsEntry good{
      .mailbox = 7, .uid_validity = 1'800'000'000, .uid_next = 5'000'000, .modseq = 3 * kModseqsPerEra};
  ExpectRoundTrip("raise ids", good);
  for (const auto& [label, entry] : {std::pair("UIDVALIDITY", RaiseIdsEntry{.uid_validity = UINT32_MAX}),
                                     std::pair("UIDNEXT", RaiseIdsEntry{.uid_next = UINT32_MAX}),
                                     std::pair("within an era", RaiseIdsEntry{.modseq = 5}),
                                     std::pair("MODSEQ", RaiseIdsEntry{.modseq = std::uint64_t{1} << 60})}) {
    RaiseIdsEntry decoded;
    EXPECT_FALSE(DecodeEntry(EncodeEntry(entry), decoded)) << label;
  }
}

TEST(Entries, HaveAscendingPercentages) {
  for (const std::string_view warn_at : {std::string_view("\x02\x50\x50", 3), std::string_view("\x01\x00", 2),
                                         std::string_view("\x0b\x01\x02\x03\x04\x05\x06\x07\x08\x09\x0a\x0b", 12)}) {
    std::string text = EncodeEntry(CopyEntry{.from = 3, .to = 4, .uids = {1}, .quota = EntryQuota()});
    text.pop_back();  // No percentages.
    CopyEntry decoded;
    EXPECT_FALSE(DecodeEntry(text.append(warn_at), decoded));
  }
}

TEST(Entries, OfFilingSharingAndUndeleteAreReadBackAsWritten) {
  const EntryKeep keep{.time_us = 7, .is_expiry = true};
  ExpectRoundTrip("expunge and keep", ExpungeEntry{.mailbox = 3, .uids = {1, 2}, .keep = keep});
  ExpectRoundTrip("move and keep",
                  CopyEntry{.from = 3, .to = 4, .move = true, .uids = {1}, .quota = EntryQuota(), .keep = keep});
  ExpectRoundTrip("delete and keep", DeleteMailboxEntry{.account = 1, .name = "a", .keep = keep});
  const EntryFlags flags{.system = 1, .keywords = {"a"}};
  FileEntry filed{.delivery = SomeDelivery(), .copies = {{0, {}}, {9, flags}}, .quota = EntryQuota()};
  filed.delivery.targets.pop_back();
  ExpectRoundTrip("file", filed);
  ExpectRoundTrip(
      "store shared flags",
      StoreSharedFlagsEntry{.store = {.change = {.mailbox = 3, .flags = flags, .uids = {4}}, .unchanged_since = 9},
                            .scope = {.system = 2, .keywords = false, .seen_mark = "\\Seen-1"}});
  ExpectRoundTrip(
      "stage",
      StageEntry{.append = {.mailbox = 3, .flags = flags}, .time_us = 5, .earlier = {6, 7}, .quota = EntryQuota()});
  ExpectRoundTrip("restore", RestoreEntry{.mailbox = 3, .is_staged = true, .numbers = {9, 2}, .quota = EntryQuota()});
  ExpectRoundTrip("forget", ForgetEntry{.items = {{1, {2, 3}}, {5, {1}}}});
}

TEST(Entries, ThatChangeGrantsAreReadBackAsWrittenAndOnlyThoseHaveTheNewVersion) {
  const EntryGrants grants{.batch_id = 7, .created_us = 8};
  CreateMailboxEntry create{.account = 1, .name = "a/b", .names_max = 9, .use = SpecialUse::kTrash, .grants = grants};
  ExpectRoundTrip("create", create);
  ExpectRoundTrip("rename", RenameMailboxEntry{.account = 1, .from = "a", .to = "b/a", .grants = grants});
  ExpectRoundTrip("change", ChangeMailboxEntry{.account = 1, .name = "a", .new_name = "b/a", .grants = grants});
  ExpectRoundTrip("set UIDs", SetUidsEntry{.mailbox = 3, .uid_validity = 4, .grants = grants});
  EXPECT_EQ(EncodeEntry(create)[0], kEntryVersionWithGrants);
  create.grants.reset();
  EXPECT_EQ(EncodeEntry(create)[0], kEntryVersionWithUse);
}

TEST(Entries, NameNoDeletedMessageTwice) {
  RestoreEntry restore{.mailbox = 3, .numbers = {9, 2, 9}};
  EXPECT_FALSE(DecodeEntry(EncodeEntry(restore), restore));
  ForgetEntry forget{.items = {{1, {2}}, {1, {2}}}};
  EXPECT_FALSE(DecodeEntry(EncodeEntry(forget), forget));
}

TEST(Entries, AreReadBackAsWritten) {
  ExpectRoundTrip("create account", CreateAccountEntry{.address = "a@x", .password_hash = "$y$"});
  ExpectRoundTrip("set password", SetPasswordEntry{.address = "a@x", .password_hash = "$y$"});
  ExpectRoundTrip("credentials", CredentialsEntry{.change = CredentialsChange::kAddKeys,
                                                  .address = "a@x",
                                                  .password_hash = "$y$",
                                                  .scram_keys = "SCRAM-SHA-256$1:a$b:c"});
  ExpectRoundTrip("remove account", RemoveAccountEntry{.address = "a@x"});
  ExpectRoundTrip("swap credentials",
                  SwapCredentialsEntry{.address = "a@x", .old_hash = "$1$", .password_hash = "$y$", .scram_keys = "k"});
  ExpectRoundTrip("rename account", RenameAccountEntry{.account = 7, .to = "b@x"});
  ExpectRoundTrip("forget address", ForgetAddressEntry{.address = "a@x"});
  ExpectRoundTrip("deliver", SomeDelivery());
  const EntryQuota quota{.is_enforced = true,
                         .rule = {.limits = {.bytes = 1u << 30, .mails = 5}, .warn_at = {80, 95, 100}}};
  DeliverEntry under_quota = SomeDelivery();
  under_quota.quota = quota;
  ExpectRoundTrip("deliver under a quota", under_quota);
  ExpectRoundTrip("deliver directly", DeliverDirectEntry{.delivery = under_quota,
                                                         .mail_id = "0123456789abcdef",
                                                         .client_ip = "192.0.2.1",
                                                         .helo = "x",
                                                         .auth_account = "",
                                                         .protocol = "ESMTP",
                                                         .aliases = {"info@x", "sales@x"}});
  DeliverDirectEntry with_mark{.delivery = under_quota, .mark = "digest and recipients"};
  with_mark.delivery.targets.front().delivery_id = mail::DeliveryId::None();
  ExpectRoundTrip("deliver directly, with a mark", with_mark);
  ExpectRoundTrip("close answers",
                  CloseAnswersEntry{.closed = {.indexes = {replog::Index(1), replog::Index(2), replog::Index(900)},
                                               .changed = {{.index = replog::Index(3), .mark = "x"}}}});
  ExpectRoundTrip("append under a quota", AppendEntry{.mailbox = 3, .flags = {}, .date_us = 5, .quota = quota});
  ExpectRoundTrip("copy under a quota", CopyEntry{.from = 3, .to = 4, .uids = {1, 2}, .quota = EntryQuota()});
  ExpectRoundTrip("copy into the trash",
                  CopyEntry{.from = 3, .to = 4, .uids = {1}, .quota = EntryQuota{.is_doubled = true}});
  ExpectRoundTrip("set quota", SetQuotaEntry{.address = "a@x", .own = {.bytes = 0, .mails = {}}});
  ExpectRoundTrip("quota warning",
                  QuotaWarningEntry{.account = 7, .percent = 80, .date_us = -5, .prefix = "Return-Path: <>\r\n"});
  ExpectRoundTrip("create mailbox", CreateMailboxEntry{.account = 1, .name = "a/b", .names_max = 9});
  ExpectRoundTrip("create mailbox with a use",
                  CreateMailboxEntry{.account = 1, .name = "Trash", .names_max = 9, .use = SpecialUse::kTrash});
  ExpectRoundTrip("delete mailbox", DeleteMailboxEntry{.account = 1, .name = "a/b"});
  ExpectRoundTrip("delete mailbox, of an older program",
                  DeleteMailboxEntry{.account = 1, .name = "a/b", .drops_bare_parents = false});
  ExpectRoundTrip("rename mailbox",
                  RenameMailboxEntry{.account = 1, .from = "a", .to = "b", .names_max = 9, .name_bytes_max = 99});
  ExpectRoundTrip("subscribe", SubscribeEntry{.account = 1, .name = "a", .subscribed = true, .names_max = 9});
  ExpectRoundTrip(
      "special mailboxes",
      SpecialMailboxesEntry{
          .account = 1, .names_max = 9, .items = {{SpecialUse::kSent, "Sent"}, {SpecialUse::kTrash, "Trash"}}});
  ExpectRoundTrip("append", AppendEntry{.mailbox = 3, .flags = {.system = 1, .keywords = {"a", "b"}}, .date_us = -5});
  ExpectRoundTrip(
      "store flags",
      StoreFlagsEntry{.mailbox = 3, .change = 2, .flags = {.system = 1, .keywords = {"a"}}, .uids = {1, 2, 9}});
  ExpectRoundTrip("store flags if unchanged",
                  StoreFlagsIfEntry{
                      .change = {.mailbox = 3, .change = 2, .flags = {.system = 1, .keywords = {"a"}}, .uids = {1, 9}},
                      .unchanged_since = 1ull << 62});
  ExpectRoundTrip("copy", CopyEntry{.from = 3, .to = 4, .move = true, .uids = {4000000000u, 4294967295u}});
  ExpectRoundTrip("expunge", ExpungeEntry{.mailbox = 3, .only_deleted = true, .uids = {5}});
  ExpectRoundTrip("purge", PurgeEntry{.mailbox = 3});
  ExpectRoundTrip("site value", SiteValueEntry{.change = SiteValueChange::kPiece,
                                               .name = "dkim/example.org/s1",
                                               .put = ~std::uint64_t{0},
                                               .piece = 7,
                                               .bytes_max = kSiteBytesMax,
                                               .bytes = std::string_view("a\0b", 3)});
  ExpectRoundTrip("site value, removed", SiteValueEntry{.change = SiteValueChange::kRemove, .name = "a"});
  ExpectRoundTrip("import", ImportEntry{.mailbox = 3,
                                        .uid = 501,
                                        .flags = {.system = 1, .keywords = {"a", "b"}},
                                        .date_us = -5,
                                        .origin = "0123456789abcdef",
                                        .uidl = "0000000a4b3c2d1e"});
  ExpectRoundTrip("set UIDs", SetUidsEntry{.mailbox = 3, .uid_validity = 1'700'000'000, .uid_next = 502});
  ExpectRoundTrip(
      "import flags",
      ImportFlagsEntry{.mailbox = 3,
                       .messages = {{.origin = "0123456789abcdef", .flags = {.system = 1, .keywords = {"a"}}},
                                    {.origin = "fedcba9876543210", .flags = {}}}});
}

TEST(Entries, ImportsOfWhatCannotBeAreRefused) {
  ImportEntry import{.mailbox = 3, .uid = 1, .flags = {}, .date_us = 0, .origin = "0123456789abcdef", .uidl = "x"};
  ImportEntry decoded;
  ASSERT_TRUE(DecodeEntry(EncodeEntry(import), decoded));
  const std::string long_uidl(kUidlBytesMax + 1, 'u');
  import.uidl = long_uidl;
  EXPECT_FALSE(DecodeEntry(EncodeEntry(import), decoded)) << "a UIDL that POP3 cannot say";
  import.uidl = "";
  import.origin = "0123456789abcde";
  EXPECT_FALSE(DecodeEntry(EncodeEntry(import), decoded)) << "an origin that is too short";
  import.origin = "0123456789abcdef";
  import.uid = UINT32_MAX;
  EXPECT_FALSE(DecodeEntry(EncodeEntry(import), decoded)) << "a UID after which there is none";
  SetUidsEntry uids{.mailbox = 3, .uid_validity = kImportedUidValidityMax + 1, .uid_next = 0};
  EXPECT_FALSE(DecodeEntry(EncodeEntry(uids), uids)) << "a UIDVALIDITY that leaves none for others";
}

TEST(Entries, FlagsOfImportsNameEachOriginOnce) {
  ImportFlagsEntry decoded;
  const struct {
    const char* label;
    std::vector<std::string_view> origins;
    bool is_taken;
  } rows[] = {
      {"none", {}, true},
      {"ascending", {"0123456789abcdef", "1123456789abcdef"}, true},
      {"one twice", {"0123456789abcdef", "0123456789abcdef"}, false},
      {"descending", {"1123456789abcdef", "0123456789abcdef"}, false},
      {"too short", {"0123456789abcde"}, false},
  };
  for (const auto& row : rows) {
    ImportFlagsEntry entry{.mailbox = 3, .messages = {}};
    for (const std::string_view origin : row.origins) entry.messages.push_back({.origin = origin, .flags = {}});
    EXPECT_EQ(DecodeEntry(EncodeEntry(entry), decoded), row.is_taken) << row.label;
  }
}

TEST(Entries, DamagedOnesAreRefusedOrHarmless) {
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    base::Random random(seed);
    std::string text = random.OneIn(2)
                           ? EncodeEntry(SomeDelivery())
                           : EncodeEntry(CopyEntry{.from = 3, .to = 4, .move = false, .uids = {1, 5, 6, 7, 100}});
    for (std::uint64_t i = 0, flips = 1 + random.Below(4); i < flips; ++i) {
      text[random.Below(text.size())] = static_cast<char>(random.Next());
    }
    DeliverEntry deliver;
    if (DecodeEntry(text, deliver)) EXPECT_LE(deliver.targets.size(), text.size());
    CopyEntry copy;
    if (DecodeEntry(text, copy)) EXPECT_LE(copy.uids.size(), kUidsPerEntryMax);
  }
}

TEST(Uids, AreRangesOnTheWay) {
  struct {
    const char* label;
    std::vector<std::uint32_t> uids;
    std::size_t bytes;
  } rows[] = {
      {"none", {}, 1},
      {"one", {7}, 3},
      {"a run", {1, 2, 3, 4, 5}, 3},
      {"two runs", {1, 2, 9, 10}, 5},
      {"from zero", {0, 1}, 3},
      {"the greatest", {4294967294u, 4294967295u}, 7},
  };
  for (const auto& row : rows) {
    std::string text;
    base::Encoder out(text);
    EncodeUids(row.uids, out);
    EXPECT_EQ(text.size(), row.bytes) << row.label;
    base::Decoder in(text);
    std::vector<std::uint32_t> uids;
    EXPECT_TRUE(DecodeUids(in, 5, uids)) << row.label;
    EXPECT_EQ(uids, row.uids) << row.label;
  }
}

TEST(Entries, OfSiteValuesNameThemByVisibleAsciiAlone) {
  SiteValueEntry decoded;
  for (const std::string& name : {std::string(), std::string("a b"), std::string("a\n"), std::string("\xc3\xbc"),
                                  std::string(kSiteNameBytesMax + 1, 'a')}) {
    EXPECT_FALSE(DecodeEntry(EncodeEntry(SiteValueEntry{.name = name}), decoded)) << name;
  }
  const std::string longest(kSiteNameBytesMax, 'a');
  EXPECT_TRUE(DecodeEntry(EncodeEntry(SiteValueEntry{.name = longest}), decoded));
  const std::string piece(kSitePieceBytes + 1, 'x');
  EXPECT_FALSE(DecodeEntry(EncodeEntry(SiteValueEntry{.name = "a", .bytes = piece}), decoded));
}

TEST(Entries, OfAccountValuesNameEachValueOnceAndKeepToTheirSizes) {
  const auto of = [](std::vector<ChangeValuesEntry::Change> changes, std::uint64_t created_us = kBatchTimeMax) {
    return ChangeValuesEntry{.account = 5,
                             .id = UINT64_MAX,
                             .created_us = created_us,
                             .is_retry = true,
                             .count_max = 6,
                             .bytes_max = 7,
                             .changes = std::move(changes)};
  };
  const std::string longest(kValueNameBytesMax, 'n');
  const std::string too_long = longest + "n";
  const std::string too_large(kValueBytesMax + 1, 'x');
  ExpectRoundTrip("account values", of({{"a", "", kNoRevision}, {"b", std::nullopt, 9}, {longest, "bytes"}}));
  const std::pair<const char*, ChangeValuesEntry> refused[] = {
      {"no change", of({})},
      {"an empty name", of({{""}})},
      {"a long name", of({{too_long}})},
      {"a name twice", of({{"a"}, {"a"}})},
      {"names that descend", of({{"b"}, {"a"}})},
      {"a large value", of({{"a", too_large}})},
      {"a time too late", of({{"a"}}, kBatchTimeMax + 1)},
  };
  ChangeValuesEntry decoded;
  for (const auto& [label, entry] : refused) EXPECT_FALSE(DecodeEntry(EncodeEntry(entry), decoded)) << label;
}

TEST(Uids, HostileRangesAreRefused) {
  struct {
    const char* label;
    std::vector<std::uint64_t> numbers;
  } rows[] = {
      {"more than asked for", {1, 0, 5}},
      {"huge run", {1, 0, std::uint64_t{1} << 60}},
      {"beyond 32 bits", {1, std::uint64_t{1} << 32, 0}},
      {"wrapping", {2, 4294967295u, 0, 0, 0}},
      {"more in two", {2, 1, 2, 1, 2}},
      {"ranges missing", {9, 1, 0}},
  };
  for (const auto& row : rows) {
    std::string text;
    base::Encoder out(text);
    for (const std::uint64_t number : row.numbers) out.Varint(number);
    base::Decoder in(text);
    std::vector<std::uint32_t> uids;
    EXPECT_FALSE(DecodeUids(in, 5, uids)) << row.label;
  }
}

TEST(Watermark, HostileOnesAreRefused) {
  struct {
    const char* label;
    std::vector<std::uint64_t> numbers;
    bool good;
  } rows[] = {
      {"nothing settled", {0, 0}, true},
      {"no exceptions", {5, 0}, true},
      {"the first and the last", {5, 2, 0, 4}, true},
      {"the mark itself", {5, 1, 5}, false},
      {"beyond the mark", {5, 2, 3, 2}, false},
      {"one twice", {5, 2, 3, 0}, false},
      {"wrapping", {5, 2, 3, ~std::uint64_t{0} - 1}, false},
      {"exceptions of nothing", {0, 1, 0}, false},
      {"exceptions missing", {5, 2, 1}, false},
      {"more than may be", {~std::uint64_t{0}, Watermark::kExceptMax + 1}, false},
  };
  for (const auto& row : rows) {
    std::string text;
    base::Encoder out(text);
    for (const std::uint64_t number : row.numbers) out.Varint(number);
    base::Decoder in(text);
    Watermark mark;
    ASSERT_EQ(mark.DecodeFrom(in), row.good) << row.label;
    if (!row.good) continue;
    std::string again;
    base::Encoder out_again(again);
    mark.EncodeTo(out_again);
    EXPECT_EQ(again, text) << row.label;
  }
}

TEST(Flags, AreNormalized) {
  struct {
    const char* label;
    Flags flags;
    std::optional<std::vector<std::string>> keywords;
  } rows[] = {
      {"none", {}, std::vector<std::string>{}},
      {"sorted without case", {.system = 1, .keywords = {"b", "A", "c"}}, std::vector<std::string>{"A", "b", "c"}},
      {"none twice", {.system = 0, .keywords = {"$Junk", "$junk"}}, std::vector<std::string>{"$Junk"}},
      {"unknown system bit", {.system = 32, .keywords = {}}, std::nullopt},
      {"empty keyword", {.system = 0, .keywords = {""}}, std::nullopt},
      {"no atom", {.system = 0, .keywords = {"a b"}}, std::nullopt},
      {"a system flag as keyword", {.system = 0, .keywords = {"\\Seen"}}, std::nullopt},
      {"8 bit", {.system = 0, .keywords = {"\xc3\xbc"}}, std::nullopt},
      {"too long", {.system = 0, .keywords = {std::string(129, 'k')}}, std::nullopt},
      {"as long as may be",
       {.system = 0, .keywords = {std::string(128, 'k')}},
       std::vector<std::string>{std::string(128, 'k')}},
  };
  for (const auto& row : rows) {
    const auto flags = NormalizeFlags(row.flags);
    EXPECT_EQ(flags.has_value(), row.keywords.has_value()) << row.label;
    if (flags.has_value()) EXPECT_EQ(flags->keywords, *row.keywords) << row.label;
  }
}

}  // namespace
}  // namespace store
