// posthorn scheduled: mail that users have submitted over JMAP, and that is not in the queue yet.
#include "admin/operations/scheduled.h"

#include "app/cli/subcommands.h"

namespace app {
namespace {

base::Result<> CancelScheduledMail(CommandCall* call) {
  RETURN_IF_ERROR(call->Confirm("Cancel the mail " + call->Text("id") + " for good?"));
  return Say("canceled {id} of {account}")(call);
}

}  // namespace

// clang-format off
Subcommand ScheduledSubcommand() {
  return Group("scheduled", "List, hold, release and cancel the mail that users have scheduled", {
      {"list", Of<op::ScheduledList>(), {"", "alice@example.test"}, Table("mails", {{"ID", "id"},
       {"ACCOUNT", "account"}, {"DUE", "send_at", TimeCell}, {"STATE", "state"}, {"TO", "first_recipients"},
       {"SUBJECT", "subject"}, {"WHY", "reason"}})},
      {"hold", Of<op::ScheduledHold>(), {"alice@example.test"}, Say("mails of {address} to hold: {held}")},
      {"release", Of<op::ScheduledRelease>(), {"4f2a9c01d3e8b765"}, Say("released {id} of {account}")},
      {"cancel", Of<op::ScheduledCancel>(), {"4f2a9c01d3e8b765", "4f2a9c01d3e8b765 alice@example.test"},
       CancelScheduledMail, {YesOption()}},
  });
}
// clang-format on

}  // namespace app
