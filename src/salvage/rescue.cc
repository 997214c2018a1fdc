#include "salvage/rescue.h"

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/base64.h"
#include "mffs/check/image_geometry.h"
#include "mffs/device/image/image_device.h"
#include "mffs/recovery/recovery.h"
#include "salvage/body_source.h"
#include "salvage/mail_json.h"
#include "salvage/mail_state.h"
#include "salvage/rescue_folder.h"
#include "salvage/rescued_collections.h"
#include "store/hidden_folders.h"
#include "store/log/entries.h"

namespace salvage {

namespace json = boost::json;

namespace {

constexpr std::size_t kHeadBytesMax = 16u << 10;  // Of a mail, looked at for its id.
constexpr std::uint64_t kRescuedBetweenProgress = 64;
constexpr std::size_t kFindingsInReportMax = 1'000;
constexpr std::string_view kLegalHoldRows = "hold/";  // docs/format/accounts.md

// A mail to be written.
struct Mail {
  std::string name;  // Of the file, without its ending.
  std::string prefix;
  BodyName body;
  json::object description;
  std::uint64_t* counter = nullptr;  // Of the report, if it is whole.
};

std::uint64_t LiveRecordsOf(const mffs::SegmentTable& table) {
  std::uint64_t count = 0;
  for (std::uint32_t segment = 0; segment < table.size(); ++segment) count += table[segment].live.live();
  return count;
}

// One rescue; in the frame of Rescue. Thread: one shard.
class RescueJob {
 public:
  RescueJob(mffs::ImageDevice* device, RescueOptions options, mffs::Findings* findings)
      : device_(device),
        options_(std::move(options)),
        findings_(findings),
        records_({.records_max = options_.records_max, .findings = nullptr, .with_released = true}) {}

  async::Task<base::Result<RescueReport>> Run(bool* has_begun) {
    ASSIGN_OR_CO_RETURN(mffs::FoundGeometry found, co_await mffs::FindGeometry(device_, mffs::kSurveyDeadline));
    geometry_ = found.geometry;
    report_.notes = std::move(found.notes);
    report_.is_cut_short = geometry_.end > device_->size_bytes();
    volume_ = fmt::format("{:08x}", mffs::VolumeSeed(geometry_.uuid));
    auto folder = RescueFolder::Open(options_.directory, volume_, options_.go_on);
    if (!folder.has_value()) co_return std::move(folder).error();
    folder_.emplace(*std::move(folder));
    *has_begun = true;
    const mffs::RecordReader reader(device_, geometry_, mffs::kSurveyDeadline);
    co_await LoadTable();
    CO_RETURN_IF_ERROR(co_await Scan(&reader));
    CO_RETURN_IF_ERROR(co_await LoadState(&reader));
    BodySource source(&reader, &records_);
    CO_RETURN_IF_ERROR(co_await WriteMailboxes(&source));
    CO_RETURN_IF_ERROR(co_await WriteQueues(&source));
    CO_RETURN_IF_ERROR(WriteSiteValues());
    CO_RETURN_IF_ERROR(WriteAccountValues());
    CO_RETURN_IF_ERROR(co_await WriteKeptDeleted(&source));
    // Blobs are no mail.
    CO_RETURN_IF_ERROR(state_->mailboxes().VisitBlobBodies(
        [this](replog::PartitionId of, const replog::BodyRef& body) { placed_.push_back(KeyOfBody(of, body.id)); }));
    std::ranges::sort(placed_);
    CO_RETURN_IF_ERROR(co_await WriteOtherEntries(&reader, &source));
    CO_RETURN_IF_ERROR(co_await WriteOtherParts(&source));
    CO_RETURN_IF_ERROR(End());
    co_return std::move(report_);
  }

 private:
  void Progress(std::string_view step, std::uint64_t done, std::uint64_t total) const {
    if (options_.progress) options_.progress(step, done, total);
  }

