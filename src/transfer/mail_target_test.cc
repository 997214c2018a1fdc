// Exports that are repeated, as every night.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>

#include <gtest/gtest.h>
#include <stdlib.h>

#include "transfer/file_source.h"
#include "transfer/maildir_source.h"
#include "transfer/maildir_target.h"
#include "transfer/mbox_target.h"

namespace transfer {
namespace {

namespace fs = std::filesystem;

const ExportScope kWhole{.account = "alice@x.test", .id = std::string(32, 'a'), .is_whole = true};

enum class Kind : std::uint8_t { kMaildir, kDirectories, kMboxes };

// An account is mailboxes with their mails' UIDs; a mail's bytes are its mailbox and UID.
class RepeatedExport : public testing::TestWithParam<Kind> {
 protected:
  using Account = std::map<std::string, std::set<std::uint32_t>>;

  RepeatedExport() {
    char name[] = "/tmp/posthorn-export-XXXXXX";
    path_ = ::mkdtemp(name);
  }
  ~RepeatedExport() override { fs::remove_all(path_); }

  std::unique_ptr<MailTarget> Open(const ExportScope& scope) const {
    if (GetParam() == Kind::kMboxes) {
      auto target = MboxTarget::OpenFolder(path_, scope);
      return target.has_value() ? std::make_unique<MboxTarget>(*std::move(target)) : nullptr;
    }
    const auto layout = GetParam() == Kind::kMaildir ? MaildirLayout::kMaildirPlusPlus : MaildirLayout::kDirectories;
    auto target = MaildirTarget::Open(path_, layout, scope);
    return target.has_value() ? std::make_unique<MaildirTarget>(*std::move(target)) : nullptr;
  }

  static std::string Text(const std::string& mailbox, std::uint32_t uid) {
    return "Subject: " + mailbox + " " + std::to_string(uid) + "\r\n\r\nx\r\n";
  }

  // Returns how many mails were written.
  std::size_t Export(const Account& account, ExportScope scope = kWhole) {
    auto target = Open(scope);
    EXPECT_NE(target, nullptr);
    std::size_t written = 0;
    std::uint32_t validity = first_uid_validity_;
    for (const auto& [name, uids] : account) {
      TargetMailbox mailbox{.name = name, .uid_validity = validity++, .uid_next = uid_next_, .mails = {}};
      for (const std::uint32_t uid : uids) {
        mailbox.mails.push_back({.uid = uid,
                                 .flags = {"\\Seen"},
                                 .date_us = 1'700'000'000'000'000 + uid * 1'000'000,
                                 .size_bytes = Text(name, uid).size(),
                                 .uidl = uidl_});
      }
      EXPECT_TRUE(target->Begin(mailbox).has_value());
      for (const TargetMail& mail : mailbox.mails) {
        if (!*target->NeedsMail(mail)) continue;
        EXPECT_TRUE(target->Add(mail, Text(name, mail.uid)).has_value());
        written += 1;
      }
      EXPECT_TRUE(target->End().has_value());
    }
    EXPECT_TRUE(target->Finish().has_value());
    faults_ = target->TakeFaults();
    return written;
  }

  Account Import() const {
    std::unique_ptr<MailSource> source;
    if (GetParam() == Kind::kMboxes) {
      source = std::make_unique<FileSource>(*FileSource::Open({.mbox = {.path = path_}}));
    } else {
      source = std::make_unique<MaildirSource>(*MaildirSource::Open({.path = path_}));
    }
    Account account;
    const auto folders = source->Folders();
    EXPECT_TRUE(folders.has_value());
    EXPECT_EQ(source->ExportId(), kWhole.id);
    for (const SourceFolder& folder : *folders) {
      const auto mails = source->Mails(folder);
      std::set<std::uint32_t>& uids = account[folder.mailbox];
      for (const SourceMail& mail : *mails) {
        uids.insert(mail.uid);
        std::string wanted = Text(folder.mailbox, mail.uid);
        std::erase(wanted, '\r');
        EXPECT_EQ(source->Read(folder, mail, 1000), wanted);
        EXPECT_EQ(mail.flags, std::vector<std::string>{"\\Seen"});
      }
      EXPECT_EQ(uids.size(), mails->size());
    }
    return account;
  }

