#include "mailboxes/emails/snoozes.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "gateway/account_records.h"
#include "gateway/email_log.h"

namespace mailboxes {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using ValueChanges = std::vector<store::ValueChange>;

constexpr std::string_view kSnoozeWork = "snooze";
// A snooze whose time has passed is not looked at before its Email has had the time to reach the folder.
constexpr std::chrono::minutes kSnoozingTakesAtMost{1};

// ---- Records ----

// A record and its due work change together. Without a record both are removed.
ValueChanges SnoozeValues(const std::string& key, const Snooze* record, base::WallTime due, base::WallTime now) {
  const std::string name = std::string(Snooze::kName) + key;
  if (record == nullptr) return {{.name = name}, gateway::CancelDue(kSnoozeWork, key)};
  return {{.name = name, .bytes = base::EncodeRecord(*record)}, gateway::ScheduleDue(kSnoozeWork, key, due, now)};
}

void AddSnoozeValues(ValueChanges more, ValueChanges* values) {
  std::ranges::move(more, std::back_inserter(*values));
}

// In as many batches as they need. No pair is parted.
Task<Result<>> WriteSnoozeValues(gateway::Client* client, store::AccountId account, ValueChanges values) {
  ValueChanges batch;
  std::size_t bytes = 0;
  for (std::size_t i = 0; i < values.size(); ++i) {
    bytes += values[i].name.size() + values[i].bytes.value_or("").size();
    batch.push_back(std::move(values[i]));
    const bool is_full = i % 2 == 1 && (batch.size() == store::kBatchChangesMax || bytes > store::kBatchBytesMax / 2);
    if (!is_full && i + 1 < values.size()) continue;
    CO_RETURN_IF_ERROR(co_await client->ChangeValues(account, std::exchange(batch, {})));
    bytes = 0;
  }
  co_return Result<>();
}

// ---- What a record stands for ----

const ViewedFolder* FindRemembered(const AccountView& view, const RememberedFolder& remembered) {
  if (const ViewedFolder* const same = view.FindFolder(remembered.id)) return same;
  const auto named = std::ranges::find(view.folders(), remembered.path, &ViewedFolder::path);
  return named == view.folders().end() || named->is_placeholder ? nullptr : &*named;
}

const ViewedFolder* FindWaitingFolder(const AccountView& view, const Snooze& record) {
  const ViewedFolder* const folder = FindRemembered(view, record.folder);
  return folder != nullptr ? folder : view.FindFolder(store::SpecialUse::kSnoozed);
}

// The restore of one account stores its messages anew, which keeps their sizes and the seconds of their dates.
std::optional<Email> FindRestored(const DateOrder& emails, base::WallTime received, std::uint64_t size_bytes) {
  const base::WallTime second = std::chrono::floor<std::chrono::seconds>(received);
  std::size_t first = 0;
  for (std::size_t end = emails.size(); first < end;) {
    const std::size_t middle = (first + end) / 2;
    if (emails.At(middle).received_at() < second) {
      first = middle + 1;
    } else {
      end = middle;
    }
  }
  for (; first < emails.size() && emails.At(first).received_at() < second + std::chrono::seconds(1); ++first) {
    if (emails.At(first).size_bytes() == size_bytes) return emails.At(first);
  }
  return std::nullopt;
}

// The Email, if it still waits where it was put.
std::optional<Email> FindWaiting(const AccountView& view, const store::EmailId& id, const Snooze& record) {
  const ViewedFolder* const folder = FindWaitingFolder(view, record);
  if (folder == nullptr) return std::nullopt;
  const std::optional<Email> email = view.Find(id);
  if (!email) return FindRestored(view.EmailsIn(folder->id), id.received, record.size_bytes);
  const bool is_any_uid = record.uid == 0 || folder->object_id != record.folder.id;
  const auto is_its_copy = [&](const EmailCopy& copy) {
    return copy.mailbox == folder->id && (is_any_uid || copy.uid == record.uid);
  };
  return std::ranges::any_of(email->copies(), is_its_copy) ? email : std::nullopt;
}

// ---- The return ----

// Flags come first: once the Email has left its folder, a second run cannot tell that from a move by its user.
Task<Result<>> BringBack(AccountView* view, store::EmailId id, Snooze record) {
  const SnoozeDetails& details = record.details;
  const store::MailboxId from = FindWaitingFolder(*view, record)->id;
  const store::MailboxId inbox(view->account().id.value());
  const ViewedFolder* const chosen = details.return_to ? FindRemembered(*view, *details.return_to) : nullptr;
  const store::MailboxId to = chosen != nullptr && chosen->id != from ? chosen->id : inbox;
  // The Email returns even if a folder has no room for more keywords.
  const auto is_refused = [](const Result<>& edited) { return !edited && edited.error().code() == Errc::kLimit; };
  const auto edit = [view](EmailEdit one) { return EditEmails(view, {std::move(one)}); };
  const auto flagged = co_await edit({.id = id, .add = details.add, .remove = details.remove});
  if (!is_refused(flagged.front())) CO_RETURN_IF_ERROR(flagged.front());
  auto moved = co_await edit({.id = id, .join = {to}, .leave = {from}});
  if (is_refused(moved.front())) moved = co_await edit({.id = id, .join = {inbox}, .leave = {from}});
  co_return moved.front();
}

// One run of the due work of a record. Each write fails if the user has changed the record since it was read.
class SnoozeReturn {
 public:
  SnoozeReturn(Snoozes::World world, store::AccountId account, std::string key)
      : world_(world), account_(account), key_(std::move(key)) {}