  async::Task<base::Result<>> Scan(const mffs::RecordReader* reader) {
    mffs::ImageScanOptions options;
    std::uint64_t live_records = 0;  // That can be read.
    options.visits_own = true;
    options.visit = [&](const mffs::SurveyedRecord& record) {
      const bool is_live = table_.has_value() && table_->IsLive(record.location);
      if (is_live && record.body_is_readable) ++live_records;
      if (record.header.key.type >= mffs::kOwnTypesFirst) return;
      records_.Add({.key = record.header.key,
                    .location = record.location,
                    .lsn = record.lsn,
                    .head = record.head,
                    .body = record.body,
                    .is_readable = record.body_is_readable,
                    .is_live = is_live,
                    .is_copy = (record.header.flags & mffs::RecordHeader::kCopy) != 0});
    };
    options.progress = [this](std::uint64_t done, std::uint64_t total) { Progress("segments", done, total); };
    report_.scan = co_await mffs::ScanImage(device_, geometry_, std::move(options));
    CO_RETURN_IF_ERROR(co_await records_.Finish(reader));
    if (table_.has_value()) {
      records_.NoteCheckpoint(saved_, findings_->count("recovery") > 0 || live_records < LiveRecordsOf(*table_));
    }
    co_return base::Result<>();
  }

  std::string IndexFolder() const { return (std::filesystem::path(options_.directory) / ".index").string(); }

  async::Task<base::Result<>> LoadState(const mffs::RecordReader* reader) {
    MailStateOptions options{
        .index_folder = IndexFolder(),
        .progress = [this](std::uint64_t done, std::uint64_t total) { Progress("logs", done, total); }};
    auto state = co_await MailState::Load(reader, &records_, std::move(options), findings_);
    if (!state.has_value() && state.error().code() == base::Errc::kNoSpace) co_return folder_->NoRoom();
    if (!state.has_value()) co_return std::move(state).error();
    state_ = *std::move(state);
    co_return base::Result<>();
  }

  // A start leaves an entry out that it cannot read, and the next snapshot takes the gap in: then no state names its
  // mail, as if that were delivered. Only the newest checkpoint still counts the record, and tells the two apart.
  async::Task<void> LoadTable() {
    auto recovered = co_await mffs::Recover(device_, mffs::kSurveyDeadline, mffs::RecoveryBase::kSuperblock);
    if (!recovered.has_value()) co_return;
    // The log's last entries can be lost without a gap in it. What was acknowledged is known from other blocks.
    for (const std::string& corruption : recovered->report.corruptions) {
      findings_->Add({.severity = mffs::Severity::kDamage,
                      .kind = "recovery",
                      .sentence = corruption + "; mail that was there may be missing"});
    }
    if (recovered->base.ref.root != recovered->superblock.newest.root) co_return;
    // Before its first checkpoint the log has no state yet.
    if (!recovered->base.owner_state.empty()) {
      auto state = replog::OwnerState::Decode(recovered->base.owner_state);
      if (!state.has_value()) co_return;
      saved_ = *std::move(state);
    }
    table_ = std::move(recovered->table);
  }

  // The log has lost the entry, and not given its mail up.
  bool WasLost(const EntryPlace& entry) const {
    const std::span<const EntryPlace> places = records_.PlacesOf(entry.partition, entry.index);
    // A repair has put an empty entry in its place.
    const bool is_replaced = std::ranges::any_of(
        places, [&entry](const EntryPlace& same) { return same.type == 0 && same.epoch == entry.epoch; });
    if (is_replaced || !table_.has_value()) return is_replaced;
    const bool is_covered = std::ranges::any_of(saved_.partitions, [&entry](const auto& saved) {
      return saved.partition == entry.partition && entry.index <= saved.snapshot_reached;
    });
    // A newer snapshot may cover it that no checkpoint names: then records of delivered mail count, too.
    if (!is_covered && entry.is_readable) return false;
    return std::ranges::any_of(places, [this](const EntryPlace& same) { return table_->IsLive(same.place); });
  }

  // ---- Mail whose place is known ----

