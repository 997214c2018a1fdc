#include "app/cli/dns/dns_dkim.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/dns/dns_text.h"
#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "node/dns/dns_json.h"

namespace app {

DkimRecords AskForDkimRecords(const Invocation& invocation) {
  DkimRecords dkim;
  const auto answer = invocation.CallNode("dkim.list");
  if (!answer) return dkim;
  dkim.are_known = true;
  dkim.without_key = TextsOf(*answer, "without_key");
  dkim.records = node::DkimRecordsOf(*answer);
  return dkim;
}

base::Result<> AddMissingDkimKey(const Invocation& invocation, const std::string& domain) {
  ASSIGN_OR_RETURN(auto node, invocation.ConnectToNode());
  ASSIGN_OR_RETURN(const auto keys, node.Call("dkim.list", {{"domain", domain}}));
  if (TextsOf(keys, "without_key").empty()) return {};
  RETURN_IF_ERROR(node.Call("dkim.add", {{"domain", domain}}));
  return {};
}

void HaveDkimKeysChecked(const Invocation& invocation) {
  base::Ignore(invocation.CallNode("dkim.check"));  // It looks by itself within minutes.
}

std::string DkimInstructions(const DkimRecords& dkim) {
  if (!dkim.are_known) return WrapParagraph("Run this again while the node is running to see the DKIM records too.");
  std::string text;
  if (!dkim.records.empty()) text = "And for the signatures of your mail (DKIM):\n" + ZoneText(dkim.records);
  if (dkim.without_key.empty()) return text;
  return text + WrapParagraph(fmt::format("Mail of {} leaves without a signature (DKIM): `posthorn dkim add {}`",
                                          fmt::join(dkim.without_key, ", "), dkim.without_key.front()));
}

}  // namespace app
