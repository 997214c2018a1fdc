#include "store/index/queries.h"

#include <algorithm>
#include <memory>

#include "mail/address/archive_shard.h"
#include "store/engine/fresh_ids.h"
#include "store/flags.h"
#include "store/hidden_folders.h"
#include "store/index/index.h"
#include "store/index/query_rows.h"
#include "store/names.h"

namespace store {

namespace {

Mailbox MakeMailbox(MailboxId id, const MailboxRow& row, const NameRow& name) {
  Mailbox mailbox;
  mailbox.id = id;
  mailbox.name = row.name;
  mailbox.subscribed = name.subscribed;
  mailbox.use = name.use;
  mailbox.uid_validity = row.uid_validity;
  mailbox.uid_next = row.uid_next;
  mailbox.highest_modseq = row.highest_modseq;
  mailbox.messages = row.messages;
  mailbox.unseen = row.unseen;
  mailbox.bytes = row.bytes;
  return mailbox;
}

Message MakeMessage(std::uint32_t uid, const MessageRow& row, const MailboxRow& mailbox,
                    const std::vector<std::string>& keywords) {
  Message message;
  message.uid = uid;
  message.modseq = ToldModseq(row.modseq, mailbox.highest_modseq);
  message.flags = NamedFlags(row.system, row.keywords, keywords);
  message.internal_date = base::WallTime(std::chrono::microseconds(row.date_us));
  message.size_bytes = row.size_bytes;
  message.uidl = row.uidl;
  message.prefix = row.prefix;
  message.body.id = replog::BodyId(row.body);
  message.body.size_bytes = row.size_bytes - row.prefix.size();
  return message;
}

// `address_row` holds the account's number.
base::Result<FoundAccount> ReadAccountRows(const ReadView& view, replog::PartitionId partition,
                                           std::string_view address_row) {
  base::Decoder in(address_row);
  FoundAccount found;
  found.number = in.U32();
  if (!in.AtEnd()) return ReadView::UnreadableRow();
  ASSIGN_OR_RETURN(found.row, view.GetRow<AccountRow>(RowKey(partition, RowKind::kAccount).U32(found.number)));
  auto quota = view.GetRow<QuotaRow>(QuotaKey(partition, found.number));
  if (!quota.has_value() && quota.error().code() != base::Errc::kNotFound) return base::Error(quota.error());
  if (quota.has_value()) found.quota = *quota;
  return found;
}

// The next few address rows of one partition. All partitions share one iterator, which is costly to create.
struct AddressCursor {
  replog::PartitionId partition;
  bool takes_shards = false;
  std::vector<std::pair<std::string, std::string>> ahead{};  // Addresses with their rows, the first one last.
  bool is_at_end = false;

  const std::string& address() const { return ahead.back().first; }

