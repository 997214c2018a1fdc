#include "deliver/local/archive_copies.h"

#include <vector>

#include <gmock/gmock.h>

#include "store/testing.h"

namespace deliver {
namespace {

using mail::Role;
using testing::ElementsAre;

class ArchivesOfOldMail : public testing::Test {
 protected:
  std::vector<Role> RolesIn(mail::Envelope envelope) const {
    FindArchivesOfOldMail(&site_, &envelope);
    std::vector<Role> roles;
    roles.reserve(envelope.recipients.size());
    for (const mail::Recipient& recipient : envelope.recipients) roles.push_back(recipient.role);
    return roles;
  }

  store::TestNode node_{{}};
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store(), .queue = nullptr}};
  const accounts::Site site_{.mail = &mail_, .addresses = [] {
                               routing::Sources sources{};
                               sources.archive = "vault@a.test";
                               return *routing::AddressBook::Load(sources);
                             }};
  const mail::Recipient ann_{.address = "ann@a.test", .notify = mail::kNotifyNever};
  const mail::Recipient copy_{.address = "vault@a.test", .notify = mail::kNotifyNever};
};

TEST_F(ArchivesOfOldMail, AreToldByTheSettings) {
  EXPECT_THAT(RolesIn({.recipients = {ann_, copy_}}), ElementsAre(Role::kAddressee, Role::kArchive));
  EXPECT_THAT(RolesIn({.recipients = {{.address = "vault@a.test"}}}), ElementsAre(Role::kAddressedArchive));
}

TEST_F(ArchivesOfOldMail, AreNotThoseWhoHaveAnotherRoleOrGetMailOfARule) {
  EXPECT_THAT(RolesIn({.recipients = {{.address = "vault@a.test", .role = Role::kPolicyCopy}}}),
              ElementsAre(Role::kPolicyCopy));
  EXPECT_THAT(RolesIn({.recipients = {copy_}, .origin = mail::Origin::kRule}), ElementsAre(Role::kAddressee));
  EXPECT_THAT(RolesIn({.recipients = {copy_}, .redirectors = {"bob@a.test"}}), ElementsAre(Role::kAddressee));
}

}  // namespace
}  // namespace deliver
