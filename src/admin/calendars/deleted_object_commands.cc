// calendar.deleted, calendar.undelete and calendar.restore. docs/design/calendars.md, "Account events"
#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/commands/mailbox_json.h"
#include "admin/commands/undelete_commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/calendars/deleted_objects.h"
#include "base/record.h"
#include "base/text.h"
#include "collections/readable.h"
#include "collections/recovery.h"
#include "console/mail_preview.h"
#include "scheduling/reception.h"
#include "scheduling/reversion.h"
#include "scheduling/room_admission.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using collections::StoredMessage;
using store::DeletedItem;
using store::DeletedKind;

constexpr std::uint64_t kDeletedObjectPieceBytes = 64u << 10;  // Every header fits into the first piece.
constexpr std::size_t kUndeletedObjectsPerCall = 2000;

// A meeting that came with withdrawn mail stays away, as that mail does.
Task<Result<collections::Collection>> RecoverUnlessWithdrawn(const NodeParts* parts, const CommandTable* table,
                                                             store::AccountId account, collections::LostObjects lost,
                                                             collections::Recovered* counts) {
  ASSIGN_OR_CO_RETURN(const json::object withdrawn,
                      co_await table->Run("withdraw.mail_ids", {{"account", accounts::KeyOf(account)}}, Caller()));
  std::set<std::string> names;
  for (const json::value& id : ListIn(withdrawn, "mail_ids"))
    names.insert(scheduling::NameOfMailedObject(std::string(id.as_string())));
  std::erase_if(lost.objects, [&names](const collections::LostObject& object) {
    return names.contains(collections::DecodeMessage(object.message).value_or(StoredMessage()).name);
  });
  ASSIGN_OR_CO_RETURN(collections::Admission admission,
                      co_await scheduling::FindAdmission(parts->collections, account));
  admission = scheduling::VoidAnswersOfUndeleted(parts->collections->clock(), std::move(admission));
  co_return co_await collections::Recover(parts->collections, account, std::move(lost), counts, std::move(admission));
}

collections::Key KeyOfDeleted(std::string_view mailbox_name) {
  return collections::KeyOfMailbox(mailbox_name).value_or(collections::Key());
}

// Tells the first version of each object from the others, in whichever order it is given them.
class SeenObjects {
 public:
  // Returns true also for a message that is no object.
  bool IsFirst(const DeletedItem& item, std::string_view message) {
    std::string uid = collections::DecodeMessage(message).value_or(StoredMessage()).uid;
    return uid.empty() || seen_.emplace(KeyOfDeleted(item.mailbox_name).kind, std::move(uid)).second;
  }

 private:
  std::set<std::pair<collections::Kind, std::string>> seen_;
};

// The deleted items of one account, for one call. A replaced version is such an item too. Borrows the parts.
class DeletedObjects {
 public:
  explicit DeletedObjects(const NodeParts* parts) : parts_(parts) {}

  Task<Result<>> Open(op::OfDeletedObjects request) {
    const auto below = request.after.empty() ? UINT32_MAX : base::ParseNumber<std::uint32_t>(request.after);
    if (!below) co_return Error(Errc::kInvalid, R"("after" must be the "next" of the call before)");
    below_ = *below;
    ASSIGN_OR_CO_RETURN(account_, co_await parts_->users->FindNamedAccount(request.address));
    ASSIGN_OR_CO_RETURN(items_, co_await ListDeletedOfCollections(parts_, account_, request.since));
    for (const DeletedItem& item : items_) {
      if (item.kind != DeletedKind::kWithMailbox) continue;
      const DeletedItem*& last = last_messages_[item.mailbox];
      if (last == nullptr || last->uid < item.uid) last = &item;
    }
    co_return Result<>();
  }

  // A deleted collection stands for its objects. Once it is back, those that were left out are listed one by one.
  Answer List(std::uint32_t limit) const {
    ASSIGN_OR_CO_RETURN(const std::vector<collections::IndexPtr> present, co_await OpenCollections());
    json::array rows;
    for (const DeletedItem& item : items_) {
      const bool exists = std::ranges::count(present, KeyOfDeleted(item.mailbox_name), &collections::Index::key) > 0;
      if (item.number >= below_ || item.kind == (exists ? DeletedKind::kMailbox : DeletedKind::kWithMailbox)) continue;
      if (rows.size() == limit)
        co_return json::object{{"items", std::move(rows)}, {"next", std::to_string(item.number + 1)}};
      ASSIGN_OR_CO_RETURN(std::optional<json::object> row, co_await Describe(&item, &present));
      if (row) rows.push_back(*std::move(row));
    }
    co_return json::object{{"items", std::move(rows)}};
  }

