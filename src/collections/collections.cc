#include "collections/collections.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "collections/index_cache.h"
#include "collections/object_bytes.h"
#include "collections/reserved_names.h"
#include "collections/saved_addresses.h"
#include "gateway/account_records.h"
#include "store/collections/collection_change.h"
#include "vobject/time/site_zone.h"

namespace collections {
namespace {

using Action = store::CollectionChange::Action;

base::Error NoCollection() {
  return base::Error(base::Errc::kNotFound, "there is no such calendar or address book");
}

base::Result<> CheckProperties(const Properties& properties) {
  if (base::EncodeRecord(properties).size() <= kPropertiesBytesMax) return {};
  return base::Error(
      base::Errc::kLimit,
      fmt::format("the properties of a calendar or address book may have at most {} KiB", kPropertiesBytesMax >> 10));
}

std::string ValueNameOf(const Key& key) {
  return std::string(Properties::kName) + RecordKeyOf(key);
}

// Creates the mailbox and the record together.
async::Task<base::Result<>> CreateFolder(gateway::Client* client, store::AccountId account, Key key,
                                         Properties properties) {
  std::vector<store::CollectionChange> changes{{.action = Action::kCreate, .name = MailboxNameOf(key)}};
  std::vector<store::ValueChange> values{{.name = ValueNameOf(key), .bytes = base::EncodeRecord(properties)}};
  co_return co_await client->ChangeCollections(account, std::move(changes), std::move(values), {});
}

base::Result<Collection> Pick(std::vector<Collection> all, const Key& key) {
  const auto found = std::ranges::find(all, key, &Collection::key);
  if (found == all.end()) return NoCollection();
  return std::move(*found);
}

}  // namespace

Collections::Collections(gateway::Client* client, const base::Clock* clock, std::uint64_t cache_bytes_max)
    : client_(client), clock_(clock), cache_(std::make_unique<IndexCache>(client, cache_bytes_max)) {}

Collections::~Collections() = default;

void Collections::SetSiteZone(std::string_view time_zone) {
  const vobject::Zone next = vobject::ZoneOfSite(time_zone);
  site_zone_.With([&next](vobject::Zone& zone) { zone = next; });
}

async::Task<base::Result<std::vector<Collection>>> Collections::List(store::AccountId account) {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> mailboxes, co_await client_->ListCollectionFolders(account));
  ASSIGN_OR_CO_RETURN(auto properties, co_await gateway::ListRecords<Properties>(client_, account));
  const std::string account_time_zone = properties[RecordKeyOf({Kind::kCalendar, std::string(kDefaultName)})].time_zone;
  const vobject::Zone site_zone = site_zone_.With([](const vobject::Zone& zone) { return zone; });
  std::vector<Collection> all;
  for (store::Mailbox& mailbox : mailboxes) {
    const std::optional<Key> key = KeyOfMailbox(mailbox.name);
    if (!key) continue;
    all.push_back({.account = account,
                   .key = *key,
                   .mailbox = std::move(mailbox),
                   .properties = std::move(properties[RecordKeyOf(*key)]),
                   .account_time_zone = key->kind == Kind::kCalendar ? account_time_zone : std::string(),
                   .site_zone = site_zone});
  }
  co_return all;
}

async::Task<base::Result<std::vector<Collection>>> Collections::ListWithDefaults(store::AccountId account) {
  ASSIGN_OR_CO_RETURN(std::vector<Collection> all, co_await List(account));
  bool is_whole = true;
  for (const Kind kind : {Kind::kCalendar, Kind::kAddressBook}) {
    const Key key{.kind = kind, .name = std::string(kDefaultName)};
    if (std::ranges::find(all, key, &Collection::key) != all.end()) continue;
    is_whole = false;
    Properties properties{.display_name = kind == Kind::kCalendar ? "Calendar" : "Contacts"};
    base::Result<> created = co_await CreateFolder(client_, account, key, std::move(properties));
    // Another request may have been faster.
    if (!created && created.error().code() != base::Errc::kExists) co_return std::move(created).error();
  }
  if (is_whole) co_return all;
  co_return co_await List(account);
}

