// What the index must say after each operation, kept in simple maps: the mailboxes, site values and account values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "store/flags.h"
#include "store/index/account_values.h"
#include "store/index/site_values.h"
#include "store/log/apply_testing.h"

namespace store {

using Uids = std::vector<std::uint32_t>;

struct ModelMessage {
  std::uint64_t modseq = 0;
  std::uint8_t system = 0;
  std::set<std::string> keywords;
  std::uint64_t body = 0;
  std::uint64_t size = 0;
  std::string uidl = {};
  bool is_touched = false;  // Its flags were changed, not by an import.
};

struct ModelMailbox {
  std::uint32_t uid_next = 1;
  std::uint64_t modseq = 1;
  std::map<std::uint32_t, ModelMessage> messages;
  std::map<std::uint32_t, std::uint64_t> expunged;  // UID -> MODSEQ.
  std::map<std::uint64_t, std::uint32_t> origins;   // Number of the origin -> UID.

  void Add(ModelMessage message) {
    message.modseq = ++modseq;
    messages[uid_next++] = std::move(message);
  }
  void Remove(const Uids& gone) {
    if (gone.empty()) return;
    modseq += 1;
    for (const std::uint32_t uid : gone) {
      messages.erase(uid);
      expunged[uid] = modseq;
    }
  }
};

inline void ExpectChanges(IndexRig* rig, MailboxId id, const ModelMailbox& model, std::uint64_t since) {
  const auto changes = rig->Ask([&](const ReadView& v) { return QueryChanges(v, id, since); });
  Uids changed;
  for (const Message& message : changes->changed) changed.push_back(message.uid);
  Uids wanted_changed;
  for (const auto& [uid, message] : model.messages) {
    if (message.modseq > since) wanted_changed.push_back(uid);
  }
  Uids wanted_expunged;
  for (const auto& [uid, modseq] : model.expunged) {
    if (modseq > since) wanted_expunged.push_back(uid);
  }
  EXPECT_EQ(changed, wanted_changed) << "since " << since;
  EXPECT_EQ(changes->expunged, wanted_expunged) << "since " << since;
  EXPECT_EQ(*rig->Ask([&](const ReadView& v) { return QueryChangedUids(v, id, since); }), wanted_changed);
}

// With the changes since that MODSEQ.
inline void ExpectMailbox(IndexRig* rig, MailboxId id, const ModelMailbox& model, std::uint64_t since) {
  const auto state = rig->Ask([&](const ReadView& v) { return QueryMailbox(v, id); });
  ASSERT_TRUE(state.has_value());
  EXPECT_EQ(state->uid_next, model.uid_next);
  EXPECT_EQ(state->highest_modseq, model.modseq);
  EXPECT_EQ(state->messages, model.messages.size());
  const auto messages = rig->Ask([&](const ReadView& v) { return QueryMessages(v, id, 1, UINT32_MAX, 10'000); });
  ASSERT_EQ(messages->size(), model.messages.size());
  std::uint32_t unseen = 0;
  auto expected = model.messages.begin();
  for (const Message& message : *messages) {
    const auto& [uid, wanted] = *expected++;
    EXPECT_EQ(message.uid, uid);
    EXPECT_EQ(message.modseq, wanted.modseq);
    EXPECT_EQ(message.flags.system, wanted.system);
    EXPECT_EQ(std::set<std::string>(message.flags.keywords.begin(), message.flags.keywords.end()), wanted.keywords);
    EXPECT_EQ(message.body.id.value(), wanted.body);
    EXPECT_EQ(message.size_bytes, wanted.size);
    EXPECT_EQ(message.uidl, wanted.uidl);
    unseen += (wanted.system & Flags::kSeen) == 0 ? 1 : 0;
  }
  EXPECT_EQ(state->unseen, unseen);
  ExpectChanges(rig, id, model, since);
}

// Borrows the rig and the chance.
class SiteValuesModel {
 public:
  SiteValuesModel(IndexRig* rig, base::Random* random) : rig_(rig), random_(random) {}

  // Some are never ended, as those of a node that dies, and some are ended by pieces that come too late.
  void Change() {
    const std::string name = std::string("v") + static_cast<char>('0' + random_->Below(4));
    if (random_->OneIn(4)) {
      const auto removed =
          rig_->Propose(EntryType::kSiteValue, SiteValueEntry{.change = SiteValueChange::kRemove, .name = name});
      EXPECT_EQ(removed.has_value(), values_.erase(name) == 1);
      return;
    }
    SiteValueEntry entry{.name = name, .put = random_->Next(), .bytes_max = 5 * kSiteValueCharge};
    std::string whole;
    const std::uint32_t pieces = 1 + static_cast<std::uint32_t>(random_->Below(3));
    for (; entry.piece < pieces; ++entry.piece) {
      const std::string bytes(random_->Below(kSiteValueCharge), static_cast<char>('a' + random_->Below(26)));
      whole += bytes;
      entry.bytes = bytes;
      entry.change = entry.piece + 1 == pieces ? SiteValueChange::kLastPiece : SiteValueChange::kPiece;
      // Whatever else the store holds, there is room for one more of the least size, or there is not.
      if (!rig_->Propose(EntryType::kSiteValue, entry).has_value()) return;
      if (entry.change == SiteValueChange::kPiece && random_->OneIn(8)) return;
    }
    values_[name] = whole;
  }

  void Check() const {
    const auto values =
        rig_->Ask([](const ReadView& view) { return QuerySiteValues(view, IndexRig::kPartition, "v"); });
    ASSERT_TRUE(values.has_value());
    ASSERT_EQ(values->size(), values_.size());
    for (const SiteValue& value : *values) {
      const auto bytes =
          rig_->Ask([&value](const ReadView& view) { return QuerySiteValue(view, IndexRig::kPartition, value.name); });
      ASSERT_TRUE(bytes.has_value()) << bytes.error().message();
      EXPECT_EQ(*bytes, values_.at(value.name)) << value.name;
      EXPECT_EQ(bytes->size(), value.size_bytes);
    }
  }

 private:
  IndexRig* const rig_;
  base::Random* const random_;
  std::map<std::string, std::string> values_;
};

// Batches of several writers on one account, some with stale revisions and some sent again. Borrows rig and generator.
class AccountValuesModel {
 public:
  AccountValuesModel(IndexRig* rig, base::Random* random) : rig_(rig), random_(random) {}

  void Change(AccountId account) {
    if (!applied_.empty() && random_->OneIn(4)) return Retry();
    ChangeValuesEntry entry{.account = NumberOf(account),
                            .id = random_->Next(),
                            .created_us = random_->Below(1000),
                            .count_max = 3,
                            .bytes_max = 12,
                            .changes = {}};
    Values next = values_;
    bool has_conflict = false;
    for (const std::string_view name : {"a", "a/b", "b", "c"}) {
      if (!random_->OneIn(3) && (name != "c" || !entry.changes.empty())) continue;
      ChangeValuesEntry::Change& change = entry.changes.emplace_back(name);
      const std::uint64_t revision = values_.contains(name) ? values_.at(name).first : kNoRevision;
      if (random_->OneIn(2)) change.expected_revision = random_->OneIn(4) ? random_->Below(revision + 2) : revision;
      has_conflict = has_conflict || change.expected_revision.value_or(revision) != revision;
      if (!random_->OneIn(4)) change.bytes = std::string_view("vwxyz").substr(random_->Below(6));
      next.erase(name);
      if (change.bytes) next[name] = {std::max(revision_ + 1, entry.created_us), *change.bytes};
    }
    std::size_t bytes = 0;
    for (const auto& [name, value] : next) bytes += name.size() + value.second.size();
    const auto result = rig_->ChangeValues(entry);
    ASSERT_EQ(result.has_value(), !has_conflict && next.size() <= entry.count_max && bytes <= entry.bytes_max);
    if (!result) return;
    ASSERT_GT(*result, revision_);
    revision_ = *result;
    values_ = std::move(next);
    applied_.emplace_back(std::move(entry), revision_);
  }

  void Check(AccountId account) const {
    const auto listing = rig_->Ask([account](const ReadView& view) { return QueryValues(view, account, ""); });
    ASSERT_TRUE(listing.has_value());
    Values found;
    for (const AccountValue& value : listing->values) found[value.name] = {value.revision, value.bytes};
    EXPECT_EQ(found, values_);
    EXPECT_EQ(listing->revision, revision_);
    EXPECT_EQ(rig_->Ask([account](const ReadView& view) { return QueryAccountById(view, account); })->values_revision,
              revision_);
  }

 private:
  using Values = std::map<std::string_view, std::pair<std::uint64_t, std::string_view>>;  // Revision and bytes.

  void Retry() {
    const std::size_t age = random_->Below(applied_.size());
    auto [entry, revision] = applied_[applied_.size() - 1 - age];
    entry.is_retry = true;
    const auto result = rig_->ChangeValues(entry);
    EXPECT_EQ(result.value_or(kNoRevision), age < ValueSummaryRow::kBatchesRemembered ? revision : kNoRevision);
  }

  IndexRig* const rig_;
  base::Random* const random_;
  Values values_;
  std::uint64_t revision_ = kNoRevision;
  std::vector<std::pair<ChangeValuesEntry, std::uint64_t>> applied_;
};

}  // namespace store
