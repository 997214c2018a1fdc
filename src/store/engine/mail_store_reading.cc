// MailStore::ReadMany and Sift: headers, or whole mails, of many messages at once.
#include <numeric>
#include <utility>

#include "mail/header/header.h"
#include "mail/text/text_filter.h"
#include "store/engine/engine.h"
#include "store/index/query_rows.h"
#include "store/mail_part.h"
#include "store/mail_place.h"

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

// Neighbours and their bodies have rows near each other, and a seek takes as long as ten steps.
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
  const auto rows = view.Iterate();
  MessageRow message;
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (mails[i].fields.has_value()) continue;
    const RowKey key = MailboxKey(PartitionOf(mailbox), NumberOf(mailbox), MailboxRowKind::kMessage).U32(uids[i]);
    MoveTo(rows.get(), key.text());
    if (!rows->Valid() || rows->key() != key.text()) continue;
    if (!message.DecodeFrom(rows->value().ToStringView())) return ReadView::UnreadableRow();
    mails[i].prefix = message.prefix;
    bodies[i] = message.body;
  }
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

// One call of ReadMany or Sift.
struct ReadingMany {
  // Of the message at this position. On any thread, but one at a time.
  void Take(std::size_t i, std::string_view prefix, std::string_view mail) {
    if (text_filter != nullptr) {
      mails[i].is_ruled_out = text_filter->RulesOut(prefix.empty() ? mail : joined.assign(prefix).append(mail));
    }
    if (!mails[i].is_ruled_out) mails[i].text = PartOf(prefix, mail, part);
  }
  bool Has(std::size_t i) const { return mails[i].is_ruled_out || mails[i].text.has_value(); }

  MailboxId mailbox;
  std::vector<std::uint32_t> uids;
  MailPart part = MailPart::kWhole;
  const mail::TextFilter* text_filter = nullptr;  // Null: none is ruled out.
  std::vector<SiftedMail> mails = std::vector<SiftedMail>(uids.size());
  std::string joined{};  // So that no mail takes memory of its own.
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
      reading->mails[i].text = std::string(*fields);
      continue;
    }
    lacking.fields.push_back(i);
    const bool is_there = live != nullptr && live->uids().Find(uid) != nullptr;
    if (const auto mail = is_there ? recent->Find(reading->mailbox, uid) : nullptr; mail != nullptr) {
      reading->Take(i, {}, *mail);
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
  const LiveMailbox* const live = co_await engine_->FindLive(mailbox);
  const Lacking lacking = TakeKept(live, &engine_->recent_mails(), &reading);
  if (!lacking.mails.empty()) CO_RETURN_IF_ERROR(co_await engine_->ReadStored(&reading, lacking.mails));
  for (const std::size_t i : lacking.fields) {
    if (part != MailPart::kListFields) break;
    if (reading.Has(i)) engine_->KeepListFields(mailbox, reading.uids[i], *reading.mails[i].text);
  }
  std::vector<std::optional<std::string>> texts;
  texts.reserve(reading.mails.size());
  for (SiftedMail& mail : reading.mails) texts.push_back(std::move(mail.text));
  co_return texts;
}

async::Task<base::Result<std::vector<SiftedMail>>> MailStore::Sift(
    MailboxId mailbox, std::vector<std::uint32_t> uids, std::shared_ptr<const mail::TextFilter> text_filter) {
  ReadingMany reading{.mailbox = mailbox, .uids = std::move(uids), .text_filter = text_filter.get()};
  std::vector<std::size_t> wanted(reading.uids.size());
  std::iota(wanted.begin(), wanted.end(), 0);
  CO_RETURN_IF_ERROR(co_await engine_->ReadStored(&reading, std::move(wanted)));
  co_return std::move(reading.mails);
}

async::Task<base::Result<Candidates>> MailStore::FindCandidates(MailboxId mailbox,
                                                                std::vector<mail::TextFilter::Text> texts) {
  if (engine_->text_index() == nullptr) co_return Candidates();
  co_return co_await engine_->text_index()->Find(mailbox, std::move(texts));
}

async::Task<base::Result<std::vector<MailboxCandidates>>> MailStore::FindCandidatesInAccount(
    AccountId account, std::vector<mail::TextFilter::Text> texts) {
  if (engine_->text_index() == nullptr) co_return std::vector<MailboxCandidates>();
  co_return co_await engine_->text_index()->FindInAccount(account, std::move(texts));
}