  Task<Result<>> Run() {
    ASSIGN_OR_CO_RETURN(const auto value,
                        co_await world_.client->GetValue(account_, std::string(Snooze::kName) + key_));
    revision_ = value ? value->revision : store::kNoRevision;
    const std::optional<store::EmailId> id = store::ParseEmailId(key_);
    if (!value || !id) co_return co_await Write(nullptr, {});
    ASSIGN_OR_CO_RETURN(const auto decoded, store::DecodeValue<Snooze>(*value));
    if (decoded.record.stage == Snooze::Stage::kReturned) {
      CO_RETURN_IF_ERROR(co_await Write(nullptr, {}));
      co_return co_await gateway::EmailLog(world_.client, account_).Advance({.emails = {*id}});
    }
    // The user has chosen a later time just now.
    if (world_.clock->WallNow() < decoded.record.details.until) co_return Result<>();
    co_return co_await Return(*id, decoded.record);
  }

 private:
  Task<Result<>> Return(store::EmailId id, Snooze record) {
    ASSIGN_OR_CO_RETURN(const store::Account owner, co_await world_.client->FindAccount(account_));
    // Without labels: what the server does by itself must not train the filter.
    const Services services{.client = world_.client};
    Mailboxes user(&services, {owner.address, account_});
    ASSIGN_OR_CO_RETURN(AccountView view, co_await AccountView::Open(world_.cache, &user, account_));
    if (const std::optional<Email> email = FindWaiting(view, id, record)) {
      record.stage = Snooze::Stage::kReturning;
      CO_RETURN_IF_ERROR(co_await Write(&record, record.details.until));
      CO_RETURN_IF_ERROR(co_await BringBack(&view, email->id(), record));
    }
    if (record.stage == Snooze::Stage::kWaiting) co_return co_await Write(nullptr, {});
    record.stage = Snooze::Stage::kReturned;
    co_return co_await Write(&record, world_.clock->WallNow() + Snoozes::kKeptAfterReturn);
  }

  Task<Result<>> Write(const Snooze* record, base::WallTime due) {
    ValueChanges values = SnoozeValues(key_, record, due, world_.clock->WallNow());
    values.front().expected_revision = revision_;
    ASSIGN_OR_CO_RETURN(revision_, co_await world_.client->ChangeValues(account_, std::move(values)));
    co_return Result<>();
  }

  Snoozes::World world_;
  store::AccountId account_;
  std::string key_;
  std::uint64_t revision_ = store::kNoRevision;
};

Task<Result<>> RunSnoozeReturn(Snoozes::World world, store::AccountId account, std::string key) {
  SnoozeReturn run(world, account, std::move(key));
  const Result<> done = co_await run.Run();
  co_return !done && done.error().code() == Errc::kExists ? Result<>() : done;
}

}  // namespace

Task<Result<Snoozes>> Snoozes::Read(const AccountView* view) {
  Snoozes snoozes(view);
  if (view->account().kind != ReachedAccount::Kind::kOwn) co_return snoozes;
  ASSIGN_OR_CO_RETURN(auto records, co_await gateway::ListRecords<Snooze>(snoozes.client(), view->account().id));
  snoozes.record_count_ = records.size();
  for (auto& [key, record] : records) {
    const std::optional<store::EmailId> id = store::ParseEmailId(key);
    if (!id) continue;
    const auto email = record.stage == Snooze::Stage::kWaiting ? FindWaiting(*view, *id, record) : view->Find(*id);
    // The record that names an Email by its id counts before one that only fits it.
    if (email && (email->id() == *id || !snoozes.held_.contains(email->id())))
      snoozes.held_.insert_or_assign(email->id(), Held{key, std::move(record)});
  }
  co_return snoozes;
}

