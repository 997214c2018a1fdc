#include "app/cli/node/search.h"

#include <string>

#include <boost/json/object.hpp>
#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"

namespace app {
namespace {

std::string SearchStateText(const boost::json::object& status) {
  const std::string state = TextOf(status, "state");
  if (state == "failing") return "failing: " + TextOf(status, "error");
  if (state == "indexing") return fmt::format("indexing, {} messages to go", NumberOf(status, "waiting_messages"));
  if (state == "checking") return "checking the mailboxes that have changed";
  if (state == "current") return "up to date";
  return state + " (search.index)";
}

base::Result<> ShowSearchStatus(const Invocation* invocation, admin::ControlClient* node) {
  ASSIGN_OR_RETURN(const boost::json::object status, node->Call("search.status", {}));
  if (invocation->is_json()) {
    invocation->PrintJson(status);
    return {};
  }
  invocation->Print(
      fmt::format("State      {}\nMailboxes  {} (those under {} need no index)\nMessages   {}\nSize       {} in {}\n",
                  Printable(SearchStateText(status)), NumberOf(status, "mailboxes"),
                  ReadableBytes(NumberOf(status, "mailbox_size_min")), NumberOf(status, "messages"),
                  ReadableBytes(NumberOf(status, "size_bytes")), Printable(TextOf(status, "folder"))));
  return {};
}

base::Result<> RequestSearchRebuild(const Invocation* invocation, admin::ControlClient* node) {
  ASSIGN_OR_RETURN(const boost::json::object begun, node->Call("search.rebuild", {}));
  if (invocation->is_json()) {
    invocation->PrintJson(begun);
  } else {
    invocation->Print("The index is being rebuilt. `posthorn search status` shows the progress.\n");
  }
  return {};
}

}  // namespace

void AddSearchSubcommands(CLI::App* root, Invocation* invocation) {
  CLI::App* const group = root->add_subcommand("search", "Show and rebuild this node's index for IMAP searches");
  group->require_subcommand(1);
  group->footer("Examples:\n  posthorn search status\n  posthorn search rebuild");
  CLI::App* const status = group->add_subcommand("status", "Show the progress and the size of the index");
  status->footer("Examples:\n  posthorn search status\n  posthorn search status --json");
  invocation->SetNodeAction(status, std::bind_front(ShowSearchStatus, invocation));
  CLI::App* const rebuild = group->add_subcommand("rebuild", "Discard the index, and build it again in the background");
  rebuild->footer("Examples:\n  posthorn search rebuild\nSearches find the same mail meanwhile, but take longer.");
  invocation->SetNodeAction(rebuild, std::bind_front(RequestSearchRebuild, invocation));
}

}  // namespace app
