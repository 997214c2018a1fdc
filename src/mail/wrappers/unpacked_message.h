// UnpackedMessage: the structure of a message with the content of its wrappers (mail/wrappers/wrapper.h) as ordinary
// parts.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"
#include "mail/wrappers/wrapper.h"

namespace mail {

// Whether UnpackedMessage may find more than `root` has.
bool HasWrapper(const MimePart& root);
// The most that it takes then. 0 for other messages.
std::uint64_t MemoryOfUnpacking(const MimePart& root);
// For a part of UnpackedMessage::root(): it is a wrapper, and other parts have all that it holds.
bool IsUnpackedWrapper(const MimePart& part);

// Each wrapper is replaced by a multipart/mixed of its content and itself. The new parts have offsets behind the end of
// the message, so the stored parts are the first by offset. It works in steps:
//
//   while (!unpacked.done()) unpacked.Step(the bytes of unpacked.wanted());
//
// Pure. The result does not depend on how the bytes are cut.
class UnpackedMessage {
 public:
  UnpackedMessage(MimePart root, std::uint64_t size_bytes);
  UnpackedMessage(const UnpackedMessage&) = delete;
  UnpackedMessage& operator=(const UnpackedMessage&) = delete;

  bool done() const { return wrappers_.empty(); }
  // May be empty, and may be one that Holds().
  Range wanted() const { return wanted_; }
  // The start of wanted(): at least one byte, unless that is empty.
  void Step(std::string_view bytes);
  // All steps, for a message that is in memory.
  void Complete(std::string_view message);

  const MimePart& root() const { return root_; }
  // Whether the range belongs to a new part.
  bool Holds(Range range) const { return range.offset >= first_offset_; }
  // Any range of root(). `message` is needed only for one that this does not hold. Valid until the next step.
  std::string_view BytesOf(Range range, std::string_view message = {}) const;
  std::size_t size_bytes() const { return unpacked_.size(); }

 private:
  struct Wrapper {
    MimePart* part = nullptr;
    MimePart* text_before = nullptr;  // Null: the part before it is no plain text.
    std::size_t depth = 0;
  };
  enum class Stage : std::uint8_t { kTextBefore, kBody, kScan };

  void FindWrappers(MimePart* part, MimePart* before, std::size_t depth);
  void BeginWrapper();
  void EndWrapper();
  void AddBody(std::string_view bytes);
  void PlaceContent(MimePart content);
  bool PlaceBesideText(MimePart* body, MimePart* text) const;

  MimePart root_;
  const std::uint64_t first_offset_;
  std::string unpacked_;  // The bytes from first_offset_ on.
  WrapperOpener opener_;
  std::deque<Wrapper> wrappers_;  // Those still to open. No multipart changes its size, so the pointers stay valid.

  // Of the first wrapper.
  Stage stage_ = Stage::kTextBefore;
  Range wanted_;
  std::string text_before_;
  std::optional<TransferDecoder> decoder_;
  std::string body_;
  Unwrapped unwrapped_;
  std::optional<MimeScan> scan_;
};

}  // namespace mail