  async::Task<base::Result<>> WriteMailboxes(BodySource* source) {
    state_->mailboxes().Rewind();
    RescuedCollections collections(&*folder_);
    for (;;) {
      ASSIGN_OR_CO_RETURN(const auto found, state_->mailboxes().Next());
      if (!found.has_value()) break;
      const store::SalvagedMessage& message = *found;
      Mail mail = Place(message);
      mail.name = fmt::format("mailbox/{:05}/{:08x}-{:08x}", message.partition.value(), message.mailbox, message.uid);
      mail.counter = &report_.from_mailboxes;
      if (store::IsCollectionFolder(message.mailbox_name)) {
        ASSIGN_OR_CO_RETURN(const bool is_whole, collections.Add(message, co_await ReadWhole(source, &mail)));
        if (is_whole) continue;
      }
      CO_RETURN_IF_ERROR(co_await Write(source, std::move(mail)));
    }
    CO_RETURN_IF_ERROR(collections.Flush());
    report_.from_collections = collections.object_count();
    collection_files_ = collections.files();
    co_return base::Result<>();
  }

  // Writes the mail that is kept for undelete or for a legal hold, each copy with its account and folder.
  async::Task<base::Result<>> WriteKeptDeleted(BodySource* source) {
    std::vector<std::pair<store::AccountId, std::uint32_t>> items;
    CO_RETURN_IF_ERROR(
        state_->mailboxes().VisitDeletedItems([&items](store::AccountId of, const store::DeletedItem& item) {
          if (store::IsMessage(item.kind) && item.kind != store::DeletedKind::kStaged)
            items.emplace_back(of, item.number);
        }));
    for (const auto& [account, number] : items) {
      const auto message = state_->mailboxes().FindDeleted(account, number);
      if (!message.has_value()) continue;
      Mail mail = Place(*message);
      // A lost entry may have undeleted the message.
      const bool is_certain = state_->IsComplete(message->partition);
      const auto other = PlaceOf(is_certain ? store::BodyFate::kGivenUp : store::BodyFate::kPerhapsGivenUp, false);
      if (!other.has_value()) continue;
      mail.name = fmt::format("{}/{:05}-{:08x}-{:08x}", other->folder, message->partition.value(),
                              store::NumberOf(account), number);
      mail.counter = other->counter;
      mail.description["where"].as_object()["kind"] = "deleted";
      CO_RETURN_IF_ERROR(co_await Write(source, std::move(mail)));
    }
    co_return base::Result<>();
  }

  // Notes that the message's body has a known place, and returns its mail, which still lacks a name and a counter.
  Mail Place(const store::SalvagedMessage& message) {
    Mail mail{.name = {},
              .prefix = message.prefix,
              .body = {.partition = message.partition,
                       .body = replog::BodyId(message.body),
                       .size_bytes = message.size_bytes - std::min(message.size_bytes, message.prefix.size()),
                       .places = message.body_ref},
              .description = DescribeMailboxMail(message, state_->IsComplete(message.partition))};
    AddClass(&mail);
    placed_.push_back(KeyOfBody(message.partition, mail.body.body));
    return mail;
  }

  // What is lost is left out.
  static async::Task<std::string> ReadWhole(BodySource* source, const Mail* mail) {
    std::string message = mail->prefix;
    const BodyLayout layout = source->LayoutOf(mail->body);
    for (const BodyPiece& piece : layout.pieces) {
      const std::vector<BodyBytes> found = co_await source->Read(mail->body.body, piece);
      for (const BodyBytes& bytes : found) message += bytes.bytes;
    }
    co_return message;
  }

  void AddClass(Mail* mail) const {
    const replog::BodyId body = mail->body.body;
    const bool in_parts = replog::IsInParts(body);
    const EntryPlace* const entry =
        in_parts ? records_.FindEntryOfParts(body) : records_.FindMail(mail->body.partition, body, {});
    if (entry != nullptr) mail->description["class"] = mail::ToString(entry->cls);
  }