  base::Result<> ReadAhead(rocksdb::Iterator* rows, const AccountQuery& query, std::string_view after,
                           std::size_t count) {
    const RowKey prefix(partition, RowKind::kAddress);
    rows->Seek(RowKey(prefix).Text(after).text());
    for (; ahead.size() < count && rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      const std::string_view name = rows->key().ToStringView().substr(prefix.text().size());
      const bool is_wanted = query.Matches(name) || (takes_shards && mail::IsShardAddress(name));
      if (name != after && is_wanted) ahead.emplace_back(name, rows->value().ToStringView());
    }
    if (!rows->status().ok()) return ToError(rows->status(), "read the index");
    is_at_end = ahead.size() < count;
    std::ranges::reverse(ahead);
    return {};
  }
};

base::Result<std::vector<ListedAccount>> MergeAccounts(const ReadView& view,
                                                       const std::vector<replog::PartitionId>& partitions,
                                                       const AccountQuery& query, bool takes_shards) {
  // Addresses are ordered within each partition only, so they are merged.
  const auto is_later = [](const AddressCursor& a, const AddressCursor& b) { return a.address() > b.address(); };
  const std::size_t at_once = 2 + query.limit / std::max<std::size_t>(partitions.size(), 1);
  const auto rows = view.Iterate();
  std::vector<AddressCursor> heap;
  for (const replog::PartitionId partition : partitions) {
    AddressCursor cursor{.partition = partition, .takes_shards = takes_shards};
    RETURN_IF_ERROR(cursor.ReadAhead(rows.get(), query, query.after, at_once));
    if (!cursor.ahead.empty()) heap.push_back(std::move(cursor));
  }
  std::ranges::make_heap(heap, is_later);
  std::vector<ListedAccount> accounts;
  while (!heap.empty() && accounts.size() < query.limit) {
    std::ranges::pop_heap(heap, is_later);
    AddressCursor& first = heap.back();
    const auto [address, row] = std::move(first.ahead.back());
    first.ahead.pop_back();
    ASSIGN_OR_RETURN(const FoundAccount found, ReadAccountRows(view, first.partition, row));
    accounts.push_back({.account = AccountOf(first.partition, found), .password_hash = found.row.password_hash});
    if (first.ahead.empty() && !first.is_at_end) RETURN_IF_ERROR(first.ReadAhead(rows.get(), query, address, at_once));
    if (first.ahead.empty()) {
      heap.pop_back();
    } else {
      std::ranges::push_heap(heap, is_later);
    }
  }
  return accounts;
}

}  // namespace

base::Error ReadView::UnreadableRow() {
  return base::Error(base::Errc::kCorrupt,
                     "a row of the index cannot be read: stop the node, delete the index folder, start it again");
}

base::Result<std::string> ReadView::Get(const RowKey& key) const {
  std::string value;
  const rocksdb::Status status = db_->Get(options_, key.text(), &value);
  if (status.IsNotFound()) return base::Error(base::Errc::kNotFound, "no such row");
  if (!status.ok()) return ToError(status, "read the index");
  return value;
}

// ---- Accounts ----

base::Result<FoundAccount> QueryAccount(const ReadView& view, replog::PartitionId partition,
                                        const std::string& address) {
  const auto value = view.Get(RowKey(partition, RowKind::kAddress).Text(address));
  if (!value.has_value() && value.error().code() == base::Errc::kNotFound) {
    return base::Error(base::Errc::kNotFound, "there is no account " + address);
  }
  if (!value.has_value()) return base::Error(value.error());
  ASSIGN_OR_RETURN(FoundAccount found, ReadAccountRows(view, partition, *value));
  ASSIGN_OR_RETURN(const PartitionRow state, view.GetRow<PartitionRow>(RowKey(partition, RowKind::kPartition)));
  found.index = state.index;
  return found;
}

base::Result<std::uint64_t> QueryAccountsWithoutScramKeys(const ReadView& view) {
  std::uint64_t count = 0;
  ASSIGN_OR_RETURN(const auto partitions, QueryPartitions(view));
  const auto rows = view.Iterate();
  for (const replog::PartitionId partition : partitions) {
    const RowKey prefix(partition, RowKind::kAccount);
    for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      AccountRow account;
      if (!account.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
      if (LacksScramKeys(account.password_hash, account.scram_keys)) count += 1;
    }
    if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  }
  return count;
}

Account AccountOf(replog::PartitionId partition, const FoundAccount& found) {
  return {.id = MakeId<AccountId>(partition, found.number),
          .address = found.row.address,
          .usage = found.quota.usage,
          .own_quota = found.quota.own,
          .has_special_mailboxes = found.row.has_special_mailboxes,
          .has_scram_keys = !found.row.scram_keys.empty(),
          .values_revision = found.quota.values_revision,
          .script_revision = found.quota.script_revision};
}

base::Result<Account> QueryAccountById(const ReadView& view, AccountId account) {
  const replog::PartitionId partition = PartitionOf(account);
  const auto row = view.GetRow<AccountRow>(RowKey(partition, RowKind::kAccount).U32(NumberOf(account)));
  if (!row.has_value() && row.error().code() == base::Errc::kNotFound) {
    return base::Error(base::Errc::kNotFound, "no such account");
  }
  if (!row.has_value()) return base::Error(row.error());
  ASSIGN_OR_RETURN(const FoundAccount found, QueryAccount(view, partition, row->address));
  return AccountOf(partition, found);
}

base::Result<DueWarning> QueryWarning(const ReadView& view, AccountId account) {
  const replog::PartitionId partition = PartitionOf(account);
  ASSIGN_OR_RETURN(const std::string percent, view.Get(RowKey(partition, RowKind::kWarning).U32(NumberOf(account))));
  if (percent.size() != 1) return ReadView::UnreadableRow();
  ASSIGN_OR_RETURN(const AccountRow row,
                   view.GetRow<AccountRow>(RowKey(partition, RowKind::kAccount).U32(NumberOf(account))));
  ASSIGN_OR_RETURN(const QuotaRow quota, view.GetRow<QuotaRow>(QuotaKey(partition, NumberOf(account))));
  return DueWarning{.percent = static_cast<std::uint8_t>(percent.front()), .address = row.address, .quota = quota};
}

base::Result<std::vector<AccountId>> QueryDueWarnings(const ReadView& view) {
  std::vector<AccountId> accounts;
  ASSIGN_OR_RETURN(const auto partitions, QueryPartitions(view));
  const auto rows = view.Iterate();
  for (const replog::PartitionId partition : partitions) {
    const RowKey prefix(partition, RowKind::kWarning);
    for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      if (rows->key().size() != kFieldsOffset + sizeof(std::uint32_t)) continue;
      accounts.push_back(MakeId<AccountId>(partition, KeyU32(rows->key().ToStringView(), kFieldsOffset)));
    }
    if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  }
  return accounts;
}