const SnoozeDetails* Snoozes::Of(const store::EmailId& email) const {
  const auto held = held_.find(email);
  return held == held_.end() ? nullptr : &held->second.record.details;
}

std::map<store::EmailId, base::WallTime> Snoozes::Times() const {
  std::map<store::EmailId, base::WallTime> times;
  for (const auto& [email, held] : held_) times.emplace_hint(times.end(), email, held.record.details.until);
  return times;
}

// The records are written before the Emails move, so that no failure leaves one in the folder without its return.
Task<std::vector<Result<>>> Snoozes::Edit(AccountView* view, std::vector<EmailEdit> edits, Changes changes,
                                          base::WallTime now) const {
  const store::AccountId account = view_->account().id;
  ValueChanges values;
  store::LogAdvance advance;
  for (const auto& [id, details] : changes) {
    advance.emails.push_back(id);
    std::optional<Snooze> record = details ? NewRecord(id, *details) : std::nullopt;
    if (!record) continue;
    record->uid = 0;
    const base::WallTime due = std::max<base::WallTime>(details->until, now + kSnoozingTakesAtMost);
    AddSnoozeValues(SnoozeValues(store::FormatId(id), &*record, due, now), &values);
  }
  Result<> written = co_await WriteSnoozeValues(client(), account, std::exchange(values, {}));
  // The values of an account have a quota of their own.
  if (!written && written.error().code() == Errc::kLimit) written = Error(Errc::kOverQuota, written.error().message());
  std::vector<Result<>> outcomes(edits.size(), written);
  if (written) outcomes = co_await EditEmails(view, edits);
  if (changes.empty()) co_return outcomes;

  written = co_await view->Refresh();
  for (std::size_t i = 0; i < edits.size(); ++i) {
    if (const auto change = changes.find(edits[i].id); change != changes.end())
      Settle(change->first, change->second, outcomes[i].has_value(), now, &values);
  }
  if (written) written = co_await WriteSnoozeValues(client(), account, std::move(values));
  if (written) written = co_await gateway::EmailLog(client(), account).Advance(std::move(advance));
  for (std::size_t i = 0; i < edits.size() && !written; ++i) {
    if (outcomes[i] && changes.contains(edits[i].id))
      outcomes[i] = Error(Errc::kIo, written.error().message()).In("a snooze was changed only in part");
  }
  co_return outcomes;
}

std::optional<Snooze> Snoozes::NewRecord(const store::EmailId& id, const SnoozeDetails& details) const {
  const ViewedFolder* const folder = view_->FindFolder(store::SpecialUse::kSnoozed);
  const std::optional<Email> email = view_->Find(id);
  if (folder == nullptr || !email) return std::nullopt;
  Snooze record{.details = details, .folder = {folder->object_id, folder->path}, .size_bytes = email->size_bytes()};
  for (const EmailCopy& copy : email->copies()) {
    if (copy.mailbox == folder->id) record.uid = copy.uid;
  }
  return record;
}

// After the edit: binds the record to the copy, removes it, or puts back the one before.
void Snoozes::Settle(const store::EmailId& id, const std::optional<SnoozeDetails>& details, bool is_edited,
                     base::WallTime now, ValueChanges* values) const {
  const std::string key = store::FormatId(id);
  const auto held = held_.find(id);
  const bool has_other_key = held != held_.end() && held->second.key != key;
  if (is_edited && has_other_key) AddSnoozeValues(SnoozeValues(held->second.key, nullptr, {}, now), values);
  std::optional<Snooze> record;
  if (is_edited && details) record = NewRecord(id, *details);
  if (record && record->uid == 0) record.reset();
  if (!is_edited && held != held_.end() && !has_other_key) record = held->second.record;
  const bool has_returned = record && record->stage == Snooze::Stage::kReturned;
  const base::WallTime due = record ? record->details.until + (has_returned ? 1 : 0) * kKeptAfterReturn : now;
  AddSnoozeValues(SnoozeValues(key, record ? &*record : nullptr, due, now), values);
}

void Snoozes::ReturnWhenDue(gateway::DueWork* work, World world) {
  work->On(std::string(kSnoozeWork), {.run = std::bind_front(RunSnoozeReturn, world)});
}

}  // namespace mailboxes