  async::Task<base::Result<>> WriteQueues(BodySource* source) {
    replog::PartitionId partition;
    replog::Index after;
    for (;;) {
      const auto next = state_->queues().Next(partition, after);
      if (!next.has_value()) co_return base::Result<>();
      partition = next->first;
      const queue::SavedMail& mail = next->second;
      after = mail.index;
      placed_.push_back(KeyOfBody(partition, mail.body.id));
      CO_RETURN_IF_ERROR(
          co_await Write(source, {.name = fmt::format("queue/{}", queue::QueueId{partition, after}.ToString()),
                                  .prefix = {},
                                  .body = {.partition = partition,
                                           .body = mail.body.id,
                                           .size_bytes = mail.body.size_bytes,
                                           .places = mail.body},
                                  .description = DescribeQueuedMail(partition, mail),
                                  .counter = &report_.from_queue}));
    }
  }

  // Their names stand in the report: nothing that somebody has named gets into a path.
  base::Result<> WriteSiteValues() {
    ASSIGN_OR_RETURN(const std::vector<store::SiteValue> values, state_->mailboxes().SiteValues());
    for (const store::SiteValue& value : values) {
      const auto bytes = state_->mailboxes().ReadSiteValue(value.name);
      if (!bytes.has_value()) {
        findings_->Add(
            {.severity = mffs::Severity::kDamage, .kind = "site", .sentence = std::string(bytes.error().message())});
        continue;
      }
      const std::string file = fmt::format("site/{:05}", ++report_.site_values);
      RETURN_IF_ERROR(folder_->WriteFile(file, *bytes));
      site_values_.push_back(json::object{{"file", file}, {"name", value.name}, {"size", bytes->size()}});
    }
    return {};
  }

  // A file for each account, with a line for each value.
  base::Result<> WriteAccountValues() {
    ASSIGN_OR_RETURN(const std::vector<store::AccountId> accounts, state_->mailboxes().AccountsWithValues());
    for (const store::AccountId account : accounts) {
      ASSIGN_OR_RETURN(const SalvagedValues salvaged, state_->ValuesOf(account));
      const replog::PartitionId partition = store::PartitionOf(account);
      const json::string address = JsonText(state_->mailboxes().AddressOf(account));
      std::string lines;
      for (const store::AccountValue& value : salvaged.values) {
        has_holds_ = has_holds_ || (account == store::kSiteTableAccount && value.name.starts_with(kLegalHoldRows));
        lines += json::serialize(json::object{{"account", address},
                                              {"name", JsonText(value.name)},
                                              {"revision", value.revision},
                                              {"certain", state_->IsComplete(partition)},
                                              {"base64", base::EncodeBase64(value.bytes)}});
        lines += '\n';
      }
      for (const std::string& name : salvaged.withheld) {
        lines +=
            json::serialize(json::object{{"account", address}, {"name", JsonText(name)}, {"withheld", true}}) + '\n';
      }
      report_.account_values += salvaged.values.size();
      report_.secrets_withheld += salvaged.withheld.size();
      const std::string file = fmt::format("values/{:05}/{:08x}.jsonl", partition.value(), store::NumberOf(account));
      if (!lines.empty()) RETURN_IF_ERROR(folder_->WriteFile(file, lines));
    }
    return {};
  }

  // ---- Mail that no state names ----

  bool IsPlaced(replog::PartitionId partition, replog::BodyId body) const {
    return std::ranges::binary_search(placed_, KeyOfBody(partition, body));
  }

  struct Other {
    std::string folder;
    std::uint64_t* counter = nullptr;
  };
  // Where a mail goes that no state names; nothing: it is not written. `is_unnamed`: nothing is lost that could name
  // it.
  std::optional<Other> PlaceOf(std::optional<store::BodyFate> fate, bool is_unnamed) {
    const bool is_deleted = fate.has_value() ? *fate == store::BodyFate::kGivenUp : is_unnamed;
    if (fate == store::BodyFate::kPerhapsGivenUp) return Other{"perhaps-deleted", &report_.perhaps_deleted};
    if (!is_deleted) return Other{"unplaced", &report_.unplaced};
    // Some of it may be under a hold, and this may be its last copy.
    if (options_.with_deleted || has_holds_) return Other{"deleted", &report_.deleted};
    ++report_.deleted_left_out;
    return std::nullopt;
  }