// This listing is for a node's work on all its mail, so it has the shards of archives too.
base::Result<std::vector<Account>> QueryAccounts(const ReadView& view,
                                                 const std::vector<replog::PartitionId>& partitions,
                                                 const std::string& after, std::uint32_t limit) {
  ASSIGN_OR_RETURN(std::vector<ListedAccount> found,
                   MergeAccounts(view, partitions, {.after = after, .limit = limit}, /*takes_shards=*/true));
  std::vector<Account> accounts;
  for (ListedAccount& listed : found) accounts.push_back(std::move(listed.account));
  return accounts;
}

base::Result<std::vector<ListedAccount>> SearchAccounts(const ReadView& view,
                                                        const std::vector<replog::PartitionId>& partitions,
                                                        const AccountQuery& query) {
  return MergeAccounts(view, partitions, query, /*takes_shards=*/false);
}

// ---- Mailboxes ----

base::Result<MailboxRow> ExistingMailbox(const ReadView& view, MailboxId mailbox) {
  auto row = view.GetRow<MailboxRow>(RowKey(PartitionOf(mailbox), RowKind::kMailbox).U32(NumberOf(mailbox)));
  if (!row.has_value() && row.error().code() == base::Errc::kNotFound) {
    return base::Error(base::Errc::kNotFound, "no such mailbox");
  }
  return row;
}

base::Result<std::vector<std::string>> QueryKeywords(const ReadView& view, MailboxId mailbox) {
  std::vector<std::string> table;
  const auto text = view.Get(MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kKeywords));
  if (!text.has_value() && text.error().code() == base::Errc::kNotFound) return table;
  if (!text.has_value()) return base::Error(text.error());
  if (!DecodeKeywords(*text, table)) return ReadView::UnreadableRow();
  return table;
}

base::Result<std::vector<Mailbox>> QueryMailboxes(const ReadView& view, AccountId account) {
  const replog::PartitionId partition = PartitionOf(account);
  const RowKey prefix = RowKey(partition, RowKind::kName).U32(NumberOf(account));
  std::vector<Mailbox> mailboxes;
  const auto rows = view.Iterate();
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
    if (IsHiddenFolder(rows->key().ToStringView().substr(prefix.text().size()))) continue;
    NameRow name;
    if (!name.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    if (name.mailbox != 0) {
      ASSIGN_OR_RETURN(const MailboxRow row,
                       view.GetRow<MailboxRow>(RowKey(partition, RowKind::kMailbox).U32(name.mailbox)));
      mailboxes.push_back(MakeMailbox(MakeId<MailboxId>(partition, name.mailbox), row, name));
      continue;
    }
    Mailbox& mailbox = mailboxes.emplace_back();
    mailbox.exists = false;
    mailbox.subscribed = name.subscribed;
    mailbox.name = rows->key().ToString().substr(prefix.text().size());
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return mailboxes;
}

base::Result<std::vector<Mailbox>> QueryCollectionFolders(const ReadView& view, AccountId account) {
  const RowKey names = RowKey(PartitionOf(account), RowKind::kName).U32(NumberOf(account));
  const RowKey prefix = RowKey(names).Text({&kCollectionFolderMark, 1});
  std::vector<Mailbox> mailboxes;
  const auto rows = view.Iterate();
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
    NameRow name;
    if (!name.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    const auto id = MakeId<MailboxId>(PartitionOf(account), name.mailbox);
    ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, id));
    mailboxes.push_back(MakeMailbox(id, row, name));
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return mailboxes;
}

base::Result<Mailbox> QueryMailboxByName(const ReadView& view, AccountId account, const std::string& name) {
  const auto row = view.GetRow<NameRow>(RowKey(PartitionOf(account), RowKind::kName).U32(NumberOf(account)).Text(name));
  if (!row.has_value() && row.error().code() != base::Errc::kNotFound) return base::Error(row.error());
  if (!row.has_value() || row->mailbox == 0) return base::Error(base::Errc::kNotFound, "there is no mailbox " + name);
  return QueryMailbox(view, MakeId<MailboxId>(PartitionOf(account), row->mailbox));
}

