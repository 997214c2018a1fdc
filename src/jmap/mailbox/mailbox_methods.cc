#include "jmap/mailbox/mailbox_methods.h"

#include <array>
#include <set>
#include <utility>

#include "jmap/mailbox/changes_as_text.h"
#include "jmap/mailbox/mailbox_query.h"
#include "jmap/mailbox/mailbox_record.h"
#include "jmap/mailbox/mailbox_set.h"
#include "mailboxes/emails/email_edit.h"
#include "store/names.h"

namespace jmap {
namespace {

using async::Task;
using mailboxes::AccountView;

constexpr std::array<std::string_view, 2> kThreadProperties{"id", "emailIds"};

// RFC 8621 §1.3.1.
std::optional<json::object> DescribeMailAccount(const Context& context, const Account& account) {
  json::object mail;
  mail["maxMailboxesPerEmail"] = mailboxes::kFoldersPerEmailMax;
  mail["maxMailboxDepth"] = store::kMailboxDepthMax;
  mail["maxSizeMailboxName"] = kMailboxNameBytesMax;
  // Base64 makes 78 bytes of 57, so this leaves 4 % of a message for its text.
  mail["maxSizeAttachmentsPerEmail"] = context.limits().upload_bytes_max * 7 / 10;
  mail["emailQuerySortOptions"] = {"receivedAt",
                                   "size",
                                   "from",
                                   "to",
                                   "subject",
                                   "sentAt",
                                   "hasKeyword",
                                   "allInThreadHaveKeyword",
                                   "someInThreadHaveKeyword",
                                   "snoozedUntil"};
  mail["mayCreateTopLevelMailbox"] = account.may_create_at_top;
  return mail;
}

template <class Changes>
std::size_t CountOfChanges(const Changes& changes) {
  return changes.created.size() + changes.updated.size() + changes.destroyed.size();
}

Task<Reply> GetMailboxChanges(Call* call) {
  ASSIGN_OR_CO_RETURN(const ChangesRequest request, ReadChanges(call));
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  const auto changes = co_await view->MailboxChanges(request.since_state, request.changes_max);
  if (!changes) co_return CannotCalculateChanges();
  CO_RETURN_IF_ERROR(co_await call->context->ReserveIds(CountOfChanges(*changes)));
  json::object response = ChangesResponse(*call, request, ChangesAsText(*changes));
  json::value& properties = response["updatedProperties"];
  if (changes->has_only_counts) properties = json::array(kMailboxCounts.begin(), kMailboxCounts.end());
  co_return response;
}

Task<Reply> GetThreadChanges(Call* call) {
  ASSIGN_OR_CO_RETURN(const ChangesRequest request, ReadChanges(call));
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  const auto changes = co_await view->ThreadChanges(request.since_state, request.changes_max);
  if (!changes) co_return CannotCalculateChanges();
  CO_RETURN_IF_ERROR(co_await call->context->ReserveIds(CountOfChanges(*changes)));
  co_return ChangesResponse(*call, request, ChangesAsText(*changes));
}

Task<Reply> GetEmailChanges(Call* call) {
  ASSIGN_OR_CO_RETURN(const ChangesRequest request, ReadChanges(call));
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  const auto changes = co_await view->EmailChanges(request.since_state, request.changes_max);
  if (!changes) co_return CannotCalculateChanges();
  CO_RETURN_IF_ERROR(co_await call->context->ReserveIds(CountOfChanges(*changes)));
  co_return ChangesResponse(*call, request, ChangesAsText(*changes));
}

Task<std::vector<std::string>> ListThreadIds(const AccountView* view) {
  std::set<store::ThreadId> threads;
  co_await view->ForEach(std::nullopt, AccountView::Direction::kOldestFirst, [&threads](const mailboxes::Email& email) {
    threads.insert(email.thread());
    return true;
  });
  std::vector<std::string> ids;
  ids.reserve(threads.size());
  for (const store::ThreadId thread : threads) ids.push_back(store::FormatId(thread));
  co_return ids;
}

Task<Reply> GetThreads(Call* call) {
  ASSIGN_OR_CO_RETURN(GetRequest request, ReadGet(call, kThreadProperties));
  ASSIGN_OR_CO_RETURN(const AccountView* const view, co_await call->View());
  if (!request.ids) {
    CO_RETURN_IF_ERROR(CheckGetSize(*call, view->thread_count()));
    request.ids = co_await ListThreadIds(view);
  }
  json::array list;
  std::vector<std::string> not_found;
  async::Turn& turn = call->context->turn();
  std::uint64_t listed = 0;
  for (const std::string& id : *request.ids) {
    const std::optional<store::ThreadId> thread = store::ParseThreadId(id);
    const std::vector<mailboxes::Email> emails = thread ? view->EmailsOf(*thread) : std::vector<mailboxes::Email>();
    if (emails.empty()) {
      not_found.push_back(id);
      continue;
    }
    listed += 1 + emails.size();
    CO_RETURN_IF_ERROR(co_await call->context->ReserveIds(listed));
    json::object& record = list.emplace_back(json::object(kThreadProperties.size())).get_object();
    record["id"] = id;
    if (!request.Wants("emailIds")) continue;
    json::array& email_ids = record["emailIds"].emplace_array();
    for (const mailboxes::Email& email : emails) email_ids.emplace_back(store::FormatId(email.id()));
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return GetResponse(*call, view->states().thread, std::move(list), not_found);
}

}  // namespace

void AddMailboxMethods(Api* api) {
  api->Add(Capability{.uri = kMailCapability, .describe_account = DescribeMailAccount});
  const auto add = [api](std::string_view name, Task<Reply> (*run)(Call*)) {
    api->Add(Method{.name = name, .capability = kMailCapability, .run = run});
  };
  add("Mailbox/get", GetMailboxes);
  add("Mailbox/changes", GetMailboxChanges);
  add("Mailbox/query", QueryMailboxes);
  add("Mailbox/queryChanges", QueryMailboxChanges);
  // Not with Access::kWrites: a user can subscribe to the folders of a read-only account.
  add("Mailbox/set", SetMailboxes);
  add("Thread/get", GetThreads);
  add("Thread/changes", GetThreadChanges);
  add("Email/changes", GetEmailChanges);
}

}  // namespace jmap
