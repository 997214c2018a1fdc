// What two nodes tell each other first, and what a node says that wants to join. docs/format/peer-stream.md
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "raft/start_list.h"
#include "raft/types.h"

namespace cluster::peer {

// The newest of the stream that this program speaks. Two nodes speak the lower one of theirs.
inline constexpr std::uint32_t kStreamVersion = 3;
// A program that speaks this version has at least cluster version 6. For an older stream only the cluster map tells.
inline constexpr std::uint32_t kStreamVersionOfCluster6 = 3;

struct Hello {
  std::uint32_t version = kStreamVersion;
  std::uint64_t cluster = 0;
  raft::Greeting greeting;
  friend bool operator==(const Hello& a, const Hello& b) {
    return a.version == b.version && a.cluster == b.cluster && a.greeting.volume == b.greeting.volume &&
           a.greeting.written == b.greeting.written && a.greeting.starts == b.greeting.starts &&
           a.greeting.noted == b.greeting.noted;
  }
};

struct JoinRequest {
  std::uint32_t version = kStreamVersion;  // Of the stream.
  std::string secret;                      // Of the token.
  std::string certificate_request;
  std::vector<std::string> addresses;
  std::string zone;
  std::uint32_t map_version = 0;
  std::uint64_t volume_bytes = 0;  // With 0 the cluster does not check that its mail fits.
  friend bool operator==(const JoinRequest&, const JoinRequest&) = default;
};

// Either the node is in, or it learns why not.
struct JoinAnswer {
  // The answer names only another number.
  static constexpr std::uint32_t kUsualPartitions = 256;

  std::string refusal;  // A sentence; empty: it is in.
  std::uint64_t cluster = 0;
  raft::NodeId node;
  std::string certificate;
  std::string authority;
  std::uint32_t mailbox_partitions = kUsualPartitions;
  friend bool operator==(const JoinAnswer&, const JoinAnswer&) = default;
};

// What a node makes of the other's hello. Nothing else is exchanged before both have said yes.
struct Verdict {
  std::string refusal;        // A sentence; empty: welcome.
  bool was_set_back = false;  // The volume of who hears this has lost its past (raft::StartList).
  friend bool operator==(const Verdict&, const Verdict&) = default;
};

// The node that hears one of these two refusals acts on it, so their texts are part of the format.
inline constexpr std::string_view kRefusalOfClone = "another machine is already running as this node";
std::string RefusalOfRemoved(raft::NodeId node);

using Introduction = std::variant<Hello, JoinRequest, JoinAnswer, Verdict>;

std::string Encode(const Introduction& introduction);
// Errors: kCorrupt.
base::Result<Introduction> DecodeIntroduction(std::string_view in);

}  // namespace cluster::peer