base::Result<Mailbox> QueryMailbox(const ReadView& view, MailboxId id) {
  ASSIGN_OR_RETURN(const MailboxRow row, ExistingMailbox(view, id));
  ASSIGN_OR_RETURN(const NameRow name,
                   view.GetRow<NameRow>(RowKey(PartitionOf(id), RowKind::kName).U32(row.account).Text(row.name)));
  Mailbox mailbox = MakeMailbox(id, row, name);
  ASSIGN_OR_RETURN(mailbox.keywords, QueryKeywords(view, id));
  return mailbox;
}

// ---- Messages ----

base::Result<std::vector<Message>> QueryMessages(const ReadView& view, MailboxId mailbox, std::uint32_t first,
                                                 std::uint32_t last, std::uint32_t limit) {
  ASSIGN_OR_RETURN(const MailboxRow state, ExistingMailbox(view, mailbox));
  ASSIGN_OR_RETURN(const auto keywords, QueryKeywords(view, mailbox));
  std::vector<Message> messages;
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, first, [&](std::uint32_t uid, const MessageRow& row) {
    if (uid > last || messages.size() >= limit) return false;
    messages.push_back(MakeMessage(uid, row, state, keywords));
    return true;
  }));
  return messages;
}

base::Result<std::vector<KnownOrigin>> QueryOrigins(const ReadView& view, MailboxId mailbox,
                                                    const std::vector<Origin>& origins) {
  RETURN_IF_ERROR(ExistingMailbox(view, mailbox));
  const auto key = [&](MailboxRowKind kind) { return MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), kind); };
  const auto is_failure = [](const auto& row) {
    return !row.has_value() && row.error().code() != base::Errc::kNotFound;
  };
  std::vector<KnownOrigin> known;
  known.reserve(origins.size());
  for (const Origin& origin : origins) {
    const std::string_view bytes(reinterpret_cast<const char*>(origin.data()), origin.size());
    const auto row = view.GetRow<OriginRow>(key(MailboxRowKind::kOrigin).Text(bytes));
    if (is_failure(row)) return base::Error(row.error());
    KnownOrigin& found = known.emplace_back();
    if (!row.has_value()) continue;
    found.uid = row->uid;
    const auto message = view.Get(key(MailboxRowKind::kMessage).U32(row->uid));
    if (is_failure(message)) return base::Error(message.error());
    found.is_here = message.has_value();
  }
  return known;
}

base::Result<OtherFlags> QueryOtherFlags(const ReadView& view, MailboxId mailbox,
                                         const std::vector<SourceFlags>& messages) {
  RETURN_IF_ERROR(ExistingMailbox(view, mailbox));
  ASSIGN_OR_RETURN(const std::vector<std::string> table, QueryKeywords(view, mailbox));
  const auto key = [&](MailboxRowKind kind) { return MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), kind); };
  OtherFlags others;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const Origin& bytes = messages[i].origin;
    const auto origin = view.GetRow<OriginRow>(
        key(MailboxRowKind::kOrigin).Text({reinterpret_cast<const char*>(bytes.data()), bytes.size()}));
    const auto text = origin.has_value() ? view.Get(key(MailboxRowKind::kMessage).U32(origin->uid))
                                         : base::Result<std::string>(base::Error(origin.error()));
    if (!text.has_value() && text.error().code() == base::Errc::kNotFound) continue;
    if (!text.has_value()) return base::Error(text.error());
    MessageRow row;
    if (!row.DecodeFrom(*text)) return ReadView::UnreadableRow();
    const Flags here = NamedFlags(row.system, row.keywords, table);
    const Flags& there = messages[i].flags;
    if (here.system == there.system && std::ranges::equal(here.keywords, there.keywords, KeywordEquals)) continue;
    if (FlagsAreImported(*origin, row)) {
      others.importable.push_back(i);
    } else {
      others.kept += 1;
    }
  }
  return others;
}

base::Result<std::vector<std::uint32_t>> QueryUids(const ReadView& view, MailboxId mailbox) {
  ASSIGN_OR_RETURN(const MailboxRow state, ExistingMailbox(view, mailbox));
  std::vector<std::uint32_t> uids;
  uids.reserve(state.messages);
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, 0, [&](std::uint32_t uid, const MessageRow&) {
    uids.push_back(uid);
    return true;
  }));
  return uids;
}

