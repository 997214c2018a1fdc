#include "jmap/push/collection_states.h"

#include <string_view>
#include <vector>

#include "base/format.h"
#include "base/record.h"
#include "collections/access.h"
#include "mail/digest.h"

namespace jmap {
namespace {

std::string TypeOfCollection(collections::Kind kind) {
  return kind == collections::Kind::kCalendar ? "Calendar" : "AddressBook";
}

}  // namespace

async::Task<base::Result<std::map<std::string, std::string>>> ReadCollectionStates(const Api* api, const Login* login,
                                                                                   const TypeFilter* types) {
  gateway::Client* const client = api->services().mail->client;
  std::map<std::string, std::string> states;
  for (const collections::Kind kind : {collections::Kind::kCalendar, collections::Kind::kAddressBook}) {
    if (types->has_value() && Includes(*types, TypeOfCollection(kind))) states.try_emplace(TypeOfCollection(kind));
  }
  if (states.empty()) co_return std::map<std::string, std::string>();
  // A listing opens no index, so it needs no share in the node's cache.
  collections::Collections all(client, api->services().clock);
  const collections::Access access(&all, login->user);
  ASSIGN_OR_CO_RETURN(const std::vector<collections::View> views, co_await access.List());
  for (const collections::View& view : views) {
    const auto state = states.find(TypeOfCollection(view.collection.key.kind));
    if (state == states.end()) continue;
    base::AppendFormat(&state->second, "{} {} {} {}\n", collections::SyncTokenOf(view.collection.mailbox),
                       collections::ToString(view.level), view.is_hidden, base::EncodeRecord(view.properties));
  }
  for (auto& [type, state] : states) state = mail::HexDigestOf(state);
  co_return states;
}

}  // namespace jmap
