#include "jmap/mailbox/mailbox_record.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "mail/text/composed_text.h"
#include "mailboxes/emails/important_mark.h"

namespace jmap {
namespace {

using mailboxes::AccountView;
using mailboxes::ViewedFolder;
using store::SpecialUse;

// Twake Mail asks every server for the last two, which are Apache James's. No record has them.
constexpr std::array<std::string_view, 13> kMailboxProperties{
    "id",           "name",          "parentId", "role",         "sortOrder", "totalEmails", "unreadEmails",
    "totalThreads", "unreadThreads", "myRights", "isSubscribed", "namespace", "rights"};

struct NamedRole {
  SpecialUse use;
  std::string_view role;
};
constexpr std::array<NamedRole, 6> kNamedRoles{{{SpecialUse::kDrafts, "drafts"},
                                                {SpecialUse::kSent, "sent"},
                                                {SpecialUse::kJunk, "junk"},
                                                {SpecialUse::kTrash, "trash"},
                                                {SpecialUse::kArchive, "archive"},
                                                {SpecialUse::kSnoozed, "snoozed"}}};
static_assert(kNamedRoles.back().use == store::kLastSpecialUse);

json::object MailboxRightsOf(const ViewedFolder& folder) {
  namespace right = store::right;
  const auto has = [&folder](store::Rights needed) { return store::HasAll(folder.rights, needed); };
  const bool may_delete = has(right::kDeleteMailbox) && !folder.is_inbox();
  json::object rights(9);
  rights["mayReadItems"] = folder.is_readable();
  rights["mayAddItems"] = folder.is_readable() && has(right::kInsert);
  rights["mayRemoveItems"] = has(right::kDeleteMessage | right::kExpunge);
  rights["maySetSeen"] = has(right::kSeen);
  rights["maySetKeywords"] = has(right::kWrite);
  rights["mayCreateChild"] = has(right::kCreate);
  rights["mayRename"] = may_delete && !folder.is_placeholder;
  rights["mayDelete"] = may_delete;
  rights["maySubmit"] = has(right::kPost);
  return rights;
}

}  // namespace

std::string NameOfMailbox(const AccountView& view, const ViewedFolder& folder) {
  if (folder.is_inbox()) return "Inbox";
  std::string name(folder.name());
  if (std::ranges::all_of(name, [](char c) { return static_cast<unsigned char>(c) < 0x80; })) return name;
  const std::string composed = mail::Composed(name);
  const bool is_taken = view.FindPath(folder.path.substr(0, folder.path.size() - name.size()) + composed) != nullptr;
  return is_taken ? name : composed;
}

std::string_view RoleOfMailbox(const ViewedFolder& folder) {
  if (folder.is_inbox() && !folder.is_placeholder) return "inbox";
  const auto* const named = std::ranges::find(kNamedRoles, folder.use, &NamedRole::use);
  if (named != kNamedRoles.end()) return named->role;
  return IsImportant(folder) ? kImportantRole : std::string_view();
}

std::optional<SpecialUse> UseOfRole(std::string_view role) {
  const auto* const named = std::ranges::find(kNamedRoles, role, &NamedRole::role);
  return named == kNamedRoles.end() ? std::nullopt : std::optional(named->use);
}

const ViewedFolder* FindMailboxById(const AccountView& view, std::string_view id) {
  const std::optional<store::FolderId> parsed = store::ParseFolderId(id);
  return parsed ? view.FindFolder(*parsed) : nullptr;
}

json::object MailboxRecord(const AccountView& view, const ViewedFolder& folder, const GetRequest& request) {
  json::object record(request.properties ? request.properties->size() : kMailboxProperties.size());
  record["id"] = store::FormatId(folder.object_id);
  if (request.Wants("name")) record["name"] = NameOfMailbox(view, folder);
  if (request.Wants("parentId")) record["parentId"] = folder.parent ? json::value(FormatId(*folder.parent)) : nullptr;
  const std::string_view role = RoleOfMailbox(folder);
  if (request.Wants("role")) record["role"] = role.empty() ? nullptr : json::value(role);
  if (request.Wants("sortOrder")) record["sortOrder"] = SortOrderOf(folder);
  const mailboxes::FolderCounts counts = view.CountsOf(folder.id);
  const std::array values{counts.emails, counts.unread_emails, counts.threads, counts.unread_threads};
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (request.Wants(kMailboxCounts[i])) record[kMailboxCounts[i]] = values[i];
  }
  if (request.Wants("myRights")) record["myRights"] = MailboxRightsOf(folder);
  if (request.Wants("isSubscribed")) record["isSubscribed"] = folder.is_subscribed;
  return record;
}

// "ids": null is not held to maxObjectsInGet. Most clients know no other way to list folders, and the store limits
// them.
async::Task<Reply> GetMailboxes(Call* call) {
  ASSIGN_OR_CO_RETURN(const GetRequest request, ReadGet(call, kMailboxProperties));
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  const std::size_t count = request.ids ? request.ids->size() : view->folders().size();
  constexpr std::uint64_t kMailboxBytes = 1u << 10;
  CO_RETURN_IF_ERROR(co_await call->context->Reserve(kMailboxBytes * count));
  json::array list;
  list.reserve(count);
  std::vector<std::string> not_found;
  async::Turn& turn = call->context->turn();
  for (std::size_t i = 0; i < count; ++i) {
    if (const ViewedFolder* folder = request.ids ? FindMailboxById(*view, (*request.ids)[i]) : &view->folders()[i]) {
      list.push_back(MailboxRecord(*view, *folder, request));
    } else {
      not_found.push_back((*request.ids)[i]);
    }
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return GetResponse(*call, view->states().mailbox, std::move(list), not_found);
}

}  // namespace jmap
