#include "collections/import.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "async/turn.h"
#include "collections/damage.h"
#include "mail/digest.h"
#include "vobject/files/calendar_file.h"

namespace collections {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using vobject::ValidObject;

constexpr std::size_t kImportBatchBytesMax = 512u << 10;

// Up to kPutsMax objects, which are stored in one transaction.
class ImportBatch {
 public:
  ImportBatch(Collections* store, const View* view, ImportOptions options)
      : store_(store), view_(view), options_(std::move(options)) {}

  Task<Result<ImportCounts>> Attempt(std::span<const ValidObject> objects) {
    const Collection& collection = view_->collection;
    counts_ = {};
    transaction_ = {.edits = {{.index = std::make_shared<const Index>(collection)}}};
    if (collection.mailbox.id != store::MailboxId()) {
      ASSIGN_OR_CO_RETURN(edit().index, co_await store_->Open(collection));
    }
    for (const ValidObject& object : objects) CO_RETURN_IF_ERROR(co_await Add(&object));
    if (options_.is_dry_run || edit().puts.empty()) co_return counts_;
    CO_RETURN_IF_ERROR(co_await store_->Commit(std::move(transaction_)));
    co_return counts_;
  }

 private:
  Edit& edit() { return transaction_.edits.front(); }
  const Edit& edit() const { return transaction_.edits.front(); }

  Task<Result<>> Add(const ValidObject* object) {
    const ObjectPtr stored = edit().index->FindByUid(object->summary.uid);
    // A UID can hold any character. Its digest is a safe name, by which the tombstone is found too.
    const char* const ending = view_->collection.key.kind == Kind::kCalendar ? ".ics" : ".vcf";
    const std::string plain_name = mail::HexDigestOf(object->summary.uid) + ending;
    std::string name = stored ? stored->name : options_.origin + plain_name;
    const bool stays_deleted =
        !options_.origin.empty() && (edit().index->WasDeleted(name) || edit().index->WasDeleted(plain_name));
    // "Unchanged" must not confirm a guess at a private event. A replacing import reads the bytes, which may be
    // damaged.
    if ((stored && !options_.replaces_changed && !view_->Masks(*stored) && stored->etag == EtagOf(object->bytes)) ||
        std::ranges::count(edit().puts, name, &NewObject::name) > 0) {
      counts_.unchanged += 1;
      co_return Result<>();
    }
    if (stored ? !stored->is_imported && !options_.replaces_changed : stays_deleted) {
      counts_.kept += 1;
      co_return Result<>();
    }
    std::vector<Content> old(1);
    if (stored) {
      ASSIGN_OR_CO_RETURN(old, co_await ReadDespiteDamage(store_, edit().index, std::vector(1, stored)));
    }
    if (stored && KeepsNewer(*object, old.front())) {
      counts_.kept += 1;
      co_return Result<>();
    }
    Result<std::string> bytes = BytesToStore(*object, name, old.front());
    NewObject put{
        .name = std::move(name), .bytes = bytes.value_or(""), .summary = object->summary, .is_imported = true};
    if (bytes && options_.admission) {
      const Result<> admitted = co_await options_.admission(&put, &transaction_);
      if (!admitted && admitted.error().code() != Errc::kDenied) co_return admitted;
      if (!admitted) bytes = Error(admitted.error());
    }
    if (!bytes) {
      counts_.Fail(fmt::format("\"{}\": {}", object->summary.subject, bytes.error().message()));
    } else if (put.bytes == old.front().bytes) {
      counts_.unchanged += 1;
    } else {
      (stored ? counts_.changed : counts_.added) += 1;
      edit().puts.push_back(std::move(put));
    }
    co_return Result<>();
  }

  // Files come in any order, whereas the server of a migration always has the newest version.
  bool KeepsNewer(const ValidObject& object, const Content& old) const {
    return options_.origin.empty() && !options_.replaces_changed && vobject::IsOlderVersion(object.bytes, old.bytes);
  }

  Result<std::string> BytesToStore(const ValidObject& object, std::string_view name, const Content& old) const {
    RETURN_IF_ERROR(view_->CheckWrite(old.object.get(), &object.summary));
    if (edit().index->FindUidConflict(name, object.summary.uid))
      return Error(Errc::kInvalid, "an object with another UID has its name");
    if (view_->collection.key.kind == Kind::kAddressBook) return object.bytes;
    const std::vector<std::string>& allowed = view_->collection.properties.components;
    const bool is_task = object.summary.kind == vobject::Kind::kTask;
    if (!allowed.empty() && std::ranges::count(allowed, is_task ? "VTODO" : "VEVENT") == 0)
      return Error(Errc::kInvalid, is_task ? "this calendar takes no tasks" : "this calendar takes no events");
    return view_->Merge(old.bytes, object.bytes);
  }