  async::Task<base::Result<>> WriteOtherEntries(const mffs::RecordReader* reader, BodySource* source) {
    const EntryPlace* last = nullptr;
    for (const EntryPlace& entry : records_.entries()) {
      const auto fate = state_->FateOf(entry.partition, entry.body);
      const bool lacks_nobody = fate != store::BodyFate::kUndelivered && IsPlaced(entry.partition, entry.body);
      const bool is_blob = !IsQueue(entry.partition) && entry.type == std::to_underlying(store::EntryType::kPutBlob);
      if (!entry.has_mail || is_blob || lacks_nobody) continue;
      // Other places and other epochs of the same entry.
      if (last != nullptr && last->partition == entry.partition && last->index == entry.index) continue;
      last = &entry;
      const auto other = PlaceOf(fate, state_->IsWholeUpTo(entry) && !WasLost(entry));
      if (!other.has_value()) continue;
      auto record = co_await reader->Read(entry.place);
      CO_RETURN_IF_ERROR(co_await WriteEntry(source, entry, *other, record.has_value() ? &*record : nullptr));
    }
    co_return base::Result<>();
  }

  async::Task<base::Result<>> WriteEntry(BodySource* source, EntryPlace entry, Other other,
                                         const mffs::Record* record) {
    const std::string head_bytes(record != nullptr ? std::string_view(record->head)
                                                   : records_.HeadOf(entry).value_or(""));
    const auto head = replog::EntryHead::Decode(head_bytes);
    std::string_view meta;
    BodyName body{.partition = entry.partition, .body = entry.body, .size_bytes = entry.mail_bytes, .places = {}};
    if (head.has_value()) {
      meta = records_.MetaOf(entry, *head, record != nullptr ? std::string_view(record->body) : std::string_view());
    }
    if (head.has_value() && record != nullptr) {
      const auto extents = replog::DecodeExtents(record->body, head->parts);
      for (std::size_t i = 0; extents.has_value() && i < extents->size(); ++i) {
        body.places.extents.push_back((*extents)[i].location);
        body.places.extent_bytes.push_back((*extents)[i].bytes);
      }
    }
    Mail mail{.name = fmt::format("{}/{:05}-{:016x}", other.folder, entry.partition.value(), entry.index.value()),
              .prefix = PrefixOfEntry(entry, meta),
              .body = std::move(body),
              .description = DescribeEntry(entry, meta),
              .counter = other.counter};
    if (entry.in_parts) written_parts_.push_back(entry.body);
    co_return co_await Write(source, std::move(mail));
  }

  async::Task<base::Result<>> WriteOtherParts(BodySource* source) {
    std::ranges::sort(written_parts_);
    replog::BodyId last;
    for (const PartPlace& part : records_.parts()) {
      if (part.body == last) continue;
      last = part.body;
      const bool is_known = IsPlaced({}, part.body) || std::ranges::binary_search(written_parts_, part.body) ||
                            records_.FindEntryOfParts(part.body) != nullptr;
      if (is_known) continue;
      // Not accepted in the end, or the entry was given up with its mail, unless something of the logs is missing.
      const bool is_unnamed = state_->AllComplete() && !state_->IsKeptInParts(part.body);
      const auto other = PlaceOf(state_->FateOf({}, part.body), is_unnamed);
      if (!other.has_value()) continue;
      CO_RETURN_IF_ERROR(
          co_await Write(source, {.name = fmt::format("{}/parts-{:016x}", other->folder, part.body.value()),
                                  .prefix = {},
                                  .body = {.partition = {}, .body = part.body, .size_bytes = 0, .places = {}},
                                  .description = DescribeParts(part.body),
                                  .counter = other->counter}));
    }
    co_return base::Result<>();
  }

  // ---- Files ----

