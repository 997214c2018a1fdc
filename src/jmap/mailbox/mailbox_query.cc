#include "jmap/mailbox/mailbox_query.h"

#include <algorithm>
#include <compare>
#include <map>
#include <numeric>
#include <set>
#include <utility>

#include "jmap/mailbox/changes_as_text.h"
#include "jmap/mailbox/mailbox_record.h"
#include "mailboxes/emails/important_mark.h"

namespace jmap {
namespace {

using async::Task;
using mailboxes::AccountView;
using mailboxes::ViewedFolder;

struct MailboxCondition {
  std::optional<std::string> parent_id{};  // Empty: null.
  std::optional<std::string> name_key{};
  std::optional<std::string> role{};  // Empty: null.
  std::optional<bool> has_any_role{};
  std::optional<bool> is_subscribed{};
};
using MailboxConditions = std::map<const json::object*, MailboxCondition>;

struct MailboxQuery {
  bool sorts_as_tree = false;
  bool filters_as_tree = false;
  const Filter* filter = nullptr;
  std::span<const Comparator> sort{};
};

// A folder, with what the query needs of it. The lists below are in the order of AccountView::folders().
struct ListedMailbox {
  std::optional<std::size_t> parent{};
  bool matches = false;
  std::map<Collation, std::string> name_keys{};
  std::vector<std::size_t> ranks{};  // Its place in the flat order; in a tree after those of its ancestors.
};

Outcome<MailboxCondition> ReadMailboxCondition(const Context& context, const json::object& object) {
  ObjectReader reader(&object);
  MailboxCondition condition;
  const std::optional<std::string> parent = reader.Id("parentId");
  if (object.contains("parentId")) condition.parent_id = parent ? context.ResolveId(*parent).value_or(*parent) : "";
  reader.RefuseNull("name");
  if (const auto name = reader.String("name")) condition.name_key = CollationKey(Collation::kUnicodeCasemap, *name);
  const std::optional<std::string> role = reader.String("role");
  // No role is called "-", so the empty string matches nothing.
  if (object.contains("role")) condition.role = role == "" ? "-" : role.value_or("");
  condition.has_any_role = reader.Bool("hasAnyRole");
  condition.is_subscribed = reader.Bool("isSubscribed");
  for (const json::key_value_pair& member : object) {
    constexpr std::array<std::string_view, 5> kKnown{"parentId", "name", "role", "hasAnyRole", "isSubscribed"};
    if (std::ranges::count(kKnown, std::string_view(member.key())) == 0)
      return Failure("unsupportedFilter", "mailboxes cannot be filtered by " + std::string(member.key()));
  }
  RETURN_IF_ERROR(reader.Finish());
  return condition;
}

Outcome<MailboxConditions> ReadMailboxConditions(const Context& context, const Filter& filter) {
  MailboxConditions conditions;
  RETURN_IF_ERROR(Evaluate(filter, [&](const json::object& object) -> Outcome<bool> {
    ASSIGN_OR_RETURN(conditions[&object], ReadMailboxCondition(context, object));
    return true;
  }));
  return conditions;
}

bool MailboxMatches(const MailboxCondition& condition, const ViewedFolder& folder, std::string_view name_key) {
  const std::string_view role = RoleOfMailbox(folder);
  return (!condition.parent_id || *condition.parent_id == (folder.parent ? store::FormatId(*folder.parent) : "")) &&
         (!condition.name_key || name_key.contains(*condition.name_key)) &&
         (!condition.role || *condition.role == role) &&
         (!condition.has_any_role || *condition.has_any_role != role.empty()) &&
         (!condition.is_subscribed || *condition.is_subscribed == folder.is_subscribed);
}

// Ties go by id, which never changes, so that a folder moves in the results only if it has changed itself.
void RankMailboxes(std::span<const ViewedFolder> folders, const MailboxQuery& query,
                   std::vector<ListedMailbox>* listed) {
  std::vector<std::size_t> order(folders.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, [&](std::size_t a, std::size_t b) {
    for (const Comparator& by : query.sort) {
      const std::strong_ordering compared =
          by.property == "name" ? (*listed)[a].name_keys[by.collation] <=> (*listed)[b].name_keys[by.collation]
                                : SortOrderOf(folders[a]) <=> SortOrderOf(folders[b]);
      if (std::is_neq(compared)) return std::is_lt(compared) == by.is_ascending;
    }
    return folders[a].object_id < folders[b].object_id;
  });
  for (std::size_t rank = 0; rank < order.size(); ++rank) (*listed)[order[rank]].ranks = {rank};
  for (ListedMailbox& mailbox : *listed) {
    if (!query.sorts_as_tree || !mailbox.parent) continue;
    const std::vector<std::size_t>& above = (*listed)[*mailbox.parent].ranks;
    mailbox.ranks.insert(mailbox.ranks.begin(), above.begin(), above.end());
  }
}

// The ids of all results.
Task<Outcome<std::vector<std::string>>> RunMailboxQuery(Context* context, const AccountView* view, MailboxQuery query) {
  for (const Comparator& by : query.sort) {
    if (by.property != "name" && by.property != "sortOrder")
      co_return Failure("unsupportedSort", "mailboxes can be sorted by name and sortOrder");
  }
  ASSIGN_OR_CO_RETURN(const MailboxConditions conditions, ReadMailboxConditions(*context, *query.filter));
  const std::span<const ViewedFolder> folders = view->folders();
  std::vector<ListedMailbox> listed(folders.size());
  for (std::size_t i = 0; i < folders.size(); ++i) {
    ListedMailbox& mailbox = listed[i];
    const std::string name = NameOfMailbox(*view, folders[i]);
    for (const Comparator& by : query.sort) mailbox.name_keys[by.collation] = CollationKey(by.collation, name);
    const std::string name_key = CollationKey(Collation::kUnicodeCasemap, name);
    const auto matches = [&](const json::object& object) -> Outcome<bool> {
      return MailboxMatches(conditions.at(&object), folders[i], name_key);
    };
    ASSIGN_OR_CO_RETURN(mailbox.matches, Evaluate(*query.filter, matches));
    if (const ViewedFolder* const parent = folders[i].parent ? view->FindFolder(*folders[i].parent) : nullptr) {
      mailbox.parent = static_cast<std::size_t>(parent - folders.data());
      if (query.filters_as_tree && !listed[*mailbox.parent].matches) mailbox.matches = false;
    }
    if (context->turn().IsOver()) co_await context->turn().Pass();
  }
  RankMailboxes(folders, query, &listed);
  std::map<std::vector<std::size_t>, store::FolderId> by_rank;
  for (std::size_t i = 0; i < folders.size(); ++i) {
    if (listed[i].matches) by_rank.emplace(std::move(listed[i].ranks), folders[i].object_id);
  }
  std::vector<std::string> ids;
  ids.reserve(by_rank.size());
  for (const auto& [ranks, id] : by_rank) ids.push_back(store::FormatId(id));
  co_return ids;
}

MailboxQuery ReadTreeArguments(Call* call) {
  return {.sorts_as_tree = call->arguments.Bool("sortAsTree").value_or(false),
          .filters_as_tree = call->arguments.Bool("filterAsTree").value_or(false)};
}

// In a tree they move with their ancestors.
void AddDescendants(const AccountView& view, mailboxes::FolderChanges* changes) {
  std::set<store::FolderId> changed(changes->updated.begin(), changes->updated.end());
  changed.insert(changes->created.begin(), changes->created.end());
  for (const ViewedFolder& folder : view.folders()) {
    if (folder.parent && changed.contains(*folder.parent) && changed.insert(folder.object_id).second)
      changes->updated.push_back(folder.object_id);
  }
}

}  // namespace

Task<Reply> QueryMailboxes(Call* call) {
  MailboxQuery query = ReadTreeArguments(call);
  ASSIGN_OR_CO_RETURN(const QueryRequest request, ReadQuery(call));
  query.filter = &request.filter;
  query.sort = request.sort;
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  ASSIGN_OR_CO_RETURN(const auto results, co_await RunMailboxQuery(call->context, view, query));
  CO_RETURN_IF_ERROR(co_await call->context->ReserveIds(results.size()));
  co_return QueryResponse(*call, request, view->states().mailbox_list, results);
}

// RFC 8621 does not list the tree arguments here, but without them the positions of such a query cannot be told.
Task<Reply> QueryMailboxChanges(Call* call) {
  MailboxQuery query = ReadTreeArguments(call);
  ASSIGN_OR_CO_RETURN(const QueryChangesRequest request, ReadQueryChanges(call));
  query.filter = &request.filter;
  query.sort = request.sort;
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  ASSIGN_OR_CO_RETURN(const auto results, co_await RunMailboxQuery(call->context, view, query));
  std::optional<mailboxes::FolderChanges> changes = view->MailboxListChanges(request.since_state);
  if (!changes) co_return CannotCalculateChanges();
  if (query.sorts_as_tree || query.filters_as_tree) AddDescendants(*view, &*changes);
  co_return QueryChangesResponse(*call, request, QueryChangesOf(ChangesAsText(*changes), results));
}

}  // namespace jmap
