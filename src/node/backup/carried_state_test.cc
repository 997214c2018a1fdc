#include "node/backup/carried_state.h"

#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "accounts/legal_hold.h"
#include "accounts/lifecycle/tombstone.h"
#include "accounts/profile.h"
#include "admin/accounts/access_digests.h"
#include "node/accounts/erasure.h"
#include "node/backup/set_aside_volumes.h"
#include "node/backup/site_id.h"
#include "store/testing.h"

namespace node {
namespace {

using store::AccountId;
using testing::ElementsAre;

TEST(CarriedState, TakesHoldsPurgesErasuresAndLeaversAndSurvivesItsFile) {
  CarriedState state;
  for (const store::ValueChange& row :
       {accounts::PutRow(SiteId::kKey, SiteId{.id = "ours"}),
        accounts::PutRow("@x.test", accounts::LegalHold{.name = "x.test"}),
        accounts::PutRow(accounts::KeyOf(AccountId(1)), accounts::HoldOrigins()),
        accounts::PutRow(accounts::KeyOf(AccountId(2)), accounts::Tombstone()),
        accounts::PutRow(accounts::KeyOf(AccountId(3)),
                         accounts::Tombstone{.inbox_uid_validity = 7, .is_erased = true}),
        accounts::PutRow("under way", ErasureRow{.account = AccountId(4)})}) {
    state.AddRow({.name = row.name, .bytes = row.bytes.value_or("")});
  }
  EXPECT_EQ(state.site, "ours");
  EXPECT_THAT(state.holds, ElementsAre(testing::Pair("@x.test", testing::_)));
  EXPECT_THAT(state.locked, ElementsAre(AccountId(2), AccountId(3), AccountId(4)));
  EXPECT_THAT(state.erased, ElementsAre(testing::Pair(AccountId(3), 7U), testing::Pair(AccountId(4), 0U)));

  const std::string leaver = base::EncodeRecord(accounts::Profile{.is_offboarded = true});
  state.AddLocked(AccountId(5), {{.name = "profile", .bytes = leaver}});
  state.AddLocked(AccountId(6), {{.name = "profile", .bytes = base::EncodeRecord(accounts::Profile())}});
  const std::string digests = admin::DigestAccess({.values = {{.name = "profile", .bytes = leaver}}});
  state.AddRow({.name = std::string(accounts::Tombstone::kName) + accounts::KeyOf(AccountId(7)),
                .bytes = base::EncodeRecord(accounts::Tombstone{.was_locked = true, .access_digests = digests})});
  EXPECT_THAT(state.offboarded, ElementsAre(AccountId(5), AccountId(7)));

  const store::TestFolder folder;
  NodeConfig config;
  config.data_folder = (folder / "").string();
  EXPECT_TRUE(accounts::IsNotFound(ReadCarriedState(config)));
  ASSERT_TRUE(WriteCarriedState(config, state));
  EXPECT_TRUE(ReadCarriedState(config).value() == state);
}

TEST(SetAsideVolumes, AreOnlyThoseOfThisVolume) {
  const store::TestFolder folder;
  NodeConfig config;
  config.data_folder = (folder / "").parent_path().string();
  const std::string volume = config.VolumePath();
  for (const char* const name : {"volume.mffs", "other.mffs.before-1", "scram.secret.before-1"})
    std::ofstream(folder / name) << "x";
  std::filesystem::create_symlink(folder / "elsewhere", volume + ".before-link");
  EXPECT_EQ(DescribeSetAsideVolumes(config), std::nullopt);
  for (const char* const name :
       {"volume.mffs.before-1", "volume.mffs.restoring", "volume.mffs.moved", "posthorn-check-1", "elsewhere"}) {
    std::ofstream(folder / name) << "x";
    EXPECT_THAT(DescribeSetAsideVolumes(config).value_or(""), testing::HasSubstr(name));
  }
}

}  // namespace
}  // namespace node