  async::Task<base::Result<>> Write(BodySource* source, Mail mail) {
    const RescueFolder::Written before = folder_->IsWritten(mail.name);
    if (before != RescueFolder::Written::kNo) {
      ++report_.already_there;
      ++*(before == RescueFolder::Written::kWhole ? mail.counter : &report_.damaged);
      co_return base::Result<>();
    }
    CO_RETURN_IF_ERROR(folder_->Begin(mail.name));
    CO_RETURN_IF_ERROR(folder_->Write(mail.prefix));
    const BodyLayout layout = source->LayoutOf(mail.body);
    std::string head;
    json::array missing;
    std::uint64_t next = 0;
    for (const BodyPiece& piece : layout.pieces) {
      const std::vector<BodyBytes> found = co_await source->Read(mail.body.body, piece);
      for (const BodyBytes& bytes : found) {
        AddMissing(&missing, next, bytes.offset);
        next = bytes.offset + bytes.bytes.size();
        report_.bytes += bytes.bytes.size();
        if (head.size() < kHeadBytesMax) head.append(bytes.bytes, 0, kHeadBytesMax - head.size());
        CO_RETURN_IF_ERROR(folder_->Write(bytes.bytes));
      }
    }
    AddMissing(&missing, next, layout.size_bytes);
    const bool is_whole = missing.empty() && layout.size_is_known;
    AddOwnWords(&mail.description, head);
    mail.description["size"] = mail.prefix.size() + layout.size_bytes;
    mail.description["complete"] = is_whole;
    if (!missing.empty()) mail.description["missing"] = std::move(missing);
    if (!layout.size_is_known) mail.description["end_may_be_missing"] = true;
    ++*(is_whole ? mail.counter : &report_.damaged);
    CO_RETURN_IF_ERROR(folder_->End(is_whole, json::serialize(mail.description) + "\n"));
    if (++written_ % kRescuedBetweenProgress == 0) Progress("mails", written_, 0);
    co_return base::Result<>();
  }

  // Bytes of the body, as offsets and sizes: the file has what lies before and behind them, joined.
  static void AddMissing(json::array* missing, std::uint64_t from, std::uint64_t to) {
    if (from < to) missing->push_back(json::object{{"offset", from}, {"bytes", to - from}});
  }

  base::Result<> End() {
    Progress("mails", written_, written_);
    state_.reset();
    std::error_code ignored;
    std::filesystem::remove_all(IndexFolder(), ignored);
    findings_->Sort();
    json::array sentences;
    for (const mffs::Finding& finding : findings_->kept()) {
      if (sentences.size() < kFindingsInReportMax) sentences.emplace_back(JsonText(finding.sentence));
    }
    json::object out{{"volume", volume_}, {"state", "done"}, {"image", JsonText(device_->name())}};
    out["from_mailboxes"] = report_.from_mailboxes;
    out["from_queue"] = report_.from_queue;
    out["unplaced"] = report_.unplaced;
    out["perhaps_deleted"] = report_.perhaps_deleted;
    out["damaged"] = report_.damaged;
    out["deleted"] = report_.deleted;
    if (!collection_files_.empty()) out["collections"] = std::move(collection_files_);
    if (!site_values_.empty()) out["site"] = std::move(site_values_);
    out["findings"] = std::move(sentences);
    // All mails have their names before the report says that it is done.
    RETURN_IF_ERROR(folder_->Sync());
    RETURN_IF_ERROR(folder_->WriteReport(json::serialize(out)));
    return folder_->Sync();
  }

  mffs::ImageDevice* device_;
  RescueOptions options_;
  mffs::Findings* findings_;
  LogRecords records_;
  RescueReport report_;
  mffs::Geometry geometry_;
  std::string volume_;
  std::optional<RescueFolder> folder_;
  std::unique_ptr<MailState> state_;
  std::optional<mffs::SegmentTable> table_;  // Of the newest checkpoint and what came after it, if that can be read.
  replog::OwnerState saved_;                 // The log's state in that checkpoint.
  std::vector<BodyKey> placed_;
  bool has_holds_ = false;
  std::vector<replog::BodyId> written_parts_;
  json::array collection_files_;
  json::array site_values_;
  std::uint64_t written_ = 0;
};

}  // namespace

async::Task<base::Result<RescueReport>> Rescue(mffs::BlockDevice* device, RescueOptions options,
                                               mffs::Findings* findings, bool* has_begun) {
  mffs::ImageDevice image(co_await asio::this_coro::executor, device);
  RescueJob job(&image, std::move(options), findings);
  co_return co_await job.Run(has_begun);
}

}  // namespace salvage
