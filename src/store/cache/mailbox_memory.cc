#include "store/cache/mailbox_memory.h"

#include <iterator>
#include <type_traits>
#include <utility>

#include "base/check.h"

namespace store {

namespace {

constexpr std::uint64_t kBytesPerMailbox = 4096;
constexpr std::uint64_t kBytesPerMessage = 40;
// Changes of a mailbox that may come while it is read.
constexpr std::size_t kMissedMax = 100'000;
constexpr std::size_t kListFieldsMax = 8u << 10;  // Of a message: some are addressed to thousands.

// False: the mailbox can be kept no longer.
bool Take(LiveMailbox& mailbox, const MailboxNews::Message& news) {
  return mailbox.Take(news);
}
template <class Change>
bool Take(LiveMailbox& mailbox, const Change& news) {
  mailbox.Take(news);
  return true;
}

}  // namespace

LiveMailbox* MailboxMemory::Find(MailboxId mailbox) {
  const auto place = places_.find(mailbox);
  if (place == places_.end() || place->second.mailbox == nullptr) return nullptr;
  ages_.splice(ages_.end(), ages_, place->second.age);
  if (wanted_.load(std::memory_order_relaxed) > 0) ShareIfWanted(mailbox, *place->second.mailbox);
  return place->second.mailbox.get();
}

bool MailboxMemory::Contains(MailboxId mailbox) const {
  const auto place = places_.find(mailbox);
  return place != places_.end() && place->second.mailbox != nullptr;
}

std::optional<Changes> MailboxMemory::ChangesSince(MailboxId mailbox, std::uint64_t modseq) const {
  return Contains(mailbox) ? places_.at(mailbox).mailbox->ChangesSince(modseq) : std::nullopt;
}

bool MailboxMemory::HasRoomFor(std::uint64_t messages) const {
  return kBytesPerMailbox + messages * kBytesPerMessage <= bytes_max_ / 2;
}

// ---- Reading ----

MailboxMemory::Reading::Reading(MailboxMemory* memory, MailboxId mailbox)
    : memory_(memory), mailbox_(mailbox), is_needed_(memory->places_.try_emplace(mailbox).second) {}

MailboxMemory::Reading::~Reading() {
  if (is_needed_) memory_->places_.erase(mailbox_);
}

void MailboxMemory::Reading::Finish(std::unique_ptr<LiveMailbox> read) {
  CHECK(is_needed_ && read != nullptr);
  Place& place = memory_->places_.at(mailbox_);
  if (place.is_given_up) return;
  is_needed_ = false;
  place.mailbox = std::move(read);
  place.age = memory_->ages_.insert(memory_->ages_.end(), mailbox_);
  memory_->Count(place);
  // Other threads may have been told of what it missed: to them it is here only with all of that, which its last row
  // ends.
  MailboxNews missed = std::exchange(place.missed, {});
  if (missed.rows.empty()) {
    memory_->NoteState(mailbox_, *place.mailbox);
  } else {
    missed.rows.erase(missed.rows.begin(), std::prev(missed.rows.end()));
  }
  memory_->Visible(std::move(missed));
}

void MailboxMemory::KeepListFields(MailboxId mailbox, std::uint32_t uid, const std::string& fields) {
  const auto place = places_.find(mailbox);
  if (place == places_.end() || place->second.mailbox == nullptr) return;
  if (fields.size() > kListFieldsMax || place->second.bytes + fields.size() > bytes_max_ / 2) return;
  place->second.mailbox->KeepListFields(uid, fields);
  NoteState(mailbox, *place->second.mailbox);
  Count(place->second);
  MakeRoom();
}

void MailboxMemory::KeepPlaces(MailboxId mailbox, const std::vector<std::pair<std::uint32_t, std::string>>& places) {
  const auto place = places_.find(mailbox);
  if (place == places_.end() || place->second.mailbox == nullptr) return;
  LiveMailbox& live = *place->second.mailbox;
  for (const auto& [uid, text] : places) {
    if (live.size_bytes() + text.size() > bytes_max_ / 2) break;
    live.KeepPlace(uid, text);
  }
  Count(place->second);
  MakeRoom();
}

// ---- News ----

void MailboxMemory::Visible(MailboxNews news) {
  if (places_.empty()) return;
  for (MailboxNews::Keywords& change : news.keywords) Tell(change);
  for (MailboxNews::Message& change : news.messages) Tell(change);
  for (MailboxNews::Row& change : news.rows) Tell(change);
  MakeRoom();
}

template <class Change>
void MailboxMemory::Tell(Change& change) {
  const auto place = places_.find(change.mailbox);
  if (place == places_.end() || place->second.is_given_up) return;
  if (place->second.mailbox == nullptr) {
    place->second.missed.Add(std::move(change));
    place->second.is_given_up = place->second.missed.messages.size() > kMissedMax;
    return;
  }
  if (Take(*place->second.mailbox, change)) {
    Count(place->second);
    // The row comes last of what an entry has changed.
    if constexpr (std::is_same_v<Change, MailboxNews::Row>) NoteState(change.mailbox, *place->second.mailbox);
  } else {
    Drop(place);
  }
}

void MailboxMemory::Forget(MailboxId mailbox) {
  const auto place = places_.find(mailbox);
  if (place == places_.end()) return;
  if (place->second.mailbox == nullptr) {
    place->second.is_given_up = true;
  } else {
    Drop(place);
  }
}

void MailboxMemory::Clear() {
  for (auto place = places_.begin(); place != places_.end();) Forget((place++)->first);
}

// ---- Other threads ----

std::optional<MailboxMemory::State> MailboxMemory::FindState(MailboxId mailbox) const {
  return known_.With([mailbox](auto& known) -> std::optional<State> {
    const auto found = known.find(mailbox);
    if (found == known.end()) return std::nullopt;
    found->second.is_used = true;
    return found->second.state;
  });
}

std::shared_ptr<const LiveMailbox> MailboxMemory::FindShared(MailboxId mailbox) const {
  return known_.With([this, mailbox](auto& known) -> std::shared_ptr<const LiveMailbox> {
    const auto found = known.find(mailbox);
    if (found == known.end()) return nullptr;
    found->second.is_used = true;
    if (found->second.shared == nullptr && !std::exchange(found->second.is_wanted, true)) wanted_ += 1;
    return found->second.shared;
  });
}

// What was shared is given out of the lock: it may be the last of a large one that is destroyed.
void MailboxMemory::NoteState(MailboxId mailbox, const LiveMailbox& live) {
  const State state{.highest_modseq = live.row().highest_modseq, .uid_next = live.row().uid_next};
  known_.With([this, mailbox, state](auto& all) {
    Known& known = all[mailbox];
    known.state = state;
    // Whoever asks for this very change has seen it still shared.
    if (known.shared != nullptr && !std::exchange(known.is_wanted, true)) wanted_ += 1;
    return std::exchange(known.shared, nullptr);
  });
}

void MailboxMemory::ShareIfWanted(MailboxId mailbox, LiveMailbox& live) {
  const bool is_wanted = known_.With([this, mailbox](auto& known) {
    if (!std::exchange(known.at(mailbox).is_wanted, false)) return false;
    wanted_ -= 1;
    return true;
  });
  if (!is_wanted) return;
  known_.With([mailbox, shared = live.Share()](auto& known) { known.at(mailbox).shared = shared; });
}

bool MailboxMemory::TakeUse(MailboxId mailbox) {
  return known_.With([mailbox](auto& known) { return std::exchange(known.at(mailbox).is_used, false); });
}

// ---- Memory ----

void MailboxMemory::Count(Place& place) {
  bytes_ -= place.bytes;
  place.bytes = place.mailbox->size_bytes();
  bytes_ += place.bytes;
}

void MailboxMemory::Drop(Places::iterator place) {
  known_.With([this, mailbox = place->first](auto& all) {
    const auto known = all.extract(mailbox);
    if (!known.empty() && known.mapped().is_wanted) wanted_ -= 1;
    return known.empty() ? nullptr : known.mapped().shared;
  });
  bytes_ -= place->second.bytes;
  ages_.erase(place->second.age);
  places_.erase(place);
}

// Header fields and places first: of all that is kept they are the most, and the least asked for.
void MailboxMemory::MakeRoom() {
  std::size_t spared = 0;
  while (bytes_ > bytes_max_ && !ages_.empty()) {
    const auto oldest = places_.find(ages_.front());
    // What other threads have used has not become younger by that: it does now, once.
    if (spared < ages_.size() && TakeUse(oldest->first)) {
      spared += 1;
      ages_.splice(ages_.end(), ages_, oldest->second.age);
    } else if (oldest->second.mailbox->ForgetTexts()) {
      NoteState(oldest->first, *oldest->second.mailbox);
      Count(oldest->second);
    } else {
      Drop(oldest);
    }
  }
}

}  // namespace store
