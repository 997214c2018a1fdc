#include "jmap/api/collection.h"

#include <algorithm>
#include <compare>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "gateway/account_records.h"
#include "jmap/api/state_history.h"

namespace jmap {
namespace {

using async::Task;
using Records = std::vector<json::object>;
// Shared by the methods of the type.
using SharedCollection = std::shared_ptr<const Collection>;

std::string HistoryKey(const Call& call, std::string_view type) {
  return fmt::format("{}/{}", type, call.account->id);
}

std::string_view IdOfRecord(const json::object& record) {
  return record.at("id").as_string();
}

// Reading must work on a full volume too. A state that could not be stored only makes a client read everything again.
Task<std::string> RememberState(const Call* call, std::string_view type, RecordDigests records) {
  base::Ignore(co_await gateway::UpdateRecord<StateHistory>(call->context->client(), call->context->user().account,
                                                            HistoryKey(*call, type),
                                                            [&records](std::optional<StateHistory>& history) {
                                                              if (!history && !records.empty()) history.emplace();
                                                              if (history) history->Add(records);
                                                              return base::Result<>();
                                                            }));
  co_return StateOf(records);
}

Task<Outcome<Changes>> FindChanges(const Call* call, std::string_view type, ChangesRequest request,
                                   const Records* records) {
  RecordDigests now = DigestRecords(*records);
  if (StateOf(now) == request.since_state) co_return Changes{.new_state = std::move(request.since_state)};
  ASSIGN_OR_CO_RETURN(const std::optional<StateHistory> history,
                      co_await gateway::ReadRecord<StateHistory>(call->context->client(), call->context->user().account,
                                                                 HistoryKey(*call, type)));
  std::optional<RecordDigests> known = history.value_or(StateHistory()).Find(request.since_state);
  if (!known) co_return CannotCalculateChanges();
  Changes changes = AdvanceTowards(&*known, now, request.changes_max);
  co_await RememberState(call, type, *std::move(known));
  co_return changes;
}

// Numbers and strings compare like their keys, and null comes first.
std::string SortKeyOf(const json::value* value, Collation collation) {
  if (value != nullptr && value->is_string()) return CollationKey(collation, value->get_string());
  const std::optional<std::int64_t> number = value == nullptr ? std::nullopt : IntOf(*value);
  return number ? fmt::format("{:017}", *number + kIntMax) : std::string();
}

Task<Outcome<std::vector<std::string>>> FindResults(const Collection* collection, Context* context,
                                                    const Records* records, const Filter* filter,
                                                    const std::vector<Comparator>* sort) {
  std::vector<std::string_view> properties;
  for (const Comparator& comparator : *sort) {
    const auto found = std::ranges::find(collection->sorts, comparator.property, &Collection::Sort::first);
    if (found == collection->sorts.end()) co_return Failure("unsupportedSort");
    properties.push_back(found->second);
  }
  const auto matches = [&](const json::object& record) {
    return Evaluate(*filter,
                    [&](const json::object& condition) { return collection->matches(*context, condition, record); });
  };
  CO_RETURN_IF_ERROR(matches(json::object()));
  std::vector<std::vector<std::string>> rows;  // The sort keys, and then the id.
  for (const json::object& record : *records) {
    if (context->turn().IsOver()) co_await context->turn().Pass();
    ASSIGN_OR_CO_RETURN(const bool is_match, matches(record));
    if (!is_match) continue;
    std::vector<std::string>& row = rows.emplace_back();
    for (std::size_t i = 0; i < sort->size(); ++i)
      row.push_back(SortKeyOf(record.if_contains(properties[i]), (*sort)[i].collation));
    row.emplace_back(IdOfRecord(record));
  }
  std::ranges::sort(rows, [sort](const std::vector<std::string>& a, const std::vector<std::string>& b) {
    const auto i = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
    return i < a.size() && (a[i] < b[i]) == (i == sort->size() || (*sort)[i].is_ascending);
  });
  std::vector<std::string> ids;
  ids.reserve(rows.size());
  for (std::vector<std::string>& row : rows) ids.push_back(std::move(row.back()));
  co_return ids;
}

Task<Reply> GetRecords(SharedCollection collection, Call* call) {
  ASSIGN_OR_CO_RETURN(const GetRequest request, ReadGet(call, collection->properties));
  ASSIGN_OR_CO_RETURN(Records records, co_await collection->read(call->context, call->account));
  if (!request.ids) CO_RETURN_IF_ERROR(CheckGetSize(*call, records.size()));
  std::string state;
  if (collection->has_changes) {
    state = co_await PublishState(call, collection->type, &records);
  } else {
    state = StateOf(DigestRecords(records));
  }
  std::vector<std::string> not_found = request.ids.value_or(std::vector<std::string>());
  json::array list;
  for (json::object& record : records) {
    if (!request.ids || std::erase(not_found, IdOfRecord(record)) > 0)
      list.push_back(SelectProperties(std::move(record), request));
  }
  co_return GetResponse(*call, state, std::move(list), not_found);
}

Task<Reply> GetRecordChanges(SharedCollection collection, Call* call) {
  ASSIGN_OR_CO_RETURN(const ChangesRequest request, ReadChanges(call));
  ASSIGN_OR_CO_RETURN(const Records records, co_await collection->read(call->context, call->account));
  ASSIGN_OR_CO_RETURN(const Changes changes, co_await FindChanges(call, collection->type, request, &records));
  json::object response = ChangesResponse(*call, request, changes);
  response.insert(collection->more_in_changes.begin(), collection->more_in_changes.end());
  co_return response;
}

Task<Reply> QueryRecords(SharedCollection collection, Call* call) {
  ASSIGN_OR_CO_RETURN(const QueryRequest request, ReadQuery(call));
  ASSIGN_OR_CO_RETURN(const Records records, co_await collection->read(call->context, call->account));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> results,
                      co_await FindResults(collection.get(), call->context, &records, &request.filter, &request.sort));
  std::string state = co_await PublishState(call, collection->type, &records);
  co_return QueryResponse(*call, request, std::move(state), results);
}

Task<Reply> QueryRecordChanges(SharedCollection collection, Call* call) {
  ASSIGN_OR_CO_RETURN(const QueryChangesRequest request, ReadQueryChanges(call));
  ASSIGN_OR_CO_RETURN(const Records records, co_await collection->read(call->context, call->account));
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> results,
                      co_await FindResults(collection.get(), call->context, &records, &request.filter, &request.sort));
  const ChangesRequest all{.since_state = request.since_state, .changes_max = kIntMax};
  ASSIGN_OR_CO_RETURN(const Changes changes, co_await FindChanges(call, collection->type, all, &records));
  co_return QueryChangesResponse(*call, request, QueryChangesOf(changes, results));
}

Task<Outcome<std::string>> ReadCollectionState(SharedCollection collection, Context* context, const Account* account) {
  ASSIGN_OR_CO_RETURN(const Records records, co_await collection->read(context, account));
  co_return StateOf(DigestRecords(records));
}

}  // namespace

void AddCollection(Api* api, Collection collection) {
  const auto shared = std::make_shared<const Collection>(std::move(collection));
  const auto add = [&](std::string_view verb, Task<Reply> (*run)(SharedCollection, Call*)) {
    const std::string name = fmt::format("{}/{}", shared->type, verb);
    api->Add(Method{name, shared->capability, Method::Access::kReads, std::bind_front(run, shared)});
  };
  add("get", GetRecords);
  if (shared->has_changes) add("changes", GetRecordChanges);
  if (shared->matches) add("query", QueryRecords);
  if (shared->matches) add("queryChanges", QueryRecordChanges);
  api->Add(DataType{shared->type, shared->capability, std::bind_front(ReadCollectionState, shared)});
}

Task<std::string> PublishState(const Call* call, std::string_view type, const std::vector<json::object>* records) {
  return RememberState(call, type, DigestRecords(*records));
}

}  // namespace jmap