  // Without `ids` it takes all. The newest come first, so that they get the names and the UIDs. Returns the `next`, or
  // 0 at the end.
  Task<Result<std::uint32_t>> Undelete(const CommandTable* table, std::set<std::uint32_t> ids,
                                       collections::Recovered* counts) const {
    ASSIGN_OR_CO_RETURN(const std::vector<const DeletedItem*> chosen, Choose(ids));
    SeenObjects seen;
    std::size_t done = 0;
    while (done < std::min(chosen.size(), kUndeletedObjectsPerCall)) {
      const store::MailboxId mailbox = chosen[done]->mailbox;
      collections::LostObjects batch{.mailbox_name = chosen[done]->mailbox_name};
      ASSIGN_OR_CO_RETURN(batch.properties, co_await FindProperties(mailbox));
      for (; done < chosen.size() && chosen[done]->mailbox == mailbox && !batch.IsFull(); ++done) {
        ASSIGN_OR_CO_RETURN(std::string message, co_await Read(chosen[done], chosen[done]->size_bytes));
        // An older version must not come back just because a room refuses the newest.
        const bool is_newest = seen.IsFirst(*chosen[done], message);
        if (is_newest) batch.objects.push_back({.message = std::move(message), .deleted_number = chosen[done]->number});
        if (!is_newest) counts->were_there += 1;
      }
      CO_RETURN_IF_ERROR(co_await RecoverUnlessWithdrawn(parts_, table, account_.id, std::move(batch), counts));
    }
    co_return done < chosen.size() ? chosen[done]->number + 1 : 0;
  }

  // Follows Undelete(), which has returned `next`. The call that reaches an object's oldest version stores it.
  Task<Result<>> Revert(std::set<std::uint32_t> ids, std::uint32_t next, collections::Recovered* counts) const {
    ASSIGN_OR_CO_RETURN(std::vector<const DeletedItem*> chosen, Choose(ids));
    std::ranges::reverse(chosen);
    SeenObjects seen;
    for (const DeletedItem* const item : chosen) {
      collections::LostObject version;
      ASSIGN_OR_CO_RETURN(version.message, co_await Read(item, item->size_bytes));
      if (!seen.IsFirst(*item, version.message) || item->number < next) continue;
      CO_RETURN_IF_ERROR(co_await scheduling::RevertObject(
          parts_->scheduling, account_.id, KeyOfDeleted(item->mailbox_name), std::move(version), counts));
    }
    co_return Result<>();
  }

 private:
  Task<Result<std::vector<collections::IndexPtr>>> OpenCollections() const {
    ASSIGN_OR_CO_RETURN(const std::vector<collections::Collection> all,
                        co_await parts_->collections->List(account_.id));
    std::vector<collections::IndexPtr> indexes;
    for (const collections::Collection& collection : all) {
      ASSIGN_OR_CO_RETURN(collections::IndexPtr index, co_await parts_->collections->Open(collection));
      indexes.push_back(std::move(index));
    }
    co_return indexes;
  }

  Result<std::vector<const DeletedItem*>> Choose(const std::set<std::uint32_t>& ids) const {
    std::set<store::MailboxId> whole;
    std::set<std::uint32_t> unknown = ids;
    for (const DeletedItem& item : items_) {
      if (unknown.erase(item.number) > 0 && item.kind == DeletedKind::kMailbox) whole.insert(item.mailbox);
    }
    // An earlier call has taken some of them out of the deleted items.
    if (!unknown.empty() && below_ == UINT32_MAX) {
      return Error(Errc::kNotFound,
                   fmt::format("{0} has no deleted object {1}; `posthorn calendar deleted {0}` shows those it has",
                               account_.address, *unknown.begin()));
    }
    std::vector<const DeletedItem*> chosen;
    for (const DeletedItem& item : items_) {
      const bool is_in_whole = item.kind == DeletedKind::kWithMailbox && whole.contains(item.mailbox);
      const bool is_wanted = ids.empty() || ids.contains(item.number) || is_in_whole;
      if (is_wanted && item.number < below_ && IsMessage(item.kind)) chosen.push_back(&item);
    }
    return chosen;
  }

  // Nothing: it is no object, or cannot be read.
  Task<Result<std::optional<json::object>>> Describe(const DeletedItem* item,
                                                     const std::vector<collections::IndexPtr>* present) const {
    json::object row{{"id", item->number},
                     {"deleted", JsonTime(item->deleted_at)},
                     {"collection", JsonText(collections::ReadableMailboxName(item->mailbox_name))},
                     {"state", "deleted"}};
    if (item->kind == DeletedKind::kMailbox) {
      ASSIGN_OR_CO_RETURN(const collections::Properties properties, co_await FindProperties(item->mailbox));
      row["title"] = JsonText(properties.display_name);
      co_return row;
    }
    ASSIGN_OR_CO_RETURN(const std::string head, co_await Read(item, kDeletedObjectPieceBytes));
    const Result<StoredMessage> message = collections::DecodeMessage(head);
    if (!message || message->type != StoredMessage::Type::kObject) co_return std::nullopt;
    row["title"] = console::ReadableField(head, "Subject");
    row["uid"] = JsonText(message->uid);
    const collections::Kind kind = KeyOfDeleted(item->mailbox_name).kind;
    for (const collections::IndexPtr& index : *present) {
      if (index->key().kind == kind && index->FindByUid(message->uid) != nullptr) row["state"] = "replaced";
    }
    co_return row;
  }