async::Task<base::Result<std::vector<DocumentMatches>>> MailStore::FindInDocuments(AccountId account,
                                                                                   DocumentQuery query) {
  if (engine_->text_index() == nullptr) co_return std::vector<DocumentMatches>();
  co_return co_await engine_->text_index()->FindInDocuments(account, std::move(query));
}

void MailStore::SetTextIndex(TextIndex* index) {
  engine_->SetTextIndex(index);
}

async::Task<base::Result<>> MailStore::Engine::ReadStored(ReadingMany* reading, std::vector<std::size_t> wanted) {
  // Fields are sought in the index first, which may have them without the disk.
  if (reading->part != MailPart::kListFields) co_await ReadFromKeptPlaces(reading, &wanted);
  std::erase_if(wanted, [reading](std::size_t i) { return reading->Has(i); });
  if (wanted.empty()) co_return base::Result<>();
  co_return co_await ReadByIndex(reading, &wanted);
}

async::Task<void> MailStore::Engine::ReadFromKeptPlaces(ReadingMany* reading, const std::vector<std::size_t>* wanted) {
  const LiveMailbox* const live = co_await FindLive(reading->mailbox);
  if (live == nullptr || live->places().empty()) co_return;
  std::vector<replog::SmallBody> bodies;
  std::vector<std::size_t> positions;
  std::string prefixes;  // A copy: the mailbox may leave the memory meanwhile.
  std::vector<std::size_t> prefix_ends{0};
  for (const std::size_t i : *wanted) {
    const auto text = live->places().Find(reading->uids[i]);
    if (!text.has_value()) continue;
    const MailPlace place = MailPlace::Of(*text);
    bodies.push_back(place.body);
    positions.push_back(i);
    prefix_ends.push_back(prefixes.append(place.prefix).size());
  }
  co_await ReadSmallBodies(std::move(bodies), [&](std::size_t i, std::string_view mail) {
    reading->Take(positions[i], std::string_view(prefixes).substr(prefix_ends[i], prefix_ends[i + 1] - prefix_ends[i]),
                  mail);
  });
}

async::Task<base::Result<>> MailStore::Engine::ReadByIndex(ReadingMany* reading,
                                                           const std::vector<std::size_t>* wanted) {
  const MailboxId mailbox = reading->mailbox;
  std::vector<std::uint32_t> uids;
  for (const std::size_t i : *wanted) uids.push_back(reading->uids[i]);
  ASSIGN_OR_CO_RETURN(
      std::vector<StoredMail> mails,
      co_await Read(store::PartitionOf(mailbox), [mailbox, uids, part = reading->part](const ReadView& view) {
        return QueryStoredMails(view, mailbox, uids, part);
      }));
  std::vector<replog::SmallBody> bodies;
  std::vector<std::size_t> small;  // Their positions in `mails`.
  for (std::size_t i = 0; i < mails.size(); ++i) {
    const auto body = replog::SmallBody::Of(mails[i].body);
    if (!body.has_value()) continue;
    bodies.push_back(*body);
    small.push_back(i);
  }
  if (small.size() >= kListingMin) {
    std::vector<std::pair<std::uint32_t, std::string>> places;
    for (std::size_t i = 0; i < small.size(); ++i) {
      places.emplace_back(uids[small[i]], MailPlace{.body = bodies[i], .prefix = mails[small[i]].prefix}.Text());
    }
    memory_.KeepPlaces(mailbox, places);
  }
  const auto take = [&](std::size_t i, std::string_view mail) { reading->Take((*wanted)[i], mails[i].prefix, mail); };
  co_await ReadSmallBodies(std::move(bodies), [&](std::size_t i, std::string_view mail) { take(small[i], mail); });
  // Of a large mail only a header is read here.
  for (std::size_t i = 0; i < mails.size() && reading->part != MailPart::kWhole; ++i) {
    if (reading->Has((*wanted)[i]) || mails[i].body.empty()) continue;
    const auto head = co_await log_->ReadBody(mails[i].body, 0, kHeadBytes);
    const bool has_header = head.has_value() && mail::HeaderSize(*head) < head->size();
    if (has_header) take(i, *head);
  }
  std::vector<std::pair<std::uint32_t, std::string>> listed;
  for (std::size_t i = 0; i < mails.size() && reading->part == MailPart::kListFields; ++i) {
    std::optional<std::string>& text = reading->mails[(*wanted)[i]].text;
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
