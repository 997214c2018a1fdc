#include "admin/api/visible_answers.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include <boost/json/parse.hpp>

#include "accounts/audit_log.h"
#include "accounts/legal_hold.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"
#include "admin/operations/accounts.h"
#include "admin/operations/addresses.h"
#include "admin/operations/mail.h"
#include "admin/operations/migration.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_list.h"
#include "admin/trace/trace_json.h"
#include "admin/trace/visible_traces.h"
#include "mail/ascii.h"
#include "mail/shared_names.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

// After so many pages of an operation, the caller gets that operation's own cursor.
constexpr int kPagesSearchedMax = 100;

// A listing whose own cursor may be the key of a hidden row.
struct PagedListing {
  std::string_view operation;
  std::string_view list;
  // Returns the cursor behind a row of the page that has begun at `after`. Empty: no page can end there.
  std::string (*cursor_behind)(const json::object& row, const std::string& after);
};

std::string CursorBehindAuditEntry(const json::object& entry, const std::string& /*after*/) {
  return accounts::AuditLog::KeyBefore(TracedTime(entry));
}

std::string CursorBehindMigration(const json::object& row, const std::string& /*after*/) {
  return StringIn(row, "address");
}

std::string CursorBehindFolder(const json::object& folder, const std::string& /*after*/) {
  return StringIn(folder, "name");
}

// A mail that is older than the history has no time.
std::string CursorBehindQueuedMail(const json::object& mail, const std::string& after) {
  const auto id = queue::QueueId::Parse(StringIn(mail, "queue_id"));
  if (!id || !mail.contains("time_us")) return {};
  ListCursor cursor = CursorIn(after).value_or(ListCursor());
  cursor.after = ListRank{.queued_at = TracedTime(mail), .id = *id};
  return cursor.ToString();
}

constexpr auto kPagedListings = std::to_array<PagedListing>({
    {op::AuditList::kDeclaration.name, "entries", CursorBehindAuditEntry},
    {op::MailboxList::kDeclaration.name, "mailboxes", CursorBehindFolder},
    {op::MigrateStatus::kDeclaration.name, "accounts", CursorBehindMigration},
    {op::TraceQueued::kDeclaration.name, "mails", CursorBehindQueuedMail},
});

// Returns the address that an item of a list is about, or a text without "@" if there is none.
std::string AddressOfItem(const op::Type& list, const json::value& item) {
  std::string text =
      item.is_object() ? StringIn(item.get_object(), list.address_member) : std::string(item.as_string());
  // An account's folders include its subscriptions to those of others.
  if (list.shape == &op::kFolder) return std::string(mail::OwnerInSharedName(text));
  return text.substr(0, text.find(' ', text.find('@')));
}

bool HasArchiveInOtherDomain(const MailViewer& viewer, const json::object& settings) {
  return viewer.IsOtherDomain(mail::LowerAscii(accounts::DomainOf(StringIn(settings, "archive"))));
}

void HideArchiveInOtherDomain(const MailViewer& viewer, json::object* domain) {
  if (HasArchiveInOtherDomain(viewer, *domain)) domain->erase("archive");
}

// An entry that names a hidden archive is left out as a whole, because `text` has matched its details.
void HideInAuditEntries(const MailViewer& viewer, json::array* entries) {
  json::array shown;
  for (json::value& entry : *entries) {
    json::error_code is_cut_off;
    const json::value details = json::parse(StringIn(entry.as_object(), "details"), is_cut_off);
    if (details.is_object() && HasArchiveInOtherDomain(viewer, details.get_object())) continue;
    // Only an administrator may know of a legal hold.
    if (accounts::IsRefusalForHold({base::Errc::kDenied, StringIn(entry.as_object(), "error")}))
      entry.at("error") = "it is not permitted now; ask an administrator";
    shown.push_back(std::move(entry));
  }
  *entries = std::move(shown);
}

// An archive's size would tell of the mail of other domains.
Task<Result<>> HideUsageOfUnmanaged(MailViewer* viewer, json::array* accounts) {
  for (json::value& row : *accounts) {
    if (CountIn(row.as_object(), "mails") + CountIn(row.as_object(), "bytes") == 0) continue;
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer->SeesAccount(StringIn(row.as_object(), "address")));
    if (is_seen) continue;
    for (const char* const name : {"mails", "bytes", "percent"}) row.at(name) = 0;
  }
  co_return Result<>();
}

// One request. Borrows all that it is given.
class VisibleCall {
 public:
  VisibleCall(const CommandTable* table, const op::Operation* operation, MailViewer* viewer, json::object arguments,
              Caller caller)
      : table_(table),
        operation_(operation),
        viewer_(viewer),
        arguments_(std::move(arguments)),
        caller_(std::move(caller)) {}

  Answer Run();
  // Runs the operation as often as it takes to fill a page, which ends with a visible row.
  Answer ReadPage(const PagedListing* listing);

 private:
  Task<Result<>> HideItems(op::Type list, json::array* items);
  Task<Result<bool>> IsVisible(op::Type list, const json::value* item);
  Task<Result<>> HideWithinRows(json::object* answer);
  bool IsForOwnAccount() const;

  const CommandTable* table_;
  const op::Operation* operation_;
  MailViewer* viewer_;
  json::object arguments_;
  const Caller caller_;
};