  // Empty ones, unless the collection was deleted.
  Task<Result<collections::Properties>> FindProperties(store::MailboxId mailbox) const {
    const auto last = last_messages_.find(mailbox);
    if (last == last_messages_.end()) co_return collections::Properties();
    ASSIGN_OR_CO_RETURN(const std::string head, co_await Read(last->second, kDeletedObjectPieceBytes));
    co_return collections::DecodeMessage(head).value_or(StoredMessage()).properties;
  }

  // Empty: it is damaged, or has just expired.
  Task<Result<std::string>> Read(const DeletedItem* item, std::uint64_t bytes_max) const {
    std::string message;
    while (message.size() < std::min(item->size_bytes, bytes_max)) {
      const Result<std::string> piece =
          co_await parts_->mail->ReadDeleted(account_.id, item->number, message.size(), kDeletedObjectPieceBytes);
      if (!piece && piece.error().code() != Errc::kNotFound && piece.error().code() != Errc::kCorrupt) co_return piece;
      if (!piece || piece->empty()) co_return std::string();
      message += *piece;
    }
    co_return message;
  }

  const NodeParts* parts_;
  store::Account account_;
  std::uint32_t below_ = UINT32_MAX;
  std::vector<DeletedItem> items_;
  std::map<store::MailboxId, const DeletedItem*> last_messages_;  // Of deleted collections; they have the properties.
};

json::object DescribeRecovered(const collections::Recovered& counts) {
  return {{"collections", counts.collections}, {"objects", counts.objects},   {"were_there", counts.were_there},
          {"damaged", counts.damaged},         {"replaced", counts.replaced}, {"not_replaced", counts.not_replaced}};
}

Answer ListDeletedObjects(const NodeParts* parts, op::CalendarDeleted request) {
  DeletedObjects deleted(parts);
  CO_RETURN_IF_ERROR(co_await deleted.Open(request));
  co_return co_await deleted.List(request.limit);
}

Answer UndeleteObjects(const NodeParts* parts, const CommandTable* table, op::CalendarUndelete request) {
  if (request.ids.is_null()) request.ids.emplace_array();
  ASSIGN_OR_CO_RETURN(const std::set<std::uint32_t> ids, DeletedIdsIn(request.ids, "calendar deleted"));
  if (ids.empty() && request.since == 0)
    co_return Error(Errc::kInvalid, "give ids as `posthorn calendar deleted` shows them, or --since");
  DeletedObjects deleted(parts);
  CO_RETURN_IF_ERROR(co_await deleted.Open(request));
  collections::Recovered counts;
  ASSIGN_OR_CO_RETURN(const std::uint32_t next, co_await deleted.Undelete(table, ids, &counts));
  if (request.replace) CO_RETURN_IF_ERROR(co_await deleted.Revert(ids, next, &counts));
  json::object answer = DescribeRecovered(counts);
  if (next != 0) answer["next"] = std::to_string(next);
  co_return answer;
}

Answer RestoreObjects(const NodeParts* parts, const CommandTable* table, op::CalendarRestore request) {
  using collections::LostObjects;
  if (request.body_bytes > 2 * LostObjects::kBytesMax) co_return Error(Errc::kLimit, "the batch is too large");
  ASSIGN_OR_CO_RETURN(const std::string bytes, co_await ReadFromBody(request.given().body(), request.body_bytes));
  ASSIGN_OR_CO_RETURN(auto batch, base::DecodeRecord<LostObjects>(bytes));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  collections::Recovered counts;
  // Reverting comes first, so that it does not meet what the recovery has just stored.
  for (std::size_t i = 0; request.replace && i < batch.record.objects.size(); ++i) {
    CO_RETURN_IF_ERROR(co_await scheduling::RevertObject(
        parts->scheduling, account.id, KeyOfDeleted(batch.record.mailbox_name), batch.record.objects[i], &counts));
  }
  ASSIGN_OR_CO_RETURN(const collections::Collection restored,
                      co_await RecoverUnlessWithdrawn(parts, table, account.id, std::move(batch.record), &counts));
  json::object answer = DescribeRecovered(counts);
  answer["uid_validity"] = restored.mailbox.uid_validity;
  co_return answer;
}

}  // namespace

void AddDeletedObjectCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::CalendarDeleted>(ListDeletedObjects, parts);
  table->Add<op::CalendarUndelete>(UndeleteObjects, parts, table);
  table->Add<op::CalendarRestore>(RestoreObjects, parts, table);
}

}  // namespace admin
