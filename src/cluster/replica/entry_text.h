// What an entry says, as it goes from member to member. docs/format/replica.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "mail/envelope/class.h"
#include "mffs/types.h"
#include "raft/actions.h"
#include "replog/replicator.h"
#include "replog/shared_message.h"
#include "replog/stored_extent.h"
#include "replog/types.h"

namespace cluster::replica {

// The bytes of the mail follow it, unless they are gone.
struct EntryText {
  enum class State : std::uint8_t {
    kWhole,
    kWithoutMail,  // A later entry has given the mail up.
    kGone,         // The sender no longer has the entry: nothing more of its packet comes.
    kPacked,       // The mail follows in blocks, one for each extent, in the form that the sender's records have.
  };
  struct Part {
    std::uint32_t bytes = 0;
    std::uint32_t checksum = 0;
    friend bool operator==(const Part&, const Part&) = default;
  };

  State state = State::kWhole;
  std::uint8_t type = 0;
  mail::Class cls = mail::Class::kNormal;
  mffs::Stream stream = mffs::Stream::kMeta;
  replog::BodyId body;
  std::uint64_t mail_bytes = 0;
  std::uint32_t mail_digest = 0;
  std::vector<Part> parts;  // With kWithoutMail.
  std::string meta;
  std::optional<replog::SharedName> shared{};  // With kPacked, if the sender knows that it is a message for many.

  bool BringsMail() const { return (state == State::kWhole || state == State::kPacked) && mail_bytes > 0; }
  friend bool operator==(const EntryText&, const EntryText&) = default;
};

// A message of the engine has no context when it brings entries. These are ours, and the engine never sees them.
enum class Brings : std::uint8_t {
  kEntries = 1,    // Committed ones, for a member that asked.
  kStatePart = 3,  // The items that answer a request for a StatePart.
};
enum class StateItem : std::uint8_t {  // As the type of its text.
  kMail = 1,
  kPiece,     // The meta is a piece of a snapshot. All mails that it names came before, but those that are given up.
  kEnd,       // The meta is the index (u64) up to which the state goes.
  kGoneMail,  // A requested mail that an entry after the snapshot has removed.
};

// A piece of the sender's snapshot, or some of the mails that this piece names.
struct StatePart {
  static constexpr std::size_t kMailsMax = 256;

  std::uint64_t snapshot = 0;  // A sender that has another snapshot answers with the first piece of that.
  std::uint64_t piece = 0;
  std::vector<replog::BodyId> mails{};  // They ascend. Without any, the piece itself is requested.
  friend bool operator==(const StatePart&, const StatePart&) = default;
};

// What a member asks of another one beside Raft: the committed entries behind `after` and up to `upto`.
struct EntriesWanted {
  raft::GroupId group;
  raft::Index after;
  raft::Index upto;
  StatePart part{};  // This is sent instead if the entries lie before the sender's log.
  friend bool operator==(const EntriesWanted&, const EntriesWanted&) = default;
};

// A member asks another one for bytes of a mail that are damaged in its own copy.
struct PieceWanted {
  std::uint64_t token = 0;
  replog::MailPiece piece;
  friend bool operator==(const PieceWanted&, const PieceWanted&) = default;
};
struct PieceLent {
  std::uint64_t token = 0;
  std::string bytes;  // None: it does not have them either.
  friend bool operator==(const PieceLent&, const PieceLent&) = default;
};

// A node asks the sender of a packed mail for a chunk that it lacks.
struct ChunkWanted {
  replog::ChunkDigest digest{};
  friend bool operator==(const ChunkWanted&, const ChunkWanted&) = default;
};
struct ChunkLent {
  replog::ChunkDigest digest{};
  std::string head{};  // Of the chunk's record. Empty: the chunk is gone or damaged.
  std::string body{};
  friend bool operator==(const ChunkLent&, const ChunkLent&) = default;
};

struct TextLimits {
  static constexpr std::size_t kBlockBytesMax = 4u << 20;  // Of a packet, or of a text.
  static constexpr std::uint64_t kPartsMax = 1u << 16;
};

// As it goes over a channel: behind its size.
void AppendBlock(std::string_view block, std::string& out);

std::string Encode(const EntryText& text);
// Errors: kCorrupt.
base::Result<EntryText> DecodeText(std::string_view in);

std::string Encode(const replog::PackedExtent& extent);
std::string Encode(const replog::StoredExtent& extent);
// Errors: kCorrupt.
base::Result<replog::StoredExtent> DecodeExtent(std::string_view in);

std::string Encode(const EntriesWanted& wanted);
// Errors: kCorrupt.
base::Result<EntriesWanted> DecodePartWanted(std::string_view in);

std::string Encode(const ChunkWanted& wanted);
std::string Encode(const ChunkLent& lent);
// Errors: kCorrupt.
base::Result<ChunkWanted> DecodeChunkWanted(std::string_view in);
base::Result<ChunkLent> DecodeChunkLent(std::string_view in);

std::string Encode(const PieceWanted& wanted);
std::string Encode(const PieceLent& lent);
// Errors: kCorrupt.
base::Result<PieceWanted> DecodePieceWanted(std::string_view in);
base::Result<PieceLent> DecodePieceLent(std::string_view in);

// Appends a packet; several may follow each other.
void Encode(const raft::Packet& packet, std::string& out);
// Errors: kCorrupt.
base::Result<std::vector<raft::Packet>> DecodePackets(std::string_view in);

// The changes of an entry of the group's own, which stand in its meta.
std::string EncodeChanges(const raft::Entry& entry);
// Errors: kCorrupt.
base::Result<raft::Entry> DecodeChanges(raft::Term term, std::string_view meta);

}  // namespace cluster::replica
