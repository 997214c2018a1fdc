#include "app/sendmail/spool_folder.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/random.h"

namespace app {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::uint64_t kBytesMax = 1 << 20;

mail::LocalMail Mail(std::string subject) {
  return {.date = "Tue, 14 Nov 2023 23:13:20 +0100",
          .sender = "alice@example.test",
          .recipients = {"bob@example.test"},
          .message = "Subject: " + std::move(subject) + "\r\n\r\n"};
}

class SpoolFolderTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(folder_.Make()); }
  void TearDown() override { std::filesystem::remove_all(folder_.path()); }

  std::vector<std::string> Names() const {
    std::vector<std::string> names;
    EXPECT_TRUE(folder_.ForEach([&names](const std::string& name) {
      names.push_back(name);
      return true;
    }));
    return names;
  }
  std::string PathOf(const std::string& name) const { return folder_.path() + "/" + name; }
  // Why a file with this name cannot be taken.
  std::string WhyNot(const std::string& name) const {
    const auto mail = folder_.Read(name, kBytesMax);
    return mail ? "it can" : mail.error().message();
  }

  SpoolFolder folder_{testing::TempDir() + "/spool-" + base::RandomHex(8)};
};

TEST_F(SpoolFolderTest, IsForEverybodyToLeaveMailAndForNobodyToLook) {
  struct stat made{};
  ASSERT_EQ(::stat(folder_.path().c_str(), &made), 0);
  EXPECT_EQ(made.st_mode & 07777, 03733u);
  EXPECT_TRUE(folder_.Make()) << "one that is there stays";
}

TEST_F(SpoolFolderTest, KeepsAMailUntilItIsRemoved) {
  ASSERT_TRUE(folder_.Leave(Mail("one")));
  const std::vector<std::string> names = Names();
  ASSERT_THAT(names, SizeIs(1));
  struct stat file{};
  ASSERT_EQ(::stat(PathOf(names.front()).c_str(), &file), 0);
  EXPECT_EQ(file.st_mode & 07777, 0640u) << "the node reads it as the folder's group";
  const auto mail = folder_.Read(names.front(), kBytesMax);
  ASSERT_TRUE(mail) << mail.error().message();
  EXPECT_EQ(mail->message, Mail("one").message);
  EXPECT_EQ(mail->user_id, ::getuid());
  EXPECT_EQ(folder_.Count()->waiting, 1u);
  EXPECT_TRUE(folder_.Remove(names.front()));
  EXPECT_THAT(Names(), IsEmpty());
  EXPECT_EQ(folder_.Read(names.front(), kBytesMax).error().code(), base::Errc::kNotFound);
}

TEST_F(SpoolFolderTest, HasTheRestOfAMailInItsPlace) {
  ASSERT_TRUE(folder_.Leave(Mail("all")));
  const std::vector<std::string> names = Names();
  mail::LocalMail rest = Mail("rest");
  rest.user_id = 4321;
  ASSERT_TRUE(folder_.Replace(names.front(), rest));
  EXPECT_EQ(Names(), names);
  EXPECT_EQ(*folder_.Read(names.front(), kBytesMax), rest) << "also who wrote it, in a file of the node's own";
}

TEST_F(SpoolFolderTest, SaysThatItIsNotThere) {
  const SpoolFolder none(folder_.path() + "/none");
  EXPECT_EQ(none.Leave(Mail("lost")).error().code(), base::Errc::kNotFound);
  EXPECT_FALSE(none.Count());
}

// What a user could put there to have another's file read or the node held up.
TEST_F(SpoolFolderTest, TakesNothingButFilesThatWereMadeThere) {
  ASSERT_TRUE(folder_.Leave(Mail("linked")));
  const std::string original = Names().front();
  ASSERT_EQ(::link(PathOf(original).c_str(), PathOf("other").c_str()), 0);
  EXPECT_THAT(WhyNot(original), HasSubstr("other hard links"));
  ASSERT_EQ(::unlink(PathOf("other").c_str()), 0);
  EXPECT_EQ(WhyNot(original), "it can");

  ASSERT_EQ(::symlink(PathOf(original).c_str(), PathOf("mail.symlink").c_str()), 0);
  EXPECT_NE(WhyNot("mail.symlink"), "it can");
  ASSERT_EQ(::mkfifo(PathOf("mail.pipe").c_str(), 0644), 0);
  EXPECT_THAT(WhyNot("mail.pipe"), HasSubstr("no regular file"));
  ASSERT_EQ(::mkdir(PathOf("mail.folder").c_str(), 0755), 0);
  EXPECT_THAT(WhyNot("mail.folder"), HasSubstr("no regular file"));
  EXPECT_THAT(folder_.Read(original, 10).error().message(), HasSubstr("too large"));
  std::ofstream(PathOf("mail.text")) << "hello\n";
  EXPECT_THAT(WhyNot("mail.text"), HasSubstr("no mail that sendmail left"));
  if (::geteuid() == 0) {
    ASSERT_EQ(::chown(PathOf(original).c_str(), 4321, 4321), 0);
    EXPECT_THAT(WhyNot(original), HasSubstr("not made in this folder"));
  }
}

TEST_F(SpoolFolderTest, KeepsAsideWhatCannotBeTaken) {
  for (const std::string name : {"mail.text", "mail.folder"}) {
    if (name == "mail.text") std::ofstream(PathOf(name)) << "hello\n";
    if (name == "mail.folder") ASSERT_EQ(::mkdir(PathOf(name).c_str(), 0755), 0);
    const auto aside = folder_.SetAside(name);
    ASSERT_TRUE(aside) << aside.error().message();
    EXPECT_EQ(*aside, "aside." + name.substr(5));
  }
  EXPECT_THAT(Names(), IsEmpty());
  EXPECT_EQ(folder_.Count()->aside, 2u);
}

TEST_F(SpoolFolderTest, CleansUpBehindThoseWhoWereKilled) {
  std::ofstream(PathOf("new.old")) << "Posthorn";
  std::ofstream(PathOf("new.now")) << "Posthorn";
  const timespec long_ago[] = {{.tv_sec = 1'000'000'000, .tv_nsec = 0}, {.tv_sec = 1'000'000'000, .tv_nsec = 0}};
  ASSERT_EQ(::utimensat(AT_FDCWD, PathOf("new.old").c_str(), long_ago, 0), 0);
  EXPECT_THAT(Names(), IsEmpty());
  EXPECT_FALSE(std::filesystem::exists(PathOf("new.old")));
  EXPECT_TRUE(std::filesystem::exists(PathOf("new.now")));
}

TEST_F(SpoolFolderTest, TellsWhoWroteAMailByItsOwner) {
  if (::geteuid() != 0) GTEST_SKIP() << "needs root to become somebody else";
  mail::LocalMail forged = Mail("forged");
  forged.user_id = 0;
  ASSERT_TRUE(folder_.Leave(forged));
  const std::string name = Names().front();
  ASSERT_EQ(::chown(PathOf(name).c_str(), 4321, -1), 0);
  EXPECT_EQ(folder_.Read(name, kBytesMax)->user_id, 4321u);
}

}  // namespace
}  // namespace app
