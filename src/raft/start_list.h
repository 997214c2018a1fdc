// StartList: finds out that a volume has lost its past, before its node votes or acknowledges again.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "base/id.h"

namespace raft {

using VolumeId = base::Id<struct VolumeIdTag>;  // Drawn when the volume is made.

// One start of a node on a volume.
struct Start {
  std::uint32_t number = 0;     // From 1.
  std::uint64_t random = 0;     // Tells it from a start of the same number on a copy of the volume.
  std::uint64_t recovered = 0;  // How many writes (LSN) it found.
  friend bool operator==(const Start&, const Start&) = default;
};

// What a node knows of another volume: it was in this start, and had so many writes when it last said something.
struct StartNote {
  Start start;
  std::uint64_t written = 0;
  friend bool operator==(const StartNote&, const StartNote&) = default;
};

// What two nodes tell each other first.
struct Greeting {
  VolumeId volume;
  std::uint64_t written = 0;  // So far.
  std::vector<Start> starts;
  std::map<VolumeId, StartNote> noted;
};

// Each start adds a random number to a list in the volume. A node notes the newest one of each other node before it
// exchanges anything else with it, then with each frame how much that volume holds, and passes its notes on. A list
// that does not go on where a note was taken is that of a volume that was set back: what it acknowledged and whom it
// voted for is forgotten, so its members are given up and join anew. An empty volume has no members and another id.
//
// What this cannot find out: a volume that was set back while every node that knows better is away, or has itself
// restarted since and lost what it had heard, but not yet written down. A member that voted alone at the time of
// the copy needs no other node, and leads until it meets one.
class StartList {
 public:
  static constexpr std::size_t kStartsMax = 1024;  // Of each volume the newest.

  enum class Meeting { kWelcome, kTheyWereSetBack, kWeWereSetBack };

  StartList(VolumeId volume, std::vector<Start> starts, std::map<VolumeId, StartNote> noted)
      : volume_(volume), starts_(std::move(starts)), noted_(std::move(noted)) {}

  // Once in each life of the process. The list must be durable before a greeting leaves.
  void Begin(std::uint64_t random, std::uint64_t recovered);
  Greeting Greet(std::uint64_t written) const { return {volume_, written, starts_, noted_}; }
  // With kWelcome the notes must be durable before anything is exchanged with that node.
  Meeting Meet(const Greeting& greeting);
  // Each frame says how many writes of its sender were durable when it left.
  void Hear(VolumeId from, std::uint64_t written);
  // Of a volume of this node that has no list of its own: it has come so far in this start.
  void NoteOwn(VolumeId volume, std::uint64_t written) { Note(volume, {starts_.back(), written}); }

  VolumeId volume() const { return volume_; }
  const std::vector<Start>& starts() const { return starts_; }
  const std::map<VolumeId, StartNote>& noted() const { return noted_; }

 private:
  static bool GoesOn(const std::vector<Start>& starts, const StartNote& note);
  bool WouldHide(VolumeId volume, const StartNote& passed_on) const;
  void Note(VolumeId volume, const StartNote& note);

  VolumeId volume_;
  std::vector<Start> starts_;  // In their order.
  std::map<VolumeId, StartNote> noted_;
};

}  // namespace raft
