#include "transfer/file_source.h"

#include <filesystem>
#include <fstream>
#include <map>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include "mail/digest.h"
#include "mail/header/header.h"
#include "transfer/compress_testing.h"

namespace transfer {
namespace {

namespace fs = std::filesystem;

class FileSourceTest : public testing::Test {
 protected:
  FileSourceTest() {
    char name[] = "/tmp/posthorn-mboxes-XXXXXX";
    path_ = ::mkdtemp(name);
  }
  ~FileSourceTest() override { fs::remove_all(path_); }

  void Write(const std::string& name, const std::string& text) const {
    fs::create_directories((path_ / name).parent_path());
    std::ofstream(path_ / name) << text;
  }
  static std::string Mail(const std::string& subject) {
    return "From a@b Tue Nov 14 22:13:20 2023\nSubject: " + subject + "\n\nx\n\n";
  }
  // Mailbox -> bytes of its mails.
  std::map<std::string, std::string> Read() const {
    auto source = FileSource::Open({.mbox = {.path = path_.string()}});
    EXPECT_TRUE(source.has_value()) << source.error().message();
    std::map<std::string, std::string> found;
    const auto folders = source->Folders();
    for (const SourceFolder& folder : *folders) {
      std::string& bytes = found[folder.mailbox];
      const auto mails = source->Mails(folder);
      for (const SourceMail& mail : *mails) bytes += source->Read(folder, mail, 1000).value_or("not read");
    }
    EXPECT_EQ(source->TakeFaults(), std::vector<std::string>{});
    return found;
  }
  static std::string Message(const std::string& subject, int day = 14) {
    return fmt::format("From: a@b\nDate: {} Nov 2023 22:13:20 +0000\nSubject: {}\n\nx\n", day, subject);
  }
  static std::string TakeoutMail(const std::string& subject, const std::string& labels, int day = 14) {
    return fmt::format(
        "From 1@xxx Tue Nov {} 22:13:20 +0000 2023\r\nX-GM-THRID: 1\r\nX-Gmail-Labels: {}\r\n"
        "Subject: {}\r\n\r\nx\r\n\r\n",
        day, labels, subject);
  }
  static std::string ReadpstMessage(const std::string& subject, int number = 7) {
    return fmt::format(
        "From: a@b\nSubject: {0}\nStatus: RO\nContent-Type: multipart/mixed;\n\tboundary=\"{1}{2}_-_-\"\n\n"
        "--{1}{2}_-_-\nContent-Type: text/calendar; name=\"i{2}.ics\"\n\n"
        "PRODID:LibPST v0.6.76\nDTSTAMP:20231114T{2:06}Z\n\n--{1}{2}_-_---\n\n",
        subject, "--boundary-LibPST-iamunique-", number);
  }
  static std::string ReadpstMail(const std::string& subject, int number = 7) {
    return "From \"a@b\" Tue Nov 14 22:13:20 2023\n" + ReadpstMessage(subject, number);
  }
  // Mailbox -> subjects, with a '*' behind those that are read. An error is under the name "error".
  std::map<std::string, std::string> Subjects(const std::string& below = "", const std::string& mailbox = "") {
    auto source = FileSource::Open({.mbox = {.path = path_.string() + below, .mailbox = mailbox}});
    if (!source) return {{"error", source.error().message()}};
    const auto folders = source->Folders();
    if (!folders) return {{"error", folders.error().message()}};
    std::map<std::string, std::string> found;
    mails_.clear();
    for (const SourceFolder& folder : *folders) {
      const auto mails = source->Mails(folder);
      for (const SourceMail& mail : *mails) {
        bytes_ = source->Read(folder, mail, 1000).value_or("Subject: not read\n");
        found[folder.mailbox + folder.use] += mail::Unfold(mail::FindHeader(bytes_, "Subject").value_or("none")) +
                                              (std::ranges::count(mail.flags, "\\Seen") > 0 ? "*" : "");
        mails_.push_back(mail);
      }
    }
    faults_ = source->TakeFaults();
    notes_ = source->TakeNotes();
    return found;
  }

