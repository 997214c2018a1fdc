#include "mailboxes/object_ids.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "gateway/email_log.h"

namespace mailboxes {
namespace {

constexpr std::uint32_t kIdsPerStep = 1024;

// A text that is no id of ours matches nothing.
struct KeysById {
  std::multimap<store::EmailId, imap::SearchKey*> emails;
  std::multimap<store::ThreadId, imap::SearchKey*> threads;
};

void CollectIdKeys(imap::SearchKey* key, KeysById* keys) {
  if (key->kind == imap::SearchKey::Kind::kEmailId) {
    if (const auto id = store::ParseEmailId(key->text)) keys->emails.emplace(*id, key);
  } else if (key->kind == imap::SearchKey::Kind::kThreadId) {
    if (const auto id = store::ParseThreadId(key->text)) keys->threads.emplace(*id, key);
  }
  for (imap::SearchKey& child : key->children) CollectIdKeys(&child, keys);
}

template <class Id>
void AddUidToKeys(const std::multimap<Id, imap::SearchKey*>& keys, const Id& id, std::uint32_t uid) {
  for (auto [key, end] = keys.equal_range(id); key != end; ++key) key->second->ranges.push_back({uid, uid});
}

}  // namespace

std::string ObjectIdOf(const store::Mailbox& mailbox) {
  return FormatId(store::FolderId{mailbox.id, mailbox.uid_validity});
}

async::Task<base::Result<>> ResolveObjectIds(Snapshot snapshot, imap::SearchKey* key) {
  KeysById keys;
  CollectIdKeys(key, &keys);
  if (keys.emails.empty() && keys.threads.empty()) co_return base::Result<>();
  for (std::uint32_t number = 1; number <= snapshot.size();) {
    Folder::Uids uids;
    while (number <= snapshot.size() && uids.size() < kIdsPerStep) uids.push_back(snapshot.uid(number++));
    ASSIGN_OR_CO_RETURN(const auto found, co_await snapshot.folder->FindIds(std::move(uids), !keys.threads.empty()));
    for (const store::MessageIds& ids : found) {
      AddUidToKeys(keys.emails, ids.email, ids.uid);
      if (ids.thread) AddUidToKeys(keys.threads, *ids.thread, ids.uid);
    }
  }
  co_return base::Result<>();
}

}  // namespace mailboxes
