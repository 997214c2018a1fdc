#include "collections/recovery.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "collections/damage.h"

namespace collections {
namespace {

using async::Task;
using base::Errc;
using base::Result;

struct IntactObject {
  NewObject object;
  bool has_twin = false;
};

std::vector<IntactObject> DecodeLost(Kind kind, const std::vector<LostObject>& lost, Recovered* counts) {
  std::vector<IntactObject> intact;
  for (const LostObject& one : lost) {
    Result<NewObject> object = DecodeLostObject(kind, one);
    if (object) {
      intact.push_back({*std::move(object), one.has_twin});
    } else if (object.error().code() != Errc::kNotFound) {
      counts->damaged += 1;
    }
  }
  return intact;
}

// Whether the collection has this very version, but cannot give its bytes.
Task<Result<bool>> HasDamagedCopy(Collections* collections, IndexPtr index, const NewObject* object) {
  const ObjectPtr stored = index->Find(object->name);
  if (stored == nullptr || stored->etag != EtagOf(object->bytes)) co_return false;
  const Result<std::vector<Content>> read = co_await collections->Read(index, {stored});
  if (!read && read.error().code() == Errc::kCorrupt) co_return true;
  CO_RETURN_IF_ERROR(read);
  co_return read->front().object == stored && read->front().bytes != object->bytes;
}

// The first edit is that of the object's collection.
bool IsMissingIn(const Transaction& transaction, const IntactObject& lost) {
  const Edit& own = transaction.edits.front();
  const std::string& uid = lost.object.summary.uid;
  const auto is_newer_version = [&](const NewObject& put) {
    return put.name == lost.object.name || put.summary.uid == uid;
  };
  const auto has_uid = [&uid](const Edit& edit) { return edit.index->FindByUid(uid) != nullptr; };
  if (own.index->Find(lost.object.name) != nullptr || std::ranges::any_of(own.puts, is_newer_version)) return false;
  return lost.has_twin ? !has_uid(own) : std::ranges::none_of(transaction.edits, has_uid);
}

Task<Result<>> PutIfAdmitted(const Admission* admission, NewObject object, Transaction* transaction) {
  Result<> admitted;
  if (*admission) admitted = co_await (*admission)(&object, transaction);
  if (admitted) transaction->edits.front().puts.push_back(std::move(object));
  co_return admitted || admitted.error().code() == Errc::kDenied ? Result<>() : admitted;
}

// One attempt. Returns how many it has stored.
Task<Result<std::size_t>> PutMissing(Collections* collections, const Collection* target,
                                     const std::vector<IntactObject>* objects, const Admission* admission) {
  ASSIGN_OR_CO_RETURN(const IndexPtr index, co_await collections->Open(*target));
  Transaction transaction{.edits = {{.index = index}}};
  ASSIGN_OR_CO_RETURN(const std::vector<Collection> all, co_await collections->List(target->account));
  for (const Collection& other : all) {
    if (other.key.kind != target->key.kind || other.key == target->key) continue;
    ASSIGN_OR_CO_RETURN(transaction.edits.emplace_back().index, co_await collections->Open(other));
  }
  for (const IntactObject& lost : *objects) {
    const bool is_first_of_name =
        std::ranges::count(transaction.edits.front().puts, lost.object.name, &NewObject::name) == 0;
    ASSIGN_OR_CO_RETURN(const bool repairs, co_await HasDamagedCopy(collections, index, &lost.object));
    if (repairs && is_first_of_name) {
      transaction.edits.front().puts.push_back(lost.object);
    } else if (IsMissingIn(transaction, lost)) {
      CO_RETURN_IF_ERROR(co_await PutIfAdmitted(admission, lost.object, &transaction));
    }
  }
  const std::size_t count = transaction.edits.front().puts.size();
  if (count > 0) CO_RETURN_IF_ERROR(co_await collections->Commit(std::move(transaction)));
  co_return count;
}

Task<Result<Collection>> FindOrCreate(Collections* collections, store::AccountId account, Key key,
                                      Properties properties, Recovered* counts) {
  // Collections::Find() would create a default collection without the properties that it had.
  ASSIGN_OR_CO_RETURN(const std::vector<Collection> all, co_await collections->List(account));
  if (const auto found = std::ranges::find(all, key, &Collection::key); found != all.end()) co_return *found;
  Result<Collection> created = co_await collections->Create(account, key, std::move(properties));
  if (!created && created.error().code() == Errc::kExists) co_return co_await collections->Find(account, key);
  if (created) counts->collections += 1;
  co_return created;
}

}  // namespace

bool LostObjects::IsFull() const {
  std::size_t bytes = 0;
  for (const LostObject& object : objects) bytes += object.message.size();
  return objects.size() >= kPutsMax || bytes >= kBytesMax;
}

Result<NewObject> DecodeLostObject(Kind kind, const LostObject& lost) {
  ASSIGN_OR_RETURN(const StoredMessage message, DecodeMessage(lost.message));
  if (message.type != StoredMessage::Type::kObject) return base::Error(Errc::kNotFound, "the message is no object");
  // The digest tells whether a full restore has put a notice in the place of lost bytes.
  if (EtagOf(message.bytes) != message.etag) return DamagedObject();
  ASSIGN_OR_RETURN(vobject::Summary summary, Summarize(kind, message.bytes));
  return NewObject{.name = message.name,
                   .bytes = std::string(message.bytes),
                   .summary = std::move(summary),
                   .schedule_tag = message.schedule_tag,
                   .is_imported = message.is_imported,
                   .deleted_number = lost.deleted_number};
}

Task<Result<Collection>> Recover(Collections* collections, store::AccountId account, LostObjects lost,
                                 Recovered* counts, Admission admission) {
  const std::optional<Key> key = KeyOfMailbox(lost.mailbox_name);
  if (!key) co_return base::Error(Errc::kInvalid, "that is no calendar or address book");
  ASSIGN_OR_CO_RETURN(const Collection target,
                      co_await FindOrCreate(collections, account, *key, std::move(lost.properties), counts));
  const std::vector<IntactObject> objects = DecodeLost(key->kind, lost.objects, counts);
  ASSIGN_OR_CO_RETURN(const std::size_t stored, co_await RetryOnConflict<std::size_t>(std::bind_front(
                                                    PutMissing, collections, &target, &objects, &admission)));
  counts->objects += stored;
  counts->were_there += objects.size() - stored;
  co_return target;
}

}  // namespace collections
