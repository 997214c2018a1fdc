// posthorn calendar

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/operations/calendars/collections.h"
#include "admin/operations/calendars/rooms.h"
#include "app/cli/calendars/files.h"
#include "app/cli/mail/undelete.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"

namespace app {
namespace {

namespace json = boost::json;

// Gives the command the option --contacts in place of the argument "kind".
Subcommand OfEitherKind(Subcommand command) {
  command.options.push_back(
      {"--contacts", "contacts", CommandOption::Kind::kFlag, "NAME is an address book, and not a calendar"});
  command.run = [run = std::move(command.run)](CommandCall* call) {
    call->arguments["kind"] = call->Flag("contacts") ? "contacts" : "calendar";
    return run(call);
  };
  return command;
}

std::string CollectionLevelCell(const json::object& row, std::string_view name) {
  return TextOf(row, name) + (FlagOf(row, "hidden") ? " (hidden)" : "");
}

std::string CollectionGrantsCell(const json::object& row, std::string_view name) {
  std::vector<std::string> grants;
  for (const json::object& grant : RowsOf(row, name))
    grants.push_back(fmt::format("{} ({})", TextOf(grant, "user"), TextOf(grant, "level")));
  return fmt::to_string(fmt::join(grants, ", "));
}

}  // namespace

// clang-format off
Subcommand CalendarSubcommand() {
  return Group("calendar", "Manage and share calendars and address books", {
      {"list", Of<op::CollectionList>(), {"alice@example.test"}, Table("collections", {{"KIND", "kind"}, {"NAME", "name"},
       {"TITLE", "title"}, {"LEVEL", "level", CollectionLevelCell}, {"SHARED WITH", "grants", CollectionGrantsCell}})},
      OfEitherKind({"create", Of<op::CollectionCreate>(), {"info@example.test holidays --title Holidays"},
                    Say("created {name}")}),
      OfEitherKind({"delete", Of<op::CollectionDelete>(), {"info@example.test holidays"}, Say("removed {name}")}),
      OfEitherKind({"unhide", Of<op::CollectionUnhide>(), {"bob@example.test 4294967297~default"},
                    Say("{name} is shown again")}),
      OfEitherKind({"share", Of<op::CollectionShare>(), {"alice@example.test default bob@example.test read"},
                    Say("{user} has the level {level}")}),
      OfEitherKind({"unshare", Of<op::CollectionUnshare>(), {"alice@example.test default bob@example.test"},
                    Say("the grant of {user} is removed")}),
      {"time-zone", Of<op::CollectionTimeZone>(), {"atrium@example.test America/Los_Angeles"},
       Say("{address} has the time zone: {zone}")},
      DeletedObjectsSubcommand(),
      UndeleteObjectsSubcommand(),
      CalendarImportSubcommand(), CalendarSiteImportSubcommand(), OfEitherKind(CalendarExportSubcommand()),
      {"add-room", Of<op::RoomAdd>(), {"atrium@example.test --name Atrium"},
       Say("{address} is a room for {domains}")},
      {"remove-room", Of<op::RoomRemove>(), {"atrium@example.test"}, Say("{address} is no room any more")},
      {"feeds", Of<op::FeedList>(), {"alice@example.test"}, Table("feeds", {{"ID", "id"}, {"CALENDAR", "calendar"},
       {"CREATED", "created", TimeCell}})},
      {"add-feed", Of<op::FeedAdd>(), {"alice@example.test default"}, Say("{url}")},
      {"revoke-feed", Of<op::FeedRevoke>(), {"alice@example.test 3f9a0c71d2e4"}, Say("revoked the feed {id}")},
  }, {"list alice@example.test", "share alice@example.test default bob@example.test read"},
  "{}\nA team's members have its calendars and address books by their rights in `posthorn acl`.");
}
// clang-format on

}  // namespace app