Answer VisibleCall::Run() {
  ASSIGN_OR_CO_RETURN(json::object answer, co_await table_->Run(std::string(operation_->name), arguments_, caller_));
  for (json::key_value_pair& member : answer) {
    const op::Type* const type = operation_->result->Find(member.key());
    if (type == nullptr || type->audience == op::Audience::kAll) continue;
    CO_RETURN_IF_ERROR(co_await HideItems(*type, &member.value().as_array()));
  }
  CO_RETURN_IF_ERROR(co_await HideWithinRows(&answer));
  co_return answer;
}

Task<Result<>> VisibleCall::HideWithinRows(json::object* answer) {
  const op::Shape* const shape = operation_->result;
  if (shape == &op::kAudit) HideInAuditEntries(*viewer_, &answer->at("entries").as_array());
  if (shape == &op::kAccounts) co_return co_await HideUsageOfUnmanaged(viewer_, &answer->at("accounts").as_array());
  if (shape == &op::kDomainDetails) HideArchiveInOtherDomain(*viewer_, answer);
  if (shape == &op::kDomainRows) {
    for (json::value& domain : answer->at("domains").as_array())
      HideArchiveInOtherDomain(*viewer_, &domain.as_object());
  }
  if (shape == &op::kTrace) {
    json::array& mails = answer->at("mails").as_array();
    ASSIGN_OR_CO_RETURN(mails, co_await CutQueuedMailsDown(std::move(mails), viewer_, StringIn(arguments_, "address")));
  }
  co_return Result<>();
}

Answer VisibleCall::ReadPage(const PagedListing* listing) {
  const op::Argument* const declared = operation_->Find("limit");
  const auto limit_max = static_cast<std::uint32_t>(declared->max);
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit,
                      Arguments(arguments_).Count("limit", static_cast<std::uint32_t>(declared->fallback), limit_max));
  arguments_["limit"] = std::min(limit + 1, limit_max);
  json::array rows;
  std::string cursor;  // Behind the last of the rows.
  std::string next;
  json::object answer;
  bool is_full = false;
  for (int page = 0; page < kPagesSearchedMax && !is_full && (page == 0 || !next.empty()); ++page) {
    ASSIGN_OR_CO_RETURN(answer, co_await Run());
    for (json::value& row : answer.at(listing->list).as_array()) {
      std::string behind = listing->cursor_behind(row.as_object(), StringIn(arguments_, "after"));
      // Rows that share a cursor stay on one page.
      is_full = rows.size() >= limit && !cursor.empty() && behind != cursor;
      if (is_full) break;
      cursor = std::move(behind);
      rows.push_back(std::move(row));
    }
    next = is_full ? cursor : StringIn(answer, "next");
    arguments_["after"] = next;
    arguments_["limit"] = limit_max;
  }
  answer[listing->list] = std::move(rows);
  answer.erase("next");
  if (!next.empty()) answer["next"] = next;
  if (answer.contains("more")) answer["more"] = !next.empty();
  co_return answer;
}

Task<Result<>> VisibleCall::HideItems(op::Type list, json::array* items) {
  json::array shown;
  for (const json::value& item : *items) {
    ASSIGN_OR_CO_RETURN(const bool is_visible, co_await IsVisible(list, &item));
    if (is_visible) shown.push_back(item);
  }
  *items = std::move(shown);
  co_return Result<>();
}

Task<Result<bool>> VisibleCall::IsVisible(op::Type list, const json::value* item) {
  const json::object* const row = item->if_object();
  const std::string text = AddressOfItem(list, *item);
  if (!text.contains('@')) co_return true;
  const std::string domain(accounts::DomainOf(text));
  if (IsForOwnAccount() &&
      (list.audience == op::Audience::kManagersAndUser || domain == accounts::DomainOf(viewer_->own_address())))
    co_return true;
  const Result<std::string> address = CanonicalAddress(text);
  if (!address) co_return !viewer_->IsOtherDomain(domain);
  // A row with a time is about the account that had the address then.
  if (row != nullptr && row->contains("time_us")) co_return co_await viewer_->SeesOwner(*address, TracedTime(*row));
  co_return co_await viewer_->SeesAccount(*address);
}

bool VisibleCall::IsForOwnAccount() const {
  const op::Argument* const account = operation_->Find(op::kAccount);
  return account != nullptr && !viewer_->own_address().empty() &&
         StringIn(arguments_, account->name) == viewer_->own_address();
}

}  // namespace

Answer RunForViewer(const CommandTable* table, const op::Operation* operation, MailViewer* viewer,
                    json::object arguments, Caller caller) {
  if (operation->name == op::TraceFind::kDeclaration.name) {
    ASSIGN_OR_CO_RETURN(VisibleTraces found, co_await FindVisibleTraces(table, viewer, std::move(arguments)));
    co_return std::move(found).ToJson();
  }
  VisibleCall call(table, operation, viewer, std::move(arguments), std::move(caller));
  const auto* const listing = std::ranges::find(kPagedListings, operation->name, &PagedListing::operation);
  co_return co_await (listing == kPagedListings.end() ? call.Run() : call.ReadPage(listing));
}

}  // namespace admin::api
