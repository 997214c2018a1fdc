#include "raft/start_list.h"

#include <algorithm>

namespace raft {

void StartList::Begin(std::uint64_t random, std::uint64_t recovered) {
  starts_.push_back({starts_.empty() ? 1 : starts_.back().number + 1, random, recovered});
  if (starts_.size() > kStartsMax) starts_.erase(starts_.begin());
}

StartList::Meeting StartList::Meet(const Greeting& greeting) {
  const auto of_them = noted_.find(greeting.volume);
  if (of_them != noted_.end() && !GoesOn(greeting.starts, of_them->second)) return Meeting::kTheyWereSetBack;
  const auto of_us = greeting.noted.find(volume_);
  if (of_us != greeting.noted.end() && !GoesOn(starts_, of_us->second)) return Meeting::kWeWereSetBack;
  if (!greeting.starts.empty()) Note(greeting.volume, {greeting.starts.back(), greeting.written});
  for (const auto& [volume, note] : greeting.noted) {
    if (volume != volume_ && !WouldHide(volume, note)) Note(volume, note);
  }
  return Meeting::kWelcome;
}

void StartList::Hear(VolumeId from, std::uint64_t written) {
  const auto note = noted_.find(from);
  if (note != noted_.end()) note->second.written = std::max(note->second.written, written);
}

// The start is in the list, and the one after it found all that was written in it.
bool StartList::GoesOn(const std::vector<Start>& starts, const StartNote& note) {
  // Starts that left the list for its length are believed.
  if (starts.size() == kStartsMax && note.start.number < starts.front().number) return true;
  const auto start = std::ranges::find(starts, note.start);
  if (start == starts.end()) return false;
  return std::next(start) == starts.end() || std::next(start)->recovered >= note.written;
}

// A third node may have welcomed a volume that was set back, since it knew less. So its word of a newer start counts
// only if that start is the next one and has found all that is noted here. Else the volume's own list has to show it.
bool StartList::WouldHide(VolumeId volume, const StartNote& passed_on) const {
  const auto found = noted_.find(volume);
  if (found == noted_.end() || passed_on.start.number <= found->second.start.number) return false;
  const StartNote& known = found->second;
  return passed_on.start.number != known.start.number + 1 || passed_on.start.recovered < known.written;
}

void StartList::Note(VolumeId volume, const StartNote& note) {
  const auto [at, is_new] = noted_.try_emplace(volume, note);
  if (is_new) return;
  StartNote& known = at->second;
  if (note.start.number > known.start.number) {
    known = note;
  } else if (note.start == known.start) {
    known.written = std::max(known.written, note.written);
  }
}

}  // namespace raft