base::Result<MailboxListing> QueryMailboxWithUids(const ReadView& view, AccountId account, const std::string& name) {
  MailboxListing listing;
  ASSIGN_OR_RETURN(listing.mailbox, QueryMailboxByName(view, account, name));
  ASSIGN_OR_RETURN(const std::vector<std::uint32_t> uids, QueryUids(view, listing.mailbox.id));
  listing.uids = UidList(uids);
  return listing;
}

base::Result<std::vector<std::uint32_t>> QueryDeletedUids(const ReadView& view, MailboxId mailbox,
                                                          const std::vector<std::uint32_t>& among) {
  RETURN_IF_ERROR(ExistingMailbox(view, mailbox));
  std::vector<std::uint32_t> uids;
  const std::uint32_t first = among.empty() ? 0 : among.front();
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, first, [&](std::uint32_t uid, const MessageRow& row) {
    if (!among.empty() && uid > among.back()) return false;
    const bool is_asked = among.empty() || std::ranges::binary_search(among, uid);
    if (is_asked && (row.system & Flags::kDeleted) != 0) uids.push_back(uid);
    return true;
  }));
  return uids;
}

base::Result<Usage> QueryDeletedUsage(const ReadView& view, MailboxId mailbox) {
  RETURN_IF_ERROR(ExistingMailbox(view, mailbox));
  Usage usage;
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, 0, [&](std::uint32_t, const MessageRow& row) {
    if ((row.system & Flags::kDeleted) != 0) usage += {.bytes = row.size_bytes, .mails = 1};
    return true;
  }));
  return usage;
}

base::Result<Message> QueryMessage(const ReadView& view, MailboxId mailbox, std::uint32_t uid) {
  const replog::PartitionId partition = PartitionOf(mailbox);
  const auto text = view.Get(MailboxKey(partition, NumberOf(mailbox), MailboxRowKind::kMessage).U32(uid));
  if (!text.has_value() && text.error().code() == base::Errc::kNotFound) {
    return base::Error(base::Errc::kNotFound, "no such message");
  }
  if (!text.has_value()) return base::Error(text.error());
  // Messages of a deleted mailbox wait for their purge: they are not there for readers.
  ASSIGN_OR_RETURN(const MailboxRow state, ExistingMailbox(view, mailbox));
  MessageRow row;
  if (!row.DecodeFrom(*text)) return ReadView::UnreadableRow();
  std::vector<std::string> keywords;
  if (!row.keywords.empty()) {
    ASSIGN_OR_RETURN(keywords, QueryKeywords(view, mailbox));
  }
  Message message = MakeMessage(uid, row, state, keywords);
  if (row.body != 0) {
    ASSIGN_OR_RETURN(BodyRow body, view.GetRow<BodyRow>(RowKey(partition, RowKind::kBody).U64(row.body)));
    message.body = std::move(body.body);
  }
  return message;
}

// ---- Lists for the engine ----

base::Result<std::uint64_t> QueryHighestModseq(const ReadView& view, replog::PartitionId partition) {
  const auto rows = view.Iterate();
  const RowKey prefix(partition, RowKind::kMailbox);
  std::uint64_t highest = 0;
  for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text());) {
    const RowKey key = RowKey(prefix).U32(KeyU32(rows->key().ToStringView(), kFieldsOffset));
    if (const auto row = view.GetRow<MailboxRow>(key)) highest = std::max(highest, row->highest_modseq);
    rows->Seek(EndOfPrefix(key.text()));
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return highest;
}

base::Result<std::vector<MailboxId>> QueryGarbage(const ReadView& view) {
  std::vector<MailboxId> garbage;
  ASSIGN_OR_RETURN(const auto partitions, QueryPartitions(view));
  const auto rows = view.Iterate();
  for (const replog::PartitionId partition : partitions) {
    const RowKey prefix(partition, RowKind::kGarbage);
    for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      if (rows->key().size() != kFieldsOffset + 4) return ReadView::UnreadableRow();
      garbage.push_back(MakeId<MailboxId>(partition, KeyU32(rows->key().ToStringView(), kFieldsOffset)));
    }
    if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  }
  return garbage;
}

base::Result<std::vector<replog::PartitionId>> QueryPartitions(const ReadView& view) {
  std::vector<replog::PartitionId> partitions;
  const auto rows = view.Iterate();
  rows->SeekToFirst();
  while (rows->Valid() && rows->key().size() >= kFieldsOffset) {
    const std::uint32_t number = KeyU32(rows->key().ToStringView(), 0);
    if (number >= replog::kFirstQueuePartition.value()) break;
    partitions.emplace_back(number);
    rows->Seek(RowKey(replog::PartitionId(number + 1)).text());
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return partitions;
}

}  // namespace store
