// The arguments and responses of the standard methods, RFC 8620 §5.
//
// A method first reads the arguments that it adds from Call::arguments, and then calls its Read function here, which
// reads the standard ones and finishes the reader. Errors of each: invalidArguments, and those that it names.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/api/context.h"
#include "jmap/proto/query.h"

namespace jmap {

// ---- /get ----

struct GetRequest {
  // Each once, with creation ids resolved. Nothing: all records, for which the method calls CheckGetSize().
  std::optional<std::vector<std::string>> ids;
  // Each once, "id" first. Nothing: the type's default.
  std::optional<std::vector<std::string>> properties;

  bool Wants(std::string_view property) const;
};
// With no `known_properties`, the method checks the properties itself. Errors: requestTooLarge.
Outcome<GetRequest> ReadGet(Call* call, std::span<const std::string_view> known_properties = {});
// Errors: requestTooLarge.
Outcome<> CheckGetSize(const Call& call, std::size_t count);
// Leaves the properties that were asked for.
json::object SelectProperties(json::object record, const GetRequest& request);
json::object GetResponse(const Call& call, std::string_view state, json::array list,
                         std::span<const std::string> not_found);

// ---- /changes ----

struct ChangesRequest {
  std::string since_state;
  std::uint64_t changes_max = 0;  // At least 1.
};
Outcome<ChangesRequest> ReadChanges(Call* call);

struct Changes {
  std::string new_state;
  bool has_more = false;
  std::vector<std::string> created{};
  std::vector<std::string> updated{};
  std::vector<std::string> destroyed{};
};
json::object ChangesResponse(const Call& call, const ChangesRequest& request, const Changes& changes);
Failure CannotCalculateChanges();

// ---- /set and /copy ----

struct SetRequest {
  struct Entry {
    std::string id;              // As the client wrote it: a creation id, or for an update an id or "#name".
    const json::object* object;  // The record or the PatchObject, borrowed from the call.
  };
  std::optional<std::string> if_in_state;
  std::vector<Entry> create;
  // Resolve these ids with Context::ResolveId() after the creations; one that does not resolve is notFound.
  std::vector<Entry> update;
  std::vector<std::string> destroy;  // Each once.
};
// Errors: requestTooLarge.
Outcome<SetRequest> ReadSet(Call* call);
// How many objects a /set, /copy or /import names.
std::size_t CountChangedObjects(const Call& call);
// Errors: stateMismatch.
Outcome<> CheckState(const std::optional<std::string>& expected, std::string_view state);

struct CopyRequest {
  const Account* from = nullptr;
  std::optional<std::string> if_from_in_state;
  std::optional<std::string> if_in_state;
  std::vector<SetRequest::Entry> create;
  bool destroys_originals = false;
  std::optional<std::string> destroy_from_if_in_state;
};
// Errors: fromAccountNotFound, fromAccountNotSupportedByMethod, requestTooLarge.
async::Task<Outcome<CopyRequest>> ReadCopy(Call* call);
// For a method with its own arguments. Errors: the first two of those.
async::Task<Outcome<const Account*>> FindFromAccount(Call* call, std::string id);

// Collects what became of each record. It notes creation ids in the context, and logs internal errors. An id is given
// as the client wrote it or resolved, and is reported resolved. Borrows the call.
class SetResponse {
 public:
  explicit SetResponse(Call* call) : call_(call) {}

  // `record` has "id", and all else that the server has set.
  void Created(std::string_view creation_id, json::object record);
  // `changed` has what has changed beyond the patch.
  void Updated(std::string_view id, json::object changed = {});
  void Destroyed(std::string_view id);
  void NotCreated(std::string_view creation_id, const Failure& failure);
  void NotUpdated(std::string_view id, const Failure& failure);
  void NotDestroyed(std::string_view id, const Failure& failure);

  json::object Finish(std::optional<std::string> old_state, std::string_view new_state) &&;
  // With "created" and "notCreated" only, as Email/import answers.
  json::object FinishCreations(std::optional<std::string> old_state, std::string_view new_state) &&;
  // Also adds the implicit /set that destroys the originals, if the request asks for it.
  json::object FinishCopy(const CopyRequest& request, std::optional<std::string> old_state,
                          std::string_view new_state) &&;

 private:
  std::string Resolved(std::string_view id) const;
  json::object Report(const Failure& failure);

  Call* call_;
  json::object created_;
  json::object updated_;
  json::array destroyed_;
  json::object not_created_;
  json::object not_updated_;
  json::object not_destroyed_;
};

// ---- /query and /queryChanges ----

struct QueryRequest {
  Filter filter;
  std::vector<Comparator> sort;
  Window window;
  bool calculates_total = false;
};
// Errors: unsupportedFilter, unsupportedSort.
Outcome<QueryRequest> ReadQuery(Call* call);

struct QueryPage {
  std::string state;
  bool can_calculate_changes = true;
  std::uint64_t position = 0;
  std::vector<std::string> ids{};
  std::uint64_t total = 0;  // Only used if the request asks for it.
};
json::object QueryResponse(const Call& call, const QueryRequest& request, const QueryPage& page);
// For a type whose results are few: `results` are all of them, in order. Errors: anchorNotFound.
Reply QueryResponse(const Call& call, const QueryRequest& request, std::string state,
                    std::span<const std::string> results);

struct QueryChangesRequest {
  Filter filter;
  std::vector<Comparator> sort;
  std::string since_state;
  std::uint64_t changes_max = 0;
  std::optional<std::string> up_to_id;
  bool calculates_total = false;
};
// Errors: unsupportedFilter, unsupportedSort.
Outcome<QueryChangesRequest> ReadQueryChanges(Call* call);

struct QueryChanges {
  struct Added {
    std::string id;
    std::uint64_t index = 0;
  };
  std::string new_state;
  std::vector<std::string> removed{};
  std::vector<Added> added{};  // By index.
  std::uint64_t total = 0;     // Only used if the request asks for it.
};
// For a type whose results are few: every changed record is removed, and added again where it is in `results` now.
QueryChanges QueryChangesOf(const Changes& changes, std::span<const std::string> results);
// Errors: tooManyChanges.
Reply QueryChangesResponse(const Call& call, const QueryChangesRequest& request, const QueryChanges& changes);

}  // namespace jmap