  std::string path_;
  std::uint32_t first_uid_validity_ = 5;
  std::uint32_t uid_next_ = 100;
  std::string uidl_;
  std::vector<std::string> faults_;
};

INSTANTIATE_TEST_SUITE_P(Kinds, RepeatedExport, testing::Values(Kind::kMaildir, Kind::kDirectories, Kind::kMboxes));

TEST_P(RepeatedExport, AddsNewMailAndKeepsWhatTheAccountHasLost) {
  const Account monday{{"INBOX", {1, 2, 3}}, {"Work", {1}}, {"Work/Old", {7}}, {"\xc3\x84/b.c", {}}};
  EXPECT_EQ(Export(monday), 5u);
  EXPECT_EQ(Import(), monday);
  EXPECT_EQ(Export(monday), 0u) << "nothing has changed";
  const Account tuesday{{"INBOX", {2, 3, 4}}, {"Work", {1}}, {"\xc3\x84/b.c", {1}}};
  EXPECT_GT(Export(tuesday), 0u);
  EXPECT_EQ(faults_, std::vector<std::string>{});
  const Account both{{"INBOX", {1, 2, 3, 4}}, {"Work", {1}}, {"Work/Old", {7}}, {"\xc3\x84/b.c", {1}}};
  EXPECT_EQ(Import(), both);
  EXPECT_EQ(Export(tuesday), 0u);
  Export({{"INBOX", {}}});
  EXPECT_EQ(Import(), both);
}

TEST_P(RepeatedExport, KeepsTheMailOfAFormerMailboxOfTheSameName) {
  Export({{"INBOX", {1, 2}}});
  first_uid_validity_ += 1;
  Export({{"INBOX", {2}}});
  Export({{"INBOX", {2, 3}}});
  std::string all;
  for (const auto& entry : fs::recursive_directory_iterator(path_)) {
    if (entry.is_regular_file()) all.append(std::istreambuf_iterator<char>(std::ifstream(entry.path()).rdbuf()), {});
  }
  std::string subjects;
  for (std::size_t at = 0; (at = all.find("Subject: INBOX ", at)) != std::string::npos; ++at) subjects += all[at + 15];
  std::ranges::sort(subjects);
  EXPECT_EQ(subjects, "1223");
}

TEST_P(RepeatedExport, GoesOnAfterAMailHasComeBackWithItsUidl) {
  uidl_ = "imported";
  for (const std::uint32_t uid : {1, 2, 3}) EXPECT_EQ(Export({{"INBOX", {uid}}}), 1u);
  EXPECT_EQ(faults_, std::vector<std::string>{});
}

TEST_P(RepeatedExport, OfSomeMailboxesLeavesTheOthers) {
  const Account all{{"INBOX", {1, 2}}, {"Work", {1}}};
  Export(all);
  ExportScope some = kWhole;
  some.is_whole = false;
  Export({{"INBOX", {2, 3}}}, some);
  EXPECT_EQ(Import(), (Account{{"INBOX", {1, 2, 3}}, {"Work", {1}}}));
}

// After a disk was put back from a copy, say.
TEST_P(RepeatedExport, OfANodeThatHasGoneBackTakesNothingAway) {
  const Account before{{"INBOX", {1, 2, 50}}, {"Work", {1}}};
  Export(before);
  uid_next_ = 10;
  Export({{"INBOX", {1}}});
  ASSERT_EQ(faults_.size(), 1u);
  EXPECT_TRUE(faults_[0].contains("gone back to an older state")) << faults_[0];
  EXPECT_EQ(Import(), before);
}

TEST_P(RepeatedExport, OfAnAccountThatWasMadeAnewIsRefused) {
  Export({{"INBOX", {1, 2}}});
  ExportScope other = kWhole;
  other.id = std::string(32, 'b');
  EXPECT_EQ(Open(other), nullptr);
  other = kWhole;
  other.account = "bob@x.test";
  EXPECT_EQ(Open(other), nullptr);
}

// Names that no file can have, or that are a Maildir's own.
TEST_P(RepeatedExport, KeepsTheNamesOfAllMailboxes) {
  std::string wide = "x/";
  for (int i = 0; i < 150; ++i) wide += "\xe6\x97\xa5";
  const Account account{{"INBOX", {1}}, {"a/cur", {2}}, {"new", {3}}, {wide, {4}}, {"Old/inbox", {5}}, {"a ", {6}}};
  Export(account);
  EXPECT_EQ(Import(), account);
  Export(account);
  EXPECT_EQ(Import(), account);
}

}  // namespace
}  // namespace transfer
