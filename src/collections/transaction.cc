#include "collections/transaction.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "async/outcome.h"
#include "async/side_by_side.h"
#include "collections/saved_addresses.h"
#include "gateway/mail_access.h"
#include "store/collections/collection_change.h"

namespace collections {
namespace {

// More than a transaction adds, so that old tombstones go faster than new ones come.
constexpr std::size_t kExpiredAtOnce = 4 * kDeletesMax;

// A new object whose bytes still have to reach the store.
struct Upload {
  const Index* index;
  const std::string* bytes;
  store::CollectionChange::NewMessage* message;
};

base::Result<> CheckEdit(const Edit& edit) {
  std::set<std::string_view> names;
  std::set<std::string_view> uids;
  std::size_t count = edit.index->size();
  for (const std::string& name : edit.deletes) {
    if (edit.index->Find(name) == nullptr || !names.insert(name).second)
      return base::Error(base::Errc::kNotFound, "there is no such object");
  }
  for (const NewObject& object : edit.puts) {
    RETURN_IF_ERROR(CheckName(object.name));
    if (object.bytes.size() > vobject::kObjectBytesMax) {
      return base::Error(base::Errc::kLimit,
                         fmt::format("an object may have at most {} KiB", vobject::kObjectBytesMax >> 10));
    }
    // An object that is deleted in the same edit gives up its UID, so it can get another name.
    const ObjectPtr rival = edit.index->FindUidConflict(object.name, object.summary.uid);
    const bool is_taken = rival != nullptr && std::ranges::count(edit.deletes, rival->name) == 0;
    const ObjectPtr replaced = edit.index->Find(object.name);
    if (is_taken || (replaced != nullptr && replaced->summary.uid != object.summary.uid) ||
        !names.insert(object.name).second || !uids.insert(object.summary.uid).second)
      return base::Error(base::Errc::kInvalid, "another object has this name or this UID");
    if (replaced == nullptr) count += 1;
  }
  if (count - edit.deletes.size() <= kObjectsMax) return {};
  return base::Error(base::Errc::kLimit,
                     fmt::format("a calendar or address book may have at most {} objects", kObjectsMax));
}

base::Result<> CheckTransaction(const Transaction& transaction) {
  std::size_t puts = 0;
  std::size_t deletes = 0;
  for (const Edit& edit : transaction.edits) {
    RETURN_IF_ERROR(CheckEdit(edit));
    puts += edit.puts.size();
    deletes += edit.deletes.size();
  }
  if (!transaction.edits.empty() && puts <= kPutsMax && deletes <= kDeletesMax) return {};
  return base::Error(base::Errc::kInvalid, "the transaction has no edits, or too many objects");
}

bool ChangesCards(const Edit& edit) {
  return edit.index->key().kind == Kind::kAddressBook && !(edit.puts.empty() && edit.deletes.empty());
}

// A version is not worth keeping if the next has the same bytes, or only adds an answer, which leaves the schedule tag
// as it is (RFC 6638 §3.2.10). Otherwise a meeting with 500 guests would be kept 500 times.
bool IsWorthKeeping(const Object& old, const Object& next) {
  return old.etag != next.etag && (next.schedule_tag.empty() || next.schedule_tag != old.schedule_tag);
}

// The first messages are those of `edit.puts`. They have no content yet, unless they are undeleted.
store::CollectionChange ChangeOf(const Edit& edit, const base::Clock& clock) {
  const Index& index = *edit.index;
  store::CollectionChange change{.mailbox = index.mailbox().id, .modseq = index.mailbox().highest_modseq};
  for (const NewObject& put : edit.puts) {
    const Object object{.name = put.name,
                        .etag = EtagOf(put.bytes),
                        .summary = put.summary,
                        .schedule_tag = put.schedule_tag,
                        .is_imported = put.is_imported,
                        .modified = clock.WallNow()};
    change.added.push_back({.header = HeaderOfObject(object, put.bytes), .deleted_number = put.deleted_number});
    if (const ObjectPtr old = index.Find(put.name))
      (IsWorthKeeping(*old, object) ? change.deleted : change.replaced).push_back(old->message_uid);
  }
  if (edit.deletes.empty()) return change;
  // Tombstones expire only together with a new one, which records it. So the newest one always knows which sync tokens
  // are too old, and no background job is needed.
  const std::vector<std::uint32_t> expired = index.FindExpiredTombstones(clock, kExpiredAtOnce);
  change.replaced.insert(change.replaced.end(), expired.begin(), expired.end());
  for (const std::string& name : edit.deletes) {
    change.deleted.push_back(index.Find(name)->message_uid);
    change.added.push_back(
        {.header = HeaderOfTombstone(name, expired.empty() ? index.expired_up_to() : expired.back())});
  }
  return change;
}

async::Task<base::Result<replog::Body>> MakeBody(gateway::Client* client, Upload upload) {
  replog::BodyWriter writer = client->NewBodyFor(store::PartitionOf(upload.index->account()), mffs::Stream::kMailbox);
  writer.Expect(upload.bytes->size());
  CO_RETURN_IF_ERROR(co_await writer.Write(*upload.bytes));
  co_return co_await writer.Finish();
}

async::Task<base::Result<>> StageOne(gateway::Client* client, Upload upload) {
  const gateway::MailboxAccess mailbox({client, upload.index->account()}, upload.index->mailbox().id,
                                       store::right::kAll);
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await MakeBody(client, upload));
  ASSIGN_OR_CO_RETURN(upload.message->deleted_number, co_await mailbox.Stage({}, std::move(body)));
  co_return base::Result<>();
}

// A log entry has one body. Several objects are staged at the same time, so that they share their flushes.
async::Task<base::Result<>> StageAll(gateway::Client* client, std::vector<Upload> uploads) {
  std::vector<async::Outcome<base::Result<>>> outcomes(uploads.size());
  std::vector<async::Task<void>> tasks;
  for (std::size_t i = 0; i < uploads.size(); ++i)
    tasks.push_back(async::RunInto(StageOne(client, uploads[i]), &outcomes[i]));
  co_await async::SideBySide(std::move(tasks));
  for (auto& outcome : outcomes) CO_RETURN_IF_ERROR(std::move(outcome.value()));
  co_return base::Result<>();
}

}  // namespace

async::Task<base::Result<>> CommitTransaction(gateway::Client* client, const base::Clock* clock,
                                              Transaction transaction) {
  CO_RETURN_IF_ERROR(CheckTransaction(transaction));
  std::vector<store::CollectionChange> changes;
  changes.reserve(transaction.edits.size());  // The uploads point into them.
  std::vector<Upload> uploads;
  for (const Edit& edit : transaction.edits) {
    store::CollectionChange& change = changes.emplace_back(ChangeOf(edit, *clock));
    for (std::size_t i = 0; i < edit.puts.size(); ++i) {
      if (!change.added[i].has_content()) uploads.push_back({edit.index.get(), &edit.puts[i].bytes, &change.added[i]});
    }
  }
  if (std::ranges::any_of(transaction.edits, ChangesCards)) transaction.values.push_back(OutdateSavedAddresses());
  replog::Body body;
  if (uploads.size() == 1) {
    ASSIGN_OR_CO_RETURN(body, co_await MakeBody(client, uploads.front()));
    uploads.front().message->has_body = true;
  } else if (!uploads.empty()) {
    CO_RETURN_IF_ERROR(co_await StageAll(client, std::move(uploads)));
  }
  co_return co_await client->ChangeCollections(transaction.edits.front().index->account(), std::move(changes),
                                               std::move(transaction.values), std::move(body));
}

}  // namespace collections