  fs::path path_;
  std::vector<SourceMail> mails_;
  std::string bytes_;  // Of the last one.
  std::vector<std::string> faults_;
  std::vector<std::string> notes_;
};

using Found = std::map<std::string, std::string>;

TEST_F(FileSourceTest, ReadsTheFoldersOfThunderbird) {
  Write("Inbox", Mail("1") + Mail("2"));
  Write("Inbox.msf", "// <!-- <mdb:mork:z v=\"1.4\"/> -->\n");
  Write("Drafts", "");
  Write("Drafts.msf", "x");
  Write("msgFilterRules.dat", "version=\"9\"\n");
  Write("Inbox.sbd/Work", Mail("3"));
  Write("Archives.sbd/2023.sbd/11", Mail("4"));
  EXPECT_EQ(Read(), (Found{{"INBOX", "Subject: 1\n\nx\nSubject: 2\n\nx\n"},
                           {"Drafts", ""},
                           {"INBOX/Work", "Subject: 3\n\nx\n"},
                           {"Archives/2023/11", "Subject: 4\n\nx\n"}}));
}

TEST_F(FileSourceTest, ReadsFilesAsOtherProgramsLayThem) {
  Write("Work/2026", Mail("1"));
  Write("Old.mbox/mbox", Mail("2"));
  Write("Old.mbox/table_of_contents", "x");
  Write("a&AC4-b.mbox", Mail("3"));
  Write("Empty.mbox", "");
  Write("mail-2020.mbox.gz", std::string(Gzipped(Mail("4"))));
  Write("notes.txt", "From now on\n");
  Write("a&AC4-b", Mail("5"));
  const Found found = Read();
  EXPECT_EQ(found.at("Work/2026"), "Subject: 1\n\nx\n");
  EXPECT_EQ(found.at("Old"), "Subject: 2\n\nx\n");
  EXPECT_EQ(found.at("a.b") + found.at("a.b (2)"), "Subject: 5\n\nx\nSubject: 3\n\nx\n") << "two of one name";
  EXPECT_EQ(found.at("Empty"), "");
  EXPECT_EQ(found.at("mail-2020"), "Subject: 4\n\nx\n");
}

TEST_F(FileSourceTest, SaysWhenThereIsNoMbox) {
  Write("a", "x");
  const auto source = FileSource::Open({.mbox = {.path = path_.string()}});
  ASSERT_FALSE(source.has_value());
  EXPECT_TRUE(source.error().message().contains("has no mbox file in it")) << source.error().message();
}

TEST_F(FileSourceTest, PutsTakeoutIntoTheFoldersOfItsLabelsByDate) {
  Write("all.mbox", TakeoutMail("3", "Inbox,Unread", 16) + TakeoutMail("2", "Inbox,Work/A", 15) +
                        TakeoutMail("1", "Trash,Inbox") + TakeoutMail("1", "Trash,Inbox") + Mail("4"));
  EXPECT_EQ(Subjects("/all.mbox"), (Found{{"INBOX", "42*3"}, {"Work/A", "2*"}, {"Trash", "1*1*"}}));
  EXPECT_EQ(bytes_, "Subject: 1\r\n\r\nx\r\n");
  EXPECT_EQ(Subjects("/all.mbox", "Old"), (Found{{"Old", "1*1*42*3"}}));
  EXPECT_THAT(bytes_, testing::HasSubstr("X-Gmail-Labels: Inbox,Unread"));
}

TEST_F(FileSourceTest, TakesAMailOnceThatTakeoutHasInTheFileOfEachLabel) {
  Write("Mail/Inbox.mbox", TakeoutMail("1", "Inbox,Work"));
  Write("Mail/Work.mbox", TakeoutMail("1", "Inbox,Work") + TakeoutMail("2", "Archived,Work"));
  EXPECT_EQ(Subjects(), (Found{{"INBOX", "1*"}, {"Work", "1*2*"}}));
}

TEST_F(FileSourceTest, KnowsAMailOfTakeoutAgainWhenItsLabelsChange) {
  Write("a.mbox", TakeoutMail("1", "Inbox,Unread"));
  Subjects();
  const SourceMail before = mails_.at(0);
  Write("a.mbox", TakeoutMail("1", "Inbox,Opened"));
  Subjects();
  EXPECT_EQ(mails_.at(0).origin, before.origin);
  EXPECT_EQ(before.former_origin,
            mail::DigestOf("mbox of 1700000000000000 X-GM-THRID: 1\r\nX-Gmail-Labels: Inbox,Unread\r\n"
                           "Subject: 1\r\n\r\nx\r\n"))
      << "as released versions have stored it";
}

TEST_F(FileSourceTest, PutsTakeoutInAnUnknownLanguageOnlyIntoANamedMailbox) {
  Write("a.mbox", TakeoutMail("1", "Saapuneet"));
  EXPECT_THAT(Subjects("/a.mbox")["error"], testing::HasSubstr("\"Saapuneet\", is not known"));
  EXPECT_EQ(Subjects("/a.mbox", "Gmail"), (Found{{"Gmail", "1"}}));
  EXPECT_THAT(bytes_, testing::HasSubstr("X-Gmail-Labels: Saapuneet"));
}

TEST_F(FileSourceTest, LeavesAMailboxAsItIsThatOnlyHasMailFromATakeout) {
  Write("mixed", Mail("1") + Mail("2") + TakeoutMail("3", "Trash"));
  Write("served", "From a@b Tue Nov 14 22:13:20 2023\nX-IMAPbase: 7 1\nX-UID: 1\nSubject: 1\n\nx\n\n" +
                      TakeoutMail("2", "Trash") + TakeoutMail("3", "Trash"));
  for (const char* const name : {"/mixed", "/served"}) {
    EXPECT_EQ(Subjects(name), (Found{{"INBOX", "123"}})) << name;
    EXPECT_THAT(bytes_, testing::StartsWith("X-GM-THRID: 1\r\nX-Gmail-Labels: Trash\r\n")) << name;
  }
}

TEST_F(FileSourceTest, DoesNotTakeAnMboxWithoutItsFirstLineForOneMessage) {
  Write("Work", Message("1") + "\n" + Mail("2") + Mail("3"));
  EXPECT_EQ(Subjects(), (Found{{"Work", "23"}}));
  EXPECT_THAT(faults_, testing::ElementsAre(testing::HasSubstr("before the first From line")));
}

TEST_F(FileSourceTest, ReadsEachLayoutOfReadpst) {
  const std::pair<std::string, std::string> layouts[] = {
      {"r/Store/Posteingang/mbox", "r/Store/Gesendete Elemente/mbox00000001"},
      {"k/.Store.directory/.Inbox.directory/Inbox.mbox",
       "k/.Store.directory/.Gesendete Elemente.directory/Gesendete Elemente.mbox"},
      {"f/Inbox.mbox", "f/Gesendete Elemente.mbox"},
      {"e/Store/Inbox/1.eml", "e/Store/Gesendete Elemente/1.eml"},
      {"M/Inbox/1", "M/Gesendete Elemente/1"}};
  for (const auto& [inbox, sent] : layouts) {
    const auto text = inbox.contains("mbox") ? ReadpstMail : ReadpstMessage;
    Write(inbox, text("1", 7));
    Write(sent, text("2", 7));
    const std::string top = "/" + inbox.substr(0, 1);
    EXPECT_EQ(Subjects(top), (Found{{"INBOX", "1*"}, {"Gesendete Elemente\\sent", "2*"}})) << inbox;
    EXPECT_FALSE(bytes_.contains("Status:"));
    const std::vector<SourceMail> before = mails_;
    Write(inbox, text("1", 12345));
    Write(sent, text("2", 678));
    Subjects(top);
    EXPECT_TRUE(std::ranges::equal(mails_, before, {}, &SourceMail::origin, &SourceMail::origin)) << inbox;
  }
}

TEST_F(FileSourceTest, KeepsNamesThatOnlyLookLikeThoseOfReadpst) {
  Write("a/Work/mbox", Mail("1"));
  EXPECT_EQ(Subjects("/a"), (Found{{"Work/mbox", "1"}}));
  Write("c/Work/mbox", "From \"a b\"@c Tue Nov 14 22:13:20 2023\nSubject: 1\n\nx\n");
  EXPECT_EQ(Subjects("/c"), (Found{{"Work/mbox", "1"}}));
  Write("b/Projects/A/mbox", ReadpstMail("1"));
  EXPECT_EQ(Subjects("/b"), (Found{{"Projects/A", "1*"}}));
}

TEST_F(FileSourceTest, RefusesMessagesWhoseAttachmentsLieBesideThem) {
  Write("Inbox/1", ReadpstMessage("1"));
  Write("Inbox/1-offer.pdf", "%PDF");
  EXPECT_THAT(Subjects()["error"], testing::HasSubstr("Inbox/1-offer.pdf is an attachment"));
}

TEST_F(FileSourceTest, PutsMessagesIntoTheMailboxOfTheirFolder) {
  Write("a.eml", Message("2", 15));
  Write("b.EML", Message("1"));
  Write("copy of b.eml", Message("1"));
  Write("Work.mbox", Mail("3"));
  Write("Work/from.eml", Mail("4"));
  Write("Work/saved.txt", Message("5"));
  EXPECT_EQ(Subjects(), (Found{{"INBOX", "112"}, {"Work", "345"}}));
  EXPECT_NE(mails_.at(3).origin, mails_.at(4).origin);
  EXPECT_EQ(Subjects("/a.eml", "Old"), (Found{{"Old", "2"}}));
  EXPECT_EQ(mails_.at(0).date_us, 1'700'086'400'000'000);
  EXPECT_EQ(Subjects("/Work", "Old"), (Found{{"Old", "45"}}));
}

TEST_F(FileSourceTest, ReadsAMessageHoweverItWasSaved) {
  const std::string clean = Message("1");
  std::string mac = clean;
  std::ranges::replace(mac, '\n', '\r');
  std::string wide = "\xff\xfe";
  for (const char c : clean) wide += {c, '\0'};
  for (const std::string& saved : {"\xef\xbb\xbf" + clean, "\r\n\n" + clean, mac, wide, std::string(Gzipped(clean)),
                                   "X-Mozilla-Status: 0000\n" + clean}) {
    Write("a.eml", saved);
    EXPECT_EQ(Subjects(), (Found{{"INBOX", "1"}}));
    EXPECT_EQ(bytes_, clean);
  }
}

TEST_F(FileSourceTest, NamesEveryFileThatItLeavesOut) {
  using testing::HasSubstr;
  Write("a.eml", Message("1"));
  for (const char* const name : {"a.msg", "b.msg", "c.eml", "d.zip", "e.pdf", "f.pdf", ".g", "h.mbox", "i/cur/1"}) {
    Write(name, "x\n");
  }
  Write("j.pst", "!BDN");
  Write("k.eml", "");
  Write("l.txt", "Subject: ideas\n");
  fs::create_directories(path_ / "i/new");
  fs::create_directories(path_ / "i/tmp");
  fs::create_symlink("a.eml", path_ / "m.eml");
  EXPECT_EQ(Subjects(), (Found{{"INBOX", "1"}}));
  EXPECT_THAT(faults_,
              testing::ElementsAre(HasSubstr("b.msg is left out: it is an Outlook"), HasSubstr("c.eml"),
                                   HasSubstr("d.zip is left out: it is an archive"), HasSubstr("i/cur"),
                                   HasSubstr("i/new"), HasSubstr("j.pst is left out: it is a PST"),
                                   HasSubstr("k.eml is left out: it is empty"), HasSubstr("h.mbox is no mbox")));
  EXPECT_THAT(notes_, testing::UnorderedElementsAre(HasSubstr("a.msg"), HasSubstr("(2): e.pdf, f.pdf"), HasSubstr(".g"),
                                                    HasSubstr("l.txt"), HasSubstr("m.eml")));
}

}  // namespace
}  // namespace transfer
