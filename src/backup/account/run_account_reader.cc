#include "backup/account/run_account_reader.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "backup/message_reader.h"
#include "collections/readable.h"
#include "salvage/account_settings.h"
#include "store/blobs/blob_rows.h"
#include "store/deleted/hold_copy.h"
#include "store/flags.h"
#include "store/hidden_folders.h"
#include "store/index/account_values.h"

namespace backup {

using base::Errc;
using base::Error;
using base::Result;
using store::MailboxRowKind;
using store::RowKind;

namespace {

store::SalvagedMessage MessageOfRow(const store::Mailbox& mailbox, std::uint32_t uid, store::MessageRow* row,
                                    const std::vector<std::string>& keywords) {
  std::erase_if(row->keywords, [&keywords](std::uint16_t position) { return position >= keywords.size(); });
  return {.partition = store::PartitionOf(mailbox.id),
          .mailbox = store::NumberOf(mailbox.id),
          .uid = uid,
          .address = {},
          .mailbox_name = mailbox.name,
          .uid_validity = mailbox.uid_validity,
          .flags = store::NamedFlags(row->system, row->keywords, keywords),
          .internal_date = base::WallTimeOf(row->date_us),
          .size_bytes = row->size_bytes,
          .prefix = std::string(row->prefix),
          .uidl = std::string(row->uidl),
          .body = row->body,
          .body_ref = {}};
}

void AddStateOfRow(const store::MailboxRow& row, store::Mailbox* mailbox) {
  mailbox->uid_validity = row.uid_validity;
  mailbox->uid_next = row.uid_next;
  mailbox->highest_modseq = row.highest_modseq;
  mailbox->messages = row.messages;
  mailbox->bytes = row.bytes;
}

}  // namespace

Result<std::unique_ptr<RunAccountReader>> RunAccountReader::Open(RunAccounts* run, store::AccountId id) {
  ASSIGN_OR_RETURN(const SavedPartition* const partition, run->PartitionOfAccount(id));
  auto reader = std::unique_ptr<RunAccountReader>(new RunAccountReader(run, *partition));
  RETURN_IF_ERROR(reader->ReadAccount(id));
  RETURN_IF_ERROR(reader->ReadMailboxes());
  RETURN_IF_ERROR(reader->ReadValues());
  return reader;
}

Result<> RunAccountReader::ReadAccount(store::AccountId id) {
  RunAccount found{.id = id};
  RETURN_IF_ERROR(run_->Describe(&found));
  account_.id = id;
  account_.address = found.address;
  account_.credentials = found.credentials;
  account_.own_quota = found.quota.own;
  stored_address_ = found.stored_address;
  return {};
}

Result<> RunAccountReader::ReadMailboxes() {
  const std::string names = KeyOfRow(RowKind::kName, store::NumberOf(account_.id));
  const std::size_t lost_before = partition_.lost().size();
  std::vector<std::string> keys;
  RETURN_IF_ERROR(partition_.VisitOtherRows(names, [&](const Row& row) {
    const std::string_view name = row.key.substr(names.size());
    store::NameRow found;
    if (store::IsWithdrawnFolder(name) || !found.DecodeFrom(row.value)) return Result<>();
    account_.mailboxes.push_back({.id = store::MakeId<store::MailboxId>(store::PartitionOf(account_.id), found.mailbox),
                                  .name = std::string(name),
                                  .subscribed = found.subscribed,
                                  .exists = found.mailbox != 0,
                                  .use = found.use,
                                  .keywords = {}});
    if (found.sort_order != 0) account_.sort_orders.emplace(name, found.sort_order);
    if (found.mailbox != 0) keys.push_back(KeyOfRow(RowKind::kMailbox, found.mailbox));
    return Result<>();
  }));
  if (partition_.lost().size() > lost_before)
    damage_.emplace_back("the list of folders is damaged, so some may be missing");
  ASSIGN_OR_RETURN(const auto rows, partition_.FindOtherRows(std::move(keys)));
  for (store::Mailbox& mailbox : account_.mailboxes) {
    const auto found = rows.find(KeyOfRow(RowKind::kMailbox, store::NumberOf(mailbox.id)));
    // Without its row a mailbox still has its messages, which get new UIDs.
    if (store::MailboxRow row; found != rows.end() && row.DecodeFrom(found->second)) AddStateOfRow(row, &mailbox);
  }
  const auto is_collection = [](const store::Mailbox& mailbox) { return store::IsCollectionFolder(mailbox.name); };
  std::ranges::copy_if(account_.mailboxes, std::back_inserter(account_.collections), is_collection);
  std::erase_if(account_.mailboxes, is_collection);
  return {};
}

Result<> RunAccountReader::ReadValues() {
  const std::string prefix = KeyOfRow(RowKind::kAccountValue, store::NumberOf(account_.id));
  const std::size_t lost_before = partition_.lost().size();
  RETURN_IF_ERROR(partition_.VisitOtherRows(prefix, [&](const Row& row) {
    if (row.key == prefix) {
      if (store::ValueSummaryRow summary; summary.DecodeFrom(row.value)) account_.values_revision = summary.revision();
    } else if (store::ValueRow value; value.DecodeFrom(row.value)) {
      account_.values.values.push_back({std::string(row.key.substr(prefix.size())), value.revision, value.bytes});
    }
    return Result<>();
  }));
  if (partition_.lost().size() > lost_before)
    damage_.emplace_back("its settings are damaged, so scripts and its second factor may be missing");
  return {};
}

const SavedSettings& RunAccountReader::ReadSettings() {
  if (settings_) return *settings_;
  const salvage::SiteRowFilter filter(account_.id, account_.address, stored_address_);
  settings_.emplace().site_rows = run_->ReadSiteRows(filter);
  const Result<std::string> older = run_->ReadSiteValue(filter::known::SenderLists::kSiteValueName);
  if (settings_->site_rows && older) {
    settings_->listed_senders = salvage::ListedSendersOf(stored_address_, *settings_->site_rows, *older);
  } else {
    settings_->listed_senders = Error(older ? settings_->site_rows.error() : older.error());
  }
  return *settings_;
}

Result<> RunAccountReader::IncludeDeleted() {
  const std::string prefix = KeyOfRow(RowKind::kDeleted, store::NumberOf(account_.id));
  const std::size_t lost_before = partition_.lost().size();
  RETURN_IF_ERROR(partition_.VisitOtherRows(prefix, [&](const Row& row) {
    store::DeletedRow deleted;
    if (row.key.size() != prefix.size() + sizeof(std::uint32_t) || !deleted.DecodeFrom(row.value)) return Result<>();
    deleted.item.number = store::KeyU32(row.key, prefix.size());
    const store::DeletedKind kind = deleted.item.kind;
    if (store::IsMessage(kind) && kind != store::DeletedKind::kStaged &&
        !store::IsHiddenFolder(deleted.item.mailbox_name) && !store::IsHoldCopy(deleted.item, deleted.prefix))
      AddDeleted(std::move(deleted));
    return Result<>();
  }));
  if (partition_.lost().size() > lost_before) damage_.emplace_back("the list of deleted mail is damaged");
  return {};
}

void RunAccountReader::AddDeleted(store::DeletedRow row) {
  store::DeletedItem& item = row.item;
  std::vector<store::Mailbox>& mailboxes = account_.mailboxes;
  auto mailbox = std::ranges::find(mailboxes, item.mailbox, &store::Mailbox::id);
  const bool has_its_uid = mailbox != mailboxes.end() && item.uid != 0;
  if (mailbox == mailboxes.end()) {
    mailbox = std::ranges::lower_bound(mailboxes, item.mailbox_name, {}, &store::Mailbox::name);
    if (mailbox == mailboxes.end() || mailbox->name != item.mailbox_name) {
      mailbox = mailboxes.emplace(mailbox);
      mailbox->id = store::MakeId<store::MailboxId>(store::PartitionOf(account_.id), 0);
      mailbox->name = item.mailbox_name;
    }
    mailbox->exists = true;
  }
  item.flags.system &= ~store::Flags::kDeleted;
  Message message;
  message.partition = store::PartitionOf(account_.id);
  message.mailbox = has_its_uid ? store::NumberOf(mailbox->id) : 0;
  message.uid = has_its_uid ? item.uid : item.number;
  message.mailbox_name = mailbox->name;
  message.uid_validity = mailbox->uid_validity;
  message.flags = std::move(item.flags);
  message.internal_date = item.internal_date;
  message.size_bytes = item.size_bytes;
  message.prefix = std::move(row.prefix);
  message.body = row.body;
  const std::uint32_t uid = message.uid;
  deleted_[mailbox->name].emplace(uid, std::move(message));
}

Result<> RunAccountReader::FindCandidates(const std::vector<std::string>& sought) {
  if (sought == sought_) return {};
  sought_ = sought;
  candidates_.clear();
  std::vector<std::uint16_t> hashes;
  for (const std::string& text : sought) hashes.push_back(HeaderHashes::HashOf(text));
  const std::size_t lost_before = partition_.lost().size();
  RETURN_IF_ERROR(partition_.VisitBodies([&](const BodyEntry& body) {
    if (std::ranges::count(hashes, body.hashes.message_id) + std::ranges::count(hashes, body.hashes.trace_id) > 0) {
      candidates_.insert(body.id.value());
      bodies_.emplace(body.id, body);
    }
    return Result<>();
  }));
  if (partition_.lost().size() > lost_before)
    damage_.emplace_back("the list of message bodies is damaged, so not all messages could be searched");
  return {};
}

Result<> RunAccountReader::VisitMessages(const store::Mailbox& mailbox, const std::vector<std::string>& sought,
                                         const std::function<void(Message)>& visit) {
  if (!sought.empty()) RETURN_IF_ERROR(FindCandidates(sought));
  const auto is_candidate = [&](const auto& row) {
    const auto is_in_prefix = [&row](const std::string& text) { return row.prefix.contains(text); };
    return sought.empty() || candidates_.contains(row.body) || std::ranges::any_of(sought, is_in_prefix);
  };
  const std::multimap<std::uint32_t, Message>& deleted = deleted_[mailbox.name];
  auto next_deleted = deleted.begin();
  const auto visit_deleted_until = [&](std::uint32_t uid) {
    for (; next_deleted != deleted.end() && next_deleted->first <= uid; ++next_deleted) {
      if (is_candidate(next_deleted->second)) visit(next_deleted->second);
    }
  };
  const std::string prefix = KeyOfRow(RowKind::kMailbox, store::NumberOf(mailbox.id));
  std::vector<std::string> keywords;
  store::MessageRow message;
  std::uint32_t count = 0;
  RETURN_IF_ERROR(partition_.VisitMessageRows(prefix, [&](const Row& row) {
    const std::string_view rest = row.key.substr(prefix.size());
    if (rest.starts_with(static_cast<char>(MailboxRowKind::kKeywords))) {
      if (!store::DecodeKeywords(row.value, keywords)) keywords.clear();
    } else if (rest.size() == 1 + sizeof(std::uint32_t) && message.DecodeFrom(row.value)) {
      count += 1;
      visit_deleted_until(store::KeyU32(rest, 1));
      if (is_candidate(message)) visit(MessageOfRow(mailbox, store::KeyU32(rest, 1), &message, keywords));
    }
    return Result<>();
  }));
  visit_deleted_until(UINT32_MAX);
  if (count < mailbox.messages) {
    damage_.push_back(fmt::format("the list of the messages in {} is damaged, and {} of {} are lost",
                                  collections::ReadableMailboxName(mailbox.name), mailbox.messages - count,
                                  mailbox.messages));
  }
  return {};
}

Result<> RunAccountReader::Locate(Messages messages) {
  std::vector<replog::BodyId> unknown;
  for (const Message* const message : messages) {
    const replog::BodyId id(message->body);
    if (message->body != 0 && !bodies_.contains(id)) unknown.push_back(id);
  }
  if (unknown.empty()) return {};
  ASSIGN_OR_RETURN(auto found, partition_.FindBodies(unknown));
  bodies_.merge(found);
  return {};
}

Result<> RunAccountReader::ReadAhead(Messages messages, std::uint64_t bytes_max) {
  RETURN_IF_ERROR(Locate(messages));
  read_ahead_.clear();
  read_ahead_bytes_max_ = bytes_max;
  MessageReader reader(run_->repository());
  std::vector<replog::BodyId> requested;
  for (const Message* const message : messages) {
    const auto body = bodies_.find(replog::BodyId(message->body));
    if (body == bodies_.end() || std::ranges::count(requested, body->first) > 0) continue;
    reader.Request(body->second, bytes_max);
    requested.push_back(body->first);
  }
  for (const replog::BodyId id : requested) {
    Result<std::string> bytes = reader.Next();
    if (!bytes && bytes.error().code() != Errc::kCorrupt) return std::move(bytes).error();
    if (bytes && bytes->size() > bytes_max) *bytes = bytes->substr(0, bytes_max);
    read_ahead_.emplace(id, std::move(bytes));
  }
  return {};
}

Result<std::string> RunAccountReader::Read(const Message& message, std::uint64_t bytes_max) {
  if (message.body == 0) return message.prefix;
  const replog::BodyId id(message.body);
  if (!read_ahead_.contains(id) || read_ahead_bytes_max_ < bytes_max) {
    const Message* const alone = &message;
    RETURN_IF_ERROR(ReadAhead({&alone, 1}, bytes_max));
  }
  const auto damaged = [&message](std::string_view problem) {
    return Error(Errc::kCorrupt, fmt::format("the mail with UID {} in {} is damaged in the backup: {}", message.uid,
                                             collections::ReadableMailboxName(message.mailbox_name), problem));
  };
  const auto body = read_ahead_.find(id);
  if (body == read_ahead_.end()) return damaged("its entry in the list of message bodies is lost");
  if (!body->second) return damaged(body->second.error().message());
  std::string bytes = message.prefix + *body->second;
  if (bytes_max == kWhole && bytes.size() != message.size_bytes) return damaged("it has the wrong size");
  return bytes;
}

Result<std::string> RunAccountReader::ReadOutgoing(std::uint64_t blob) {
  const store::BlobName name{.account = store::NumberOf(account_.id), .use = store::BlobUse::kOutgoing, .id = blob};
  const std::string key = store::BlobKey(store::PartitionOf(account_.id), name).text().substr(store::kKindOffset);
  ASSIGN_OR_RETURN(const auto rows, partition_.FindOtherRows({key}));
  store::BlobRow row;
  if (rows.empty() || !row.DecodeFrom(rows.begin()->second))
    return Error(Errc::kNotFound, "the backup lacks its content");
  Message message;
  message.partition = store::PartitionOf(account_.id);
  message.mailbox_name = "the outbox";
  message.size_bytes = row.size_bytes;
  message.body = row.body;
  return Read(message, kWhole);
}

}  // namespace backup
