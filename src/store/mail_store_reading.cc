// MailStore::ReadMany: headers, or whole mails, of many messages at once.
#include <utility>

#include "mail/header.h"
#include "store/engine.h"
#include "store/mail_part.h"
#include "store/query_rows.h"

namespace store {

namespace {

// From so many on it is a listing, whose fields are left in the index: the next start need not read all mails again.
// Single ones, as those of new mail, are not worth a row each.
constexpr std::size_t kListingMin = 32;
constexpr std::size_t kLeftFieldsMax = 8u << 10;

// Of a large mail: nearly always its header lies within.
constexpr std::uint64_t kHeadBytes = 16u << 10;

// What lies on the disk, and what stands before it.
struct StoredMail {
  std::string prefix;
  replog::BodyRef body;                 // Empty: the message is gone, or has none; or there are `fields`.
  std::optional<std::string> fields{};  // That a listing has left.
};

base::Result<> QueryListFields(const ReadView& view, MailboxId mailbox, const std::vector<std::uint32_t>& uids,
                               std::vector<StoredMail>* mails) {
  const RowKey prefix = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kListFields);
  const auto rows = view.Iterate();
  auto next = uids.begin();
  for (rows->Seek(RowKey(prefix).U32(uids.front()).text()); rows->Valid() && rows->key().starts_with(prefix.text());
       rows->Next()) {
    const std::uint32_t uid = KeyU32(rows->key().ToStringView(), kMailboxFieldsOffset);
    next = std::ranges::lower_bound(next, uids.end(), uid);
    if (next == uids.end()) break;
    if (*next == uid) (*mails)[static_cast<std::size_t>(next - uids.begin())].fields = rows->value().ToString();
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return {};
}

// Bodies of neighbours have rows near each other, and a seek takes as long as ten steps.
void MoveTo(rocksdb::Iterator* rows, const std::string& key) {
  constexpr int kStepsMax = 4;
  for (int step = 0; step < kStepsMax && rows->Valid() && rows->key().compare(key) < 0; ++step) rows->Next();
  if (!rows->status().ok()) return;
  if (!rows->Valid() || rows->key() != key) rows->Seek(key);
}

// In the order of `uids`, which ascend.
base::Result<std::vector<StoredMail>> QueryStoredMails(const ReadView& view, MailboxId mailbox,
                                                       const std::vector<std::uint32_t>& uids, MailPart part) {
  std::vector<StoredMail> mails(uids.size());
  if (part == MailPart::kListFields && uids.size() >= kListingMin) {
    RETURN_IF_ERROR(QueryListFields(view, mailbox, uids, &mails));
    if (std::ranges::all_of(mails, [](const StoredMail& mail) { return mail.fields.has_value(); })) return mails;
  }
  std::vector<std::uint64_t> bodies(uids.size());
  RETURN_IF_ERROR(ForEachMessage(view, mailbox, uids.front(), [&](std::uint32_t uid, const MessageRow& row) {
    const auto asked = std::ranges::lower_bound(uids, uid);
    if (asked == uids.end()) return false;
    if (*asked != uid) return true;
    const auto at = static_cast<std::size_t>(asked - uids.begin());
    if (mails[at].fields.has_value()) return true;
    mails[at].prefix = row.prefix;
    bodies[at] = row.body;
    return true;
  }));
  const auto rows = view.Iterate();
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (bodies[i] == 0) continue;
    const RowKey key = RowKey(PartitionOf(mailbox), RowKind::kBody).U64(bodies[i]);
    MoveTo(rows.get(), key.text());
    if (!rows->Valid() || rows->key() != key.text()) continue;
    BodyRow row;
    if (!row.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    mails[i].body = std::move(row.body);
  }
  if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  return mails;
}

}  // namespace

// One call of ReadMany.
struct ReadingMany {
  MailboxId mailbox;
  std::vector<std::uint32_t> uids;
  MailPart part = MailPart::kWhole;
  std::vector<std::optional<std::string>> texts{};
};

namespace {

// Positions in ReadingMany::uids.
struct Lacking {
  std::vector<std::size_t> fields;  // No list fields are kept of these.
  std::vector<std::size_t> mails;   // Of these nothing is in memory.
};

// Fills in what is in memory.
Lacking TakeKept(const LiveMailbox* live, const RecentMails* recent, ReadingMany* reading) {
  Lacking lacking;
  for (std::size_t i = 0; i < reading->uids.size(); ++i) {
    const std::uint32_t uid = reading->uids[i];
    const bool are_fields_kept = live != nullptr && reading->part == MailPart::kListFields;
    if (const auto fields = are_fields_kept ? live->list_fields().Find(uid) : std::nullopt; fields.has_value()) {
      reading->texts[i] = std::string(*fields);
      continue;
    }
    lacking.fields.push_back(i);
    const bool is_there = live != nullptr && live->uids().Find(uid) != nullptr;
    if (const auto mail = is_there ? recent->Find(reading->mailbox, uid) : nullptr; mail != nullptr) {
      reading->texts[i] = PartOf({}, *mail, reading->part);
    } else {
      lacking.mails.push_back(i);
    }
  }
  return lacking;
}

}  // namespace

async::Task<base::Result<std::vector<std::optional<std::string>>>> MailStore::ReadMany(MailboxId mailbox,
                                                                                       std::vector<std::uint32_t> uids,
                                                                                       MailPart part) {
  ReadingMany reading{.mailbox = mailbox, .uids = std::move(uids), .part = part};
  reading.texts.resize(reading.uids.size());
  const LiveMailbox* const live = co_await engine_->FindLive(mailbox);
  const Lacking lacking = TakeKept(live, &engine_->recent_mails(), &reading);
  if (!lacking.mails.empty()) CO_RETURN_IF_ERROR(co_await engine_->ReadStored(&reading, &lacking.mails));
  for (const std::size_t i : lacking.fields) {
    if (part != MailPart::kListFields) break;
    if (reading.texts[i].has_value()) engine_->KeepListFields(mailbox, reading.uids[i], *reading.texts[i]);
  }
  co_return std::move(reading.texts);
}

async::Task<base::Result<>> MailStore::Engine::ReadStored(ReadingMany* reading,
                                                          const std::vector<std::size_t>* wanted) {
  const MailboxId mailbox = reading->mailbox;
  std::vector<std::uint32_t> uids;
  for (const std::size_t i : *wanted) uids.push_back(reading->uids[i]);
  ASSIGN_OR_CO_RETURN(
      std::vector<StoredMail> mails,
      co_await Read(store::PartitionOf(mailbox), [mailbox, uids, part = reading->part](const ReadView& view) {
        return QueryStoredMails(view, mailbox, uids, part);
      }));
  std::vector<replog::BodyRef> bodies;
  bodies.reserve(mails.size());
  for (StoredMail& mail : mails) {
    // Of a large mail only a header is read here, below.
    bodies.push_back(reading->part == MailPart::kWhole ? std::move(mail.body) : mail.body);
  }
  const auto take = [&](std::size_t i, std::string_view mail) {
    reading->texts[(*wanted)[i]] = PartOf(mails[i].prefix, mail, reading->part);
  };
  co_await log_->ReadSmallBodies(&background_, std::move(bodies), take);
  for (std::size_t i = 0; i < mails.size() && reading->part != MailPart::kWhole; ++i) {
    if (reading->texts[(*wanted)[i]].has_value() || mails[i].body.empty()) continue;
    const auto head = co_await log_->ReadBody(mails[i].body, 0, kHeadBytes);
    const bool has_header = head.has_value() && mail::HeaderSize(*head) < head->size();
    if (has_header) take(i, *head);
  }
  std::vector<std::pair<std::uint32_t, std::string>> listed;
  for (std::size_t i = 0; i < mails.size() && reading->part == MailPart::kListFields; ++i) {
    std::optional<std::string>& text = reading->texts[(*wanted)[i]];
    if (mails[i].fields.has_value()) {
      text = std::move(mails[i].fields);
    } else if (text.has_value() && text->size() <= kLeftFieldsMax) {
      listed.emplace_back(uids[i], *text);
    }
  }
  if (listed.size() >= kListingMin) LeaveListFields(mailbox, std::move(listed));
  co_return base::Result<>();
}

void MailStore::Engine::LeaveListFields(MailboxId mailbox, std::vector<std::pair<std::uint32_t, std::string>> listed) {
  std::uint64_t bytes = 0;
  for (const auto& [uid, fields] : listed) bytes += fields.size();
  auto put = [mailbox, listed = std::move(listed)](Changeset& changes) {
    const auto key = [mailbox](MailboxRowKind kind, std::uint32_t uid) {
      return MailboxKey(store::PartitionOf(mailbox), NumberOf(mailbox), kind).U32(uid);
    };
    for (const auto& [uid, fields] : listed) {
      // Nobody would remove those of a message that was expunged meanwhile.
      if (changes.Get(key(MailboxRowKind::kMessage, uid)).has_value()) {
        changes.Put(key(MailboxRowKind::kListFields, uid), fields);
      }
    }
    return base::Result<std::string>();
  };
  queue_.AddWork(std::move(put), bytes, nullptr);
}

}  // namespace store
