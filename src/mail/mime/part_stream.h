// PartStream: the parts of a message of any size that comes in pieces, each with its fields and its decoded body.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>

#include "mail/mime/entity_walk.h"
#include "mail/mime/mime.h"
#include "mail/mime/transfer_decoder.h"

namespace mail {

// Hears of the message itself, and then of its parts and theirs in the order of the text.
class PartVisitor {
 public:
  virtual ~PartVisitor() = default;
  // A part begins, and the one before has ended. `fields` has its type, encoding and disposition.
  virtual void OnPart(const EntityWalk::Entity& entity, const MimePart& fields) = 0;
  // Whether the rest of this part's body is needed. What nobody needs is not decoded.
  virtual bool WantsBody() const = 0;
  // The next bytes of a part without parts, with the transfer encoding undone.
  virtual void OnBody(std::string_view bytes) = 0;
  // The next bytes of the header of an enclosed message. They come before its OnPart().
  virtual void OnEnclosedHeader(std::string_view) {}
};

// Pure, and linear for any bytes. It follows any number of parts, because it forgets them. Memory: about 128 KiB, and
// the boundaries of the open multiparts.
class PartStream {
 public:
  explicit PartStream(std::uint32_t depth_max)
      : walk_({.depth_max = depth_max, .parts_max = std::numeric_limits<std::uint32_t>::max()},
              EntityWalk::GlobalMessage::kIsEntered) {}

  // The next bytes. Each call has the same visitor, which hears the same however the bytes are cut.
  void Add(std::string_view bytes, PartVisitor* visitor);
  // Once.
  void Finish(PartVisitor* visitor);
  // False: a limit was reached, so a mail client may find other parts than these.
  bool is_exact() const { return walk_.is_exact(); }

 private:
  void Take(const LinePiece& piece, PartVisitor* visitor);
  void TakeBody(std::string_view lines, std::size_t line_end_size, PartVisitor* visitor);
  void Flush(PartVisitor* visitor);
  void Decode(std::size_t size, PartVisitor* visitor);

  LineCutter lines_;
  EntityWalk walk_;
  EntityWalk::Place place_ = EntityWalk::Place::kHeader;
  std::optional<TransferDecoder> decoder_;  // Nothing: the body is not needed.
  std::string encoded_;                     // Lines are decoded in batches.
  // Of the last line of the body. If a delimiter follows, it belongs to that (RFC 2046 §5.1.1).
  std::size_t line_end_size_ = 0;
};

}  // namespace mail