  Collections* store_;
  const View* view_;
  ImportOptions options_;
  Transaction transaction_;
  ImportCounts counts_;
};

// `read` gives each of `count` objects once.
Task<Result<ImportCounts>> ImportEach(Collections* store, View view, std::size_t count,
                                      std::function<Result<ValidObject>(std::size_t)> read, ImportOptions options) {
  ImportCounts counts;
  ImportBatch batch(store, &view, std::move(options));
  async::Turn turn;
  for (std::size_t next = 0; next < count;) {
    std::vector<ValidObject> objects;
    const std::size_t end = std::min(next + kPutsMax, count);
    for (std::size_t bytes = 0; next < end && bytes < kImportBatchBytesMax; ++next) {
      Result<ValidObject> object = read(next);
      if (!object) counts.Fail(object.error().message());
      if (object) bytes += objects.emplace_back(*std::move(object)).bytes.size();
      if (turn.IsOver()) co_await turn.Pass();
    }
    ASSIGN_OR_CO_RETURN(const ImportCounts more,
                        co_await RetryOnConflict<ImportCounts>([&] { return batch.Attempt(objects); }));
    counts.Add(more);
  }
  co_return counts;
}

Result<ValidObject> AsCancelled(std::string_view bytes) {
  ASSIGN_OR_RETURN(vobject::Component calendar, vobject::Parse(bytes));
  for (vobject::Component& event : calendar.components) {
    if (vobject::IsEventOrTask(event)) event.Set("STATUS", "CANCELLED");
  }
  return vobject::Validate(vobject::Write(calendar), false);
}

}  // namespace

void ImportCounts::Fail(std::string problem) {
  failed += 1;
  if (problems.size() < kProblemsMax) problems.push_back(std::move(problem));
}

void ImportCounts::Add(const ImportCounts& more) {
  added += more.added;
  changed += more.changed;
  unchanged += more.unchanged;
  kept += more.kept;
  failed += more.failed;
  problems.insert(problems.end(), more.problems.begin(), more.problems.end());
  problems.resize(std::min(problems.size(), kProblemsMax));
}

Task<Result<View>> EnsureImportTarget(Collections* store, Collection wanted, bool is_dry_run) {
  ASSIGN_OR_CO_RETURN(const std::vector<Collection> all, co_await store->List(wanted.account));
  if (const auto found = std::ranges::find(all, wanted.key, &Collection::key); found != all.end()) {
    wanted = *found;
  } else if (!is_dry_run) {
    Result<Collection> made = co_await store->Create(wanted.account, wanted.key, wanted.properties);
    // The user's first request creates the default collections too.
    if (!made && made.error().code() == Errc::kExists) made = co_await store->Find(wanted.account, wanted.key);
    ASSIGN_OR_CO_RETURN(wanted, std::move(made));
  }
  co_return View{.collection = wanted,
                 .properties = wanted.properties,
                 .name = wanted.key.name,
                 .owner = {},
                 .user = wanted.account,
                 .level = Level::kOwner};
}

Task<Result<ImportCounts>> Import(Collections* store, View view, std::vector<ValidObject> objects,
                                  ImportOptions options) {
  const auto take = [&objects](std::size_t index) -> Result<ValidObject> { return std::move(objects[index]); };
  co_return co_await ImportEach(store, std::move(view), objects.size(), take, std::move(options));
}

Task<Result<ImportCounts>> Import(Collections* store, View view, const vobject::ImportFile* file,
                                  ImportOptions options) {
  const bool has_cards = file->contents().has_cards;
  if (has_cards != (view.collection.key.kind == Kind::kAddressBook)) {
    co_return Error(Errc::kInvalid, has_cards ? "the file has contacts; import it into an address book"
                                              : "the file has events or tasks; import it into a calendar");
  }
  co_return co_await ImportEach(store, std::move(view), file->size(), std::bind_front(&vobject::ImportFile::Read, file),
                                std::move(options));
}

Task<Result<>> CancelMissingEvents(Collections* store, View view, std::string origin, std::set<std::string> present) {
  ASSIGN_OR_CO_RETURN(const IndexPtr index, co_await store->Open(view.collection));
  // Some servers stop listing old events.
  const auto now = std::chrono::floor<std::chrono::seconds>(store->clock()->WallNow());
  const std::vector<ObjectPtr> missing = index->Select([&](const Object& one) {
    return one.is_imported && one.name.starts_with(origin) && one.summary.kind == vobject::Kind::kEvent &&
           one.summary.schedule.span().end > now && !present.contains(one.summary.uid);
  });
  const ImportOptions options{.origin = origin};
  for (const ObjectPtr& object : missing) {
    ASSIGN_OR_CO_RETURN(const std::vector<Content> read,
                        co_await ReadDespiteDamage(store, index, std::vector(1, object)));
    Result<ValidObject> cancelled = AsCancelled(read.front().bytes);
    if (!cancelled) continue;  // It has just been deleted, is damaged, or would become too large.
    CO_RETURN_IF_ERROR(co_await Import(store, view, std::vector(1, *std::move(cancelled)), options));
  }
  co_return Result<>();
}

}  // namespace collections
