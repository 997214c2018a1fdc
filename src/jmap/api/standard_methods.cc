#include "jmap/api/standard_methods.h"

#include <algorithm>
#include <set>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"
#include "jmap/api/api.h"

namespace jmap {
namespace {

// Far more than a type has, but an Email has one for each header field and form.
constexpr std::size_t kPropertiesMax = 256;

json::object ResponseFor(const Call& call) {
  json::object response;
  if (call.account != nullptr) response["accountId"] = call.account->id;
  return response;
}

void RemoveRepeats(std::vector<std::string>* texts) {
  std::unordered_set<std::string> seen;
  std::erase_if(*texts, [&seen](const std::string& text) { return !seen.insert(text).second; });
}

Outcome<> CheckCount(std::size_t count, std::size_t most, std::string_view limit) {
  if (count <= most) return {};
  return Failure("requestTooLarge", fmt::format("{} objects are more than {}, which is {}", count, limit, most));
}

// Before any of them is copied.
Outcome<> CheckSetSize(const Call& call) {
  return CheckCount(CountChangedObjects(call), call.context->limits().set_objects_max, "maxObjectsInSet");
}

std::vector<SetRequest::Entry> ReadEntries(ObjectReader* arguments, std::string_view name,
                                           bool (*is_id)(std::string_view)) {
  std::vector<SetRequest::Entry> entries;
  const json::object* const map = arguments->Object(name);
  if (map == nullptr) return entries;
  for (const json::key_value_pair& member : *map) {
    if (!is_id(member.key()) || !member.value().is_object()) arguments->Reject(name, "must map ids to objects");
    entries.push_back({std::string(member.key()), member.value().if_object()});
  }
  return entries;
}

template <class Container>
json::value NullIfEmpty(Container container) {
  return container.empty() ? json::value() : json::value(std::move(container));
}

// What /query and /queryChanges have in common. It finishes the reader.
Outcome<> ReadFilterAndSort(Call* call, Filter* filter, std::vector<Comparator>* sort) {
  const json::value* const filter_value = call->arguments.Value("filter");
  const json::value* const sort_value = call->arguments.Value("sort");
  RETURN_IF_ERROR(call->arguments.Finish());
  ASSIGN_OR_RETURN(*filter, ParseFilter(filter_value));
  ASSIGN_OR_RETURN(*sort, ParseSort(sort_value));
  return {};
}

std::optional<std::string> ReadResolvedId(Call* call, std::string_view name) {
  const std::optional<std::string> id = call->arguments.Id(name);
  return id ? call->context->ResolveId(*id).value_or(*id) : id;
}

}  // namespace

// ---- /get ----

bool GetRequest::Wants(std::string_view property) const {
  return !properties || std::ranges::find(*properties, property) != properties->end();
}

Outcome<GetRequest> ReadGet(Call* call, std::span<const std::string_view> known_properties) {
  if (const json::array* const ids = call->arguments.Array("ids")) RETURN_IF_ERROR(CheckGetSize(*call, ids->size()));
  GetRequest request{.ids = call->arguments.Ids("ids"), .properties = call->arguments.Strings("properties")};
  RETURN_IF_ERROR(call->arguments.Finish());
  if (request.ids) {
    for (std::string& id : *request.ids) id = call->context->ResolveId(id).value_or(id);
    RemoveRepeats(&*request.ids);
  }
  if (!request.properties) return request;
  if (request.properties->size() > kPropertiesMax) return Failure("requestTooLarge", "there are too many properties");
  request.properties->insert(request.properties->begin(), "id");
  RemoveRepeats(&*request.properties);
  for (const std::string& property : *request.properties) {
    if (property != "id" && !known_properties.empty() && std::ranges::count(known_properties, property) == 0)
      return InvalidArguments(fmt::format("there is no property {}", base::CutText(property, 255)));
  }
  return request;
}

Outcome<> CheckGetSize(const Call& call, std::size_t count) {
  return CheckCount(count, call.context->limits().get_objects_max, "maxObjectsInGet");
}

json::object SelectProperties(json::object record, const GetRequest& request) {
  if (!request.properties) return record;
  json::object selected;
  for (const std::string& property : *request.properties) {
    if (json::value* const value = record.if_contains(property)) selected.emplace(property, std::move(*value));
  }
  return selected;
}

json::object GetResponse(const Call& call, std::string_view state, json::array list,
                         std::span<const std::string> not_found) {
  json::object response = ResponseFor(call);
  if (call.account != nullptr) response["state"] = state;
  response["list"] = std::move(list);
  response["notFound"] = ArrayOf(not_found);
  return response;
}

// ---- /changes ----

Outcome<ChangesRequest> ReadChanges(Call* call) {
  ObjectReader& arguments = call->arguments;
  const std::uint64_t most = call->context->limits().changes_max;
  // Ltt.rs sets no limit, and passes all the ids on to one /get.
  const std::uint64_t usual = call->context->limits().get_objects_max;
  arguments.Require("sinceState");
  ChangesRequest request{.since_state = arguments.String("sinceState").value_or(""),
                         .changes_max = std::min(arguments.UnsignedInt("maxChanges").value_or(usual), most)};
  if (request.changes_max == 0) arguments.Reject("maxChanges", "must be greater than 0");
  RETURN_IF_ERROR(arguments.Finish());
  return request;
}

json::object ChangesResponse(const Call& call, const ChangesRequest& request, const Changes& changes) {
  json::object response = ResponseFor(call);
  response["oldState"] = request.since_state;
  response["newState"] = changes.new_state;
  response["hasMoreChanges"] = changes.has_more;
  response["created"] = ArrayOf(changes.created);
  response["updated"] = ArrayOf(changes.updated);
  response["destroyed"] = ArrayOf(changes.destroyed);
  return response;
}

Failure CannotCalculateChanges() {
  return Failure("cannotCalculateChanges");
}

// ---- /set and /copy ----

std::size_t CountChangedObjects(const Call& call) {
  std::size_t count = 0;
  for (const std::string_view name : {"create", "update", "destroy", "emails"}) {
    const json::value* const value = call.arguments.object().if_contains(name);
    if (value != nullptr && value->is_object()) count += value->get_object().size();
    if (value != nullptr && value->is_array()) count += value->get_array().size();
  }
  return count;
}

Outcome<SetRequest> ReadSet(Call* call) {
  RETURN_IF_ERROR(CheckSetSize(*call));
  ObjectReader& arguments = call->arguments;
  SetRequest request{.if_in_state = call->account == nullptr ? std::nullopt : arguments.String("ifInState"),
                     .create = ReadEntries(&arguments, "create", IsCreationId),
                     .update = ReadEntries(&arguments, "update", IsIdOrReference),
                     .destroy = arguments.Ids("destroy").value_or(std::vector<std::string>())};
  RETURN_IF_ERROR(arguments.Finish());
  RemoveRepeats(&request.destroy);
  return request;
}

Outcome<> CheckState(const std::optional<std::string>& expected, std::string_view state) {
  if (expected && *expected != state) return Failure("stateMismatch");
  return {};
}

async::Task<Outcome<CopyRequest>> ReadCopy(Call* call) {
  CO_RETURN_IF_ERROR(CheckSetSize(*call));
  ObjectReader& arguments = call->arguments;
  arguments.Require("fromAccountId");
  arguments.Require("create");
  std::string from = arguments.Id("fromAccountId").value_or("");
  if (from == call->account->id) arguments.Reject("fromAccountId", "must differ from accountId");
  CopyRequest request{.if_from_in_state = arguments.String("ifFromInState"),
                      .if_in_state = arguments.String("ifInState"),
                      .create = ReadEntries(&arguments, "create", IsCreationId),
                      .destroys_originals = arguments.Bool("onSuccessDestroyOriginal").value_or(false),
                      .destroy_from_if_in_state = arguments.String("destroyFromIfInState")};
  CO_RETURN_IF_ERROR(arguments.Finish());
  ASSIGN_OR_CO_RETURN(request.from, co_await FindFromAccount(call, std::move(from)));
  co_return request;
}

async::Task<Outcome<const Account*>> FindFromAccount(Call* call, std::string id) {
  Context& context = *call->context;
  Outcome<const Account*> account = co_await context.FindAccount(std::move(id));
  if (!account && account.error().type() == "accountNotFound") co_return Failure("fromAccountNotFound");
  if (account && !context.api().Supports(context, **account, context.api().FindMethod(call->name)->capability))
    co_return Failure("fromAccountNotSupportedByMethod");
  co_return account;
}

void SetResponse::Created(std::string_view creation_id, json::object record) {
  call_->has_changed_something = true;
  call_->context->NoteCreated(std::string(creation_id), std::string(record.at("id").as_string()));
  created_[creation_id] = std::move(record);
}

void SetResponse::Updated(std::string_view id, json::object changed) {
  call_->has_changed_something = true;
  updated_[Resolved(id)] = NullIfEmpty(std::move(changed));
}

void SetResponse::Destroyed(std::string_view id) {
  call_->has_changed_something = true;
  destroyed_.emplace_back(std::string_view(Resolved(id)));
}

void SetResponse::NotCreated(std::string_view creation_id, const Failure& failure) {
  not_created_[creation_id] = Report(failure);
}

void SetResponse::NotUpdated(std::string_view id, const Failure& failure) {
  not_updated_[Resolved(id)] = Report(failure);
}

void SetResponse::NotDestroyed(std::string_view id, const Failure& failure) {
  not_destroyed_[Resolved(id)] = Report(failure);
}

std::string SetResponse::Resolved(std::string_view id) const {
  return call_->context->ResolveId(id).value_or(std::string(id));
}

json::object SetResponse::Report(const Failure& failure) {
  call_->context->LogOnce(call_->name, failure);
  json::object error = failure.ToSetError();
  if (error["type"] == "serverPartialFail") call_->has_changed_something = true;
  return error;
}

json::object SetResponse::Finish(std::optional<std::string> old_state, std::string_view new_state) && {
  json::object rest{{"updated", NullIfEmpty(std::move(updated_))},
                    {"destroyed", NullIfEmpty(std::move(destroyed_))},
                    {"notUpdated", NullIfEmpty(std::move(not_updated_))},
                    {"notDestroyed", NullIfEmpty(std::move(not_destroyed_))}};
  json::object response = std::move(*this).FinishCreations(std::move(old_state), new_state);
  for (json::key_value_pair& member : rest) response.emplace(member.key(), std::move(member.value()));
  return response;
}

json::object SetResponse::FinishCreations(std::optional<std::string> old_state, std::string_view new_state) && {
  json::object response = ResponseFor(*call_);
  if (call_->account != nullptr) {
    response["oldState"] = old_state ? json::value(std::string_view(*old_state)) : json::value();
    response["newState"] = new_state;
  }
  response["created"] = NullIfEmpty(std::move(created_));
  response["notCreated"] = NullIfEmpty(std::move(not_created_));
  return response;
}

json::object SetResponse::FinishCopy(const CopyRequest& request, std::optional<std::string> old_state,
                                     std::string_view new_state) && {
  if (request.destroys_originals) {
    json::array originals;
    for (const SetRequest::Entry& entry : request.create) {
      if (created_.contains(entry.id)) originals.push_back(entry.object->at("id"));
    }
    json::object arguments{{"accountId", request.from->id}, {"destroy", std::move(originals)}};
    if (request.destroy_from_if_in_state) arguments["ifInState"] = *request.destroy_from_if_in_state;
    const std::string_view type = call_->name.substr(0, call_->name.find('/'));
    call_->implicit_calls.push_back({fmt::format("{}/set", type), std::move(arguments), {}});
  }
  json::object response = std::move(*this).FinishCreations(std::move(old_state), new_state);
  response["fromAccountId"] = request.from->id;
  return response;
}

// ---- /query and /queryChanges ----

Outcome<QueryRequest> ReadQuery(Call* call) {
  ObjectReader& arguments = call->arguments;
  const std::uint64_t most = call->context->limits().query_ids_max;
  const std::optional<std::uint64_t> limit = arguments.UnsignedInt("limit");
  QueryRequest request;
  request.window = {.position = arguments.Int("position").value_or(0),
                    .anchor = ReadResolvedId(call, "anchor"),
                    .anchor_offset = arguments.Int("anchorOffset").value_or(0),
                    .limit = std::min(limit.value_or(most), most),
                    .is_limit_ours = !limit || *limit > most};
  request.calculates_total = arguments.Bool("calculateTotal").value_or(false);
  RETURN_IF_ERROR(ReadFilterAndSort(call, &request.filter, &request.sort));
  return request;
}

json::object QueryResponse(const Call& call, const QueryRequest& request, const QueryPage& page) {
  json::object response = ResponseFor(call);
  response["queryState"] = page.state;
  response["canCalculateChanges"] = page.can_calculate_changes;
  response["position"] = page.position;
  response["ids"] = ArrayOf(page.ids);
  if (request.calculates_total) response["total"] = page.total;
  if (request.window.is_limit_ours) response["limit"] = request.window.limit;
  return response;
}

Reply QueryResponse(const Call& call, const QueryRequest& request, std::string state,
                    std::span<const std::string> results) {
  std::optional<std::uint64_t> anchor_index;
  if (const auto anchor = std::ranges::find(results, request.window.anchor.value_or("")); anchor != results.end())
    anchor_index = anchor - results.begin();
  ASSIGN_OR_RETURN(const Slice slice, PlaceWindow(request.window, results.size(), anchor_index));
  QueryPage page{.state = std::move(state), .position = slice.begin, .total = results.size()};
  for (std::uint64_t i = slice.begin; i < slice.end; ++i) page.ids.push_back(results[i]);
  return QueryResponse(call, request, page);
}

Outcome<QueryChangesRequest> ReadQueryChanges(Call* call) {
  ObjectReader& arguments = call->arguments;
  const std::uint64_t most = call->context->limits().changes_max;
  arguments.Require("sinceQueryState");
  QueryChangesRequest request;
  request.since_state = arguments.String("sinceQueryState").value_or("");
  request.changes_max = std::min(arguments.UnsignedInt("maxChanges").value_or(most), most);
  request.up_to_id = ReadResolvedId(call, "upToId");
  request.calculates_total = arguments.Bool("calculateTotal").value_or(false);
  RETURN_IF_ERROR(ReadFilterAndSort(call, &request.filter, &request.sort));
  return request;
}

QueryChanges QueryChangesOf(const Changes& changes, std::span<const std::string> results) {
  QueryChanges answer{.new_state = changes.new_state, .removed = changes.updated, .total = results.size()};
  answer.removed.insert(answer.removed.end(), changes.destroyed.begin(), changes.destroyed.end());
  std::set<std::string_view> changed(changes.created.begin(), changes.created.end());
  changed.insert(changes.updated.begin(), changes.updated.end());
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (changed.contains(results[i])) answer.added.push_back({results[i], i});
  }
  return answer;
}

Reply QueryChangesResponse(const Call& call, const QueryChangesRequest& request, const QueryChanges& changes) {
  if (changes.removed.size() + changes.added.size() > request.changes_max) return Failure("tooManyChanges");
  json::object response = ResponseFor(call);
  response["oldQueryState"] = request.since_state;
  response["newQueryState"] = changes.new_state;
  if (request.calculates_total) response["total"] = changes.total;
  response["removed"] = ArrayOf(changes.removed);
  json::array& added = response["added"].emplace_array();
  for (const QueryChanges::Added& item : changes.added)
    added.push_back(json::object{{"id", item.id}, {"index", item.index}});
  return response;
}

}  // namespace jmap