async::Task<base::Result<Collection>> Collections::Find(store::AccountId account, Key key) {
  ASSIGN_OR_CO_RETURN(std::vector<Collection> all,
                      co_await (key.is_default() ? ListWithDefaults(account) : List(account)));
  co_return Pick(std::move(all), key);
}

async::Task<base::Result<Collection>> Collections::Create(store::AccountId account, Key key, Properties properties) {
  CO_RETURN_IF_ERROR(CheckName(key.name));
  if (IsReserved(key)) co_return base::Error(base::Errc::kInvalid, "this name is reserved; choose another");
  CO_RETURN_IF_ERROR(CheckProperties(properties));
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> others, co_await client_->ListCollectionFolders(account));
  if (others.size() >= kCollectionsMax) {
    co_return base::Error(base::Errc::kLimit,
                          fmt::format("an account may have at most {} calendars and address books", kCollectionsMax));
  }
  CO_RETURN_IF_ERROR(co_await CreateFolder(client_, account, key, std::move(properties)));
  ASSIGN_OR_CO_RETURN(std::vector<Collection> all, co_await List(account));
  co_return Pick(std::move(all), key);
}

async::Task<base::Result<>> Collections::EditProperties(Collection collection,
                                                        std::function<base::Result<>(Properties&)> edit) {
  auto edit_record = [edit = std::move(edit)](std::optional<Properties>& record) -> base::Result<> {
    if (!record) record.emplace();
    RETURN_IF_ERROR(edit(*record));
    return CheckProperties(*record);
  };
  co_return co_await gateway::UpdateRecord<Properties>(client_, collection.account, RecordKeyOf(collection.key),
                                                       std::move(edit_record));
}

async::Task<base::Result<>> Collections::Remove(Collection collection) {
  if (collection.key.is_default())
    co_return base::Error(base::Errc::kDenied, "the default calendar and address book cannot be deleted");
  std::vector<store::CollectionChange> changes{{.action = Action::kDelete,
                                                .mailbox = collection.mailbox.id,
                                                .added = {{.header = HeaderOfProperties(collection.properties)}}}};
  std::vector<store::ValueChange> values{{.name = ValueNameOf(collection.key)}};
  if (collection.key.kind == Kind::kAddressBook) values.push_back(OutdateSavedAddresses());
  co_return co_await client_->ChangeCollections(collection.account, std::move(changes), std::move(values), {});
}

async::Task<base::Result<IndexPtr>> Collections::Open(Collection collection) {
  return cache_->Open(std::move(collection));
}

async::Task<base::Result<std::vector<Content>>> Collections::Read(IndexPtr index, std::vector<ObjectPtr> objects) {
  ASSIGN_OR_CO_RETURN(auto small, co_await ReadSmallObjects(client_, index->mailbox().id, objects));
  std::vector<Content> contents(objects.size());
  for (std::size_t i = 0; i < objects.size(); ++i) {
    if (small[i]) {
      contents[i] = {.object = std::move(objects[i]), .bytes = *std::move(small[i])};
    } else {
      ASSIGN_OR_CO_RETURN(contents[i], co_await ReadNewest(index, objects[i]));
    }
  }
  co_return contents;
}

async::Task<base::Result<Content>> Collections::ReadNewest(IndexPtr index, ObjectPtr object) {
  const Collection collection{index->account(), index->key(), index->mailbox(), {}};
  for (int attempt = 0; attempt < kCommitAttemptsMax; ++attempt) {
    base::Result<std::string> bytes = co_await ReadBytes(client_, collection.mailbox.id, *object);
    if (bytes) co_return Content{.object = std::move(object), .bytes = *std::move(bytes)};
    if (bytes.error().code() != base::Errc::kNotFound) co_return std::move(bytes).error();
    ASSIGN_OR_CO_RETURN(const IndexPtr current, co_await Open(collection));
    object = current->Find(object->name);
    if (object == nullptr) co_return Content();
  }
  co_return base::Error(base::Errc::kBusy, "others keep changing this object; try again");
}

async::Task<base::Result<>> Collections::Commit(Transaction transaction) {
  return CommitTransaction(client_, clock_, std::move(transaction));
}

void Collections::Forget(store::AccountId account) {
  cache_->Forget(account);
}

}  // namespace collections
