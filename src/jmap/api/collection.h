// Collection: /get, /changes, /query and /queryChanges for a type whose records are few and are all read each time,
// such as Identity, EmailSubmission and Quota. docs/design/jmap.md, "Small collections"
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "jmap/api/api.h"
#include "jmap/api/standard_methods.h"

namespace jmap {

// The state of a collection is a digest of its records, so they may be derived from anything, and whoever changes them
// has nothing to count. To answer /changes, the states that clients were given are kept as differences in one record
// of the user's account. That record is only a cache: without it the answer is cannotCalculateChanges.
struct Collection {
  std::string_view type;  // "Identity"
  std::string_view capability;
  std::span<const std::string_view> properties;  // All of them, in static storage.
  // All records of the account, at most a few thousand, each with all its properties.
  std::function<async::Task<Outcome<std::vector<json::object>>>(Context*, const Account*)> read;

  bool has_changes = true;
  json::object more_in_changes{};  // Constant arguments of the /changes response.

  // Null: the type has no /query. It also checks the condition, and is called with an empty record for that alone.
  // Errors: invalidArguments, unsupportedFilter.
  std::function<Outcome<bool>(const Context&, const json::object& condition, const json::object& record)> matches =
      nullptr;
  // The names that a comparator may have, each with the property that it compares: a number, a date or a string.
  using Sort = std::pair<std::string_view, std::string_view>;
  std::vector<Sort> sorts{};
};

// Adds the methods that read, and the data type. The module adds /set itself.
void AddCollection(Api* api, Collection collection);

// For a /set: the state of these records, which is remembered for /changes.
async::Task<std::string> PublishState(const Call* call, std::string_view type,
                                      const std::vector<json::object>* records);

}  // namespace jmap
