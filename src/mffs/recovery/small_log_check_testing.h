// For tests: the question after each crash: is all true that the small log was promised?
#pragma once

#include <array>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mffs/recovery/small_log_testing.h"

namespace mffs {

// What of a disk was harmed on purpose.
struct LogDamage {
  bool is_anywhere = false;               // Nobody knows where: any report of corruption excuses whatever is wrong.
  std::set<RecordKey> records;            // That touch the place.
  std::optional<std::uint64_t> snapshot;  // If the newest checkpoint touches the place: that of the one before it.
};

// Compares an open volume with what was promised. Empty: all is true. After damage what lies in the place may be
// missing if corruption is reported, and a mail be back whose removal lay there. All else must be as promised, and
// nothing may have wrong bytes.
class LogCheck {
 public:
  // `damage`: null for a disk that nothing but power cuts has harmed.
  static std::vector<std::string> Complaints(TestMachine& machine, const LogModel& model,
                                             const LogDamage* damage = nullptr) {
    LogCheck check(machine, model, damage);
    if (damage == nullptr) {
      for (const std::string& what : machine.volume->recovery().corruptions) check.Complain(what);
    }
    check.CheckRecords();
    for (const auto& [index, mail] : model.mails) check.CheckMail(index, mail);
    for (const auto& [number, note] : model.notes) check.CheckNote(number, note);
    check.CheckSnapshots();
    if (damage == nullptr) check.CheckCounters();
    return std::move(check.complaints_);
  }

 private:
  LogCheck(TestMachine& machine, const LogModel& model, const LogDamage* damage)
      : machine_(machine), model_(model), damage_(damage), found_(machine) {}

  void Complain(std::string what) { complaints_.push_back(std::move(what)); }
  // Excused is what follows from the loss of this record; without one, nothing but damage anywhere explains it.
  void ComplainUnlessHarmed(const std::string& what, std::optional<RecordKey> key = {}) {
    if (!IsReported() || !MayBeHarmed(key)) Complain(what);
  }
  bool IsReported() const { return !machine_.volume->recovery().corruptions.empty(); }
  bool MayBeHarmed(const std::optional<RecordKey>& key) const {
    return damage_ != nullptr && (damage_->is_anywhere || (key.has_value() && damage_->records.contains(*key)));
  }

  void CheckRecords() {
    for (const auto& [key, records] : found_.live) {
      const bool is_of_mail = key.type == log_keys::kMail || key.type == log_keys::kPart;
      if (is_of_mail && !model_.mails.contains(key.index)) {
        Complain(fmt::format("a record of mail {}, which was never written", key.index));
        continue;
      }
      const std::string expected = BodyOf(model_, key);
      for (const SeenRecord& seen : records) {
        const auto record = machine_.Read(seen.location);
        if (record.has_value()) {
          if (record->body != expected || record->key != key) Complain(NameOf(key) + " has wrong bytes");
        } else if (!MayBeHarmed(key) || record.error().code() != base::Errc::kCorrupt) {
          Complain(NameOf(key) + ": " + record.error().message());
        }
      }
    }
  }
  void CheckMail(std::uint64_t index, const LogModel::Mail& mail) {
    const bool visible = found_.IsVisible(index);
    if (mail.acknowledged && !mail.removed && !visible && !(mail.removal_begun && found_.removed.contains(index))) {
      ComplainUnlessHarmed(fmt::format("acknowledged mail {} is gone", index), log_keys::Mail(index));
    }
    if ((mail.removed || mail.dropped) && visible) {
      ComplainUnlessHarmed(fmt::format("mail {} came back", index), RemovalOf(index));
    }
    for (std::uint64_t i = 0; visible && i < mail.parts; ++i) {
      const RecordKey part = log_keys::Part(index, i);
      if (!found_.Has(part)) ComplainUnlessHarmed(fmt::format("mail {} is half there", index), part);
    }
  }
  std::optional<RecordKey> RemovalOf(std::uint64_t mail) const {
    for (const auto& [number, note] : model_.notes) {
      if (note.mail == mail) return log_keys::Removed(number, mail);
    }
    return std::nullopt;
  }
  void CheckNote(std::uint64_t number, const LogModel::Note& note) {
    const RecordKey key = note.mail == 0 ? log_keys::Moved(number) : log_keys::Removed(number, note.mail);
    const bool is_there = found_.Has(key);
    const bool is_superseded = number < NotesBefore();
    if (note.acknowledged && !is_superseded && !is_there) {
      ComplainUnlessHarmed(fmt::format("note {} is gone", number), key);
    }
    if ((note.dropped || is_superseded) && is_there) ComplainUnlessHarmed(fmt::format("note {} came back", number));
    const bool is_durable = note.mail != 0 && note.acknowledged && is_superseded;
    if (is_durable && found_.Has(log_keys::Mail(note.mail))) {
      ComplainUnlessHarmed(fmt::format("the record of mail {} came back after a durable release", note.mail));
    }
  }
  void CheckSnapshots() {
    const auto known = model_.snapshots.find(found_.snapshot);
    const bool is_of_checkpoint_before = IsReported() && damage_ != nullptr && damage_->snapshot == found_.snapshot;
    const bool is_old = found_.snapshot < model_.snapshot_in_force && !is_of_checkpoint_before;
    if (known == model_.snapshots.end() || known->second.dropped || is_old) {
      ComplainUnlessHarmed(
          fmt::format("snapshot {} is in force instead of {}", found_.snapshot, model_.snapshot_in_force));
    }
    for (std::uint64_t i = 0; found_.snapshot > 0 && i < log_keys::kPieces; ++i) {
      const RecordKey piece = log_keys::Piece(found_.snapshot, i);
      if (!found_.Has(piece)) ComplainUnlessHarmed("the snapshot lacks a piece", piece);
    }
    const RecordKey end = log_keys::End(found_.snapshot);
    if (found_.snapshot > 0 && !found_.Has(end)) ComplainUnlessHarmed("the snapshot lacks its end", end);
    for (const auto& [number, snapshot] : model_.snapshots) {
      const bool is_older = number > 0 && number < found_.snapshot && !snapshot.dropped;
      if (is_older && found_.Has(log_keys::End(number))) ComplainUnlessHarmed("a superseded snapshot came back");
    }
  }
  void CheckCounters() {
    std::array<std::uint64_t, kStreamCount> live{};
    for (const auto& [key, records] : found_.live) {
      for (const SeenRecord& seen : records) {
        live[static_cast<std::size_t>(seen.stream)] += PaddedRecordBytes(seen.location.size);
      }
    }
    const auto counted = machine_.volume->Status().live_bytes_by_stream;
    for (std::size_t i = 1; i < kStreamCount; ++i) {  // MFFS's own records in stream meta are not shown.
      if (live[i] == counted[i]) continue;
      Complain(fmt::format("stream {} has {} live bytes, the counter says {}", i, live[i], counted[i]));
    }
  }
  std::uint64_t NotesBefore() const {
    const auto snapshot = model_.snapshots.find(found_.snapshot);
    return snapshot == model_.snapshots.end() ? 0 : snapshot->second.notes_before;
  }
  static std::string NameOf(const RecordKey& key) {
    return fmt::format("record of type {}, index {}, epoch {}", key.type, key.index, key.epoch);
  }

  TestMachine& machine_;
  const LogModel& model_;
  const LogDamage* damage_;
  FoundLog found_;
  std::vector<std::string> complaints_;
};

}  // namespace mffs
