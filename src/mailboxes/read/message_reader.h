// MessageReader: the header, the structure and the sections of one stored message, reading no more of it than is asked
// for.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "async/asio.h"
#include "async/turn.h"
#include "base/result.h"
#include "mail/mime/mime.h"
#include "mail/mime/section.h"
#include "mail/wrappers/unpacked_message.h"
#include "mailboxes/folder.h"
#include "search/message_text.h"

namespace mailboxes {

// Where a section of a message lies. Clients fetch a large attachment in pieces, with a request for each, and the
// message is taken apart for the first of them only.
struct FoundSection {
  std::uint32_t uid = 0;
  mail::Section section;
  mail::Range range;
};

// Thread: the folder's, in turns. Borrows the folder and the turn. Memory: the
// message when it is small, else its header, 256 KiB of it, and at most what mail::StructureScanner keeps. Errors of
// every call: those of MailStore::ReadMessage; kNotFound: expunged meanwhile.
class MessageReader {
 public:
  MessageReader(const Folder* folder, async::Turn* turn, std::uint32_t uid, std::uint64_t size_bytes)
      : folder_(folder), turn_(turn), uid_(uid), size_bytes_(size_bytes) {}
  // For bytes from elsewhere, such as an upload or a decoded part.
  struct Source {
    // It is asked only for bytes that exist, at most 1 MiB at a time. Its errors are passed on.
    std::function<async::Task<base::Result<std::string>>(std::uint64_t offset, std::uint64_t size)> read{};
    bool is_remote = false;  // Each read is a round trip to another node.
  };
  MessageReader(Source source, async::Turn* turn, std::uint64_t size_bytes)
      : source_(std::move(source)), turn_(turn), size_bytes_(size_bytes) {}

  // What was read already, with that of other messages. kListFields and kHeader: Header() gives it then, so these are
  // for who asks for no other field, or for nothing behind the header.
  void Provide(std::string text, store::MailPart part);

  // Valid until the next call.
  async::Task<base::Result<std::string_view>> Header();
  // Valid as long as this.
  async::Task<base::Result<const mail::MimePart*>> Structure();
  // The same with the content of winmail.dat and opaque signatures as further parts, which Bytes() and Piece() read
  // too. It takes mail::MemoryOfUnpacking().
  async::Task<base::Result<const mail::MimePart*>> UnpackedStructure();
  // The same for searches, which reserve no memory: of a thread's readers only one at a time has unpacked in this way.
  // So a task must end one reader before it asks the next.
  async::Task<base::Result<const mail::MimePart*>> UnpackedStructureInTurn();
  // Where a section lies; nothing when the message has no such section. `last` is the caller's cache for this folder.
  async::Task<base::Result<std::optional<mail::SectionBytes>>> Find(mail::Section section,
                                                                    std::optional<FoundSection>* last);
  // A range of the message in memory: for headers and parts whose size the caller has checked.
  async::Task<base::Result<std::string>> Bytes(mail::Range range);
  // Up to 64 KiB from `offset` on: for what is sent piece by piece.
  async::Task<base::Result<std::string>> Piece(std::uint64_t offset, std::uint64_t size);

  async::Turn* turn() const { return turn_; }
  std::uint64_t size_bytes() const { return size_bytes_; }
  // What UnpackedStructure() keeps in memory.
  std::uint64_t unpacked_bytes() const { return unpacked_ == nullptr ? 0 : unpacked_->size_bytes(); }

 private:
  static constexpr std::uint64_t kWholeBytesMax = search::kWholeMessageBytesMax;  // Up to here it is read once.
  static constexpr std::uint64_t kPieceBytes = search::kTextPieceBytes;
  static constexpr std::uint64_t kRemoteBytesMax = 1u << 20;
  static constexpr std::size_t kStepBytes = 16u << 10;    // Scanned before the clock is looked at.
  static constexpr std::uint64_t kHeadBytes = 16u << 10;  // The first bite at a header.

  bool is_small() const { return size_bytes_ <= kWholeBytesMax; }
  async::Task<base::Result<std::string>> Read(std::uint64_t offset, std::uint64_t size);
  async::Task<base::Result<std::string>> ReadPart(std::uint64_t offset, std::uint64_t size);
  async::Task<base::Result<std::optional<mail::SectionBytes>>> FindFields(mail::Section section);
  async::Task<base::Result<>> ScanLarge();
  async::Task<base::Result<>> ReadHead(std::uint64_t size);

  const Folder* folder_ = nullptr;  // Null: the bytes come from source_.
  Source source_;
  async::Turn* turn_;
  std::uint32_t uid_ = 0;
  std::uint64_t size_bytes_;
  std::optional<std::string> provided_header_;
  std::string head_;   // The first bytes of the message; all of a small one after Structure().
  std::string ahead_;  // What ReadPart() has read beyond what it was asked for, and where it lies.
  std::uint64_t ahead_offset_ = 0;
  std::uint64_t last_end_ = UINT64_MAX;  // Of the last part that was read from the store; none at first.
  std::optional<std::size_t> header_size_;
  std::optional<mail::MimePart> structure_;
  std::unique_ptr<mail::UnpackedMessage> unpacked_;  // Null: no wrapper, or not asked for.
  std::shared_ptr<bool> turn_to_unpack_;             // Its thread watches whether it exists.
};

}  // namespace mailboxes
