#include "smtp/submission/envelope_record.h"

#include <gmock/gmock.h>

#include "gateway/sharing.h"
#include "routing/book_testing.h"

namespace smtp {
namespace {

using testing::ElementsAre;
using testing::Key;

// Each domain that ends in .firm has the archive vault@ there.
class FirmDomains final : public routing::LiveEntries {
 public:
  std::optional<routing::LiveDomain> FindDomain(std::string_view domain) const override {
    if (!domain.ends_with(".firm")) return std::nullopt;
    return routing::LiveDomain{.archive = "vault@" + std::string(domain)};
  }
  routing::SharedEntry FindManaged(std::string_view /*key*/) const override { return nullptr; }
  bool HasDirectory(std::string_view /*domain*/) const override { return false; }
  routing::SharedEntry FindCached(std::string_view /*key*/) const override { return nullptr; }
  async::Task<base::Result<routing::SharedEntry>> AskDirectory(std::string /*key*/) const override {
    co_return nullptr;
  }
};

class EnvelopeRecordTest : public routing::Book {
 protected:
  EnvelopeRecordTest() {
    routing::Sources sources;
    sources.domains = {"site.test"};
    sources.archive = "all@site.test";
    sources.live = std::make_shared<FirmDomains>();
    book_ = Load(sources);
  }

  std::uint32_t Add(mail::Recipient recipient) {
    envelope_.recipients.push_back(std::move(recipient));
    return static_cast<std::uint32_t>(envelope_.recipients.size() - 1);
  }
  std::uint32_t AddArchive(std::string address) {
    return envelope_.archives.emplace_back(
        Add({.address = std::move(address), .notify = mail::kNotifyNever, .role = mail::Role::kArchive}));
  }
  EnvelopeRecords Record() const { return RecordForCopies(*book_, envelope_); }

  std::shared_ptr<const routing::AddressBook> book_;
  RecordedEnvelope envelope_{.sender = "ann@a.firm",
                             .account = "ann@a.firm",
                             .is_sender_ours = true,
                             .recipients = {{.address = "bob@a.firm"},
                                            {.address = "rival@far.test"},
                                            {.address = "otto@home.test", .sent_to = "sales@b.firm"}}};
  const std::string of_sender_ =
      "X-Envelope-From: <ann@a.firm> (account <ann@a.firm>)\r\n"
      "X-Envelope-To: <bob@a.firm>,\r\n <rival@far.test>,\r\n <sales@b.firm>\r\n";
};

TEST_F(EnvelopeRecordTest, EachArchiveLearnsOnlyWhatConcernsItsDomains) {
  const std::uint32_t of_site = AddArchive("all@site.test");
  const std::uint32_t of_a = AddArchive("vault@a.firm");
  const std::uint32_t of_b = AddArchive("vault@b.firm");
  const std::uint32_t of_subscriber = AddArchive("vault@c.firm");
  EnvelopeRecords records = Record();
  EXPECT_THAT(records, ElementsAre(Key(of_site), Key(of_a), Key(of_b), Key(of_subscriber)));
  EXPECT_EQ(records[of_site],
            "X-Envelope-From: <ann@a.firm> (account <ann@a.firm>)\r\n"
            "X-Envelope-To: <bob@a.firm>,\r\n <otto@home.test>,\r\n <rival@far.test>,\r\n <sales@b.firm>\r\n");
  EXPECT_EQ(records[of_a], of_sender_);
  EXPECT_EQ(records[of_b], "X-Envelope-From: <ann@a.firm>\r\nX-Envelope-To: <sales@b.firm>\r\n");
  EXPECT_EQ(records[of_subscriber], "X-Envelope-From: <ann@a.firm>\r\nX-Envelope-To: undisclosed-recipients:;\r\n");
}

TEST_F(EnvelopeRecordTest, ASenderThatAStrangerHasGivenOpensNothingToItsDomain) {
  envelope_.account.clear();
  envelope_.is_sender_ours = false;
  const std::uint32_t of_a = AddArchive("vault@a.firm");
  EXPECT_EQ(Record()[of_a], "X-Envelope-From: <ann@a.firm>\r\nX-Envelope-To: <bob@a.firm>\r\n");
}

TEST_F(EnvelopeRecordTest, TheReceiverOfASentCopyHasItByEachOfItsRecipients) {
  const std::uint32_t copy = Add({.address = "bob@a.firm", .role = mail::Role::kPolicyCopy});
  EXPECT_EQ(Record(), (EnvelopeRecords{{0, of_sender_}, {copy, of_sender_}}));
}

TEST_F(EnvelopeRecordTest, ASenderCannotAvoidItByWritingToTheArchive) {
  const std::uint32_t named = Add({.address = "vault+x@a.firm"});
  const std::uint32_t copy = AddArchive("vault@a.firm");
  EXPECT_THAT(Record(), ElementsAre(Key(named), Key(copy)));
}

TEST_F(EnvelopeRecordTest, ATeamsSentFolderHasNoneAndIsInNone) {
  Add({.address = "desk@a.firm", .role = mail::Role::kTeamSentCopy});
  const std::uint32_t copy = AddArchive("vault@a.firm");
  EXPECT_EQ(Record(), (EnvelopeRecords{{copy, of_sender_}}));
}

}  // namespace
}  // namespace smtp
